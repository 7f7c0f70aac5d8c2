/**
 * The API objects of the simulated cluster as the store keeps them, one record an object. Everybody reads them; only
 * the store changes them (as {@link Writable}).
 */

import type { PendingReasons } from "../../base/metrics/pending-reasons.js";
import type { Micros } from "../../base/units/time.js";
import type {
  IntOrPercent,
  LabelSelector,
  Labels,
  PodPhase,
  PodTemplate,
  ServiceRouting,
  Taint,
} from "../../kube/api/objects.js";
import type { RolloutProgress } from "../controllers/deployment-progress.js";

export type NodeReady = "True" | "False" | "Unknown";

/** Who makes pods. `id` indexes the store's table of that kind. */
export type PodController =
  | { readonly kind: "ReplicaSet"; readonly id: number }
  | { readonly kind: "StatefulSet"; readonly id: number }
  | { readonly kind: "DaemonSet"; readonly id: number }
  | { readonly kind: "Job"; readonly id: number };

export type PodOwner = PodController | { readonly kind: "None" };

/** One pod object, from creation to its removal; the record stays afterwards for the results. */
export interface PodRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  /** What its draws and results are named after, e.g. `deployment/shop/web`, `arrival/batch`. */
  readonly workload: string;
  /** Changes only when scheduling gates are removed. */
  readonly template: PodTemplate;
  readonly owner: PodOwner;
  /** StatefulSet ordinal, DaemonSet node, else its number among the pods of its owner. */
  readonly ordinal: number;
  /** How often this (owner, ordinal) was made before. */
  readonly incarnation: number;
  /** Owner's template revision. */
  readonly revision: number;
  /** Only this node will do (DaemonSet's node affinity by name); -1 where every node may. */
  readonly onlyNode: number;
  /** How long its containers run once started, in µs; Infinity: for ever. */
  readonly durationUs: Micros;
  readonly createdUs: Micros;
  /** Ids of the services that select it. */
  readonly services: readonly number[];
  readonly phase: PodPhase;
  /** spec.nodeName as a node id, or -1. Invariant: set at most once. */
  readonly node: number;
  readonly nominatedNode: number;
  readonly ready: boolean;
  /** When the Ready condition last changed, or -1. */
  readonly readyChangedUs: Micros;
  /** When deletion began, or -1. */
  readonly deletingUs: Micros;
  readonly gracePeriodUs: Micros;
  readonly disruptionReason: string;
  /** The object is gone from the API. */
  readonly removed: boolean;
  readonly boundUs: Micros;
  /** First time Ready, or -1. */
  readonly readyUs: Micros;
  /** Terminal phase or removal, or -1. */
  readonly endedUs: Micros;
  /** Why the last scheduling attempt found no node, or "". */
  readonly message: string;
  /** The same as data. */
  readonly reasons: PendingReasons;
  /** How often its containers were started again (restartCount). */
  readonly restarts: number;
}

export interface NodeRecord {
  readonly id: number;
  /** The Node object is in the API; false until a node that joins later has registered. */
  readonly exists: boolean;
  readonly ready: NodeReady;
  readonly taints: readonly Taint[];
  /** Those that its kubelet registers it with. */
  readonly ownTaints: readonly Taint[];
  readonly unschedulable: boolean;
  /** Its condition MemoryPressure is True. */
  readonly memoryPressure: boolean;
  /** Pods with spec.nodeName = this node and not removed, in order of binding. */
  readonly pods: ReadonlySet<PodRecord>;
}

export interface ServiceRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  /** Its selector, compiled; undefined where endpoints are managed by hand. */
  readonly matches: ((labels: Labels) => boolean) | undefined;
  /** Pod ids of ready endpoints in its EndpointSlices, ascending. */
  readonly endpoints: readonly number[];
  /** undefined: any endpoint will do. */
  readonly routing: ServiceRouting | undefined;
  /** No proxy stands before its pods. */
  readonly headless: boolean;
}

/** What the ReplicaSet controller last wrote; the Deployment controller goes by it, not by the pods. */
export interface ReplicaSetStatus {
  /** Pods that are neither terminating nor ended. */
  readonly replicas: number;
  readonly readyReplicas: number;
  readonly availableReplicas: number;
  /** `replicas` of the spec that was looked at: stands for observedGeneration. */
  readonly observedReplicas: number;
}

