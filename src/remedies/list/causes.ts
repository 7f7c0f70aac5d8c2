/** The remedies for each cause of failed requests. Those of a root come first (roots.ts). */

import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { partitionRemedies } from "./partitions.ts";
import { lostPods, protect, replicate, spareReplicas } from "./pods.ts";
import { adviceOfAllProducts } from "./products.ts";
import { fix, notSimulated, type Remedies, unlessSet, type Words, worded } from "./remedy.ts";
import { avoidNetwork, entryPointAdvice, keepLocal, retry, soonerMove } from "./requests.ts";
import { storageAdvice } from "./storage.ts";

const ONE_MORE_LOCATION = "run the application in one more location, which does not fail together with these";

export const CAUSE_REMEDIES: Readonly<Record<CauseKindName, (words: Words) => Remedies>> = {
  // Infrastructure
  nodeFailure: lostPods,
  allReplicasLost: lostPods,
  spotInterruption: ({ object, effect }) =>
    worded(
      effect === "deadEndpoint"
        ? `let the pods of ${object} leave within the notice: check its PodDisruptionBudget and its start-up time`
        : `run some replicas of ${object} on on-demand nodes, or on other instance types`,
      [fix("unblockDrain"), fix("replicas"), fix("spread"), fix("onDemand")],
    ),
  nodeNotReady: (words) => (words.effect === "deadEndpoint" ? worded("", lostPods(words)) : lostPods(words)),
  partition: (words) => [
    words.facts.partition && !words.facts.canStayLocal ? "" : [keepLocal(words), retry(words.facts)],
    worded("", lostPods(words)),
  ],
  packetLoss: avoidNetwork,
  slowNetwork: avoidNetwork,
  slowCommit: none,
  deadConnection: () =>
    fix(
      "connectionTimeout",
      "make the clients detect dead connections, with gRPC keepalive pings or TCP_USER_TIMEOUT",
    ),
  entryFailover: ({ facts }) =>
    soonerMove(
      `move clients sooner, with faster health checks or a shorter DNS TTL (${
        facts.hasEntryPoints
          ? "check and ttl in network.entryPoints"
          : "in the scenario: an entry point, or network.entryFailover"
      })`,
    ),
  noCentreLeft: ({ facts }) =>
    facts.hasLostAllNodes ? nodesElsewhere() : fix("entryPlaces", ONE_MORE_LOCATION),
  noHealthyCentre: ({ facts }) => [
    fix(
      "dnsFallback",
      unlessSet(
        facts,
        "dnsFallback",
        "name a location that survives in whenAllUnhealthy: { fallback: NAME }",
      ),
    ),
    soonerMove(`lower ${unlessSet(facts, "oneCheckSuccess", "check.successes", "check.every")} and the ttl`),
    fix("soonerHealthy"),
  ],
  manualFailback: ({ facts }) => [
    fix("runbookStep", unlessSet(facts, "restoreTrafficTo", "add restoreTrafficTo to a runbook")),
    fix("automaticFailback", "use failback: automatic"),
  ],
  entryPoint: (words) => (words.facts.hasLostAllNodes ? nodesElsewhere() : entryPointAdvice(words)),
  ejected: () =>
    fix(
      "milderEjection",
      `shorten the proxy's ejection time (${adviceOfAllProducts((product) => product.ejectionSetting).join(", ")}), or let it tolerate more errors`,
    ),
  deadTarget: ({ object }) => [
    fix("fasterChecks", `give ${object} faster health checks, and let clients retry on another address`),
    fix("shorterTtl"),
  ],
  nodeWithoutPod: () =>
    fix(
      "fasterChecks",
      "use faster health checks and a preStop sleep that outlasts them, or start each new pod first with maxSurge",
    ),
  lateDeregistration: ({ facts }) =>
    fix(
      "preStop",
      `${preStopSleep(facts)} outlasts the load balancer's deregistration, within terminationGracePeriodSeconds${forProxy(facts)}`,
    ),
  pendingTarget: () => [
    fix(
      "minReady",
      "keep old pods until the load balancer uses the new ones, with a readiness gate or minReadySeconds",
    ),
    fix("readinessGate"),
  ],
  zoneNotEnabled: ({ object }) => fix("entryPlaces", `enable ${object} in every zone that has pods`),
  zoneWithoutTarget: () => fix("crossZone", "turn on cross-zone load balancing, or keep a pod in every zone"),
  entryPointCapacity: ({ object }) => fix("entryCapacity", `give ${object} more or larger hosts`),

  // Containers
  crash: none,
  slowStartKilled: ({ object, facts }) =>
    fix(
      "startupProbe",
      `${unlessSet(facts, "startupProbe", `give ${object} a startupProbe whose`, `extend the startupProbe of ${object} until its`)} failureThreshold × periodSeconds is longer than its start-up`,
    ),
  livenessKill: () => [
    fix(
      "patientLiveness",
      "raise timeoutSeconds and failureThreshold of the livenessProbe, or remove it, and add capacity for the peak",
    ),
    fix("spareReplicas"),
  ],
  readinessFailed: () => [
    fix(
      "spareReplicas",
      "keep enough replicas for the peak, and raise timeoutSeconds and failureThreshold of the readinessProbe",
    ),
    fix("patientReadiness"),
  ],
  readinessDependency: ({ detail }) =>
    fix(
      "independentReadiness",
      `take the call to ${detail} out of the readinessProbe, so that only the requests that need it fail`,
    ),
  livenessDependency: ({ detail }) =>
    fix(
      "independentLiveness",
      `take the call to ${detail} out of the livenessProbe, because a restart does not bring it back`,
    ),
  startupDependency: ({ detail }) =>
    fix(
      "independentStartup",
      `take the call to ${detail} out of the startupProbe, and let the application connect when it can`,
    ),
  // These two apply only if the diagnosis has no shortage as its root.
  oomKill: ({ object }) =>
    fix("boundedQueue", `raise the memory request and limit of ${object}, or bound its request queue`),
  memoryEviction: ({ object }) =>
    notSimulated(
      `raise the memory request of ${object} to what its pods use`,
      "the results do not record how much that is",
    ),
  diskEviction: none,
  storageLimit: none,
  brokenVersion: containBrokenVersion,
  brokenPod: ({ object }) =>
    notSimulated(
      `repair the pods of ${object}, and take a new snapshot`,
      "the snapshot does not show what would repair them",
    ),
  portConflict: () => fix("distinctPorts", "give each container its own port"),
  imagePull: ({ facts }) => [fix("registryMirror", "mirror the registry"), prePull(facts)],
  imagePullAlways: ({ detail }) => [
    fix(
      "pullPolicy",
      detail
        ? "pin that image to a version or a digest"
        : "set imagePullPolicy: IfNotPresent, with a fixed tag or digest",
    ),
    fix("registryMirror"),
  ],
  imagePullQueue: ({ facts }) => [
    prePull(facts),
    fix("parallelPulls", "raise the kubelet's maxParallelImagePulls if the nodes have bandwidth to spare"),
  ],
  slowImagePull: ({ facts }) => [
    prePull(facts),
    notSimulated(
      "make the image smaller",
      "only a measurement can tell how long the smaller image takes (kubelet.imagePull)",
    ),
  ],
  volume: () =>
    fix("outOfService", "if a failed node holds the volume, taint it with node.kubernetes.io/out-of-service"),
  storageDown: ({ object, facts }) => (facts.storage ? storageAdvice(facts.storage, object) : ""),
  multiAttach: () =>
    worded(
      "use a ReadWriteMany volume, give each pod its own claim, or keep the pods on one node with a required pod affinity",
      [fix("unblockRollout"), fix("sameNode")],
    ),
  providerVolume: ({ object }) =>
    fix("replicas", `keep another replica of ${object} running elsewhere, with a volume of its own`),
  noAddress: () => fix("podAddresses", "enlarge the address range or the subnets for pods"),
  noReadinessProbe: ({ object }) => fix("readinessProbe", `give ${object} a readinessProbe`),
  exitedEarly: ({ facts }) =>
    fix("preStop", `${preStopSleep(facts)} lasts until the proxies have removed the pod${forProxy(facts)}`),
  gracePeriodExceeded: () =>
    fix(
      "longerTermination",
      "raise terminationGracePeriodSeconds above the preStop hook and the shutdown together",
    ),
  unfinishedRequests: () => [
    fix(
      "gracefulStop",
      "let the application finish its requests after SIGTERM (stop in workload.timings), within terminationGracePeriodSeconds",
    ),
    // The pod gets no new requests during the sleep, and finishes those that it has.
    fix("preStop"),
    fix("longerTermination"),
  ],

  // Replicated applications
  noQuorum: takeover,
  noPrimary: takeover,
  orderedStart: ({ object }) =>
    fix(
      "parallelStart",
      `set podManagementPolicy: Parallel on ${object}; the field is immutable, so first delete it with --cascade=orphan`,
    ),
  staleAddress: ({ object }) =>
    fix("dnsTtl", `let the callers of ${object} cache its address for less time (dnsTtl)`),
  instanceEndpoint: ({ object }) =>
    fix("primaryEndpoint", `set that externalName to the cluster endpoint or primary endpoint of ${object}`),
  readOnlyConnection: () =>
    fix(
      "connectionLifetime",
      "give the pool a shorter maximum lifetime, or use a driver that reconnects when a write is refused (connectionLifetime in the scenario)",
    ),
  partitionsUnavailable: ({ facts }) => partitionRemedies(facts),

  // Scheduling and changes to workloads
  starting: none,
  unschedulable: none,
  noScheduler: none,
  missingObject: () => fix("missingObjects", "create the objects that its pods need in every cluster"),
  notCreated: none,
  preempted: none,
  rollout: (words) => {
    if (words.facts.holdsData) return replicate(words, "update one copy at a time");
    if (words.kind !== "deployment")
      return fix("replicas", `run more replicas of ${words.object} than a rollout takes down at once`);
    return words.facts.safeguards?.includes("zeroMaxUnavailable")
      ? [fix("minReady", "keep the old pods for longer, with minReadySeconds"), fix("rollout")]
      : fix("rollout", "use the RollingUpdate strategy with maxUnavailable: 0");
  },
  scaledDown: ({ effect }) =>
    notSimulated(
      effect === "overload"
        ? "keep enough replicas; if a HorizontalPodAutoscaler sets them, leave spec.replicas out of the manifest"
        : "keep at least one replica while the Service is in use",
      "the scenario itself orders the scale-down, and a fix leaves its events as they are",
    ),
  noReplicas: () => fix("firstReplica", "keep at least one replica while the Service is in use"),
  podDeleted: none,
  drain: protect,
  consolidation: protect,
  nodeExpired: protect,
  nodeDrifted: protect,
  descheduled: protect,

  // Demand and routing
  overloaded: (words) =>
    spareReplicas(
      words,
      words.facts.autoscaler === undefined
        ? `give ${words.object} more replicas or more CPU before demand peaks`
        : `raise the minReplicas of ${words.object} before demand peaks, or let its autoscaler start earlier with a lower target`,
    ),
  retryStorm: ({ object }) => [
    fix(
      "boundedQueue",
      `bound the request queue of ${object} so that it answers or refuses within the clients' timeout`,
    ),
    fix("fewerRetries", "retry less"),
    fix("spareReplicas"),
  ],
  slowResponse: () =>
    notSimulated(
      "raise the clients' timeout, or make requests cheaper",
      "the timeout and the cost of a request are part of the question",
    ),
  slowDependency: ({ detail }) => [
    fix("callTimeout", `make the calls to ${detail} fail sooner, with a short timeout and a bounded queue`),
    fix("calleeReplicas", "give it more capacity"),
    fix("boundedQueue"),
  ],
  hotZone: ({ callee }) => [
    fix("allZones", "let requests cross zones"),
    fix("clusterTraffic", "", callee),
    fix("spread"),
    fix("spareReplicas", "size each zone for its own demand"),
  ],
  localTrafficPolicy: ({ detail }) =>
    worded(`run a pod wherever requests arrive, or set ${detail}: Cluster`, [
      fix("clusterTraffic"),
      fix("spreadBackends"),
    ]),
  noPods: () => fix("serviceSelector", "check that the selector matches the labels of the pods"),
  unreachablePort: () =>
    fix("targetPort", "set targetPort to the name or the number of a port of the containers"),
  invalidBackend: () =>
    notSimulated(
      "correct the route's backend, or add the object that it needs",
      "the manifests do not show which backend is meant",
    ),
  staleEndpoints: none,
  notReadyPublished: () =>
    fix(
      "readyEndpoints",
      "give clients a Service without publishNotReadyAddresses, and keep this one for the peers",
    ),
  networkPolicy: () => fix("allowTraffic", "allow this traffic in the NetworkPolicy"),
  serviceMissing: () =>
    notSimulated(
      "create the Service before its callers start",
      "the scenario itself states when and where the Service exists",
    ),
  noClusterDns: ({ object }) =>
    fix(
      "clusterDns",
      `give ${object} dnsPolicy: ClusterFirstWithHostNet, which works with or without hostNetwork`,
    ),
  noServiceLinks: ({ object }) => fix("serviceLinks", `give ${object} enableServiceLinks: true`),
  unknown: none,
};

