import { argsOr, DEFAULT_PREEMPTION_ARGS, type DefaultPreemptionArgs } from "../args.js";
import { failureText, RejectionMap } from "../framework/failure.js";
import { RejectionTally } from "../framework/tally.js";
import type {
  CycleState,
  OverlayView,
  PluginFactory,
  PodInfo,
  PostFilterContext,
  PostFilterResult,
  Rejection,
  SchedulerView,
} from "../framework/types.js";
import { VictimBudgets } from "./victim-budgets.js";

/**
 * DefaultPreemption of kube-scheduler v1.34: when no node takes a pod, looks for a node that would if pods of lower
 * priority left it, and picks the node where this hurts least.
 */
export const defaultPreemption: PluginFactory = {
  name: "DefaultPreemption",
  description:
    "Makes room for a pod by evicting pods of lower priority from the node where that hurts least.",
  origin: "kubernetes",
  create: (args) => {
    const limits = argsOr(args, DEFAULT_PREEMPTION_ARGS);
    const budgets = new VictimBudgets();
    // Where no node would do, all were tried: it does not matter from which one on, nor what budgets allow.
    const inVain = new WeakMap<object, PostFilterResult>();
    return {
      name: "DefaultPreemption",
      dependsOn: "cluster",
      postFilter(context, pod, rejections) {
        const obstacle = whyNotEligible(context, pod, rejections);
        if (obstacle !== undefined) return { kind: "notEligible", message: `preemption: ${obstacle}` };
        const nodes = context.view.nodeOrder.length;
        const { resolvable } = RejectionMap.tallyOf(rejections);
        // Where all pods are as important, no node needs to be tried.
        if (resolvable === 0 || !context.mayHaveVictims())
          return noHelp(nodes, new RejectionTally().add(NO_VICTIMS, resolvable), resolvable);
        const situation = context.situation();
        const known = situation && inVain.get(situation);
        if (known !== undefined) return known;
        const { candidates, refusals } = dryRun(context, pod, rejections, limits, budgets);
        const best = pickOne(candidates, (node) => context.view.node(node).name);
        if (best !== undefined) return { kind: "nominated", ...best };
        const result = noHelp(nodes, RejectionTally.of([...refusals.values()]), refusals.size);
        if (situation !== undefined) inVain.set(situation, result);
        return result;
      },
      requeueOn: ["AssignedPodDelete"],
    };
  },
};

/** A node and the pods that would have to go. */
export interface Candidate {
  readonly node: number;
  /** Most important first, never empty. */
  readonly victims: readonly PodInfo[];
  /** How many of the victims no disruption budget would let go. */
  readonly pdbViolations: number;
}

/** Nodes that would do, in the order looked at, and why the others of the dry run would not. */
export interface DryRun {
  readonly candidates: readonly Candidate[];
  readonly refusals: ReadonlyMap<number, Rejection>;
}

const NOT_HELPFUL = rejection("Preemption is not helpful for scheduling");
const NO_VICTIMS = rejection("No preemption victims found for incoming pod");

/** The reason why the pod must not preempt (again), undefined where it may. */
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
  // Its own victims are on their way out: wait for them.
  const leaving = context.view
    .podsOn(nominated)
    .some((other) => other.shape.priority < priority && other.terminating && other.terminatingByPreemption);
  return leaving ? "not eligible due to a terminating pod on the nominated node." : undefined;
}

/**
 * Tries nodes whose refusal is exactly Unschedulable, from a random one on, until enough are found: 10 % of them, at
 * least 100, and one of them without a budget violated.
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
  const candidates: Candidate[] = [];
  const refusing: number[] = [];
  const refused: Rejection[] = [];
  if (nodes.length === 0) return { candidates, refusals: new Map() };
  const offset = context.below(nodes.length);
  const wanted = candidatesWanted(nodes.length, limits);
  const trial = new Trial(context, pod, budgets);
  let nonViolating = false;
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[(offset + i) % nodes.length] as number;
    // Where nobody weaker is, nothing needs to be tried.
    const hasVictims = view.lowestPriorityOn(node) < pod.shape.priority;
    const outcome = hasVictims ? trial.selectVictims(node, byNode[node] as Rejection) : NO_VICTIMS;
    if ("victims" in outcome) {
      candidates.push(outcome);
      nonViolating ||= outcome.pdbViolations === 0;
      if (nonViolating && candidates.length >= wanted) break;
    } else {
      refusing.push(node);
      refused.push(outcome);
    }
  }
  return { candidates, refusals: new RejectionMap([Int32Array.from(refusing), refused]) };
}

/** Nodes whose refusal is exactly Unschedulable, in node order, and their refusals. */
function unschedulable(
  { nodeOrder, nodeIdsEnd }: SchedulerView,
  rejections: ReadonlyMap<number, Rejection>,
): { readonly nodes: readonly number[]; readonly byNode: readonly (Rejection | undefined)[] } {
  const byNode = new Array<Rejection | undefined>(nodeIdsEnd);
  rejections.forEach((refusal, node) => {
    if (refusal.code === "Unschedulable") byNode[node] = refusal;
  });
  const nodes: number[] = [];
  for (const node of nodeOrder) if (byNode[node] !== undefined) nodes.push(node);
  return { nodes, byNode };
}

