/** Computes how much each Service was harmed in the median run and in the worst run. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { FAILED_MIN, isDown } from "../../base/metrics/down.ts";
import { recoveryIn } from "../../base/metrics/outage-ends.ts";
import type { FailureRow, RunValue, ServiceRecovery } from "../../base/metrics/replication.ts";
import { worseFirst } from "../../base/metrics/run-values.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { Health } from "../data/report.ts";
import type { PolicyResults } from "./spread.ts";
import type { FailureHarm, ServiceRow } from "./types.ts";

/** Returns a row for each Service with traffic, the most harmed first. */
export function serviceRows(results: PolicyResults): ServiceRow[] {
  const runs = indexedRuns(results);
  return results
    .subjects("requestsLost")
    .flatMap((of) => serviceRow(results, of, runHarms(results, of, runs)) ?? [])
    .sort(moreHarmedFirst);
}

/** If the failures take turns, returns a row of the Service for each of them, the worst first. */
export function failureRows(results: PolicyResults, service: ServiceRow | undefined): FailureHarm[] {
  if (service === undefined || !results.takesTurns) return [];
  const byFailure = Map.groupBy(
    runHarms(results, service.of),
    ({ replication }) => results.failureOf(replication) ?? "",
  );
  return [...byFailure]
    .flatMap(([failure, harms]) => {
      const row = serviceRow(results, service.of, harms);
      return row === undefined ? [] : [{ failure, ...row }];
    })
    .sort(moreHarmedFirst);
}

/** What happened to one Service in one run. A value is undefined if the run did not measure it. */
export interface RunHarm {
  readonly replication: number;
  readonly failedRequests: RunValue;
  readonly successRate: RunValue | undefined;
  readonly lowestSuccess: RunValue | undefined;
  /** The longest recovery, in seconds. */
  readonly recovery: RunValue | undefined;
}

function indexedRuns({ runs }: PolicyResults) {
  return new Map(
    runs.map((run) => [
      run.replication,
      {
        run,
        failures: Map.groupBy(run.failures, ({ workload }) => workload),
        columns: new Map(run.series?.columns.map((name, index) => [name, index])),
      },
    ]),
  );
}

function workloadsOf({ runs }: PolicyResults, service: string): string[] {
  return [...new Set(runs.flatMap(({ backends }) => backends?.[service] ?? []))];
}

export function runHarms(results: PolicyResults, of: string, runs = indexedRuns(results)): RunHarm[] {
  const workloads = workloadsOf(results, of);
  const byRun = (values: readonly RunValue[]) => Map.groupBy(values, ({ replication }) => replication);
  const successRates = byRun(results.values({ metric: "availability", of }));
  const recoveries = byRun(
    workloads.flatMap((workload) =>
      results
        .values({ metric: "rto", of: workload })
        .map((value) => ownRecovery(value, runs.get(value.replication)?.failures.get(workload) ?? [], of)),
    ),
  );
  return results.values({ metric: "requestsLost", of }).map((failedRequests) => {
    const { replication } = failedRequests;
    const { run, failures, columns } = runs.get(replication) ?? {};
    const own = workloads.flatMap((workload) => failures?.get(workload) ?? []);
    const value = Math.min(
      lowestInSeries(run?.series, columns?.get(`availability/${qualifiedName(of)}`), results.warmUpUs),
      lowestAfterFailures(own.map((row) => ownPart(row, of) ?? row)),
    );
    const successRate = successRates.get(replication)?.[0];
    const isMeasured = successRate !== undefined && Number.isFinite(value);
    return {
      replication,
      failedRequests,
      successRate,
      lowestSuccess: isMeasured ? { replication, value, censored: false } : undefined,
      recovery: recoveries.get(replication)?.sort(worseFirst("lower"))[0],
    };
  });
}

function serviceRow(results: PolicyResults, of: string, runs: readonly RunHarm[]): ServiceRow | undefined {
  // Of two runs that recovered equally fast, the one with more failed requests is the worse.
  const harms = runs.toSorted((a, b) => b.failedRequests.value - a.failedRequests.value);
  const spread = (field: Exclude<keyof RunHarm, "replication">, better: "higher" | "lower") =>
    results.spreadOf(
      harms.flatMap((harm) => harm[field] ?? []),
      better,
    );
  const failedRequests = spread("failedRequests", "lower");
  if (failedRequests === null) return undefined;
  return {
    of,
    name: nameText(of),
    workloads: workloadsOf(results, of),
    successRate: spread("successRate", "higher"),
    lowestSuccess: spread("lowestSuccess", "higher"),
    outageRuns: harms.filter(({ lowestSuccess }) => isDown(lowestSuccess?.value ?? 1)).length,
    recovery: spread("recovery", "lower"),
    failedRequests,
  };
}