function none(): Remedies {
  return "";
}

/** No change of an entry point helps if no node is left behind it. */
function nodesElsewhere(): Remedies {
  return notSimulated(
    ONE_MORE_LOCATION,
    "the scenario has no node outside this failure; if the application need not survive it, limit the objective with under",
  );
}

function containBrokenVersion({ object, kind, facts }: Words): Remedies {
  const rollout =
    kind === "deployment"
      ? unlessSet(facts, "zeroMaxUnavailable", ", and use a rolling update with maxUnavailable 0")
      : "";
  if (!facts.safeguards?.includes("readinessProbe"))
    return worded(`give ${object} a readinessProbe${rollout}`, [fix("readinessProbe"), fix("rollout")]);
  const detect = `make the readinessProbe of ${object} detect the defect`;
  return rollout === ""
    ? notSimulated(detect, "every simulated probe already detects the simulated defects")
    : fix("rollout", detect + rollout);
}

/** A node that joins later lacks the images, even if the others have them. */
function prePull(facts: CauseFacts): Remedies {
  return facts.safeguards?.includes("prePulledImages")
    ? []
    : fix("prePull", "pull the image onto every node in advance");
}

function takeover({ object, facts: { outage, failoverDelayUs } }: Words): Remedies {
  if (failoverDelayUs !== undefined)
    return [
      fix(
        "failoverDelay",
        `lower the failoverDelay of ${object}, which adds ${durationText(failoverDelayUs)} to each failover`,
      ),
      fix("gracePeriod"),
    ];
  if (outage === "noApiAccess" || outage === "noEtcdAccess")
    return [fix("etcdLayout", "", "etcd"), fix("failsafe")];
  // An operator waits for Kubernetes to notice the loss.
  return outage === "failover" ? [fix("fasterFailover"), fix("gracePeriod")] : [];
}

function forProxy({ proxyDrainSetting }: CauseFacts): string {
  return proxyDrainSetting === undefined
    ? ""
    : `, and make the mesh's proxy outlast it with ${proxyDrainSetting}`;
}

function preStopSleep(facts: CauseFacts): string {
  if (facts.sleepFillsGracePeriod)
    return "raise the grace period, which ends the preStop sleep, and use a sleep that";
  return unlessSet(
    facts,
    "preStopSleep",
    "add a preStop sleep that",
    "lengthen the preStop sleep so that it",
  );
}

/** The entry `noHealthyCentre` in fewer words, for a wait that is only a part of an outage. */
export function soonerHealthyCentre(facts: CauseFacts): Remedies {
  const check = unlessSet(facts, "oneCheckSuccess", "check.successes", "check.every");
  const fallback = unlessSet(facts, "dnsFallback", " or name a fallback in whenAllUnhealthy");
  return worded(`lower ${check}${fallback}`, [fix("soonerHealthy"), fix("fasterChecks"), fix("dnsFallback")]);
}
