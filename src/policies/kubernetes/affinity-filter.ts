import { assert } from "../../base/assert.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { type Rejection, resolvable, unresolvable } from "../framework/decision.ts";
import type { AffinityTerm, PodInfo, PodShape } from "../framework/pod-info.ts";
import type { NodeInfo, SchedulerView } from "../framework/view.ts";
import type { DomainColumn, TopologyDomains } from "./topology-domains.ts";

export const REQUIRED_AFFINITY = unresolvable("InterPodAffinity", {
  code: "affinity",
  reason: "node(s) didn't match pod affinity rules",
});

export const REQUIRED_ANTI_AFFINITY = resolvable("InterPodAffinity", {
  code: "antiAffinity",
  reason: "node(s) didn't match pod anti-affinity rules",
});

export const EXISTING_ANTI_AFFINITY = resolvable("InterPodAffinity", {
  code: "existingAntiAffinity",
  reason: "node(s) didn't satisfy existing pods anti-affinity rules",
});

const NO_LABELS: Labels = {};

/**
 * Returns true if a term of the *incoming* pod selects this pod. kube-scheduler v1.34.1 expands the term's
 * namespaceSelector into its list of namespaces, but also tests the selector against empty labels. So a
 * selector that accepts empty labels (DoesNotExist, NotIn) accepts every namespace.
 */
export function selectsForIncoming(term: AffinityTerm, shape: PodShape, namespaceLabels: Labels): boolean {
  return term.matches(shape, namespaceLabels) || term.matches(shape, NO_LABELS);
}

/**
 * InterPodAffinity's PreFilter state for the incoming pod: the counts of relevant existing pods per topology
 * domain. A state that was updated incrementally equals a freshly computed one, apart from the cache inside
 * `incoming`.
 */
export interface AffinityState {
  readonly incoming: IncomingPod;
  /**
   * Counts of the existing pods that match all of the incoming pod's required affinity terms. There is one
   * entry per topology key, in the order in which the terms first mention it.
   */
  readonly affinity: readonly PairCounts[];
  /**
   * Counts of the existing pods that match one of the incoming pod's required anti-affinity terms. There is
   * one entry per topology key.
   */
  readonly antiAffinity: readonly PairCounts[];
  /**
   * Counts of the existing pods' required anti-affinity terms that match the incoming pod, by topology key. A
   * key without such terms has no entry.
   */
  readonly existingAntiAffinity: Map<string, PairCounts>;
}

/** Returns the state before any pod is counted. */
export function emptyAffinity(view: SchedulerView, shape: PodShape, columns: TopologyDomains): AffinityState {
  const empty = (key: string) => new PairCounts(columns.column(key));
  return {
    incoming: new IncomingPod(shape, view.namespaceLabels(shape.namespace), columns),
    affinity: keysOf(shape.requiredAffinity).map(empty),
    antiAffinity: keysOf(shape.requiredAntiAffinity).map(empty),
    existingAntiAffinity: new Map(),
  };
}

/**
 * Computes the PreFilter state by iterating over the cluster's pods. Returns undefined if no required term
 * applies to the incoming pod.
 */
export function countAffinity(
  view: SchedulerView,
  pod: PodInfo,
  columns: TopologyDomains,
): AffinityState | undefined {
  const { requiredAffinity, requiredAntiAffinity } = pod.shape;
  const state = emptyAffinity(view, pod.shape, columns);
  if (requiredAffinity.length > 0 || requiredAntiAffinity.length > 0) {
    for (const node of view.nodeOrder) {
      const info = view.node(node);
      for (const existing of view.podsOn(node)) update(state, view, existing, info, 1);
    }
    return state;
  }
  // A pod without required terms can only be rejected by the anti-affinity of existing pods.
  for (const node of view.nodesWithRequiredAntiAffinityPods()) {
    const info = view.node(node);
    for (const existing of view.podsWithRequiredAntiAffinityOn(node)) update(state, view, existing, info, 1);
  }
  return state.existingAntiAffinity.size === 0 ? undefined : state;
}

