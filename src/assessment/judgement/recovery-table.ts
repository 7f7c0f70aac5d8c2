/** Builds the {@link RecoveryTable} of one policy from its runs and the verdicts on its objectives. */

import { assert, present } from "../../base/assert.js";
import { isWithoutQuorum } from "../../base/metrics/outage-ends.js";
import { isPlacedStore } from "../../base/metrics/subject.js";
import { groupedBy } from "../../base/units/lists.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { injectedIn, runsByFailure } from "../../experiments/statistics/failure-runs.js";
import { busiestIn, capacityLeft, longestInOneCluster, quorumOutcomes } from "../../outages/aftermath.js";
import { dataLosses, hasLostData, worst } from "../../outages/data-losses.js";
import {
  canStillMiss,
  failingFractionOf,
  manualActionFor,
  needsHelpForQuorum,
  OUTAGE_ENDS,
  type OutageRun,
  peakFailingOf,
  recoveryTimeOf,
  settledAtUs,
  slowerFirst,
  wasDownBefore,
} from "../../outages/recovery-time.js";
import { disasterResults } from "../../outages/timeline.js";
import type { FailureFacts, TrialFacts } from "../../outages/trial-facts.js";
import {
  type FailureOutcome,
  type ManualAction,
  type Measured,
  type MeasuredRow,
  REQUIREMENTS,
  type RecoveryResult,
  type RecoveryRow,
  type RecoveryTable,
  type StoreOutcome,
  worstCourse,
} from "../../outages/types.js";
import { downtimePerYear, yearlyAvailability } from "../../outages/yearly.js";
import { openMisses } from "../challenge/risk-reasons.js";
import type { PlacementFindings } from "../challenge/risks.js";
import { failureFactsByName, failuresIn, isCovered } from "./coverage.js";
import { harmsIn } from "./harms.js";
import { isMissed, isTested, type ObjectiveMeasurement, type PolicyOutcome, reasonsFor } from "./judge.js";
import { REASONS, type Reason } from "./reasons.js";
import { failsRequirement, hasRequirement, unmetRequirements } from "./required-recovery.js";
import { requirementsOf } from "./requirements.js";
import { quorumReasons, rowReasons } from "./run-reasons.js";
import { type SearchedRuns, searchOf, wasSearched } from "./searched-rows.js";
import { lateFailures } from "./untested-failures.js";

export interface RecoverySources extends TrialFacts {
  readonly runs: readonly OutageRun[];
  readonly verdicts: readonly ObjectiveMeasurement[];
  readonly placements?: PlacementFindings | undefined;
}

/** Returns null if none of the policy's runs had a failure. */
export function recoveryTable(sources: RecoverySources, policy: string): RecoveryTable | null {
  const runs = sources.runs.filter((run) => run.policy === policy);
  const { separateFailures = [] } = sources;
  const all = sources.verdicts.filter(
    (one) => one.policy === policy && one.judged !== false && !one.untested,
  );
  const byFailure = groupedBy(all, ({ failure }) => failure);
  const under = (failure: string) => [...(byFailure.get(failure) ?? []), ...(byFailure.get(undefined) ?? [])];
  const general = groupedBy(
    all.filter((one) => isTested(one) && !one.objective.under),
    ({ of, objective }) => `${objective.metric} ${of}`,
  );
  const everywhere = [...general.values()].flatMap((alike) => alike.slice(0, 1));
  const yearly = yearlyAvailability(runs, separateFailures);
  const facts = failureFactsByName(sources);
  const requirements = requirementsOf(
    sources.verdicts.map(({ objective }) => objective),
    sources,
  );
  const failures = runsByFailure(runs, separateFailures).map(({ failure, runs: own }) =>
    outcomeOf(failure, yearly?.services[0]?.of, {
      ...sources,
      runs: own,
      verdicts: under(failure).filter(isTested),
      bounded: [...everywhere, ...under(failure).filter(({ objective }) => objective.under)],
      didOccur: separateFailures.length < 2 || injectedIn(own).includes(failure),
      shared: [...quorumReasons(own), ...(all.length > 0 ? lateFailures(own, sources) : [])],
      needsQuorum: own.some(needsHelpForQuorum),
      facts: facts.get(failure),
      isCovered: isCovered(failuresIn(failure, own, facts, separateFailures), requirements),
      search: searchOf(sources, policy, failure),
    }),
  );
  if (failures.length === 0) return null;
  const shared =
    separateFailures.length < 2 ? [] : injectedIn(runs).filter((name) => !separateFailures.includes(name));
  const omitsClusterLoss = failures.some(
    (one) => one.class === "anyCluster" && yearly?.notIncluded.includes(one.failure),
  );
  // The summary explains the first failure.
  const isLast = ({ isUncovered }: FailureOutcome): number => Number(isUncovered === true);
  return {
    policy,
    failures: failures
      .map((one) => withRisks(one, sources, policy))
      .sort((a, b) => isLast(a) - isLast(b) || worseOutcomeFirst(a, b)),
    ...(shared.length > 0 && { sharedFailures: shared }),
    // A stopped experiment has not tried them all.
    ...(sources.selection && failures.length >= separateFailures.length && { selection: sources.selection }),
    ...(yearly && { yearly: { ...yearly, ...(omitsClusterLoss && { omitsClusterLoss }) } }),
  };
}

