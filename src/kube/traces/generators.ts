/**
 * Generates the pods that arrive during a run. Each random number depends only on the seed, the name of the
 * arrival spec and the arrival's sequence number. Other arrival specs and the scheduling policy therefore
 * cannot change it.
 */

import { assert, unreachable } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { RandomStreams } from "../../engine/random.ts";
import { quantile } from "../../engine/variates.ts";
import type { PodTemplate } from "../api/pods.ts";
import type { Job } from "../api/workloads.ts";
import type { LoggedJob } from "./format.ts";

/** Determines the arrival times. */
export type ArrivalProcess =
  | { readonly kind: "poisson"; readonly ratePerSecond: number }
  | { readonly kind: "deterministic"; readonly intervalUs: Micros }
  /** Explicit times from a trace, in ascending order. */
  | { readonly kind: "times"; readonly atUs: readonly Micros[] };

/** One class of arriving pods, which share a template and a distribution of running times. */
export interface ArrivalClassSpec {
  readonly name: string;
  readonly weight: number;
  readonly namespace: string;
  readonly template: PodTemplate;
  /** Set if each arrival is a copy of this Job, and not a bare pod. */
  readonly job?: Job;
  readonly logged?: LoggedJob;
  /** How long the pod's containers run. If undefined, they run forever. */
  readonly durationUs?: Variate;
}

export type ArrivalOrder = "weighted" | "sequence" | "resampled" | ShuffledArrivals;

/** Replays a trace in a different random order in each replication. */
export interface ShuffledArrivals {
  readonly kind: "shuffled";
  /**
   * Adjusts the number of arriving pods to a total demand, such as GPU requests. `amounts` holds the demand
   * of each pod class. If they add up to less than `total`, more pods are sampled with replacement until the
   * next one would exceed it. If they add up to more, random pods are dropped. Without `fill`, one pod of
   * each class arrives.
   */
  readonly fill?: { readonly amounts: readonly number[]; readonly total: number };
}

export interface ArrivalSpec {
  /**
   * The name of this arrival spec. It must be unique in a scenario, because it selects the spec's random
   * numbers.
   */
  readonly name: string;
  readonly process: ArrivalProcess;
  readonly startUs: Micros;
  /** The time from which no more pods arrive. */
  readonly endUs: Micros;
  readonly count?: number;
  /**
   * How the pod class (an entry of `classes`) of each arrival is chosen:
   * - `weighted`: at random, by weight.
   * - `sequence`: in the given order, wrapping around after the last class.
   * - `shuffled`: each class once, in random order.
   * - `resampled`: uniformly at random, which is fast for any number of classes.
   */
  readonly order: ArrivalOrder;
  readonly classes: readonly ArrivalClassSpec[];
}

export interface Arrival {
  readonly atUs: Micros;
  /** The index of the pod's class in `ArrivalSpec.classes`. */
  readonly template: number;
  /** How long the pod runs, or undefined if it runs forever. */
  readonly durationUs: Micros | undefined;
  /**
   * The sequence number of the arrival within its spec, counted from 0. For a trace, it is the index in the
   * whole trace, so that replaying only part of the trace does not change a pod's random numbers.
   */
  readonly ordinal: number;
}

/**
 * Returns the arrivals before both `endUs` and the horizon, in time order. The result depends only on the
 * spec, the root seed and the horizon.
 */
export function generateArrivals(
  spec: ArrivalSpec,
  streams: Pick<RandomStreams, "counted">,
  horizonUs: Micros,
): Arrival[] {
  assert(spec.classes.length > 0, `arrivals ${spec.name} have at least one class`);
  const order = typeof spec.order === "object" ? shuffledOrder(spec, spec.order, streams) : undefined;
  const classStream = streams.counted(`arrival-class/${spec.name}`);
  const durationStream = streams.counted(`arrival-duration/${spec.name}`);
  const sums = runningSums(spec.classes);
  const arrivals: Arrival[] = [];
  for (const { atUs, ordinal } of arrivalTimes(spec, streams, Math.min(spec.endUs, horizonUs))) {
    if (order !== undefined && ordinal >= order.length) break;
    const template =
      order?.[ordinal] ??
      (spec.order === "sequence"
        ? ordinal % spec.classes.length
        : spec.order === "resampled"
          ? Math.floor(classStream.uniform(ordinal) * spec.classes.length)
          : chooseClass(sums, classStream.uniform(ordinal)));
    const variate = spec.classes[template]?.durationUs;
    const sample =
      variate && quantile(variate, variate.kind === "constant" ? 0 : durationStream.uniform(ordinal));
    const durationUs = sample === undefined ? undefined : Math.max(0, Math.round(sample));
    arrivals.push({ atUs, template, durationUs, ordinal });
  }
  return arrivals;
}

