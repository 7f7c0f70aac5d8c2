/** The design of a study: its variants, and how many replications each one gets. */

import type { Objective } from "../../scenario/objectives.ts";
import type { LenientPolicy } from "../../scenario/plugin-points.ts";
import { STUDY_FILE_DEFAULTS } from "../../scenario/schema/study.ts";
import { type StudyDesign, valueIndices } from "../../scenario/variants.ts";
import type { ObjectiveContext } from "../runner/objective-context.ts";
import { meanInterval, type Observation } from "../statistics/statistics.ts";

export interface MetricName {
  readonly metric: string;
  readonly of: string;
}

/** Everything that the results of a study depend on besides its runs. It is written to the manifest. */
export interface StudyPlan {
  readonly name: string;
  readonly question: string;
  readonly seed: string;
  /** The Kubernetes version of the first variant, if it is known. */
  readonly kubernetesVersion?: string | undefined;
  readonly design: StudyDesign;
  readonly axes: readonly { readonly name: string; readonly values: readonly string[] }[];
  /** The indices of the axes that change a policy or a scheduler configuration. It is set only if there are any. */
  readonly tunedAxes?: readonly number[];
  /** The first policy is the baseline. */
  readonly policies: readonly string[];
  /** Those of the first variant. It is set only if there are any. */
  readonly lenientPolicies?: readonly LenientPolicy[];
  /** Those of the first variant that plan with the actual run times. It is set only if there are any. */
  readonly clairvoyantPolicies?: readonly string[];
  readonly primary: MetricName;
  readonly also: readonly MetricName[];
  /** The number of replications for each variant and policy. If `until` is set, this is the maximum. */
  readonly replications: number;
  readonly until?: StoppingRule;
  /**
   * The column of timeseries.csv to which the MSER-5 rule is applied to determine the length of the warm-up.
   */
  readonly mser5?: string;
  readonly objectives?: readonly Objective[];
  /** Set if some variant has `spec.requirements`. */
  readonly hasRequirements?: true;
  /** Set if some variant has a required isolation rule. */
  readonly hasRequiredRules?: true;
  /** One for each variant. It is set only if an objective names failures or a store is a cache. */
  readonly contexts?: readonly ObjectiveContext[];
  /** For each variant, the failures that take turns. It is set only if some variant has several. */
  readonly separateFailures?: readonly (readonly string[])[];
  /**
   * If the variants have standard failures, for each: the number of runs of each failure, of which `replications` is then the
   * largest, and the objectives. These are the study's, or else, with `--each-failure`, those of the variant's scenario.
   */
  readonly eachFailure?: readonly { readonly rounds: number; readonly objectives: readonly Objective[] }[];
}

/** The metrics alone do not show whether a violation has broken an isolation rule. */
export function keepsOutcomes(plan: StudyPlan): boolean {
  return isJudged(plan) || plan.hasRequiredRules === true;
}

/** Any other study only ranks its variants. */
export function isJudged({ objectives, eachFailure, hasRequirements }: StudyPlan): boolean {
  return (objectives ?? eachFailure ?? hasRequirements) !== undefined;
}

export function objectivesOf(
  { eachFailure, objectives = [] }: StudyPlan,
  variant: number,
): readonly Objective[] {
  return eachFailure?.[variant]?.objectives ?? objectives;
}

/** The number of runs of the variant under each policy, or its maximum if `until` is set. */
export function replicationsOf(
  { eachFailure, separateFailures, replications }: StudyPlan,
  variant: number,
): number {
  const rounds = eachFailure?.[variant]?.rounds;
  return rounds === undefined ? replications : rounds * Math.max(1, separateFailures?.[variant]?.length ?? 1);
}

/**
 * Decides when a variant has enough replications. It has enough once the confidence interval of the primary
 * metric has a half-width of at most `halfWidth` under every policy.
 */
export interface StoppingRule {
  readonly halfWidth: number;
  /** With `mean`, the half-width is a fraction of the mean. With `metric`, it is in the metric's unit. */
  readonly unit: "mean" | "metric";
}

/** For each variant, the index of its value on each axis. */
export function valueIndicesOf({ axes, design }: StudyPlan): number[][] {
  return valueIndices(
    axes.map(({ values }) => values.length),
    design,
  );
}

/** For each variant, the label of its value on each axis. */
export function labelsOf(plan: StudyPlan): string[][] {
  return valueIndicesOf(plan).map((indices) =>
    indices.map((index, axis) => plan.axes[axis]?.values[index] ?? ""),
  );
}

/** Returns a run's primary metric: undefined if the run has not ended, and null if it produced no value. */
export type PrimaryValue = (policyIndex: number, replication: number) => Observation | null | undefined;

/**
 * Returns how many replications a variant needs, given its results so far. The rule only considers complete
 * replications in order, so the number does not depend on which run ended first.
 */
export function replicationsWanted(
  { replications, until, policies }: StudyPlan,
  primaryValue: PrimaryValue,
  separateFailures: readonly string[] = [],
): number {
  if (until === undefined) return replications;
  const turns = Math.max(1, separateFailures.length);
  let count = Math.min(turns * STUDY_FILE_DEFAULTS.replicationsMin, replications);
  while (count < replications) {
    const byPolicy = policies.map((_, policyIndex) =>
      Array.from({ length: count }, (__, replication) => primaryValue(policyIndex, replication)),
    );
    if (byPolicy.some((values) => values.includes(undefined))) return count;
    const ratio = Math.max(...byPolicy.map((values) => widestRatio(values, turns, until)));
    if (ratio <= 1) return count;
    // The width of a confidence interval is inversely proportional to the square root of the number of
    // replications. The number at most doubles in one step, because an early estimate of the variance is
    // rough.
    const next = Number.isFinite(ratio) ? Math.ceil(count * Math.min(2, ratio * ratio)) : 2 * count;
    count = Math.min(replications, Math.max(count + 1, next));
  }
  return count;
}

/** Each failure that affects the metric needs its own narrow interval. `values` is indexed by replication. */
function widestRatio(
  values: readonly (Observation | null | undefined)[],
  turns: number,
  until: StoppingRule,
): number {
  const byFailure = Array.from({ length: turns }, (_, turn) =>
    values.filter((__, index) => index % turns === turn),
  );
  const ratios = byFailure
    .filter((own) => own.some((value) => value != null))
    .map((own) => widthRatio(own, until));
  return ratios.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...ratios);
}

/**
 * Returns the width of the confidence interval of the mean, divided by the target width. The result is
 * infinite if there is no interval, for example because a value is censored.
 */
function widthRatio(values: readonly (Observation | null | undefined)[], until: StoppingRule): number {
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
