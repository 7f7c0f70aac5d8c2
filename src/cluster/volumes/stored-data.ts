/** Decides whether the data of a store outlives its pod, and measures the loss of the databases that have only one. */

import { present } from "../../base/assert.ts";
import type { Measurement } from "../../base/metrics/metric-table.ts";
import { isNodeLocal, replicationOf } from "../../kube/api/provisioners.ts";
import { LABEL_HOSTNAME } from "../../kube/api/well-known.ts";
import { claimNameOf, podVolumesOf, type VolumeTable } from "../../policies/framework/volumes.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { DataStorage } from "../applications/rules/model.ts";
import type { Cluster } from "../cluster.ts";
import type { ClusterCore } from "../core.ts";
import type { PoweredPlace } from "../failures/failures.ts";
import { lacksCopy } from "../model/data.ts";
import type { Model } from "../model/model.ts";
import { dataLossMetrics, withoutWrites } from "../results/data-loss.ts";
import type { PodRecord } from "../store/records.ts";

/** Whether a pod starts without the data of the one that it replaces. */
export function startsEmpty(storage: DataStorage | undefined, former: PodRecord, pod: PodRecord): boolean {
  return storage === "pod" || (storage === "hostPath" && former.node !== pod.node);
}

export interface EndedPods {
  /** A kubelet can evict a pod, and delete its emptyDir, while it cannot tell the API. */
  hasEnded(pod: PodRecord): boolean;
}

/**
 * Whether the data that a pod has written still exists where there is power, even if the pod does not run. The volume
 * with the only copy also outlasts a power failure that has an end.
 */
export function dataSurvives(
  { model, network }: ClusterCore,
  kubelets: EndedPods,
  table: VolumeTable,
  storage: DataStorage | undefined,
  pod: PodRecord,
  isOnlyCopy: boolean,
  regainsPower: (place: PoweredPlace) => boolean,
): boolean {
  const hasNode = network.isNodePowered(pod.node);
  if (storage === "pod") return hasNode && pod.endedUs < 0 && !kubelets.hasEnded(pod);
  if (storage !== "volume") return hasNode && storage === "hostPath";
  const { nodes, centres } = model.topology;
  const home = present(centres[nodes[pod.node]?.centre ?? -1], "a pod that has run has a centre");
  // The loss of a whole cluster stands for that of its volumes too.
  const cluster = clusterOfCentre(model.topology, home.id);
  const isLeft = ({ id, centre }: (typeof nodes)[number]): boolean =>
    clusterOfCentre(model.topology, centre) === cluster && network.isNodePowered(id);
  if (model.clusters !== undefined && !nodes.some(isLeft)) return false;
  const keepsCentre = (centre: number): boolean =>
    network.isCentrePowered(centre) || (isOnlyCopy && regainsPower({ kind: "centre", centre }));
  const keepsSite = centres.some(({ id, site }) => site === home.site && keepsCentre(id));
  const volumes = podVolumesOf(pod.template.spec);
  const claims = volumes.flatMap((one) =>
    one.kind === "claim" || one.kind === "statefulSet" ? claimNameOf(one, pod.name) : [],
  );
  // An inline volume that is not a disk is a network share, which counts like one from a StorageClass.
  if (claims.length === 0)
    return isOnlyCopy && volumes.every(({ kind }) => kind !== "disk") ? keepsSite : keepsCentre(home.id);
  return claims.every((name) => {
    const volume = table.volume(table.claim(pod.namespace, name)?.spec.volumeName ?? "");
    // A volume without a topology may be in the centre of its pod.
    if (volume === undefined) return keepsCentre(home.id);
    const className = volume.object.storageClassName;
    // Storage whose replicas have places measures its own loss (volume-losses.ts). Among several members, the store
    // goes on with one that runs.
    if (model.storage?.some((one) => one.className === className)) return isOnlyCopy;
    const storageClass = table.storageClass(className);
    const isOnNode =
      (volume.labelsAsked?.some((key) => key === LABEL_HOSTNAME || key.endsWith("/node")) ?? true) ||
      (volume.labelsAsked?.length !== 0 && isNodeLocal(storageClass?.provisioner ?? "")) ||
      storageClass?.isOnNodeOfPod;
    if (isOnNode) return hasNode || (isOnlyCopy && regainsPower({ kind: "node", node: pod.node }));
    return replicationOf(storageClass, volume.object) === undefined ? keepsCentre(home.id) : keepsSite;
  });
}

/** `model` is that of the whole scenario, which can have several clusters. */
export function singleStoreLosses(model: Model, cluster: Cluster): Measurement[] {
  const { core, store, kubelets, scheduler, claimDeletions, sim, failures } = cluster;
  return (model.singleStores ?? []).flatMap(({ of, storage, reportsData, writesPerSecond }) => {
    if (!reportsData || lacksCopy(model, of, core.model.cluster ?? 0)) return [];
    const pods = store.pods.filter(({ workload, readyUs }) => workload === of && readyUs >= 0);
    const isLost = (pod: PodRecord, index: number): boolean => {
      const next = pods[index + 1];
      if (claimDeletions.hasLostClaims(pod)) return true;
      if (next === undefined)
        return (
          storage !== "none" &&
          !dataSurvives(core, kubelets, scheduler.volumes, storage, pod, true, (place) =>
            failures.regainsPower(place),
          )
        );
      return (pod.deletingUs >= 0 || pod.endedUs >= 0) && startsEmpty(storage, pod, next);
    };
    const losses = pods.filter(isLost).map(({ ready, readyChangedUs }) => ({
      atUs: ready ? sim.now : readyChangedUs,
      untilUs: null,
      missingUs: Infinity,
      centre: -1,
    }));
    const metrics = dataLossMetrics(of, writesPerSecond, { losses, stoppedUs: 0 }).filter(
      ({ metric }) => metric !== "writesStopped",
    );
    return pods.length === 0 ? withoutWrites(metrics) : metrics;
  });
}
