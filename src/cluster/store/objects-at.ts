/**
 * Takes a snapshot of a running simulation, as `kubectl get` would show it, as input for what-if placement
 * analysis.
 */

import { present } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { KueueWorkload } from "../../kube/api/kueue.ts";
import { newMetadata, type ObjectMeta, type OwnerReference } from "../../kube/api/metadata.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { beforeKubeletAdmission, type Pod } from "../../kube/api/pods.ts";
import type { ReplicaSet } from "../../kube/api/workloads.ts";
import { WORKLOAD_KINDS } from "../../kube/rules/workload-kinds.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import { KueueJobs } from "../../policies/kueue/jobs.ts";
import type { Workload } from "../../policies/kueue/types.ts";
import { registryWith } from "../../policies/registry.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { Cluster } from "../cluster.ts";
import type { Model, PolicyModel } from "../model/model.ts";
import { specOf } from "../scheduler/pod-shapes.ts";
import { clustersIn, simulatedUntil } from "../simulate.ts";
import type { NodeRecord, PodRecord, ReplicaSetRecord } from "./records.ts";

/**
 * Simulates one replication up to `atUs`, and returns the API objects. Nodes, pods, ReplicaSets and volumes
 * have their state at that time. All other objects are returned as they were at the start. `index` selects one of
 * several clusters.
 */
export function objectsAt(
  model: Model,
  policy: PolicyModel,
  replication: number,
  atUs: Micros,
  registry: ReadonlyMap<string, PluginFactory> = registryWith(),
  index = 0,
): KubernetesObject[] {
  const cluster = present(
    clustersIn(simulatedUntil(model, policy, replication, atUs, registry))[index],
    "the model has this cluster",
  );
  return objectsOf(cluster);
}

export function objectsOf(cluster: Cluster): KubernetesObject[] {
  const effectiveModel = cluster.core.model;
  const { store, scheduler } = cluster;
  const { nodes } = effectiveModel.topology;
  const volumes = scheduler.volumes.objects;
  const replacedKinds = new Set<string>([...volumes.map(({ kind }) => kind), "Node", "Pod", "ReplicaSet"]);
  // The Jobs that Kueue manages are replaced by their Workloads, which have the current admission.
  const jobs = new KueueJobs(effectiveModel.objects);
  const isQueued = ({ kind, metadata }: KubernetesObject): boolean =>
    kind === "Job"
      ? jobs.queueNameOf(metadata) !== undefined
      : kind === "KueueWorkload" && metadata.ownerReferences.some((owner) => owner.kind === "Job");
  return [
    ...nodes.flatMap((node) => (store.node(node.id).exists ? [nodeObject(node, store.node(node.id))] : [])),
    ...effectiveModel.objects.filter((object) => !replacedKinds.has(object.kind) && !isQueued(object)),
    ...Array.from(cluster.kueue?.workloads ?? [], workloadObject),
    ...volumes,
    ...store.replicaSets.filter(({ replicas, pods }) => replicas > 0 || pods.size > 0).map(replicaSetObject),
    ...Array.from(store.livePods, (pod) => podObject(pod, cluster)),
  ];
}

function workloadObject({
  name,
  namespace,
  uid,
  queueName,
  queuedUs,
  queue,
  demand,
  admission,
}: Workload): KueueWorkload {
  return {
    kind: "KueueWorkload",
    metadata: { ...metaOf(name, namespace, uid), creationTimestamp: formatTimestamp(Math.max(0, queuedUs)) },
    queueName,
    priority: demand.priority,
    podSets: demand.podSets,
    isActive: true,
    ...(admission &&
      queue && {
        admission: {
          clusterQueue: queue.node.name,
          podSets: admission.podSets,
          time: formatTimestamp(Math.max(0, admission.atSeconds) * SECOND),
        },
      }),
  };
}

function metaOf(name: string, namespace: string, uid: string): ObjectMeta {
  return newMetadata(name, { namespace, uid });
}

function nodeObject({ name, labels, allocatable, declaredFeatures }: TopologyNode, record: NodeRecord): Node {
  return {
    kind: "Node",
    metadata: { ...metaOf(name, "", name), labels },
    unschedulable: record.unschedulable,
    taints: record.taints,
    allocatable,
    images: [],
    ...(declaredFeatures && { declaredFeatures }),
    ready: record.ready === "True",
  };
}

function replicaSetObject(record: ReplicaSetRecord): ReplicaSet {
  const { id, name, namespace, template, replicas, minReadySeconds } = record;
  return {
    kind: "ReplicaSet",
    metadata: { ...metaOf(name, namespace, `replicaset/${id}`), labels: template.labels },
    replicas,
    selector: { matchLabels: template.labels, matchExpressions: [] },
    template,
    minReadySeconds,
  };
}

function podObject(pod: PodRecord, { store, core }: Cluster): Pod {
  const { id, name, namespace, template, node, phase, ready, nominatedNode, disruptionReason } = pod;
  const { topology } = core.model;
  const nameOf = (nodeId: number): string => topology.nodes[nodeId]?.name ?? "";
  const object: Pod = {
    kind: "Pod",
    metadata: {
      ...metaOf(name, namespace, `pod/${id}`),
      labels: template.labels,
      annotations: template.annotations,
      ownerReferences: ownersOf(pod, store),
      ...(pod.deletingUs < 0 ? {} : { deletionTimestamp: formatTimestamp(pod.deletingUs) }),
    },
    spec: { ...specOf(pod, topology), ...(node < 0 ? {} : { nodeName: nameOf(node) }) },
    status: {
      phase,
      ready,
      ...(pod.boundUs < 0 ? {} : { startTime: formatTimestamp(pod.boundUs) }),
      ...(nominatedNode < 0 ? {} : { nominatedNodeName: nameOf(nominatedNode) }),
      ...(disruptionReason === "" ? {} : { disruptionReason }),
    },
  };
  return node < 0 ? beforeKubeletAdmission(object) : object;
}

function ownersOf({ owner }: PodRecord, store: Cluster["store"]): OwnerReference[] {
  if (owner.kind === "None") return [];
  const tables = {
    ReplicaSet: store.replicaSets,
    StatefulSet: store.statefulSets,
    DaemonSet: store.daemonSets,
    Job: store.jobs,
  };
  const { apiVersion } = WORKLOAD_KINDS[owner.kind];
  const name = tables[owner.kind][owner.id]?.name ?? "";
  return [
    { apiVersion, kind: owner.kind, name, uid: `${owner.kind.toLowerCase()}/${owner.id}`, controller: true },
  ];
}

/**
 * Formats a simulation time as RFC 3339, counting from 1 January 2000. Only the order of timestamps matters,
 * so for simplicity every month is given 28 days.
 */
function formatTimestamp(us: Micros): string {
  const seconds = Math.floor(us / SECOND);
  const days = Math.floor(seconds / 86_400);
  const [month, day] = [(Math.floor(days / 28) % 12) + 1, (days % 28) + 1];
  const date = [2000 + Math.floor(days / 336), month, day].map(twoDigits).join("-");
  const time = [Math.floor(seconds / 3600) % 24, Math.floor(seconds / 60) % 60, seconds % 60].map(twoDigits);
  return `${date}T${time.join(":")}.${String(us % SECOND).padStart(6, "0")}Z`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, "0");
}
