/**
 * Measures what one failure did to each Service and data store, in the worst of its runs. The results are the values of the
 * recovery table. assessment/judgement/failure-results.ts adds what they mean for the objectives.
 */

import { assert, present } from "../base/assert.ts";
import { isWithoutQuorum } from "../base/metrics/outage-ends.ts";
import { isPlacedStore } from "../base/metrics/subject.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { capacityLeft, longestInOneCluster, quorumOutcomes } from "./aftermath.ts";
import { dataLosses, hasLostData, worst } from "./data-losses.ts";
import { downClustersIn } from "./lost-clusters.ts";
import {
  canStillMiss,
  failingFractionOf,
  manualActionFor,
  needsHelpForQuorum,
  type OutageRun,
  peakFailingOf,
  recoveryTimeOf,
  settledAtUs,
  slowerFirst,
  wasClosedOut,
  wasDownBefore,
} from "./recovery-time.ts";
import type { TrialFacts } from "./trial-facts.ts";
import {
  type FailureEffects,
  type ManualAction,
  type Measured,
  type MeasuredRow,
  type StoreOutcome,
  worstCourse,
} from "./types.ts";
import { downtimePerYear } from "./yearly.ts";

/** The runs of one policy under one failure, or under all failures that share their runs. */
export interface RunsUnderFailure {
  /** There is at least one. */
  readonly runs: readonly OutageRun[];
  /** False if it was this failure's turn, but it occurred in none of the runs, or found no target. */
  readonly didOccur: boolean;
  readonly facts: TrialFacts;
}

export interface RowWithBackends {
  readonly row: MeasuredRow;
  /** The workloads behind the row's Service. The row of anything else has none. */
  readonly workloads: readonly string[];
}

type RecoveryColumns = Pick<
  MeasuredRow,
  "rto" | "failing" | "peakFailing" | "wasDown" | "wasClosedOut" | "manualAction" | "downtimePerYear"
>;

export const NO_DATA = { store: null, rpo: null, lostWrites: null } as const;
const NO_TRAFFIC = { rto: null, failing: null, wasDown: false, manualAction: "no" } as const;

/** `untestedStores` are those for which a run without lost writes proves nothing. They then have no values. */
export function measureStores(
  { runs, didOccur, facts }: RunsUnderFailure,
  untestedStores: readonly string[] = [],
): StoreOutcome[] {
  return dataLosses(runs).map((loss): StoreOutcome => {
    const { store } = loss;
    const isKnown = didOccur && (hasLostData(loss) || !untestedStores.includes(store));
    const failedOver = runs.some(({ causes }) =>
      causes.some((cause) => cause.object === store && cause.facts?.outage === "failover"),
    );
    return {
      ...(isKnown ? loss : { ...NO_DATA, store }),
      ...(facts.caches?.includes(store) && { isCache: true }),
      ...(failedOver && { failedOver }),
    };
  });
}

/**
 * Returns a row for each Service with traffic, and for each store that no such Service represents. A Service with several
 * stores shows the first of them in `stores`. `lateSubjects` are those that are known to recover too late.
 */
export function measureRows(
  underFailure: RunsUnderFailure,
  stores: readonly StoreOutcome[],
  lateSubjects: readonly string[],
): RowWithBackends[] {
  const losses = stores.map(({ store, rpo, lostWrites, isCache, isBoundedElsewhere }) => ({
    store,
    rpo,
    lostWrites,
    ...(isCache && { isCache }),
    ...(isBoundedElsewhere && { isBoundedElsewhere }),
  }));
  const backends = backendsIn(underFailure.runs);
  const serviceRows = Array.from(backends, ([service, workloads]) => {
    const loss = losses.find(({ store }) => workloads.has(store)) ?? NO_DATA;
    const row = { of: service, ...serviceRecovery(service, underFailure, lateSubjects), ...loss };
    return { row, workloads: [...workloads] };
  });
  const served = new Set(serviceRows.flatMap(({ workloads }) => workloads));
  const storeRows = losses
    // An external store always has a row, because its callers can be down for longer than its own users.
    .filter(({ store }) => !served.has(store) || isPlacedStore(store))
    .map((loss) => {
      const row = { of: loss.store, ...storeRecovery(loss.store, underFailure, lateSubjects), ...loss };
      return { row, workloads: [] };
    });
  return [...serviceRows, ...storeRows];
}

/** Returns the row of a subject that has neither traffic nor data, such as the whole cluster. */
export function rowWithoutValues(of: string): RowWithBackends {
  return { row: { of, ...NO_TRAFFIC, ...NO_DATA }, workloads: [] };
}