/** Returns the table whose first failure is the worst. Among equals, it is the first. */
export function worstTable(tables: readonly RecoveryTable[]): RecoveryTable | undefined {
  const firstOf = ({ failures }: RecoveryTable): FailureOutcome =>
    present(failures[0], "a table has a failure");
  return tables.toSorted((a, b) => worseOutcomeFirst(firstOf(a), firstOf(b)))[0];
}

/** The runs and the verdicts of one failure. */
interface FailureSources extends RecoverySources {
  /** The objectives that apply, with their subjects. One that the failure did not affect meets its objective. */
  readonly bounded: readonly Pick<ObjectiveMeasurement, "of" | "objective">[];
  readonly didOccur: boolean;
  readonly isCovered: boolean;
  /** The doubts that apply to every row. */
  readonly shared: readonly Reason[];
  /** Whether etcd lost its quorum and did not get it back by itself. */
  readonly needsQuorum: boolean;
  readonly facts: FailureFacts | undefined;
  readonly search: SearchedRuns | undefined;
}

/** The downtime is that of `yearlyService` under every failure, so that it adds up to its total. */
function outcomeOf(
  failure: string,
  yearlyService: string | undefined,
  sources: FailureSources,
): FailureOutcome {
  const { runs, verdicts, bounded, horizonUs, hasEtcd, didOccur, needsQuorum, facts } = sources;
  const stores = storesOf(sources);
  const quorums = didOccur ? quorumOutcomes(runs, sources) : [];
  const rows = rowsOf(sources, stores).sort(worseRowFirst);
  const first = present(rows[0], "a failure has a row");
  const [slowest = first] = rows.toSorted(
    (a, b) => slowerRowFirst(a, b) || Number(isPlacedStore(a.of)) - Number(isPlacedStore(b.of)),
  );
  const [data = NO_DATA] = stores;
  const downtime = rows.find(({ of }) => of === yearlyService)?.downtimePerYear;
  const course = worstCourse([
    ...rows.flatMap(({ rto }) => rto?.course ?? []),
    ...quorums.map(({ lostFor }) => lostFor.course),
  ]);
  const capacity = capacityLeft(runs, sources);
  const { shared } = sources;
  const doubts = sources.isCovered ? [...rows.flatMap(rowReasons), ...shared] : [];
  const { isUndecided, ...result } = resultOf(
    { verdicts, course, capacityCourse: capacity.course, doubts },
    bounded,
  );
  const undecided = isUndecided && { isUndecided };
  const settledUs = rows.some(({ rto, rpo }) => rto?.course === "unknown" || rpo?.isOpen)
    ? runs.reduce((last, run) => Math.max(last, settledAtUs(run, sources)), 0)
    : 0;
  const shown = decidingRow({ ...result, rows }) ?? slowest;
  const disaster = didOccur ? disasterResults(runs, shown, sources) : {};
  const assumed = disaster.carriedLoad?.isAssumed && ({ assumesCapacity: true } as const);
  const outcome: FailureOutcome = {
    failure,
    ...(facts?.kind && { kind: facts.kind }),
    ...(facts?.class && { class: facts.class }),
    ...(facts?.standsFor && { standsFor: facts.standsFor }),
    ...(!sources.isCovered && { isUncovered: true }),
    runs: runs.length,
    of: slowest.rto === null ? first.of : slowest.of,
    rto: slowest.rto,
    failing: slowest.failing,
    ...(slowest.peakFailing !== undefined && { peakFailing: slowest.peakFailing }),
    wasDown: rows.some(({ wasDown }) => wasDown),
    ...(!didOccur && { didNotOccur: true }),
    store: data.store,
    ...(stores[0]?.isCache && { isCache: true }),
    rpo: data.rpo,
    lostWrites: data.lostWrites,
    noQuorum: hasEtcd && didOccur ? worst(runs.map((run) => timeWithoutQuorum(run, horizonUs))) : null,
    manualAction: worstAction([needsQuorum ? "yes" : "no", ...rows.map(({ manualAction }) => manualAction)]),
    ...result,
    ...(downtime && { downtimePerYear: downtime }),
    ...undecided,
    course,
    ...(settledUs > horizonUs && { settlingHorizon: settledUs / SECOND }),
    quorums,
    stores,
    capacity,
    ...busiestIn(runs),
    ...disaster,
    ...assumed,
    rows: rows.map((row) => ({ ...row, ...(row.result === "missed" && undecided), ...(row.rto && assumed) })),
  };
  return sources.recovery && didOccur && injectedIn(runs).length > 0
    ? withRequirements(outcome, sources)
    : outcome;
}

