/**
 * Kubernetes API objects as plain data: what the manifests say after API defaulting, in Kubernetes' own names.
 * Read-only, structured-cloneable, no behaviour. Resource amounts are exact quantities in nano-units.
 */

import type { Quantity } from "../../base/units/quantity.js";
import type { HorizontalPodAutoscaler } from "./autoscaling.js";
import type {
  LabelSelector,
  LabelSelectorRequirement,
  Labels,
  ObjectMeta,
  ResourceList,
} from "./metadata.js";

export type {
  LabelSelector,
  LabelSelectorRequirement,
  Labels,
  ObjectMeta,
  OwnerReference,
  ResourceList,
} from "./metadata.js";

export interface NodeSelectorRequirement {
  readonly key: string;
  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
  readonly values: readonly string[];
}

export interface NodeSelectorTerm {
  readonly matchExpressions: readonly NodeSelectorRequirement[];
  readonly matchFields: readonly NodeSelectorRequirement[];
}

export interface PreferredSchedulingTerm {
  readonly weight: number;
  readonly preference: NodeSelectorTerm;
}

export interface NodeAffinity {
  /** undefined: no requirement; []: matches nothing. */
  readonly required?: readonly NodeSelectorTerm[];
  readonly preferred: readonly PreferredSchedulingTerm[];
}

export interface PodAffinityTerm {
  readonly labelSelector?: LabelSelector;
  readonly namespaces: readonly string[];
  readonly namespaceSelector?: LabelSelector;
  readonly topologyKey: string;
  readonly matchLabelKeys: readonly string[];
  readonly mismatchLabelKeys: readonly string[];
}

export interface WeightedPodAffinityTerm {
  readonly weight: number;
  readonly podAffinityTerm: PodAffinityTerm;
}

export interface PodAffinity {
  readonly required: readonly PodAffinityTerm[];
  readonly preferred: readonly WeightedPodAffinityTerm[];
}

export interface Affinity {
  readonly nodeAffinity?: NodeAffinity;
  readonly podAffinity?: PodAffinity;
  readonly podAntiAffinity?: PodAffinity;
}

export type TaintEffect = "NoSchedule" | "PreferNoSchedule" | "NoExecute";

export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: TaintEffect;
}

export interface Toleration {
  /** "" matches every key. */
  readonly key: string;
  readonly operator: "Exists" | "Equal";
  readonly value: string;
  /** "" matches every effect. */
  readonly effect: TaintEffect | "";
  /** undefined: for ever. */
  readonly tolerationSeconds?: number;
}

export interface TopologySpreadConstraint {
  readonly maxSkew: number;
  readonly topologyKey: string;
  readonly whenUnsatisfiable: "DoNotSchedule" | "ScheduleAnyway";
  readonly labelSelector?: LabelSelector;
  readonly minDomains?: number;
  readonly nodeAffinityPolicy: "Honor" | "Ignore";
  readonly nodeTaintsPolicy: "Honor" | "Ignore";
  readonly matchLabelKeys: readonly string[];
}

export interface ContainerPort {
  readonly containerPort: number;
  readonly hostPort: number;
  readonly hostIP: string;
  readonly protocol: string;
  readonly name: string;
}

export interface ResourceRequirements {
  readonly requests: ResourceList;
  readonly limits: ResourceList;
}

/** When a container is asked how it is, and how many answers count. Seconds. What it is asked decides nothing here. */
export interface Probe {
  readonly initialDelaySeconds: number;
  readonly periodSeconds: number;
  /** An answer that takes longer is a failure. */
  readonly timeoutSeconds: number;
  readonly successThreshold: number;
  readonly failureThreshold: number;
  /** Of a liveness or startup probe: in place of the pod's, for the container that it ends. */
  readonly terminationGracePeriodSeconds?: number;
}

/** What runs before a container is told to end, within the pod's grace period (corev1.LifecycleHandler). */
export type LifecycleHandler =
  | { readonly type: "sleep"; readonly seconds: number }
  | { readonly type: "exec"; readonly command: readonly string[] }
  | { readonly type: "httpGet"; readonly path: string };

