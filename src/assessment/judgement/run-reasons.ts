/**
 * Finds what the runs of one failure did wrong or left untested, whatever the objectives are.
 *
 * A study reduces each run to its reasons as soon as the run ends, and knows the verdicts only after the last run. This
 * module therefore reads no verdict. It lists everything that could count, and judge.ts drops what the objectives make
 * irrelevant. Where that depends on a detail of the run, the reason carries the detail.
 *
 * For example, a failure takes `web` down for 9 seconds, and its store loses writes. That gives the reasons `uncoveredOutage`
 * and `dataLoss`. With objectives on the RTO and the RPO, judge.ts drops both. With only the former, `dataLoss` remains, and
 * the label is WARN.
 */

import { FAILED_MIN, isDown } from "../../base/metrics/down.ts";
import { withoutStepRows } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { hasLostData } from "../../outages/data-losses.ts";
import {
  canStillMiss,
  endsWithoutQuorum,
  type OutageRun,
  repairOutlookIn,
  wasDownBefore,
} from "../../outages/recovery-time.ts";
import { untriedLateSteps } from "../../outages/slow-runbooks.ts";
import type { TrialFacts } from "../../outages/trial-facts.ts";
import {
  type MeasuredFailure,
  type MeasuredRow,
  type QuorumOutcome,
  repairOutlookOf,
  type StoreOutcome,
} from "../../outages/types.ts";
import { untriedWaysBack } from "../../outages/way-back.ts";
import { untriedReturns } from "../../simplifications/shared/unfenced-returns.ts";
import { brokenRulesIn } from "./isolation.ts";
import type { Reason } from "./reasons.ts";
import { reliancesIn } from "./reliances.ts";
import { conditionReasons } from "./run-conditions.ts";
import { absentFailures, lateFailures } from "./untested-failures.ts";

/** `measured` is undefined if nothing failed. */
export function reasonsInRuns(
  runsWithSteps: readonly OutageRun[],
  measured: MeasuredFailure | undefined,
  facts: TrialFacts,
): Reason[] {
  // A run records a step that caused an outage like a failure, but the step tests nothing.
  const runs = runsWithSteps.map(withoutStepRows);
  const ofRecovery = measured ? recoveryReasons(measured) : [];
  return [
    ...ofRecovery.map((reason) =>
      reason.kind === "wasDown" ? withOverridingMisses(reason, runsWithSteps, facts) : reason,
    ),
    ...quorumReasons(runs, facts),
    ...reliancesIn(runs, measured, facts).map(
      (reliance): Reason => ({ kind: "simplification", ...reliance }),
    ),
    ...overloadsIn(runs, facts),
    ...runs.flatMap((run) => [
      ...totalOutagesIn(run),
      ...wayBackReasons(run, facts),
      ...conditionReasons(run, facts),
      ...brokenRulesIn(run).map((of): Reason => ({ kind: "isolation", of })),
    ]),
    ...absentFailures(runs, facts),
    ...lateFailures(runs, facts),
  ];
}

export function rowReasons(row: MeasuredRow): Reason[] {
  const { of, rto, wasDown, didNotOccur, store } = row;
  if (didNotOccur) return [{ kind: "didNotOccur", of }];
  const reasons: Reason[] = store === null ? [] : storeReasons({ ...row, store });
  if (wasDown) reasons.push({ kind: "wasDown", of });
  if (rto?.course === "unknown") reasons.push({ kind: "openOutage", of });
  if (rto?.course === "untilRepair")
    reasons.push({ kind: "lastingOutage", about: "requests", of, ...repairOutlookOf(rto) });
  return reasons;
}

export function quorumReasons(runs: readonly OutageRun[], facts: TrialFacts): Reason[] {
  const withoutQuorum = runs.filter(endsWithoutQuorum);
  if (withoutQuorum.length === 0) return [];
  const outlook = repairOutlookOf(...withoutQuorum.map((run) => repairOutlookIn(run, facts)));
  return [{ kind: "lastingOutage", about: "quorum", of: "etcd", ...outlook }];
}

/** A planned switchover or a restore can lose writes without any failure. */
export function lossesWithoutFailure(stores: readonly StoreOutcome[], { caches = [] }: TrialFacts): Reason[] {
  return stores.filter(({ store }) => !caches.includes(store)).flatMap(storeReasons);
}

/**
 * Without a timeout, a request succeeds however long it waits, so neither the RTO nor the availability shows a
 * backlog that has stopped growing. The slowest Service comes first.
 */
