/** Reads the values by which two versions of a scenario are compared (effects.ts), and puts them on one scale. */

import { MILLISECOND, SECOND } from "../../base/units/time.ts";
import type { RecoveryRow } from "../../outages/types.ts";
import { type Rename, renamed } from "../../remedies/fixes/renames.ts";
import type { Effect, Level, Measure } from "../../remedies/improvements/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { VersionResults } from "../version-results.ts";
import { comparedAs } from "./alike-failures.ts";

/** One measure of one subject under one failure. The measure `objective` has the value 1, and exists only for a miss. */
export interface MeasuredValue extends Omit<Effect, "before" | "after"> {
  readonly level: Level;
  readonly objective?: Objective;
}

/** What an outage without an end counts as. It is longer than any that ends by itself. */
const UNBOUNDED_SECONDS = 1e6;

/** The key identifies a value in every version. Of the failures that are compared under one name, the worst value is kept. */
export function measuredValuesOf(
  results: VersionResults,
  renames: readonly Rename[] = [],
): Map<string, MeasuredValue> {
  const worstByKey = new Map<string, MeasuredValue>();
  for (const { measure, failure: name, of, level, objective } of renamed([...valuesIn(results)], renames)) {
    const failure = name === null ? null : comparedAs(name, results);
    const key = JSON.stringify([measure, failure, of, objective]);
    const worst = worstByKey.get(key);
    if (worst !== undefined && !(sizeOf(measure, level) > sizeOf(measure, worst.level))) continue;
    worstByKey.set(key, {
      measure,
      failure,
      of,
      ...(objective && { metric: objective.metric, objective }),
      level,
    });
  }
  return worstByKey;
}

function* valuesIn({ verdicts, unmet = [], table, runs }: VersionResults): Generator<MeasuredValue> {
  for (const { objective, failure = null, of, met } of verdicts) {
    if (!met) yield { measure: "objective", failure, of, level: { value: 1 }, objective };
  }
  for (const { failure = null } of unmet)
    yield { measure: "objective", failure, of: "cluster", level: { value: 1 } };

  for (const { failure, rows, noQuorum, manualAction } of table.failures) {
    for (const row of rows) {
      const rto = rtoOf(row);
      if (rto) yield { measure: "rto", failure, of: row.of, level: rto };
      if (row.rpo && !row.isCache)
        yield { measure: "rpo", failure, of: row.store ?? row.of, level: levelOf(row.rpo) };
    }
    if (noQuorum) yield { measure: "noQuorum", failure, of: "etcd", level: levelOf(noQuorum) };
    const level = { value: Number(manualAction !== "no"), censored: manualAction === "unknown" };
    yield { measure: "manualAction", failure, of: "cluster", level };
  }

  for (const { of, downtime } of table.yearly?.services ?? []) {
    const level = { value: downtime.seconds, censored: downtime.certainty === "lowerBound" };
    yield { measure: "yearlyDowntime", failure: null, of, level };
  }
  for (const { metric, of, value } of runs.flatMap(({ metrics }) => metrics)) {
    if (metric === "writeLatency")
      yield { measure: "writeLatency", failure: null, of, level: { value: (value * MILLISECOND) / SECOND } };
  }
}

/** Counts each missed objective once for each failure and subject. */
export function missedIn(results: VersionResults): number {
  return [...measuredValuesOf(results).values()].filter(({ measure }) => measure === "objective").length;
}

/** Lower is better. An outage that lasts is worse than any that ends, and one that began before the failure is worse still. */
export function sizeOf(measure: Measure, { value, censored, end, wasDown }: Level): number {
  if (measure === "manualAction" || measure === "yearlyDowntime") return value;
  if (wasDown) return 2 * UNBOUNDED_SECONDS;
  return censored || end === "repair" ? UNBOUNDED_SECONDS : value;
}

/** In seconds. It is 0 if the Service had no outage. */
export function sizeOfRto(row: RecoveryRow): number {
  const rto = rtoOf(row);
  return rto ? sizeOf("rto", rto) : 0;
}

/** In seconds. It is 0 if nothing was lost. */
export function sizeOfRpo({ rpo }: Pick<RecoveryRow, "rpo">): number {
  return rpo ? sizeOf("rpo", levelOf(rpo)) : 0;
}

function rtoOf({ rto, wasDown }: RecoveryRow): Level | null {
  return wasDown ? { value: 0, wasDown } : rto && { ...levelOf(rto), end: rto.end };
}

/** Drops the other members of a table's cell, because a level is printed as JSON. */
function levelOf({ value, censored = false }: Level): Level {
  return { value, censored };
}
