/**
 * The table of reasons for which requests fail. The summary, causes.csv and the manual all read it.
 * CONTRIBUTING.md explains how to add one.
 */
import type { Setting } from "./settings.ts";

/** The parts of a cause, formatted for use in a sentence. */
export interface CauseWords {
  /** For example `Deployment shop/web`. */
  readonly object: string;
  readonly detail: string;
  /** A list of the details of all the object's rows, the largest first. Several come with their failed requests. */
  readonly allDetails: string;
  /** Set if the object is a store outside the cluster, which has no pods. */
  readonly isPlaced?: boolean;
  /** See `CauseFacts`. */
  readonly replicas?: number | undefined;
  readonly lostAnnouncers?: string | undefined;
  readonly hasLostAllNodes?: true | undefined;
  readonly uncheckedKind?: string | undefined;
  /** It is formatted like `object`. */
  readonly isolatedStore?: string | undefined;
}

export interface CauseKind {
  /** What the cause means and what its `detail` holds, for the manual. */
  readonly description: string;
  /** What happened, as a clause in the past tense. */
  sentence(words: CauseWords): string;
  /** The clause to use instead of `sentence` if the detail is a place, and that differs between runs. */
  anywhere?(words: CauseWords): string;
  /** The setting that decides how much harm the cause does, unless the diagnosis finds a deeper one. */
  readonly setting?: Setting;
}

/** The kubelet probes pods from their own node, so probes do not cross the degraded network. */
const UNNOTICED = "which Kubernetes does not detect";

const NO_NODE_LEFT = "the failure stopped every node, so nothing was left to serve the requests";

