/** The schema of `spec.autoscaling`. The HorizontalPodAutoscaler objects themselves are in the manifests. */
import { z } from "zod";
import { flag, oneOf, optional } from "../fields.ts";
import {
  byteSize,
  distribution,
  duration,
  fraction,
  locationName,
  namespacedName,
  positiveDuration,
  wholeNumber,
} from "../scalars.ts";
import { nodePoolFields } from "./topology.ts";

/** The defaults of kube-controller-manager 1.36 and of the metrics-server manifest. */
export const AUTOSCALING_DEFAULTS = {
  syncPeriod: "15s",
  downscaleStabilization: "5m",
  tolerance: 0.1,
  cpuInitializationPeriod: "5m",
  initialReadinessDelay: "30s",
  resolution: "15s",
} as const;

/**
 * The defaults of the Cluster Autoscaler for Kubernetes 1.36 and of Karpenter. The provisioning time is
 * typical of virtual machines in the large clouds.
 */
export const NODE_DEFAULTS = {
  provisioning: { logNormal: { median: "90s", p99: "6m" } },
  expander: ["least-waste"],
  scanInterval: "10s",
  maxNodeProvisionTime: "15m",
  initialNodeGroupBackoffDuration: "5m",
  maxNodeGroupBackoffDuration: "30m",
  nodeGroupBackoffResetTimeout: "3h",
  utilizationThreshold: 0.5,
  unneededTime: "10m",
  unreadyTime: "20m",
  delayAfterAdd: "10m",
  consolidateAfter: "0s",
  budget: 0.1,
} as const;

const EXPANDER_NAMES = ["least-waste", "most-pods", "least-nodes", "priority", "random"] as const;

const horizontal = z.strictObject({
  enabled: optional(
    flag,
    "Whether the controller runs. If `false`, the HorizontalPodAutoscalers in the manifests have no effect.",
    true,
  ),
  syncPeriod: optional(
    positiveDuration,
    "How often each HorizontalPodAutoscaler is evaluated (kube-controller-manager `--horizontal-pod-autoscaler-sync-period`).",
    AUTOSCALING_DEFAULTS.syncPeriod,
  ),
  downscaleStabilization: optional(
    duration,
    "The controller does not scale down below its highest recommendation in this window (`--horizontal-pod-autoscaler-downscale-stabilization`).",
    AUTOSCALING_DEFAULTS.downscaleStabilization,
  ),
  tolerance: optional(
    fraction,
    "How far the ratio of a metric to its target may differ from 1 before the controller scales (`--horizontal-pod-autoscaler-tolerance`).",
    AUTOSCALING_DEFAULTS.tolerance,
  ),
  cpuInitializationPeriod: optional(
    duration,
    "The period after a pod starts during which its CPU samples may be ignored (`--horizontal-pod-autoscaler-cpu-initialization-period`).",
    AUTOSCALING_DEFAULTS.cpuInitializationPeriod,
  ),
  initialReadinessDelay: optional(
    duration,
    "The period after a pod starts during which readiness changes count as its initial readiness (`--horizontal-pod-autoscaler-initial-readiness-delay`).",
    AUTOSCALING_DEFAULTS.initialReadinessDelay,
  ),
});

const scaleDown = z.strictObject({
  enabled: optional(flag, "Whether the Cluster Autoscaler removes nodes (`--scale-down-enabled`).", true),
  utilizationThreshold: optional(
    fraction,
    "A node is considered for removal only if its pods request less than this fraction of its resources (`--scale-down-utilization-threshold`).",
    NODE_DEFAULTS.utilizationThreshold,
  ),
  unneededTime: optional(
    duration,
    "How long a node must be unneeded before it is removed (`--scale-down-unneeded-time`).",
    NODE_DEFAULTS.unneededTime,
  ),
  unreadyTime: optional(
    duration,
    "How long a NotReady node must be unneeded before it is removed (`--scale-down-unready-time`).",
    NODE_DEFAULTS.unreadyTime,
  ),
  delayAfterAdd: optional(
    duration,
    "How long scale-down is suspended after a scale-up (`--scale-down-delay-after-add`).",
    NODE_DEFAULTS.delayAfterAdd,
  ),
});

