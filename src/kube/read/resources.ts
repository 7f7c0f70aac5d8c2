/** The API resources that a snapshot needs. They are derived from the tables of readers, so none is forgotten. */

import { isCustomGroup } from "./api-groups.ts";
import { modelledKinds } from "./kind-readers.ts";
import type { KnownProducts } from "./products.ts";

export interface ApiResource {
  readonly kind: string;
  readonly group: string;
  /** The resource's name, such as `networkpolicies`. */
  readonly plural: string;
  /** False if many clusters lack it, because it needs a CustomResourceDefinition, a feature gate or a recent version. */
  readonly isStandard: boolean;
  /** True for an operator's custom resource, which can hold credentials. */
  readonly isForOperator: boolean;
}

export function modelledResources(products: KnownProducts): ApiResource[] {
  const ofOperators = products.operators.flatMap(({ group, kind, plural, reads = [] }) => [
    resourceOf(kind, group, true, plural),
    ...reads.map((otherKind) => resourceOf(otherKind, group, true)),
  ]);
  return [
    ...modelledKinds(products).map(({ kind, group }) => resourceOf(kind, group, false)),
    ...ofOperators,
    ...named(products),
  ];
}

/** These are not simulated, but a verdict must say that the cluster has them. */
function named({ customKinds }: KnownProducts): ApiResource[] {
  return [
    resourceOf("VerticalPodAutoscaler", "autoscaling.k8s.io", false),
    resourceOf("Queue", "scheduling.volcano.sh", false),
    ...customKinds.flatMap(({ group, kinds = [], isInSnapshot }) =>
      isInSnapshot ? kinds.map((kind) => resourceOf(kind, group, true)) : [],
    ),
  ];
}

function resourceOf(
  kind: string,
  group: string,
  isForOperator: boolean,
  plural = pluralOf(kind.toLowerCase()),
): ApiResource {
  const isGated = group === "scheduling.k8s.io" && kind !== "PriorityClass";
  return { kind, group, plural, isStandard: !isCustomGroup(group) && !isGated, isForOperator };
}

function pluralOf(name: string): string {
  if (/(?:s|x|ch|sh)$/.test(name)) return `${name}es`;
  return /[^aeiou]y$/.test(name) ? `${name.slice(0, -1)}ies` : `${name}s`;
}