export interface Container {
  readonly name: string;
  readonly image: string;
  /** undefined: as the API server fills it in, by the image's tag. */
  readonly imagePullPolicy?: "Always" | "IfNotPresent" | "Never";
  readonly resources: ResourceRequirements;
  readonly ports: readonly ContainerPort[];
  /** "Always" on an init container makes it a sidecar. */
  readonly restartPolicy?: "Always";
  /** Without one a container is ready as soon as it runs. */
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
  /** The others wait until it has succeeded once. */
  readonly startupProbe?: Probe;
  /** lifecycle.preStop; see `preStopSeconds` for how long it takes. */
  readonly preStop?: LifecycleHandler;
}

/** In-tree disks that the scheduler keeps from being mounted twice (VolumeRestrictions). */
export type InTreeDisk =
  | { readonly type: "gcePersistentDisk"; readonly pdName: string; readonly readOnly: boolean }
  | { readonly type: "awsElasticBlockStore"; readonly volumeID: string }
  | { readonly type: "iscsi"; readonly iqn: string; readonly readOnly: boolean }
  | {
      readonly type: "rbd";
      readonly monitors: readonly string[];
      readonly pool: string;
      readonly image: string;
      readonly readOnly: boolean;
    };

export interface Volume {
  readonly name: string;
  /** persistentVolumeClaim.claimName, where the volume is one. */
  readonly claimName?: string;
  /** ephemeral.volumeClaimTemplate: the claim is called after pod and volume, and lives with the pod. */
  readonly ephemeral?: ClaimTemplate;
  /** Of a StatefulSet's volumeClaimTemplates: the claim is called after the template and the pod. */
  readonly volumeClaimTemplate?: ClaimTemplate;
  readonly disk?: InTreeDisk;
  /** Lost with the node: hostPath, and emptyDir that is not in memory. */
  readonly local?: true;
}

export type AccessMode = "ReadWriteOnce" | "ReadOnlyMany" | "ReadWriteMany" | "ReadWriteOncePod";
export type VolumeMode = "Filesystem" | "Block";

/** spec of a PersistentVolumeClaim. */
export interface ClaimSpec {
  readonly accessModes: readonly AccessMode[];
  /** spec.resources.requests.storage, exact; 0 where none. */
  readonly storage: Quantity;
  /** undefined: none given, so that admission takes the default class; "": no class. */
  readonly storageClassName?: string;
  readonly volumeMode: VolumeMode;
  readonly selector?: LabelSelector;
  readonly volumeName?: string;
}

export interface ClaimTemplate {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly spec: ClaimSpec;
}

export interface PodSpec {
  readonly nodeName?: string;
  readonly nodeSelector: Labels;
  readonly affinity?: Affinity;
  readonly tolerations: readonly Toleration[];
  readonly containers: readonly Container[];
  readonly initContainers: readonly Container[];
  readonly overhead: ResourceList;
  /** Pod-level resources (spec.resources), where given. */
  readonly resources?: ResourceRequirements;
  /** Resolved value; undefined: not yet resolved from priorityClassName. */
  readonly priority?: number;
  readonly priorityClassName?: string;
  readonly preemptionPolicy: "PreemptLowerPriority" | "Never";
  readonly schedulerName: string;
  readonly schedulingGates: readonly string[];
  readonly topologySpreadConstraints: readonly TopologySpreadConstraint[];
  readonly hostNetwork: boolean;
  /** The sandbox' process is the first one of all containers: when it ends, the kernel ends them, too. */
  readonly shareProcessNamespace?: true;
  readonly restartPolicy: "Always" | "OnFailure" | "Never";
  readonly terminationGracePeriodSeconds: number;
  /** Only ResourceQuotas look at it. */
  readonly activeDeadlineSeconds?: number;
  readonly volumes: readonly Volume[];
  readonly runtimeClassName?: string;
  /** Undefined: baseline, the Pod Security level of a pod that says nothing of the kind. */
  readonly security?: PodSecurity;
}

/** Levels of the Pod Security Standards, from no restriction on. */
export const SECURITY_LEVELS = ["privileged", "baseline", "restricted"] as const;
export type SecurityLevel = (typeof SECURITY_LEVELS)[number];

export interface PodSecurity {
  readonly level: SecurityLevel;
  /** What keeps it from the next one; undefined where there is none. */
  readonly because?: string;
}

