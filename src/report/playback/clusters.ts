/**
 * The clusters of a playback. The recording of one cluster lists none: that cluster has the index 0 and no name, so
 * the texts that these functions build do not mention it.
 */
import { type Recording, replicasSubject } from "../../base/playback/recording.ts";
import { nameText } from "../../base/words.ts";
import type { Selection } from "./selection.ts";

export function clusterIds({ clusters }: Recording): number[] {
  return clusters === undefined ? [0] : [...clusters.keys()];
}

export function clusterName({ clusters }: Recording, cluster = -1): string | undefined {
  return clusters?.[cluster]?.name;
}

/** Returns the clusters that a selection of a pod or workload is about. */
export function clustersIn(playback: Recording, { cluster }: Pick<Selection, "cluster">): number[] {
  return clusterIds(playback).filter((id) => cluster === undefined || clusterName(playback, id) === cluster);
}

export function isPodIn(playback: Recording, pod: number, { cluster }: Pick<Selection, "cluster">): boolean {
  return cluster === undefined || clusterOfPod(playback, pod) === cluster;
}

export function clusterOfPod(playback: Recording, pod: number): string | undefined {
  return clusterName(playback, playback.pods.cluster?.[pod]);
}

export function controlPlaneOf(playback: Recording, cluster: number): Recording["controlPlane"] {
  return (playback.clusters?.[cluster] ?? playback).controlPlane;
}

/** Returns the subject of a workload of a cluster in the table `workloads`. */
export function subjectIn({ clusters }: Recording, workload: number, cluster: number): number {
  return replicasSubject(workload, cluster, clusters?.length ?? 1);
}

export function etcdSelection(playback: Recording, cluster: number): Selection {
  return { kind: "etcd", name: clusterName(playback, cluster) ?? "" };
}

export function podSelection(playback: Recording, pod: number): Selection {
  return selectionIn({ kind: "pod", name: playback.pods.name[pod] ?? "" }, clusterOfPod(playback, pod));
}

export function selectionIn({ kind, name }: Selection, cluster: string | undefined): Selection {
  return { kind, name, ...(cluster !== undefined && { cluster }) };
}

/** Returns the applications to which a selected workload belongs. There are several if each cluster has its own. */
export function applicationsOf(playback: Recording, selection: Selection): number[] {
  const clusters = clustersIn(playback, selection);
  return playback.applications.flatMap(({ workloads, cluster }, id) =>
    workloads.includes(selection.name) && (cluster === undefined || clusters.includes(cluster)) ? id : [],
  );
}

/** Adds the application's cluster to a text, if it has its own primary there. */
export function applicationText(playback: Recording, application: number, text: string): string {
  return textIn(text, clusterName(playback, playback.applications[application]?.cluster));
}

/** For example `shop/db-0 in dr`. */
export function podText(playback: Recording, pod: number): string {
  return textIn(nameText(`pod/${playback.pods.name[pod]}`), clusterOfPod(playback, pod));
}

export function textIn(text: string, cluster: string | undefined): string {
  return cluster === undefined ? text : `${text} in ${cluster}`;
}
