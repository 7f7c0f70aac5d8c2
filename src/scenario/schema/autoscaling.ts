/** The schema of `spec.autoscaling`. The HorizontalPodAutoscaler objects themselves are in the manifests. */
import { z } from "zod";
import { flag, oneOf, optional } from "../fields.js";
import {
  distribution,
  duration,
  fraction,
  namespacedName,
  positiveDuration,
  wholeNumber,
} from "../scalars.js";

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
  utilizationThreshold: 0.5,
  unneededTime: "10m",
  unreadyTime: "20m",
  delayAfterAdd: "10m",
  consolidateAfter: "0s",
  budget: 0.1,
} as const;

const EXPANDER_NAMES = ["least-waste", "most-pods", "least-nodes", "priority", "random"] as const;

const horizontal = z.strictObject({
  enabled: optional(flag, "false: the manifests' HorizontalPodAutoscalers do nothing.", true),
  syncPeriod: optional(
    positiveDuration,
    "--horizontal-pod-autoscaler-sync-period.",
    AUTOSCALING_DEFAULTS.syncPeriod,
  ),
  downscaleStabilization: optional(
    duration,
    "--horizontal-pod-autoscaler-downscale-stabilization.",
    AUTOSCALING_DEFAULTS.downscaleStabilization,
  ),
  tolerance: optional(fraction, "--horizontal-pod-autoscaler-tolerance.", AUTOSCALING_DEFAULTS.tolerance),
  cpuInitializationPeriod: optional(
    duration,
    "--horizontal-pod-autoscaler-cpu-initialization-period.",
    AUTOSCALING_DEFAULTS.cpuInitializationPeriod,
  ),
  initialReadinessDelay: optional(
    duration,
    "--horizontal-pod-autoscaler-initial-readiness-delay.",
    AUTOSCALING_DEFAULTS.initialReadinessDelay,
  ),
});

const scaleDown = z.strictObject({
  enabled: optional(flag, "false: nodes are never given back.", true),
  utilizationThreshold: optional(
    fraction,
    "--scale-down-utilization-threshold: a node of which more is requested stays.",
    NODE_DEFAULTS.utilizationThreshold,
  ),
  unneededTime: optional(duration, "--scale-down-unneeded-time.", NODE_DEFAULTS.unneededTime),
  unreadyTime: optional(duration, "--scale-down-unready-time.", NODE_DEFAULTS.unreadyTime),
  delayAfterAdd: optional(duration, "--scale-down-delay-after-add.", NODE_DEFAULTS.delayAfterAdd),
});

const disruption = z.strictObject({
  consolidationPolicy: optional(
    oneOf(["WhenEmptyOrUnderutilized", "WhenEmpty"]),
    "WhenEmpty: nodes with pods stay.",
    "WhenEmptyOrUnderutilized",
  ),
  consolidateAfter: optional(
    duration,
    "A node stays for so long after the last pod came.",
    NODE_DEFAULTS.consolidateAfter,
  ),
  budget: optional(fraction, "Share of the nodes that may go at a time, rounded up.", NODE_DEFAULTS.budget),
});

/** The fields of `nodes` that apply to only one of the two autoscalers. */
export const AUTOSCALER_SPECIFIC_FIELDS = {
  "cluster-autoscaler": [
    "expander",
    "priorities",
    "balanceSimilar",
    "scanInterval",
    "maxNodesTotal",
    "scaleDown",
  ],
  karpenter: ["disruption"],
} as const;

const nodes = z.strictObject({
  by: optional(
    oneOf(["cluster-autoscaler", "karpenter"]),
    "Who orders and gives back nodes.",
    "cluster-autoscaler",
  ),
  provisioning: optional(distribution, "From an order to a kubelet that starts.", NODE_DEFAULTS.provisioning),
  expander: optional(
    z.array(oneOf(EXPANDER_NAMES)).min(1),
    "--expander: which pool grows, where several would help; each one narrows the last one's choice.",
    NODE_DEFAULTS.expander,
  ),
  priorities: optional(
    z.record(z.string().regex(/^[0-9]+$/, { error: "expected a whole number" }), z.array(z.string().min(1))),
    "For the expander `priority`: number to patterns in names of pools, <centre>/<pool>; the highest number wins.",
    {},
  ),
  balanceSimilar: optional(flag, "--balance-similar-node-groups.", false),
  scanInterval: optional(positiveDuration, "--scan-interval.", NODE_DEFAULTS.scanInterval),
  maxNodesTotal: optional(wholeNumber(1), "--max-nodes-total; default: no limit."),
  scaleDown: optional(scaleDown, "When the Cluster Autoscaler gives nodes back."),
  disruption: optional(disruption, "When Karpenter gives nodes back, or changes them for cheaper ones."),
});

const metric = z.strictObject({
  name: z.string().min(1).describe("Its name in the manifests."),
  is: oneOf(["requests", "waiting"]).describe(
    "requests: answered a second. waiting: not answered yet, whether a pod works on them or not.",
  ),
  service: optional(namespacedName, "Of which service, for an External metric."),
});

export const autoscaling = z.strictObject({
  horizontal: optional(horizontal, "The HorizontalPodAutoscaler's controller."),
  vertical: optional(
    flag,
    "true: results say what the pods of each workload with a cost should request, as the VerticalPodAutoscaler would.",
    false,
  ),
  nodes: optional(nodes, "An autoscaler of nodes; its groups are the pools with `min` or `max`."),
  metricsResolution: optional(
    positiveDuration,
    "metrics-server's --metric-resolution: the use of CPU and memory is known so often.",
    AUTOSCALING_DEFAULTS.resolution,
  ),
  metrics: optional(
    z.array(metric),
    "What the manifests' Pods, Object and External metrics are; one that is not here is not available.",
    [],
  ),
});

export type AutoscalingInput = z.infer<typeof autoscaling>;
