/** Lists where pods ran. The summary of a run, which has no table of pods, keeps these lists. */

import type { DataPod, FailureRow, WorkloadPods } from "../../base/metrics/replication.ts";
import { replicationOf } from "../../kube/api/provisioners.ts";
import { claimNameOf, podVolumesOf } from "../../policies/framework/volumes.ts";
import { instancesOf } from "../applications/rules/model.ts";
import type { Cluster } from "../cluster.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";

/** `model` is that of the whole scenario, which can have several clusters. */
export function dataPodsOf(model: Model, cluster: Cluster): DataPod[] {
  const members = (model.applications ?? []).flatMap(instancesOf).flatMap((one) => one.members);
  const stores = new Set([
    ...members.map(({ workload }) => workload),
    ...(model.undetectedStores ?? []),
    ...[...(model.data ?? []), ...(model.singleStores ?? [])].map(({ of }) => of),
  ]);
  return cluster.store.pods.flatMap((pod) => {
    const { workload, readyUs, endedUs } = pod;
    const centre = cluster.core.model.topology.nodes[pod.node]?.centre;
    if (readyUs < 0 || centre === undefined) return [];
    const claims = pod.template.spec.volumes.length === 0 ? [] : claimsOf(pod, cluster);
    if (claims.length === 0 && !stores.has(workload)) return [];
    return { workload, centre, readyUs, endedUs: endedUs < 0 ? null : endedUs, claims };
  });
}

export function workloadPodsOf(
  model: Model,
  clusters: readonly Cluster[],
  rows: readonly FailureRow[],
): WorkloadPods[] {
  const losses = Map.groupBy(
    rows.filter(({ capacity }) => capacity?.lostPods),
    ({ workload }) => workload,
  );
  const isListed = ({ workload, readyUs, owner }: PodRecord): boolean =>
    readyUs >= 0 &&
    (owner.kind === "ReplicaSet" || owner.kind === "StatefulSet" || owner.kind === "DaemonSet") &&
    (losses.has(workload) || model.metrics.latencyBounds !== undefined);
  const pods = clusters.flatMap(({ store, core }) =>
    store.pods.filter(isListed).map(({ workload, readyUs, endedUs, node }) => ({
      workload,
      readyUs,
      endedUs,
      node: core.model.topology.nodes[node],
    })),
  );
  return Array.from(
    Map.groupBy(pods, ({ workload }) => workload),
    ([of, own]) => {
      const atUs = losses.get(of)?.[0]?.atUs ?? 0;
      const before = own.filter(
        ({ readyUs, endedUs }) => readyUs <= atUs && (endedUs < 0 || endedUs >= atUs),
      );
      const centres = new Set(own.flatMap(({ node }) => node?.centre ?? []));
      return { of, centres: [...centres], countBefore: before.length };
    },
  );
}

function claimsOf(pod: PodRecord, { core, scheduler, claimDeletions }: Cluster): DataPod["claims"] {
  const { namespace, template } = pod;
  const table = scheduler.volumes;
  return podVolumesOf(template.spec).flatMap((one): DataPod["claims"] => {
    if (one.kind === "disk" || one.kind === "ephemeral") return [];
    const name = claimNameOf(one, pod.name);
    const key = `${core.model.cluster ?? 0}/${namespace}/${name}`;
    const isOwn = one.kind === "statefulSet" || pod.owner.kind === "ReplicaSet";
    if (isOwn && claimDeletions.hasNewClaims(pod)) return [{ key, volume: "replaced" }];
    const volume = table.volume(table.claim(namespace, name)?.spec.volumeName ?? "");
    if (volume !== undefined && volume.labelsAsked?.length !== 0) return [];
    if (core.model.storage?.some(({ className }) => className === volume?.object.storageClassName)) return [];
    const storageClass = table.storageClass(volume?.object.storageClassName ?? "");
    const isReplicated = volume !== undefined && replicationOf(storageClass, volume.object) !== undefined;
    return [{ key, volume: isReplicated ? "multiZone" : "anywhere" }];
  });
}
