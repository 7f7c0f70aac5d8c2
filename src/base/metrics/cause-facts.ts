/**
 * What a run observed about a cause of failed requests, as data. The diagnosis (outages/diagnosis) decides by these
 * facts, and only quotes the `detail` of causes.csv.
 */
import type { Micros } from "../units/time.ts";
import type { CauseName } from "./conditions.ts";
import type { PendingReasons } from "./pending-reasons.ts";
import type { StorageFault } from "./storage-faults.ts";

/**
 * A replicated volume that its storage system could release from a lost node, one that it does release, one with a single
 * replica, a store with an arbiter, one that needs more than a majority of its pods, or a primary that waits for all of
 * several replicas.
 * A managed database can have a standby only in its own region, or only in another, and it can be a single instance.
 */
export type StoreTrait =
  | "releasableVolume"
  | "releasedVolume"
  | "singleReplica"
  | "arbiter"
  | "raisedQuorum"
  | "allConfirm"
  | "lowParity"
  | "singleInstance"
  | "standbyInOwnRegion"
  | "standbyInOtherRegion";

export interface CauseFacts {
  /** Set if connections have no lifetime, so that only a restart of their clients ends them. */
  readonly needsRestart?: true;
  readonly storeTrait?: StoreTrait;
  /** The folders in src/products of the object, as a store or an entry point, and of its volume. Only they are asked for advice. */
  readonly products?: readonly string[];
  /** The object's product can fail over, but this setting keeps it from that. */
  readonly noFailoverSetting?: string;
  /** The object was failing over, and waits this long on purpose before it does. */
  readonly failoverDelayUs?: Micros;
  /** The object keeps data that further replicas would not have. */
  readonly holdsData?: true;
  /** An operator creates the object with one pod. This field has that number, such as `spec.instances of Cluster shop/pg`. */
  readonly replicasField?: string;
  /** The object is a Deployment of one pod whose rollouts never run two, perhaps because they must not. */
  readonly runsAlone?: true;
  /** The object's manifest asks for several replicas. */
  readonly isReplicated?: true;
  /** The object is an entry point with more than one host. */
  readonly hasSeveralHosts?: true;
  /** One failure took all those hosts. */
  readonly hasLostAllHosts?: true;
  /** The clients found no way in, and one failure had stopped every node of the scenario. */
  readonly hasLostAllNodes?: true;
  /** The object is an address, and one failure took all the nodes that these objects of the manifests select for it. */
  readonly lostAnnouncers?: string | undefined;
  /** The object is an entry point that notices a lost host in this way. */
  readonly failsOverBy?: "bfd" | "lease";
  /** The object is an entry point of a kind that has no health checks. */
  readonly uncheckedKind?: "nodePort" | "passiveBalancer";
  /** The Service for whose answers the object's pods were waiting. */
  readonly blockingCallee?: string;
  /** The object is a BGP entry point without BFD, and has this hold time. */
  readonly holdUs?: Micros;
  /** The object's preStop sleep takes its whole grace period. */
  readonly sleepFillsGracePeriod?: true;
  /** The object's lost pods would be replaced, but tolerate an unreachable node for longer than by default. */
  readonly staysOnLostNode?: true;
  /** The object is a StatefulSet that did not create `pod` again, because the pod `waitsFor` was not Ready. */
  readonly orderedWait?: { readonly pod: string; readonly waitsFor: string };
  /** The user cannot change the flags of the control plane. */
  readonly isControlPlaneManaged?: true;
  /** The number of replicas that the object had when a failure took all of them, or when one was evicted. */
  readonly replicas?: number | undefined;
  /** Only one of those replicas had a pod. */
  readonly hadOnePod?: true;
  /** The cluster that the detail gives as the place of the failure. */
  readonly placeCluster?: string;
  /** Set if no pod of a broken version became Ready: what took the last healthy pod. */
  readonly lastHealthyPod?: LastHealthyPod;
  readonly placement?: PlacementCause;
  /** Why the scheduler found no node for the pods. */
  readonly pending?: PendingReasons;
  readonly eviction?: Eviction;
  readonly shortage?: Shortage;
  readonly cpuShortage?: CpuShortage;
  /** Set if a queue of the object was growing, which it can also do on one pod while the others are idle. */
  readonly isQueueGrowing?: true;
  /** When the NoExecute taint evicted a pod that kept running behind a network partition. */
  readonly evictedUs?: Micros;
  /** The HorizontalPodAutoscaler that sets the object's replicas, as `horizontalpodautoscaler/NAMESPACE/NAME`. */
  readonly autoscaler?: string;
  /** Set if that autoscaler had reached this value of `maxReplicas` during an overload. */
  readonly maxReplicas?: number;
  /** Set if the proxy of a mesh exits at its own time, whatever the preStop hook of the pod: the setting for that time. */
  readonly proxyDrainSetting?: string;
  readonly partitions?: PartitionFacts;
  /** Set if the clients ask the application which pods to use, so that they do not wait for Kubernetes. */
  readonly hasDirectClients?: true;
  /** Why a replicated application did not serve. */
  readonly outage?: CauseName;
  readonly commit?: CommitFacts;
  readonly storage?: StorageFault;
  /** For a slow or lossy network: set if only the object's primary can answer, wherever its callers are. */
  readonly needsPrimary?: true;
  /** The object's replicas are the `copies` of `spec.data`, on which no runbook acts. */
  readonly hasCopies?: true;
  /** Set if the failure also took every pod of the operator that promotes the application's replicas. */
  readonly operator?: { readonly of: string; readonly replicas: number; readonly placement: PlacementCause };
  /** The Service, if its selector names one pod of a StatefulSet that has several. */
  readonly onePodService?: string;
  /** The node that has the only address of the API, if the failure took it. */
  readonly lostApiEndpoint?: string;
  readonly partition?: Partition;
  /** For a partition: set if the pods on the proxies' own side could have answered, with all their calls. */
  readonly canStayLocal?: true;
  /** For a partition: a store that the requests need, and whose only pod is cut off. No other centre can then serve them. */
  readonly isolatedStore?: { readonly of: string; readonly holdsData?: true };
  /** For a partition: set if the topology has routing. */
  readonly isRouted?: true;
  /**
   * For a partition, and with `worksElsewhere`: what could move the users to another centre. That is a DNS name that the scenario lacks, a check
   * of a Service that its name lacks, the check that it has, or an operator's shift of the traffic.
   */
  readonly usersMoveBy?: "newName" | "newCheck" | "ownCheck" | "shift";
  /** Set if a runbook shifts the traffic behind a DNS name, whose TTL is long enough to matter for this cause. */
  readonly shiftWaitsForTtl?: true;
  /** Set if most requests failed in this cluster while another one could have answered them. */
  readonly worksElsewhere?: true;
  /** Set if the object had fewer pods than its manifest, because of the `replicas` of its cluster. */
  readonly isReduced?: true;
  /** Set if entry points move the users, and not `network.entryFailover`. */
  readonly hasEntryPoints?: true;
  /** Set if the failure took several centres of a topology that has no third site for a quorum. */
  readonly lostOneOfTwoSites?: true;
  /** The kinds of the runbook steps that act on the object or on the cluster. */
  readonly runbookSteps?: readonly string[];
  /** It is absent if the object has no table of procedures, so that any step will do. */
  readonly recoveries?: Recoveries;
  /** Those that the object, its Service and the network already have. */
  readonly safeguards?: readonly Safeguard[];
}

