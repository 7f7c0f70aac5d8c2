/**
 * Applies spread, affinity and anti-affinity constraints to nodes whose zone may not be chosen yet (Topology in
 * Karpenter). A constraint narrows the node's requirements to the domains in which the pod may run.
 */
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { labelOf } from "../../../../kube/api/selectors.ts";
import type { Taint } from "../../../../kube/api/tolerations.ts";
import { LABEL_HOSTNAME } from "../../../../kube/api/well-known.ts";
import { isActive } from "./pods.ts";
import {
  ANY_VALUE,
  intersection,
  type LabelRequirements,
  labelRequirements,
  oneOf,
  type Requirement,
} from "./requirements.ts";
import { poolRequirementsOf } from "./templates.ts";
import { affinityConstraint, type Constraint, spreadConstraint, TopologyGroup } from "./topology-group.ts";
import type { KarpenterState, NodeState, PodState, PoolState } from "./types.ts";

interface BoundPod {
  readonly pod: PodState;
  readonly node: NodeState;
}

/** The lookups that all scheduling passes on one state share. Consolidation makes one pass for each node. */
export class TopologyIndex {
  readonly state: KarpenterState;
  /** The required anti-affinity terms of the bound pods, by constraint id. */
  readonly repelling: ReadonlyMap<string, readonly (BoundPod & { readonly constraint: Constraint })[]>;
  readonly #pools: readonly PoolState[];
  readonly #byNamespace: ReadonlyMap<string, readonly BoundPod[]>;
  readonly #selected = new Map<string, readonly BoundPod[]>();
  readonly #domains = new Map<string, readonly PoolDomain[]>();

  constructor(state: KarpenterState, pools: readonly PoolState[]) {
    this.state = state;
    this.#pools = pools;
    const bound = state.nodes.flatMap((node) => node.pods.map((pod) => ({ pod, node })));
    this.#byNamespace = Map.groupBy(bound, ({ pod }) => pod.namespace);
    const terms = bound.flatMap((one) =>
      one.pod.hasEnded ? [] : this.repelledBy(one.pod).map((constraint) => ({ ...one, constraint })),
    );
    this.repelling = Map.groupBy(terms, ({ constraint }) => constraint.id);
  }

  repelledBy(pod: PodState): Constraint[] {
    const terms = pod.spec.affinity?.podAntiAffinity?.required ?? [];
    return terms.map((term) => affinityConstraint("pod anti-affinity", term, pod, this.state.namespaces));
  }

  selectedBy({ selection, namespaces, selects }: Constraint): readonly BoundPod[] {
    return this.#selected.getOrInsertComputed(selection, () =>
      namespaces
        .flatMap((namespace) => this.#byNamespace.get(namespace) ?? [])
        .filter(({ pod }) => isActive(pod) && selects(pod)),
    );
  }

  /**
   * Returns the domains in which the NodePools can have nodes. Those with an available offering come first, and
   * so win ties. Karpenter's random choice reaches them too, after some retries.
   */
  domainsOf({ key, acceptsTaints }: Constraint): string[] {
    const domains = this.#domains.getOrInsertComputed(key, () =>
      this.#pools
        .flatMap((pool) => poolDomains(pool, key))
        .sort((a, b) => Number(b.isOffered) - Number(a.isOffered) || (a.value < b.value ? -1 : 1)),
    );
    return domains.filter(({ taints }) => acceptsTaints(taints)).map(({ value }) => value);
  }
}

interface PoolDomain {
  readonly value: string;
  readonly taints: readonly Taint[];
  readonly isOffered: boolean;
}

function poolDomains({ object, instanceTypes }: PoolState, key: string): PoolDomain[] {
  const own = poolRequirementsOf(object).get(key) ?? ANY_VALUE;
  const values = new Set(own.isComplement ? [] : own.values);
  const offered = new Set<string>();
  for (const { requirements, offerings } of instanceTypes) {
    for (const value of intersection(own, requirements.get(key) ?? ANY_VALUE).values) values.add(value);
    for (const offering of offerings.filter(({ available }) => available))
      for (const value of offering.requirements.get(key)?.values ?? []) offered.add(value);
  }
  return Array.from(values, (value) => ({ value, taints: object.taints, isOffered: offered.has(value) }));
}

/** The pod counts of one scheduling pass. */
export class Topology {
  readonly #index: TopologyIndex;
  readonly #nodes: readonly NodeState[];
  readonly #planned: ReadonlySet<PodState>;
  readonly #groups = new Map<string, TopologyGroup>();
  /** These groups count the pods that have a required anti-affinity term, and keep the pods it selects away. */
  readonly #inverse = new Map<string, TopologyGroup>();

