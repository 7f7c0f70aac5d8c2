/**
 * Checks that a large pod finds a node after a loss in nearly every order of the pods.
 *
 * On many nodes, no fixed order is the hardest. What is left of each node is partly random, so the number of large pods that
 * would still fit, the spare slots, varies by a few. The cheapest counts that pass some orders therefore fail in a few
 * percent of all others, which takes hundreds of placements to observe. The mean and the deviation of the spare slots show
 * it after a few, because a sum over many nodes is about normally distributed.
 */

import { deviation, greatest, least, mean, range } from "d3-array";
import { present } from "../../base/assert.ts";
import { sumOf } from "../../base/units/lists.ts";
import { type RandomStream, RandomStreams, shuffled } from "../../engine/random.ts";
import { controllerKeyOf } from "../../kube/rules/snapshot/controllers.ts";
import { afterLoss } from "../after-loss.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { slotsOn } from "../counting.ts";
import { differInSize, randomOrder, type Sorting } from "../orders.ts";
import { pendingPods, schedulePending } from "../schedule.ts";
import {
  addCopy,
  byCpu,
  type HardCase,
  hardCases,
  type LossRules,
  type LossShortfall,
  nodesFor,
  replacedOn,
} from "./hard-cases.ts";
import type { PendingPod } from "./pending-pods.ts";
import { workloadKeyOf } from "./rivals.ts";

/** The orders for each case. They get fewer above a budget of orders times pods. */
const [ORDERS_MIN, ORDERS_MAX, ORDERED_PODS_MAX] = [4, 16, 8_000];
const CASES_MAX = 24;
/** The spare slots to keep, in standard deviations. Under a normal distribution, fewer than 1 in 1,000 orders then fail. */
const DEVIATIONS_MIN = 3.2;
/** A case needs no further order once its mean is this many standard errors above that. */
const ERRORS_MIN = 2;

interface NodesCase extends HardCase {
  /** The nodes outside the loss on which the largest pod could run. */
  readonly nodes: readonly string[];
}

export interface SlotsAttempt {
  readonly after: PlacementCluster;
  /** How many more pods of the checked size would fit. */
  readonly spareSlots: number;
}

type SlotCounts = readonly Pick<SlotsAttempt, "spareSlots">[];

interface DrainAttempt extends SlotsAttempt {
  readonly drained: readonly string[];
  readonly left: readonly PendingPod[];
}

/** Returns a new placement of the same pods on the same nodes. */
export type PlaceAgain = (index: number, order: Sorting) => PlacementCluster;

/** `first` is a placement in which the pods fit. */
export function rareShortfall(
  first: PlacementCluster,
  place: PlaceAgain,
  rules: LossRules,
): LossShortfall | undefined {
  const random = new RandomStreams("orders").stream("pods");
  const orders = Math.max(ORDERS_MIN, Math.min(ORDERS_MAX, ORDERED_PODS_MAX / first.podCount));
  let open = casesOf(first, rules).map((one) => ({ one, attempts: [] as DrainAttempt[] }));
  for (let index = 0; index < orders && open.length > 0; index++) {
    const placed = index === 0 ? first : place(index, randomOrder(index, random));
    if (index > 0 && rules.pending.left(placed, true).length > 0) continue;
    for (const { one, attempts } of open) {
      const next = attempt(one, placed, rules, random);
      const { drained, left, after } = next;
      if (left.length > 0) return { loss: one.loss, drained, left, placements: [placed, after] };
      attempts.push(next);
    }
    open = open.filter(({ one, attempts }) => !hasAmpleSlots(attempts, roundingDeviation(one.nodes.length)));
  }
  for (const { one, attempts } of open) {
    if (hasEnoughSlots(attempts, roundingDeviation(one.nodes.length))) continue;
    const worst = present(
      least(attempts, ({ spareSlots }) => spareSlots),
      "a case has an attempt",
    );
    const left = leftWithoutSlots(one.largest, worst, rules);
    if (left.length > 0) return { loss: one.loss, drained: worst.drained, left, isRare: true };
  }
  return undefined;
}