export function overloadsIn(
  runs: readonly Pick<OutageRun, "metrics">[],
  { untimedServices = [] }: Pick<TrialFacts, "untimedServices">,
): Reason<"overload">[] {
  if (untimedServices.length === 0) return [];
  const times = runs.flatMap(({ metrics }) => metrics.filter(({ metric }) => metric === "responseTimeMax"));
  return untimedServices
    .flatMap(({ of, slowSeconds }): Reason<"overload">[] => {
      const seconds = times
        .filter((time) => time.of === of)
        .reduce((max, { value }) => Math.max(max, value), 0);
      return seconds > slowSeconds ? [{ kind: "overload", of, seconds }] : [];
    })
    .sort((a, b) => b.seconds - a.seconds);
}

/** A runbook can be unfinished on several counts, of which the first is reported. */
function wayBackReasons(run: OutageRun, facts: TrialFacts): Reason[] {
  const untried = [
    ...untriedWaysBack(run, facts),
    ...untriedLateSteps(run, facts),
    ...untriedReturns(facts.unfencedReturns ?? [], run),
  ];
  return untried
    .filter(
      (found) =>
        found === untried.find(({ runbook, after }) => runbook === found.runbook && after === found.after),
    )
    .map(({ runbook, ...details }) => ({ kind: "untriedWayBack", of: runbook, ...details }));
}

function recoveryReasons(measured: MeasuredFailure): Reason[] {
  const { failure, rows, stores, quorums, timeline, didNotOccur } = measured;
  if (didNotOccur) return [{ kind: "didNotOccur", of: failure }];
  return [
    ...rows.flatMap(rowReasons),
    // A row shows only one of the stores behind its Service.
    ...stores.flatMap(storeReasons),
    ...quorums.flatMap(unrecoveredQuorum),
    ...(timeline?.unfinished ?? []).map((of): Reason => ({ kind: "pendingRunbook", of })),
  ];
}

/**
 * Names the workloads whose missed RTO objective overrides the reason `wasDown`.
 *
 * A failure normally tests nothing if its Service was down already. There is an exception if the Service was only starting,
 * or was down because of a runbook's step. Such a run cannot show that the RTO objective is met, but it can show that it is
 * missed. The miss is then the answer, and "nothing was tested" would contradict it. The verdicts are not known here, so
 * judge.ts drops the reason if one of the workloads in `unlessMissed` turns out to miss its RTO objective.
 */
function withOverridingMisses(
  reason: Reason<"wasDown">,
  runs: readonly OutageRun[],
  facts: TrialFacts,
): Reason {
  const { of: service } = reason;
  const canShowMiss = runs.every((run) => !wasDownBefore(run, service) || canStillMiss(run, service, facts));
  return canShowMiss ? { ...reason, unlessMissed: runs[0]?.backends?.[service] ?? [] } : reason;
}

function storeReasons(outcome: StoreOutcome): Reason[] {
  const { store: of, rpo, isCache } = outcome;
  const reasons: Reason[] = rpo?.isOpen ? [{ kind: "runTooShort", about: "data", of }] : [];
  if (hasLostData(outcome) && !outcome.isBoundedElsewhere)
    reasons.push({ kind: "dataLoss", of, ...(rpo?.censored && { isTotal: true }) });
  if (rpo === null && !isCache) reasons.push({ kind: "untestedStore", of });
  return reasons;
}

function unrecoveredQuorum({ of, lostFor }: QuorumOutcome): Reason[] {
  if (!lostFor.censored) return [];
  return [
    lostFor.course === "unknown"
      ? { kind: "openOutage", of }
      : { kind: "lastingOutage", about: "quorum", of, ...repairOutlookOf(lostFor) },
  ];
}

/**
 * Finds the Services that lost requests and were down at some time. If a Service was also down without a failure to blame, it
 * gets a second reason with the length of that outage, which no RTO includes.
 */
function totalOutagesIn(run: OutageRun): Reason[] {
  return run.metrics.flatMap(({ metric, of, value }): Reason[] => {
    const workloads = run.backends?.[of];
    if (metric !== "requestsLost" || value < FAILED_MIN || workloads === undefined) return [];
    if (!wasEverDown(run, of)) return [];
    const reason = { kind: "uncoveredOutage", of, workloads } as const;
    const anywayUs = longestOutageWithoutFailureUs(run, of);
    return anywayUs > 0 ? [reason, { ...reason, secondsAnyway: anywayUs / SECOND }] : [reason];
  });
}

function wasEverDown(run: OutageRun, service: string): boolean {
  return run.outages.some(({ of, minShare }) => of === service && isDown(minShare));
}

function longestOutageWithoutFailureUs({ outages }: OutageRun, service: string): Micros {
  // An outage at time 0 is the start of the first pods.
  return outages
    .filter(({ attribution }) => attribution === "anyway" || attribution === "step")
    .filter(({ of, fromUs, minShare }) => of === service && fromUs > 0 && isDown(minShare))
    .reduce((longestUs, { fromUs, untilUs }) => Math.max(longestUs, untilUs - fromUs), 0);
}
