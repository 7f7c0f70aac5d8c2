/**
 * What Karpenter knows when it decides. The simulation, the dry run on a snapshot and the comparison with
 * recordings each build this state, and then call the same functions. Times are in µs since 1970.
 */
import type { Micros } from "../../../../base/units/time.ts";
import type { PodDisruptionBudget } from "../../../../kube/api/disruptions.ts";
import type { IntOrPercent } from "../../../../kube/api/int-or-percent.ts";
import type { NodePool, NodePoolRequirement } from "../../../../kube/api/karpenter.ts";
import type { Labels } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import type { Taint } from "../../../../kube/api/tolerations.ts";
import type { Amounts } from "./amounts.ts";
import type { LabelRequirements } from "./requirements.ts";

export interface KarpenterSettings {
  /** --preference-policy */
  readonly preferencePolicy: "Respect" | "Ignore";
  /** --min-values-policy */
  readonly minValuesPolicy: "Strict" | "BestEffort";
  /** The feature gate SpotToSpotConsolidation. */
  readonly spotToSpotConsolidation: boolean;
}

export const KARPENTER_DEFAULTS: KarpenterSettings = {
  preferencePolicy: "Respect",
  minValuesPolicy: "Strict",
  spotToSpotConsolidation: false,
};

export interface KarpenterState {
  readonly nowUs: Micros;
  readonly settings: KarpenterSettings;
  /** The labels that the cloud provider sets, so that a pod may select them although no NodePool names them. */
  readonly wellKnownLabels: ReadonlySet<string>;
  readonly nodePools: readonly PoolState[];
  readonly nodes: readonly NodeState[];
  /** The unschedulable pods that have no nominated node and belong to no DaemonSet. */
  readonly pending: readonly PodState[];
  readonly daemonSets: readonly PodSpec[];
  readonly budgets: readonly PodBudget[];
  /** The labels of each namespace. */
  readonly namespaces: ReadonlyMap<string, Labels>;
  /** Whether a cron schedule fires after the first time and not after the second. */
  readonly firesWithin: (schedule: string, afterUs: Micros, untilUs: Micros) => boolean;
}

/** A NodePool, and the instance types that the cloud provider has for it. */
export interface PoolState {
  readonly object: NodePool;
  readonly instanceTypes: readonly InstanceType[];
}

export interface InstanceType {
  readonly name: string;
  /** The label values that an instance of this type can have. */
  readonly requirements: LabelRequirements;
  readonly capacity: Amounts;
  readonly allocatable: Amounts;
  readonly offerings: readonly Offering[];
}

/** An instance type in one zone and with one capacity type. */
export interface Offering {
  readonly zone: string;
  readonly capacityType: string;
  readonly requirements: LabelRequirements;
  /** The price per hour. */
  readonly price: number;
  readonly available: boolean;
}

/** A Node, a launched NodeClaim, or both. */
export interface NodeState {
  readonly name: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly taints: readonly Taint[];
  readonly capacity: Amounts;
  readonly allocatable: Amounts;
  /** The most volumes that can be attached, by CSI driver. */
  readonly volumeLimits: Amounts;
  readonly pods: readonly PodState[];
  /** The free thousandths of each GPU, if the scheduler's assignments are known. */
  readonly freeGpuMilli?: readonly number[] | undefined;
  /** False for a NodeClaim whose Node has not registered. */
  readonly hasNode: boolean;
  readonly isReady: boolean;
  /** Always true for a node that Karpenter does not manage. */
  readonly isInitialized: boolean;
  readonly isDeleting: boolean;
  /** The NodePool against whose limits the node counts. */
  readonly pool: PoolState | undefined;
  /** Undefined if Karpenter does not manage the node. */
  readonly claim: ClaimState | undefined;
}

export interface ClaimState {
  readonly instanceType: InstanceType | undefined;
  readonly createdUs: Micros;
  readonly expireAfterUs: Micros | undefined;
  /** When the NodeClaim became drifted, if it is. */
  readonly driftedUs?: Micros | undefined;
  /** When a pod was last bound to the node, began to terminate or ended; else when the node was initialised. */
  readonly lastPodEventUs: Micros;
  /** Until this time, Karpenter expects a Pending pod to be bound to the node. */
  readonly nominatedUntilUs: Micros;
  /** True once the instance is being terminated. The node then no longer counts in a disruption budget. */
  readonly isTerminating: boolean;
  /** Only in a scenario: the node's pool, and how many nodes it has above its `min`. Karpenter has no minimum. */
  readonly minimum?: { readonly group: string; readonly spare: number };
}

export interface PodState {
  readonly namespace: string;
  readonly name: string;
  /** The last criterion in the order of pods. */
  readonly uid: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly spec: PodSpec;
  /** The kind of the pod's owner, or "" if it has none. */
  readonly ownerKind: string;
  readonly createdUs: Micros;
  readonly startedUs: Micros | undefined;
  readonly hasEnded: boolean;
  readonly isTerminating: boolean;
  /** True if the Ready condition is False. */
  readonly isUnready: boolean;
  readonly volumes: PodVolumes;
}

export interface PodVolumes {
  /** Where the volumes can be mounted. A node must meet one of the entries, unless there is none. */
  readonly terms: readonly (readonly NodePoolRequirement[])[];
  /** The CSI driver of each claim, by `namespace/name`. */
  readonly drivers: ReadonlyMap<string, string>;
  /** Why Karpenter launches no node for the pod, if one of its claims cannot be used on any node. */
  readonly problem: string | undefined;
}

export interface PodBudget extends Pick<PodDisruptionBudget, "unhealthyPodEvictionPolicy"> {
  readonly minAvailable?: IntOrPercent | undefined;
  readonly maxUnavailable?: IntOrPercent | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly matches: (labels: Labels) => boolean;
  readonly disruptionsAllowed: number;
}

/** A NodeClaim that a scheduling pass has planned. It stands for a choice of machines, not for one. */
export interface PlannedClaim {
  readonly pool: PoolState;
  readonly pods: readonly PodState[];
  /** The requests of the pods and of the DaemonSets. */
  readonly requests: Amounts;
  readonly requirements: LabelRequirements;
  /** The cheapest type comes first. */
  readonly instanceTypes: readonly InstanceType[];
  readonly isMinValuesRelaxed: boolean;
}

/** Why a NodePool has no node for a pod. `detail` names the taint, label or limit. */
export interface Refusal {
  readonly pool: string;
  readonly reason:
    | "taint"
    | "host-port"
    | "requirements"
    | "topology"
    | "limits"
    | "node-limit"
    | "min-values"
    | "no-instance-type"
    | "resource-claims"
    | "no-usable-nodepool";
  readonly detail: string;
}

/** The result of one scheduling pass. */
export interface Schedule {
  readonly claims: readonly PlannedClaim[];
  /** The pods that fit on existing nodes or on NodeClaims that were launched earlier. */
  readonly placed: ReadonlyMap<NodeState, readonly PodState[]>;
  readonly refused: ReadonlyMap<PodState, readonly Refusal[]>;
}
