/** Well-known labels and taints (k8s.io/api/core/v1). */

export const LABEL_HOSTNAME = "kubernetes.io/hostname";
export const LABEL_ZONE = "topology.kubernetes.io/zone";
export const LABEL_REGION = "topology.kubernetes.io/region";
/** The zone and region labels from before Kubernetes 1.17, which volumes still carry. */
export const LABEL_ZONE_BETA = "failure-domain.beta.kubernetes.io/zone";
export const LABEL_REGION_BETA = "failure-domain.beta.kubernetes.io/region";
/** The node lifecycle controller ignores nodes with this label when it computes the health of a zone. */
export const LABEL_EXCLUDE_DISRUPTION = "node.kubernetes.io/exclude-disruption";

/** The common prefix of the taints below. */
export const NODE_TAINT_PREFIX = "node.kubernetes.io/";
export const TAINT_NOT_READY = "node.kubernetes.io/not-ready";
export const TAINT_UNREACHABLE = "node.kubernetes.io/unreachable";
/** The node lifecycle controller keeps this taint on cordoned nodes. */
export const TAINT_UNSCHEDULABLE = "node.kubernetes.io/unschedulable";
/** Operators set this taint on nodes that they know to be shut down. */
export const TAINT_OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";
export const TAINT_DISK_PRESSURE = "node.kubernetes.io/disk-pressure";
export const TAINT_MEMORY_PRESSURE = "node.kubernetes.io/memory-pressure";
export const TAINT_PID_PRESSURE = "node.kubernetes.io/pid-pressure";

/** The node conditions of the eviction manager, each with the NoSchedule taint that it causes. */
export const NODE_PRESSURE_TAINTS = {
  MemoryPressure: TAINT_MEMORY_PRESSURE,
  DiskPressure: TAINT_DISK_PRESSURE,
  PIDPressure: TAINT_PID_PRESSURE,
} as const;
export const TAINT_NETWORK_UNAVAILABLE = "node.kubernetes.io/network-unavailable";

/**
 * The extended resource for thousandths of a GPU, and the node label for the GPU model. Alibaba's GPU sharing
 * and the openb trace use these names.
 */
export const GPU_MILLI = "alibabacloud.com/gpu-milli";
export const GPU_MODEL_LABEL = "alibabacloud.com/gpu-card-model";
export const GPU_MILLI_PER_GPU = 1_000;

/** Identifies the template revision of a Deployment's ReplicaSets and their pods. */
export const LABEL_POD_TEMPLATE_HASH = "pod-template-hash";
/** The annotation that the Deployment controller writes on its ReplicaSets. */
export const ANNOTATION_REVISION = "deployment.kubernetes.io/revision";
/** On a workload of a saved snapshot: the hash of its pod template, or `TEMPLATE_EDITED` (see template-stamp.ts). */
export const ANNOTATION_SNAPSHOT_TEMPLATE = "seatrial.dev/snapshot-template";
export const TEMPLATE_EDITED = "edited";
/** On a workload whose template includes what admission added to the pods of a snapshot (see pod-additions.ts). */
export const ANNOTATION_POD_ADDITIONS = "seatrial.dev/pod-additions";

/** On a workload of a reduced copy: the Services that its variables have named (see scenario/evidence/named-services.ts). */
export const ANNOTATION_NAMED_SERVICES = "seatrial.dev/named-services";

/** Marks a broken pod in a reduced snapshot, which lacks the timestamps that show an overdue start or deletion. */
export const ANNOTATION_STUCK = "seatrial.dev/stuck";
/** Marks a node that is still joining in a reduced snapshot, for the same reason. */
export const ANNOTATION_JOINING = "seatrial.dev/joining";

/** The keys of the taints with which the Cluster Autoscaler and Karpenter mark a node that they are removing. */
export const TAINT_KEY_TO_BE_DELETED = "ToBeDeletedByClusterAutoscaler";
export const TAINT_KEY_DISRUPTED = "karpenter.sh/disrupted";
export const REMOVAL_TAINTS = [TAINT_KEY_TO_BE_DELETED, TAINT_KEY_DISRUPTED];

/**
 * The priority of system-cluster-critical (types.SystemCriticalPriority). The kubelet does not evict pods at
 * or above it under node pressure.
 */
