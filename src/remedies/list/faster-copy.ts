/**
 * A restore takes the newest clean copy, however slow it is. People may take an older one instead, which no scenario can say
 * and so no fix can simulate. This calculates whether such a copy would meet the objectives that the run has measured.
 *
 * For example, a backup with its log takes 5h, and gives an RTO of 5h 20m. An hourly snapshot takes 15m, which saves 4h 45m.
 * It is the advice if the RTO may be 35m, and if the RPO may be the age of that snapshot.
 */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { CleanCopy, DamageFacts } from "../../base/metrics/damage-facts.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Verdict } from "../../experiments/runner/objectives.ts";

type Measurement = Pick<Verdict, "objective" | "of" | "met" | "value">;

/** `row` is one of the `conditions` of a run, and `measurements` are those under its failure. The newest such copy is returned. */
export function fasterCopyWithinObjectives(
  row: ConditionRow,
  conditions: readonly ConditionRow[],
  measurements: readonly Measurement[],
): CleanCopy | undefined {
  const facts = row.facts?.damage;
  const missed = measurements.filter(({ objective, met }) => objective.metric === "rto" && !met);
  if (facts?.copy === undefined || row.untilUs === null || missed.length === 0) return undefined;
  const excessUs = Math.max(...missed.map((rto) => ((rto.value ?? Infinity) - boundOf(rto)) * SECOND));
  const allowedUs = row.untilUs - row.fromUs - excessUs;
  const isOtherTooLate = conditions.some(
    (other) =>
      other !== row &&
      other.condition === "dataDamaged" &&
      (other.untilUs ?? Infinity) - Math.min(other.fromUs, row.fromUs) > allowedUs,
  );
  const ofStore = measurements.filter(({ of }) => of === row.of || facts.workloads?.includes(of));
  if (isOtherTooLate || !ofStore.some(({ objective }) => objective.metric === "rpo")) return undefined;
  const { copy } = facts;
  return facts.faster?.find(
    (other) =>
      timeOf(copy) - timeOf(other) - addedReplicaWaitUs(other, facts) >= excessUs &&
      ofStore.every((measurement) => allowsLoss(measurement, copy, other)),
  );
}

function boundOf({ objective }: Measurement): number {
  return objective.atMost ?? Infinity;
}

function timeOf({ restoreUs, replayUs }: CleanCopy): Micros {
  return restoreUs + replayUs;
}

/** The assumed time of a replica's copy would be that of this restore, and an RTO objective must allow it once more. */
function addedReplicaWaitUs({ restoreUs }: CleanCopy, { assumedCopy, stages }: DamageFacts): Micros {
  const wait = stages.find(({ stage }) => stage === "replica");
  if (assumedCopy === undefined || wait === undefined) return 0;
  const waitedUs = (wait.untilUs ?? Infinity) - wait.fromUs;
  return waitedUs * (restoreUs / assumedCopy.takesUs - 1) + restoreUs;
}

function allowsLoss(measurement: Measurement, restored: CleanCopy, other: CleanCopy): boolean {
  const { objective, met, value } = measurement;
  if (objective.metric === "rpo") return met && other.ageUs <= boundOf(measurement) * SECOND;
  if (objective.metric !== "writesLost") return true;
  // The lost writes are proportional to the age of the copy.
  return value !== null && value > 0 && value * other.ageUs <= boundOf(measurement) * restored.ageUs;
}
