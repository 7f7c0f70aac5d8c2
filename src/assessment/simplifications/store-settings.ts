/**
 * The simplification that a store's own settings do no harm unless its serving rule has them.
 *
 * scenario/applications reads such settings from the manifests. Each `StoreRisk` names the event after which its setting does
 * harm, and how many pods that event may affect without harm. This row tests whether the run had the event.
 *
 * For example, a setting does harm after a `jointRestart` of more than one pod. A run in which a site with two of the pods
 * loses power for 30 seconds has relied on the row. One in which two centres reboot four minutes apart has not.
 */
import { max, sum } from "d3-array";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import type { DataPod, FailureRow, InjectedFailure } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { StoreRisk } from "../../cluster/model/store-risks.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import { memberLosses } from "./partitions.ts";
import { LOST_WRITES, SERVING, type Simplification, type SimplificationUse } from "./row.ts";
import { conditionsOf, failuresOf, lostPodsAt, podLossesOf, podsDuring } from "./run-queries.ts";

export const storeSetting: Simplification = {
  description:
    "Some settings of a store or its clients are read but not simulated, such as `fsync=off`, an unclean leader election or Ceph's `failureDomain`.",
  when: "The manifests have one, and the run had the event after which it does harm.",
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, { storeRisks = [], stores }) =>
    storeRisks.flatMap((risk) => {
      const { of, harms } = risk;
      const store = stores.find(({ workloads }) => workloads.includes(of));
      // A cache may lose its data, and a store that is back at its backup has lost all that it can.
      if (harms === "data" && (store?.isCache || isRestoredFromBackup(of, run))) return [];
      return hadHarmfulEvent(risk, store?.holders ?? [of], run) ? useOfSetting(risk) : [];
    }),
};

/** The doubt about a setting calls this too, because it needs the same sentence and metrics. */
export function useOfSetting({ of, setting, effect, harms, client }: StoreRisk): SimplificationUse {
  return {
    of: client ?? of,
    text: `${nameText(of)} is safe with ${setting}, although ${effect}`,
    ...(harms && { metrics: harms === "data" ? LOST_WRITES : SERVING }),
  };
}

function isRestoredFromBackup(store: string, run: OutageRun): boolean {
  return conditionsOf(run, store, "dataLost").some(({ cause }) => cause === "sinceBackup");
}

/** `holders` are the workloads that hold the store's data. The scenario reference defines the events. */
function hadHarmfulEvent(
  { after: event, tolerates = 0 }: StoreRisk,
  holders: readonly string[],
  run: OutageRun,
): boolean {
  const pods = podsDuring(run, 0, null).filter(({ workload }) => holders.includes(workload));
  const losses = podLossesOf(run, holders);
  const stops = losses.filter((row) => !isPartition(row));
  const hasReturned = stops.some(({ capacity, endedUs }) => (capacity?.fullUs ?? endedUs) !== null);
  switch (event) {
    case "podLoss": {
      // Replacements without a failure count as the loss of one pod at a time.
      const lostCounts = memberLosses(run, holders).map(({ lostCount }) => lostCount);
      return Math.max(Math.min(1, replacedCount(pods)), ...lostCounts) > tolerates;
    }
    case "restart": {
      const stoppedCount = sum(stops, ({ capacity }) => capacity?.lostPods);
      return replacedCount(pods) > tolerates || (hasReturned && stoppedCount > tolerates);
    }
    case "jointRestart":
      return hasReturned && mostLostTogether(stops) > tolerates;
    case "jointLoss": {
      // A pod that is cut off is lost once another takes its place.
      const isFollowedByNewPod = ({ atUs }: FailureRow): boolean =>
        pods.some(({ readyUs }) => readyUs > atUs);
      return (
        mostLostTogether(losses.filter((row) => !isPartition(row) || isFollowedByNewPod(row))) > tolerates
      );
    }
    case "deletion":
      return mostDeleted(pods) > tolerates;
    case "partition":
      return failuresOf(run).some(isPartition);
    case "nodeLoss":
      return failuresOf(run).some(({ kind }) => kind === "power" || kind === "isolate");
    case "zoneLoss":
      return (run.facts.centreLosses ?? []).some(({ centres }) => centres.length > 0);
  }
}

/** Counts the pods that ended before another became Ready. A drain or a rollout replaces pods without any failure. */
function replacedCount(pods: readonly DataPod[]): number {
  return pods.filter(({ endedUs }) => pods.some(({ readyUs }) => readyUs > (endedUs ?? Infinity))).length;
}

function mostLostTogether(rows: readonly FailureRow[]): number {
  return max(rows, ({ atUs }) => lostPodsAt(rows, atUs)) ?? 0;
}

/**
 * Returns the most pods that had ended without a Ready replacement at one time. The pod that has just ended always counts,
 * even if a surge has made its replacement Ready before.
 */
function mostDeleted(pods: readonly DataPod[]): number {
  const endsUs = pods.flatMap(({ endedUs }) => endedUs ?? []).sort((a, b) => a - b);
  const [firstEndUs = 0] = endsUs;
  const replacementsBefore = (us: Micros): number =>
    pods.filter(({ readyUs }) => firstEndUs < readyUs && readyUs < us).length;
  const missingCounts = endsUs.map((us, index) => Math.max(1, index + 1 - replacementsBefore(us)));
  return max(missingCounts) ?? 0;
}

function isPartition({ kind }: Pick<InjectedFailure, "kind">): boolean {
  return hasTrait(kind, "partitionsNetwork");
}
