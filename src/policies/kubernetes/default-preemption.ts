import { argsOr, DEFAULT_PREEMPTION_ARGS, type DefaultPreemptionArgs } from "../args.ts";
import { type Rejection, unresolvable } from "../framework/decision.ts";
import { failureText, RejectionMap } from "../framework/failure.ts";
import type { PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { CycleState, PostFilterContext, PostFilterResult } from "../framework/post-filter.ts";
import { RejectionTally } from "../framework/tally.ts";
import type { OverlayView, SchedulerView } from "../framework/view.ts";
import { VictimBudgets } from "./victim-budgets.ts";

/**
 * DefaultPreemption of kube-scheduler v1.34. When no node is feasible, it looks for nodes that would be
 * feasible without some lower-priority pods, and picks the node where removing them does the least harm.
 */
export const defaultPreemption: PluginFactory = {
  name: "DefaultPreemption",
  description:
    "Preempts lower-priority pods for an unschedulable pod, on the node where that does the least harm.",
  origin: "kubernetes",
  create: (args) => {
    const limits = argsOr(args, DEFAULT_PREEMPTION_ARGS);
    const budgets = new VictimBudgets();
    // A dry run that found no candidate has tried every resolvable node. Its result therefore depends neither
    // on the random start node nor on the disruption budgets, and can be cached.
    const failedDryRuns = new WeakMap<object, PostFilterResult>();
    return {
      name: "DefaultPreemption",
      dependsOn: "cluster",
      postFilter(context, pod, rejections) {
        const obstacle = whyNotEligible(context, pod, rejections);
        if (obstacle !== undefined) return { kind: "notEligible", message: `preemption: ${obstacle}` };
        const nodes = context.view.nodeOrder.length;
        const { resolvable } = RejectionMap.tallyOf(rejections);
        // If no rejection is resolvable or no pod has a lower priority, no dry run is needed.
        if (resolvable === 0 || !context.mayHaveVictims())
          return noCandidateResult(nodes, new RejectionTally().add(NO_VICTIMS, resolvable), resolvable);
        const situation = context.situation();
        const cached = situation && failedDryRuns.get(situation);
        if (cached !== undefined) return cached;
        const { candidates, failures } = dryRun(context, pod, rejections, limits, budgets);
        const best = pickOne(candidates, (node) => context.view.node(node).name);
        if (best !== undefined) return { kind: "nominated", ...best };
        const result = noCandidateResult(nodes, RejectionTally.of([...failures.values()]), failures.size);
        if (situation !== undefined) failedDryRuns.set(situation, result);
        return result;
      },
      requeueOn: ["AssignedPodDelete"],
    };
  },
};

/** A node and the pods that would have to be preempted on it. */
export interface PreemptionCandidate {
  readonly node: number;
  /** The most important victim comes first. The list is never empty. */
  readonly victims: readonly PodInfo[];
  /** The number of victims whose removal would violate a PodDisruptionBudget. */
  readonly pdbViolations: number;
}

/**
 * The candidates in the order in which they were found, and the rejections of the other nodes that were
 * tried.
 */
export interface DryRun {
  readonly candidates: readonly PreemptionCandidate[];
  readonly failures: ReadonlyMap<number, Rejection>;
}

const NOT_HELPFUL = unresolvable("DefaultPreemption", {
  code: "other",
  reason: "Preemption is not helpful for scheduling",
});
const NO_VICTIMS = unresolvable("DefaultPreemption", {
  code: "noVictims",
  reason: "No preemption victims found for incoming pod",
});

/** Returns the reason why the pod must not preempt, or undefined if it may. */
function whyNotEligible(
  context: PostFilterContext,
  pod: PodInfo,
  rejections: ReadonlyMap<number, Rejection>,
): string | undefined {
  if (pod.shape.preemptionPolicy === "Never") return "not eligible due to preemptionPolicy=Never.";
  const nominated = pod.nominatedNode;
  if (nominated < 0 || context.view.nodePosition(nominated) < 0) return undefined;
  if (rejections.get(nominated)?.code === "UnschedulableAndUnresolvable") return undefined;
  const priority = pod.shape.priority;
  // Preempted pods on the nominated node are still terminating, so wait for them.
  const hasTerminatingVictims = context.view
    .podsOn(nominated)
    .some((other) => other.shape.priority < priority && other.terminating && other.terminatingByPreemption);
  return hasTerminatingVictims ? "not eligible due to a terminating pod on the nominated node." : undefined;
}

/**
 * Looks for preemption candidates among the nodes that were rejected with code Unschedulable, starting at a
 * random one. It stops when there are enough candidates and at least one of them violates no
 * PodDisruptionBudget. By default, enough means 10 % of these nodes, but at least 100.
 */
export function dryRun(
  context: PostFilterContext,
  pod: PodInfo,
  rejections: ReadonlyMap<number, Rejection>,
  limits: DefaultPreemptionArgs,
  budgets = new VictimBudgets(),
): DryRun {
  const { view } = context;
  const { nodes, byNode } = unschedulable(view, rejections);
  const candidates: PreemptionCandidate[] = [];
  const failedNodes: number[] = [];
  const priorRejection: Rejection[] = [];
  if (nodes.length === 0) return { candidates, failures: new Map() };
  const offset = context.below(nodes.length);
  const wanted = candidatesWanted(nodes.length, limits);
  const trial = new PreemptionDryRun(context, pod, budgets);
  let nonViolating = false;
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[(offset + i) % nodes.length] as number;
    // A node without lower-priority pods has no possible victims, so its dry run is skipped.
    const hasVictims = view.lowestPriorityOn(node) < pod.shape.priority;
    const outcome = hasVictims ? trial.selectVictims(node, byNode[node] as Rejection) : NO_VICTIMS;
    if ("victims" in outcome) {
      candidates.push(outcome);
      nonViolating ||= outcome.pdbViolations === 0;
      if (nonViolating && candidates.length >= wanted) break;
    } else {
      failedNodes.push(node);
      priorRejection.push(outcome);
    }
  }
  return { candidates, failures: new RejectionMap([Int32Array.from(failedNodes), priorRejection]) };
}

