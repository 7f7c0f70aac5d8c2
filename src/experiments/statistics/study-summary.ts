/**
 * Summarises a study by variant and policy. Each combination is compared with the same variant under the
 * first policy, and with the first variant under the same policy. If the failures take turns, each metric is
 * taken from the runs of the failure under which its mean is worst.
 */

import { METRICS } from "../../base/metrics/metric-table.ts";
import type { MetricValue } from "../../base/metrics/replication.ts";
import { boundedBy } from "../../base/objective-subjects.ts";
import type { MetricName, StudyPlan } from "../execution/study-plan.ts";
import { valueIndicesOf } from "../execution/study-plan.ts";
import { coveredRuns } from "../runner/objective-context.ts";
import { rowsByFailure } from "./failure-runs.ts";
import { PENDING_METRIC, WORK_METRICS } from "./placed-work.ts";
import { worstCandidate } from "./ranking.ts";
import { differenceProbability } from "./sign-flips.ts";
import { CONFIDENCE } from "./statistics.ts";
import {
  type Column,
  type ComparisonRow,
  collect,
  comparisonRow,
  corrected,
  type MeasuredRun,
  type SummaryRow,
  summaryRow,
  withoutRuns,
} from "./summary.ts";

export interface VariantRow extends SummaryRow {
  readonly variant: number;
  /** If the failures take turns: the one whose runs the row describes. */
  readonly worstFailure?: string;
}

export interface VariantComparison extends ComparisonRow {
  readonly variant: number;
  /** The variant that this row is compared with. `baseline` is the policy that it is compared with. */
  readonly baselineVariant: number;
}

/**
 * One bar of a tornado chart (a sensitivity analysis). It gives the effect of changing one study parameter
 * (axis) from its first value to another, while all other parameters keep their first value.
 */
export interface TornadoRow {
  readonly policy: string;
  readonly axis: number;
  readonly value: number;
  readonly comparison: VariantComparison;
}

export interface StudySummary {
  readonly rows: readonly VariantRow[];
  /**
   * The comparisons for all metrics. Their p-values are corrected for multiple testing over all of these
   * rows.
   */
  readonly comparison: readonly VariantComparison[];
  /**
   * The comparisons for the study's primary metric only. They use the sign-flip permutation test, and the
   * correction for multiple testing covers only these rows.
   */
  readonly primary: readonly VariantComparison[];
  /**
   * The effect of each study parameter (axis) on the primary metric and on the metrics in `also`. For each
   * policy, the parameter with the largest effect on the primary metric comes first.
   */
  readonly tornado: readonly TornadoRow[];
}

export interface VariantRun {
  readonly policy: string;
  readonly replication: number;
  readonly metrics: readonly MetricValue[];
}

/**
 * Builds a study's summary one variant at a time. Only the runs of the current variant and the values of the
 * first (the baseline) have to be in memory.
 */
export class StudySummariser {
  readonly #plan: StudyPlan;
  readonly #rows: VariantRow[] = [];
  readonly #compared: Omit<VariantComparison, "pCorrected" | "significantCorrected">[] = [];
  /** The p-values of the sign-flip test for the primary metric, keyed by the row's index in `#compared`. */
  readonly #primaryProbabilities = new Map<number, number>();
  #first: readonly Column[] = [];

  constructor(plan: StudyPlan) {
    this.#plan = plan;
  }

  /** Adds all runs of one variant. Variants must be added in order. */
  add(variant: number, runs: readonly VariantRun[]): void {
    const failures = this.#plan.separateFailures?.[variant] ?? [];
    const columns = collect(runs satisfies readonly MeasuredRun[]).map((one) =>
      underWorstFailure(one, failures, boundedUnder(this.#plan, variant, one)),
    );
    if (variant === 0) this.#first = columns;
    const { policies, primary, also } = this.#plan;
    for (const policy of policies) {
      for (const column of columns) {
        const values = column.byPolicy.get(policy);
        if (values === undefined) continue;
        const row = summaryRow(policy, column, values);
        const needsRuns =
          [PENDING_METRIC, ...WORK_METRICS].includes(column.metric) ||
          [primary, ...also].some((name) => isOf(name, column));
        const worstFailure = column.worstFailures?.get(policy);
        this.#rows.push({
          variant,
          ...(needsRuns ? row : withoutRuns(row)),
          ...(worstFailure && { worstFailure }),
        });
      }
    }
    const [baseline = "", ...others] = policies;
    for (const column of columns) {
      for (const policy of others) this.#compare(column, baseline, policy, variant, variant);
      if (variant === 0) continue;
      const first = this.#first.find(({ metric, of }) => metric === column.metric && of === column.of);
      for (const policy of policies) this.#compareWithFirst(column, first, policy, variant);
    }
  }

  finish(): StudySummary {
    const plan = this.#plan;
    const comparison = corrected(this.#compared);
    const primary = corrected(
      this.#compared.flatMap((row, index) => {
        if (!isOf(plan.primary, row)) return [];
        const pValue = this.#primaryProbabilities.get(index);
        if (pValue === undefined) return [row];
        return [{ ...row, difference: { ...row.difference, pValue, significant: pValue < 1 - CONFIDENCE } }];
      }),
    );
    return { rows: this.#rows, comparison, primary, tornado: tornadoOf(plan, primary, comparison) };
  }

