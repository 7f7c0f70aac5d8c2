/**
 * Searches for an order of the pods in which a large one finds no node after a loss.
 *
 * On many nodes, no fixed order is the hardest. What is left of each node is partly random, so the number of large pods that
 * still fit varies by a few. The cheapest counts that pass some orders therefore fail in a few percent of all others, which
 * plain sampling takes hundreds of placements to show. This search climbs instead: it takes the order that has left the
 * fewest spare slots, moves a few pods, and keeps the change unless it leaves more.
 */
import { least, range } from "d3-array";
import { groupedBy, sumOf } from "../../base/units/lists.js";
import { type RandomStream, RandomStreams, shuffled } from "../../engine/random.js";
import type { PlacedPod, PlacementCluster } from "../cluster.js";
import { pendingPods } from "../explain.js";
import {
  byCpu,
  type HardCase,
  hardCases,
  type LossRules,
  type LossShortfall,
  nodesFor,
  replacedOn,
} from "./hard-cases.js";
import { afterLoss, slotsOn } from "./node-losses.js";
import type { PendingPod } from "./pending-pods.js";

/** For each case, the orders in which the pods are created, and those in which they are replaced. */
const [PLACEMENTS, STEPS_MAX] = [6, 24];
/** The budget for one set of node counts, in orders times pods. One case can always be searched. */
const ORDERED_PODS_MAX = 20_000;
/** A search ends if the spare slots are more than this many standard deviations. */
const DEVIATIONS_MAX = 2;
const MOVED_FRACTION = 0.1;

interface Case extends HardCase {
  /** The nodes outside the loss on which the largest pod could run. */
  readonly nodes: readonly string[];
}

interface Start {
  readonly placed: PlacementCluster;
  readonly drained: readonly string[];
  /** The keys of the pods, in the order in which they are replaced. Without it, the order is random. */
  readonly order?: readonly string[];
}

interface Attempt extends Required<Start> {
  /** How many more of the largest pods would fit. */
  readonly spareSlots: number;
  readonly left: readonly PendingPod[];
}

/** Returns a new placement of the same pods on the same nodes. */
export type Place = (index: number, order: (pods: PlacedPod[]) => PlacedPod[]) => PlacementCluster;

/** `first` is a placement in which the pods fit. */
export function searchOrders(
  first: PlacementCluster,
  place: Place,
  rules: LossRules,
): LossShortfall | undefined {
  const random = new RandomStreams("orders").stream("pods");
  let budget = Math.max(STEPS_MAX, ORDERED_PODS_MAX / first.podCount);
  const attemptOn = (one: Case, placed: PlacementCluster): Attempt => {
    const drained = byCpu(shuffled(one.nodes, random), placed).slice(0, rules.drainCount);
    return attempt(one, { placed, drained }, rules, random);
  };
  const climb = (one: Case, start: Attempt): Attempt => {
    let worst = start;
    for (let step = 0; step < STEPS_MAX && budget > 0; step++, budget--) {
      if (worst.left.length > 0 || worst.spareSlots > reachOf(one) * (1 - step / STEPS_MAX)) break;
      const next = attempt(one, { ...worst, order: varied(worst.order, random) }, rules, random);
      if (slackOf(next) <= slackOf(worst)) worst = next;
    }
    return worst;
  };
  // Most counts are far from failing, which one order shows.
  let open = casesOf(first, rules, budget / PLACEMENTS)
    .map((one) => ({ one, worst: attemptOn(one, first) }))
    .filter(({ one, worst }) => worst.spareSlots <= 3 * reachOf(one));
  for (let round = 0; open.length > 0 && budget > 0; round++) {
    const placements = range(round * PLACEMENTS, (round + 1) * PLACEMENTS)
      .map((index) => place(index + 1, (pods) => creationOrder(pods, index, random)))
      .filter((placed) => rules.pending.left(placed, true).length === 0);
    for (const entry of open) {
      const attempts = placements.map((placed) => attemptOn(entry.one, placed));
      entry.worst = least([...attempts, entry.worst], slackOf) ?? entry.worst;
    }
    for (const entry of open.sort((a, b) => slackOf(a.worst) - slackOf(b.worst))) {
      if (round === 0) entry.worst = climb(entry.one, entry.worst);
      const { drained, left } = entry.worst;
      if (left.length > 0) return { loss: entry.one.loss, drained, left };
    }
    budget -= PLACEMENTS * (1 + open.length);
    // If no order takes the last slot, another placement of the surviving pods still can.
    open = open.filter(({ worst }) => worst.spareSlots === 0);
  }
  return undefined;
}

/** By how many slots another order can be worse. Rounding down has a variance of 1/12 on each node. */
function reachOf({ nodes }: Case): number {
  return DEVIATIONS_MAX * Math.sqrt(nodes.length / 12);
}

/** Moves some pods to other positions. */
function varied(order: readonly string[], random: RandomStream): string[] {
  const keys = [...order];
  for (let moved = 0; moved < keys.length * MOVED_FRACTION; moved++)
    keys.splice(random.below(keys.length), 0, ...keys.splice(random.below(keys.length), 1));
  return keys;
}

/** The workloads are applied either all at once, or one after the other. */
function creationOrder(pods: readonly PlacedPod[], index: number, random: RandomStream): PlacedPod[] {
  if (index % 2 === 0) return shuffled(pods, random);
  return shuffled([...groupedBy(pods, ({ info }) => info.shape.id).values()], random).flat();
}

function slackOf({ spareSlots, left }: Attempt): number {
  return spareSlots - left.length;
}

/** Leaves out the cases whose pods all have one size, because their order changes nothing. */
function casesOf(placed: PlacementCluster, rules: LossRules, countMax: number): Case[] {
  const cases: Case[] = [];
  for (const [one] of groupedBy([...hardCases(placed, rules)], ({ kind }) => kind).values()) {
    if (one === undefined || cases.length >= countMax) break;
    const nodes = nodesFor(one.largest, placed, one.loss);
    const pods = [one.largest, ...replacedOn(placed, nodes, rules.objectAt)];
    const shapes = new Set(pods.map(({ info }) => info.shape));
    if (new Set(Array.from(shapes, ({ requests }) => JSON.stringify(requests))).size > 1)
      cases.push({ ...one, nodes });
  }
  return cases;
}

/** Whatever the order, one of the largest pods comes last. */
function attempt(
  { loss, nodes, largest }: Case,
  start: Start,
  { objectAt, pending }: LossRules,
  random: RandomStream,
): Attempt {
  const { id, requests } = largest.info.shape;
  let pods: PlacedPod[] = [];
  const after = afterLoss(start.placed, objectAt, loss.nodes, start.drained, (cluster) => {
    pods = start.order?.map((key) => cluster.pod(key)) ?? shuffled(pendingPods(cluster), random);
    const last = pods.findLastIndex(({ info }) => info.shape.id === id);
    pods.push(...pods.splice(last, 1));
    return pods;
  });
  const spareSlots = sumOf(nodes, (name) =>
    start.drained.includes(name) ? 0 : slotsOn(after, name, requests),
  );
  // A pod that waits for another reason, such as its volume, is not a matter of the order.
  const left = pending
    .left(after)
    .filter(({ pod }) => spareSlots === 0 && after.pod(pod).info.shape.id === id);
  return { ...start, order: pods.map(({ key }) => key), spareSlots, left };
}