/** Measures what belongs to the failure as a whole, and not to one of its `rows`. */
export function measureFailure(
  { runs, didOccur, facts }: RunsUnderFailure,
  rows: readonly MeasuredRow[],
): FailureEffects {
  const quorums = didOccur ? quorumOutcomes(runs, facts) : [];
  const noQuorum =
    facts.hasEtcd && didOccur ? worst(runs.map((run) => timeWithoutQuorum(run, facts.horizonUs))) : null;
  const manualAction = runs.some(needsHelpForQuorum)
    ? "yes"
    : worstAction(rows.map((row) => row.manualAction));
  const course = worstCourse([
    ...rows.flatMap(({ rto }) => rto?.course ?? []),
    ...quorums.map(({ lostFor }) => lostFor.course),
  ]);
  const isCutShort = rows.some(({ rto, rpo }) => rto?.course === "unknown" || rpo?.isOpen);
  const settledUs = isCutShort ? runs.reduce((last, run) => Math.max(last, settledAtUs(run, facts)), 0) : 0;
  return {
    noQuorum,
    manualAction,
    course,
    ...(settledUs > facts.horizonUs && { settlingHorizon: settledUs / SECOND }),
    quorums,
    capacity: capacityLeft(runs, facts),
  };
}

/** A row without an RTO comes last. */
export function slowerRowFirst({ rto: a }: MeasuredRow, { rto: b }: MeasuredRow): number {
  return a === null || b === null ? Number(a === null) - Number(b === null) : slowerFirst(a, b);
}

/** A store with no copy left comes first, and one without an RPO last. */
export function moreLossFirst(
  { rpo: a }: Pick<MeasuredRow, "rpo">,
  { rpo: b }: Pick<MeasuredRow, "rpo">,
): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null);
  return Number(b.censored) - Number(a.censored) || b.value - a.value;
}

/** Returns the workloads that were behind each Service in any of the runs. */
function backendsIn(runs: readonly OutageRun[]): Map<string, Set<string>> {
  const backends = new Map<string, Set<string>>();
  for (const [service, workloads] of runs.flatMap((run) => Object.entries(run.backends ?? {})))
    backends.set(service, new Set([...(backends.get(service) ?? []), ...workloads]));
  return backends;
}

function serviceRecovery(
  service: string,
  { runs, didOccur, facts }: RunsUnderFailure,
  lateSubjects: readonly string[],
): RecoveryColumns {
  if (!didOccur) return NO_TRAFFIC;
  // A Service that was down before the failure has no RTO, unless the run still shows that it recovers too late.
  const showsLateRecovery = (run: OutageRun): boolean =>
    canStillMiss(run, service, facts) &&
    lateSubjects.some((subject) => subject === service || run.backends?.[service]?.includes(subject));
  const untested = runs.filter((run) => wasDownBefore(run, service) && !showsLateRecovery(run));
  if (untested.length > 0) {
    const cause = untested.every((run) => wasClosedOut(run, service)) && { wasClosedOut: true as const };
    return { rto: null, failing: null, wasDown: true, ...cause, manualAction: "unknown" };
  }

  const times = runs.map((run) => ({ run, rto: recoveryTimeOf(run, service, facts) }));
  for (const { rto } of times) assert(rto.value >= 0, "an RTO is a number, and is not negative");
  const slowest = present(times.toSorted((a, b) => slowerFirst(a.rto, b.rto))[0], "a failure has a run");
  const downtime = downtimePerYear(runs, service);
  return {
    ...(downtime && { downtimePerYear: downtime }),
    rto: slowest.rto,
    failing: failingFractionOf(slowest.run, service, slowest.rto),
    peakFailing: times.reduce((peak, { run, rto }) => Math.max(peak, peakFailingOf(run, service, rto)), 0),
    wasDown: false,
    manualAction: runs.some(needsHelpForQuorum)
      ? "yes"
      : worstAction(times.map(({ run, rto }) => manualActionFor(run, service, rto, facts))),
  };
}

/** Only a store outside the cluster has a recovery time without a Service. */
function storeRecovery(
  store: string,
  underFailure: RunsUnderFailure,
  lateSubjects: readonly string[],
): RecoveryColumns {
  const isMeasured = underFailure.runs.some(({ failures }) =>
    failures.some(({ workload }) => workload === store),
  );
  if (!isPlacedStore(store) || !isMeasured) return NO_TRAFFIC;
  return { ...serviceRecovery(store, underFailure, lateSubjects), failing: null };
}

/** The result names the clusters whose etcd lost its quorum. If none did, it names those that outlived another. */
function timeWithoutQuorum(run: OutageRun, horizonUs: Micros): Measured {
  const { conditions = [], replication, endUs = horizonUs } = run;
  const periods = conditions.filter(isWithoutQuorum);
  const censored = periods.some(({ untilUs }) => untilUs === null);
  const downClusters = downClustersIn(run);
  // If some cluster has no quorum at the end, those that got theirs back are not named.
  const lostQuorum = (name: string): boolean =>
    periods.some(({ cluster, untilUs }) => cluster === name && (untilUs === null) === censored);
  const outlivedAnother = (name: string): boolean => downClusters.length > 0 && !downClusters.includes(name);
  const clusters = run.clusters?.filter(periods.length > 0 ? lostQuorum : outlivedAnother);
  const value = longestInOneCluster(periods, 0, endUs) / SECOND;
  return { value, censored, replication, ...(clusters?.length && { clusters }) };
}

function worstAction(actions: readonly ManualAction[]): ManualAction {
  if (actions.includes("yes")) return "yes";
  return actions.includes("unknown") ? "unknown" : "no";
}