export type PodPhase = "Pending" | "Running" | "Succeeded" | "Failed" | "Unknown";

export interface Pod {
  readonly kind: "Pod";
  readonly metadata: ObjectMeta;
  readonly spec: PodSpec;
  /** From a snapshot; a manifest's pod is Pending. */
  readonly status: {
    readonly phase: PodPhase;
    readonly startTime?: string;
    readonly nominatedNodeName?: string;
    /** DisruptionTarget condition's reason, where present. */
    readonly disruptionReason?: string;
    readonly ready: boolean;
    /**
     * By container: requests that the kubelet holds for it while a resize is under way, where they are not the spec's;
     * the greater of what is allocated and what is actual.
     */
    readonly held?: Readonly<Record<string, ResourceList>>;
    /** The node can never grant the resize that the spec asks for. */
    readonly resizeInfeasible?: boolean;
  };
}

export interface PodTemplate {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly spec: PodSpec;
}

/** An absolute number or a percentage, as in `maxSurge: 25%`. */
export type IntOrPercent = { readonly absolute: number } | { readonly percent: number };

export interface Deployment {
  readonly kind: "Deployment";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly strategy:
    | { readonly type: "Recreate" }
    | {
        readonly type: "RollingUpdate";
        readonly maxSurge: IntOrPercent;
        readonly maxUnavailable: IntOrPercent;
      };
  readonly minReadySeconds: number;
  /** A paused one is scaled, but not rolled out. */
  readonly paused: boolean;
  /** A roll-out without progress for this long is reported as failed; nothing is undone. */
  readonly progressDeadlineSeconds: number;
}

export interface ReplicaSet {
  readonly kind: "ReplicaSet";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly minReadySeconds: number;
}

export interface ReplicationController {
  readonly kind: "ReplicationController";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly minReadySeconds: number;
}

export interface StatefulSet {
  readonly kind: "StatefulSet";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly serviceName: string;
  readonly podManagementPolicy: "OrderedReady" | "Parallel";
  readonly updateStrategy: "RollingUpdate" | "OnDelete";
  /**
   * Only pods from this ordinal on are updated. undefined: a RollingUpdate that says nothing more, which updates all, but
   * brings a pod that was lost during a roll-out back from the old template (newVersionedStatefulSetPod).
   */
  readonly partition?: number;
  /** Counts only with the feature gate MaxUnavailableStatefulSet. */
  readonly maxUnavailable: IntOrPercent;
  readonly persistentVolumeClaimRetentionPolicy: {
    readonly whenDeleted: "Retain" | "Delete";
    readonly whenScaled: "Retain" | "Delete";
  };
  readonly minReadySeconds: number;
}

export interface DaemonSet {
  readonly kind: "DaemonSet";
  readonly metadata: ObjectMeta;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly updateStrategy: "RollingUpdate" | "OnDelete";
  /** 0 where maxSurge is more. */
  readonly maxUnavailable: IntOrPercent;
  readonly maxSurge: IntOrPercent;
  readonly minReadySeconds: number;
}

export interface Job {
  readonly kind: "Job";
  readonly metadata: ObjectMeta;
  readonly parallelism: number;
  /** undefined: a work queue that is done when one pod has succeeded and all have ended. */
  readonly completions?: number;
  readonly backoffLimit: number;
  readonly podReplacementPolicy: "TerminatingOrFailed" | "Failed";
  /** What podFailurePolicy says of evicted, preempted and otherwise disrupted pods; undefined: they count as failed. */
  readonly onDisruption?: "Ignore" | "FailJob";
  /** Indexed: each completion has a number of its own and is done once. */
  readonly completionMode: "NonIndexed" | "Indexed";
  /** A suspended one has no pods. */
  readonly suspend: boolean;
  /** From its start to the end of all its pods; undefined: no limit. */
  readonly activeDeadlineSeconds?: number;
  /** How long it stays when it has ended; undefined: for ever. */
  readonly ttlSecondsAfterFinished?: number;
  readonly template: PodTemplate;
  /** From a snapshot; a manifest's job has not begun. */
  readonly status: {
    /** The condition that ended it. Such a job makes no pods any more (util.IsJobFinished). */
    readonly finished?: "Complete" | "Failed";
    /** Pods that have ended so. */
    readonly succeeded: number;
    readonly failed: number;
    /** Of an indexed one: the numbers that are done. */
    readonly completedIndexes?: readonly number[];
  };
}

