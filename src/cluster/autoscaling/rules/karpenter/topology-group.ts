/**
 * One spread, affinity or anti-affinity constraint, with the number of matching pods in each of its domains
 * (TopologyGroup in Karpenter). Pods with equal constraints share a group.
 */

import type { PodAffinityTerm, TopologySpreadConstraint } from "../../../../kube/api/affinity.ts";
import type { LabelSelector, Labels } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { compileLabelSelector, labelOf } from "../../../../kube/api/selectors.ts";
import type { Taint } from "../../../../kube/api/tolerations.ts";
import { LABEL_HOSTNAME } from "../../../../kube/api/well-known.ts";
import { untoleratedTaint } from "./pods.ts";
import {
  allows,
  conflictingKey,
  type LabelRequirements,
  labelRequirements,
  narrowed,
  type Requirement,
  requirementsOf,
} from "./requirements.ts";
import type { PodState } from "./types.ts";

export interface Constraint {
  /** Equal for constraints that share a group. */
  readonly id: string;
  /** Equal for constraints that count the same pods. */
  readonly selection: string;
  readonly kind: "topology spread" | "pod affinity" | "pod anti-affinity";
  readonly key: string;
  readonly namespaces: readonly string[];
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly selects: (pod: PodState) => boolean;
  /** Whether the domains of a NodePool or node with these taints count. */
  readonly acceptsTaints: (taints: readonly Taint[]) => boolean;
  /** Whether the pods on a node or NodeClaim with these labels count. */
  readonly acceptsLabels: (node: LabelRequirements) => boolean;
}

const ALWAYS = (): boolean => true;

export function spreadConstraint(term: TopologySpreadConstraint, pod: PodState, spec: PodSpec): Constraint {
  const { topologyKey: key, maxSkew, minDomains = 0, nodeAffinityPolicy, nodeTaintsPolicy } = term;
  const selector = labelRequirements(spec.nodeSelector);
  const alternatives = spec.affinity?.nodeAffinity?.required?.map(({ matchExpressions }) =>
    narrowed(selector, requirementsOf(matchExpressions)),
  ) ?? [selector];
  const pods = selectionOf(
    [pod.namespace],
    withOwnLabels(term.labelSelector, pod.labels, term.matchLabelKeys, []),
  );
  // Karpenter's hash of a group covers the keys of the pod's node requirements, but not their values.
  const filter = [alternatives.map((one) => [...one.keys()].sort()), spec.tolerations];
  return {
    ...pods,
    id: JSON.stringify([pods.selection, key, maxSkew, nodeAffinityPolicy, nodeTaintsPolicy, filter]),
    kind: "topology spread",
    key,
    maxSkew,
    minDomains,
    acceptsTaints: (taints) => nodeTaintsPolicy === "Ignore" || untoleratedTaint(taints, spec) === undefined,
    acceptsLabels: (node) =>
      nodeAffinityPolicy === "Ignore" || alternatives.some((one) => conflictingKey(node, one) === undefined),
  };
}

export function affinityConstraint(
  kind: "pod affinity" | "pod anti-affinity",
  term: PodAffinityTerm,
  pod: PodState,
  allNamespaces: ReadonlyMap<string, Labels>,
): Constraint {
  const { topologyKey: key, namespaceSelector, matchLabelKeys, mismatchLabelKeys } = term;
  const matches = compileLabelSelector(namespaceSelector);
  const selected = namespaceSelector && [...allNamespaces].filter(([, labels]) => matches(labels));
  const named = [...new Set([...term.namespaces, ...(selected ?? []).map(([name]) => name)])].sort();
  const pods = selectionOf(
    named.length === 0 && namespaceSelector === undefined ? [pod.namespace] : named,
    withOwnLabels(term.labelSelector, pod.labels, matchLabelKeys, mismatchLabelKeys),
  );
  const id = `${kind} ${key} ${pods.selection}`;
  return { ...pods, id, kind, key, maxSkew: 0, minDomains: 0, acceptsTaints: ALWAYS, acceptsLabels: ALWAYS };
}

function selectionOf(namespaces: readonly string[], selector: LabelSelector | undefined) {
  const matches = compileLabelSelector(selector);
  const selects = ({ namespace, labels }: PodState): boolean =>
    namespaces.includes(namespace) && matches(labels);
  return { namespaces, selects, selection: JSON.stringify([namespaces, selector]) };
}

function withOwnLabels(
  selector: LabelSelector | undefined,
  labels: Labels,
  matchKeys: readonly string[],
  mismatchKeys: readonly string[],
): LabelSelector | undefined {
  if (selector === undefined) return undefined;
  const expressions = (keys: readonly string[], operator: "In" | "NotIn") =>
    keys.flatMap((key) => {
      const value = labelOf(labels, key);
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    });
  const added = [...expressions(matchKeys, "In"), ...expressions(mismatchKeys, "NotIn")];
  return { ...selector, matchExpressions: [...selector.matchExpressions, ...added] };
}

export class TopologyGroup {
  readonly constraint: Constraint;
  /** Karpenter breaks ties between domains at random. Here the first in this map wins. */
  readonly #counts: Map<string, number>;

  constructor(constraint: Constraint, domains: Iterable<string>) {
    this.constraint = constraint;
    this.#counts = new Map(Array.from(domains, (domain) => [domain, 0]));
  }

  record(domain: string): void {
    this.#counts.set(domain, this.#count(domain) + 1);
  }

  /** Returns the domains to which a node is narrowed for the pod. None means that the pod does not fit. */
  nextDomains(pod: PodState, ofPod: Requirement, ofNode: Requirement): string[] {
    // Every new node is a new host name, so those domains need not be known beforehand.
    const possible =
      this.constraint.key === LABEL_HOSTNAME
        ? [...ofNode.values]
        : [...this.#counts.keys()].filter((domain) => allows(ofNode, domain));
    if (this.constraint.kind === "topology spread") return this.#leastUsed(pod, ofPod, possible);
    const allowed = possible.filter((domain) => allows(ofPod, domain));
    if (this.constraint.kind === "pod anti-affinity") return allowed.filter((one) => this.#count(one) === 0);
    const used = allowed.filter((domain) => this.#count(domain) > 0);
    if (used.length > 0 || !this.constraint.selects(pod)) return used;
    // The first pod of a group that attracts itself may start in any domain.
    for (const [domain, count] of this.#counts) if (count > 0 && allows(ofPod, domain)) return [];
    return allowed.slice(0, 1);
  }

  #leastUsed(pod: PodState, ofPod: Requirement, possible: readonly string[]): string[] {
    const { key, maxSkew, minDomains, selects } = this.constraint;
    let minimum = 0;
    if (key !== LABEL_HOSTNAME) {
      const counts = [...this.#counts].flatMap(([domain, count]) => (allows(ofPod, domain) ? [count] : []));
      if (counts.length >= minDomains) minimum = Math.min(...counts);
    }
    const countMax = minimum + maxSkew - (selects(pod) ? 1 : 0);
    return possible
      .filter((domain) => this.#count(domain) <= countMax)
      .sort((a, b) => this.#count(a) - this.#count(b))
      .slice(0, 1);
  }

  #count(domain: string): number {
    return this.#counts.get(domain) ?? 0;
  }
}
