/**
 * Karpenter's consolidation: empty nodes go, then as many at once as fit elsewhere with at most one cheaper new machine, then single
 * ones. Rule: sigs.k8s.io/karpenter, pkg/controllers/disruption.
 */
import type { NodeFacts } from "../../../../policies/framework/node.js";
import type { DisruptionBudget, PodInfo } from "../../../../policies/framework/types.js";
import { isDaemonSetPod, RemainingBudgets } from "../cluster-autoscaler/drainability.js";
import type { ClusterSimulation } from "../cluster-autoscaler/simulation.js";
import type { FactsOf } from "../cluster-autoscaler/types.js";
import { type MachineType, provision } from "./provision.js";

const DO_NOT_DISRUPT = "karpenter.sh/do-not-disrupt";
/** Nodes that are looked at together at most (MaxParallel). */
const TOGETHER_MAX = 100;
/** What a pod's priority adds to the cost of moving it, which is 1 (utils/disruption, EvictionCost). */
const PRIORITY_UNIT = 2 ** 25;

export interface ConsolidatedNode {
  readonly node: number;
  readonly facts: NodeFacts;
  readonly price: number;
  readonly type: string;
  /** So many nodes of its type may go, itself included. */
  readonly spare: number;
}

export interface ConsolidationFacts {
  readonly simulation: ClusterSimulation;
  /** Ready nodes that may go. */
  readonly nodes: readonly ConsolidatedNode[];
  readonly types: readonly MachineType[];
  readonly factsOf: FactsOf;
  readonly budgets: readonly DisruptionBudget[];
  /** So many nodes may go at once ({@link allowedDisruptions}). */
  readonly allowed: number;
  /** consolidationPolicy WhenEmpty */
  readonly onlyEmpty: boolean;
}

export interface Consolidation {
  readonly nodes: readonly number[];
  /** To be there before they go. */
  readonly replacement?: MachineType;
}

/** Of a budget of so much of all nodes, rounded up, what those that go or are not ready leave. */
export function allowedDisruptions(share: number, total: number, going: number, unready: number): number {
  return Math.max(0, Math.ceil(share * total) - going - unready);
}

interface Candidate extends ConsolidatedNode {
  readonly pods: readonly PodInfo[];
  readonly moving: readonly PodInfo[];
  readonly cost: number;
}

/** What comes of taking these nodes away; undefined: they have to stay. */
type Attempt = (gone: readonly Candidate[]) => Consolidation | undefined;

/** Decides; undefined: all is as it should be. The simulation is as before afterwards. */
export function consolidate(facts: ConsolidationFacts): Consolidation | undefined {
  const { nodes, allowed, onlyEmpty } = facts;
  if (allowed <= 0) return undefined;
  // Nothing is taken from them: each try begins with all that they allow.
  const budgets = new RemainingBudgets(facts.budgets);
  const candidates = nodes
    .flatMap((node) => candidateOf(facts, budgets, node))
    .sort((a, b) => a.cost - b.cost || a.node - b.node);
  const empty = withinSpare(candidates.filter(({ moving }) => moving.length === 0));
  if (empty.length > 0) return { nodes: empty.slice(0, allowed).map(({ node }) => node) };
  if (onlyEmpty) return undefined;
  const together = withinSpare(candidates).slice(0, Math.min(allowed, TOGETHER_MAX));
  const attempt: Attempt = (gone) => without(facts, budgets, gone);
  return several(attempt, together) ?? one(attempt, candidates);
}

/** Those that may go together: of each type the first ones. */
function withinSpare(candidates: readonly Candidate[]): readonly Candidate[] {
  const taken = new Map<string, number>();
  return candidates.filter(({ type, spare }) => {
    const before = taken.get(type) ?? 0;
    taken.set(type, before + 1);
    return before < spare;
  });
}

/** The longest beginning of the list that can go, by bisection; at least two. */
function several(attempt: Attempt, candidates: readonly Candidate[]): Consolidation | undefined {
  let found: Consolidation | undefined;
  let low = 2;
  let high = candidates.length;
  while (low <= high) {
    const middle = (low + high) >>> 1;
    const tried = attempt(candidates.slice(0, middle));
    if (tried === undefined) high = middle - 1;
    else {
      found = tried;
      low = middle + 1;
    }
  }
  return found;
}

function one(attempt: Attempt, candidates: readonly Candidate[]): Consolidation | undefined {
  for (const candidate of candidates) {
    const found = attempt([candidate]);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Whether the cluster does without these nodes, or with one new machine that costs less and is of none of their types. */
function without(
  { simulation, types }: ConsolidationFacts,
  budgets: RemainingBudgets,
  gone: readonly Candidate[],
): Consolidation | undefined {
  const moving = gone.flatMap((candidate) => candidate.moving);
  if (!budgets.allowsTogether(moving)) return undefined;
  const mark = simulation.fork();
  for (const { node, facts, pods } of gone) {
    for (const pod of pods) simulation.unplace(pod, node);
    simulation.removeNode(node, facts);
  }
  const { launches, helpless } = provision(simulation, moving, types);
  simulation.revert(mark);
  if (helpless.length > 0 || launches.length > 1) return undefined;
  const nodes = gone.map(({ node }) => node);
  const [replacement] = launches;
  if (replacement === undefined) return { nodes };
  const price = gone.reduce((sum, candidate) => sum + candidate.price, 0);
  const isOther = gone.every(({ type }) => type !== replacement.name);
  return isOther && replacement.price < price ? { nodes, replacement } : undefined;
}

/** None where a pod may not be disrupted. */
function candidateOf(
  { simulation, factsOf }: ConsolidationFacts,
  budgets: RemainingBudgets,
  node: ConsolidatedNode,
): Candidate[] {
  const pods = [...simulation.cache.podsOn(node.node)].sort((a, b) => a.id - b.id);
  const moving: PodInfo[] = [];
  for (const pod of pods) {
    const facts = factsOf(pod);
    if (facts.phase === "Succeeded" || facts.phase === "Failed") continue;
    if (facts.annotations[DO_NOT_DISRUPT] === "true") return [];
    if (isDaemonSetPod(facts) || facts.deleted !== undefined) continue;
    // The eviction API lets no pod go that has two budgets, and Karpenter knows it (pkg/utils/pdb).
    const own = budgets.matching(pod);
    if (own.length > 1 || !own.every((budget) => budgets.allows(budget))) return [];
    moving.push(pod);
  }
  const cost = moving.reduce((sum, { shape }) => sum + 1 + shape.priority / PRIORITY_UNIT, 0);
  return [{ ...node, pods, moving, cost }];
}
