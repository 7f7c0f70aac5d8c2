/** Builds the {@link RecoveryTable} of one policy from its runs and the verdicts on its objectives. */

import { present } from "../base/assert.js";
import { worseFirst } from "../base/metrics/run-values.js";
import { groupedBy } from "../base/units/lists.js";
import { type Micros, SECOND } from "../base/units/time.js";
import type { Verdict } from "../experiments/runner/objectives.js";
import { DATA_METRICS } from "../experiments/runner/objectives.js";
import { injectedIn, runsByFailure } from "../experiments/statistics/failure-runs.js";
import { capacityLeft, longestInOneCluster, quorumOutcomes } from "./aftermath.js";
import {
  endsWithoutQuorum,
  failingFractionOf,
  isWithoutQuorum,
  manualActionFor,
  needsHelpForQuorum,
  OUTAGE_ENDS,
  type OutageRun,
  recoveryTimeOf,
  settledAtUs,
  slowerFirst,
  wasDownBefore,
} from "./recovery-time.js";
import { disasterResults } from "./timeline.js";
import type { FailureFacts, TrialFacts } from "./trial-facts.js";
import {
  type Course,
  type FailureOutcome,
  type ManualAction,
  type Measured,
  type RecoveryResult,
  type RecoveryRow,
  type RecoveryTable,
  type StoreOutcome,
  worstCourse,
} from "./types.js";
import { downtimePerYear, yearlyAvailability } from "./yearly.js";

type RowVerdict = Omit<Verdict, "mean" | "detail">;

export interface RecoverySources extends TrialFacts {
  readonly runs: readonly OutageRun[];
  readonly verdicts: readonly RowVerdict[];
}