/** Returns the row of the failure from which a Service took longest to recover, with its lowest success rate. */
export function slowestFailure(
  failures: readonly FailureRow[],
  { of, workloads }: Pick<ServiceRow, "of" | "workloads">,
): { row: FailureRow; minShare: number } | undefined {
  const [slowest] = failures
    .filter(({ workload }) => workloads.includes(workload))
    .map((row) => ({ row, ...recoveryIn(row, of) }))
    .sort(
      (a, b) =>
        Number(b.censored && b.rtoUs > 0) - Number(a.censored && a.rtoUs > 0) ||
        b.rtoUs - a.rtoUs ||
        (a.outageAfterUs ?? 0) - (b.outageAfterUs ?? 0),
    );
  return slowest;
}

/** Returns the row with the recovery time of one Service, which can differ from that of its workload. */
export function rowOfService(row: FailureRow, of: string): FailureRow {
  const own = ownPart(row, of);
  return own === undefined
    ? row
    : { ...row, rtoUs: own.censored ? null : own.rtoUs, outageAfterUs: own.outageAfterUs ?? 0 };
}

export function isHarmed({ failedRequests }: ServiceRow): boolean {
  return failedRequests.worst.value >= FAILED_MIN;
}

/** Whether the Service had not recovered when its worst run ended. */
export function isUnrecovered(service: ServiceRow): boolean {
  return isHarmed(service) && service.recovery?.worst.censored === true;
}

/**
 * Orders Services by their worst run: those that never recovered first, then by the fraction of their requests
 * that failed. The fraction reflects both the depth and the length of an outage, whatever the request rate.
 */
export function moreHarmedFirst(a: ServiceRow, b: ServiceRow): number {
  const rate = ({ successRate }: ServiceRow): number => successRate?.worst.value ?? 1;
  return Number(isUnrecovered(b)) - Number(isUnrecovered(a)) || rate(a) - rate(b);
}

function ownPart({ services }: FailureRow, of: string): ServiceRecovery | undefined {
  return services?.find((service) => service.of === of);
}

/** Replaces a workload's recovery time in one run with that of one of its Services, where they differ. */
function ownRecovery(value: RunValue, rows: readonly FailureRow[], of: string): RunValue {
  if (rows.every((row) => ownPart(row, of) === undefined)) return value;
  const parts = rows.map((row) => recoveryIn(row, of));
  return {
    ...value,
    value: parts.reduce((longest, { rtoUs }) => Math.max(longest, rtoUs), 0) / SECOND,
    censored: parts.some(({ rtoUs, censored }) => censored && rtoUs > 0),
  };
}

/** The failure rows have the exact lowest rate, whereas the time series has means over intervals. */
function lowestAfterFailures(rows: readonly Pick<FailureRow, "preShare" | "minShare">[]): number {
  return rows.reduce(
    (lowest, { preShare, minShare }) => (preShare > 0 ? Math.min(lowest, minShare) : lowest),
    Number.POSITIVE_INFINITY,
  );
}

function lowestInSeries(
  series: ScenarioResults["runs"][number]["series"],
  column: number | undefined,
  fromUs: Micros,
): number {
  let lowest = Number.POSITIVE_INFINITY;
  if (series === undefined || column === undefined) return lowest;
  for (let row = Math.ceil(fromUs / series.intervalUs); row < series.rows.length; row++) {
    const rate = series.rows[row]?.[column];
    if (rate !== undefined && rate < lowest) lowest = rate;
  }
  return lowest;
}

/** The state of a Service in its worst run. */
export function serviceState(service: ServiceRow): { health: Health; text: string } {
  if (service.successRate === null) return { health: "unknown", text: "no requests" };
  if (!isHarmed(service)) return { health: "ok", text: "available" };
  if (isUnrecovered(service)) return { health: "down", text: "not recovered" };
  return service.outageRuns > 0
    ? { health: "down", text: "outage" }
    : { health: "degraded", text: "degraded" };
}
