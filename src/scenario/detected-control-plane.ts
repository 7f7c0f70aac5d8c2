/** Turns the control plane that a cluster's Node objects reveal into scenario fields and a sentence. */

import type { Node } from "../kube/api/nodes.ts";
import type { Problems } from "../kube/read/problems.ts";
import { type DetectedControlPlane, detectControlPlane } from "../kube/rules/control-plane-detection.ts";
import { addAssumption } from "./assumptions.ts";
import { ETCD_DEFAULTS } from "./defaults.ts";
import type { ControlPlaneInput } from "./schema/control-plane.ts";
import type { ScopeInput } from "./schema/failures.ts";
import type { ScenarioSpec } from "./schema/scenario.ts";
import type { Place } from "./shape.ts";

/**
 * Returns the scenario's `controlPlane`, or else the one that the nodes reveal, and records the assumption. A
 * scenario that names processes of the default control plane keeps it. `place` is the location of `spec`.
 */
export function controlPlaneOf(
  spec: ScenarioSpec,
  nodes: readonly Node[],
  place: Place,
  problems: Problems,
): ControlPlaneInput {
  const input = spec.controlPlane;
  const { mode, managed, nodes: servers, apiServers, etcd = {} } = input ?? {};
  const isPlaced = (managed ?? servers ?? apiServers ?? etcd.members) !== undefined;
  const detected = isPlaced || mode === "ideal" ? undefined : detectControlPlane(nodes);
  if (detected === undefined) return input ?? {};
  if (input === undefined && !namesOtherProcesses(spec, detected)) {
    addAssumption(place, ["workload"], `${controlPlaneText(detected)}, detected from the Nodes`, problems);
    return controlPlaneFields(detected);
  }
  const field = detected.kind === "managed" ? "controlPlane.managed: true" : "controlPlane.nodes";
  const text = `${ETCD_DEFAULTS.membersCount} etcd members that fail only with their zones, although the Nodes suggest ${field}`;
  addAssumption(place, [input === undefined ? "workload" : "controlPlane"], text, problems);
  return input ?? {};
}

/** Returns the value of `spec.controlPlane` that describes the detected control plane. */
export function controlPlaneFields(detected: DetectedControlPlane): ControlPlaneInput {
  if (detected.kind === "managed") return { managed: true };
  const nodes = [...detected.nodes];
  if (detected.etcd === "external") return { nodes, etcd: { external: true } };
  return detected.etcd.join() === nodes.join() ? { nodes } : { nodes, etcd: { nodes: [...detected.etcd] } };
}

/** Describes the detected control plane, for the list of assumptions. */
export function controlPlaneText(detected: DetectedControlPlane): string {
  const product = detected.product === undefined ? "" : ` (${detected.product})`;
  if (detected.kind === "managed") return `a managed control plane${product} that survives any zone outage`;
  const { nodes, etcd } = detected;
  const servers = `a control plane${product} on ${nodes.join(", ")}`;
  if (etcd === "external") return `${servers}, with an external datastore that never fails`;
  return `${servers}, with etcd on ${etcd.join() === nodes.join() ? "the same nodes" : etcd.join(", ")}`;
}

/** Whether the scenario names a control plane process that the detected control plane does not have. */
function namesOtherProcesses(
  { failures = [], actors = [], data = [] }: ScenarioSpec,
  detected: DetectedControlPlane,
): boolean {
  const hosts = detected.kind === "managed" ? ["managed"] : detected.nodes;
  const etcdHosts = detected.kind === "managed" || detected.etcd === "external" ? [] : detected.etcd;
  const known = new Set([
    ...hosts.flatMap((host) => [host, `kube-apiserver-${host}`]),
    ...etcdHosts.map((host) => `etcd-${host}`),
    "observed",
    ...(etcdHosts.length > 0 ? ["all"] : []),
  ]);
  const scopes = failures.flatMap(({ scope }): ScopeInput[] => scope.all ?? [scope]);
  const names = [
    ...scopes.flatMap((one) => [one.etcdMember, one.apiServer, one.controllerManager, one.scheduler]),
    ...actors
      .flatMap((actor) => actor.do)
      .flatMap((one) => [
        one.addMember,
        one.promote,
        one.removeMember,
        one.forceNewCluster,
        one.backup,
        ...(one.restore ?? []),
      ]),
  ];
  const needsEtcd =
    scopes.some(({ eachEtcdMember }) => eachEtcdMember) || data.some(({ of }) => of === "etcd");
  return (
    names.some((name) => name !== undefined && !known.has(name)) || (needsEtcd && etcdHosts.length === 0)
  );
}