/**
 * Returns the indices of the pod classes in a random arrival order. With `fill`, this follows the GPU packing
 * experiment of Weng et al. (USENIX ATC '23). It shuffles the trace and then samples more pods from it, until
 * the next one would exceed the total demand.
 */
function shuffledOrder(
  { name, classes }: ArrivalSpec,
  { fill }: ShuffledArrivals,
  streams: Pick<RandomStreams, "counted">,
): number[] {
  const stream = streams.counted(`arrival-order/${name}`);
  const order = classes.map((_, index) => index);
  for (let last = order.length - 1; last > 0; last--) {
    const other = Math.floor(stream.uniform(last) * (last + 1));
    const moved = order[last] as number;
    order[last] = order[other] as number;
    order[other] = moved;
  }
  if (fill === undefined) return order;
  const { amounts, total } = fill;
  const amountOf = (index: number) => amounts[index] ?? 0;
  let sum = amounts.reduce((all, amount) => all + amount, 0);
  while (sum > total) sum -= amountOf(order.pop() as number);
  if (order.length < classes.length || sum === 0) return order;
  for (let nth = 0; ; nth++) {
    const index = Math.floor(stream.uniform(nth, 1) * classes.length);
    if (sum + amountOf(index) > total) return order;
    sum += amountOf(index);
    order.push(index);
  }
}

function* arrivalTimes(
  spec: ArrivalSpec,
  streams: Pick<RandomStreams, "counted">,
  endUs: Micros,
): Generator<Pick<Arrival, "atUs" | "ordinal">> {
  const { process, startUs } = spec;
  const countMax = spec.count ?? Number.POSITIVE_INFINITY;
  switch (process.kind) {
    case "poisson": {
      assert(process.ratePerSecond > 0, `arrivals ${spec.name} have a positive rate`);
      const gaps = streams.counted(`arrival-gap/${spec.name}`);
      const meanGapUs = 1e6 / process.ratePerSecond;
      // The running sum is not rounded, so that rounding does not bias the rate.
      let at = startUs;
      for (let ordinal = 0; ordinal < countMax; ordinal++) {
        at += -meanGapUs * Math.log1p(-gaps.uniform(ordinal));
        if (Math.round(at) >= endUs) return;
        yield { atUs: Math.round(at), ordinal };
      }
      return;
    }
    case "deterministic": {
      assert(process.intervalUs > 0, `arrivals ${spec.name} have a positive interval`);
      for (let ordinal = 0; ordinal < countMax; ordinal++) {
        const at = startUs + ordinal * process.intervalUs;
        if (at >= endUs) return;
        yield { atUs: at, ordinal };
      }
      return;
    }
    case "times": {
      let remaining = countMax;
      for (const [ordinal, atUs] of process.atUs.entries()) {
        if (remaining <= 0) return;
        if (atUs < startUs || atUs >= endUs) continue;
        remaining -= 1;
        yield { atUs, ordinal };
      }
      return;
    }
    default:
      unreachable(process);
  }
}

function runningSums(classes: readonly ArrivalClassSpec[]): number[] {
  let sum = 0;
  return classes.map(({ weight }) => {
    sum += weight;
    return sum;
  });
}

/** Returns the first class whose cumulative weight exceeds `u` times the total weight. */
function chooseClass(sums: readonly number[], u: number): number {
  const target = u * (sums[sums.length - 1] ?? 0);
  const found = sums.findIndex((sum) => sum > target);
  return found < 0 ? sums.length - 1 : found;
}