export const EMPTY_REPLICA_SET_STATUS: ReplicaSetStatus = {
  replicas: 0,
  readyReplicas: 0,
  availableReplicas: 0,
  observedReplicas: 0,
};

export interface ReplicaSetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  /** Deployment id, or -1. */
  readonly deployment: number;
  readonly template: PodTemplate;
  readonly revision: number;
  readonly minReadySeconds: number;
  readonly replicas: number;
  /** Annotation deployment.kubernetes.io/desired-replicas: the Deployment's size when it last set `replicas`; -1: none. */
  readonly desiredReplicas: number;
  readonly status: ReplicaSetStatus;
  /** Its pods that are not removed, by creation. */
  readonly pods: ReadonlySet<PodRecord>;
}

export interface DeploymentRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  /** Grows with each template change; the ReplicaSet of the same revision is the new one. */
  readonly revision: number;
  readonly replicas: number;
  readonly recreate: boolean;
  /** Resolved against replicas by the controller. */
  readonly maxSurge: IntOrPercent;
  readonly maxUnavailable: IntOrPercent;
  readonly minReadySeconds: number;
  /** It is scaled, but not rolled out. */
  readonly paused: boolean;
  /** The revision before this one, to which `kubectl rollout undo` goes back; 0: there is none. */
  readonly previousRevision: number;
  /** Without progress for so long a roll-out has failed; Infinity: never. */
  readonly progressDeadlineUs: Micros;
  /** The condition Progressing as last written. */
  readonly progress: RolloutProgress | undefined;
  /** ReplicaSet ids, oldest first. */
  readonly replicaSets: readonly number[];
}

/** What a pod is made from that a roll-out has not reached yet (newVersionedStatefulSetPod). */
export interface StatefulSetStatus {
  /** The revision of before the roll-out, until that has ended. */
  readonly currentRevision: number;
  /** Pods of it. */
  readonly currentReplicas: number;
}

export interface StatefulSetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly revision: number;
  readonly replicas: number;
  readonly parallel: boolean;
  readonly onDelete: boolean;
  /** Only pods from this ordinal on are updated; undefined: all, but see {@link StatefulSetStatus}. */
  readonly partition: number | undefined;
  /** A rolling update takes so many at a time; undefined: one after the other, without the feature gate. */
  readonly maxUnavailable: IntOrPercent | undefined;
  readonly minReadySeconds: number;
  readonly status: StatefulSetStatus;
  readonly pods: ReadonlySet<PodRecord>;
}

export interface DaemonSetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly revision: number;
  readonly onDelete: boolean;
  readonly maxSurge: IntOrPercent;
  readonly maxUnavailable: IntOrPercent;
  readonly minReadySeconds: number;
  readonly pods: ReadonlySet<PodRecord>;
}

export interface JobRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly parallelism: number;
  /** -1: work queue. */
  readonly completions: number;
  /** Each completion has a number, from 0, that one pod has to succeed with: its ordinal. */
  readonly indexed: boolean;
  /** Those that are done; empty where completions have no numbers. */
  readonly doneIndexes: ReadonlySet<number>;
  readonly backoffLimit: number;
  readonly replaceFailedOnly: boolean;
  /** Of pods with the condition DisruptionTarget; undefined: they count as failed. */
  readonly onDisruption?: "Ignore" | "FailJob";
  /** A pod ended in a way that ends the Job. */
  readonly failedByRule?: true;
  /** It has no pods while this holds. */
  readonly suspended: boolean;
  /** From its start to the end of all its pods; Infinity: no limit. */
  readonly activeDeadlineUs: Micros;
  /** status.startTime, or -1. */
  readonly startedUs: Micros;
  readonly durationUs: Micros;
  readonly pods: ReadonlySet<PodRecord>;
  readonly succeeded: number;
  readonly failed: number;
  /** "" while it runs. */
  readonly finished: "" | "Complete" | "Failed";
}

export interface PodDisruptionBudgetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly selector: LabelSelector | undefined;
  readonly minAvailable: IntOrPercent | undefined;
  readonly maxUnavailable: IntOrPercent | undefined;
  /** Where it says so: pods that are not ready may be evicted whatever the others are like. */
  readonly unhealthyPodEvictionPolicy?: "AlwaysAllow";
}

/** A record in the hands of its owner. */
export type Writable<Record> = {
  -readonly [Field in keyof Record]: Record[Field] extends ReadonlySet<infer Member>
    ? Set<Member>
    : Record[Field];
};
