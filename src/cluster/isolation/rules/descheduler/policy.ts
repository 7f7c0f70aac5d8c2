/** A DeschedulerPolicy (descheduler/v1alpha2) with its defaults applied. Field names are those of the file. */
import type { Micros } from "../../../../base/units/time.ts";
import type { TopologySpreadConstraint } from "../../../../kube/api/affinity.ts";
import type { LabelSelector } from "../../../../kube/api/metadata.ts";

export interface DeschedulerPolicy {
  readonly profiles: readonly DeschedulerProfile[];
  /** Restricts the descheduler to some nodes. */
  readonly nodeSelector?: LabelSelector | undefined;
  /** The limits on the granted evictions of one round. Infinity means no limit. */
  readonly perNodeMax: number;
  readonly perNamespaceMax: number;
  readonly totalMax: number;
}

export interface DeschedulerProfile {
  readonly evictor: EvictorArgs;
  /** The Deschedule plugins of all profiles run before the Balance plugins of any. */
  readonly deschedule: readonly DeschedulerPlugin[];
  readonly balance: readonly DeschedulerPlugin[];
}

export type PodProtection =
  | "PodsWithLocalStorage"
  | "DaemonSetPods"
  | "SystemCriticalPods"
  | "PodsWithPVC"
  | "PodsWithoutPDB"
  | "PodsWithResourceClaims";

/** The arguments of the DefaultEvictor, which decides which pods the other plugins may evict. */
export interface EvictorArgs {
  readonly protections: readonly PodProtection[];
  /** Pods of this or a higher priority are protected, if system-critical pods are. */
  readonly priorityThreshold?: number | undefined;
  readonly labelSelector?: LabelSelector | undefined;
  readonly namespaceLabelSelector?: LabelSelector | undefined;
  /** Whether a pod must fit on another node, among those that `nodeSelector` selects. */
  readonly nodeFit?: boolean | undefined;
  readonly nodeSelector?: LabelSelector | undefined;
  readonly minReplicas?: number | undefined;
  readonly minPodAgeUs?: Micros | undefined;
  readonly noEvictionPolicy?: "Preferred" | "Mandatory" | undefined;
}

export const DEFAULT_EVICTOR: EvictorArgs = {
  protections: ["PodsWithLocalStorage", "DaemonSetPods", "SystemCriticalPods"],
};

export interface Namespaces {
  readonly include?: readonly string[] | undefined;
  readonly exclude?: readonly string[] | undefined;
}

/** The arguments with which a plugin selects its pods. */
export interface PodScope {
  readonly namespaces?: Namespaces | undefined;
  readonly labelSelector?: LabelSelector | undefined;
}

export interface NodeTaintsPlugin extends PodScope {
  readonly name: "RemovePodsViolatingNodeTaints";
  readonly includePreferNoSchedule?: boolean | undefined;
  /** Each entry is `key` or `key=value`. */
  readonly includedTaints?: readonly string[] | undefined;
  readonly excludedTaints?: readonly string[] | undefined;
}

export const REQUIRED_AFFINITY = "requiredDuringSchedulingIgnoredDuringExecution";
export const PREFERRED_AFFINITY = "preferredDuringSchedulingIgnoredDuringExecution";

export interface NodeAffinityPlugin extends PodScope {
  readonly name: "RemovePodsViolatingNodeAffinity";
  readonly nodeAffinityType: readonly (typeof REQUIRED_AFFINITY | typeof PREFERRED_AFFINITY)[];
}

export interface DuplicatesPlugin extends PodScope {
  readonly name: "RemoveDuplicates";
  readonly excludeOwnerKinds?: readonly string[] | undefined;
}

export interface SpreadPlugin extends PodScope {
  readonly name: "RemovePodsViolatingTopologySpreadConstraint";
  /** The default is DoNotSchedule alone. */
  readonly constraints?: readonly TopologySpreadConstraint["whenUnsatisfiable"][] | undefined;
  /** The default is true. */
  readonly topologyBalanceNodeFit?: boolean | undefined;
}

/** Percentages of a node's allocatable amounts, by resource name. */
export type Thresholds = Readonly<Record<string, number>>;

interface UtilizationArgs {
  readonly thresholds: Thresholds;
  /** The plugin acts only if more than this many nodes are underutilised. */
  readonly numberOfNodes?: number | undefined;
  readonly evictableNamespaces?: Namespaces | undefined;
}

export interface LowUtilizationPlugin extends UtilizationArgs {
  readonly name: "LowNodeUtilization";
  readonly targetThresholds: Thresholds;
  /** Whether the thresholds are distances from the nodes' mean utilisation. */
  readonly useDeviationThresholds?: boolean | undefined;
  readonly evictionLimits?: { readonly node?: number | undefined } | undefined;
}

export interface HighUtilizationPlugin extends UtilizationArgs {
  readonly name: "HighNodeUtilization";
  readonly evictionModes?: readonly "OnlyThresholdingResources"[] | undefined;
}

export type DeschedulerPlugin =
  | NodeTaintsPlugin
  | NodeAffinityPlugin
  | DuplicatesPlugin
  | SpreadPlugin
  | LowUtilizationPlugin
  | HighUtilizationPlugin;
