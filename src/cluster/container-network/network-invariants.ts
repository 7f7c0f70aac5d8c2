/**
 * Checks the rules of the Kubernetes network model (`PRINCIPLES`) against the state of a run, for example
 * that each pod has its own IP address. The simulation models neither address translation nor single packets,
 * so the rules about those are not checked.
 */
import { fail } from "../../base/assert.ts";
import type { Topology } from "../../topology/topology.ts";
import { hasPortConflict } from "../kubelets/port-conflict.ts";
import type { PodRecord } from "../store/records.ts";
import type { PodAddresses } from "./pod-addresses.ts";
import type { PodRoutes } from "./pod-routes.ts";
import { PRINCIPLES, type Principle } from "./rules/principles.ts";

export interface PodNetwork {
  readonly addresses: PodAddresses;
  readonly routes: PodRoutes;
}

/**
 * Checks the rules of the Kubernetes network model, and throws an AssertionError that names the first
 * violated rule.
 */
export function checkPodNetwork(
  pods: Iterable<PodRecord>,
  { addresses, routes }: PodNetwork,
  { centres }: Topology,
): void {
  const owners = new Map<string, PodRecord>();
  for (const pod of pods) {
    // If two containers of a pod listen on the same port, one of them crash-loops, so the pod must never be
    // Ready.
    if (pod.ready && hasPortConflict(pod)) violated("oneStack", nameOf(pod));
    const offset = addresses.offsetOf(pod);
    if (addresses.allocationsOf(pod) !== (offset === undefined ? 0 : 1)) violated("perPod", nameOf(pod));
    if (offset === undefined) continue;
    const address = `${pod.node}/${offset}`;
    const owner = owners.get(address);
    if (owner !== undefined) violated("ownAddress", `${nameOf(pod)} and ${nameOf(owner)}`);
    owners.set(address, pod);
  }
  // A request needs a route for its response, so pods reach each other in both directions or in neither.
  for (const a of centres) {
    for (const b of centres.slice(0, a.id)) {
      if (routes.connected(a.id, b.id) !== routes.connected(b.id, a.id))
        violated("flat", `only one direction is routed between ${b.name} and ${a.name}`);
    }
  }
}

function violated(principle: Principle, detail: string): never {
  return fail(`${PRINCIPLES[principle]}: ${detail}`);
}

function nameOf({ namespace, name }: PodRecord): string {
  return `${namespace}/${name}`;
}