/** Updates the state after `changed` was added to (+1) or removed from (-1) the node. */
export function updateAffinity(
  state: AffinityState,
  view: SchedulerView,
  changed: PodInfo,
  node: number,
  delta: 1 | -1,
): void {
  update(state, view, changed, view.node(node), delta);
}

export function cloneAffinity(state: AffinityState): AffinityState {
  const existing = Array.from(state.existingAntiAffinity, ([key, counts]) => [key, counts.clone()] as const);
  return {
    incoming: state.incoming,
    affinity: state.affinity.map((counts) => counts.clone()),
    antiAffinity: state.antiAffinity.map((counts) => counts.clone()),
    existingAntiAffinity: new Map(existing),
  };
}

/** Checks the pod's affinity first, then its anti-affinity, and then the anti-affinity of existing pods. */
export function filterAffinity(
  state: AffinityState,
  view: SchedulerView,
  node: number,
): Rejection | undefined {
  const info = view.node(node);
  if (!satisfiesAffinity(state, info)) return REQUIRED_AFFINITY;
  const { antiAffinity } = state;
  for (let i = 0; i < antiAffinity.length; i++) {
    if ((antiAffinity[i] as PairCounts).on(info) > 0) return REQUIRED_ANTI_AFFINITY;
  }
  for (const counts of state.existingAntiAffinity.values()) {
    if (counts.on(info) > 0) return EXISTING_ANTI_AFFINITY;
  }
  return undefined;
}

/** The node must have every term's topology key, and each of those domains must contain a matching pod. */
function satisfiesAffinity(state: AffinityState, info: NodeInfo): boolean {
  const { affinity } = state;
  let podsExist = true;
  for (let i = 0; i < affinity.length; i++) {
    const counts = affinity[i] as PairCounts;
    if (counts.domains.of(info) < 0) return false;
    if (counts.on(info) <= 0) podsExist = false;
  }
  // If no existing pod matches the required affinity terms but the incoming pod matches them itself, it may
  // go to any node that has the terms' topology keys.
  return (
    podsExist || (state.incoming.matchesOwnAffinity && affinity.every((counts) => counts.counts.size === 0))
  );
}

function update(
  state: AffinityState,
  view: SchedulerView,
  changed: PodInfo,
  info: NodeInfo,
  delta: 1 | -1,
): void {
  const effect = state.incoming.effectOf(changed.shape, view);
  for (const i of effect.affinity) (state.affinity[i] as PairCounts).add(info, delta);
  for (const i of effect.antiAffinity) (state.antiAffinity[i] as PairCounts).add(info, delta);
  for (const column of effect.existingAntiAffinity) addExistingAntiAffinity(state, column, info, delta);
}

/**
 * Adds `delta` to the number of existing pods' anti-affinity terms that keep the incoming pod out of the
 * node's domain.
 */
export function addExistingAntiAffinity(
  state: AffinityState,
  column: DomainColumn,
  info: NodeInfo,
  delta: number,
): void {
  const key = column.topologyKey;
  const counts = state.existingAntiAffinity.get(key) ?? new PairCounts(column);
  counts.add(info, delta);
  if (counts.counts.size === 0) state.existingAntiAffinity.delete(key);
  else state.existingAntiAffinity.set(key, counts);
}

/**
 * Pod counts by domain for one topology key. A count that falls to 0 is deleted, so that an updated map
 * equals a fresh one. Clones share the map until one of them changes it.
 */
export class PairCounts {
  readonly domains: DomainColumn;
  /** Keyed by domain id. *Invariant:* no count is 0. Only {@link add} changes the map. */
  counts = new Map<number, number>();
  #shared = false;

  constructor(domains: DomainColumn) {
    this.domains = domains;
  }

