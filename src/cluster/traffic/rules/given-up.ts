/** Which promises of the pods' network a configuration gives up, and by what. */
import type { KubernetesObject } from "../../../kube/api/objects.js";
import { podSpecOf, subjectOf } from "../../../kube/rules/workload-kinds.js";
import { PRINCIPLES, type Principle } from "../../container-network/rules/principles.js";

export interface NetworkChoices {
  readonly objects: readonly KubernetesObject[];
  /** The container network enforces NetworkPolicies. */
  readonly hasPolicies: boolean;
  /** Other clusters to which no routes lead. */
  readonly unrouted: readonly string[];
}

/** Sentences without a full stop, in the order of the principles. */
export function givenUpBy({ objects, hasPolicies, unrouted }: NetworkChoices): string[] {
  const found = new Map<Principle, string[]>();
  const say = (principle: Principle, by: string): unknown =>
    found.set(principle, [...(found.get(principle) ?? []), by]);
  for (const object of objects) {
    const name = subjectOf(object);
    if (object.kind === "NetworkPolicy" && hasPolicies) say("flat", name);
    const spec = podSpecOf(object);
    if (spec === undefined) continue;
    if (spec.hostNetwork) say("ownAddress", `${name} (hostNetwork)`);
    else if (spec.containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort !== 0))) {
      say("noMapping", `${name} (hostPort)`);
    }
  }
  for (const peer of unrouted) say("podsWithoutNat", `peer ${peer} (not routed: addresses are translated)`);
  return (Object.keys(PRINCIPLES) as Principle[]).flatMap((principle) => {
    const by = found.get(principle);
    if (by === undefined) return [];
    const shown = by.length > SHOWN_MAX ? [...by.slice(0, SHOWN_MAX), `${by.length - SHOWN_MAX} more`] : by;
    return [`gives up that ${PRINCIPLES[principle]}: ${shown.join(", ")}`];
  });
}

const SHOWN_MAX = 3;
