/**
 * Finds the Services without an objective whose outage under a covered failure is longer than any RTO allowed for it.
 *
 * An objective on one Service must not hide a worse outage of another. Only the user knows what the other may suffer, but the
 * longest RTO that they allow for the same failure is a yardstick. A Service with users that exceeds it gives a WARN, however
 * few of its requests fail. A Service that is only called harms users through its caller, whose objective decides the label,
 * so it is only named.
 *
 * For example, `web` must recover from the loss of a node within 3 minutes. A third of the requests to `pay` fail for 15
 * minutes, which is a WARN. If `pay` has no users, and one request of `web` in 200 calls it, the label is PASS with a note.
 */

import { appliesTo, type ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { recoveryIn } from "../../base/metrics/outage-ends.ts";
import { isOfStep } from "../../base/metrics/replication.ts";
import { boundsAny } from "../../base/objective-subjects.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { type OutageRun, rowsOf, wasDownBefore } from "../../outages/recovery-time.ts";
import type { CalleeOutage } from "../../outages/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { PolicyOutcome } from "./judge.ts";
import type { Reason } from "./reasons.ts";
import { REQUEST_METRICS } from "./requirements.ts";

/** The longest outage that one failure caused for a Service with users, of those that ended. It is plain data. */
export interface EndedServiceOutage {
  readonly failure: string;
  readonly of: string;
  readonly workloads: readonly string[];
  readonly seconds: number;
}

/** An outage that outlasts its run is a reason anyway, and so is a Service that was down before. */
export function endedOutagesIn(runs: readonly OutageRun[]): EndedServiceOutage[] {
  const outages = runs.flatMap((run) =>
    Object.entries(run.backends ?? {}).flatMap(([of, workloads]) => {
      const ended = rowsOf(run, of).flatMap((row) => {
        const { rtoUs, censored } = recoveryIn(row, of);
        if (rtoUs === 0 || censored || isOfStep(row)) return [];
        return { failure: failureNameOf(row.failure), of, workloads, seconds: rtoUs / SECOND };
      });
      return ended.length > 0 && wasDownBefore(run, of) ? [] : ended;
    }),
  );
  return longestOfEach(outages);
}

/** Keeps the longest outage of each failure and Service. The longest of all comes first. */
export function longestOfEach<Outage extends Pick<EndedServiceOutage, "failure" | "of" | "seconds">>(
  outages: readonly Outage[],
): Outage[] {
  const longestFirst = outages.toSorted((a, b) => b.seconds - a.seconds);
  const groups = Map.groupBy(longestFirst, ({ failure, of }) => JSON.stringify([failure, of]));
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

export function longOutageReasons(
  { endedOutages = [], occurred = [] }: PolicyOutcome,
  objectives: readonly Objective[],
): Reason[] {
  return endedOutages.flatMap(({ failure, of, workloads, seconds }): Reason[] => {
    const applying = objectivesFor(failure, occurred, objectives);
    const allowedSeconds = longestRtoSeconds(applying);
    const hasObjective = applying.some(
      (objective) => REQUEST_METRICS.includes(objective.metric) && boundsAny(objective, [of, ...workloads]),
    );
    if (hasObjective || allowedSeconds === undefined || seconds <= allowedSeconds) return [];
    return [{ kind: "longOutage", of, seconds, allowedSeconds }];
  });
}

/** Returns the Services without users at which calls failed. The longest outage comes first. */
export function calleeOutagesIn(runs: readonly OutageRun[]): CalleeOutage[] {
  return longestOfEach(runs.flatMap(calleeOutagesOfRun));
}

/** Keeps those that last longer than any RTO allowed for their failure. */
export function longCalleeOutages(
  { calleeOutages = [], occurred = [] }: Pick<PolicyOutcome, "calleeOutages" | "occurred">,
  objectives: readonly Objective[],
): CalleeOutage[] {
  return calleeOutages.filter(({ failure, seconds }) => {
    const allowedSeconds = longestRtoSeconds(objectivesFor(failure, occurred, objectives));
    return allowedSeconds !== undefined && seconds > allowedSeconds;
  });
}

/** Returns the longest of each failure and Service as a field, which is absent if there are none. */
export function calleeOutagesField(outages: readonly CalleeOutage[]): Pick<PolicyOutcome, "calleeOutages"> {
  return outages.length === 0 ? {} : { calleeOutages: longestOfEach(outages) };
}

/** Like an RTO, the time is from the first failed call to the last. */
function calleeOutagesOfRun({ failures, causes, backends = {} }: OutageRun): CalleeOutage[] {
  const atCallees = causes.filter(
    (row): row is CauseRow & { via: string; failure: string } =>
      row.failure !== undefined && row.via !== undefined && !Object.hasOwn(backends, row.via),
  );
  const groups = Map.groupBy(atCallees, ({ failure, via, of }) => JSON.stringify([failure, via, of]));
  const outages = [...groups.values()].flatMap((rows) => {
    const repairedUs = failures.find(({ failure }) => failure === rows[0]?.failure)?.endedUs;
    return splitAfterRepair(rows, repairedUs ?? Infinity);
  });
  return outages.flatMap((rows) =>
    rows.slice(0, 1).map(({ failure, via, of }) => {
      const fromUs = rows.reduce((first, row) => Math.min(first, row.fromUs), Infinity);
      const untilUs = rows.reduce((last, row) => Math.max(last, row.untilUs), fromUs);
      return {
        failure: failureNameOf(failure),
        of: via,
        neededBy: of,
        seconds: (untilUs - fromUs) / SECOND,
        isOngoing: rows.some(({ ongoing }) => ongoing),
      };
    }),
  );
}

/**
 * Calls that fail again after the repair, as in a switchover on the way back, are another outage. The time in which they
 * succeeded would otherwise count as a part of the first.
 */
function splitAfterRepair<Row extends CauseRow>(rows: readonly Row[], repairedUs: Micros): Row[][] {
  const outages: Row[][] = [];
  let joinsUntilUs = repairedUs;
  for (const row of rows.toSorted((a, b) => a.fromUs - b.fromUs)) {
    const current = outages.at(-1);
    if (current !== undefined && row.fromUs <= joinsUntilUs) current.push(row);
    else outages.push([row]);
    joinsUntilUs = Math.max(joinsUntilUs, row.untilUs);
  }
  return outages;
}

function objectivesFor(
  failure: string,
  occurred: readonly ClassifiedFailure[],
  objectives: readonly Objective[],
): Objective[] {
  const classified = occurred.find(({ name }) => name === failure);
  return objectives.filter((objective) =>
    classified ? appliesTo(objective, classified) : objective.under === undefined,
  );
}

export function longestRtoSeconds(objectives: readonly Objective[]): number | undefined {
  const bounds = objectives.flatMap(({ metric, atMost }) => (metric === "rto" ? (atMost ?? []) : []));
  return bounds.length === 0 ? undefined : Math.max(...bounds);
}
