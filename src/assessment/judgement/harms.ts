/** Finds the harms that count only if a recovery is required. Those of several runs can be concatenated. */

import { assert, present } from "../../base/assert.js";
import { failureNameOf } from "../../base/failures/occurrence-names.js";
import type { CauseName, ConditionRow } from "../../base/metrics/conditions.js";
import { isDown } from "../../base/metrics/down.js";
import { recoveryIn } from "../../base/metrics/outage-ends.js";
import { fittingFraction } from "../../base/metrics/remaining-capacity.js";
import { parseSubject } from "../../base/metrics/subject.js";
import { SECOND } from "../../base/units/time.js";
import { OUTAGE_KINDS } from "../../cluster/model/requirements.js";
import { injectedIn } from "../../experiments/statistics/failure-runs.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";
import { capacityLeft, quorumOutcomes } from "../../outages/aftermath.js";
import { type OutageRun, recoveryTimeOf, settledAtUs } from "../../outages/recovery-time.js";
import type { LastingOutage } from "../../outages/survivals.js";
import type { TrialFacts } from "../../outages/trial-facts.js";
import type { MeasuredFailure, RecoveryTime } from "../../outages/types.js";
import { failuresOf } from "../simplifications/run-queries.js";
import { followsLateRandomFailure } from "./untested-failures.js";

interface HarmDetails extends Record<LastingOutage["kind"], unknown> {
  pending: {
    readonly pods: number;
    /** As `namespace/name`. A run records them only if some pods may stay Pending. */
    readonly names?: readonly string[];
    /** Set if a failure has moved no load to their cluster. */
    readonly isIdle?: true;
    /** Set if they lower the measured capacity. */
    readonly isCounted?: true;
  };
  unreplaced: { readonly pods: number; readonly cause: CauseName | null; readonly isLasting: boolean };
  /** A part of the control plane has no leader at the end. */
  leaderless: { readonly cause: CauseName | null };
  /** It is there whenever the capacity was measured. `sites` are those of `capacityWithout` that it tests. */
  capacity: { readonly fraction: number; readonly sites?: readonly string[] };
  /** How the capacity changed after the failure, if no load model simulates what too few pods can serve. */
  growth: { readonly steps: readonly { readonly seconds: number; readonly fraction: number }[] };
}

export type JudgedHarm<Kind extends keyof HarmDetails = keyof HarmDetails> = {
  [One in Kind]: {
    readonly kind: One;
    readonly of: string;
    readonly cluster?: string;
    /** A run that shows it. */
    readonly replication?: number;
    /** Set if the run ended, or the repair came, before the cluster had settled. */
    readonly isOpen?: true;
    /** Set if it is open only because a random failure fell near the end, as one can with any horizon. */
    readonly isLate?: true;
    /** Set if the harm was there at a repair, and not at the end of the run. */
    readonly atRepair?: true;
  } & HarmDetails[One];
}[Kind];