function candidatesWanted(nodes: number, limits: DefaultPreemptionArgs): number {
  const share = Math.trunc((nodes * limits.minCandidateNodesPercentage) / 100);
  return Math.min(nodes, Math.max(share, limits.minCandidateNodesAbsolute));
}

/** The dry run on one node after another, all on one overlay. */
class Trial {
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

  /** The pods that must leave the node, after as many as possible were let back; or why that would not help. */
  selectVictims(node: number, refused: Rejection): Candidate | Rejection {
    const context = this.#context;
    if (context.isBeyondHelp(node, refused)) return refused;
    const overlay = this.#overlay;
    const pod = this.#pod;
    const potential = overlay.podsOn(node).filter((other) => other.shape.priority < pod.shape.priority);
    if (potential.length === 0) return NO_VICTIMS;
    const cycle = context.cloneCycle();
    try {
      for (const other of potential) context.removePod(overlay, cycle, pod, other, node);
      const refusal = context.filter(overlay, cycle, pod, node);
      if (refusal !== undefined) return refusal;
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
      if (victims.length === 0) return rejection(`expected at least one victim pod on node "${name}"`);
      return { node, victims: victims.sort(byImportance), pdbViolations };
    } finally {
      overlay.reset();
    }
  }

  /** Puts the pod back and leaves it there if the preemptor still fits. */
  #reprieve(cycle: CycleState, other: PodInfo, node: number): boolean {
    this.#context.addPod(this.#overlay, cycle, this.#pod, other, node);
    if (this.#context.filter(this.#overlay, cycle, this.#pod, node) === undefined) return true;
    this.#context.removePod(this.#overlay, cycle, this.#pod, other, node);
    return false;
  }
}

/**
 * Equals stay in the node's order, but those that have yet to start are turned round: each is compared as if it started now, later than
 * the one before (util.GetPodStartTime, MoreImportantPod).
 */
function inOrderOfImportance(pods: PodInfo[]): readonly PodInfo[] {
  const started = pods.filter(({ startTimeUs }) => startTimeUs !== Number.POSITIVE_INFINITY);
  if (started.length === pods.length) return pods.sort(byImportance);
  const others = pods.filter(({ startTimeUs }) => startTimeUs === Number.POSITIVE_INFINITY);
  return [...started, ...others.reverse()].sort(byImportance);
}

/** More important pods first: by priority, then by how long they have run. */
function byImportance(a: PodInfo, b: PodInfo): number {
  if (a.shape.priority !== b.shape.priority) return b.shape.priority - a.shape.priority;
  if (a.startTimeUs === b.startTimeUs) return 0;
  return a.startTimeUs < b.startTimeUs ? -1 : 1;
}

/** Of the candidates whose victims matter least the one of the bytewise lowest name; upstream's order is random here. */
export function pickOne(
  candidates: readonly Candidate[],
  nameOf: (node: number) => string,
): Candidate | undefined {
  return leastHarmful(candidates).reduce<Candidate | undefined>(
    (lowest, next) => (lowest === undefined || nameOf(next.node) < nameOf(lowest.node) ? next : lowest),
    undefined,
  );
}

/**
 * The candidates whose victims matter least (preemption.go, pickOneNodeForPreemption); each criterion decides only
 * among the best by the ones before.
 */
export function leastHarmful(candidates: readonly Candidate[]): readonly Candidate[] {
  let best = candidates;
  for (const cost of COSTS) {
    if (best.length <= 1) break;
    const costs = best.map(cost);
    const least = costs.reduce((a, b) => Math.min(a, b));
    best = best.filter((_, i) => costs[i] === least);
  }
  return best;
}

/** Makes every priority's share of the sum positive, so that fewer victims cost less (MaxInt32 + 1). */
const PRIORITY_OFFSET = 2_147_483_648;

const COSTS: readonly ((candidate: Candidate) => number)[] = [
  (candidate) => candidate.pdbViolations,
  (candidate) => highestPriority(candidate),
  (candidate) => candidate.victims.reduce((sum, victim) => sum + victim.shape.priority + PRIORITY_OFFSET, 0),
  (candidate) => candidate.victims.length,
  // The victim that has run longest should have run as short as possible.
  (candidate) => -earliestStartUs(candidate),
];

function highestPriority(candidate: Candidate): number {
  return candidate.victims[0]?.shape.priority ?? Number.NEGATIVE_INFINITY;
}

/** Earliest start among the victims of the highest priority. */
function earliestStartUs(candidate: Candidate): number {
  const highest = highestPriority(candidate);
  let earliest = Number.POSITIVE_INFINITY;
  for (const { shape, startTimeUs } of candidate.victims) {
    if (shape.priority === highest && startTimeUs < earliest) earliest = startTimeUs;
  }
  return earliest;
}

/** Nodes outside the dry run count as not helped by preemption. */
function noHelp(nodes: number, refusals: RejectionTally, tried: number): PostFilterResult {
  return {
    kind: "unschedulable",
    message: `preemption: ${failureText(nodes, refusals.add(NOT_HELPFUL, nodes - tried))}`,
  };
}

function rejection(reason: string): Rejection {
  return { plugin: "DefaultPreemption", code: "UnschedulableAndUnresolvable", reasons: [reason] };
}
