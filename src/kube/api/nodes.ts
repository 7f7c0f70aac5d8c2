/** The Node object. */

import type { ObjectMeta, ResourceList } from "./metadata.ts";
import type { Taint } from "./tolerations.ts";
import { LABEL_COMPUTE_TYPE, NODE_GROUP_LABELS } from "./well-known.ts";

export interface ContainerImage {
  readonly names: readonly string[];
  readonly sizeBytes: number;
}

export interface Node {
  readonly kind: "Node";
  readonly metadata: ObjectMeta;
  readonly unschedulable: boolean;
  readonly taints: readonly Taint[];
  readonly allocatable: ResourceList;
  /** `status.capacity`, if the file has it besides `status.allocatable`. */
  readonly capacity?: ResourceList;
  readonly images: readonly ContainerImage[];
  /** The Ready condition. It is true if the file has no status. */
  readonly ready: boolean;
  /** The `lastHeartbeatTime` of the Ready condition. */
  readonly heartbeat?: string;
  /** The pressure conditions that are True, such as DiskPressure. */
  readonly pressures?: readonly string[];
  /** `spec.providerID`. */
  readonly providerId?: string;
  /** `status.nodeInfo.kubeletVersion`. */
  readonly kubeletVersion?: string;
  /** `status.declaredFeatures`. It is undefined, which means unknown, if no kubelet wrote the status. */
  readonly declaredFeatures?: readonly string[];
  /** `status.nodeInfo.osImage`. */
  readonly osImage?: string;
}

/** The name under which all Fargate nodes form one group. */
export const FARGATE_GROUP = "fargate";

/** Returns the name of a node's group. Karpenter's nodes have none. */
export function nodeGroupOf({
  labels,
  annotations,
}: Pick<ObjectMeta, "labels" | "annotations">): string | undefined {
  if ("karpenter.sh/nodepool" in labels) return undefined;
  if (labels[LABEL_COMPUTE_TYPE] === FARGATE_GROUP) return FARGATE_GROUP;
  // Cluster API names the node's MachineSet, whose name is that of the MachineDeployment and a suffix.
  const machineSet = annotations["cluster.x-k8s.io/owner-name"];
  return machineSet?.replace(/-[^-]+$/, "") ?? NODE_GROUP_LABELS.flatMap((key) => labels[key] ?? [])[0];
}

/** Leaves out the taints that only reflect a node's current conditions, or that it is being added or removed. */
export function permanentTaints(taints: readonly Taint[]): Taint[] {
  return taints.filter(
    ({ key }) =>
      !/^node\.kubernetes\.io\/|ClusterAutoscaler$|^karpenter\.sh\/(?:disrupt|unregistered)/.test(key),
  );
}
