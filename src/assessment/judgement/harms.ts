/**
 * Finds the harms that `spec.requirements` can forbid, such as a Service that stays down or a pod that stays Pending.
 *
 * A requirement has no time limit, but a run has one. Each harm therefore says whether the cluster had settled when the harm
 * was seen. This module lists every harm, and required-recovery.ts decides which of them are allowed. The harms of several
 * runs can be concatenated.
 *
 * For example, a failure at 100 seconds needs 400 seconds to settle, and a lost pod has no replacement when the failure is
 * repaired. If the repair comes at 500 seconds, that is a lasting `unreplaced` harm. At 499 seconds the harm is open, because
 * the replacement could still have come.
 */

import { assert, present } from "../../base/assert.ts";
import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { CauseName, ConditionRow } from "../../base/metrics/conditions.ts";
import { isDown } from "../../base/metrics/down.ts";
import { recoveryIn } from "../../base/metrics/outage-ends.ts";
import { fittingFraction, type RemainingCapacity } from "../../base/metrics/remaining-capacity.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { SECOND } from "../../base/units/time.ts";
import { OUTAGE_KINDS } from "../../cluster/model/requirements.ts";
import { injectedIn } from "../../experiments/statistics/failure-runs.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { capacityLeft, quorumOutcomes } from "../../outages/aftermath.ts";
import { loadedClustersIn, lostClustersIn, staysLeaderless } from "../../outages/lost-clusters.ts";
import { type OutageRun, recoveryTimeOf, settledAtUs } from "../../outages/recovery-time.ts";
import type { LastingOutage } from "../../outages/survivals.ts";
import type { RequiredRecovery, TrialFacts } from "../../outages/trial-facts.ts";
import {
  type MeasuredFailure,
  type MeasuredRow,
  type RecoveryTime,
  type RepairOutlook,
  repairOutlookOf,
  type StoreOutcome,
} from "../../outages/types.ts";
import { failuresOf } from "../../simplifications/shared/run-queries.ts";
import { followsLateRandomFailure } from "./untested-failures.ts";

/** The kinds of harm, with the fields that each adds. */
interface HarmDetails extends Record<LastingOutage["kind"], RepairOutlook> {
  pending: {
    readonly pods: number;
    /** The pods as `namespace/name`. A run records them only if some pods may stay Pending. */
    readonly names?: readonly string[];
    /** Set if the failure has moved no load to the pods' cluster. */
    readonly isIdle?: true;
    /** Set if the pods lower the measured capacity. */
    readonly isCounted?: true;
  };
  /** Lost pods got no replacement. `isLasting` is set if they had the time to get one. */
  unreplaced: { readonly pods: number; readonly cause: CauseName | null; readonly isLasting: boolean };
  /** A part of the control plane has no leader at the end. */
  leaderless: { readonly cause: CauseName | null };
  /**
   * The fraction of the load that fits after a loss. It is listed whenever it was measured, even if it is 1. `sites` are
   * those of `capacityWithout` that it tests.
   */
  capacity: { readonly fraction: number; readonly sites?: readonly string[] };
  /** How the capacity changed after the failure, if no load model simulates what too few pods can serve. */
  growth: { readonly steps: readonly CapacityStep[] };
}

/** From this many seconds after the failure, this fraction of the load fits. */
export interface CapacityStep {
  readonly seconds: number;
  readonly fraction: number;
}

/** It is plain data, which results and shards store. */
export type JudgedHarm<Kind extends keyof HarmDetails = keyof HarmDetails> = {
  [EachKind in Kind]: {
    readonly kind: EachKind;
    readonly of: string;
    readonly cluster?: string;
    /** The number of a run that shows it. */
    readonly replication?: number;
    /** Set if the run ended, or the repair came, before the cluster had settled. */
    readonly isOpen?: true;
    /** Set if it is open only because a random failure fell near the end, as one can with any horizon. */
    readonly isLate?: true;
    /** Set if the harm was there at a repair, and not at the end of the run. */
    readonly atRepair?: true;
  } & HarmDetails[EachKind];
}[Kind];

