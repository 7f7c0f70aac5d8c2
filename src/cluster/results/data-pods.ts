/** Lists where the pods that hold data ran. The summary of a run, which has no table of pods, keeps this list. */
import type { DataPod } from "../../base/metrics/replication.js";
import { claimNameOf, podVolumesOf, type VolumesView } from "../../policies/framework/volumes.js";
import { instancesOf } from "../applications/rules/model.js";
import type { Model } from "../model/model.js";
import type { PodRecord } from "../store/records.js";
import { DELETED_CLAIM_UID } from "../volumes/claim-deletions.js";

/** `model` is that of the whole scenario, and `own` that of the pods' cluster. */
export function dataPodsOf(
  model: Model,
  own: Model,
  pods: readonly PodRecord[],
  table: VolumesView,
): DataPod[] {
  if (model.failures.length === 0 && model.metrics.latencyBounds === undefined) return [];
  const members = (model.applications ?? []).flatMap(instancesOf).flatMap((one) => one.members);
  const stores = new Set([
    ...members.map(({ workload }) => workload),
    ...(model.data ?? []).map(({ of }) => of),
  ]);
  return pods.flatMap((pod) => {
    const { workload, readyUs, endedUs } = pod;
    const centre = own.topology.nodes[pod.node]?.centre;
    if (readyUs < 0 || centre === undefined) return [];
    const claims = pod.template.spec.volumes.length === 0 ? [] : claimsOf(pod, table, own.cluster ?? 0);
    if (claims.length === 0 && !stores.has(workload)) return [];
    return { workload, centre, readyUs, endedUs: endedUs < 0 ? null : endedUs, claims };
  });
}

function claimsOf(
  { namespace, name: pod, template }: PodRecord,
  table: VolumesView,
  cluster: number,
): DataPod["claims"] {
  return podVolumesOf(template.spec).flatMap((one): DataPod["claims"] => {
    if (one.kind === "disk" || one.kind === "ephemeral") return [];
    const name = claimNameOf(one, pod);
    const key = `${cluster}/${namespace}/${name}`;
    if (
      table.volumesKeptFor(namespace, name).some(({ object }) => object.claimRef?.uid === DELETED_CLAIM_UID)
    )
      return [{ key, volume: "replaced" }];
    const volume = table.volume(table.claim(namespace, name)?.spec.volumeName ?? "");
    if (volume !== undefined && volume.labelsAsked?.length !== 0) return [];
    const isReplicated = table.storageClass(volume?.object.storageClassName ?? "")?.replication !== undefined;
    return [{ key, volume: isReplicated ? "multiZone" : "anywhere" }];
  });
}
