/**
 * Finds out where another policy would put the pods of a cluster that has started, without simulating the start again.
 * If every pod is scheduled at its first attempt and runs wherever it lands, the rest of the cluster only supplies the
 * pods and their order.
 */
import type { PodRow } from "../../base/metrics/replication.js";
import type { PluginFactory } from "../../policies/framework/plugin.js";
import { VolumeTable } from "../../policies/framework/volumes.js";
import { bindImmediateClaims, bindPodVolumes } from "../../policies/kubernetes/volume-controller.js";
import type { ClusterCore } from "../core.js";
import type { PolicyModel } from "../model/model.js";
import type { PodRecord } from "../store/records.js";
import { JobQueue } from "./job-queue.js";
import { provisionerNodes, SchedulerView } from "./scheduler-view.js";

/** Whether {@link scheduleAlone} gives the placement of a whole run. `rows` are the results of the cluster's own. */
export function isStartUpToScheduler({ model, store }: ClusterCore, rows: readonly PodRow[]): boolean {
  const { autoscaling, descheduler, downNodes = [], kubelet, network, placement, topology } = model;
  // These change the nodes, move pods, or can keep a pod from starting on the node that it was given.
  if (autoscaling?.nodes || descheduler || placement || store.exact) return false;
  if (kubelet.cores || network.container || network.podAddresses) return false;
  if (downNodes.length > 0 || topology.nodes.some(({ joinsAtUs }) => joinsAtUs !== undefined)) return false;
  // A pod that tolerates such a taint for a limited time is evicted again.
  if (topology.nodes.some(({ taints }) => taints.some(({ effect }) => effect === "NoExecute"))) return false;
  return (
    rows.every(({ outcome, attempts }) => outcome === "Ready" && attempts === 1) &&
    hasFixedOrder(store.pods) &&
    areIndependent(store.pods)
  );
}

/** Returns the node of each pod in order of creation, or undefined if one of them finds none. */
export function scheduleAlone(
  core: ClusterCore,
  policy: PolicyModel,
  registry: ReadonlyMap<string, PluginFactory>,
): number[] | undefined {
  const { pods } = core.store;
  const volumes = VolumeTable.of(core.model.objects);
  bindImmediateClaims(volumes, () => provisionerNodes(core));
  const view = new SchedulerView(
    core,
    {
      policy,
      registry,
      volumes,
      budgets: () => [],
      referenceScan: true,
      warnings: new Set(),
      cpuMilliOf: () => undefined,
      placement: undefined,
    },
    new Set(pods.map(({ id }) => id)),
    { retryAt: () => {}, reportHeld: () => {} },
  );
  // Such a policy decides by the time and by the rest of the queue.
  if (view.queue instanceof JobQueue) return undefined;
  const nodes: number[] = [];
  for (const record of pods) {
    view.onChange({ type: "podAdded", pod: { ...record, node: -1, boundUs: -1 } });
    const pod = view.queue.pop()?.pod;
    const decision = pod && view.framework(pod).schedule(pod);
    if (pod === undefined || decision?.kind !== "scheduled") return undefined;
    bindPodVolumes(volumes, pod, view.cache, decision.node);
    view.place(pod, decision.node);
    nodes.push(decision.node);
  }
  return nodes;
}

/** A pod overtakes others in the queue if its priority is higher, and workloads that wait for Ready pods race. */
function hasFixedOrder(pods: readonly PodRecord[]): boolean {
  const firstReadyUs = pods.reduce(
    (first, { readyUs }) => Math.min(first, readyUs),
    Number.POSITIVE_INFINITY,
  );
  const later = pods.filter(({ createdUs }) => createdUs >= firstReadyUs);
  return (
    new Set(pods.map(({ template }) => template.spec.priority)).size <= 1 &&
    new Set(later.map(({ workload }) => workload)).size <= 1
  );
}

/** Pods that share a volume may only start on one node. Those of a gang, or with devices, are not placed one by one. */
function areIndependent(pods: readonly PodRecord[]): boolean {
  const specs = pods.map(({ template }) => template.spec);
  const claims = specs.flatMap(({ volumes }) => volumes.flatMap(({ claimName }) => claimName ?? []));
  return (
    new Set(claims).size === claims.length &&
    specs.every((spec) => spec.schedulingGroup === undefined && !spec.resourceClaims?.length)
  );
}