/** `runs` are those of one policy under one failure. `measured` is undefined if nothing failed. */
export function harmsIn(
  runs: readonly OutageRun[],
  measured: MeasuredFailure | undefined,
  facts: TrialFacts,
): JudgedHarm[] {
  const { recovery } = facts;
  if (recovery === undefined || measured?.didNotOccur) return [];
  if (measured === undefined)
    return runs.flatMap((run) => [...pendingPods(run, facts, () => false), ...downAnyway(run, facts)]);

  const { stores, rows } = measured;
  const survivors = runs.map(survivorsOf);
  const sites = sitesTestedIn(runs, recovery);
  return [
    ...stores.flatMap(lostCopies),
    ...lastingQuorumLosses(survivors, runs, facts),
    ...rows.flatMap((row) => lastingServiceOutages(row, runs, facts)),
    ...rows.filter(({ wasDown }) => wasDown).map(({ of }): JudgedHarm => ({ kind: "down", of })),
    ...runs.flatMap((run) => downAnyway(run, facts)),
    ...survivors.flatMap((survivor) => clusterHarms(survivor, sites, facts)).sort(leastCapacityFirst),
    ...runs.flatMap(capacityGrowth),
  ];
}

export function isOutage(harm: JudgedHarm): harm is JudgedHarm<LastingOutage["kind"]> {
  return OUTAGE_KINDS.some((kind) => kind === harm.kind);
}

/** What a run shows of the clusters that it has not lost. Nothing is required of a lost cluster. */
interface SurvivingClusters {
  /** The run, without the conditions of its lost clusters. */
  readonly run: OutageRun & { readonly conditions: readonly ConditionRow[] };
  readonly conditionsAtRepair: readonly ConditionRow[];
  readonly hasLostCluster: boolean;
}

function survivorsOf(run: OutageRun): SurvivingClusters {
  const lostClusters = lostClustersIn(run);
  const isOfSurvivor = ({ cluster = "" }: ConditionRow): boolean => !lostClusters.includes(cluster);
  return {
    run: { ...run, conditions: run.conditions?.filter(isOfSurvivor) ?? [] },
    conditionsAtRepair: run.facts.atRepair?.filter(isOfSurvivor) ?? [],
    hasLostCluster: lostClusters.length > 0,
  };
}

/** Returns the sites of `capacityWithout` that a failure in the runs has taken. */
function sitesTestedIn(runs: readonly OutageRun[], { capacities }: RequiredRecovery): string[] {
  const injected = injectedIn(runs);
  return capacities.filter(({ failure }) => injected.includes(failure)).flatMap(({ site }) => site || []);
}

/** The RPO is censored if no copy of the data is left. */
function lostCopies({ store, rpo }: StoreOutcome): JudgedHarm[] {
  return rpo?.censored ? [{ kind: "data", of: store, replication: rpo.replication }] : [];
}

function lastingQuorumLosses(
  survivors: readonly SurvivingClusters[],
  runs: readonly OutageRun[],
  facts: TrialFacts,
): JudgedHarm[] {
  const survivorRuns = survivors.map(({ run }) => run);
  const groups = hasRandomFailure(facts)
    ? survivorRuns.flatMap((run) => [[run], [withEndedOutagesOnly(run)]])
    : [survivorRuns];
  return groups
    .flatMap((group) => quorumOutcomes(group, facts))
    .flatMap(({ of, lostFor }) => unlessRecovered({ kind: "quorum", of }, lostFor, runs, facts));
}

function lastingServiceOutages(
  { of, rto }: MeasuredRow,
  runs: readonly OutageRun[],
  facts: TrialFacts,
): JudgedHarm[] {
  if (!rto) return [];
  const times =
    hasRandomFailure(facts) && rto.course === "unknown"
      ? runs
          .flatMap((run) => [run, withEndedOutagesOnly(run, of)])
          .map((run) => recoveryTimeOf(run, of, facts))
      : [rto];
  return times.flatMap((time) => unlessRecovered({ kind: "service", of }, time, runs, facts));
}

/**
 * A random failure can fall just before the end of a run. Its open outage then ranks as the worst, and must not hide an
 * outage that lasted until a repair. Each run is therefore measured by itself, and again without its open outages.
 */
function hasRandomFailure({ failures = [] }: TrialFacts): boolean {
  return failures.some(({ isRandom }) => isRandom);
}