/** A risk that belongs to no row counts against all of them. */
function withRisks(
  outcome: FailureOutcome,
  { placements, verdicts, runs, separateFailures = [] }: RecoverySources,
  policy: string,
): FailureOutcome {
  const turn = separateFailures.length > 1 ? outcome.failure : undefined;
  const misses = (placements?.risks ?? [])
    .flatMap((risk) => (risk.policy === policy ? openMisses(risk, turn, verdicts) : []))
    .filter(({ objective }) => objective !== undefined || !outcome.missed.includes(REQUIREMENTS));
  if (misses.length === 0) return outcome;
  const concerned = misses.flatMap(({ of }) => {
    const own = outcome.rows.filter(
      (row) => row.of === of || runs.some(({ backends }) => backends?.[row.of]?.includes(of)),
    );
    return own.length > 0 ? own : outcome.rows;
  });
  return {
    ...outcome,
    atRisk: true,
    rows: outcome.rows.map((row) => (concerned.includes(row) ? { ...row, atRisk: true } : row)),
  };
}

/** A harm that belongs to no row, such as a Pending pod, counts against all of them. */
function withRequirements(measured: FailureOutcome, sources: FailureSources): FailureOutcome {
  const { runs, verdicts, recovery, failures = [] } = sources;
  const injected = injectedIn(runs);
  const occurred = failures.flatMap(({ name, classified }) => (injected.includes(name) && classified) || []);
  const outcome = { failure: measured.failure, occurred, verdicts, harms: harmsIn(runs, measured, sources) };
  if (!hasRequirement(outcome, recovery)) return measured;
  const reasons = unmetRequirements(outcome, { objectives: [], recovery }).filter(failsRequirement);
  const unmet = reasons.map(({ of }) => of);
  const isOpen = reasons.every(({ kind }) => kind === "openRequirement");
  const isGeneral = unmet.some((of) => !measured.rows.some((row) => row.of === of));
  const marked = <Row extends RecoveryRow>(row: Row, misses: boolean): Row => ({
    ...row,
    result: misses ? "missed" : row.result === "none" ? "met" : row.result,
    missed: misses && row.missed.length === 0 ? [REQUIREMENTS] : row.missed,
    bounded: [...row.bounded, REQUIREMENTS],
    ...(misses && { isUndecided: (isOpen && (row.result !== "missed" || row.isUndecided)) || undefined }),
  });
  const rows = measured.rows.map((row) => marked(row, isGeneral || unmet.includes(row.of)));
  return { ...marked(measured, unmet.length > 0), rows: rows.sort(worseRowFirst) };
}

/** Returns the slowest Service whose RTO objective decides the result of a failure, if there is one. */
export function decidingRow({
  result,
  rows,
}: Pick<FailureOutcome, "result" | "rows">): RecoveryRow | undefined {
  const isDeciding = ({ rto, missed, bounded }: RecoveryRow): boolean =>
    rto !== null && (result === "met" ? bounded : missed).includes("rto");
  return rows.filter(isDeciding).sort(slowerRowFirst)[0];
}

function storesOf({ runs, verdicts, bounded, didOccur, facts, caches }: FailureSources): StoreOutcome[] {
  const stores = dataLosses(runs).map((loss): StoreOutcome => {
    const { store } = loss;
    const isKnown = didOccur && (hasLostData(loss) || !facts?.untestedStores.includes(store));
    const isOwn = ({ of, objective }: (typeof bounded)[number]): boolean =>
      of === store && DATA_METRICS.includes(objective.metric);
    const misses = verdicts.filter(isOwn).some(isMissed);
    const failedOver = runs.some(({ causes = [] }) =>
      causes.some((cause) => cause.object === store && cause.facts?.outage === "failover"),
    );
    return {
      ...(isKnown ? loss : { ...NO_DATA, store }),
      ...(caches?.includes(store) && { isCache: true }),
      ...(failedOver && { failedOver }),
      ...(bounded.some(isOwn) && { objective: misses ? "missed" : "met" }),
    };
  });
  return stores.sort(importantStoreFirst);
}

