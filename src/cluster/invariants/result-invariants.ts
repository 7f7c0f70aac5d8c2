/**
 * Invariants of a run's result tables. They cost one pass over the tables, so they are checked after every run,
 * also without `--check`. Each is a matter of arithmetic or of the order of events, so a violation is a bug in
 * Seatrial whatever the scenario, and the run gets a warning that says so.
 */

import type { FailureRow, Replication } from "../../base/metrics/replication.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import type { Micros } from "../../base/units/time.ts";

type Violations = Generator<string, void, undefined>;

const WARNINGS_MAX = 3;

/** Adds a warning to the run for each of the first few invariants that its tables violate. */
export function withInconsistencyWarnings(run: Replication, horizonUs: Micros): Replication {
  const warnings = resultViolations(run, horizonUs)
    .slice(0, WARNINGS_MAX)
    .map((violation) => `do not rely on these results, which show a bug in Seatrial: ${violation}`);
  return warnings.length === 0 ? run : { ...run, warnings: [...run.warnings, ...warnings] };
}

/** Returns a description of each invariant that the run's tables violate. */
export function resultViolations(run: Replication, horizonUs: Micros): string[] {
  return [
    ...metricViolations(run),
    ...seriesViolations(run),
    ...run.failures.flatMap((row) => [...failureViolations(row, horizonUs)]),
    ...conditionViolations(run, horizonUs),
    ...podViolations(run),
    ...requestViolations(run),
  ];
}

/** The rounding error that sums of floating-point numbers may have, relative to their size. */
const ROUNDING = 1e-6;

function isWithin(value: number, max = Number.MAX_VALUE): boolean {
  return value >= -ROUNDING && value <= max + ROUNDING * Math.max(1, max);
}

/**
 * Utilisation may exceed 1, because pods that bypass the scheduler, and the pods of a snapshot, can overcommit
 * their nodes.
 */
function* metricViolations({ metrics }: Replication): Violations {
  for (const { metric, of, value, unit } of metrics) {
    const isRatio = unit === "share" && !metric.startsWith("utilisation");
    if (!isWithin(value, isRatio ? 1 : undefined)) yield `${metric} of ${of} is ${value}`;
  }
}

function* seriesViolations({ series: { columns, rows } }: Replication): Violations {
  for (const [index, column] of columns.entries()) {
    const max = parseSubject(column).kind === "availability" ? 1 : undefined;
    const row = rows.find((values) => !isWithin(values[index] ?? 0, max));
    if (row !== undefined) yield `the time series ${column} has the value ${row[index]}`;
  }
}

function* failureViolations(row: FailureRow, horizonUs: Micros): Violations {
  const { failure, workload, atUs, rtoUs, users, capacity, lostRequests, preShare, minShare } = row;
  const name = `failure ${failure} of ${workload}`;
  if (!isWithin(lostRequests)) yield `${name} lost ${lostRequests} requests`;
  if (!isWithin(preShare, 1) || !isWithin(minShare, 1))
    yield `${name} has the success rates ${preShare} and ${minShare}`;
  for (const [stage, afterUs] of Object.entries({ ...row.stages, fullCapacity: capacity?.fullUs ?? null })) {
    if (afterUs !== null && (afterUs < 0 || atUs + afterUs > horizonUs))
      yield `${name} reaches the stage ${stage} before it begins or after the run`;
  }
  if (rtoUs !== null && users !== undefined && (users.at(-1)?.toUs ?? 0) - (row.outageAfterUs ?? 0) !== rtoUs)
    yield `the breakdown of ${name} does not add up to its recovery time`;
  if (capacity === undefined) return;
  const { lostPods, missingPods, fullUs } = capacity;
  if (!isWithin(missingPods, lostPods)) yield `${name} lost ${lostPods} pods, but ${missingPods} are missing`;
  if ((fullUs === null) !== missingPods > 0)
    yield `the full capacity and the missing pods of ${name} disagree`;
}

function* conditionViolations({ conditions = [] }: Replication, horizonUs: Micros): Violations {
  for (const { of, condition, amount, unit, fromUs, untilUs } of conditions) {
    const name = `the condition ${condition} of ${of}`;
    if (!isWithin(amount, unit === "share" ? 1 : undefined)) yield `${name} has the amount ${amount}`;
    if (fromUs < 0 || fromUs > (untilUs ?? horizonUs))
      yield `${name} lasts from ${fromUs} µs to ${untilUs} µs`;
  }
}

function* podViolations({ pods }: Replication): Violations {
  for (const { pod, createdUs, scheduledUs, readyUs, endedUs } of pods) {
    const boundUs = scheduledUs ?? createdUs;
    const startedUs = readyUs ?? boundUs;
    if (boundUs < createdUs || startedUs < boundUs || (endedUs ?? startedUs) < startedUs)
      yield `the times of pod ${pod} are out of order`;
  }
}

/** Checks that every table that counts requests agrees with the totals of each Service. */
function* requestViolations(run: Replication): Violations {
  const { requests, causes, metrics, failures, unfelt = [] } = run;
  if (requests.length === 0) return;
  const attributed = new Map<string, number>();
  const injectedUs = new Map([...failures, ...unfelt].map(({ failure, atUs }) => [failure, atUs]));
  for (const { of, kind, failure = "", fromUs, untilUs, failedRequests } of causes) {
    attributed.set(of, (attributed.get(of) ?? 0) + failedRequests);
    if (!isWithin(failedRequests) || untilUs < fromUs) yield `the cause ${kind} of ${of} is out of range`;
    if (fromUs < (injectedUs.get(failure) ?? 0))
      yield `the cause ${kind} of ${of} begins before failure ${failure}`;
  }
  const lost = new Map(
    metrics.flatMap(({ metric, of, value }) => (metric === "requestsLost" ? [[of, value] as const] : [])),
  );
  for (const { of, sent, answered, failed, waiting } of requests) {
    const differ = (a: number, b: number): boolean => !(Math.abs(a - b) <= ROUNDING * Math.max(1, sent));
    const counts = [answered, failed, waiting];
    if (counts.some((count) => differ(count, Math.abs(count))) || differ(answered + failed + waiting, sent))
      yield `${of} was sent ${sent} requests, but ${answered} were answered, ${failed} failed and ${waiting} wait`;
    if (differ(lost.get(of) ?? failed, failed))
      yield `requestsLost of ${of} is ${lost.get(of)}, but ${failed} failed`;
    if (differ(attributed.get(of) ?? 0, failed))
      yield `${failed} requests to ${of} failed, but their causes add up to ${attributed.get(of) ?? 0}`;
  }
}
