/** Refuses a scenario whose runs could not be held in memory, before the first of them starts. */
import { formatDuration, SECOND } from "../../base/units/time.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { ArrivalModel } from "../../cluster/model/workload.ts";
import { mean } from "../../engine/variates.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { addProblem, type Place } from "../shape.ts";

/** A year at the default interval of 10 s fits. */
const SERIES_ROWS_MAX = 4_000_000;
const ARRIVALS_MAX = 10_000_000;
const FAILURES_MAX = 1_000_000;

/** The number of rows that one run adds to timeseries.csv. */
export function seriesRows({ horizonUs, metrics }: Model): number {
  return Math.ceil(horizonUs / metrics.seriesIntervalUs);
}

export function checkSizeLimits(model: Model, place: Place, problems: Problems): void {
  const { horizonUs } = model;
  const check = (
    path: readonly string[],
    count: number,
    limit: number,
    what: string,
    remedy: string,
  ): void => {
    if (!(count > limit)) return;
    const found = Number.isFinite(count) ? Math.round(count) : "an endless number";
    const message = `expected at most ${limit} ${what} in a run, got ${found} within the horizon of ${formatDuration(horizonUs)}; ${remedy} or shorten the horizon`;
    addProblem(place, path, { message }, problems);
  };
  const arrivals = model.arrivals.reduce((sum, stream) => sum + expectedArrivals(stream), 0);
  const failures = model.failures.reduce((sum, failure) => sum + expectedFailures(failure, horizonUs), 0);
  const interval = `raise the interval of ${formatDuration(model.metrics.seriesIntervalUs)}`;
  check(
    ["metrics", "seriesInterval"],
    seriesRows(model),
    SERIES_ROWS_MAX,
    "rows of timeseries.csv",
    interval,
  );
  check(["workload", "arrivals"], arrivals, ARRIVALS_MAX, "arrivals", "lower the rate, set count");
  check(["failures"], failures, FAILURES_MAX, "random failures", "raise timeToFailure");
}

/** Arrivals at listed times are not counted, because they are already in memory. */
function expectedArrivals({
  process: arrival,
  startUs,
  endUs,
  count = Number.POSITIVE_INFINITY,
}: ArrivalModel): number {
  if (arrival.kind === "times") return 0;
  const perUs = arrival.kind === "poisson" ? arrival.ratePerSecond / SECOND : 1 / arrival.intervalUs;
  return Math.min(count, Math.max(0, endUs - startUs) * perUs);
}

function expectedFailures({ occurrence, repairUs }: FailureModel, horizonUs: number): number {
  if (occurrence.kind === "at" || repairUs === undefined || occurrence.notBeforeUs >= horizonUs) return 0;
  return (horizonUs - occurrence.notBeforeUs) / (mean(occurrence.timeToFailureUs) + mean(repairUs));
}