  /** Returns the count of the node's domain, or 0 if the node lacks the key. */
  on(info: NodeInfo): number {
    return this.counts.get(this.domains.of(info)) ?? 0;
  }

  /**
   * Adds `delta` to the count of the node's topology domain. It does nothing if the node lacks the topology
   * key.
   */
  add(info: NodeInfo, delta: number): void {
    const domain = this.domains.of(info);
    if (domain < 0) return;
    if (this.#shared) {
      this.counts = new Map(this.counts);
      this.#shared = false;
    }
    const after = (this.counts.get(domain) ?? 0) + delta;
    assert(after >= 0, "a pod that leaves a topology domain was counted there");
    if (after === 0) this.counts.delete(domain);
    else this.counts.set(domain, after);
  }

  clone(): PairCounts {
    const copy = new PairCounts(this.domains);
    copy.counts = this.counts;
    copy.#shared = true;
    this.#shared = true;
    return copy;
  }
}

/**
 * Describes which counts of the PreFilter state change when an existing pod of a given shape is added or
 * removed. Each list has one entry per matching term.
 */
interface Effect {
  /**
   * Indexes into `AffinityState.affinity`. The list is empty unless the existing pod matches *all* of the
   * incoming pod's required affinity terms.
   */
  readonly affinity: readonly number[];
  /** Indexes into `AffinityState.antiAffinity`. */
  readonly antiAffinity: readonly number[];
  /** The topology keys of the existing pod's required anti-affinity terms that match the incoming pod. */
  readonly existingAntiAffinity: readonly DomainColumn[];
}

/**
 * Matches the incoming pod's terms against existing pods. Results are cached per shape, because there are far
 * fewer shapes than pods.
 */
class IncomingPod {
  readonly shape: PodShape;
  readonly namespaceLabels: Labels;
  readonly matchesOwnAffinity: boolean;
  readonly #columns: TopologyDomains;
  readonly #effects = new Map<PodShape, Effect>();

  constructor(shape: PodShape, namespaceLabels: Labels, columns: TopologyDomains) {
    this.shape = shape;
    this.namespaceLabels = namespaceLabels;
    this.matchesOwnAffinity = matchesAll(shape.requiredAffinity, shape, namespaceLabels);
    this.#columns = columns;
  }

  effectOf(existing: PodShape, view: SchedulerView): Effect {
    let effect = this.#effects.get(existing);
    if (effect === undefined) {
      effect = this.#effect(existing, view.namespaceLabels(existing.namespace));
      this.#effects.set(existing, effect);
    }
    return effect;
  }

  #effect(existing: PodShape, existingNamespaceLabels: Labels): Effect {
    const { requiredAffinity, requiredAntiAffinity } = this.shape;
    const affinityKeys = keysOf(requiredAffinity);
    const antiAffinityKeys = keysOf(requiredAntiAffinity);
    return {
      affinity: matchesAll(requiredAffinity, existing, existingNamespaceLabels)
        ? requiredAffinity.map((term) => affinityKeys.indexOf(term.topologyKey))
        : [],
      antiAffinity: requiredAntiAffinity
        .filter((term) => selectsForIncoming(term, existing, existingNamespaceLabels))
        .map((term) => antiAffinityKeys.indexOf(term.topologyKey)),
      existingAntiAffinity: existing.requiredAntiAffinity
        .filter((term) => term.matches(this.shape, this.namespaceLabels))
        .map((term) => this.#columns.column(term.topologyKey)),
    };
  }
}

function keysOf(terms: readonly AffinityTerm[]): string[] {
  return [...new Set(terms.map((term) => term.topologyKey))];
}

/** Returns true if all terms select the pod. An empty list matches nothing. */
export function matchesAll(
  terms: readonly AffinityTerm[],
  shape: PodShape,
  namespaceLabels: Labels,
): boolean {
  return terms.length > 0 && terms.every((term) => selectsForIncoming(term, shape, namespaceLabels));
}
