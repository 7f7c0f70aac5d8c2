/**
 * Decides which suspects of a placement are to blame for the misses of its run.
 *
 * A placement can have dozens of suspects, and the subject that misses an objective need not be the one that is badly placed.
 * The run records the causes of each outage, so the culprits are the suspects whose workloads those causes name.
 *
 * For example, a Service must recover within 60 s from a failure at 100 s. The pods of `web` are back at 160 s, and those of
 * `db`, which it needs, at 161 s. Only `db` has outlasted the bound, so only its exposure is blamed.
 */

import type { CompactRun } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { REQUEST_METRICS } from "../judgement/requirements.ts";
import { PENDING_METRICS } from "./counted-pods.ts";
import { isSerious, type PlaceExposure } from "./exposures.ts";
import type { SubjectMiss } from "./risks.ts";
import type { TrialResult } from "./trials.ts";

/** Returns the heaviest first. If the causes name no suspect, the heaviest is blamed, so that no miss goes unreported. */
export function culpritsOf(
  suspects: readonly PlaceExposure[],
  { run, misses }: TrialResult,
  atUs: Micros,
): PlaceExposure[] {
  const causingSubjects = new Set(misses.flatMap((miss) => subjectsBehind(miss, run, atUs)));
  const heaviestFirst = suspects.toSorted((a, b) => b.weight - a.weight);
  // The work of the survivors keeps no pod from a node.
  const canBeLoad = misses.some(({ objective }) => !PENDING_METRICS.includes(objective?.metric ?? ""));
  const named = heaviestFirst
    .filter(({ kind }) => canBeLoad || kind !== "crowded")
    .filter(({ workloads }) => workloads.some((name) => causingSubjects.has(name)));
  // A store, its Service and its StatefulSet can each have an exposure of the same pods, which is one risk.
  const distinct = named.filter(
    (suspect, index) => !named.slice(0, index).some((earlier) => shareWorkload(earlier, suspect)),
  );
  if (distinct.length === 0) return heaviestFirst.slice(0, 1);
  return distinct.some(isSerious) ? distinct.filter(isSerious) : distinct;
}

/** Returns the objects that have caused a miss, or its own subject if the run names none. */
function subjectsBehind({ of, objective }: SubjectMiss, run: CompactRun, atUs: Micros): string[] {
  // Causes are recorded only for failing requests, and not for lost data, for example.
  if (objective !== undefined && !REQUEST_METRICS.includes(objective.metric)) return [of];
  const backendsOf = (service: string): readonly string[] => run.backends?.[service] ?? [];
  const isOfWholeCluster = objective === undefined || of === "cluster";
  const causes = run.causes.filter(
    (cause) => isOfWholeCluster || cause.of === of || backendsOf(cause.of).includes(of),
  );
  const deadlineUs = deadlineOf(objective, atUs);
  const lateCauses = causes.filter(({ untilUs, ongoing }) => ongoing || untilUs > deadlineUs);
  return lateCauses.length > 0 ? lateCauses.flatMap(({ object }) => [object, ...backendsOf(object)]) : [of];
}

/** Returns the time after which a cause counts against the objective. `spec.requirements` allow a recovery to take any time. */
function deadlineOf(objective: SubjectMiss["objective"], atUs: Micros): Micros {
  if (objective === undefined) return Infinity;
  return objective.metric === "rto" ? atUs + (objective.atMost ?? 0) * SECOND : atUs;
}

function shareWorkload(a: PlaceExposure, b: PlaceExposure): boolean {
  return a.workloads.some((workload) => b.workloads.includes(workload));
}