export const CAUSE_KINDS = {
  // Infrastructure
  nodeFailure: {
    description: "Pods were on a node that failed or was cut off from the network (detail: the nodes).",
    sentence: ({ object, detail }) => `${object} lost its pods ${detail}`,
    anywhere: ({ object }) => `${object} lost its pods on the nodes that failed`,
    setting: "node-monitor-grace-period",
  },
  allReplicasLost: {
    description: "One failure took every replica of a workload (detail: the replicas and where they ran).",
    sentence: ({ object, detail }) => `${object} had ${detail}, which failed`,
    anywhere: ({ object, replicas }) =>
      `${object} lost ${replicas === 1 ? "its only replica" : "all its replicas"} to one failure`,
  },
  spotInterruption: {
    description:
      "Pods were evicted from, or lost with, spot instances that were reclaimed (detail: the nodes).",
    sentence: ({ object, detail }) => `a spot interruption took the pods of ${object} ${detail}`,
    anywhere: ({ object }) => `a spot interruption took pods of ${object}`,
  },
  nodeNotReady: {
    description: "Running pods were taken out of service because their node was marked NotReady.",
    sentence: ({ object }) => `the nodes of running pods of ${object} were marked NotReady`,
    setting: "node-monitor-grace-period",
  },
  partition: {
    description: "Proxies sent requests to pods that they could not reach (detail: the proxies' centre).",
    sentence: ({ object, allDetails, isPlaced, isolatedStore }) => {
      if (isolatedStore)
        return `the only pod of ${isolatedStore} was cut off, and no replica could take over`;
      return isPlaced
        ? `callers in ${allDetails} could not reach the primary of ${object}`
        : `proxies in ${allDetails} sent requests to pods of ${object} that they could not reach`;
    },
    setting: "trafficDistribution",
  },
  packetLoss: {
    description: "The network dropped packets, and TCP's retransmissions took longer than clients wait.",
    sentence: ({ object, isPlaced }) =>
      `the network dropped packets on the way to the ${isPlaced ? "primary" : "pods"} of ${object}, ${UNNOTICED}`,
    setting: "trafficDistribution",
  },
  slowNetwork: {
    description: "Round trips over the network took longer than a timeout allows.",
    sentence: ({ object, isPlaced }) =>
      `the network to the ${isPlaced ? "primary" : "pods"} of ${object} was too slow for the timeout, ${UNNOTICED}`,
    setting: "trafficDistribution",
  },
  slowCommit: {
    description:
      "Writes timed out while their commits waited for a replica over a slow or lossy network (detail: the link).",
    sentence: ({ object, detail }) => `the commits of ${object} waited too long for ${detail}`,
    anywhere: ({ object }) => `the commits of ${object} waited too long for a slow or lossy link`,
  },
  deadConnection: {
    description:
      "Clients sent requests into keep-alive connections whose pod had vanished without closing them.",
    sentence: ({ object, isPlaced }) =>
      `clients kept using their open connections to ${isPlaced ? "the lost primary" : "vanished pods"} of ${object}`,
  },
  entryFailover: {
    description:
      "Users entered at a centre without power, or at a centre or cluster that had no node up, and had not been moved yet (detail: the centre or cluster).",
    sentence: ({ detail }) => `users' requests entered at ${detail}, which was down`,
    anywhere: () => "users kept entering the cluster where it was down",
    setting: "network.entryFailover",
  },
  noCentreLeft: {
    description:
      "Every centre that the clients could use was without power (detail: the one that they used).",
    sentence: ({ detail, hasLostAllNodes }) =>
      hasLostAllNodes ? NO_NODE_LEFT : `clients had nowhere else to go when ${detail} was down`,
    anywhere: () => "every location that clients could use was down",
  },
  noHealthyCentre: {
    description:
      "Every centre had failed the health checks of a DNS name, which gave no address or that of a centre that was down, although another centre could serve.",
    sentence: ({ object }) => `${object} found no healthy location, although one could serve`,
    setting: "whenAllUnhealthy",
  },
  manualFailback: {
    description: "The only healthy centres of a DNS name were waiting for a manual failback.",
    sentence: ({ object }) => `${object} kept users from a healthy location that waited for its failback`,
    setting: "failback",
  },
  entryPoint: {
    description: "An entry point had no working host or backend, or still used one that was down.",
    sentence: ({ object, lostAnnouncers, hasLostAllNodes, uncheckedKind }) => {
      if (hasLostAllNodes) return NO_NODE_LEFT;
      if (lostAnnouncers !== undefined)
        return `no node announced the address, because all those that ${lostAnnouncers} selects were lost`;
      return uncheckedKind === "nodePort"
        ? `${object} has no health checks, so clients kept connecting to nodes that were down or cut off`
        : `${object} was down or sent requests to a target that was down`;
    },
  },
  ejected: {
    description: "A proxy's passive health checks still kept working backends out of rotation.",
    sentence: ({ object }) =>
      `after earlier errors, the proxy kept the working backends of ${object} out of rotation`,
  },
  deadTarget: {
    description: "A load balancer still used a node, or the address of a zone, that was down or cut off.",
    sentence: ({ object }) => `${object} kept sending requests to a node or zone that was down or cut off`,
  },
  nodeWithoutPod: {
    description:
      "Under `externalTrafficPolicy: Local`, a load balancer still used a node that had no pod (detail: the load balancer).",
    sentence: ({ object, detail }) =>
      `${object} has externalTrafficPolicy: Local, and load balancer ${detail} kept sending to nodes that had no pod left`,
    setting: "externalTrafficPolicy",
  },
  lateDeregistration: {
    description:
      "A load balancer sent requests to terminating pods that had exited (detail: the load balancer).",
    sentence: ({ object, detail }) =>
      `terminating pods of ${object} exited before load balancer ${detail} had stopped sending to them`,
    setting: "lifecycle.preStop",
  },
  pendingTarget: {
    description:
      "Pods were Ready, but a load balancer had not registered them or found them healthy yet (detail: the load balancer).",
    sentence: ({ object, detail }) =>
      `load balancer ${detail} had not started to use the Ready pods of ${object}`,
    setting: "readinessGates",
  },
  zoneNotEnabled: {
    description: "All working pods were outside the zones of a cloud load balancer (detail: those zones).",
    sentence: ({ object, detail }) =>
      `${object} is a load balancer only in ${detail}, so it could not use the working pods elsewhere`,
  },
  zoneWithoutTarget: {
    description:
      "Clients used a load balancer's address in a zone that had no target left (detail: the load balancer).",
    sentence: ({ object, detail }) =>
      `clients still used load balancer ${detail} in a zone where ${object} had no target`,
    setting: "load_balancing.cross_zone.enabled",
  },
  entryPointCapacity: {
    description: "The hosts of an entry point received more requests than they can forward.",
    sentence: ({ object }) => `${object} received more requests than its hosts can forward`,
  },

  // Containers
  crash: {
    description: "An injected failure killed the containers.",
    sentence: ({ object }) => `containers of ${object} crashed and had to restart`,
  },
  slowStartKilled: {
    description: "A probe killed containers before the application had started (detail: the probe).",
    sentence: ({ object, detail }) =>
      `the ${detail} of ${object} killed its containers before they had started`,
    setting: "startupProbe",
  },
  livenessKill: {
    description: "Overloaded pods failed their liveness probe and were restarted.",
    sentence: ({ object }) => `overloaded pods of ${object} failed their livenessProbe and were restarted`,
    setting: "livenessProbe",
  },
  readinessFailed: {
    description: "Overloaded pods failed their readiness probe and left the endpoints.",
    sentence: ({ object }) => `overloaded pods of ${object} failed their readinessProbe and were not Ready`,
    setting: "readinessProbe",
  },
  readinessDependency: {
    description:
      "Pods left the endpoints because a call of their readiness probe failed (detail: the callee).",
    sentence: ({ object, detail }) => `the readinessProbe of ${object} failed because it calls ${detail}`,
    setting: "readinessProbe",
  },
  livenessDependency: {
    description:
      "Containers were restarted because a call of their liveness probe failed (detail: the callee).",
    sentence: ({ object, detail }) =>
      `the livenessProbe of ${object} failed because it calls ${detail}, and the containers were restarted`,
    setting: "livenessProbe",
  },
  startupDependency: {
    description:
      "Containers could not start because a call of their startup probe failed (detail: the callee).",
    sentence: ({ object, detail }) => `the startupProbe of ${object} failed because it calls ${detail}`,
    setting: "startupProbe",
  },
  oomKill: {
    description: "The kernel killed containers for lack of memory (detail: whose memory ran out).",
    sentence: ({ object, detail }) => `containers of ${object} were OOM-killed at ${detail}`,
    setting: "resources.limits.memory",
  },
  memoryEviction: {
    description: "The kubelet evicted pods because their node was short of memory.",
    sentence: ({ object }) => `the kubelet evicted pods of ${object} under memory pressure`,
    setting: "resources.requests.memory",
  },
  diskEviction: {
    description: "The kubelet evicted pods because the disk of their node was nearly full.",
    sentence: ({ object }) => `the kubelet evicted pods of ${object} under disk pressure`,
  },
  storageLimit: {
    description: "The kubelet evicted pods that had written more than a limit allows (detail: the field).",
    sentence: ({ object, detail }) => `the kubelet evicted pods of ${object} that exceeded their ${detail}`,
  },
  brokenVersion: {
    description: "A rollout installed a version that crashes or never responds (detail: its image).",
    sentence: ({ object, detail }) => `${object} ran a broken version${detail === "" ? "" : ` (${detail})`}`,
    setting: "readinessProbe",
  },
  brokenPod: {
    description: "Pods were broken in the snapshot, or replaced such pods (detail: their state).",
    sentence: ({ object, detail }) => `pods of ${object} were ${detail}`,
  },
  portConflict: {
    description: "Two containers of a pod listen on the same port, so the pod never becomes Ready.",
    sentence: ({ object }) => `two containers of ${object} used the same port and kept crashing`,
    setting: "containerPort",
  },
  imagePull: {
    description: "Pods waited for an image because the registry was unreachable.",
    sentence: ({ object }) => `pods of ${object} could not pull their image from the unreachable registry`,
    setting: "image",
  },
  imagePullAlways: {
    description:
      "The image was on the node, but `imagePullPolicy: Always` needs the unreachable registry (detail: the tag that implies that policy, if one does).",
    sentence: ({ object, detail }) =>
      `containers of ${object} could not start although their image was on the node: ${detail ? `${detail}, which implies imagePullPolicy: Always, and that` : "imagePullPolicy: Always"} needs the registry, which was unreachable`,
    setting: "imagePullPolicy",
  },
  imagePullQueue: {
    description:
      "Pods waited at least 30s for their images, and their node was still pulling those of other pods.",
    sentence: ({ object }) => `pods of ${object} waited in their node's queue of image pulls`,
  },
  slowImagePull: {
    description: "Pods waited at least 30s for their images, which their node was pulling.",
    sentence: ({ object }) => `pods of ${object} waited for their images to be pulled`,
  },
  volume: {
    description: "Pods waited for a volume to be attached.",
    sentence: ({ object }) => `pods of ${object} waited for their volumes to be attached`,
    setting: "node.kubernetes.io/out-of-service",
  },
  storageDown: {
    description: "Volumes hung or could not be mounted, because of their replicated storage (detail: why).",
    sentence: ({ object, detail }) => `pods of ${object} could not use their volumes: ${detail}`,
  },
  multiAttach: {
    description: "Pods could not start because a pod on another node used their ReadWriteOnce volume.",
    sentence: ({ object }) =>
      `pods of ${object} could not attach a volume that a pod on another node was using`,
    setting: "accessModes",
  },
  providerVolume: {
    description: "Pods waited for a volume that a failed provider did not attach or detach.",
    sentence: ({ object }) => `pods of ${object} waited for the failed provider to attach their volumes`,
  },
  noAddress: {
    description: "Pods waited for an IP address.",
    sentence: ({ object }) => `pods of ${object} got no IP address`,
    setting: "podCIDR",
  },
  noReadinessProbe: {
    description: "Pods without a readiness probe got requests before the application had started.",
    sentence: ({ object }) => `pods of ${object} got requests before they had started to listen`,
    setting: "readinessProbe",
  },
  exitedEarly: {
    description: "Terminating pods exited before the proxies had removed them.",
    sentence: ({ object }) => `terminating pods of ${object} exited while they were still getting requests`,
    setting: "lifecycle.preStop",
  },
  gracePeriodExceeded: {
    description: "Terminating pods still had requests when their grace period ended.",
    sentence: ({ object }) =>
      `the grace period of ${object} ran out, so its pods were killed (SIGKILL) with requests in progress`,
    setting: "terminationGracePeriodSeconds",
  },
  unfinishedRequests: {
    description: "Terminating pods got no new requests, but exited before they had finished the others.",
    sentence: ({ object }) =>
      `terminating pods of ${object} exited before they had finished their longest requests`,
  },

  // Replicated applications
  noQuorum: {
    description: "Running members of an application refused requests because it had no quorum (detail: why).",
    sentence: ({ object, detail }) => `${object} had no quorum: ${detail}`,
  },
  noPrimary: {
    description: "An application had no primary that accepted writes (detail: why).",
    sentence: ({ object, detail }) => `${object} had no primary that accepted writes: ${detail}`,
  },
  orderedStart: {
    description:
      "A member was not Ready without its peers, which its StatefulSet creates only once it is Ready.",
    sentence: ({ object }) =>
      `the pods of ${object} waited for each other: one was not Ready without its peers, and with podManagementPolicy OrderedReady these are not created until it is`,
    setting: "podManagementPolicy",
  },
  staleAddress: {
    description:
      "An external service had a new primary, but its callers had cached the address of the old one.",
    sentence: ({ object }) => `callers still had the address of the former primary of ${object}`,
  },
  instanceEndpoint: {
    description: "An external service had a new primary, but its callers use the endpoint of one instance.",
    sentence: ({ object }) =>
      `${object} failed over, but the externalName of its Service is the endpoint of the former primary's instance`,
  },
  readOnlyConnection: {
    description:
      "Keep-alive connections stayed on the former primary of an external service, which only reads.",
    sentence: ({ object }) =>
      `pooled connections stayed on the former primary of ${object}, which refused their writes`,
  },
  partitionsUnavailable: {
    description:
      "Some or all of a broker's partitions refused writes, or could not confirm them (detail: why).",
    sentence: ({ object, detail }) => `partitions of ${object} were unavailable: ${detail}`,
  },

  // Scheduling and changes to workloads
  starting: {
    description: "New pods had not become Ready yet, at the start of the run or after a scale-up.",
    sentence: ({ object }) => `the pods of ${object} were still starting`,
  },
  unschedulable: {
    description: "Pods were Pending (detail: the scheduler's reasons).",
    sentence: ({ object, detail }) => `pods of ${object} were Pending${detail === "" ? "" : ` (${detail})`}`,
  },
  noScheduler: {
    description: "Pods were Pending, because no profile has their `schedulerName` (detail: that name).",
    sentence: ({ object, detail }) =>
      `pods of ${object} were Pending, because no scheduler is named ${detail}`,
  },
  missingObject: {
    description:
      "Pods lacked an object, such as a ConfigMap. The witness of the doubt `missingObject` states that with `schedulerName: lacks-an-object`.",
    sentence: ({ object }) => `the pods of ${object} could not start without an object that is missing`,
  },
  notCreated: {
    description: "The controller had not created the pods, for example because admission rejected them.",
    sentence: ({ object }) => `pods of ${object} had not been created`,
  },
  preempted: {
    description: "The scheduler preempted pods for pods of higher priority.",
    sentence: ({ object }) => `pods of ${object} were preempted by pods of higher priority`,
    setting: "priorityClassName",
  },
  rollout: {
    description: "A rollout removed old pods before the new ones were Ready.",
    sentence: ({ object }) => `the rollout of ${object} removed old pods before new ones were Ready`,
    setting: "strategy",
  },
  scaledDown: {
    description: "A manual action or an applied manifest lowered `replicas` (detail: both counts, and when).",
    sentence: ({ object, detail }) => `${object} was scaled ${detail}`,
    setting: "spec.replicas",
  },
  noReplicas: {
    description: "The workload has `replicas: 0`.",
    sentence: ({ object }) => `${object} had 0 replicas`,
    setting: "spec.replicas",
  },
  podDeleted: {
    description:
      "Pods were deleted or ended for a reason that no other cause covers, such as `kubectl delete`.",
    sentence: ({ object }) => `pods of ${object} were deleted or had ended`,
  },
  drain: {
    description: "A drain, alone or as part of an upgrade, evicted pods before others were Ready.",
    sentence: ({ object }) => `node drains evicted pods of ${object} before their replacements were Ready`,
    setting: "PodDisruptionBudget",
  },
  consolidation: {
    description: "A node autoscaler evicted pods to remove their node (detail: the autoscaler).",
    sentence: ({ object, detail }) =>
      `${detail} evicted pods of ${object} to consolidate nodes, before their replacements were Ready`,
    setting: "PodDisruptionBudget",
  },
  nodeExpired: {
    description: "Karpenter drained a node that had reached the `expireAfter` of its NodePool.",
    sentence: ({ object }) => `Karpenter drained an expired node with pods of ${object}`,
    setting: "expireAfter",
  },
  nodeDrifted: {
    description: "Karpenter drained a node that no longer matched its NodePool or node class.",
    sentence: ({ object }) => `Karpenter drained a drifted node with pods of ${object}`,
    setting: "PodDisruptionBudget",
  },
  descheduled: {
    description: "The descheduler evicted pods.",
    sentence: ({ object }) => `the descheduler evicted pods of ${object}`,
    setting: "PodDisruptionBudget",
  },

  // Demand and routing
  overloaded: {
    description: "Requests were refused or timed out because demand was too high for the pods.",
    sentence: ({ object }) => `the pods of ${object} got more requests than they could answer in time`,
    setting: "spec.replicas",
  },
  retryStorm: {
    description: "Retries kept pods overloaded that had enough capacity for the new requests alone.",
    sentence: ({ object }) =>
      `retries kept the pods of ${object} overloaded, although they could have carried the new requests`,
  },
  slowResponse: {
    description: "Requests timed out on pods that had spare capacity.",
    sentence: ({ object }) => `responses of ${object} took longer than the clients' timeout`,
  },
  slowDependency: {
    description:
      "Pods used up their concurrency on requests that waited for a blocking call (detail: the callee). The note says why the callee was slow.",
    sentence: ({ object, detail }) => `the pods of ${object} were tied up waiting for ${detail}`,
  },
  hotZone: {
    description:
      "Zone-local routing overloaded the pods of one centre while others had capacity (detail: the centre and the setting).",
    sentence: ({ object, detail }) =>
      `the pods of ${object} were overloaded in ${detail} kept requests from the spare capacity elsewhere`,
    setting: "trafficDistribution",
  },
  localTrafficPolicy: {
    description: "A traffic policy of `Local` found no pod where the request arrived (detail: the field).",
    sentence: ({ object, detail }) =>
      `${object} has ${detail}: Local, and requests arrived where it had no pod`,
  },
  noPods: {
    description: "The Service's selector matches no pod.",
    sentence: ({ object }) => `${object} selected no pod`,
    setting: "spec.selector",
  },
  unreachablePort: {
    description: "No container declares the Service's named `targetPort` (detail: that name).",
    sentence: ({ object, detail }) =>
      `${object} had no endpoints, because no container declares its targetPort "${detail}"`,
    setting: "targetPort",
  },
  invalidBackend: {
    description:
      "An Ingress, HTTPRoute or VirtualService has a backend that the proxies cannot use (detail: the route and the fault).",
    sentence: ({ detail }) => detail,
    setting: "backendRefs",
  },
  staleEndpoints: {
    description: "Pods were Ready, but the EndpointSlices, the proxies or cached DNS answers lacked them.",
    sentence: ({ object }) => `the Ready pods of ${object} had not reached the proxies or DNS caches yet`,
  },
  notReadyPublished: {
    description: "A Service with `publishNotReadyAddresses` kept pods as endpoints that were not Ready.",
    sentence: ({ object }) =>
      `${object} has publishNotReadyAddresses, so requests kept going to pods that were not Ready`,
    setting: "publishNotReadyAddresses",
  },
  networkPolicy: {
    description: "A NetworkPolicy dropped the requests (detail, for DNS lookups: the policy and the ports).",
    sentence: ({ object, detail }) =>
      detail
        ? `DNS lookups did not reach ${object}, because ${detail}`
        : `a NetworkPolicy blocked requests to ${object}`,
    setting: "NetworkPolicy",
  },
  serviceMissing: {
    description: "The Service had not been created yet, or its callers had not learned of it.",
    sentence: ({ object }) => `${object} did not exist yet, or its callers had not learned of it`,
  },
  noClusterDns: {
    description:
      "A caller does not use the cluster's DNS, so it found no Service by name (detail: its settings).",
    sentence: ({ object, detail }) =>
      `${object} has ${detail}, so it could not resolve the names of Services`,
    setting: "dnsPolicy",
  },
  noServiceLinks: {
    description: "A caller lacked the environment variables of a Service (detail: its setting).",
    sentence: ({ object, detail }) => `${object} has ${detail}, so it got no variables for Services`,
    setting: "enableServiceLinks",
  },
  unknown: {
    description: "The model cannot tell why these requests failed.",
    sentence: ({ object }) => `requests to ${object} failed for a reason that the model cannot name`,
  },
} satisfies Record<string, CauseKind>;

export type CauseKindName = keyof typeof CAUSE_KINDS;

export type ImageWait = Extract<CauseKindName, "imagePullQueue" | "slowImagePull">;

export function causeKind(name: CauseKindName): CauseKind {
  return CAUSE_KINDS[name];
}

/** Whether requests failed on a slow or lossy way to a pod. */
export function isSlowPath(kind: CauseKindName): boolean {
  return kind === "slowNetwork" || kind === "packetLoss";
}
