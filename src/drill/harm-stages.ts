/** Takes the outages and the lost data of a run from the results that `seatrial run` reports. */

import { isQuorumOutage } from "../base/metrics/conditions.ts";
import { quorumEnd, recoveryIn } from "../base/metrics/outage-ends.ts";
import { USER_STAGES, type UserSpan } from "../base/metrics/recovery-breakdown.ts";
import type { Replication } from "../base/metrics/replication.ts";
import { isPlacedStore } from "../base/metrics/subject.ts";
import { durationText } from "../base/units/duration-text.ts";
import { SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import type { Exercise } from "../outages/exercises.ts";
import { recoveryTimeOf, rowsOf, wasDownBefore } from "../outages/recovery-time.ts";
import type { TrialFacts } from "../outages/trial-facts.ts";
import { BEGIN, type Stage, stageId } from "./stages.ts";

export function harmStages(
  run: Replication,
  manual: readonly Stage[],
  exercise: Exercise,
  facts: TrialFacts,
): Stage[] {
  const served = Object.values(run.backends ?? {}).flat();
  const stores = run.metrics.flatMap(({ metric, of }) =>
    metric === "rto" && isPlacedStore(of) && !served.includes(of) ? of : [],
  );
  return [
    ...storeStages(run, exercise),
    ...[...Object.keys(run.backends ?? {}), ...stores].flatMap((of) =>
      exercise.failure ? serviceStages(run, of, manual, exercise, facts) : plannedOutage(run, of, exercise),
    ),
  ];
}

function outageOf(of: string): Stage {
  return {
    id: stageId("outage", of),
    kind: "outage",
    of,
    text: `for which ${nameText(of)} is down`,
    after: BEGIN,
  };
}

/** Planned work has no RTO, so its outages are those of outages.csv. */
function plannedOutage({ outages }: Replication, of: string, { atUs }: Exercise): Stage {
  const own = outages.filter((one) => one.of === of && one.fromUs >= atUs);
  const lengthsUs = own.map(({ fromUs, untilUs }) => untilUs - fromUs);
  return {
    ...outageOf(of),
    atUs: own.some(({ ongoing }) => ongoing) ? undefined : Math.max(0, ...lengthsUs),
  };
}

/** Returns the length of the outage, which is the RTO, and for a single failure also its end. */
function serviceStages(
  run: Replication,
  of: string,
  manual: readonly Stage[],
  exercise: Exercise,
  facts: TrialFacts,
): Stage[] {
  const [slowest] = rowsOf(run, of)
    .map((row) => ({ row, users: row.users ?? [], ...recoveryIn(row, of) }))
    .sort((a, b) => b.rtoUs - a.rtoUs);
  const { end, censored } = recoveryTimeOf(run, of, facts);
  const { row, rtoUs = 0, outageAfterUs = 0, users = [] } = slowest ?? {};
  const beginsUs = row && rtoUs > 0 ? row.atUs + outageAfterUs - exercise.atUs : 0;
  const marks = {
    ...(beginsUs > 0 && { beginsUs }),
    ...(end === "repair" && ({ needsRepair: true } as const)),
    ...(wasDownBefore(run, of) && ({ isUntested: true } as const)),
  };
  const outage = { ...outageOf(of), ...marks, atUs: censored ? undefined : rtoUs };
  // The outage of an earlier step has no end that could be counted from the failure.
  if (exercise.isDrain || exercise.later || beginsUs < 0) return [outage];
  const spans = users.filter(({ toUs }) => toUs <= beginsUs + rtoUs);
  const last = spans.findLastIndex(({ stage }) => stage === "step");
  const { runbook, step, toUs = 0 } = spans[last] ?? {};
  const index = run.runbooks
    ?.find(({ actor, triggeredUs }) => actor === runbook && triggeredUs >= exercise.atUs)
    ?.steps.findLastIndex(({ text, startUs }) => text === step && startUs <= exercise.atUs + toUs);
  const recovery: Stage = {
    id: stageId("recovery", of),
    kind: "recovery",
    of,
    text: `until ${nameText(of)} serves its users`,
    after:
      manual.find((one) => one.of === runbook && one.kind === "step" && one.index === index)?.id ?? BEGIN,
    atUs: censored ? undefined : beginsUs + rtoUs,
    detail: spansText(spans.slice(last + 1)),
    ...marks,
  };
  return [recovery, outage];
}

function spansText(spans: readonly UserSpan[]): string {
  return spans
    .filter(({ fromUs, toUs }) => toUs - fromUs >= SECOND)
    .map(({ stage, fromUs, toUs }) => `${durationText(toUs - fromUs)} until ${USER_STAGES[stage]}`)
    .join(", then ");
}

function storeStages(run: Replication, exercise: Exercise): Stage[] {
  const repairUs = Math.min(...run.failures.map(({ endedUs }) => endedUs ?? Infinity));
  return run.metrics.flatMap(({ metric, of, value, censored, untouched }): Stage | [] => {
    if (metric !== "rpo" && metric !== "writesStopped") return [];
    const kind = metric === "rpo" ? "dataLoss" : "writes";
    const name = of === "etcd/objects" ? "etcd" : nameText(of);
    const stops = (run.conditions ?? []).filter(
      (row) => kind === "writes" && row.of === of && isQuorumOutage(row),
    );
    const ends = stops.map((row) => quorumEnd(run, row));
    const us = Math.round(value * SECOND);
    // Writes can stop several times, for example again at a promotion. Their sum is placed so that it ends with the last.
    const lastUs = Math.max(
      0,
      ...stops.flatMap(({ fromUs, untilUs }) => (fromUs < repairUs ? (untilUs ?? []) : [])),
    );
    const beginsUs = lastUs - exercise.atUs - us;
    return {
      id: stageId(kind, of),
      kind,
      of,
      text: kind === "writes" ? `without writes to ${name}` : `for which writes to ${name} are lost (RPO)`,
      after: BEGIN,
      atUs: censored || ends.includes("none") ? undefined : us,
      ...(beginsUs > 0 && { beginsUs }),
      ...(ends.includes("repair") && { needsRepair: true }),
      ...(untouched && { isUntested: true }),
    };
  });
}