/** `runs` are those of one policy under one failure. `measured` is undefined if nothing failed. */
export function harmsIn(
  runs: readonly OutageRun[],
  measured: MeasuredFailure | undefined,
  facts: TrialFacts,
): JudgedHarm[] {
  if (facts.recovery === undefined || measured?.didNotOccur) return [];
  if (measured === undefined)
    return runs.flatMap((run) => [...pendingIn(run, facts, () => false), ...downIn(run, facts)]);
  const { stores, rows } = measured;
  const open = (harm: JudgedHarm, run: OutageRun): JudgedHarm => ({
    ...harm,
    isOpen: true,
    ...(followsLateRandomFailure(harm.of, run, facts) && { isLate: true }),
  });
  const outage = (
    kind: LastingOutage["kind"],
    of: string,
    { replication, course }: RecoveryTime,
  ): JudgedHarm | [] => {
    if (course === "recovers") return [];
    const run = course === "unknown" && runs.find((one) => one.replication === replication);
    return run ? open({ kind, of, replication }, run) : { kind, of, replication };
  };
  // The worst outage can be a late one, which must not hide another.
  const hasRandom = facts.failures?.some(({ isRandom }) => isRandom);
  const remaining = runs.map((run) => {
    const lost = lostClustersIn(run);
    return {
      ...run,
      lost,
      conditions: run.conditions?.filter(({ cluster = "" }) => !lost.includes(cluster)) ?? [],
      atRepair: run.facts?.atRepair?.filter(({ cluster = "" }) => !lost.includes(cluster)) ?? [],
    };
  });
  const fractionOf = (harm: JudgedHarm): number => (harm.kind === "capacity" ? harm.fraction : 1);
  const injected = injectedIn(runs);
  const sites = facts.recovery.capacities.flatMap(
    ({ failure, site }) => (injected.includes(failure) && site) || [],
  );
  return [
    ...stores.flatMap(({ store, rpo }): JudgedHarm | [] =>
      rpo?.censored ? { kind: "data", of: store, replication: rpo.replication } : [],
    ),
    ...(hasRandom ? remaining.flatMap((run) => [[run], [endedPartOf(run)]]) : [remaining])
      .flatMap((some) => quorumOutcomes(some, facts))
      .flatMap(({ of, lostFor }) => outage("quorum", of, lostFor)),
    ...rows.flatMap(({ of, rto }) => {
      if (!hasRandom || rto?.course !== "unknown") return rto ? outage("service", of, rto) : [];
      const parts = runs.flatMap((run) => [run, endedPartOf(run, of)]);
      return parts.flatMap((part) => outage("service", of, recoveryTimeOf(part, of, facts)));
    }),
    ...rows.flatMap(({ of, wasDown }): JudgedHarm | [] => (wasDown ? { kind: "down", of } : [])),
    ...runs.flatMap((run) => downIn(run, facts)),
    ...remaining
      .flatMap(({ lost, atRepair, ...run }) => {
        const isIdle = (cluster: string) => lost.length === 0 && !lastFitOf(run)?.clusters?.includes(cluster);
        const isOpen = !run.isSettled && (run.endUs ?? facts.horizonUs) < settledAtUs(run, facts);
        return [
          ...capacitiesIn(run, sites),
          ...run.conditions
            .filter(staysLeaderless)
            .map((row): JudgedHarm => ({ kind: "leaderless", ...placeOf(row, run), cause: row.cause })),
          ...pendingIn({ ...run, conditions: [...run.conditions, ...atRepair] }, facts, isIdle),
          // The pods of a lost cluster are never replaced. The Services show whether the other clusters make up for them.
          ...(lost.length > 0 ? [] : [...unreplacedIn(run, facts), ...unreplacedAtRepair(run, facts)]),
        ].map((harm): JudgedHarm => (isOpen && !harm.atRepair ? open(harm, run) : harm));
      })
      .sort((a, b) => fractionOf(a) - fractionOf(b)),
    ...runs.flatMap(growthIn),
  ];
}

export function isOutage(harm: JudgedHarm): harm is JudgedHarm<LastingOutage["kind"]> {
  return OUTAGE_KINDS.some((kind) => kind === harm.kind);
}

/** Returns the clusters that are down as a whole, or abandoned. */
export function lostClustersIn(run: OutageRun): string[] {
  return [...downClustersIn(run), ...abandonedClustersIn(run)];
}

/** Returns the clusters that still have nodes, but no control plane, and whose users have moved to another. */
export function abandonedClustersIn(run: OutageRun): string[] {
  const carriers = lastFitOf(run)?.clusters ?? [];
  if (carriers.length === 0) return [];
  const leaderless = new Set(run.conditions?.filter(staysLeaderless).flatMap(({ cluster }) => cluster ?? []));
  return [...leaderless].filter((name) => !carriers.includes(name) && !downClustersIn(run).includes(name));
}

function endedPartOf(run: OutageRun, service = ""): OutageRun {
  const failures = run.failures.filter((row) => service === "" || !recoveryIn(row, service).censored);
  return { ...run, failures, conditions: run.conditions?.filter(({ untilUs }) => untilUs !== null) ?? [] };
}

/** Finds the Services that went down and still fail at the end, although no failure is to blame. */
function downIn(run: OutageRun, facts: TrialFacts): JudgedHarm[] {
  return (run.conditions ?? []).flatMap(({ condition, of, amount }): JudgedHarm | [] => {
    if (condition !== "unanswered" || recoveryTimeOf(run, of, facts).censored) return [];
    const { minShare = 1 - amount } = run.outages?.find((one) => one.of === of && one.ongoing) ?? {};
    return isDown(minShare) ? { kind: "down", of } : [];
  });
}

function downClustersIn({ failures, unfelt = [] }: OutageRun): string[] {
  return [...failures, ...unfelt].flatMap(({ lostClusters = [] }) => lostClusters);
}

