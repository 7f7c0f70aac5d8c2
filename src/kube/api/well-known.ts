/** Names that Kubernetes itself gives to labels and taints of nodes (k8s.io/api/core/v1, well-known labels and taints). */

export const LABEL_HOSTNAME = "kubernetes.io/hostname";
export const LABEL_ZONE = "topology.kubernetes.io/zone";
export const LABEL_REGION = "topology.kubernetes.io/region";
/** What zone and region were called before Kubernetes 1.17; volumes still carry them. */
export const LABEL_ZONE_BETA = "failure-domain.beta.kubernetes.io/zone";
export const LABEL_REGION_BETA = "failure-domain.beta.kubernetes.io/region";
/** Nodes with this label do not count in their zone's state. */
export const LABEL_EXCLUDE_DISRUPTION = "node.kubernetes.io/exclude-disruption";

/** Before the names of all taints below. */
export const NODE_TAINT_PREFIX = "node.kubernetes.io/";
export const TAINT_NOT_READY = "node.kubernetes.io/not-ready";
export const TAINT_UNREACHABLE = "node.kubernetes.io/unreachable";
/** Kept on cordoned nodes by the node lifecycle controller. */
export const TAINT_UNSCHEDULABLE = "node.kubernetes.io/unschedulable";
/** Set by people on nodes that are surely off. */
export const TAINT_OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";
export const TAINT_DISK_PRESSURE = "node.kubernetes.io/disk-pressure";
export const TAINT_MEMORY_PRESSURE = "node.kubernetes.io/memory-pressure";
export const TAINT_PID_PRESSURE = "node.kubernetes.io/pid-pressure";
export const TAINT_NETWORK_UNAVAILABLE = "node.kubernetes.io/network-unavailable";

/**
 * Thousandths of a GPU as an extended resource, and the node label with the model of its GPUs: the names that Alibaba's
 * GPU sharing and the openb trace use.
 */
export const GPU_MILLI = "alibabacloud.com/gpu-milli";
export const GPU_MODEL_LABEL = "alibabacloud.com/gpu-card-model";
export const GPU_MILLI_PER_GPU = 1_000;

/** On the pods of a Deployment's ReplicaSet: which template they were made from. */
export const LABEL_POD_TEMPLATE_HASH = "pod-template-hash";

/** system-cluster-critical and above (types.SystemCriticalPriority): such pods stay when a node runs short. */
export const CRITICAL_PRIORITY = 2_000_000_000;

const LABEL_OS = "kubernetes.io/os";
const LABEL_ARCH = "kubernetes.io/arch";

/**
 * What every kubelet says of its machine, where `labels` do not say otherwise; the beta names are kept in step by the node
 * lifecycle controller (reconcileNodeLabels).
 */
export function machineLabels(labels: Readonly<Record<string, string>>): Record<string, string> {
  const os = labels[LABEL_OS] ?? "linux";
  const arch = labels[LABEL_ARCH] ?? "amd64";
  return { [LABEL_OS]: os, [LABEL_ARCH]: arch, [`beta.${LABEL_OS}`]: os, [`beta.${LABEL_ARCH}`]: arch };
}
