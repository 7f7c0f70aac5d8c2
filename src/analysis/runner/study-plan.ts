/** The plan of a study of variants: its cells, how many replications each variant gets, and who of several machines plays them. */

import { STUDY_FILE_DEFAULTS } from "../../scenario/schema/study.js";
import { type StudyDesign, variantPlaces } from "../../scenario/study.js";
import { meanInterval, type Observation } from "../statistics/statistics.js";

export interface MetricName {
  readonly metric: string;
  readonly of: string;
}

/** Everything about a study that its results are made from, as plain data: it is the head of the manifest. */
export interface StudyPlan {
  readonly name: string;
  readonly question: string;
  readonly seed: string;
  readonly design: StudyDesign;
  readonly axes: readonly { readonly name: string; readonly values: readonly string[] }[];
  /** The first is what the others are compared to. */
  readonly policies: readonly string[];
  readonly primary: MetricName;
  readonly also: readonly MetricName[];
  /** Of each variant and policy; with `until` the most. */
  readonly replications: number;
  readonly until?: NarrowEnough;
  /** The column of timeseries.csv by which the warm-up is found. */
  readonly mser5?: string;
}

/** A variant has enough replications when half the primary metric's interval is at most this, under every policy. */
export interface NarrowEnough {
  readonly halfWidth: number;
  /** `mean`: a share of the mean; `metric`: in the metric's unit. */
  readonly unit: "mean" | "metric";
}

/** One run. */
export interface StudyCell {
  readonly variant: number;
  readonly policyIndex: number;
  readonly replication: number;
}

/** One machine of `count`, from 0. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** By variant, the place of its value on each axis. */
export function placesOf({ axes, design }: StudyPlan): number[][] {
  return variantPlaces(
    axes.map(({ values }) => values.length),
    design,
  );
}

/** By variant, its values' texts. */
export function labelsOf(plan: StudyPlan): string[][] {
  return placesOf(plan).map((places) => places.map((place, axis) => plan.axes[axis]?.values[place] ?? ""));
}

/** Whole replications, or whole variants where the number of replications or the warm-up follows from the runs. */
export function isOwn(plan: StudyPlan, shard: Shard, variant: number, replication: number): boolean {
  const byVariant = plan.until !== undefined || plan.mser5 !== undefined;
  const unit = byVariant ? variant : variant * plan.replications + replication;
  return unit % shard.count === shard.index;
}

/** What is known of a variant's primary metric: by policy and replication; null: the run gave none. */
export type PrimaryValues = readonly ReadonlyMap<number, Observation | null>[];

/**
 * How many replications the variant needs, as far as its values can say. The rule looks at whole replications in order
 * and at nothing else, so that it comes to the same number whoever finished first.
 */
export function replicationsWanted({ replications, until }: StudyPlan, values: PrimaryValues): number {
  if (until === undefined) return replications;
  let count = Math.min(STUDY_FILE_DEFAULTS.replicationsMin, replications);
  while (count < replications) {
    const firstOnes = values.map((own) => Array.from({ length: count }, (_, index) => own.get(index)));
    if (firstOnes.some((own) => own.includes(undefined))) return count;
    const excess = Math.max(...firstOnes.map((own) => excessOf(own, until)));
    if (excess <= 1) return count;
    // An interval shrinks with the root of the count; at most doubled, since the first guess of the spread is a rough one.
    const next = Number.isFinite(excess) ? Math.ceil(count * Math.min(2, excess * excess)) : 2 * count;
    count = Math.min(replications, Math.max(count + 1, next));
  }
  return count;
}

/** Half the interval's width, in widths wanted; infinite where there is no interval. */
function excessOf(values: readonly (Observation | null | undefined)[], until: NarrowEnough): number {
  const observed = values.flatMap((value) => (value == null ? [] : [value]));
  const interval = observed.some(({ censored }) => censored)
    ? undefined
    : meanInterval(observed.map(({ value }) => value));
  if (interval === undefined) return Number.POSITIVE_INFINITY;
  const half = (interval.high - interval.low) / 2;
  if (half === 0) return 0;
  const mean = Math.abs(interval.high + interval.low) / 2;
  return half / (until.unit === "mean" ? until.halfWidth * mean : until.halfWidth);
}
