/** A pod as the scheduler sees it: its identity, and its spec in compiled form. */

import type { TopologySpreadConstraint } from "../../kube/api/affinity.ts";
import type { PodResourceClaim } from "../../kube/api/devices.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { InTreeDisk } from "../../kube/api/pods.ts";
import type { Toleration } from "../../kube/api/tolerations.ts";
import type { NodeInfo } from "./view.ts";

/** A label selector or node selector, compiled to a predicate over labels. */
export type LabelPredicate = (labels: Labels) => boolean;

/** A required or preferred pod (anti-)affinity term, compiled. */
export interface AffinityTerm {
  readonly topologyKey: string;
  readonly weight: number;
  /** Labels, as `key=value` strings, that a pod must have for the term to select it. */
  readonly neededLabels: readonly string[];
  /** Returns true if the term selects the pod. `namespaceLabels` are the labels of the pod's namespace. */
  matches(pod: Pick<PodShape, "namespace" | "labels">, namespaceLabels: Labels): boolean;
}

/** A spread constraint with its selector compiled (matchLabelKeys merged in). */
export interface SpreadConstraint extends TopologySpreadConstraint {
  readonly matches: LabelPredicate;
  /**
   * True if the merged selector has no requirements. Such a selector counts no existing pods, although it
   * matches the incoming pod (kube-scheduler v1.34.1, plugins/podtopologyspread/common.go).
   */
  readonly selectorIsEmpty: boolean;
}

export interface HostPort {
  readonly protocol: string;
  readonly ip: string;
  readonly port: number;
}

/**
 * A pod volume that some plugin reads. If a claim's name depends on the pod's name, only the fixed part is
 * stored, so that the pods of one template can share a `PodShape`.
 */
export type PodVolume =
  | { readonly kind: "claim"; readonly claimName: string }
  /** A volume from a StatefulSet's volumeClaimTemplates. Its claim is named `<name>-<pod>`. */
  | { readonly kind: "statefulSet"; readonly name: string }
  /** A generic ephemeral volume. Its claim is named `<pod>-<name>`. */
  | { readonly kind: "ephemeral"; readonly name: string }
  | { readonly kind: "disk"; readonly disk: InTreeDisk };

/** A PodGroup: pods that are scheduled together or not at all. */
export interface PodGroupInfo {
  /** The group's `namespace/name`. */
  readonly key: string;
  /** The number of pods that must have a node before any of them is bound. */
  readonly minMember: number;
  /** The creation time in µs, or 0 if the group existed from the start. */
  readonly createdUs: number;
  /** How long the pods wait for each other. If undefined, the plugin's default applies. */
  readonly timeoutUs: number | undefined;
  /** Set if the pod names a group that does not exist. */
  readonly isMissing?: true;
  /** Set for a gang of Kubernetes or Volcano, which is scheduled in one cycle and needs no plugin (gangs.ts). */
  readonly gang?: {
    readonly name: string;
    /** The topology domains to try, from the narrowest tier on; undefined without a topology constraint. */
    readonly tiers: readonly DomainOf[] | undefined;
    /** The pod's task in a Volcano Job. */
    readonly task: { readonly name: string; readonly minCount: number } | undefined;
    readonly isVolcano: boolean;
    /** Whether members that have succeeded count towards `minMember`. */
    readonly countsSucceeded: boolean;
  };
}

/** Returns the topology domain of a node, or undefined if it is in none. */
export type DomainOf = (node: NodeInfo) => string | undefined;

/**
 * What the scheduler needs to know about a pod. A shape is compiled once and shared by all pods of one
 * template in one namespace. Amounts are integers: millicores for CPU, whole units for everything else.
 */