export function importantStoreFirst(a: StoreOutcome, b: StoreOutcome): number {
  const rank = ({ objective, isCache }: StoreOutcome): number =>
    ["missed", "met", "none", "cache"].indexOf(objective ?? (isCache ? "cache" : "none"));
  return rank(a) - rank(b) || moreLossFirst(a, b);
}

function rowsOf(sources: FailureSources, stores: readonly StoreOutcome[]): RecoveryRow[] {
  const losses = stores.map(({ store, rpo, lostWrites, isCache }) => ({
    store,
    rpo,
    lostWrites,
    ...(isCache && { isCache }),
  }));
  const { runs, verdicts } = sources;
  const backends = new Map<string, Set<string>>();
  for (const [service, workloads] of runs.flatMap((run) => Object.entries(run.backends ?? {})))
    backends.set(service, new Set([...(backends.get(service) ?? []), ...workloads]));
  const served = new Set([...backends.values()].flatMap((workloads) => [...workloads]));
  const rows = [
    ...Array.from(backends, ([of, workloads]) => {
      const loss = losses.find(({ store }) => workloads.has(store));
      return judged({ of, ...serviceRecovery(of, sources), ...(loss ?? NO_DATA) }, [...workloads], sources);
    }),
    ...losses
      // The callers of an external service can be down for longer than its own users.
      .filter(({ store }) => !served.has(store) || isPlacedStore(store))
      .map((loss) => judged({ of: loss.store, ...storeRecovery(loss.store, sources), ...loss }, [], sources)),
  ];
  // An objective can be about something that has no row yet, such as the whole cluster.
  const others = new Set(verdicts.flatMap(({ of, met }) => (met || served.has(of) ? [] : of)));
  for (const { of } of rows) others.delete(of);
  if (rows.length + others.size === 0) others.add("cluster");
  return [...rows, ...Array.from(others, (of) => judged({ of, ...NO_TRAFFIC, ...NO_DATA }, [], sources))];
}

const NO_DATA = { store: null, rpo: null, lostWrites: null } as const;
const NO_TRAFFIC = { rto: null, failing: null, wasDown: false, manualAction: "no" } as const;

function storeRecovery(of: string, sources: FailureSources): ReturnType<typeof serviceRecovery> {
  const isMeasured = sources.runs.some(({ failures }) => failures.some(({ workload }) => workload === of));
  return isPlacedStore(of) && isMeasured ? { ...serviceRecovery(of, sources), failing: null } : NO_TRAFFIC;
}

function serviceRecovery(
  of: string,
  sources: FailureSources,
): Pick<RecoveryRow, "rto" | "failing" | "peakFailing" | "wasDown" | "manualAction" | "downtimePerYear"> {
  const { runs, didOccur, needsQuorum } = sources;
  if (!didOccur) return NO_TRAFFIC;
  const misses = ({ backends }: OutageRun): boolean =>
    sources.verdicts.some(
      (one) => one.objective.metric === "rto" && isMissed(one) && backends?.[of]?.includes(one.of),
    );
  if (runs.some((run) => wasDownBefore(run, of) && !(canStillMiss(run, of, sources) && misses(run))))
    return { rto: null, failing: null, wasDown: true, manualAction: "unknown" };
  const times = runs.map((run) => ({ run, rto: recoveryTimeOf(run, of, sources) }));
  for (const { rto } of times) assert(rto.value >= 0, "an RTO is a number, and is not negative");
  const slowest = present(times.toSorted((a, b) => slowerFirst(a.rto, b.rto))[0], "a failure has a run");
  const downtime = downtimePerYear(runs, of);
  return {
    ...(downtime && { downtimePerYear: downtime }),
    rto: slowest.rto,
    failing: failingFractionOf(slowest.run, of, slowest.rto),
    peakFailing: times.reduce((peak, { run, rto }) => Math.max(peak, peakFailingOf(run, of, rto)), 0),
    wasDown: false,
    manualAction: needsQuorum
      ? "yes"
      : worstAction(times.map(({ run, rto }) => manualActionFor(run, of, rto, sources))),
  };
}

