/**
 * Decides whether a set of nodes can be removed (computeConsolidation in Karpenter). Their pods must fit on the other
 * nodes and on at most one new node, which must be cheaper than the set.
 */
import { LABEL_CAPACITY_TYPE } from "../../../../kube/api/karpenter.ts";
import { type DisruptionCandidate, podName, type Stay } from "./candidates.ts";
import type { KarpenterCluster } from "./cluster.ts";
import { priceOfNode, unmetMinValues, withOnlySpot, worstLaunchPrice } from "./instance-types.ts";
import { ANY_VALUE, allows } from "./requirements.ts";
import { schedule } from "./scheduler.ts";
import type { NodeState, PlannedClaim, PodState, Refusal, Schedule } from "./types.ts";

/** A single spot node is replaced only if this many cheaper types remain, which prevents a chain of replacements. */
export const SPOT_TYPES_MIN = 15;
/** Multi-node consolidation considers this many nodes after the first. */
const MULTI_NODE_MAX = 100;

export interface Consolidation {
  readonly candidates: readonly DisruptionCandidate[];
  /** The NodeClaim that must be initialised before the nodes are drained. */
  readonly replacement: PlannedClaim | undefined;
  /** Where the simulation put pods on existing nodes. */
  readonly placed: Schedule["placed"];
  /** The pods that were Pending before and still have no place. They do not prevent a consolidation. */
  readonly stillPending: readonly PodState[];
}

export function consolidate(
  cluster: KarpenterCluster,
  candidates: readonly DisruptionCandidate[],
): Consolidation | Stay {
  const removal = simulateRemoval(cluster, candidates);
  if ("reason" in removal || removal.replacement === undefined) return removal;
  const replacement = cheaperReplacement(cluster, candidates, removal.replacement);
  return "reason" in replacement ? replacement : { ...removal, replacement };
}

/** Searches by bisection for the longest prefix of at least two candidates that can be consolidated. */
export function consolidateSeveral(
  cluster: KarpenterCluster,
  candidates: readonly DisruptionCandidate[],
): Consolidation | undefined {
  let found: Consolidation | undefined;
  for (let low = 1, high = Math.min(candidates.length - 1, MULTI_NODE_MAX); low <= high;) {
    const middle = (low + high) >> 1;
    const tried = consolidate(cluster, candidates.slice(0, middle + 1));
    const valid = "reason" in tried ? undefined : withoutSameType(tried);
    if (valid === undefined) high = middle - 1;
    else [found, low] = [valid, middle + 1];
  }
  return found;
}

/** Schedules the candidates' pods, and all other pods that need a node, without regard to prices. */
export function simulateRemoval(
  cluster: KarpenterCluster,
  candidates: readonly DisruptionCandidate[],
): Consolidation | Stay {
  const moved = scheduleWithout(cluster, new Set(candidates.map(({ node }) => node)));
  if ("reason" in moved) return moved;
  const { claims, placed, stillPending } = moved;
  if (claims.length > 1) return { reason: "several-replacements" };
  return { candidates, replacement: claims[0], placed, stillPending };
}

/** SimulateScheduling. It fails unless every pod that has a node now gets another one. */
export function scheduleWithout(
  cluster: KarpenterCluster,
  nodes: ReadonlySet<NodeState>,
): (Pick<Schedule, "claims" | "placed"> & Pick<Consolidation, "stillPending">) | Stay {
  const moving = [...nodes].flatMap((node) => cluster.leaving(node));
  const { pending, displaced, pools } = cluster;
  if (pools.length === 0) return { reason: "no-nodepool" };
  const { claims, placed, refused } = schedule(cluster, [...pending, ...moving, ...displaced], nodes);
  const stuck = [...moving, ...displaced].find((pod) => refused.has(pod));
  if (stuck !== undefined)
    return {
      reason: "pods-would-not-schedule",
      detail: `${podName(stuck)}: ${refusalsText(refused.get(stuck) ?? [])}`,
    };
  const unready = [...placed].filter(([node]) => !node.isInitialized);
  for (const [{ name }, pods] of unready) {
    const pod = pods.find((one) => moving.includes(one));
    if (pod !== undefined)
      return { reason: "pods-would-not-schedule", detail: `${podName(pod)}: ${name} is not initialised yet` };
  }
  const waiting = new Set(unready.flatMap(([, pods]) => pods));
  const stillPending = pending.filter((pod) => refused.has(pod) || waiting.has(pod));
  return { claims, placed, stillPending };
}

export function refusalsText(refusals: readonly Refusal[]): string {
  return refusals.map(({ pool, detail }) => (pool === "" ? detail : `NodePool ${pool} ${detail}`)).join("; ");
}

export function priceOf({ claim, node }: Pick<DisruptionCandidate, "claim" | "node">): number | undefined {
  return claim.instanceType && priceOfNode(claim.instanceType, node.labels);
}

function cheaperReplacement(
  { state }: KarpenterCluster,
  candidates: readonly DisruptionCandidate[],
  claim: PlannedClaim,
): PlannedClaim | Stay {
  const prices = candidates.map(priceOf);
  const price = prices.reduce<number>((sum, one) => sum + (one ?? 0), 0);
  const capacityTypes = claim.requirements.get(LABEL_CAPACITY_TYPE) ?? ANY_VALUE;
  const allowsSpot = allows(capacityTypes, "spot");
  const isSpotToSpot =
    allowsSpot && candidates.every(({ node }) => node.labels[LABEL_CAPACITY_TYPE] === "spot");
  if (isSpotToSpot && !state.settings.spotToSpotConsolidation) return { reason: "spot-to-spot-off" };
  if (prices.includes(undefined)) return { reason: "unknown-price" };
  const cheaper = belowPrice(isSpotToSpot ? withOnlySpot(claim) : claim, price);
  if ("reason" in cheaper) return cheaper;
  // The price filter assumed that spot is launched, so the provider must not fall back to on-demand.
  if (!isSpotToSpot)
    return allowsSpot && allows(capacityTypes, "on-demand") ? withOnlySpot(cheaper) : cheaper;
  if (candidates.length > 1) return cheaper;
  const { instanceTypes, requirements } = cheaper;
  if (instanceTypes.length < SPOT_TYPES_MIN)
    return { reason: "spot-to-spot-too-few-types", detail: String(instanceTypes.length) };
  let count = SPOT_TYPES_MIN;
  while (unmetMinValues(instanceTypes.slice(0, count), requirements).length > 0) count++;
  return { ...cheaper, instanceTypes: instanceTypes.slice(0, count) };
}

function belowPrice(claim: PlannedClaim, price: number): PlannedClaim | Stay {
  const instanceTypes = claim.instanceTypes.filter(
    (type) => worstLaunchPrice(type, claim.requirements) < price,
  );
  if (unmetMinValues(instanceTypes, claim.requirements).length > 0) return { reason: "min-values" };
  return instanceTypes.length === 0 ? { reason: "no-cheaper-node" } : { ...claim, instanceTypes };
}

/** Replacing several nodes by one of their own type would be a deletion with needless disruption. */
function withoutSameType(consolidation: Consolidation): Consolidation | undefined {
  const { candidates, replacement } = consolidation;
  if (replacement === undefined) return consolidation;
  const names = new Set(replacement.instanceTypes.map(({ name }) => name));
  const same = candidates.filter(({ claim }) => names.has(claim.instanceType?.name ?? ""));
  const cheaper = belowPrice(replacement, Math.min(...same.map((one) => priceOf(one) ?? 0)));
  return "reason" in cheaper ? undefined : { ...consolidation, replacement: cheaper };
}
