/** The schema of `spec.kubelet`. A field that models a Kubernetes setting has that setting's name. */
import { z } from "zod";
import { KUBELET_DEFAULTS } from "../defaults.ts";
import { flag, oneOf, optional } from "../fields.ts";
import {
  distribution,
  duration,
  fraction,
  name,
  positiveDuration,
  positiveNumber,
  wholeNumber,
} from "../scalars.ts";
import { evictionHard } from "./disks.ts";

export const kubelet = z.strictObject({
  nodeLeaseDurationSeconds: optional(
    wholeNumber(1),
    "The duration of the node's Lease (KubeletConfiguration `nodeLeaseDurationSeconds`). The kubelet renews the Lease after a quarter of this time.",
    KUBELET_DEFAULTS.nodeLeaseDurationSeconds,
  ),
  leaseJitter: optional(
    fraction,
    "The largest random delay of a Lease renewal, as a fraction of the renewal interval.",
    KUBELET_DEFAULTS.leaseJitter,
  ),
  nodeStatusUpdateFrequency: optional(
    positiveDuration,
    "How often the kubelet computes the node's status (KubeletConfiguration `nodeStatusUpdateFrequency`).",
    KUBELET_DEFAULTS.nodeStatusUpdateFrequency,
  ),
  kubeAPIQPS: optional(
    positiveNumber(),
    "The sustained number of API requests per second for each kubelet (KubeletConfiguration `kubeAPIQPS`).",
    KUBELET_DEFAULTS.kubeAPIQPS,
  ),
  kubeAPIBurst: optional(
    wholeNumber(1),
    "The largest burst of API requests for each kubelet (KubeletConfiguration `kubeAPIBurst`).",
    KUBELET_DEFAULTS.kubeAPIBurst,
  ),
  sandbox: optional(
    distribution,
    "The time to create a pod's sandbox and set up its network.",
    KUBELET_DEFAULTS.sandbox,
  ),
  imagePull: optional(distribution, "The time to pull a pod's images.", KUBELET_DEFAULTS.imagePull),
  registry: optional(
    z.union([name, z.array(name).min(1)], { error: "expected a centre, or a list of centres" }),
    "The centre that hosts the image registry, or a list of the centres that host it or a mirror. If it is set, each node pulls the images that it lacks, and caches them. A pod that needs a pull waits while all are unreachable. By default, every pod start takes `imagePull` and pulls never fail.",
  ),
  serializeImagePulls: optional(
    flag,
    "With `registry`: whether a node pulls for one pod at a time (KubeletConfiguration `serializeImagePulls`). Default: `true`, unless `maxParallelImagePulls` is above 1.",
  ),
  maxParallelImagePulls: optional(
    wholeNumber(1),
    "With `registry`: the largest number of simultaneous pulls on a node (KubeletConfiguration `maxParallelImagePulls`). Default: no limit, unless pulls are serialized.",
  ),
  pullsAtFullSpeed: optional(
    wholeNumber(1),
    "With `registry`: how many simultaneous pulls a node's network and disk carry without slowing down. More share that bandwidth equally. With the default, parallel pulls let a short pull overtake a long one, but the last ends no sooner.",
    1,
  ),
  prePulledImages: optional(
    flag,
    "With `registry`: whether the nodes that exist at the start already have every image. A node that joins later still pulls.",
    false,
  ),
  container: optional(
    distribution,
    "The time to create and start a pod's containers.",
    KUBELET_DEFAULTS.container,
  ),
  relist: optional(
    distribution,
    "The time from the start of a pod's containers until the kubelet notices it (the PLEG relist). A pod without a readiness probe then becomes Ready.",
    KUBELET_DEFAULTS.relist,
  ),
  readiness: optional(
    distribution,
    "The time from the start of a pod's containers until the application responds to requests and probes.",
    KUBELET_DEFAULTS.readiness,
  ),
  initContainer: optional(
    distribution,
    "How long each init container runs, excluding the time to start it. `workload.initContainers` overrides this for individual containers.",
    KUBELET_DEFAULTS.initContainer,
  ),
  termination: optional(
    distribution,
    "The time from SIGTERM until a pod's last container exits. It is limited by the pod's `terminationGracePeriodSeconds`.",
    KUBELET_DEFAULTS.termination,
  ),
  shutdownGracePeriod: optional(
    duration,
    "The total time that pods get to terminate during a graceful node shutdown (KubeletConfiguration `shutdownGracePeriod`). It applies to failures of kind `shutdown`.",
    KUBELET_DEFAULTS.shutdownGracePeriod,
  ),
  shutdownGracePeriodCriticalPods: optional(
    duration,
    "The part of `shutdownGracePeriod` that is reserved for pods with a system priority class (KubeletConfiguration `shutdownGracePeriodCriticalPods`).",
    KUBELET_DEFAULTS.shutdownGracePeriodCriticalPods,
  ),
  boot: optional(
    distribution,
    "The time from powering on a node until its kubelet runs.",
    KUBELET_DEFAULTS.boot,
  ),
  evictionHard: optional(
    evictionHard,
    "The free disk space below which the kubelet evicts pods (KubeletConfiguration `evictionHard`). A node has one file system, so the larger threshold applies. If only one is set, the other is 0. Default: 10 % for `nodefs.available` and 15 % for `imagefs.available`.",
  ),
  cpuManagerPolicy: optional(
    oneOf(["none", "static"]),
    "The CPU manager policy (KubeletConfiguration `cpuManagerPolicy`). With `static`, containers of Guaranteed pods that request whole cores get exclusive cores.",
    "none",
  ),
  topologyManagerPolicy: optional(
    oneOf(["none", "best-effort", "restricted", "single-numa-node"]),
    "Whether a container's exclusive cores must be aligned with the pool's `numaNodes` (KubeletConfiguration `topologyManagerPolicy`, with the container scope).",
    "none",
  ),
});