export interface CronJob {
  readonly kind: "CronJob";
  readonly metadata: ObjectMeta;
  /** As written, and known to be one. */
  readonly schedule: string;
  /** Whose clocks the schedule goes by; known to be one that is known here. */
  readonly timeZone: string;
  readonly concurrencyPolicy: "Allow" | "Forbid" | "Replace";
  /** A run that could not begin in time is given up after so long; undefined: never. */
  readonly startingDeadlineSeconds?: number;
  readonly suspend: boolean;
  readonly jobTemplate: Omit<Job, "kind" | "metadata" | "status">;
}

export interface ServicePort {
  readonly name?: string;
  readonly port: number;
  readonly protocol: string;
  readonly nodePort?: number;
  /** The pods' port, as a number or by name; undefined: the same. */
  readonly targetPort?: number | string;
}

/** To which of its endpoints a node sends requests. */
export interface ServiceRouting {
  /** externalTrafficPolicy and internalTrafficPolicy Local: to pods of its own alone, or none. */
  readonly externalLocal: boolean;
  readonly internalLocal: boolean;
  /** trafficDistribution: to pods of its zone, as long as there are some. */
  readonly prefersZone: boolean;
  /** sessionAffinity ClientIP: who asks again comes to the same pod. */
  readonly sticky?: true;
}

export interface Service {
  readonly kind: "Service";
  readonly metadata: ObjectMeta;
  /** undefined: endpoints are managed by hand, the service selects nothing. */
  readonly selector?: Labels;
  readonly type: "ClusterIP" | "NodePort" | "LoadBalancer" | "ExternalName";
  /** clusterIP None: clients get the pods' addresses from DNS, no proxy stands between. */
  readonly headless: boolean;
  /** Its endpoints are served whether they are ready or not. */
  readonly publishNotReadyAddresses: boolean;
  /** undefined: any endpoint will do. */
  readonly routing?: ServiceRouting;
  readonly ports: readonly ServicePort[];
}

export interface PriorityClass {
  readonly kind: "PriorityClass";
  readonly metadata: ObjectMeta;
  readonly value: number;
  readonly globalDefault: boolean;
  readonly preemptionPolicy: "PreemptLowerPriority" | "Never";
}

export interface PodDisruptionBudget {
  readonly kind: "PodDisruptionBudget";
  readonly metadata: ObjectMeta;
  readonly selector?: LabelSelector;
  readonly minAvailable?: IntOrPercent;
  readonly maxUnavailable?: IntOrPercent;
  /** Where it says so: pods that are not ready may be evicted whatever the others are like. */
  readonly unhealthyPodEvictionPolicy?: "AlwaysAllow";
  /** status.disruptionsAllowed, where the file gives it. */
  readonly disruptionsAllowed?: number;
  readonly disruptedPods: readonly string[];
}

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
  readonly images: readonly ContainerImage[];
  /** status condition Ready; true where the file gives no status. */
  readonly ready: boolean;
}

export interface Namespace {
  readonly kind: "Namespace";
  readonly metadata: ObjectMeta;
}

/** Whom the API server asks before it makes or changes objects. */
export interface WebhookConfiguration {
  readonly kind: "MutatingWebhookConfiguration" | "ValidatingWebhookConfiguration";
  readonly metadata: ObjectMeta;
  readonly webhooks: readonly Webhook[];
}

export interface Webhook {
  readonly name: string;
  /** undefined: it has an address outside the cluster. */
  readonly service?: { readonly namespace: string; readonly name: string };
  readonly asksForNewPods: boolean;
  /** What becomes of the request when the webhook does not answer. */
  readonly failurePolicy: "Fail" | "Ignore";
  readonly timeoutSeconds: number;
  /** undefined: all. */
  readonly namespaceSelector?: LabelSelector;
  readonly objectSelector?: LabelSelector;
}

/** Rules of proxies: which requests they send to which Services. */
export interface RouteObject {
  readonly kind: "Ingress" | "HTTPRoute";
  readonly metadata: ObjectMeta;
  readonly rules: readonly RouteRule[];
}