/** Drops the conditions that last at the end, and the failures from which `service` had not recovered by then. */
function withEndedOutagesOnly(run: OutageRun, service?: string): OutageRun {
  const failures = run.failures.filter((row) => service === undefined || !recoveryIn(row, service).censored);
  return { ...run, failures, conditions: run.conditions?.filter(({ untilUs }) => untilUs !== null) ?? [] };
}

function unlessRecovered(
  outage: LastingOutage,
  time: RecoveryTime,
  runs: readonly OutageRun[],
  facts: TrialFacts,
): JudgedHarm[] {
  const { replication, course } = time;
  if (course === "recovers") return [];
  const harm = { ...outage, replication, ...repairOutlookOf(time) };
  const shortRun = course === "unknown" && runs.find((run) => run.replication === replication);
  return [shortRun ? asOpen(harm, shortRun, facts) : harm];
}

function asOpen(harm: JudgedHarm, run: OutageRun, facts: TrialFacts): JudgedHarm {
  return { ...harm, isOpen: true, ...(followsLateRandomFailure(harm.of, run, facts) && { isLate: true }) };
}

/** Finds the Services that went down and still fail at the end, although no failure is to blame. */
function downAnyway(run: OutageRun, facts: TrialFacts): JudgedHarm[] {
  return (run.conditions ?? []).flatMap(({ condition, of, amount: failingFraction }): JudgedHarm[] => {
    // A censored RTO means that a failure is to blame.
    if (condition !== "unanswered" || recoveryTimeOf(run, of, facts).censored) return [];
    const lastOutage = run.outages.find((outage) => outage.of === of && outage.ongoing);
    return isDown(lastOutage?.minShare ?? 1 - failingFraction) ? [{ kind: "down", of }] : [];
  });
}

/** Finds what is wrong with the capacity, the control plane and the pods, at each repair and at the end of the run. */
function clusterHarms(
  { run, conditionsAtRepair, hasLostCluster }: SurvivingClusters,
  sites: readonly string[],
  facts: TrialFacts,
): JudgedHarm[] {
  const isIdle = (cluster: string): boolean => !hasLostCluster && !loadedClustersIn(run).includes(cluster);
  const harms = [
    ...remainingCapacities(run, sites),
    ...run.conditions
      .filter(staysLeaderless)
      .map((row): JudgedHarm => ({ kind: "leaderless", ...whereSeen(row, run), cause: row.cause })),
    ...pendingPods({ ...run, conditions: [...run.conditions, ...conditionsAtRepair] }, facts, isIdle),
    // The pods of a lost cluster are never replaced. The Services show whether the other clusters make up for them.
    ...(hasLostCluster ? [] : [...unreplacedAtEnd(run, facts), ...unreplacedAtRepair(run, facts)]),
  ];
  const endedTooEarly = !run.isSettled && (run.endUs ?? facts.horizonUs) < settledAtUs(run, facts);
  return harms.map((harm) => (endedTooEarly && !harm.atRepair ? asOpen(harm, run, facts) : harm));
}

function leastCapacityFirst(a: JudgedHarm, b: JudgedHarm): number {
  const fractionOf = (harm: JudgedHarm): number => (harm.kind === "capacity" ? harm.fraction : 1);
  return fractionOf(a) - fractionOf(b);
}

/** Of the rows that become harms, only those that were recorded at a repair have an end. */
function whereSeen({ of, cluster, untilUs }: ConditionRow, { replication }: OutageRun) {
  return {
    of,
    ...(cluster !== undefined && { cluster }),
    replication,
    ...(untilUs !== null && { atRepair: true as const }),
  };
}

function pendingPods(run: OutageRun, facts: TrialFacts, isIdle: (cluster: string) => boolean): JudgedHarm[] {
  return (run.conditions ?? [])
    .filter(({ condition, of }) => condition === "unscheduled" && !isBatchWork(of, facts))
    .map((row) => ({
      kind: "pending",
      ...whereSeen(row, run),
      pods: row.amount,
      ...(row.facts?.podNames && { names: row.facts.podNames }),
      ...(row.cluster !== undefined && isIdle(row.cluster) && { isIdle: true }),
      ...(lowersCapacity(row, run) && { isCounted: true }),
    }));
}

