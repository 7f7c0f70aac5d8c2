/** The simplification that a store's own settings do no harm unless its serving rule has them. */
import { max, sum } from "d3-array";
import { hasRecordedTrait } from "../../base/failures/failure-kinds.js";
import type { DataPod, InjectedFailure } from "../../base/metrics/replication.js";
import { nameText } from "../../base/words.js";
import type { StoreRisk } from "../../cluster/model/store-risks.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import {
  conditionsOf,
  failuresOf,
  LOST_WRITES,
  lostPodsAt,
  podsDuring,
  SERVING,
  type Simplification,
  type SimplificationUse,
} from "./row.js";
import { memberLosses } from "./storage.js";

export const storeSetting: Simplification = {
  limit:
    "Some settings of a store or its clients are read but not simulated, such as `fsync=off`, an unclean leader election or Ceph's `failureDomain`.",
  when: "The manifests have one, and the run had the event after which it does harm.",
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, { storeRisks = [], stores }) =>
    storeRisks.flatMap((risk) => {
      const { of, harms } = risk;
      const store = stores.find(({ workloads }) => workloads.includes(of));
      if ((harms === "data" && store?.isCache) || !occurred(risk, store?.holders ?? [of], run)) return [];
      // A store that is back at its backup has lost all that it can.
      const isRestored = conditionsOf(run, of, "dataLost").some(({ cause }) => cause === "sinceBackup");
      return harms === "data" && isRestored ? [] : useOf(risk);
    }),
};

export function useOf({ of, setting, effect, harms, client }: StoreRisk): SimplificationUse {
  return {
    of: client ?? of,
    text: `${nameText(of)} is safe with ${setting}, although ${effect}`,
    ...(harms && { metrics: harms === "data" ? LOST_WRITES : SERVING }),
  };
}

function occurred({ after, tolerates = 0 }: StoreRisk, holders: readonly string[], run: OutageRun): boolean {
  const losses = run.failures.filter((row) => holders.includes(row.workload) && row.capacity?.lostPods);
  const stops = losses.filter((row) => !isPartition(row));
  const hasReturned = stops.some(({ capacity, endedUs }) => (capacity?.fullUs ?? endedUs) !== null);
  const pods = podsDuring(run, 0, null).filter(({ workload }) => holders.includes(workload));
  // A drain or a rollout replaces pods without any failure.
  const replaced = pods.filter(({ endedUs }) =>
    pods.some(({ readyUs }) => readyUs > (endedUs ?? Infinity)),
  ).length;
  switch (after) {
    case "podLoss":
      return (
        Math.max(Math.min(1, replaced), ...memberLosses(run, holders).map(({ lost }) => lost)) > tolerates
      );
    case "restart":
      return (
        replaced > tolerates || (hasReturned && sum(stops, ({ capacity }) => capacity?.lostPods) > tolerates)
      );
    case "jointRestart":
      return hasReturned && (max(stops, ({ atUs }) => lostPodsAt(stops, atUs)) ?? 0) > tolerates;
    case "jointLoss": {
      // A pod that is cut off is lost once another takes its place.
      const lost = losses.filter(
        (row) => !isPartition(row) || pods.some(({ readyUs }) => readyUs > row.atUs),
      );
      return (max(lost, ({ atUs }) => lostPodsAt(lost, atUs)) ?? 0) > tolerates;
    }
    case "deletion":
      return mostDeleted(pods) > tolerates;
    case "partition":
      return failuresOf(run).some(isPartition);
    case "nodeLoss":
      return failuresOf(run).some(({ kind }) => kind === "power" || kind === "isolate");
    case "zoneLoss":
      return run.facts?.centreLosses?.some(({ centres }) => centres.length > 0) === true;
  }
}

/** Returns the most pods that had ended without a Ready replacement. The last one counts even after a surge. */
function mostDeleted(pods: readonly DataPod[]): number {
  const endsUs = pods.flatMap(({ endedUs }) => endedUs ?? []).sort((a, b) => a - b);
  const [firstUs = 0] = endsUs;
  const replacedBy = (us: number): number =>
    pods.filter(({ readyUs }) => firstUs < readyUs && readyUs < us).length;
  return max(endsUs, (us, index) => Math.max(1, index + 1 - replacedBy(us))) ?? 0;
}

function isPartition({ kind }: Pick<InjectedFailure, "kind">): boolean {
  return hasRecordedTrait(kind, "partitionsNetwork");
}
