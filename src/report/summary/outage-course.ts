/** Describes what happened around a Service's longest outage: autoscaling, a late recovery, and a further outage. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { rowsWithin } from "../../base/metrics/causes.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type FailureRow, outageStartUs, type SeriesTable } from "../../base/metrics/replication.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { countText, nameText } from "../../base/words.ts";
import { type RankedCause, rankCauses } from "../causes.ts";
import { incidentClause, incidentsNamed } from "../incidents.ts";
import { rowOfService, slowestFailure } from "./services.ts";
import type { PolicyResults } from "./spread.ts";
import type { ServiceRow } from "./types.ts";

type Run = ScenarioResults["runs"][number];

/** A shorter delay is the ordinary time in which connections and endpoints return, and needs no explanation. */
const EXPLAINED_US_MIN = 30 * SECOND;

/** Returns undefined if the Service recovered before the repair. */
export function lateRecovery(
  run: Run,
  { of }: ServiceRow,
  row: FailureRow,
  main: RankedCause,
): string | undefined {
  const [{ endedUs }, recoveredUs] = [row, recoveryTimeUs(row)];
  if (endedUs === null || recoveredUs <= endedUs) return undefined;
  const delay = `Recovery came ${durationText(recoveredUs - endedUs)} after the repair`;
  const causes = rowsWithin(run.causes, { fromUs: endedUs, untilUs: recoveredUs });
  const [cause] = recoveredUs - endedUs < EXPLAINED_US_MIN ? [] : rankCauses([{ ...run, causes }], of);
  return cause?.matters && cause.kind !== main.kind ? `${delay}: ${cause.clause}.` : `${delay}.`;
}

/** Says when an outage began that did not begin with its failure, or returns "". */
export function lateStartSentence(row: FailureRow): string {
  const startUs = outageStartUs(row);
  if (startUs === row.atUs || row.isUnattributed) return "";
  const [event, eventUs] =
    row.endedUs !== null && row.endedUs <= startUs
      ? ["repair", row.endedUs]
      : [row.kind === "step" ? "step" : "failure", row.atUs];
  return `The outage began ${startUs - eventUs < SECOND ? "with" : `${durationText(startUs - eventUs)} after`} the ${event}.`;
}

/** Describes the longest outage of the same run that does not overlap the one of `row`, or returns "". */
export function furtherOutageSentence(
  { terms }: PolicyResults,
  run: Run,
  service: ServiceRow,
  row: FailureRow,
): string {
  const separate = run.failures
    .map((one) => rowOfService(one, service.of))
    .filter(
      (one) =>
        (one.rtoUs ?? 0) > 0 &&
        (outageStartUs(one) >= recoveryTimeUs(row) || recoveryTimeUs(one) <= outageStartUs(row)),
    );
  const other = slowestFailure(separate, service)?.row;
  if (other === undefined) return "";
  const incidents = incidentsNamed(run, [other.failure]);
  const lateUs = recoveryTimeUs(other) - (other.endedUs ?? Number.POSITIVE_INFINITY);
  return [
    `${outageStartUs(other) > outageStartUs(row) ? "Later" : "Earlier"}, requests failed for ${durationText(other.rtoUs ?? 0)}`,
    other.isUnattributed
      ? ""
      : ` when ${incidentClause(incidents, true, terms) ?? `failure ${other.failure} occurred`}`,
    lateUs > 0 ? `, until ${durationText(lateUs)} after the repair.` : ".",
  ].join("");
}