/** Returns the nodes with code Unschedulable in node order, and their rejections by node id. */
function unschedulable(
  { nodeOrder, nodeIdsEnd }: SchedulerView,
  rejections: ReadonlyMap<number, Rejection>,
): { readonly nodes: readonly number[]; readonly byNode: readonly (Rejection | undefined)[] } {
  const byNode = new Array<Rejection | undefined>(nodeIdsEnd);
  rejections.forEach((nodeRejection, node) => {
    if (nodeRejection.code === "Unschedulable") byNode[node] = nodeRejection;
  });
  const nodes: number[] = [];
  for (const node of nodeOrder) if (byNode[node] !== undefined) nodes.push(node);
  return { nodes, byNode };
}

function candidatesWanted(nodes: number, limits: DefaultPreemptionArgs): number {
  const byPercentage = Math.trunc((nodes * limits.minCandidateNodesPercentage) / 100);
  return Math.min(nodes, Math.max(byPercentage, limits.minCandidateNodesAbsolute));
}

/** Runs the dry run on one node after another, reusing one overlay. */
class PreemptionDryRun {
  readonly #context: PostFilterContext;
  readonly #pod: PodInfo;
  readonly #overlay: OverlayView;
  readonly #budgets: VictimBudgets;

  constructor(context: PostFilterContext, pod: PodInfo, budgets: VictimBudgets) {
    this.#budgets = budgets;
    this.#context = context;
    this.#pod = pod;
    this.#overlay = context.overlay();
  }

