/** What a plugin can read about the cluster: the nodes and the pods on them. */

import type { Labels } from "../../kube/api/metadata.ts";
import type { ContainerImage } from "../../kube/api/nodes.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import type { DeviceState } from "../devices/device-state.ts";
import type { HostPort, PodInfo } from "./pod-info.ts";
import type { ResourceIds } from "./resource-ids.ts";
import type { VolumesView } from "./volumes.ts";

/**
 * The properties of a node that do not depend on its pods. The whole object is replaced when the Node object
 * changes.
 */
export interface NodeInfo {
  /** The node's index in the scheduler cache's per-node arrays. */
  readonly id: number;
  readonly name: string;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  readonly images: readonly ContainerImage[];
  /** The features that the kubelet declares, if they are known. */
  readonly declaredFeatures?: readonly string[];
}

/**
 * A read-only snapshot of the scheduler cache: the nodes, the pods on them and their requests. Node arguments
 * are the ids of live nodes, which are the nodes whose Node object is in the cache. An overlay with added or
 * removed pods implements the same interface.
 */
export interface SchedulerView {
  readonly resources: ResourceIds;
  /**
   * The ids of the nodes in kube-scheduler's order: round robin over the zones, and in order of addition
   * within a zone.
   */
  readonly nodeOrder: Int32Array;
  /** One more than the highest node id. A plugin can size its own per-node arrays with it. */
  readonly nodeIdsEnd: number;
  node(node: number): NodeInfo;
  /** Returns the id of the node with this name, or -1 if it is not in the scheduler cache. */
  nodeByName(name: string): number;
  /** Returns the node's index in `nodeOrder`, or -1 if it is not in the scheduler cache. */
  nodePosition(node: number): number;
  allocatable(node: number, resource: number): number;
  requested(node: number, resource: number): number;
  /** Returns the free thousandths of each of the node's GPUs (the resource `alibabacloud.com/gpu-milli`). */
  freeGpuMilli(node: number): readonly number[];
  /** Whether any pod with a fraction of a GPU has had a node. */
  readonly hasSharedGpus: boolean;
  nonZeroCpuMilli(node: number): number;
  nonZeroMemoryBytes(node: number): number;
  podsMax(node: number): number;
  podCount(node: number): number;
  podsOn(node: number): readonly PodInfo[];
  /** Returns the lowest priority of any pod on the node, or Infinity if it has no pods. */
  lowestPriorityOn(node: number): number;
  /** Pods on the node that have required anti-affinity terms. */
  podsWithRequiredAntiAffinityOn(node: number): readonly PodInfo[];
  /** Pods on the node that have any pod affinity or anti-affinity term. */
  podsWithAffinityOn(node: number): readonly PodInfo[];
  /**
   * Returns the nodes that run a pod with required anti-affinity, in node order. The next method does the
   * same for pods with any pod affinity or anti-affinity term.
   */
  nodesWithRequiredAntiAffinityPods(): readonly number[];
  nodesWithAffinityPods(): readonly number[];
  /** Returns true if any of the ports conflicts with a host port in use on the node. */
  portsConflict(node: number, ports: readonly HostPort[]): boolean;
  /** Returns the labels of a namespace, or {} if it is unknown. */
  namespaceLabels(namespace: string): Labels;
  /**
   * Returns how many nodes have the image with this normalised name, and the size that the first of them
   * reported. Returns undefined if no node has it.
   */
  image(name: string): { readonly sizeBytes: number; readonly nodes: number } | undefined;
  /**
   * The claims, persistent volumes and related objects. If undefined, volumes are not modelled and the volume
   * plugins do nothing.
   */
  readonly volumes: VolumesView | undefined;
  /**
   * The devices and their allocations, or undefined if the cluster has no device objects. Pods that an overlay adds
   * or removes do not change them, just as kube-scheduler's dry runs do not.
   */
  readonly devices?: DeviceState | undefined;
  /**
   * Increases whenever anything that a plugin can see through this view changes, so a cache keyed by view and
   * version is never stale.
   */
  readonly version: number;
}

/**
 * A view on top of another one, in which pods can be added and removed. Preemption dry runs and the check
 * with nominated pods use it.
 */
export interface OverlayView extends SchedulerView {
  addPod(pod: PodInfo, node: number): void;
  removePod(pod: PodInfo, node: number): void;
  /** Discards all changes. */
  reset(): void;
}