/** It names the clusters that lost their quorum. If none did, it names those that outlived another. */
function timeWithoutQuorum(run: OutageRun, horizonUs: Micros): Measured {
  const { conditions = [], replication, endUs = horizonUs, failures, unfelt = [] } = run;
  const rows = conditions.filter(isWithoutQuorum);
  const censored = rows.some(({ untilUs }) => untilUs === null);
  const lost = [...failures, ...unfelt].flatMap(({ lostClusters = [] }) => lostClusters);
  const clusters = run.clusters?.filter((name) =>
    rows.length > 0
      ? rows.some(({ cluster, untilUs }) => cluster === name && (untilUs === null) === censored)
      : lost.length > 0 && !lost.includes(name),
  );
  const value = longestInOneCluster(rows, 0, endUs) / SECOND;
  return { value, censored, replication, ...(clusters?.length && { clusters }) };
}

/** Adds the result of the objectives on the row's subject and on the workloads behind it. */
function judged(
  row: MeasuredRow,
  workloads: readonly string[],
  { verdicts, bounded, didOccur, shared, isCovered, search, recovery }: FailureSources,
): RecoveryRow {
  const isOwn = ({ of }: Pick<ObjectiveMeasurement, "of">): boolean =>
    of === row.of || workloads.includes(of);
  const measured: MeasuredRow = { ...row, ...(!didOccur && { didNotOccur: true }) };
  const doubts = isCovered ? [...rowReasons(measured), ...shared] : [];
  // Whether a longer run could decide depends on the course of the whole failure.
  const { isUndecided: _, ...result } = resultOf(
    { verdicts: verdicts.filter(isOwn), doubts },
    bounded.filter(isOwn),
  );
  const isSearched = didOccur && wasSearched(search, bounded.filter(isOwn), verdicts, recovery !== undefined);
  return {
    ...measured,
    ...result,
    ...(!isCovered && { isUncovered: true }),
    ...(isSearched && { isSearched }),
  };
}

const COLUMN_VALUES = { missed: "missed", undecided: "missed", untested: "warn", warn: "warn" } as const;

/** The column covers what the table shows, and warns even without objectives. The verdict covers the rest too. */
function resultOf(
  outcome: PolicyOutcome,
  applying: FailureSources["bounded"],
): Pick<RecoveryRow, "result" | "missed" | "bounded" | "isUndecided"> {
  const metricsOf = (some: typeof applying): string[] => [
    ...new Set(some.map(({ objective }) => objective.metric)),
  ];
  const [bounded, missed] = [metricsOf(applying), metricsOf(outcome.verdicts.filter(isMissed))];
  const [first] = reasonsFor(outcome, { objectives: [] });
  if (first === undefined) return { result: bounded.length > 0 ? "met" : "none", missed, bounded };
  const { result } = REASONS[first.kind];
  return {
    result: COLUMN_VALUES[result],
    missed,
    bounded,
    ...(result === "undecided" && { isUndecided: true }),
  };
}

function worstAction(actions: readonly ManualAction[]): ManualAction {
  return actions.includes("yes") ? "yes" : actions.includes("unknown") ? "unknown" : "no";
}

const RESULT_RANKS: Readonly<Record<RecoveryResult, number>> = { missed: 2, warn: 1, met: 0, none: 0 };

/** Orders by the result, then by what ended the outage, then by the data lost, and then by the recovery time. */
function worseRowFirst(a: RecoveryRow, b: RecoveryRow): number {
  const endRank = ({ rto }: RecoveryRow): number => OUTAGE_ENDS.indexOf(rto?.end ?? "automatic");
  return (
    RESULT_RANKS[b.result] - RESULT_RANKS[a.result] ||
    b.missed.length - a.missed.length ||
    Number(b.atRisk === true) - Number(a.atRisk === true) ||
    endRank(b) - endRank(a) ||
    Number(hasLostData(b)) - Number(hasLostData(a)) ||
    slowerRowFirst(a, b) ||
    moreLossFirst(a, b)
  );
}

function worseOutcomeFirst(a: FailureOutcome, b: FailureOutcome): number {
  return worseRowFirst(a, b) || (b.noQuorum?.value ?? 0) - (a.noQuorum?.value ?? 0);
}

export function slowerRowFirst({ rto: a }: RecoveryRow, { rto: b }: RecoveryRow): number {
  return a === null || b === null ? Number(a === null) - Number(b === null) : slowerFirst(a, b);
}

export function moreLossFirst(
  { rpo: a }: Pick<RecoveryRow, "rpo">,
  { rpo: b }: Pick<RecoveryRow, "rpo">,
): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null);
  return Number(b.censored) - Number(a.censored) || b.value - a.value;
}
