/** Finds what the runs of one failure did wrong or left untested, whatever the objectives are. */

import { FAILED_MIN, isDown } from "../../base/metrics/down.js";
import { recoveryIn } from "../../base/metrics/outage-ends.js";
import { withoutStepRows } from "../../base/metrics/replication.js";
import { SECOND } from "../../base/units/time.js";
import { hasLostData } from "../../outages/data-losses.js";
import {
  canStillMiss,
  endsWithoutQuorum,
  type OutageRun,
  rowsOf,
  wasDownBefore,
} from "../../outages/recovery-time.js";
import type { TrialFacts } from "../../outages/trial-facts.js";
import type { MeasuredFailure, MeasuredRow, StoreOutcome } from "../../outages/types.js";
import { reliancesIn } from "../simplifications/table.js";
import { brokenRulesIn } from "./isolation.js";
import type { Reason } from "./reasons.js";
import { conditionReasons } from "./run-conditions.js";
import { absentFailures, lateFailures } from "./untested-failures.js";

/** `measured` is undefined if no failure found a target. */
export function reasonsInRuns(
  all: readonly OutageRun[],
  measured: MeasuredFailure | undefined,
  facts: TrialFacts,
): Reason[] {
  const runs = all.map(withoutStepRows);
  return [
    ...(measured ? recoveryReasons(measured).map((one) => withLapse(one, all, facts)) : []),
    ...quorumReasons(runs),
    ...reliancesIn(runs, measured, facts).map((one): Reason => ({ kind: "simplification", ...one })),
    ...overloadsIn(runs, facts),
    ...runs.flatMap((run) => [
      ...totalOutagesIn(run),
      ...conditionReasons(run, facts),
      ...brokenRulesIn(run).map((of): Reason => ({ kind: "isolation", of })),
    ]),
    ...absentFailures(runs, facts),
    ...lateFailures(runs, facts),
  ];
}

/** A study finds the doubts of each run before it knows which objectives are missed. */
function withLapse(doubt: Reason, runs: readonly OutageRun[], facts: TrialFacts): Reason {
  if (doubt.kind !== "wasDown") return doubt;
  const canLapse = runs.every((run) => !wasDownBefore(run, doubt.of) || canStillMiss(run, doubt.of, facts));
  return canLapse ? { ...doubt, unlessMissed: runs[0]?.backends?.[doubt.of] ?? [] } : doubt;
}

/** These hold for several runs only if they hold for each. */
export const UNANIMOUS_KINDS: readonly Reason["kind"][] = [
  "noFailure",
  "didNotOccur",
  "lateFailure",
  "untestedStore",
];

export function rowReasons(row: MeasuredRow): Reason[] {
  const { of, rto, wasDown, didNotOccur, store } = row;
  if (didNotOccur) return [{ kind: "didNotOccur", of }];
  const doubts: Reason[] = store === null ? [] : storeReasons({ ...row, store });
  if (wasDown) doubts.push({ kind: "wasDown", of });
  if (rto?.course === "unknown") doubts.push({ kind: "openOutage", of });
  if (rto?.course === "untilRepair") doubts.push({ kind: "lastingOutage", of });
  return doubts;
}

export function quorumReasons(runs: readonly OutageRun[]): Reason[] {
  return runs.some(endsWithoutQuorum) ? [{ kind: "noQuorum", of: "etcd" }] : [];
}

function storeReasons(store: StoreOutcome): Reason[] {
  const of = store.store;
  const open: Reason[] = store.rpo?.isOpen ? [{ kind: "runTooShort", about: "data", of }] : [];
  if (hasLostData(store)) return [...open, { kind: "dataLoss", of }];
  return store.rpo === null && !store.isCache ? [{ kind: "untestedStore", of }] : open;
}

function recoveryReasons({
  failure,
  rows,
  stores,
  quorums,
  timeline,
  didNotOccur,
}: MeasuredFailure): Reason[] {
  if (didNotOccur) return [{ kind: "didNotOccur", of: failure }];
  return [
    ...rows.flatMap(rowReasons),
    // A row shows only one of the stores behind its Service.
    ...stores.flatMap(storeReasons),
    ...quorums.flatMap(({ of, lostFor: { censored, course } }): Reason[] =>
      censored ? [{ kind: course === "unknown" ? "openOutage" : "noQuorum", of }] : [],
    ),
    ...(timeline?.unfinished ?? []).map((of): Reason => ({ kind: "pendingRunbook", of })),
  ];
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
    .flatMap(({ of, slowSeconds }) => {
      const seconds = times.reduce((max, one) => (one.of === of ? Math.max(max, one.value) : max), 0);
      return seconds > slowSeconds ? ({ kind: "overload", of, seconds } as const) : [];
    })
    .sort((a, b) => b.seconds - a.seconds);
}

function totalOutagesIn(run: OutageRun): Reason[] {
  return run.metrics.flatMap(({ metric, of, value }): Reason[] => {
    const workloads = run.backends?.[of];
    if (metric !== "requestsLost" || value < FAILED_MIN || workloads === undefined) return [];
    // Runs that version 0.4.0 or earlier stored have only the rows of their failures.
    const periods = [
      ...(run.outages?.filter((outage) => outage.of === of) ?? []),
      ...rowsOf(run, of)
        .map((row) => recoveryIn(row, of))
        .filter(({ preShare }) => preShare > 0),
    ];
    if (!periods.some(({ minShare }) => isDown(minShare))) return [];
    const doubt = { kind: "uncoveredOutage", of, workloads } as const;
    // An outage at time 0 is the start of the first pods.
    const anywayUs = (run.outages ?? [])
      .filter(({ attribution }) => attribution === "anyway" || attribution === "step")
      .filter((one) => one.of === of && one.fromUs > 0 && isDown(one.minShare))
      .reduce((max, { fromUs, untilUs }) => Math.max(max, untilUs - fromUs), 0);
    return anywayUs > 0 ? [doubt, { ...doubt, secondsAnyway: anywayUs / SECOND }] : [doubt];
  });
}