export interface RouteRule {
  /** "": any; "*.example": every name that ends so. */
  readonly host: string;
  /**
   * `text`: the path begins with it, also in the middle of a word (Ingress' ImplementationSpecific under nginx); `pattern`: it is a
   * regular expression, of the whole path in an HTTPRoute, of the path's beginning in an Ingress.
   */
  readonly match: "exact" | "prefix" | "text" | "pattern";
  readonly path: string;
  /** undefined: any. */
  readonly method?: string;
  /** What the request must have besides; undefined: nothing. */
  readonly headers?: readonly RouteValue[];
  readonly query?: readonly RouteValue[];
  readonly backends: readonly RouteBackend[];
}

/** A header (its name in lower case) or a parameter of the query, with its value or a regular expression of all of it. */
export interface RouteValue {
  readonly name: string;
  readonly value: string;
  readonly isPattern: boolean;
}

export interface RouteBackend {
  /** namespace/name */
  readonly service: string;
  /** A number, or an Ingress' name of one; undefined: none is written. */
  readonly port: number | string | undefined;
  readonly weight: number;
}

/** Who may talk to the pods that it selects, and to whom they may. */
export interface NetworkPolicy {
  readonly kind: "NetworkPolicy";
  readonly metadata: ObjectMeta;
  readonly podSelector: LabelSelector;
  /** undefined: it says nothing about this direction; empty: nothing is allowed. */
  readonly ingress?: readonly NetworkPolicyRule[];
  readonly egress?: readonly NetworkPolicyRule[];
}

export interface NetworkPolicyRule {
  /** Empty: everybody. */
  readonly peers: readonly NetworkPolicyPeer[];
  /** Empty: every port. */
  readonly ports: readonly NetworkPolicyPort[];
}

export interface NetworkPolicyPeer {
  /** undefined with a namespaceSelector: all pods of those namespaces. */
  readonly podSelector?: LabelSelector;
  /** undefined: the policy's own namespace. */
  readonly namespaceSelector?: LabelSelector;
  /** Addresses, in place of selectors. */
  readonly ipBlock?: { readonly cidr: string; readonly except: readonly string[] };
}

export interface NetworkPolicyPort {
  readonly protocol: string;
  /** A number or a container port's name; undefined: all of the protocol. */
  readonly port?: number | string;
  readonly endPort?: number;
}

export interface PersistentVolumeClaim {
  readonly kind: "PersistentVolumeClaim";
  readonly metadata: ObjectMeta;
  readonly spec: ClaimSpec;
  /** From a snapshot; undefined: a manifest, of which no controller has said anything yet. */
  readonly phase?: "Pending" | "Bound" | "Lost";
}

export interface PersistentVolume {
  readonly kind: "PersistentVolume";
  readonly metadata: ObjectMeta;
  /** spec.capacity.storage, exact. */
  readonly storage: Quantity;
  readonly accessModes: readonly AccessMode[];
  /** "": no class. */
  readonly storageClassName: string;
  readonly volumeMode: VolumeMode;
  /** The claim it is bound to, or kept for. */
  readonly claimRef?: { readonly namespace: string; readonly name: string; readonly uid: string };
  /** spec.nodeAffinity.required; undefined: every node can mount it. */
  readonly nodeAffinity?: readonly NodeSelectorTerm[];
  readonly csi?: { readonly driver: string; readonly volumeHandle: string };
  readonly phase: "Available" | "Bound" | "Released" | "Failed" | "Pending";
}

/** storage.k8s.io TopologySelectorTerm: all of these labels must have one of the values. */
export type TopologySelectorTerm = readonly { readonly key: string; readonly values: readonly string[] }[];

export interface StorageClass {
  readonly kind: "StorageClass";
  readonly metadata: ObjectMeta;
  readonly provisioner: string;
  readonly volumeBindingMode: "Immediate" | "WaitForFirstConsumer";
  /** One of them must hold on a node; []: all nodes. */
  readonly allowedTopologies: readonly TopologySelectorTerm[];
  /** Annotated as the class of claims that name none. */
  readonly isDefault: boolean;
}

/** What CSI drivers registered on the node of the same name. */
export interface CSINode {
  readonly kind: "CSINode";
  readonly metadata: ObjectMeta;
  readonly drivers: readonly {
    readonly name: string;
    readonly topologyKeys: readonly string[];
    /** allocatable.count: volumes that can be attached; undefined: no limit. */
    readonly volumesMax?: number;
  }[];
}