/** The documented step for each thing that a store can lack. `replica` is one that confirms writes. */
export type Recoveries = Readonly<
  Partial<Record<"primary" | "quorum" | "cluster" | "replica", StoreRecoveryStep>>
>;
export type StoreRecoveryStep = "promoteReplica" | "forceQuorum" | "restoreData" | "relaxReplication";

export const USUAL_RECOVERIES: Recoveries = {
  primary: "promoteReplica",
  quorum: "forceQuorum",
  cluster: "promoteReplica",
  replica: "relaxReplication",
};

/** How the brokers of the workload `of` replicate Kafka's partitions. */
export interface PartitionFacts {
  readonly of: string;
  /** The names of the topics, unless they have the brokers' defaults. */
  readonly topic?: string;
  readonly factor: number;
  readonly minInSync: number;
  /** Set if topics are declared, and none of them is replicated like this. */
  readonly isAutoCreated?: true;
  /** The settings with which no partition would refuse writes. With `byZone`, the zones become the racks. */
  readonly remedy?: { readonly factor: number; readonly minInSync: number; readonly byZone: boolean };
}

/** Why a commit was slow. All places are names of centres. */
export type CommitFacts = {
  /** The link on which it waited longest, from the member that sent the write. */
  readonly from: string;
  readonly to: string;
  readonly isLossy: boolean;
  /** The setting that makes it wait. It is absent if the store cannot replicate asynchronously. */
  readonly setting?: "replication" | "copies" | "acrossClusters";
  /** Set if it has that setting, but its product documents no step that changes it during an outage. */
  readonly cannotRelax?: true;
} /** The link is healthy, or else the store cannot avoid the degraded links by leaving one centre. */ & (
  | { readonly delayedBy: "distance" | "everyPath" }
  /** The member in `centre` is the named standby, one of a group in which all confirm, or one that handles some writes. */
  | { readonly delayedBy: "standby" | "anyMember" | "member"; readonly centre: string }
  /** With `namesStandby`, the former primary can become the standby that its successor waits for. */
  | {
      readonly delayedBy: "primary";
      readonly centre: string;
      readonly successor: string;
      readonly namesStandby: boolean;
    }
);