export interface PodShape {
  /** A small integer that identifies the shape within a run. Caches use it as an array index. */
  readonly id: number;
  readonly namespace: string;
  readonly labels: Labels;
  readonly priority: number;
  readonly preemptionPolicy: "PreemptLowerPriority" | "Never";
  readonly schedulerName: string;
  readonly schedulingGates: readonly string[];
  /** spec.nodeName as submitted, which the NodeName plugin checks. Undefined if it is not set. */
  readonly nodeName: string | undefined;
  /**
   * The effective requests, including init containers, sidecars, overhead and pod-level resources. Only
   * amounts above 0 are listed.
   */
  readonly requests: readonly { readonly resource: number; readonly amount: number }[];
  /** Returns the request for one resource, or 0. */
  requestOf(resource: number): number;
  /** The request for `alibabacloud.com/gpu-milli`, as a number of GPUs and the thousandths needed on each. */
  readonly gpus: number;
  readonly gpuMilli: number;
  /**
   * The requests as scoring counts them: a container without a CPU request counts as 100m, and one without a
   * memory request as 200 MiB.
   */
  readonly nonZeroCpuMilli: number;
  readonly nonZeroMemoryBytes: number;
  /**
   * The CPU and memory with which the pod counts in NodeResourcesFit's score while it is being scheduled.
   * They include the defaults for missing requests but ignore pod-level resources (a quirk of v1.34.1,
   * plugins/noderesources/resource_allocation.go).
   */
  readonly scoreCpuMilli: number;
  readonly scoreMemoryBytes: number;
  /**
   * Returns the request for a resource other than CPU and memory as NodeResourcesFit's score counts it, which
   * is without pod-level resources.
   */
  scoreRequestOf(resource: number): number;
  readonly hostPorts: readonly HostPort[];
  readonly tolerations: readonly Toleration[];
  /** The normalised image names of the init containers and containers, in order, including duplicates. */
  readonly images: readonly string[];
  /** The normalised image names of the pod's image volumes. */
  readonly volumeImages: readonly string[];
  /** The features that a node must declare. */
  readonly requiredNodeFeatures: readonly string[];
  /**
   * The compiled conjunction of nodeSelector and required node affinity. Undefined if the pod has neither.
   */
  readonly nodeAffinity: ((node: NodeInfo) => boolean) | undefined;
  /**
   * The node names that the pod is restricted to, if each required node affinity term has a `metadata.name
   * In` field. Otherwise it is undefined.
   */
  readonly nodeAffinityNames: readonly string[] | undefined;
  readonly preferredNodeAffinity: readonly { readonly weight: number; matches(node: NodeInfo): boolean }[];
  /**
   * The node label keys that nodeSelector and node affinity read. Undefined if a term also matches on the
   * node's name.
   */
  readonly nodeLabelsAsked: readonly string[] | undefined;
  /** A key that is equal for pods with the same nodeSelector and node affinity. */
  readonly nodeAffinityKey: string;
  /**
   * A string that identifies the four lists of pod affinity terms below, or "" if the pod has none. Pods with
   * the same namespace, labels and key have the same terms.
   */
  readonly affinityKey: string;
  readonly requiredAffinity: readonly AffinityTerm[];
  readonly requiredAntiAffinity: readonly AffinityTerm[];
  readonly preferredAffinity: readonly AffinityTerm[];
  /** The weights are positive; the plugin subtracts them. */
  readonly preferredAntiAffinity: readonly AffinityTerm[];
  readonly spreadConstraints: readonly SpreadConstraint[];
  /**
   * The merged selectors of the Services and controllers that select this pod, used for the default spread
   * constraints. Undefined if there are none. The caller supplies it when it compiles the shape.
   */
  readonly defaultSpreadSelector: LabelPredicate | undefined;
  readonly podGroup: PodGroupInfo | undefined;
  /**
   * The CPU usage that TargetLoadPacking assumes until the pod has been measured, as in Trimaran. Each
   * container counts with its limit, or else 1.5 times its request, or else one core. The pod overhead is
   * added.
   */
  readonly predictedCpuMilli: number;
  readonly volumes: readonly PodVolume[];
  readonly resourceClaims: readonly PodResourceClaim[];
}

/** One pod as the scheduler sees it. */
export interface PodInfo {
  /** A small integer that is unique within a run. */
  readonly id: number;
  readonly name: string;
  readonly shape: PodShape;
  /**
   * status.startTime in µs since the start of the run, or Infinity if the pod has not started. Preemption
   * uses it to rank victims.
   */
  startTimeUs: number;
  /** True if the pod has a deletion timestamp. */
  terminating: boolean;
  /**
   * True if the pod is terminating because it was preempted (condition DisruptionTarget, reason
   * PreemptionByScheduler).
   */
  terminatingByPreemption: boolean;
  /** The node id for status.nominatedNodeName, or -1. */
  nominatedNode: number;
  /** The declared run time after the pod starts, in µs. Infinity or absent means that it never ends. */
  readonly durationUs?: number;
}