  /** `planned` are the pods to place. They do not count on the nodes where they run now. */
  constructor(index: TopologyIndex, nodes: readonly NodeState[], planned: readonly PodState[]) {
    this.#index = index;
    this.#nodes = nodes;
    this.#planned = new Set(planned);
    for (const [first] of index.repelling.values())
      if (first !== undefined && planned.some(first.constraint.selects)) this.#inverseGroup(first.constraint);
    for (const pod of planned) {
      for (const constraint of index.repelledBy(pod)) this.#inverseGroup(constraint);
      this.groupsOf(pod, pod.spec);
    }
  }

  /** Returns the groups that restrict a pod. `spec` is the pod's spec without the preferences it has dropped. */
  groupsOf(pod: PodState, spec: PodSpec): TopologyGroup[] {
    const { settings, namespaces } = this.#index.state;
    const isRespected = settings.preferencePolicy === "Respect";
    const constraints = spec.topologySpreadConstraints
      .filter(({ whenUnsatisfiable }) => isRespected || whenUnsatisfiable === "DoNotSchedule")
      .map((term) => spreadConstraint(term, pod, spec));
    for (const [kind, affinity] of [
      ["pod affinity", spec.affinity?.podAffinity],
      ["pod anti-affinity", spec.affinity?.podAntiAffinity],
    ] as const) {
      const preferred = isRespected ? (affinity?.preferred ?? []) : [];
      for (const term of [...(affinity?.required ?? []), ...preferred.map((one) => one.podAffinityTerm)])
        constraints.push(affinityConstraint(kind, term, pod, namespaces));
    }
    const inverse = [...this.#inverse.values()].filter(({ constraint }) => constraint.selects(pod));
    return [...constraints.map((constraint) => this.#group(constraint)), ...inverse];
  }

  /** Counts a pod that was placed on a node or NodeClaim with these taints and requirements. */
  record(pod: PodState, taints: readonly Taint[], node: LabelRequirements): void {
    for (const group of this.#groups.values()) {
      const { kind, key, selects, acceptsTaints, acceptsLabels } = group.constraint;
      if (!selects(pod) || !acceptsTaints(taints) || !acceptsLabels(node)) continue;
      const { isComplement, values }: Requirement = node.get(key) ?? ANY_VALUE;
      // For anti-affinity, the pod blocks every domain in which its node may still end up.
      if (kind === "pod anti-affinity" || (!isComplement && values.size === 1))
        for (const domain of values) group.record(domain);
    }
    for (const constraint of this.#index.repelledBy(pod))
      for (const domain of node.get(constraint.key)?.values ?? [])
        this.#inverseGroup(constraint).record(domain);
  }

  #group(constraint: Constraint): TopologyGroup {
    let group = this.#groups.get(constraint.id);
    if (group !== undefined) return group;
    const { key, acceptsTaints, acceptsLabels } = constraint;
    const counts = ({ labels, taints }: NodeState) =>
      acceptsTaints(taints) && acceptsLabels(labelRequirements(labels));
    const domains = new Set(this.#index.domainsOf(constraint));
    for (const node of key === LABEL_HOSTNAME ? [] : this.#nodes) {
      const domain = labelOf(node.labels, key);
      if (domain !== undefined && !domains.has(domain) && node.hasNode && counts(node)) domains.add(domain);
    }
    group = new TopologyGroup(constraint, domains);
    for (const { pod, node } of this.#index.selectedBy(constraint)) {
      const domain = labelOf(node.labels, key) ?? (key === LABEL_HOSTNAME ? node.name : undefined);
      if (domain !== undefined && !this.#planned.has(pod) && counts(node)) group.record(domain);
    }
    this.#groups.set(constraint.id, group);
    return group;
  }

  #inverseGroup(constraint: Constraint): TopologyGroup {
    let group = this.#inverse.get(constraint.id);
    if (group !== undefined) return group;
    group = new TopologyGroup(constraint, this.#index.domainsOf(constraint));
    for (const { pod, node } of this.#index.repelling.get(constraint.id) ?? []) {
      const domain = labelOf(node.labels, constraint.key);
      if (domain !== undefined && !this.#planned.has(pod)) group.record(domain);
    }
    this.#inverse.set(constraint.id, group);
    return group;
  }
}

/**
 * Returns the node's requirements for the groups' keys, narrowed to the domains in which the pod may run. If a
 * group leaves no domain, that group is returned instead.
 */
export function domainsFor(
  groups: readonly TopologyGroup[],
  pod: PodState,
  ofPod: LabelRequirements,
  ofNode: LabelRequirements,
): LabelRequirements | TopologyGroup {
  const domains = new Map<string, Requirement>();
  for (const group of groups) {
    const { key } = group.constraint;
    const possible = ofNode.get(key) ?? ANY_VALUE;
    const next = group.nextDomains(pod, ofPod.get(key) ?? ANY_VALUE, possible);
    if (next.length === 0) return group;
    domains.set(key, intersection(domains.get(key) ?? possible, oneOf(next)));
  }
  return domains;
}