/** A setting that a remedy proposes, and in spite of which the same cause can occur. */
export type Safeguard =
  | "bfd"
  | "dnsFallback"
  | "oneCheckSuccess"
  | "prePulledImages"
  | "preStopSleep"
  | "readinessProbe"
  | "retries"
  | "startupProbe"
  | "trafficDistribution"
  | "zeroMaxUnavailable";

/** It is `lost` for any other reason, such as a node failure, and `serving` if nothing took it. */
export type LastHealthyPod = "rolledOut" | "evicted" | "lost" | "serving";

/** What had run out when the kernel killed a container, or when the kubelet evicted a pod. */
export interface Shortage {
  readonly resource: "memory" | "ephemeral-storage";
  /** The limit that the pod exceeded. It is absent if its node ran out instead. */
  readonly limit?: {
    readonly field: "resources.limits.memory" | "resources.limits.ephemeral-storage" | "emptyDir.sizeLimit";
    readonly bytes: number;
  };
  /**
   * At a limit, this is the pod itself. Otherwise it is the workload whose pods on the node exceed their requests by
   * the most, and it is absent if what filled the disk belongs to no workload.
   */
  readonly holder?: ResourceHolder;
  /** Set if one pod of the holder uses more than the node has. */
  readonly isNodeTooSmall?: true;
  /** Set if the cluster has a node autoscaler. */
  readonly hasNodeAutoscaler?: true;
}

/** The amounts are those of one pod. */
export interface ResourceHolder {
  readonly of: string;
  readonly usedBytes: number;
  readonly requestBytes: number;
  /** Set if most of the excess has built up with the pod's age, or belongs to the requests in its queue. */
  readonly growsWith?: "age" | "queue";
  /** Set if the data is in a hostPath or a local volume. It is charged to no pod, and no eviction frees it. */
  readonly isOnHost?: true;
}

export interface Partition {
  /** The side that lost the control plane, or `link` if both centres still reach each other through a third. */
  readonly cutOff: "proxies" | "pods" | "link";
  /** The id of the proxies' centre. */
  readonly centre: number;
}

/** The fields of a pod spec that exclude nodes whatever runs on them. */
export type NodeRule =
  "nodeName" | "nodeSelector" | "nodeAffinity" | "volumes" | "resources.requests" | "tolerations";

/** How both a diagnosis and its remedy name each rule. "Its" refers to the workload. */
export const NODE_RULE_TEXTS: Readonly<Record<NodeRule, string>> = {
  nodeName: "its nodeName",
  nodeSelector: "its nodeSelector",
  nodeAffinity: "its node affinity",
  volumes: "the location of its volumes",
  "resources.requests": "its resource requests",
  tolerations: "its tolerations",
};

