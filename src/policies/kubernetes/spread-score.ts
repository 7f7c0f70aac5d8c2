import { MAX_NODE_SCORE } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { SchedulerView } from "../framework/view.ts";
import {
  type CountedConstraint,
  countPods,
  hasAllKeys,
  includesNode,
  type ShapeConstraints,
} from "./spread-constraints.ts";

/**
 * PodTopologySpread's PreScore state for one pod. The arrays have one entry per ScheduleAnyway constraint.
 */
export interface SpreadScoreState {
  readonly constraints: readonly CountedConstraint[];
  /**
   * The weight of each matching pod in the raw score: ln(size + 2), where size is the number of topology
   * domains that contain a feasible node.
   */
  readonly weights: readonly number[];
  /**
   * The matching pods by domain id, for the domains of feasible nodes. It is empty for a hostname constraint,
   * whose pods are counted per node in Score.
   */
  readonly counts: readonly Float64Array[];
  readonly needsAllKeys: boolean;
}

/** Marks a domain without a feasible node. Its pods are not counted. */
const UNSEEN = -1;

/** Counts the matching pods on all nodes of the cluster, for the domains that contain a feasible node. */
export function countSoft(
  view: SchedulerView,
  pod: PodInfo,
  feasible: Int32Array,
  task: ShapeConstraints,
): SpreadScoreState {
  const constraints = task.soft;
  const needsAllKeys = task.scoreNeedsAllKeys;
  const counts = constraints.map((constraint) => emptyColumn(constraint, view));
  const weights = constraints.map((constraint, i) =>
    Math.log(
      domainSize(view, feasible, needsAllKeys, constraints, constraint, counts[i] as Float64Array) + 2,
    ),
  );
  for (const node of view.nodeOrder) {
    const info = view.node(node);
    if (needsAllKeys && !hasAllKeys(constraints, info)) continue;
    const pods = view.podsOn(node);
    for (let i = 0; i < constraints.length; i++) {
      const constraint = constraints[i] as CountedConstraint;
      if (constraint.isHostname) continue;
      const column = counts[i] as Float64Array;
      const domain = domainOrMissing(constraint, constraint.domains.of(info));
      if (column[domain] === UNSEEN || !includesNode(constraint, pod.shape, info)) continue;
      column[domain] = (column[domain] as number) + countPods(constraint, pod.shape.namespace, pods);
    }
  }
  return { constraints, weights, counts, needsAllKeys };
}

/**
 * Returns the node's raw score, where lower is better. Returns 0 for a node that scoring ignores because it
 * lacks a topology key.
 */
export function scoreSoft(state: SpreadScoreState, view: SchedulerView, pod: PodInfo, node: number): number {
  const info = view.node(node);
  if (isIgnored(state, view, node)) return 0;
  let score = 0;
  for (let i = 0; i < state.constraints.length; i++) {
    const constraint = state.constraints[i] as CountedConstraint;
    const domain = constraint.domains.of(info);
    if (domain < 0) continue;
    const count = constraint.isHostname
      ? countPods(constraint, pod.shape.namespace, view.podsOn(node))
      : ((state.counts[i] as Float64Array)[domain] as number);
    score += count * (state.weights[i] as number) + (constraint.maxSkew - 1);
  }
  // The score is never negative, so JavaScript rounds it as Go does.
  return Math.round(score);
}

/**
 * Maps each raw score to 100 * (max + min - raw) / max. Nodes that are ignored because they lack a topology
 * key get 0 and do not affect min and max.
 */
export function normalizeSoft(
  state: SpreadScoreState,
  view: SchedulerView,
  nodes: Int32Array,
  scores: Float64Array,
): void {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < nodes.length; i++) {
    if (isIgnored(state, view, nodes[i] as number)) continue;
    min = Math.min(min, scores[i] as number);
    max = Math.max(max, scores[i] as number);
  }
  for (let i = 0; i < nodes.length; i++) {
    if (isIgnored(state, view, nodes[i] as number)) scores[i] = 0;
    else if (max === 0) scores[i] = MAX_NODE_SCORE;
    else scores[i] = Math.trunc((MAX_NODE_SCORE * (max + min - (scores[i] as number))) / max);
  }
}

function isIgnored(state: SpreadScoreState, view: SchedulerView, node: number): boolean {
  return state.needsAllKeys && !hasAllKeys(state.constraints, view.node(node));
}

function emptyColumn(constraint: CountedConstraint, view: SchedulerView): Float64Array {
  if (constraint.isHostname) return new Float64Array(0);
  constraint.domains.ofValue("");
  for (const node of view.nodeOrder) constraint.domains.of(view.node(node));
  return new Float64Array(constraint.domains.size).fill(UNSEEN);
}

/** Returns the number of domains that contain a feasible node, and marks them as seen in `column`. */
function domainSize(
  view: SchedulerView,
  feasible: Int32Array,
  needsAllKeys: boolean,
  constraints: readonly CountedConstraint[],
  constraint: CountedConstraint,
  column: Float64Array,
): number {
  let size = 0;
  for (const node of feasible) {
    const info = view.node(node);
    if (needsAllKeys && !hasAllKeys(constraints, info)) continue;
    if (constraint.isHostname) {
      size++;
      continue;
    }
    const domain = domainOrMissing(constraint, constraint.domains.of(info));
    if (column[domain] !== UNSEEN) continue;
    column[domain] = 0;
    size++;
  }
  return size;
}

/** A missing label is read as the value "", so it shares that value's domain. */
function domainOrMissing(constraint: CountedConstraint, domain: number): number {
  return domain < 0 ? constraint.domains.ofValue("") : domain;
}