function lastFitOf({ facts }: OutageRun) {
  return facts?.remainingCapacity?.at(-1)?.fits.at(-1);
}

function staysLeaderless({ condition, untilUs }: ConditionRow): boolean {
  return condition === "noLeader" && untilUs === null;
}

function placeOf({ of, cluster, untilUs }: ConditionRow, { replication }: OutageRun) {
  return {
    of,
    ...(cluster !== undefined && { cluster }),
    replication,
    ...(untilUs !== null && { atRepair: true as const }),
  };
}

function pendingIn(
  run: OutageRun,
  { recovery }: TrialFacts,
  isIdle: (cluster: string) => boolean,
): JudgedHarm[] {
  const isBatch = (of: string): boolean =>
    ["arrival", "cronjob"].includes(parseSubject(of).kind) ||
    (workloadKindOfSubject(of)?.controller === "Job" && !recovery?.endlessJobs.includes(of));
  const isCounted = ({ of, cluster = "", untilUs }: ConditionRow) =>
    lossesIn(run).some(
      ({ atUs, repairedUs = Infinity, counted, fits }) =>
        atUs <= (untilUs ?? Infinity) &&
        (untilUs ?? Infinity) <= repairedUs &&
        counted?.includes(of) &&
        (fits.at(-1)?.clusters?.includes(cluster) ?? true),
    );
  return (run.conditions ?? [])
    .filter(({ condition, of }) => condition === "unscheduled" && !isBatch(of))
    .map((row) => ({
      kind: "pending",
      ...placeOf(row, run),
      pods: row.amount,
      ...(row.facts?.podNames && { names: row.facts.podNames }),
      ...(row.cluster !== undefined && isIdle(row.cluster) && { isIdle: true }),
      ...(isCounted(row) && { isCounted: true }),
    }));
}

/**
 * A lost pod that gets no replacement leaves no Pending pod. That is normal for a StatefulSet, which waits for the node.
 * Nor does any number of nodes free a volume that is attached to the lost one.
 */
function unreplacedIn(run: OutageRun, facts: TrialFacts): JudgedHarm[] {
  const { workloads, course, replication } = capacityLeft([run], facts);
  return workloads.flatMap(({ of, missingPods, pendingPods, cause }): JudgedHarm | [] => {
    const controller = workloadKindOfSubject(of)?.controller;
    const pods = missingPods - pendingPods;
    return (controller === "Deployment" || controller === "ReplicaSet") && pods > 0 && cause !== "silentNode"
      ? { kind: "unreplaced", of, replication, pods, cause, isLasting: course === "untilRepair" }
      : [];
  });
}

function unreplacedAtRepair(run: OutageRun, { failures }: TrialFacts): JudgedHarm[] {
  return (run.facts?.atRepair ?? []).flatMap((row): JudgedHarm | [] => {
    if (row.condition !== "notReplaced") return [];
    const { failure = "", atUs = 0 } = failuresOf(run).find(({ endedUs }) => endedUs === row.untilUs) ?? {};
    const { settlingUs = Infinity } = failures?.find(({ name }) => name === failureNameOf(failure)) ?? {};
    const isLasting = row.fromUs - atUs >= settlingUs;
    const harm: JudgedHarm = {
      kind: "unreplaced",
      ...placeOf(row, run),
      pods: row.amount,
      cause: null,
      isLasting,
    };
    return isLasting ? harm : { ...harm, isOpen: true };
  });
}

/** Of failures that begin together, the last has seen all lost nodes. */
function lossesIn({ facts }: OutageRun) {
  return [...new Map(facts?.remainingCapacity?.map((loss) => [loss.atUs, loss])).values()];
}

function capacitiesIn(run: OutageRun, sites: readonly string[]): JudgedHarm[] {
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

function growthIn(run: OutageRun): JudgedHarm[] {
  return lossesIn(run).flatMap(({ atUs, fits, unlimited }): JudgedHarm | [] => {
    if (!fits.some(({ bottleneck }) => bottleneck?.workloads.some((one) => unlimited.includes(one))))
      return [];
    const steps = fits.map(({ fromUs, bottleneck }) => ({
      seconds: (fromUs - atUs) / SECOND,
      fraction: fittingFraction(bottleneck),
    }));
    return { kind: "growth", of: "cluster", replication: run.replication, steps };
  });
}
