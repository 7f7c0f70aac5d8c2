import { assert } from "../../base/assert.ts";
import { type Rejection, resolvable, unresolvable } from "../framework/decision.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { SchedulerView } from "../framework/view.ts";
import {
  type CountedConstraint,
  countPods,
  countsPod,
  hasAllKeys,
  includesNode,
} from "./spread-constraints.ts";

const REASON = "node(s) didn't match pod topology spread constraints";

export const SKEW_TOO_LARGE = resolvable("PodTopologySpread", { code: "spread", reason: REASON });

export const MISSING_KEY = unresolvable("PodTopologySpread", {
  code: "label",
  reason: `${REASON} (missing required label)`,
});

/**
 * PodTopologySpread's PreFilter state: the incoming pod's DoNotSchedule constraints and their pod counts.
 * `counts[i]` belongs to `constraints[i]`.
 */
export interface SpreadState {
  readonly constraints: readonly CountedConstraint[];
  readonly counts: readonly DomainCounts[];
}

/** Counts the matching pods on all nodes, as PreFilter does. */
export function countHard(
  view: SchedulerView,
  pod: PodInfo,
  constraints: readonly CountedConstraint[],
): SpreadState {
  const nodes = view.nodeOrder;
  // Look up every node's domain first. That assigns the domain ids, so the count arrays below can be sized
  // for all domains.
  for (const constraint of constraints) {
    for (const node of nodes) constraint.domains.of(view.node(node));
  }
  const columns = constraints.map((constraint) => new Int32Array(constraint.domains.size).fill(UNREGISTERED));
  for (const node of nodes) {
    const info = view.node(node);
    if (!hasAllKeys(constraints, info)) continue;
    const pods = view.podsOn(node);
    for (const [i, constraint] of constraints.entries()) {
      if (!includesNode(constraint, pod.shape, info)) continue;
      const column = columns[i] as Int32Array;
      const domain = constraint.domains.of(info);
      const before = Math.max(0, column[domain] as number);
      column[domain] = before + countPods(constraint, pod.shape.namespace, pods);
    }
  }
  return { constraints, counts: columns.map(DomainCounts.of) };
}

/** Updates the state after `changed` was added to (+1) or removed from (-1) the node. */
export function updateHard(
  state: SpreadState,
  view: SchedulerView,
  pod: PodInfo,
  changed: PodInfo,
  node: number,
  delta: 1 | -1,
): void {
  const { constraints, counts } = state;
  for (let i = 0; i < constraints.length; i++) {
    const constraint = constraints[i] as CountedConstraint;
    if (!countsPod(constraint, pod.shape.namespace, changed)) continue;
    const info = view.node(node);
    if (hasAllKeys(constraints, info) && includesNode(constraint, pod.shape, info))
      (counts[i] as DomainCounts).add(constraint.domains.of(info), delta);
  }
}

export function cloneHard(state: SpreadState): SpreadState {
  return { constraints: state.constraints, counts: state.counts.map((counts) => counts.clone()) };
}

/** Returns the rejection for the first constraint that placing the pod on this node would violate. */
export function filterHard(state: SpreadState, view: SchedulerView, node: number): Rejection | undefined {
  const info = view.node(node);
  const { constraints, counts } = state;
  for (let i = 0; i < constraints.length; i++) {
    const constraint = constraints[i] as CountedConstraint;
    const domain = constraint.domains.of(info);
    if (domain < 0) return MISSING_KEY;
    const domainCounts = counts[i] as DomainCounts;
    const minimum = domainCounts.registered < constraint.minDomains ? 0 : domainCounts.minimum;
    if (domainCounts.at(domain) + constraint.selfMatch - minimum > constraint.maxSkew) return SKEW_TOO_LARGE;
  }
  return undefined;
}

/**
 * The count that is stored for a topology domain without an eligible node. Such a domain is treated as having
 * 0 pods, but it does not lower the global minimum.
 */
export const UNREGISTERED = -1;

/**
 * The number of matching pods in each topology domain for one constraint, and the smallest of those numbers.
 * Clones share their counts until one of them changes, because preemption clones the state for each node and
 * most victims do not match. Only {@link add} changes the public fields, and afterwards they equal those of a
 * freshly computed instance.
 */
export class DomainCounts {
  /** Indexed by domain id. A domain without an eligible node has {@link UNREGISTERED}. */
  counts: Int32Array;
  readonly registered: number;
  /**
   * The smallest pod count among the domains that have an eligible node, or 0 if there are no such domains.
   */
  minimum: number;
  /** Maps a pod count to the number of eligible domains that have that count. It is built on first use. */
  #domainsByCount: Map<number, number> | undefined;
  #shared = false;

  private constructor(counts: Int32Array, registered: number, minimum: number) {
    this.counts = counts;
    this.registered = registered;
    this.minimum = minimum;
  }

  /** Creates the counts from an array indexed by domain id, and takes ownership of the array. */
  static of(this: void, counts: Int32Array): DomainCounts {
    let registered = 0;
    let minimum = Number.POSITIVE_INFINITY;
    for (const count of counts) {
      if (count === UNREGISTERED) continue;
      registered++;
      if (count < minimum) minimum = count;
    }
    return new DomainCounts(counts, registered, registered === 0 ? 0 : minimum);
  }

  at(domain: number): number {
    const count = this.counts[domain];
    return count === undefined || count === UNREGISTERED ? 0 : count;
  }

  add(domain: number, delta: 1 | -1): void {
    const before = this.counts[domain] ?? UNREGISTERED;
    const after = before + delta;
    assert(
      before !== UNREGISTERED && after >= 0,
      "a spread count changes in a registered domain and stays >= 0",
    );
    if (this.#shared) {
      this.#domainsByCount = new Map(this.#histogram());
      this.counts = this.counts.slice();
      this.#shared = false;
    }
    const histogram = this.#histogram();
    const left = (histogram.get(before) ?? 0) - 1;
    if (left === 0) histogram.delete(before);
    else histogram.set(before, left);
    histogram.set(after, (histogram.get(after) ?? 0) + 1);
    // Counts change by 1. So if this was the last domain with the smallest count, its new count is the new
    // minimum.
    if (after < this.minimum || (left === 0 && before === this.minimum)) this.minimum = after;
    this.counts[domain] = after;
  }

  clone(): DomainCounts {
    const copy = new DomainCounts(this.counts, this.registered, this.minimum);
    copy.#domainsByCount = this.#histogram();
    copy.#shared = true;
    this.#shared = true;
    return copy;
  }

  #histogram(): Map<number, number> {
    if (this.#domainsByCount === undefined) {
      const histogram = new Map<number, number>();
      for (const count of this.counts) {
        if (count !== UNREGISTERED) histogram.set(count, (histogram.get(count) ?? 0) + 1);
      }
      this.#domainsByCount = histogram;
    }
    return this.#domainsByCount;
  }
}