const disruption = z.strictObject({
  enabled: optional(
    flag,
    "Whether Karpenter consolidates nodes, and replaces expired and drifted ones.",
    true,
  ),
  consolidationPolicy: optional(
    oneOf(["WhenEmptyOrUnderutilized", "WhenEmpty"]),
    "Which nodes Karpenter may consolidate (NodePool `spec.disruption.consolidationPolicy`). With `WhenEmpty`, nodes that run workload pods are kept.",
    "WhenEmptyOrUnderutilized",
  ),
  consolidateAfter: optional(
    duration,
    "How long Karpenter waits after a pod was last bound to a node, or began to terminate or ended there, before it consolidates that node (NodePool `spec.disruption.consolidateAfter`).",
    NODE_DEFAULTS.consolidateAfter,
  ),
  budget: optional(
    fraction,
    "The fraction of the nodes that may be disrupted at the same time, rounded up (NodePool `spec.disruption.budgets`).",
    NODE_DEFAULTS.budget,
  ),
});

/** The fields of `nodes` that apply to only one of the two autoscalers. */
export const AUTOSCALER_SPECIFIC_FIELDS = {
  "cluster-autoscaler": [
    "expander",
    "priorities",
    "balanceSimilar",
    "scanInterval",
    "maxNodeProvisionTime",
    "initialNodeGroupBackoffDuration",
    "maxNodeGroupBackoffDuration",
    "nodeGroupBackoffResetTimeout",
    "maxNodesTotal",
    "maxCoresTotal",
    "maxMemoryTotal",
    "scaleDown",
  ],
  karpenter: ["disruption", "drift", "preferencePolicy", "minValuesPolicy", "spotToSpotConsolidation"],
} as const;

const drift = z.strictObject({
  at: duration.describe("When the nodes become drifted."),
  nodePool: optional(z.string().min(1), "The NodePool whose nodes drift. Default: all NodePools."),
});

const { instanceType, allocatable, labels, taints } = nodePoolFields.shape;

const group = z.strictObject({
  name: z
    .string()
    .min(1)
    .describe(
      "The name in the nodes' group label, such as `eks.amazonaws.com/nodegroup` or `cloud.google.com/gke-nodepool`, or the name of pools in `topology`. `fargate` stands for all Fargate nodes.",
    ),
  min: optional(
    wholeNumber(0),
    "The smallest number of nodes in all zones together. Default: the number at the start.",
  ),
  max: optional(
    wholeNumber(1, 200_000),
    "The largest number of nodes in all zones together. Default: no limit.",
  ),
  zones: optional(
    z.array(locationName).min(1),
    "The zones in which the group can get nodes. Default: those that it has nodes in, or all if it has none.",
  ),
  template: optional(
    z.strictObject({ instanceType, allocatable, labels, taints }),
    "Describes the nodes of a group that has none at the start.",
  ),
  missingTags: optional(
    z.array(z.string().regex(/^(?:label|taint)\/./, { error: "expected label/KEY or taint/KEY" })),
    "The tags below `k8s.io/cluster-autoscaler/node-template/` that a self-managed group on AWS lacks, such as `label/role`. The Cluster Autoscaler does not know these labels and taints until the group has had a node.",
    [],
  ),
});