/** Returns null if none of the policy's runs had a failure. */
export function recoveryTable(sources: RecoverySources, policy: string): RecoveryTable | null {
  const runs = sources.runs.filter((run) => run.policy === policy);
  const { separateFailures = [] } = sources;
  const all = sources.verdicts.filter(
    (one) => one.policy === policy && one.judged !== false && !one.untested,
  );
  const isTested = ({ runs, met }: RowVerdict): boolean => runs > 0 || !met;
  const byFailure = groupedBy(all, ({ failure }) => failure);
  const under = (failure: string) => [...(byFailure.get(failure) ?? []), ...(byFailure.get(undefined) ?? [])];
  const general = groupedBy(
    all.filter((one) => isTested(one) && !one.objective.under),
    ({ of, objective }) => `${objective.metric} ${of}`,
  );
  const everywhere = [...general.values()].flatMap((alike) => alike.slice(0, 1));
  const yearly = yearlyAvailability(runs, separateFailures);
  const failures = runsByFailure(runs, separateFailures).map(({ failure, runs: own }) =>
    outcomeOf(failure, yearly?.services[0]?.of, {
      ...sources,
      runs: own,
      verdicts: under(failure).filter(isTested),
      bounded: [...everywhere, ...under(failure).filter(({ objective }) => objective.under)],
      didOccur: separateFailures.length < 2 || injectedIn(own).includes(failure),
      needsQuorum: own.some(needsHelpForQuorum),
      facts: sources.failures?.find(({ name }) => name === failure),
    }),
  );
  if (failures.length === 0) return null;
  const shared =
    separateFailures.length < 2 ? [] : injectedIn(runs).filter((name) => !separateFailures.includes(name));
  const omitsClusterLoss = failures.some(
    (one) => one.class === "anyCluster" && yearly?.notIncluded.includes(one.failure),
  );
  return {
    policy,
    failures: failures.sort(worseOutcomeFirst),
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

/** Whether the row lost a whole write or, if their rate is unknown, any time of writes. A cache never has. */
export function hasLostData({
  rpo,
  lostWrites,
  isCache,
}: Pick<RecoveryRow, "rpo" | "lostWrites" | "isCache">): boolean {
  return (
    !isCache &&
    rpo !== null &&
    (rpo.censored || (lostWrites === null ? rpo.value > 0 : lostWrites.value >= 0.5))
  );
}

/** Whether objectives are not met, but only because the runs ended within their RTO, and a recovery may still come. */
export function isUndecided(
  verdicts: readonly Pick<Verdict, "objective" | "met" | "worst">[],
  course: Course | undefined,
): boolean {
  const missed = verdicts.filter(({ met }) => !met);
  return (
    course === "unknown" &&
    missed.length > 0 &&
    missed.every(
      ({ objective: { metric, atMost = 0 }, worst }) =>
        metric === "rto" && worst?.censored && worst.value <= atMost,
    )
  );
}

/** The runs and the verdicts of one failure. */
interface FailureSources extends RecoverySources {
  /** The objectives that apply, with their subjects. One that the failure did not affect meets its objective. */
  readonly bounded: readonly Pick<RowVerdict, "of" | "objective">[];
  readonly didOccur: boolean;
  /** Whether etcd lost its quorum and did not get it back by itself. */
  readonly needsQuorum: boolean;
  readonly facts: FailureFacts | undefined;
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
  const [slowest = first] = rows.toSorted(slowerRowFirst);
  const [data = NO_DATA] = stores;
  const downtime = rows.find(({ of }) => of === yearlyService)?.downtimePerYear;
  const course = worstCourse([
    ...rows.flatMap(({ rto }) => rto?.course ?? []),
    ...quorums.map(({ lostFor }) => lostFor.course),
  ]);
  const undecided = isUndecided(verdicts, course) && ({ isUndecided: true } as const);
  const settledUs = rows.some(({ rto }) => rto?.course === "unknown")
    ? runs.reduce((last, run) => Math.max(last, settledAtUs(run, sources)), 0)
    : 0;
  const result = resultOf(verdicts, first.result === "warn", bounded);
  const shown = decidingRow({ ...result, rows }) ?? slowest;
  const disaster = didOccur ? disasterResults(runs, shown, sources) : {};
  const assumed = disaster.carriedLoad?.isAssumed && ({ assumesCapacity: true } as const);
  return {
    failure,
    ...(facts?.kind && { kind: facts.kind }),
    ...(facts?.class && { class: facts.class }),
    ...(facts?.standsFor && { standsFor: facts.standsFor }),
    runs: runs.length,
    of: slowest.rto === null ? first.of : slowest.of,
    rto: slowest.rto,
    failing: slowest.failing,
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
    capacity: capacityLeft(runs, sources),
    ...disaster,
    ...assumed,
    rows: rows.map((row) => ({ ...row, ...(row.result === "missed" && undecided), ...(row.rto && assumed) })),
  };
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
    const isTested = didOccur && (hasLostData(loss) || !facts?.untestedStores.includes(store));
    const isOwn = ({ of, objective }: (typeof bounded)[number]): boolean =>
      of === store && DATA_METRICS.includes(objective.metric);
    const isMissed = verdicts.some((one) => isOwn(one) && !one.met);
    const failedOver = runs.some(({ causes = [] }) =>
      causes.some((cause) => cause.object === store && cause.facts?.outage === "failover"),
    );
    return {
      ...(isTested ? loss : { ...NO_DATA, store }),
      ...(caches?.includes(store) && { isCache: true }),
      ...(failedOver && { failedOver }),
      ...(bounded.some(isOwn) && { objective: isMissed ? "missed" : "met" }),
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
      .filter(({ store }) => !served.has(store))
      .map((loss) => judged({ of: loss.store, ...NO_TRAFFIC, ...loss }, [], sources)),
  ];
  // An objective can be about something that has no row yet, such as the whole cluster.
  const others = new Set(verdicts.flatMap(({ of, met }) => (met || served.has(of) ? [] : of)));
  for (const { of } of rows) others.delete(of);
  if (rows.length + others.size === 0) others.add("cluster");
  return [...rows, ...Array.from(others, (of) => judged({ of, ...NO_TRAFFIC, ...NO_DATA }, [], sources))];
}

const NO_DATA = { store: null, rpo: null, lostWrites: null } as const;
const NO_TRAFFIC = { rto: null, failing: null, wasDown: false, manualAction: "no" } as const;

function serviceRecovery(
  of: string,
  sources: FailureSources,
): Pick<RecoveryRow, "rto" | "failing" | "wasDown" | "manualAction" | "downtimePerYear"> {
  const { runs, didOccur, needsQuorum } = sources;
  if (!didOccur) return NO_TRAFFIC;
  if (runs.some((run) => wasDownBefore(run, of)))
    return { rto: null, failing: null, wasDown: true, manualAction: "unknown" };
  const times = runs.map((run) => ({ run, rto: recoveryTimeOf(run, of, sources) }));
  const [slowest] = times.toSorted((a, b) => slowerFirst(a.rto, b.rto));
  const downtime = downtimePerYear(runs, of);
  return {
    ...(downtime && { downtimePerYear: downtime }),
    rto: slowest?.rto ?? null,
    failing: slowest === undefined ? null : failingFractionOf(slowest.run, of, slowest.rto),
    wasDown: false,
    manualAction: needsQuorum
      ? "yes"
      : worstAction(times.map(({ run, rto }) => manualActionFor(run, of, rto, sources))),
  };
}

/** A store that never accepted a write has no values. */
function dataLosses(runs: readonly OutageRun[]): StoreOutcome[] {
  const values = runs.flatMap(({ replication, metrics }) => {
    const stores = new Set(metrics.flatMap(({ metric, of }) => (DATA_METRICS.includes(metric) ? of : [])));
    return metrics.filter(({ of }) => stores.has(of)).map((one) => ({ ...one, replication }));
  });
  return Array.from(
    groupedBy(values, ({ of }) => of),
    ([store, own]) => {
      const worstOf = (name: string): Measured | null =>
        worst(
          own
            .filter(({ metric, untouched }) => metric === name && untouched !== true)
            .map(({ value, censored = false, replication }) => ({ value, censored, replication })),
        );
      const [singleCopy, strandedWrites] = [worstOf("singleCopy"), worstOf("writesStranded")];
      const bounded = (loss: Measured | null): Measured | null =>
        loss && strandedWrites?.value ? { ...loss, isUpperBound: true } : loss;
      const rpo = bounded(worstOf("rpo"));
      const clusters = clustersWithLoss(
        runs.find(({ replication }) => replication === rpo?.replication),
        store,
      );
      return {
        store,
        rpo: rpo && clusters.length > 0 ? { ...rpo, clusters } : rpo,
        lostWrites: bounded(worstOf("writesLost")),
        ...(singleCopy !== null && singleCopy.value > 0 && { singleCopy }),
        ...(strandedWrites !== null && strandedWrites.value > 0 && { strandedWrites }),
      };
    },
  );
}

/** Each cluster has an etcd of its own. Returns those in which the store lost data. */
export function clustersWithLoss(run: Pick<OutageRun, "conditions"> | undefined, store: string): string[] {
  const rows = run?.conditions?.filter(({ of, condition }) => condition === "dataLost" && of === store) ?? [];
  return [...new Set(rows.flatMap(({ cluster }) => cluster ?? []))];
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
  row: Omit<RecoveryRow, "result" | "missed" | "bounded">,
  workloads: readonly string[],
  { verdicts, bounded, didOccur, runs }: FailureSources,
): RecoveryRow {
  const own = verdicts.filter(({ of }) => of === row.of || workloads.includes(of));
  const isLossAccepted = own.some(
    ({ of, objective }) => of === row.store && DATA_METRICS.includes(objective.metric),
  );
  const hasNoQuorum = runs.some(endsWithoutQuorum);
  const isStuck = hasNoQuorum || row.rto?.end === "repair" || row.rto?.end === "none";
  const isUntested = !didOccur || row.wasDown || (row.store !== null && row.rpo === null && !row.isCache);
  const warns = isUntested || isStuck || (hasLostData(row) && !isLossAccepted);
  const applying = bounded.filter(({ of }) => of === row.of || workloads.includes(of));
  return { ...row, ...(!didOccur && { didNotOccur: true }), ...resultOf(own, warns, applying) };
}

function resultOf(
  verdicts: readonly RowVerdict[],
  warns: boolean,
  applying: FailureSources["bounded"],
): Pick<RecoveryRow, "result" | "missed" | "bounded"> {
  const bounded = [...new Set(applying.map(({ objective }) => objective.metric))];
  const missed = [...new Set(verdicts.filter(({ met }) => !met).map(({ objective }) => objective.metric))];
  if (missed.length > 0) return { result: "missed", missed, bounded };
  if (warns || verdicts.some(({ missedRuns }) => missedRuns > 0)) return { result: "warn", missed, bounded };
  return { result: bounded.length > 0 ? "met" : "none", missed, bounded };
}

function worst(values: readonly Measured[]): Measured | null {
  return values.toSorted(worseFirst("lower"))[0] ?? null;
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