  #compareWithFirst(column: Column, first: Column | undefined, policy: string, variant: number): void {
    const [values, firstValues] = [column.byPolicy.get(policy), first?.byPolicy.get(policy)];
    if (values === undefined || firstValues === undefined) return;
    const byPolicy = new Map([
      ["", firstValues],
      [policy, values],
    ]);
    this.#compare({ ...column, byPolicy }, "", policy, variant, 0);
  }

  #compare(column: Column, baseline: string, policy: string, variant: number, baselineVariant: number): void {
    for (const row of comparisonRow(column, baseline, policy)) {
      const { pValue, constant } = row.difference;
      const isTested = isOf(this.#plan.primary, row) && pValue !== null && !constant;
      if (isTested) {
        const flipped = differenceProbability(differencesOf(column, baseline, policy));
        this.#primaryProbabilities.set(this.#compared.length, flipped);
      }
      this.#compared.push({
        ...row,
        baseline: baselineVariant === variant ? baseline : policy,
        variant,
        baselineVariant,
      });
    }
  }
}

/**
 * The standard failures include some that no design is meant to survive, which would make all variants look alike. If the
 * objectives bound a metric only under certain ones, this returns those.
 */
function boundedUnder(
  { eachFailure, contexts }: StudyPlan,
  variant: number,
  { metric, of }: MetricName,
): ReadonlySet<string | undefined> | undefined {
  const context = contexts?.[variant];
  const bounds = eachFailure?.[variant]?.objectives.filter(
    (objective) => objective.metric === metric && boundedBy(objective)(of),
  );
  if (context === undefined || !bounds?.every(({ under }) => under !== undefined)) return undefined;
  const covered = coveredRuns(
    bounds.flatMap(({ under = [] }) => under),
    context,
  );
  return covered.length === 0 ? undefined : new Set(covered.map(({ failure }) => failure));
}

/**
 * Keeps each policy's values under its worst failure. They are numbered by round, because the runs of one round share
 * their random numbers, and can therefore be paired even if their failures differ.
 */
function underWorstFailure(
  column: Column,
  failures: readonly string[],
  among: ReadonlySet<string | undefined> | undefined,
): Column & { readonly worstFailures?: ReadonlyMap<string, string> } {
  const metric = failures.length > 1 ? METRICS.Scenario.find(column.metric) : undefined;
  if (metric === undefined) return column;
  const byPolicy = new Map(column.byPolicy);
  const worstFailures = new Map<string, string>();
  for (const [policy, values] of column.byPolicy) {
    const rows = rowsByFailure(summaryRow(policy, column, values), failures);
    const worst = worstCandidate(
      metric,
      Array.from(rows, ([name, { runs = [] }]) => ({ name, runs })).filter(
        ({ name }) => among?.has(name) ?? true,
      ),
    );
    if (among !== undefined) byPolicy.set(policy, new Map());
    if (worst === undefined) continue;
    worstFailures.set(policy, worst.name);
    const rounds = worst.runs.map(
      ({ replication, ...value }) => [Math.floor(replication / failures.length), value] as const,
    );
    byPolicy.set(policy, new Map(rounds));
  }
  return { ...column, byPolicy, worstFailures };
}

/** The policy's value minus the baseline's, for each replication that both have. */
function differencesOf({ byPolicy }: Column, baseline: string, policy: string): number[] {
  const before = byPolicy.get(baseline);
  return [...(byPolicy.get(policy) ?? [])].flatMap(([replication, { value }]) => {
    const base = before?.get(replication);
    return base === undefined ? [] : [value - base.value];
  });
}

export function isOf({ metric, of }: MetricName, row: MetricName): boolean {
  return row.metric === metric && row.of === of;
}

function tornadoOf(
  plan: StudyPlan,
  primary: readonly VariantComparison[],
  all: readonly VariantComparison[],
): TornadoRow[] {
  const valueIndices = valueIndicesOf(plan);
  const rows = [...primary, ...plan.also.flatMap((name) => all.filter((row) => isOf(name, row)))].flatMap(
    (comparison): TornadoRow[] => {
      const { variant, baselineVariant, policy } = comparison;
      if (variant === baselineVariant) return [];
      const changed = (valueIndices[variant] ?? []).flatMap((value, axis) =>
        value === 0 ? [] : [{ axis, value }],
      );
      const [only, more] = changed;
      return only === undefined || more !== undefined ? [] : [{ policy, ...only, comparison }];
    },
  );
  const swing = (policy: string, axis: number): number => {
    const means = rows
      .filter((row) => row.policy === policy && row.axis === axis && isOf(plan.primary, row.comparison))
      .map(({ comparison }) => comparison.difference.mean ?? 0);
    return Math.max(0, ...means) - Math.min(0, ...means);
  };
  return plan.policies.flatMap((policy) => {
    const swings = plan.axes.map((_, axis) => ({ axis, swing: swing(policy, axis) }));
    swings.sort((a, b) => b.swing - a.swing || a.axis - b.axis);
    return swings.flatMap(({ axis }) => {
      const own = rows.filter((row) => row.policy === policy && row.axis === axis);
      // The sort is stable, so the primary metric stays first within each value.
      return own.sort((a, b) => a.value - b.value);
    });
  });
}
