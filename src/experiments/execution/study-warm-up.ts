/**
 * Determines the warm-up period of a study's variants with MSER-5, a rule that finds where the initial
 * transient of a time series ends. It uses a few pilot runs, which are not part of the results.
 */
import { present } from "../../base/assert.ts";
import { type OpenedStudy, unknownName } from "../input/open-study.ts";
import { type RunnerOptions, runPlan } from "../runner/runner.ts";
import { planRuns, resultsOf } from "../runner/runs.ts";
import { mser5 } from "../statistics/mser.ts";

/** The number of pilot runs for each variant and policy. */
const PILOT_RUNS = 5;
/** The shortest time series that the MSER-5 warm-up rule can analyse: two batches of five values. */
const SERIES_LENGTH_MIN = 10;

/** Returns each variant's warm-up in µs: the longest over its policies. The result is empty if the runs were stopped. */
export async function findWarmUps(
  opened: OpenedStudy,
  column: string,
  variants: readonly number[],
  options: RunnerOptions,
): Promise<Map<number, number>> {
  const { plan, compiledVariant } = opened;
  const outcomes = await runPlan<"clusterSummary", readonly number[]>(
    {
      variantCount: variants.length,
      simulation: (index) => ({
        kind: "clusterSummary",
        ...compiledVariant(present(variants[index], "a pilot run has a variant")),
        seriesColumn: column,
      }),
      runs: () => planRuns(plan.policies.length, PILOT_RUNS),
      keep({ series }) {
        if (!series.columns.includes(column))
          throw unknownName(opened, ["warmUp", "mser5"], column, series.columns);
        return series.values;
      },
    },
    options,
  );
  if (options.signal?.aborted === true) return new Map();
  const warnings = new Set<string>();
  const warmUpsUs = variants.map((variant, index): [number, number] => {
    const { horizonUs, metrics } = compiledVariant(variant).model;
    const lengths = plan.policies.map((policy, policyIndex) => {
      const first = (index * plan.policies.length + policyIndex) * PILOT_RUNS;
      const series = sumSeries(resultsOf(outcomes.slice(first, first + PILOT_RUNS)));
      const length = series.length < SERIES_LENGTH_MIN ? undefined : mser5(series);
      if (length !== undefined) return length;
      warnings.add(
        `warning: ${column} does not settle in the first half of the run under ${policy}, so that half is used as the warm-up; a longer horizon may help`,
      );
      return Math.floor(horizonUs / metrics.seriesIntervalUs / 2);
    });
    return [variant, Math.max(...lengths) * metrics.seriesIntervalUs];
  });
  for (const warning of warnings) options.onWarning?.(warning);
  return new Map(warmUpsUs);
}

/**
 * Adds the time series element by element. They are added in the given order, because a floating-point sum
 * depends on the order.
 */
function sumSeries([first = [], ...others]: readonly (readonly number[])[]): readonly number[] {
  return others.reduce((sum, series) => sum.map((value, index) => value + (series[index] ?? 0)), first);
}