export const CRITICAL_PRIORITY = 2_000_000_000;

export const LABEL_OS = "kubernetes.io/os";
const LABEL_ARCH = "kubernetes.io/arch";

/**
 * Returns the OS and architecture labels that a kubelet sets on its node. The values are linux and amd64
 * unless `labels` has others. The result includes the deprecated beta labels, which the node lifecycle
 * controller keeps in sync (reconcileNodeLabels).
 */
export function machineLabels(labels: Readonly<Record<string, string>>): Record<string, string> {
  const os = labels[LABEL_OS] ?? "linux";
  const arch = labels[LABEL_ARCH] ?? "amd64";
  return { [LABEL_OS]: os, [LABEL_ARCH]: arch, [`beta.${LABEL_OS}`]: os, [`beta.${LABEL_ARCH}`]: arch };
}

/**
 * The annotation on a Job, a Pod or a pod template that says how long the containers run, such as `4m`.
 * Without it they run indefinitely.
 */
export const DURATION_ANNOTATION = "seatrial.dev/duration";

/** Gives a workload a serving rule or an application profile. */
export const ANNOTATION_APPLICATION = "seatrial.dev/application";
/** Marks a workload that stands in for the pods of an operator. The value is the custom resource's `Kind.group`. */
export const ANNOTATION_OPERATOR = "seatrial.dev/operator";
/** Set beside it: the field that has the number of the workload's pods, such as `spec.instances of Cluster shop/pg`. */
export const ANNOTATION_REPLICAS_FIELD = "seatrial.dev/replicas-field";

/** On the Deployment that stands for a blue-green Rollout: how long the old pods keep running after the switch. */
export const ANNOTATION_SCALE_DOWN_DELAY = "seatrial.dev/scale-down-delay";

/** Whether a readiness gate waits for a cloud load balancer (AWS Load Balancer Controller, GKE's NEG controller). */
export function isLoadBalancerGate(conditionType: string): boolean {
  return (
    conditionType.startsWith("target-health.") || conditionType === "cloud.google.com/load-balancer-neg-ready"
  );
}

/** The labels that name a node's group, in order of preference. */
export const NODE_GROUP_LABELS: readonly string[] = [
  "cloud.google.com/gke-nodepool",
  "eks.amazonaws.com/nodegroup",
  "alpha.eksctl.io/nodegroup-name",
  "kubernetes.azure.com/agentpool",
  "agentpool",
  "karpenter.sh/nodepool",
  "kops.k8s.io/instancegroup",
  "doks.digitalocean.com/node-pool",
  "lke.linode.com/pool-id",
  "k8s.scaleway.com/pool-name",
  "ibm-cloud.kubernetes.io/worker-pool-name",
  "alibabacloud.com/nodepool-id",
  "worker.gardener.cloud/pool",
  "seatrial.dev/node-pool",
];

/** The taints that kubeadm puts on control plane nodes, since and before Kubernetes 1.24. */
export const CONTROL_PLANE_TAINTS: readonly string[] = [
  "node-role.kubernetes.io/control-plane",
  "node-role.kubernetes.io/master",
];

/** The maximum value of a user-defined PriorityClass (scheduling.HighestUserDefinablePriority). */
export const HIGHEST_USER_DEFINABLE_PRIORITY = 1_000_000_000;

/** The former way to name the class of an Ingress, and the only one on GKE. It needs no IngressClass. */
export const ANNOTATION_INGRESS_CLASS = "kubernetes.io/ingress.class";

/** The prefix of the tags from which the Cluster Autoscaler learns the labels and taints of an empty Auto Scaling group. */
export const NODE_TEMPLATE_TAG = "k8s.io/cluster-autoscaler/node-template/";

/** EKS sets it to `fargate` or `auto`. */
export const LABEL_COMPUTE_TYPE = "eks.amazonaws.com/compute-type";

/** `key` is that of a label or a taint. */
export function isControlPlaneRole(key: string): boolean {
  return /^node-role\.kubernetes\.io\/(?:control-plane|controlplane|master|etcd)$/.test(key);
}

/** Load balancers send nothing to a node with this label. kubeadm sets it on the control plane nodes. */
export const LABEL_EXCLUDE_FROM_BALANCERS = "node.kubernetes.io/exclude-from-external-load-balancers";
