/** Counts the writes that replicated storage has lost or stopped in the results of the workloads on it. */

import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { MetricValue } from "../../base/metrics/replication.ts";
import { SECOND } from "../../base/units/time.ts";
import type { Application } from "../applications/application.ts";
import { combinedMetrics } from "../applications/instances.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { ReplicatedVolumes } from "./replicated-volumes.ts";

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
