/**
 * Checks that the pods which a rule keeps apart find a node in nearly every order, at the start and after a loss.
 *
 * The scheduler spreads a workload over many nodes, and a required anti-affinity closes each of them to its rivals, however
 * much capacity is free there. Which nodes stay open is partly random, and the hard orders go only by the sizes of the pods.
 * This check therefore samples the orders in which a tenant's rivals come first and the tenant last. Counts fail if a pod
 * stays Pending in one of them, or if the spare slots (spare-slots.ts) on the open nodes are too few for their deviation.
 *
 * For example, 8 pods of `pay` close 8 of 13 nodes to `guest`. The loss of a zone with 5 nodes often takes 2 of the 5 open
 * ones, and a lost pod of `pay` can close another. In a third of these orders, the rest cannot hold `guest`.
 */

import { deviation, greatest, least, max, min } from "d3-array";
import { present } from "../../base/assert.ts";
import { sumOf } from "../../base/units/lists.ts";
import { type RandomStream, RandomStreams } from "../../engine/random.ts";
import type { NamedLoss } from "../../outages/survivals.ts";
import { afterLoss } from "../after-loss.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { slotsOn } from "../counting.ts";
import { isDaemonPod } from "../nodes.ts";
import { largestFirst, randomOrder, type Sorting } from "../orders.ts";
import { pendingPods } from "../schedule.ts";
import { type LossRules, type LossShortfall, nodesFor } from "./hard-cases.ts";
import { lacksOnlyNodes, type RivalWorkloads, workloadKeyOf } from "./rivals.ts";
import {
  hasAmpleSlots,
  hasEnoughSlots,
  leftWithoutSlots,
  type PlaceAgain,
  roundingDeviation,
  type SlotsAttempt,
} from "./spare-slots.ts";

/** The orders for each tenant. They get fewer above a budget of orders times pods, which the tenants share. */
const [ORDERS_MIN, ORDERS_MAX, ORDERED_PODS_MAX] = [4, 64, 8_000];
/**
 * On a few nodes, the slots take only a few values, and the estimate can reject counts that never fail. A small cluster
 * then passes if it holds in this many orders. They fail several times as often as orders that are wholly random.
 */
const ORDERS_OVER_ESTIMATE = 320;
const TENANTS_MAX = 8;
/** The losses that are tried in each order. */
const LOSSES_MAX = 3;
/** A sample of this many orders is assumed to include one that leaves the fewest nodes open. */
const ORDERS_FOR_FEWEST_NODES = 32;

interface OrderBudget {
  /** The orders from which the spare slots are estimated. */
  readonly orders: number;
  readonly canOutweighEstimate: boolean;
}

/** The workloads that come last together, because they have the same rivals. */
interface CheckedTenant {
  readonly workloads: ReadonlySet<string>;
  readonly rivals: ReadonlySet<string>;
}

/** The cluster at its start, or after a drain or a loss. */
interface ScheduledState extends Pick<LossShortfall, "loss" | "drained"> {
  readonly after: PlacementCluster;
  /** The pods that needed a node, in their order. */
  readonly scheduled: readonly PlacedPod[];
}

interface OpenSlots extends ScheduledState, SlotsAttempt {
  /** The last pod of a workload. */
  readonly pod: PlacedPod;
  readonly openNodeCount: number;
  /** The most spare slots on one node. */
  readonly slotsOfBestNode: number;
}

/** `place` must schedule the pods as they come. Sorted by priority, the same tenant would always be first. */
export function closedNodesShortfall(
  unplaced: PlacementCluster,
  place: PlaceAgain,
  rules: LossRules,
): LossShortfall | undefined {
  if (rules.rivals.size === 0) return undefined;
  const tenants = tenantsOf(unplaced, rules);
  const affordable = Math.floor(ORDERED_PODS_MAX / (unplaced.podCount * tenants.length));
  const orders = Math.max(ORDERS_MIN, Math.min(ORDERS_MAX, affordable));
  const budget = { orders, canOutweighEstimate: orders === ORDERS_MAX };
  // The tenants take turns, because counts that fail mostly do so in the first orders of one of them.
  const checks = new Set(tenants.map((tenant) => checkInOrders(tenant, budget, place, rules)));
  while (checks.size > 0)
    for (const check of checks) {
      const { done, value } = check.next();
      if (value) return value;
      if (done) checks.delete(check);
    }
  return undefined;
}

