/**
 * A pass of Karpenter's disruption controller. It tries emptiness, multi-node consolidation and single-node
 * consolidation in turn. A method's command is validated after 15 s, and the first valid command ends the pass.
 */
import { type Micros, SECOND } from "../../../../base/units/time.ts";
import {
  allowedDisruptions,
  candidateOf,
  type DisruptionCandidate,
  type Method,
  type Stay,
  withinBudgets,
} from "./candidates.ts";
import type { KarpenterCluster } from "./cluster.ts";
import { type Consolidation, consolidate, consolidateSeveral, simulateRemoval } from "./consolidate.ts";
import type { PoolState } from "./types.ts";

export const METHODS: readonly Method[] = ["empty", "multi", "single"];
export const VALIDATION_US: Micros = 15 * SECOND;

export interface Command extends Consolidation {
  readonly method: Method;
}

export interface MethodResult {
  readonly method: Method;
  readonly allowed: ReadonlyMap<PoolState, number>;
  /** The lowest cost comes first. Karpenter breaks ties at random, and this model by name. */
  readonly candidates: readonly DisruptionCandidate[];
  /** By node name: why the node is no candidate, or why it could not be consolidated alone. */
  readonly stays: ReadonlyMap<string, Stay>;
  readonly command: Command | undefined;
}

export function runMethod(cluster: KarpenterCluster, method: Method): MethodResult {
  const found = candidatesFor(cluster, method);
  const consolidation = search(cluster, method, found);
  return { method, ...found, command: consolidation && { ...consolidation, method } };
}

export function candidatesFor(cluster: KarpenterCluster, method: Method) {
  const stays = new Map<string, Stay>();
  const candidates: DisruptionCandidate[] = [];
  for (const node of cluster.state.nodes) {
    const found = candidateOf(cluster, node, method);
    if ("reason" in found) stays.set(node.name, found);
    else if (method !== "empty" || found.isEmpty) candidates.push(found);
  }
  candidates.sort((a, b) => a.cost - b.cost || (a.node.name < b.node.name ? -1 : 1));
  const allowed = allowedDisruptions(cluster.state, method === "empty" ? "Empty" : "Underutilized");
  return { candidates, stays, allowed };
}

function search(
  cluster: KarpenterCluster,
  method: Method,
  { candidates, stays, allowed }: ReturnType<typeof candidatesFor>,
): Consolidation | undefined {
  if (method === "empty") return deletionOf(withinBudgets(candidates, allowed));
  if (method === "multi") {
    const occupied = candidates.filter(({ isEmpty }) => !isEmpty);
    return consolidateSeveral(cluster, withinBudgets(occupied, allowed));
  }
  for (const candidate of takingTurns(candidates)) {
    if (candidate.isEmpty || allowed.get(candidate.pool) === 0) continue;
    const tried = consolidate(cluster, [candidate]);
    if (!("reason" in tried)) return tried;
    stays.set(candidate.node.name, tried);
  }
  return undefined;
}

function deletionOf(candidates: readonly DisruptionCandidate[]): Consolidation | undefined {
  if (candidates.length === 0) return undefined;
  return { candidates, replacement: undefined, placed: new Map(), stillPending: [] };
}

/** The NodePools take turns. Karpenter orders them at random, and this model by their cheapest candidate. */
function takingTurns(candidates: readonly DisruptionCandidate[]): DisruptionCandidate[] {
  return [...Map.groupBy(candidates, ({ pool }) => pool).values()]
    .flatMap((ofPool) => ofPool.map((candidate, turn) => ({ candidate, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ candidate }) => candidate);
}

/** Checks a command against a later state. Returns the command to execute, or undefined if it is no longer valid. */
export function validate(cluster: KarpenterCluster, command: Command): Command | undefined {
  const { method, replacement } = command;
  const { candidates, allowed } = candidatesFor(cluster, method);
  const names = new Set(command.candidates.map(({ node }) => node.name));
  const chosen = candidates.filter(({ node }) => names.has(node.name));
  const valid = withinBudgets(chosen, allowed);
  if (method === "empty") return valid.length === 0 ? undefined : { ...command, candidates: valid };
  if (valid.length < names.size) return undefined;
  const again = simulateRemoval(cluster, valid);
  if ("reason" in again || (again.replacement === undefined) !== (replacement === undefined))
    return undefined;
  const types = new Set(again.replacement?.instanceTypes.map(({ name }) => name));
  return (replacement?.instanceTypes ?? []).every(({ name }) => types.has(name)) ? command : undefined;
}
