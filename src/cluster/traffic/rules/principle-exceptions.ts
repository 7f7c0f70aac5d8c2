/**
 * Finds where a configuration departs from the principles of the Kubernetes network model, such as that every
 * pod has its own IP address, and names the objects that are responsible.
 */
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { podSpecOf, subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { PRINCIPLES, type Principle } from "../../container-network/rules/principles.ts";

export interface NetworkChoices {
  readonly objects: readonly KubernetesObject[];
  /** Whether the container network enforces NetworkPolicies. */
  readonly hasPolicies: boolean;
  /** The names of peer clusters to which there is no route. */
  readonly unrouted: readonly string[];
}

/**
 * Returns one message for each principle that the configuration departs from, in the order of `PRINCIPLES`.
 * The messages have no final full stop.
 */
export function principleExceptions({ objects, hasPolicies, unrouted }: NetworkChoices): string[] {
  const found = new Map<Principle, string[]>();
  const add = (principle: Principle, cause: string): unknown => found.getOrInsert(principle, []).push(cause);
  for (const object of objects) {
    const name = subjectOf(object);
    if (object.kind === "NetworkPolicy" && hasPolicies) add("flat", name);
    const spec = podSpecOf(object);
    if (spec === undefined) continue;
    if (spec.hostNetwork) add("ownAddress", `${name} (hostNetwork)`);
    else if (spec.containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort !== 0))) {
      add("noMapping", `${name} (hostPort)`);
    }
  }
  for (const peer of unrouted) add("podsWithoutNat", `peer ${peer} (not routed, so it needs NAT)`);
  return (Object.keys(PRINCIPLES) as Principle[]).flatMap((principle) => {
    const cause = found.get(principle);
    if (cause === undefined) return [];
    const shown =
      cause.length > SHOWN_MAX ? [...cause.slice(0, SHOWN_MAX), `${cause.length - SHOWN_MAX} more`] : cause;
    return [`departs from the Kubernetes principle that ${PRINCIPLES[principle]}: ${shown.join(", ")}`];
  });
}

const SHOWN_MAX = 3;