/** The tenants with the largest pods come first. */
function tenantsOf(unplaced: PlacementCluster, { rivals, pending }: LossRules): CheckedTenant[] {
  const mustRun = largestFirst([...unplaced.pods]).filter(
    ({ key, object }) =>
      !isDaemonPod(object) && (!pending.mayStayPending(key, object) || pending.mustRunIfIntact(key, object)),
  );
  const separated = [...new Set(mustRun.map(workloadKeyOf))].filter((key) => rivals.has(key));
  const tenants = Array.from(
    Map.groupBy(separated, (key) => rivals.get(key)?.join()).values(),
    (workloads) => ({
      workloads: new Set(workloads),
      rivals: new Set(workloads.flatMap((key) => rivals.get(key) ?? [])),
    }),
  );
  const large = largestBesideRivals(mustRun, rivals);
  const withoutRule = large.size > 0 ? [{ workloads: large, rivals: new Set<string>() }] : [];
  return [...withoutRule, ...tenants].slice(0, TENANTS_MAX);
}

/** Rivals cannot share nodes, so together they leave fewer large gaps for the largest pods that have no rule. */
function largestBesideRivals(pods: readonly PlacedPod[], rivals: RivalWorkloads): Set<string> {
  const resources = pods
    .filter((pod) => rivals.get(workloadKeyOf(pod))?.length)
    .flatMap(({ info }) => info.shape.requests.map(({ resource }) => resource));
  const largest = [...new Set(resources)].flatMap(
    (resource) => greatest(pods, ({ info }) => info.shape.requestOf(resource)) ?? [],
  );
  return new Set(largest.map(workloadKeyOf).filter((key) => !rivals.has(key)));
}

/** Yields after each order in which all pods have found nodes. */
function* checkInOrders(
  tenant: CheckedTenant,
  { orders, canOutweighEstimate }: OrderBudget,
  place: PlaceAgain,
  rules: LossRules,
): Generator<undefined, LossShortfall | undefined> {
  const random = new RandomStreams("orders").stream("rivals");
  const attempts: OpenSlots[] = [];
  // The index 0 would break ties as in the usual placement.
  for (let index = 1; index <= ORDERS_OVER_ESTIMATE; index++) {
    const order = rivalsFirst(tenant, index, random);
    const placed = place(index, order);
    const start = { loss: undefined, drained: [], after: placed, scheduled: [...placed.pods] };
    const states = [start, ...statesAfterLosses(tenant, placed, order, rules)];
    for (const { loss, drained, after } of states) {
      const left = rules.pending
        .left(after, after === placed)
        .filter(({ pod }) => lacksOnlyNodes(after.pod(pod), after));
      if (left.length > 0) return { loss, drained, left, placements: [placed, after], afterRivals: true };
    }
    yield;
    if (index > orders) continue;
    attempts.push(...byWorkload(states.flatMap((state) => openSlotsIn(state, tenant, rules))).map(tightest));
    if (byWorkload(attempts).every((ofWorkload) => isAmple(ofWorkload, tenant))) break;
    if (index < orders) continue;
    const estimate = estimatedShortfall(attempts, rules);
    if (estimate === undefined || !canOutweighEstimate) return estimate;
  }
  return undefined;
}

function estimatedShortfall(attempts: readonly OpenSlots[], rules: LossRules): LossShortfall | undefined {
  for (const ofWorkload of byWorkload(attempts)) {
    const worst = tightest(ofWorkload);
    if (mayPreempt(worst) || isEnough(ofWorkload)) continue;
    const left = leftWithoutSlots(worst.pod, worst, rules);
    if (left.length > 0) return { loss: worst.loss, drained: worst.drained, left, isRare: true };
  }
  return undefined;
}

function byWorkload(attempts: readonly OpenSlots[]): OpenSlots[][] {
  return [...Map.groupBy(attempts, ({ pod }) => workloadKeyOf(pod)).values()];
}

function rivalsFirst({ workloads, rivals }: CheckedTenant, index: number, random: RandomStream): Sorting {
  const rankOf = (workload: string): number => Number(workloads.has(workload)) - Number(rivals.has(workload));
  return (pods) =>
    randomOrder(
      index,
      random,
    )(pods)
      .map((pod) => ({ pod, rank: rankOf(workloadKeyOf(pod)) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ pod }) => pod);
}

/** Loses and drains the nodes that have the most places for the tenant, used or free. */
function statesAfterLosses(
  tenant: CheckedTenant,
  placed: PlacementCluster,
  order: Sorting,
  { losses, drainCount, objectAt }: LossRules,
): ScheduledState[] {
  const places = placesByNode(tenant, placed);
  const placesOn = (nodes: readonly string[]): number => sumOf(nodes, (node) => places.get(node) ?? 0);
  const worstNodes = [...places].sort((a, b) => b[1] - a[1]).map(([node]) => node);
  const worstLosses: (NamedLoss | undefined)[] = losses
    .toSorted((a, b) => placesOn(b.nodes) - placesOn(a.nodes))
    .slice(0, LOSSES_MAX);
  if (losses.length === 0 && drainCount > 0) worstLosses.push(undefined);
  return worstLosses.map((loss) => {
    const nodes = loss?.nodes ?? [];
    const drained = worstNodes.filter((node) => !nodes.includes(node)).slice(0, drainCount);
    let scheduled: PlacedPod[] = [];
    const after = afterLoss(placed, { nodes, drained, objectAt }, (cluster) => {
      scheduled = order(pendingPods(cluster));
      return scheduled;
    });
    return { loss, drained, after, scheduled };
  });
}