export interface CSIDriver {
  readonly kind: "CSIDriver";
  readonly metadata: ObjectMeta;
  /** spec.storageCapacity: it tells by CSIStorageCapacity objects where it has room for new volumes. */
  readonly storageCapacity: boolean;
}

/** How much a driver could still provision for a class where these nodes are. */
export interface CSIStorageCapacity {
  readonly kind: "CSIStorageCapacity";
  readonly metadata: ObjectMeta;
  readonly storageClassName: string;
  /** undefined: no node has access. */
  readonly nodeTopology?: LabelSelector;
  /** The largest volume: maximumVolumeSize, else capacity; undefined: none. */
  readonly volumeMax?: Quantity;
}

export interface VolumeAttachment {
  readonly kind: "VolumeAttachment";
  readonly metadata: ObjectMeta;
  readonly attacher: string;
  readonly nodeName: string;
  readonly persistentVolumeName?: string;
}

/** The kinds that volumes are made of. */
export type VolumeObject =
  | PersistentVolumeClaim
  | PersistentVolume
  | StorageClass
  | CSINode
  | CSIDriver
  | CSIStorageCapacity
  | VolumeAttachment;

/** Every kind that Seatrial understands. */
/** Defaults and bounds for what containers and pods of a namespace ask for. Absent amounts are not bounded. */
export interface LimitRangeItem {
  /** `Container`, `Pod`, or a kind that Seatrial does not look at. */
  readonly type: string;
  readonly max: ResourceList;
  readonly min: ResourceList;
  /** Default limits. */
  readonly default: ResourceList;
  readonly defaultRequest: ResourceList;
  readonly maxLimitRequestRatio: ResourceList;
}

export interface LimitRange {
  readonly kind: "LimitRange";
  readonly metadata: ObjectMeta;
  readonly limits: readonly LimitRangeItem[];
}

export interface ResourceQuota {
  readonly kind: "ResourceQuota";
  readonly metadata: ObjectMeta;
  readonly hard: ResourceList;
  /** status.used, where the quota controller has been. */
  readonly used?: ResourceList;
  /** Which pods it is for: all of these have to be true of one; none: for every pod. */
  readonly scopes: readonly QuotaScope[];
}

/** A ScopedResourceSelectorRequirement; `values` are names of PriorityClasses. */
export interface QuotaScope {
  readonly name:
    | "BestEffort"
    | "NotBestEffort"
    | "Terminating"
    | "NotTerminating"
    | "PriorityClass"
    | "CrossNamespacePodAffinity"
    | "VolumeAttributesClass";
  readonly operator: LabelSelectorRequirement["operator"];
  readonly values: readonly string[];
}

/** How containers are run, what that costs and where it can be done. */
export interface RuntimeClass {
  readonly kind: "RuntimeClass";
  readonly metadata: ObjectMeta;
  readonly handler: string;
  /** overhead.podFixed */
  readonly overhead: ResourceList;
  /** scheduling.nodeSelector and scheduling.tolerations */
  readonly nodeSelector: Labels;
  readonly tolerations: readonly Toleration[];
}

/** Pods that are to run together, by their label scheduling.x-k8s.io/pod-group (scheduler-plugins). */
export interface PodGroup {
  readonly kind: "PodGroup";
  readonly metadata: ObjectMeta;
  /** So many have to have a node before any is bound. */
  readonly minMember: number;
  readonly scheduleTimeoutSeconds?: number;
}

export type KubernetesObject =
  | Pod
  | PodGroup
  | WorkloadObject
  | Service
  | PriorityClass
  | PodDisruptionBudget
  | LimitRange
  | ResourceQuota
  | RuntimeClass
  | Node
  | Namespace
  | NetworkPolicy
  | RouteObject
  | WebhookConfiguration
  | CronJob
  | HorizontalPodAutoscaler
  | VolumeObject;

/** The kinds that create pods from a template. Each has an entry in `WORKLOAD_KINDS`. */
export type WorkloadObject = Deployment | ReplicaSet | ReplicationController | StatefulSet | DaemonSet | Job;
