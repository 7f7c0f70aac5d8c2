/** Counts the writes that replicated storage has lost or stopped in the results of the workloads on it. */

import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import type { MetricValue } from "../../base/metrics/replication.js";
import { SECOND } from "../../base/units/time.js";
import type { Application } from "../applications/application.js";
import { combinedMetrics } from "../applications/instances.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { ReplicatedVolumes } from "./replicated-volumes.js";

/** Returns the measurements of each owner of data, as far as its volumes decide them. */
export function volumeLosses(
  { store, model }: ClusterCore,
  volumes: ReplicatedVolumes,
  applicationOf: (pod: PodRecord) => Application | undefined,
): Measurement[] {
  const workloads = new Set(model.storage?.flatMap((one) => one.workloads));
  const pods = store.pods.filter(
    (pod) => workloads.has(pod.workload) && pod.readyUs >= 0 && decidesLoss(pod, applicationOf(pod)),
  );
  return [...Map.groupBy(pods, (pod) => applicationOf(pod)?.model.name ?? pod.workload)].flatMap(
    ([of, own]) => {
      const stores = new Set(own.flatMap((pod) => volumes.volumesOf(pod)).map((one) => one.store));
      const copies = model.data?.find((one) => one.of === of);
      const { writesPerSecond } =
        copies ??
        model.applications?.find(({ name }) => name === of) ??
        model.singleStores?.find((one) => one.of === of) ??
        {};
      const damage = [...stores].map(({ application }) => application.damage).find(Boolean);
      const sinceBackupUs = Math.max(
        ...own.map((pod) => applicationOf(pod)?.sinceBackupUs(damage) ?? Infinity),
      );
      const isRestorable = ({ metric, censored }: Measurement) =>
        metric === "rpo" && censored && sinceBackupUs < Infinity;
      const worst = combinedMetrics(
        [...stores]
          .flatMap(({ application }) => application.results().metrics)
          .map((one) =>
            isRestorable(one) ? measurement("rpo", of, sinceBackupUs / SECOND) : { ...one, of },
          ),
      );
      return worst.flatMap((one) => {
        // An application measures by itself for how long its volumes stop it.
        if (one.metric !== "rpo") return copies && one.metric === "writesStopped" ? one : [];
        if (writesPerSecond === undefined) return one;
        return [one, measurement("writesLost", of, one.value * writesPerSecond, one.censored)];
      });
    },
  );
}

/** An application that still works has what its serving members have. */
function decidesLoss(pod: PodRecord, application: Application | undefined): boolean {
  return application === undefined || application.serving.size === 0 || application.serving.has(pod);
}

/** Both lists can describe the same loss, so the larger value counts. */
export function withVolumeLosses<Value extends MetricValue>(
  metrics: readonly Value[],
  losses: readonly Value[],
): Value[] {
  const groups = Map.groupBy([...metrics, ...losses], ({ metric, of }) => `${metric} ${of}`);
  const isWorse = (a: Value, b: Value): boolean => !b.censored && (a.censored === true || a.value > b.value);
  return Array.from(groups.values(), (values) =>
    values.reduce((own, other) => (isWorse(other, own) ? other : own)),
  );
}