export const nodeAutoscaler = z.strictObject({
  by: optional(
    oneOf(["cluster-autoscaler", "karpenter"]),
    "The autoscaler that adds and removes nodes.",
    "cluster-autoscaler",
  ),
  provisioning: optional(
    distribution,
    "The time from a request for a new node until its kubelet starts.",
    NODE_DEFAULTS.provisioning,
  ),
  groups: optional(
    z.array(group),
    "The autoscaled node groups, in addition to Karpenter's NodePools and to the pools that set `min` or `max`.",
    [],
  ),
  avoidFailedZones: optional(
    flag,
    "Whether a request for a node fails at once in a zone that is down or cut off, so that another zone is tried. Otherwise it times out after `maxNodeProvisionTime`. Default: false for the pools that set `min` or `max`, and else true.",
  ),
  expander: optional(
    z.array(oneOf(EXPANDER_NAMES)).min(1),
    "The strategies that choose a pool when several could be scaled up (Cluster Autoscaler `--expander`). Each one breaks the ties of the previous one.",
    NODE_DEFAULTS.expander,
  ),
  priorities: optional(
    z.record(z.string().regex(/^[0-9]+$/, { error: "expected a whole number" }), z.array(z.string().min(1))),
    "The configuration of the `priority` expander. It maps each priority to regular expressions that match pool names of the form `<centre>/<pool>`. The highest priority wins.",
    {},
  ),
  balanceSimilar: optional(
    flag,
    "Whether a scale-up is balanced among similar pools (Cluster Autoscaler `--balance-similar-node-groups`).",
    false,
  ),
  scanInterval: optional(
    positiveDuration,
    "How often the cluster is evaluated for scaling (Cluster Autoscaler `--scan-interval`).",
    NODE_DEFAULTS.scanInterval,
  ),
  maxNodeProvisionTime: optional(
    positiveDuration,
    "The time after which a request for a node is given up if the node has not registered (Cluster Autoscaler `--max-node-provision-time`).",
    NODE_DEFAULTS.maxNodeProvisionTime,
  ),
  initialNodeGroupBackoffDuration: optional(
    positiveDuration,
    "How long a node group is not scaled up after a request was given up (Cluster Autoscaler `--initial-node-group-backoff-duration`). It doubles with each further failure.",
    NODE_DEFAULTS.initialNodeGroupBackoffDuration,
  ),
  maxNodeGroupBackoffDuration: optional(
    positiveDuration,
    "The limit of that doubling (Cluster Autoscaler `--max-node-group-backoff-duration`).",
    NODE_DEFAULTS.maxNodeGroupBackoffDuration,
  ),
  nodeGroupBackoffResetTimeout: optional(
    positiveDuration,
    "The time without a failure after which the back-off starts again from its initial value (Cluster Autoscaler `--node-group-backoff-reset-timeout`).",
    NODE_DEFAULTS.nodeGroupBackoffResetTimeout,
  ),
  maxNodesTotal: optional(
    wholeNumber(1),
    "The cluster is not scaled up beyond this number of nodes (Cluster Autoscaler `--max-nodes-total`). Default: no limit.",
  ),
  maxCoresTotal: optional(
    wholeNumber(1),
    "The cluster is not scaled up beyond this number of cores (the maximum of Cluster Autoscaler `--cores-total`). Default: no limit.",
  ),
  maxMemoryTotal: optional(
    byteSize,
    "The cluster is not scaled up beyond this much memory (the maximum of Cluster Autoscaler `--memory-total`). Default: no limit.",
  ),
  scaleDown: optional(scaleDown, "The Cluster Autoscaler's settings for removing nodes."),
  disruption: optional(
    disruption,
    "Karpenter's settings for removing nodes or replacing them with cheaper ones. A setting that is given here replaces that of every NodePool in the manifests.",
  ),
  drift: optional(
    z.array(drift),
    "Changes, such as a new image, after which Karpenter replaces the nodes that it has at that time.",
    [],
  ),
  preferencePolicy: optional(
    oneOf(["Respect", "Ignore"]),
    "Whether Karpenter treats preferred affinities and `ScheduleAnyway` constraints as required for as long as some node can meet them (`--preference-policy`).",
    "Respect",
  ),
  minValuesPolicy: optional(
    oneOf(["Strict", "BestEffort"]),
    "Whether Karpenter refuses a pod or lowers a NodePool's `minValues` if too few instance types remain (`--min-values-policy`).",
    "Strict",
  ),
  spotToSpotConsolidation: optional(
    flag,
    "Whether Karpenter may replace spot nodes with a cheaper spot node (the feature gate `SpotToSpotConsolidation`).",
    false,
  ),
});

const metric = z.strictObject({
  name: z.string().min(1).describe("The name of the metric in the HorizontalPodAutoscaler."),
  type: oneOf(["requests", "waiting"]).describe(
    "What the metric measures. `requests`: the requests served per second. `waiting`: the unfinished requests, both queued and in progress.",
  ),
  service: optional(namespacedName, "For an External metric: the Service whose requests it measures."),
});

export const autoscaling = z.strictObject({
  horizontal: optional(horizontal, "The settings of the HorizontalPodAutoscaler controller."),
  vertical: optional(
    flag,
    "Whether the results include the resource requests that the VerticalPodAutoscaler would recommend for each workload in `workload.load`.",
    false,
  ),
  nodes: optional(
    nodeAutoscaler,
    "Enables a node autoscaler for Karpenter's NodePools, the named `groups`, and the pools that set `min` or `max`.",
  ),
  metricsResolution: optional(
    positiveDuration,
    "How often CPU and memory usage are sampled (metrics-server `--metric-resolution`).",
    AUTOSCALING_DEFAULTS.resolution,
  ),
  metrics: optional(
    z.array(metric),
    "Defines the Pods, Object and External metrics that the HorizontalPodAutoscalers use. A metric that is not listed here is unavailable.",
    [],
  ),
});

export type AutoscalingInput = z.infer<typeof autoscaling>;
export type GroupInput = z.infer<typeof group>;