/** The pods of work that ends may always be Pending, because they get a node when other such pods finish. */
function isBatchWork(workload: string, { recovery }: TrialFacts): boolean {
  if (["arrival", "cronjob"].includes(parseSubject(workload).kind)) return true;
  return workloadKindOfSubject(workload)?.controller === "Job" && !recovery?.endlessJobs.includes(workload);
}

/** Whether the Pending pods of the row are part of the capacity that was measured for a loss in effect at that time. */
function lowersCapacity({ of, cluster = "", untilUs }: ConditionRow, run: OutageRun): boolean {
  const seenUs = untilUs ?? Infinity;
  return lossesIn(run).some(
    ({ atUs, repairedUs = Infinity, counted, fits }) =>
      atUs <= seenUs &&
      seenUs <= repairedUs &&
      counted?.includes(of) &&
      (fits.at(-1)?.clusters?.includes(cluster) ?? true),
  );
}

/**
 * A lost pod that gets no replacement leaves no Pending pod, so it needs a harm of its own. That is normal for a StatefulSet,
 * which waits for the node. A volume that stays attached to the lost node (`silentNode`) does not count either, because no
 * number of nodes frees it.
 */
function unreplacedAtEnd(run: OutageRun, facts: TrialFacts): JudgedHarm[] {
  const { workloads, course, replication } = capacityLeft([run], facts);
  return workloads.flatMap((shortfall): JudgedHarm[] => {
    const { of, cause } = shortfall;
    const controller = workloadKindOfSubject(of)?.controller;
    const isReplaceable = controller === "Deployment" || controller === "ReplicaSet";
    const pods = shortfall.missingPods - shortfall.pendingPods;
    return isReplaceable && pods > 0 && cause !== "silentNode"
      ? [{ kind: "unreplaced", of, replication, pods, cause, isLasting: course === "untilRepair" }]
      : [];
  });
}

/** The harm is open if the repair came before the failure had settled. */
function unreplacedAtRepair(run: OutageRun, { failures }: TrialFacts): JudgedHarm[] {
  const rows = (run.facts.atRepair ?? []).filter(({ condition }) => condition === "notReplaced");
  return rows.map((row): JudgedHarm => {
    const { failure = "", atUs = 0 } = failuresOf(run).find(({ endedUs }) => endedUs === row.untilUs) ?? {};
    const { settlingUs = Infinity } = failures?.find(({ name }) => name === failureNameOf(failure)) ?? {};
    const isLasting = row.fromUs - atUs >= settlingUs;
    return {
      kind: "unreplaced",
      ...whereSeen(row, run),
      pods: row.amount,
      cause: null,
      isLasting,
      ...(!isLasting && { isOpen: true }),
    };
  });
}

/** Of failures that begin together, this keeps the last, whose measurement includes the lost nodes of all. */
function lossesIn({ facts }: OutageRun): RemainingCapacity[] {
  return [...new Map(facts.remainingCapacity?.map((loss) => [loss.atUs, loss])).values()];
}

function remainingCapacities(run: OutageRun, sites: readonly string[]): JudgedHarm[] {
  return lossesIn(run).map(({ fits, repairedUs }) => {
    const fraction = fittingFraction(present(fits.at(-1), "a recorded loss was measured").bottleneck);
    assert(fraction >= 0, "the fraction of the load that fits is a number, and is not negative");
    return {
      kind: "capacity",
      of: "cluster",
      fraction,
      sites,
      ...(repairedUs !== undefined && { atRepair: true }),
    };
  });
}

/** With a load model, the RTO includes the time for which the capacity is too small, so only the other workloads count. */
function capacityGrowth(run: OutageRun): JudgedHarm[] {
  return lossesIn(run).flatMap(({ atUs, fits, unlimited }): JudgedHarm[] => {
    const lacksLoadModel = fits.some(({ bottleneck }) =>
      bottleneck?.workloads.some((workload) => unlimited.includes(workload)),
    );
    if (!lacksLoadModel) return [];
    const steps = fits.map(({ fromUs, bottleneck }) => ({
      seconds: (fromUs - atUs) / SECOND,
      fraction: fittingFraction(bottleneck),
    }));
    return [{ kind: "growth", of: "cluster", replication: run.replication, steps }];
  });
}