function placesByNode(tenant: CheckedTenant, placed: PlacementCluster): Map<string, number> {
  const places = new Map<string, number>();
  const add = (node: string, count: number) => places.set(node, (places.get(node) ?? 0) + count);
  for (const replicas of replicasOf(tenant, placed.pods)) {
    const first = present(replicas[0], "a workload has a pod");
    for (const { node } of replicas) if (node !== undefined) add(node, 1);
    for (const node of nodesFor(first, placed)) add(node, slotsFor(first, node, placed));
  }
  return places;
}

/** Counts, for each workload whose pods needed nodes, the spare slots on the nodes that were open to its last pod. */
function openSlotsIn(state: ScheduledState, tenant: CheckedTenant, { pending }: LossRules): OpenSlots[] {
  const { after, scheduled } = state;
  return replicasOf(tenant, scheduled).flatMap((replicas) => {
    const pod = after.find(present(replicas.at(-1), "a workload has a pod").key);
    if (pod?.node === undefined || pending.mayStayPending(pod.key, pod.object)) return [];
    // The pod must not close its own node, as it does to the other pods of a workload that is kept apart.
    after.unbind(pod.key);
    const openNodes = nodesFor(after.pod(pod.key), after);
    after.bind(pod.key, pod.node);
    const slots = openNodes.map((node) => slotsFor(pod, node, after));
    const [spareSlots, slotsOfBestNode] = [sumOf(slots, Number), max(slots) ?? 0];
    return { ...state, pod, spareSlots, slotsOfBestNode, openNodeCount: openNodes.length };
  });
}

function replicasOf({ workloads }: CheckedTenant, pods: Iterable<PlacedPod>): PlacedPod[][] {
  return [...Map.groupBy(pods, workloadKeyOf)].flatMap(([key, replicas]) =>
    workloads.has(key) ? [replicas] : [],
  );
}

/** The limit on a node's pods also bounds the slots of a pod that requests nothing. */
function slotsFor({ info }: PlacedPod, node: string, cluster: PlacementCluster): number {
  const [{ cache }, id] = [cluster, cluster.nodeId(node)];
  return Math.min(slotsOn(cluster, node, info.shape.requests), cache.podsMax(id) - cache.podCount(id));
}

function tightest(attempts: readonly OpenSlots[]): OpenSlots {
  return present(
    least(attempts, ({ spareSlots }) => spareSlots),
    "a workload has an attempt",
  );
}

/** Whether no further order is needed, even if a rival closed one more node in it. */
function isAmple(attempts: readonly OpenSlots[], { rivals }: CheckedTenant): boolean {
  const remaining = attempts.map(({ spareSlots, slotsOfBestNode }) => ({
    spareSlots: rivals.size > 0 ? spareSlots - slotsOfBestNode : spareSlots,
  }));
  const rounding = roundingDeviation(tightest(attempts).openNodeCount);
  return hasAmpleSlots(
    remaining,
    Math.max(rounding, deviation(remaining, ({ spareSlots }) => spareSlots) ?? 0),
  );
}

/**
 * Rivals can close only as many nodes as they have pods, so the slots are not normally distributed. Where the orders have
 * shown that limit, only those at the limit count. Otherwise the closing of nodes is part of the deviation.
 */
function isEnough(attempts: readonly OpenSlots[]): boolean {
  const fewest = present(
    min(attempts, ({ openNodeCount }) => openNodeCount),
    "a workload has an attempt",
  );
  const atLimit = attempts.filter(({ openNodeCount }) => openNodeCount === fewest);
  return attempts.length >= ORDERS_FOR_FEWEST_NODES || atLimit.length === attempts.length
    ? hasEnoughSlots(atLimit, roundingDeviation(fewest))
    : hasEnoughSlots(attempts, Infinity);
}

/** Such a pod is not limited to the free slots. The orders have shown whether its victims find nodes. */
function mayPreempt({ pod: { info }, after }: OpenSlots): boolean {
  return (
    info.shape.preemptionPolicy !== "Never" &&
    [...after.pods].some(
      (other) => !isDaemonPod(other.object) && other.info.shape.priority < info.shape.priority,
    )
  );
}