  /**
   * Selects the victims on one node. It removes all lower-priority pods from the overlay and then adds back
   * as many as the preemptor allows. The pods that cannot be added back are the victims. Returns a rejection
   * if preemption does not help on this node.
   */
  selectVictims(node: number, priorRejection: Rejection): PreemptionCandidate | Rejection {
    const context = this.#context;
    if (context.isBeyondHelp(node, priorRejection)) return priorRejection;
    const overlay = this.#overlay;
    const pod = this.#pod;
    const potential = overlay.podsOn(node).filter((other) => other.shape.priority < pod.shape.priority);
    if (potential.length === 0) return NO_VICTIMS;
    const cycle = context.cloneCycle();
    try {
      for (const other of potential) context.removePod(overlay, cycle, pod, other, node);
      const nodeRejection = context.filter(overlay, cycle, pod, node);
      if (nodeRejection !== undefined) return nodeRejection;
      const { violating, others } = this.#budgets.split(
        inOrderOfImportance(potential),
        context.podDisruptionBudgets,
      );
      const victims: PodInfo[] = [];
      let pdbViolations = 0;
      for (const other of violating) {
        if (this.#reprieve(cycle, other, node)) continue;
        victims.push(other);
        pdbViolations++;
      }
      for (const other of others) {
        if (!this.#reprieve(cycle, other, node)) victims.push(other);
      }
      const name = overlay.node(node).name;
      if (victims.length === 0)
        return unresolvable("DefaultPreemption", {
          code: "other",
          reason: `expected at least one victim pod on node "${name}"`,
        });
      return { node, victims: victims.sort(byImportance), pdbViolations };
    } finally {
      overlay.reset();
    }
  }

  /**
   * Adds a potential victim back to the overlay. Returns true if the preemptor still fits. Otherwise it
   * removes the pod again and returns false.
   */
  #reprieve(cycle: CycleState, other: PodInfo, node: number): boolean {
    this.#context.addPod(this.#overlay, cycle, this.#pod, other, node);
    if (this.#context.filter(this.#overlay, cycle, this.#pod, node) === undefined) return true;
    this.#context.removePod(this.#overlay, cycle, this.#pod, other, node);
    return false;
  }
}

/**
 * Sorts the pods by descending priority and then by start time. Pods that compare equal keep their order on
 * the node, except that those which have not started are reversed. This mimics kube-scheduler, which uses the
 * current time as the start time of such a pod and reads the clock anew in each comparison
 * (util.GetPodStartTime, MoreImportantPod).
 */
function inOrderOfImportance(pods: PodInfo[]): readonly PodInfo[] {
  const started = pods.filter(({ startTimeUs }) => startTimeUs !== Number.POSITIVE_INFINITY);
  if (started.length === pods.length) return pods.sort(byImportance);
  const others = pods.filter(({ startTimeUs }) => startTimeUs === Number.POSITIVE_INFINITY);
  return [...started, ...others.reverse()].sort(byImportance);
}

/** Orders more important pods first: by priority, then by earlier start. */
function byImportance(a: PodInfo, b: PodInfo): number {
  if (a.shape.priority !== b.shape.priority) return b.shape.priority - a.shape.priority;
  if (a.startTimeUs === b.startTimeUs) return 0;
  return a.startTimeUs < b.startTimeUs ? -1 : 1;
}

/**
 * Returns the least harmful candidate. Ties go to the bytewise lowest node name, whereas upstream's choice is
 * random.
 */
export function pickOne(
  candidates: readonly PreemptionCandidate[],
  nameOf: (node: number) => string,
): PreemptionCandidate | undefined {
  return leastHarmful(candidates).reduce<PreemptionCandidate | undefined>(
    (lowest, next) => (lowest === undefined || nameOf(next.node) < nameOf(lowest.node) ? next : lowest),
    undefined,
  );
}

/**
 * Returns the candidates whose victims matter least (pickOneNodeForPreemption in preemption.go). Each
 * criterion only breaks the ties left by the previous ones.
 */
export function leastHarmful(candidates: readonly PreemptionCandidate[]): readonly PreemptionCandidate[] {
  let best = candidates;
  for (const cost of COSTS) {
    if (best.length <= 1) break;
    const costs = best.map(cost);
    const minCost = costs.reduce((a, b) => Math.min(a, b));
    best = best.filter((_, i) => costs[i] === minCost);
  }
  return best;
}

/**
 * MaxInt32 + 1. Adding it to each victim's priority makes all of them non-negative, so that an additional
 * victim cannot lower the sum of priorities.
 */
const PRIORITY_OFFSET = 2_147_483_648;

const COSTS: readonly ((candidate: PreemptionCandidate) => number)[] = [
  (candidate) => candidate.pdbViolations,
  (candidate) => highestPriority(candidate),
  (candidate) => candidate.victims.reduce((sum, victim) => sum + victim.shape.priority + PRIORITY_OFFSET, 0),
  (candidate) => candidate.victims.length,
  // Prefer the node where the longest-running of the highest-priority victims started latest.
  (candidate) => -earliestStartUs(candidate),
];

function highestPriority(candidate: PreemptionCandidate): number {
  return candidate.victims[0]?.shape.priority ?? Number.NEGATIVE_INFINITY;
}

/** Earliest start among the victims of the highest priority. */
function earliestStartUs(candidate: PreemptionCandidate): number {
  const highest = highestPriority(candidate);
  let earliest = Number.POSITIVE_INFINITY;
  for (const { shape, startTimeUs } of candidate.victims) {
    if (shape.priority === highest && startTimeUs < earliest) earliest = startTimeUs;
  }
  return earliest;
}

/**
 * Builds the result for a preemption attempt that found no candidate. `tried` is the number of nodes that
 * preemption considered. The others are reported as "Preemption is not helpful for scheduling".
 */
function noCandidateResult(nodes: number, failures: RejectionTally, tried: number): PostFilterResult {
  return {
    kind: "unschedulable",
    message: `preemption: ${failureText(nodes, failures.add(NOT_HELPFUL, nodes - tried))}`,
    reasons: failures.reasonCounts,
  };
}