/** Says how the autoscalers reacted to the failure of `row`. Returns "" if they changed nothing. */
export function scalingSentence({ series, conditions = [] }: Run, row: FailureRow): string {
  if (series === undefined) return "";
  const isPool = (column: string): boolean => parseSubject(column).kind === "nodes";
  const replicas = courseOf(series, (column) => column === `replicas/${row.workload}`, row);
  const nodes = courseOf(series, isPool, row);
  const nodeChange = nodes && nodeClause(nodes, removedAfter(conditions, row.atUs));
  const replicaChange = replicas && replicaClause(replicas, row);
  if (nodeChange === undefined && replicaChange === undefined) return "";
  const own = replicas && (replicaChange ?? keptClause(replicas));
  const clauses = [
    own && `${nameText(row.workload)} ${own}`,
    nodeChange && `the node autoscaler ${nodeChange}`,
  ];
  const readyNodes = courseOf(series, (column) => column === "nodesReady", row);
  const isLate =
    replicaChange === undefined && nodes?.lowest === nodes?.before && readyNodes?.everRose === false;
  const opening = isLate ? "Autoscaling added no capacity before the recovery:" : "Meanwhile,";
  return `${opening} ${clauses.filter((clause) => clause !== undefined).join(", and ")}.`;
}

function replicaClause(
  { before, lowest, highest }: Course,
  { lostClusters }: FailureRow,
): string | undefined {
  // The series still counts the replicas that the lost cluster wants.
  if (lostClusters !== undefined && highest > before)
    return `was scaled up by ${countText(highest - before, "replica")}`;
  if (lowest < before) return `was scaled down from ${before} to ${countText(lowest, "replica")}`;
  return highest > before ? `was scaled up from ${before} to ${highest} replicas` : undefined;
}

function keptClause({ initial, before }: Course): string {
  const count = countText(before, "replica");
  return before > initial
    ? `kept the ${count} to which it had grown from ${initial} before the failure`
    : `kept its ${count}`;
}

/** Returns the most nodes that the node autoscaler can have removed after a time. */
function removedAfter(conditions: readonly ConditionRow[], atUs: Micros): number {
  const removals = conditions.find(({ condition }) => condition === "nodesRemoved");
  return removals !== undefined && (removals.untilUs ?? atUs) >= atUs ? removals.amount : 0;
}

function nodeClause({ before, lowest, firstRiseUs }: Course, removedMax: number): string | undefined {
  // A pool also shrinks if a failure terminates its instances. Its size then does not show what the autoscaler did.
  if (before - lowest > removedMax) return undefined;
  if (lowest < before) return `removed ${before - lowest} of ${before} nodes`;
  return firstRiseUs === undefined
    ? undefined
    : `requested its first node after about ${durationText(firstRiseUs)}`;
}

/** A count from just before a failure until the recovery. */
interface Course {
  /** At the start of the run. */
  readonly initial: number;
  readonly before: number;
  readonly lowest: number;
  readonly highest: number;
  /** Whether the count was ever higher than in the interval before. */
  readonly everRose: boolean;
  /** The time from the failure until the end of the first interval in which the count was higher than before. */
  readonly firstRiseUs: Micros | undefined;
}

/** Follows the sum of the matching columns. Only autoscaled workloads, and autoscaled or priced pools, have one. */
function courseOf(
  { columns, rows, intervalUs }: SeriesTable,
  matches: (column: string) => boolean,
  row: FailureRow,
): Course | undefined {
  const indexes = columns.flatMap((column, index) => (matches(column) ? index : []));
  const first = Math.floor(row.atUs / intervalUs) - 1;
  if (indexes.length === 0 || first < 0) return undefined;
  const countIn = (values: readonly number[] = []): number =>
    Math.round(indexes.reduce((sum, index) => sum + (values[index] ?? 0), 0));
  const counts = rows.slice(first, Math.ceil(recoveryTimeUs(row) / intervalUs) + 1).map(countIn);
  const [before = 0] = counts;
  const rise = counts.findIndex((count) => count > before);
  return {
    initial: countIn(rows[0]),
    before,
    lowest: counts.reduce((a, b) => Math.min(a, b), before),
    highest: counts.reduce((a, b) => Math.max(a, b), before),
    everRose: counts.some((count, index) => count > (counts[index - 1] ?? count)),
    firstRiseUs: rise < 0 ? undefined : (first + rise + 1) * intervalUs - row.atUs,
  };
}

function recoveryTimeUs(row: FailureRow): Micros {
  return outageStartUs(row) + (row.rtoUs ?? 0);
}