/** Why the pods of a workload were on the nodes that failed. */
export type PlacementCause =
  | { readonly kind: "nowhereElse" }
  /**
   * Without `rules`, a node outside the failure would accept the pods. `node` is set if they allow only that one, and
   * `isByLocation` if one of them names a zone or node, so that no node elsewhere can match it.
   */
  | {
      readonly kind: "pinned";
      readonly rules: readonly NodeRule[];
      readonly node?: string;
      readonly isByLocation?: true;
    }
  | { readonly kind: "drawnTogether" }
  /** The pods mount one ReadWriteOnce claim, given as `persistentvolumeclaim/NAMESPACE/NAME`. */
  | { readonly kind: "sharedClaim"; readonly claim: string }
  /** The pods mount one claim that several nodes may use, but its class puts the volume into one zone or on one node. */
  | {
      readonly kind: "sharedDisk";
      readonly claim: string;
      readonly storageClass: string;
      readonly domain: Domain;
    }
  | {
      readonly kind: "notKeptApart";
      readonly rule: "topologySpreadConstraints" | "podAntiAffinity";
      /** Set if the rule spreads the pods over the values of this label, several of which failed together. */
      readonly topologyKey?: string;
      /** Set if several zones of one region failed, and the cluster has another region. */
      readonly needsRegions?: true;
      /** Set if the rule is already required with the smallest skew, or if its selector misses the workload's own pods. */
      readonly state?: "strict" | "selectsOthers";
      /** A workload of the same store that lost a member too, and that no rule selects. */
      readonly otherMember?: string;
    }
  | { readonly kind: "noRule"; readonly domain: Domain; readonly otherMember?: string }
  /** No placement keeps a quorum. `over` is set if it would survive the loss of a single member. */
  | {
      readonly kind: "tooFewMembers";
      readonly members: number;
      readonly quorum: number;
      readonly over?: { readonly domain: Domain | "site"; readonly count: number };
    };

export type Domain = "zone" | "node";

/** A PodDisruptionBudget with its limit. */
export interface BudgetLimit {
  /** `poddisruptionbudget/NAMESPACE/NAME` */
  readonly of: string;
  readonly field: "minAvailable" | "maxUnavailable";
  /** For example `2` or `50%`. It is undefined for a budget without a limit. */
  readonly limit?: string;
}

/** The controller that removed a pod, and the rule that it followed. */
export type Eviction =
  | { readonly by: "drain"; readonly budgets: readonly BudgetLimit[] }
  | { readonly by: "karpenter"; readonly budgets: readonly BudgetLimit[] }
  | {
      readonly by: "clusterAutoscaler";
      readonly budgets: readonly BudgetLimit[];
      /** --scale-down-utilization-threshold, from 0 to 1. */
      readonly threshold: number;
    }
  | (NodeReplacement & { readonly budgets?: readonly BudgetLimit[] })
  | { readonly by: "descheduler"; readonly plugin: string; readonly threshold?: ExceededThreshold }
  | {
      readonly by: "scheduler";
      /** The workload of the pod that took its place. */
      readonly preemptor: string;
      readonly priority: number;
      readonly victimPriority: number;
    };

/** Karpenter replaces a node for its age, or because it no longer matches its NodePool. */
export interface NodeReplacement {
  readonly by: "expiry" | "drift";
  readonly nodePool: string;
  readonly expireAfterUs: number | undefined;
  /** The NodePool's terminationGracePeriod, if the pod was deleted because of it. */
  readonly forcedAfterUs?: number | undefined;
}

/** The values are percentages of the node's allocatable amount. */
export interface ExceededThreshold {
  readonly resource: string;
  readonly target: number;
  readonly nodeRequests: number;
  readonly podRequests: number;
}

/** More work than CPU: that of all workloads on the nodes which they share, or that of one workload on its pods. */
export interface CpuShortage {
  readonly limitedBy: "nodes" | "pods";
  readonly workCores: number;
  readonly cores: number;
  /** Set if the CPU limit holds the pods back, and is the default of a LimitRange, which no workload's manifest shows. */
  readonly defaultLimit?: { readonly of: string; readonly cores: number };
}
