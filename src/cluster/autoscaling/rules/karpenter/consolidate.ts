/**
 * Karpenter's consolidation (sigs.k8s.io/karpenter, pkg/controllers/disruption). It first removes empty
 * nodes. Otherwise it tries multi-node and then single-node consolidation: the pods must fit on the remaining
 * nodes plus at most one cheaper replacement.
 */
import type { NodeFacts } from "../../../../policies/framework/node.js";
import type { DisruptionBudget, PodInfo } from "../../../../policies/framework/types.js";
import { isDaemonSetPod, RemainingBudgets } from "../cluster-autoscaler/drainability.js";
import type { ClusterSimulation } from "../cluster-autoscaler/simulation.js";
import type { FactsOf } from "../cluster-autoscaler/types.js";
import { type MachineType, provision } from "./provision.js";

const DO_NOT_DISRUPT = "karpenter.sh/do-not-disrupt";
/** The maximum number of nodes in one multi-node consolidation (MaxParallel). */
const MULTI_NODE_MAX = 100;
/** Evicting a pod costs 1 plus its priority divided by this value (utils/disruption, EvictionCost). */
const PRIORITY_UNIT = 2 ** 25;

export interface ConsolidatedNode {
  readonly node: number;
  readonly facts: NodeFacts;
  readonly price: number;
  readonly type: string;
  /**
   * How many nodes of this type, including this one, may be removed before the pool reaches its minimum size.
   */
  readonly spare: number;
}

export interface ConsolidationFacts {
  readonly simulation: ClusterSimulation;
  /** The Ready nodes that are eligible for consolidation. */
  readonly nodes: readonly ConsolidatedNode[];
  readonly types: readonly MachineType[];
  readonly factsOf: FactsOf;
  readonly budgets: readonly DisruptionBudget[];
  /** How many nodes may be disrupted at once ({@link allowedDisruptions}). */
  readonly allowed: number;
  /** True for `consolidationPolicy: WhenEmpty`, under which only empty nodes are removed. */
  readonly onlyEmpty: boolean;
}

export interface Consolidation {
  readonly nodes: readonly number[];
  /** The instance that must be Ready before the nodes are removed. */
  readonly replacement?: MachineType;
}

/**
 * Returns how many more nodes a NodePool's disruption budget allows to be disrupted. That is `fraction` of
 * all nodes, rounded up, minus the nodes that are being deleted or are not Ready.
 */
export function allowedDisruptions(
  fraction: number,
  total: number,
  deleting: number,
  unready: number,
): number {
  return Math.max(0, Math.ceil(fraction * total) - deleting - unready);
}

interface Candidate extends ConsolidatedNode {
  readonly pods: readonly PodInfo[];
  readonly moving: readonly PodInfo[];
  readonly cost: number;
}

/** Simulates removing these nodes. Returns undefined if they cannot be consolidated. */
type Attempt = (removed: readonly Candidate[]) => Consolidation | undefined;

/** Returns the next consolidation, or undefined if there is none. Leaves the simulation unchanged. */
export function consolidate(facts: ConsolidationFacts): Consolidation | undefined {
  const { nodes, allowed, onlyEmpty } = facts;
  if (allowed <= 0) return undefined;
  // No attempt consumes the PodDisruptionBudgets, so each consolidation attempt sees their full allowance.
  const budgets = new RemainingBudgets(facts.budgets);
  const candidates = nodes
    .flatMap((node) => candidateOf(facts, budgets, node))
    .sort((a, b) => a.cost - b.cost || a.node - b.node);
  const empty = withinSpare(candidates.filter(({ moving }) => moving.length === 0));
  if (empty.length > 0) return { nodes: empty.slice(0, allowed).map(({ node }) => node) };
  if (onlyEmpty) return undefined;
  const batch = withinSpare(candidates).slice(0, Math.min(allowed, MULTI_NODE_MAX));
  const attempt: Attempt = (removed) => simulateRemoval(facts, budgets, removed);
  return multiNodeConsolidation(attempt, batch) ?? singleNodeConsolidation(attempt, candidates);
}

/**
 * Keeps only as many candidates of each instance type as can be removed together without taking the node pool
 * below its minimum size (`spare`).
 */
function withinSpare(candidates: readonly Candidate[]): readonly Candidate[] {
  const taken = new Map<string, number>();
  return candidates.filter(({ type, spare }) => {
    const before = taken.get(type) ?? 0;
    taken.set(type, before + 1);
    return before < spare;
  });
}

/** Uses binary search to find the longest prefix of at least two candidates that can be consolidated. */
function multiNodeConsolidation(
  attempt: Attempt,
  candidates: readonly Candidate[],
): Consolidation | undefined {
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

function singleNodeConsolidation(
  attempt: Attempt,
  candidates: readonly Candidate[],
): Consolidation | undefined {
  for (const candidate of candidates) {
    const found = attempt([candidate]);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Checks whether the nodes can be removed, either outright or with one replacement node. The replacement must
 * cost less than the removed nodes together, and its instance type must differ from theirs.
 */
function simulateRemoval(
  { simulation, types }: ConsolidationFacts,
  budgets: RemainingBudgets,
  removed: readonly Candidate[],
): Consolidation | undefined {
  const moving = removed.flatMap((candidate) => candidate.moving);
  if (!budgets.allowsTogether(moving)) return undefined;
  const mark = simulation.fork();
  for (const { node, facts, pods } of removed) {
    for (const pod of pods) simulation.unplace(pod, node);
    simulation.removeNode(node, facts);
  }
  const { launches, unschedulable } = provision(simulation, moving, types);
  simulation.revert(mark);
  if (unschedulable.length > 0 || launches.length > 1) return undefined;
  const nodes = removed.map(({ node }) => node);
  const [replacement] = launches;
  if (replacement === undefined) return { nodes };
  const price = removed.reduce((sum, candidate) => sum + candidate.price, 0);
  const isDifferentType = removed.every(({ type }) => type !== replacement.name);
  return isDifferentType && replacement.price < price ? { nodes, replacement } : undefined;
}

/**
 * Returns the node as a consolidation candidate in a list of one, or an empty list if one of its pods must
 * not be disrupted.
 */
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
    // The Eviction API refuses to evict a pod that matches more than one PodDisruptionBudget, so Karpenter
    // does not consolidate its node (pkg/utils/pdb).
    const matching = budgets.matching(pod);
    if (matching.length > 1 || !matching.every((budget) => budgets.allows(budget))) return [];
    moving.push(pod);
  }
  const cost = moving.reduce((sum, { shape }) => sum + 1 + shape.priority / PRIORITY_UNIT, 0);
  return [{ ...node, pods, moving, cost }];
}