/** Whether further attempts could hardly change the answer, if the slots have this standard deviation. */
export function hasAmpleSlots(attempts: SlotCounts, slotsDeviation: number): boolean {
  return marginOf(attempts) >= (DEVIATIONS_MIN + ERRORS_MIN / Math.sqrt(attempts.length)) * slotsDeviation;
}

/** It takes the measured deviation if that is lower, because sizes that divide a node evenly vary less than rounding would. */
export function hasEnoughSlots(attempts: SlotCounts, deviationMax: number): boolean {
  const spread = Math.min(deviationMax, deviation(attempts, ({ spareSlots }) => spareSlots) ?? 0);
  return marginOf(attempts) >= DEVIATIONS_MIN * spread;
}

/** Slots are whole numbers, so a lack begins half a slot below 0. */
function marginOf(attempts: SlotCounts): number {
  return (mean(attempts, ({ spareSlots }) => spareSlots) ?? 0) + 0.5;
}

/** Each node rounds its slots down, which has a variance of 1/12. */
export function roundingDeviation(nodeCount: number): number {
  return Math.sqrt(nodeCount / 12);
}

/** Uses up the spare slots, and asks the scheduler about one more pod. It may still preempt pods that are allowed to wait. */
export function leftWithoutSlots(
  largest: PlacedPod,
  { after, spareSlots }: SlotsAttempt,
  { pending }: LossRules,
): PendingPod[] {
  const copies = range(spareSlots + 1).map((index) => addCopy(largest, index, after));
  schedulePending(after, copies);
  return pending
    .left(after)
    .slice(-1)
    .map((one) => ({ ...one, pod: largest.key }));
}

/** Any resource can be the one that runs out, so the overall size of a pod does not tell which is hardest to place. */
function largestInEachResource(pods: readonly PlacedPod[]): PlacedPod[] {
  const requests = pods.flatMap((pod) => pod.info.shape.requests.map((one) => ({ ...one, pod })));
  const byResource = [...Map.groupBy(requests, ({ resource }) => resource).values()];
  const largest = byResource.flatMap((own) => greatest(own, ({ amount }) => amount)?.pod ?? []);
  return [...new Set([...pods.slice(0, 1), ...largest])];
}

/**
 * Leaves out the cases whose pods all have one size, because their order changes nothing. A pod with rivals has other
 * nodes in each placement, so closed-nodes.ts counts its slots.
 */
function casesOf(placed: PlacementCluster, rules: LossRules): NodesCase[] {
  const cases: NodesCase[] = [];
  for (const [one] of Map.groupBy(
    [...hardCases(placed, rules, largestInEachResource)],
    ({ kind }) => kind,
  ).values()) {
    if (one === undefined || cases.length >= CASES_MAX) break;
    if (rules.rivals.has(workloadKeyOf(one.largest))) continue;
    const nodes = nodesFor(one.largest, placed, one.loss);
    const pods = [one.largest, ...replacedOn(placed, nodes, rules.objectAt)];
    if (differInSize(pods)) cases.push({ ...one, nodes });
  }
  return cases;
}

/** Replaces the lost pods in a random order, but one of the largest last. */
function attempt(
  { loss, nodes, largest }: NodesCase,
  placed: PlacementCluster,
  { objectAt, pending, drainCount }: LossRules,
  random: RandomStream,
): DrainAttempt {
  const { requests } = largest.info.shape;
  // Pods with volumes each have a shape of their own.
  const isAlike = ({ object }: PlacedPod): boolean =>
    controllerKeyOf(object.metadata) === controllerKeyOf(largest.object.metadata);
  const drained = byCpu(shuffled(nodes, random), placed).slice(0, drainCount);
  const after = afterLoss(placed, { nodes: loss.nodes, drained, objectAt }, (cluster) => {
    const pods = shuffled(pendingPods(cluster), random);
    const last = pods.findLastIndex(isAlike);
    pods.push(...pods.splice(last, 1));
    return pods;
  });
  const spareSlots = sumOf(nodes, (name) => (drained.includes(name) ? 0 : slotsOn(after, name, requests)));
  // A pod that waits for another reason, such as its volume, is not a matter of the order.
  const left = pending.left(after).filter(({ pod }) => spareSlots === 0 && isAlike(after.pod(pod)));
  return { after, drained, spareSlots, left };
}
