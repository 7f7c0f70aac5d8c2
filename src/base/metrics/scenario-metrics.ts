/** The metric table's section for Scenarios. A metric covers the time after the warm-up unless it says otherwise. */
import { definitionsBeforeFailure } from "./before-failure.ts";
import { JOB_METRICS } from "./job-metrics.ts";
import { type MetricDefinition, statistic, WAIT_SUBJECTS } from "./metric-definition.ts";
import { PACKING_METRICS } from "./packing-metrics.ts";

const WHOLE_RUN_METRICS = {
  // Requests and recovery
  availability: {
    unit: "share",
    subjects: ["cluster", "service"],
    label: "Success rate",
    description:
      "The fraction of requests that succeeded, among those that had ended. It is absent if there were no requests.",
    better: "higher",
    show: { details: "always", report: "always" },
  },
  requestsLost: {
    unit: "requests",
    subjects: ["service"],
    label: "Failed requests",
    description: "The number of requests that failed. Objectives count less than 0.01 as 0.",
    better: "lower",
  },
  rto: {
    unit: "s",
    subjects: ["workload", "service", "external", "storageClass"],
    label: "Recovery time (RTO)",
    description:
      "The time from a failure, or from a runbook's step that causes an outage, until the workload's success rate has recovered and stays there. With several failures, the longest counts. It is 0 if the failure did no harm; an objective on the mean covers only the other runs. It is reported only for workloads that receive traffic, and is that of their slowest Service. It is reported for a Service that an objective, `primary` or `also` names. For a store outside the cluster, it is the time for which its callers could not write.",
    better: "lower",
    show: { details: "always", report: "always" },
    onlyAfterFailure: true,
  },
  failureRto: {
    unit: "s",
    subjects: ["workload", "service", "external", "storageClass"],
    label: "Recovery time of the failures",
    description:
      "The recovery time without the outages that only a runbook's step caused. It is reported only for runs with both a failure and such an outage. An objective on `rto` with `under` bounds this value.",
    better: "lower",
    onlyAfterFailure: true,
  },
  "rto.etcdLeader": recoveryStage("etcd has a leader", "etcd has a leader again"),
  "rto.kcmLeader": recoveryStage(
    "kube-controller-manager has a leader",
    "kube-controller-manager has a leader again",
  ),
  "rto.schedulerLeader": recoveryStage("kube-scheduler has a leader", "kube-scheduler has a leader again"),
  "rto.nodeUnknown": recoveryStage(
    "the node is marked NotReady",
    "the Ready condition of the first affected node becomes Unknown",
  ),
  "rto.endpointsOut": recoveryStage(
    "lost endpoints are removed",
    "the last lost endpoint is removed from the EndpointSlices",
  ),
  "rto.noExecute": recoveryStage(
    "the node is tainted NoExecute",
    "the first affected node gets a NoExecute taint",
  ),
  "rto.evicted": recoveryStage("the first pod is evicted", "the workload's first pod is marked for deletion"),
  "rto.replacementCreated": recoveryStage("replacements are created", "the last replacement pod is created"),
  "rto.scheduled": recoveryStage("replacements are scheduled", "the last replacement pod is bound to a node"),
  "rto.started": recoveryStage("replacements are Ready", "the last replacement pod is Ready"),
  "rto.endpointsIn": recoveryStage(
    "replacements receive traffic",
    "kube-proxy has the last replacement pod as an endpoint",
  ),
  responseTime: {
    unit: "s",
    subjects: ["service"],
    ...statistic("mean", "Response time"),
    description:
      "The mean time of the successful responses, including those that come after the users' timeout. It starts at the first pod, and includes queueing, work, calls and commits. Requires `workload.load`.",
    better: "lower",
  },
  responseTimeP95: {
    unit: "s",
    subjects: ["service"],
    ...statistic("p95", "Response time"),
    description:
      "The 95th percentile of the time of the successful responses, including those that come after the users' timeout. Requires `workload.load`.",
    better: "lower",
  },
  responseTimeP99: {
    unit: "s",
    subjects: ["service"],
    ...statistic("p99", "Response time"),
    description:
      "The 99th percentile of the time of the successful responses, including those that come after the users' timeout. Requires `workload.load`.",
    better: "lower",
    show: { report: "always" },
  },
  responseTimeMax: {
    unit: "s",
    subjects: ["service"],
    ...statistic("peak", "Response time"),
    description:
      "The highest mean response time in any one step of the load model. Requires `workload.load`.",
    better: "lower",
  },
  latencyP50: {
    unit: "s",
    subjects: ["service", "serviceFromCentre"],
    ...statistic("median", "Network latency"),
    description:
      "The median time that a successful request spends in the network, from its user's centre. It includes calls, retransmissions and commits, but no time in pods, and is not cut off at a timeout. Requires `metrics.latency` or an objective on this metric.",
    better: "lower",
    needs: "latency",
  },
  latencyP99: {
    unit: "s",
    subjects: ["service", "serviceFromCentre"],
    ...statistic("p99", "Network latency"),
    description:
      "The 99th percentile of the time that a successful request spends in the network, from its user's centre. It includes calls, retransmissions and commits, but no time in pods, and is not cut off at a timeout. Requires `metrics.latency` or an objective on this metric.",
    better: "lower",
    needs: "latency",
  },
  normalLatency: {
    unit: "s",
    subjects: ["service"],
    label: "Added request latency",
    description:
      "The mean time that the network and commits add to a request just before the first failure, or else at the end of the run. It has the same parts as `latencyP50`. It is measured when layouts are compared or planned, or if an objective, `primary` or `also` names it.",
    better: "lower",
    needs: "normalLatency",
    onlyBeforeFailure: true,
  },
  fullCapacity: {
    unit: "s",
    subjects: ["workload"],
    label: "Time to full capacity",
    description:
      "The time from a failure until every pod that the workload lost is back or replaced. With several failures, the longest counts. It is reported only for workloads that lost pods.",
    better: "lower",
    show: { report: "always" },
    onlyAfterFailure: true,
  },
  timeWithoutPods: {
    unit: "s",
    subjects: ["workload"],
    label: "Time without a running pod",
    description:
      "The time from a failure that takes every Ready pod of a Deployment, ReplicaSet or StatefulSet until it has one again. It is 0 if a pod survives. With several failures, the longest counts. It is reported only for workloads that lost pods, and only if an objective, `primary` or `also` names it.",
    better: "lower",
    needs: "timeWithoutPods",
    onlyAfterFailure: true,
  },

  // Data
  rpo: {
    unit: "s",
    subjects: ["data", "etcdObjects"],
    label: "Data loss (RPO)",
    description:
      "How far the most up-to-date surviving copy was behind the acknowledged writes when the primary was lost. With several losses, the longest counts. For damaged data, it is the time from the newest clean copy to the notice. The time for which a second primary accepted writes is added. If neither a copy nor a backup survived, the value is only a lower bound. It is reported for each item of `spec.data`, for each application with a primary, and for `etcd/objects` after etcd was restored from a backup or from one member.",
    better: "lower",
    onlyAfterFailure: true,
  },
  writesLost: {
    unit: "writes",
    subjects: ["data", "etcdObjects"],
    label: "Lost writes",
    description:
      "The number of acknowledged writes that no surviving copy had when the primary was lost. For an application, all losses of the run add up, and include `writesStranded`. It is reported for each item of `spec.data`, and for `etcd/objects` after etcd was restored from a backup or from one member.",
    better: "lower",
    onlyAfterFailure: true,
  },
  writesStranded: {
    unit: "writes",
    subjects: ["data"],
    label: "Stranded writes",
    description:
      "The acknowledged writes that a replaced primary or a second quorum accepted, because nothing had fenced it. This is an upper bound, because they are counted at the full rate of writes, whether or not clients reach the old side. It is reported for an application with a primary, a `size` or a `backup`, or on which a runbook acts.",
    better: "lower",
    onlyAfterFailure: true,
  },
  singleCopy: {
    unit: "s",
    subjects: ["data"],
    label: "Time without a second copy",
    description:
      "The total time for which fewer than two running members had the acknowledged data, apart from the normal replication lag. A backup does not count. If that lasts until the end of the run, the value is only a lower bound.",
    better: "lower",
    onlyAfterFailure: true,
  },
  writesStopped: {
    unit: "s",
    subjects: ["data"],
    label: "Time without writes",
    description:
      "The total time during which an item of `spec.data` could not accept writes. It is also reported for each application with a primary. For a broker with partitions, it is their mean.",
    better: "lower",
  },
  writeLatency: {
    unit: "ms",
    subjects: ["data"],
    label: "Added write latency",
    description:
      "The mean time for which an application's primary waits for its replicas to confirm a write, until the first failure. It counts only the round trips between centres, and is 0 for asynchronous replication.",
    better: "lower",
    onlyBeforeFailure: true,
  },
  writeLatencyMax: {
    unit: "ms",
    subjects: ["data"],
    ...statistic("peak", "Added write latency"),
    description:
      "The mean time of a commit at an application's primary, when it was highest, before or after a failure. It is censored if writes have not resumed by the end. An objective on `writeLatency` that has `under` bounds this metric instead. It is measured only if an objective, `primary` or `also` needs it.",
    better: "lower",
    needs: "writeLatencyMax",
  },
  etcdWriteLatency: {
    unit: "ms",
    subjects: ["cluster"],
    ...statistic("median", "etcd write latency"),
    description:
      "The median time of an etcd write while nothing has failed, for a client beside the first member, which is the leader. It takes a simulation of its own, so it is measured only if an objective, `primary` or `also` names it, or if traffic was rerouted.",
    better: "lower",
    needs: "etcdWriteLatency",
    onlyBeforeFailure: true,
  },
  reroutedWriteLatency: {
    unit: "ms",
    subjects: ["data"],
    label: "Added write latency on a detour",
    description:
      "Like `writeLatency`, but while traffic is rerouted around a failed link. Only runs with such a detour have it.",
    better: "lower",
  },
  reroutedEtcdWriteLatency: {
    unit: "ms",
    subjects: ["cluster"],
    ...statistic("median", "etcd write latency on a detour"),
    description:
      "Like `etcdWriteLatency`, but while traffic is rerouted around a failed link and all centres reach each other. Of several detours, the one that lasted longest counts.",
    better: "lower",
  },

  // Pods and scheduling
  podsCreated: {
    unit: "pods",
    subjects: ["cluster"],
    label: "Pods created",
    description:
      "The number of pods in the whole run, including the warm-up and the pods that exist at the start.",
    better: "neither",
  },
  podsPlaced: {
    unit: "pods",
    subjects: ["cluster"],
    label: "Pods scheduled",
    description:
      "The number of pods that were bound to a node at some time in the whole run, including the warm-up.",
    better: "higher",
    show: { details: "always", report: "always" },
  },
  podsPending: {
    unit: "pods",
    subjects: ["cluster"],
    ...statistic("mean", "Pending pods"),
    description: "The number of pods that wait for a node, averaged over time.",
    better: "lower",
    show: { details: "always" },
  },
  podsPendingMax: {
    unit: "pods",
    subjects: ["cluster"],
    ...statistic("peak", "Pending pods"),
    description: "The highest number of pods that waited for a node at the same time.",
    better: "lower",
  },
  podsPendingAtEnd: {
    unit: "pods",
    subjects: ["cluster"],
    label: "Pending pods at the end",
    description: "The number of pods that still wait for a node when the run ends.",
    better: "lower",
    show: { details: "always", report: "always" },
  },
  podsReady: {
    unit: "pods",
    subjects: ["cluster"],
    ...statistic("mean", "Ready pods"),
    description: "The number of Ready pods, averaged over time.",
    better: "higher",
  },
  schedulingWaitMean: {
    unit: "s",
    subjects: WAIT_SUBJECTS,
    ...statistic("mean", "Scheduling wait"),
    description:
      "The mean time from a pod's creation until it is bound to a node. For a workload, priority or queue, a pod that is never bound counts with its wait so far, and the mean is only a lower bound (censored) if more than 10% of the pods are never bound. For the cluster, such a pod counts only if it is still Pending and has waited longer than every bound pod.",
    better: "lower",
  },
  schedulingWaitP99: {
    unit: "s",
    subjects: WAIT_SUBJECTS,
    ...statistic("p99", "Scheduling wait"),
    description: "The 99th percentile of the time from a pod's creation until it is bound to a node.",
    better: "lower",
    show: { details: "always", report: "always" },
  },
  schedulingWaitMax: {
    unit: "s",
    subjects: WAIT_SUBJECTS,
    ...statistic("longest", "Scheduling wait"),
    description: "The longest time from a pod's creation until it is bound to a node.",
    better: "lower",
  },
  startupP99: {
    unit: "s",
    subjects: ["cluster"],
    ...statistic("p99", "Pod startup time"),
    description: "The 99th percentile of the time from a pod's creation until it is first Ready.",
    better: "lower",
  },
  bindings: {
    unit: "times",
    subjects: ["cluster"],
    label: "Bindings",
    description: "The number of times that a pod was bound to a node.",
    better: "neither",
  },
  unschedulableAttempts: {
    unit: "times",
    subjects: ["cluster"],
    label: "Failed scheduling attempts",
    description: "The number of scheduling attempts that found no node for the pod.",
    better: "lower",
  },
  completion: {
    unit: "s",
    subjects: ["job"],
    label: "Job completion time",
    description:
      "The time from the start of the run until the Job's last pod succeeded. If the Job did not complete, the value is only a lower bound (censored). A CronJob run that never started has no value; `missedRuns` in conditions.csv counts those.",
    better: "lower",
  },
  ...JOB_METRICS,

  // Nodes and resources
  nodesReady: {
    unit: "nodes",
    subjects: ["cluster"],
    ...statistic("mean", "Ready nodes"),
    description: "The number of Ready nodes, averaged over time.",
    better: "higher",
  },
  utilisation: {
    unit: "share",
    subjects: ["resource"],
    ...statistic("mean", "Requested"),
    afterResource: "allocation",
    description:
      "The requests of all bound pods as a fraction of the nodes' allocatable amount of the resource, averaged over time.",
    better: "neither",
    show: { details: "always" },
  },
  utilisationMax: {
    unit: "share",
    subjects: ["resource"],
    ...statistic("peak", "Requested"),
    afterResource: "allocation",
    description:
      "The highest fraction of the nodes' allocatable amount of the resource that bound pods requested at one time.",
    better: "neither",
  },
  utilisationAtEnd: {
    unit: "share",
    subjects: ["resource"],
    label: "Requested at the end",
    afterResource: "allocation at the end",
    description:
      "The fraction of the nodes' allocatable amount of the resource that bound pods request when the run ends.",
    better: "neither",
    show: { details: "withoutTraffic" },
  },
  ...PACKING_METRICS,
  deviceAllocationMean: {
    unit: "share",
    subjects: ["driver"],
    label: "Mean device allocation",
    description:
      "The fraction of a DRA driver's devices that are allocated to claims, averaged over time. Admin access does not count, and a shared device counts once.",
    better: "higher",
    show: { details: "always" },
  },
  deviceAllocationAtEnd: {
    unit: "share",
    subjects: ["driver"],
    label: "Final device allocation",
    description: "The fraction of a DRA driver's devices that are allocated to claims when the run ends.",
    better: "higher",
  },

  // Disruptions
  evictions: {
    unit: "times",
    subjects: ["cluster"],
    label: "Taint evictions",
    description:
      "The number of pods that were evicted because of a NoExecute taint that they did not tolerate, or no longer tolerated.",
    better: "lower",
    show: { details: "ifNonZero" },
  },
  preemptions: {
    unit: "times",
    subjects: ["cluster"],
    label: "Preemptions",
    description: "The number of pods that the scheduler preempted in favour of pods with a higher priority.",
    better: "lower",
    show: { details: "ifNonZero" },
  },
  descheduled: {
    unit: "pods",
    subjects: ["cluster"],
    label: "Descheduler evictions",
    description: "The number of pods that the descheduler evicted. Requires `spec.descheduler`.",
    better: "lower",
    show: { details: "always" },
  },
  restartsByOverload: {
    unit: "times",
    subjects: ["cluster"],
    label: "Restarts under overload",
    description:
      "The number of container restarts caused by liveness probes that failed because the pod was overloaded. Requires `workload.load`.",
    better: "lower",
  },
  memoryKills: {
    unit: "times",
    subjects: ["cluster"],
    label: "OOM kills",
    description:
      "The number of times that a container was OOM-killed. Requires memory use in `workload.load`.",
    better: "lower",
  },
  memoryEvictions: {
    unit: "pods",
    subjects: ["cluster"],
    label: "Memory-pressure evictions",
    description:
      "The number of pods that a kubelet evicted under memory pressure. Requires memory use in `workload.load`.",
    better: "lower",
  },
  diskEvictions: {
    unit: "pods",
    subjects: ["cluster"],
    label: "Disk-pressure evictions",
    description:
      "The number of pods that a kubelet evicted under disk pressure, without those that it refused to start. Requires `workload.diskWrites` or `topology.disks`.",
    better: "lower",
  },
  storageLimitEvictions: {
    unit: "pods",
    subjects: ["cluster"],
    label: "Evictions at a storage limit",
    description:
      "The number of pods that a kubelet evicted for exceeding an `ephemeral-storage` limit or an `emptyDir.sizeLimit`. Requires `workload.diskWrites`.",
    better: "lower",
  },
  leaderChanges: {
    unit: "changes",
    subjects: ["cluster"],
    label: "Leader changes",
    description: "The number of times that etcd, kube-controller-manager or kube-scheduler got a new leader.",
    better: "lower",
  },

  // Autoscaling and cost
  replicas: {
    unit: "pods",
    subjects: ["scalableWorkload"],
    ...statistic("mean", "Replicas"),
    description:
      "The workload's desired number of replicas, averaged over time. Requires a HorizontalPodAutoscaler.",
    better: "neither",
  },
  replicasMax: {
    unit: "pods",
    subjects: ["scalableWorkload"],
    ...statistic("peak", "Replicas"),
    description: "The workload's highest desired number of replicas. Requires a HorizontalPodAutoscaler.",
    better: "neither",
  },
  replicasMin: {
    unit: "pods",
    subjects: ["scalableWorkload"],
    ...statistic("lowest", "Replicas"),
    description: "The workload's lowest desired number of replicas. Requires a HorizontalPodAutoscaler.",
    better: "neither",
  },
  scalings: {
    unit: "times",
    subjects: ["scalableWorkload"],
    label: "Scaling events",
    description: "The number of times that a HorizontalPodAutoscaler changed the workload's replicas.",
    better: "neither",
  },
  scalingReversals: {
    unit: "times",
    subjects: ["scalableWorkload"],
    label: "Scaling reversals",
    description:
      "The number of times that a HorizontalPodAutoscaler scaled the workload down after scaling it up, or up after scaling it down.",
    better: "lower",
  },
  cpuRecommended: {
    unit: "cores",
    subjects: ["workload"],
    label: "Recommended CPU request",
    description:
      "The CPU request per pod that the VerticalPodAutoscaler would recommend. Requires `autoscaling.vertical`.",
    better: "neither",
  },
  cpuRecommendedLow: {
    unit: "cores",
    subjects: ["workload"],
    label: "Recommended CPU request (lower bound)",
    description:
      "The lower bound of the VerticalPodAutoscaler's CPU recommendation. Requires `autoscaling.vertical`.",
    better: "neither",
  },
  cpuRecommendedHigh: {
    unit: "cores",
    subjects: ["workload"],
    label: "Recommended CPU request (upper bound)",
    description:
      "The upper bound of the VerticalPodAutoscaler's CPU recommendation. It is absent while the usage history is too short. Requires `autoscaling.vertical`.",
    better: "neither",
  },
  memoryRecommended: {
    unit: "bytes",
    subjects: ["workload"],
    label: "Recommended memory request",
    description:
      "The memory request per pod that the VerticalPodAutoscaler would recommend. Requires `autoscaling.vertical`.",
    better: "neither",
  },
  memoryRecommendedLow: {
    unit: "bytes",
    subjects: ["workload"],
    label: "Recommended memory request (lower bound)",
    description:
      "The lower bound of the VerticalPodAutoscaler's memory recommendation. Requires `autoscaling.vertical`.",
    better: "neither",
  },
  memoryRecommendedHigh: {
    unit: "bytes",
    subjects: ["workload"],
    label: "Recommended memory request (upper bound)",
    description:
      "The upper bound of the VerticalPodAutoscaler's memory recommendation. It is absent while the usage history is too short. Requires `autoscaling.vertical`.",
    better: "neither",
  },
  nodeHours: {
    unit: "hours",
    subjects: ["pool"],
    label: "Node-hours",
    description:
      "The node-hours of the pool that are paid for. Requires a node pool with a price or with autoscaling.",
    better: "lower",
  },
  nodesMax: {
    unit: "nodes",
    subjects: ["pool"],
    ...statistic("peak", "Pool size"),
    description:
      "The highest number of nodes in the pool. Requires a node pool with a price or with autoscaling.",
    better: "neither",
  },
  nodeScalings: {
    unit: "times",
    subjects: ["cluster"],
    label: "Node scaling events",
    description:
      "The number of times that the size of a node pool changed. Requires a node pool with a price or with autoscaling.",
    better: "neither",
  },
  nodeScalingReversals: {
    unit: "times",
    subjects: ["cluster"],
    label: "Node scaling reversals",
    description:
      "The number of times that the cluster autoscaler removed nodes after adding some, or added nodes after removing some. Requires a node pool with a price or with autoscaling.",
    better: "lower",
  },
  cost: {
    unit: "money",
    subjects: ["cluster"],
    label: "Node cost per run",
    description:
      "The node-hours of each pool multiplied by its `price`, summed over the pools, plus `controlPlane.price` and the prices in `spec.external`, which count for the first of several clusters. With `network.standby`, it is only a lower bound. Requires a node pool with a price.",
    better: "lower",
    show: { report: "always" },
  },

  // Isolation
  violation: {
    unit: "s",
    subjects: ["isolation"],
    label: "Time in violation",
    description:
      "The time during which a required rule of `spec.isolation` was violated, summed over the rule's workloads.",
    better: "lower",
    needs: "isolationAudit",
  },
  violationWorst: {
    unit: "pods",
    subjects: ["isolation"],
    ...statistic("peak", "Pods in violation"),
    description:
      "The highest number of a workload's pods that violated a required rule of `spec.isolation` at one time. It counts misplaced pods, or the excess pods in a failure domain that holds more than the rule allows.",
    better: "lower",
    needs: "isolationAudit",
  },
  preferenceKept: {
    unit: "share",
    subjects: ["isolation"],
    label: "Preference satisfied",
    description: "The fraction of the time during which a preferred rule of `spec.isolation` was satisfied.",
    better: "higher",
    needs: "isolationAudit",
  },
  blastRadius: {
    unit: "share",
    subjects: ["workloadByDomain"],
    label: "Blast radius",
    description:
      "The largest fraction of a workload's pods that was ever in one site, centre, rack or node. Requires `spec.isolation` or an objective on this metric.",
    better: "lower",
    needs: "isolationAudit",
  },
} satisfies Record<string, MetricDefinition>;

export const SCENARIO_METRICS = { ...WHOLE_RUN_METRICS, ...definitionsBeforeFailure(WHOLE_RUN_METRICS) };

function recoveryStage(label: string, event: string): MetricDefinition {
  return {
    unit: "s",
    subjects: ["workload"],
    label: `Time until ${label}`,
    description: `The time from a failure until ${event}. With several failures, the one with the workload's longest recovery time counts. The metric is absent if the recovery did not include this stage.`,
    better: "lower",
    onlyAfterFailure: true,
  };
}

/** The times until a workload that lost pods has all of them again, or one. */
export const POD_RETURN_METRICS: readonly string[] = ["fullCapacity", "timeWithoutPods"];
