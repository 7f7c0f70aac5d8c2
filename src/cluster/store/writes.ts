/** What can be written to the API, and what its watchers hear of it. */

import type { PendingReasons } from "../../base/metrics/pending-reasons.js";
import type { Micros } from "../../base/units/time.js";
import type { PodPhase, PodTemplate, Taint } from "../../kube/api/objects.js";
import type { RolloutProgress } from "../controllers/deployment-progress.js";
import type { NodeReady, PodOwner, PodRecord, ReplicaSetStatus, StatefulSetStatus } from "./records.js";

/** What a new pod is made of. */
export interface NewPod {
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly owner: PodOwner;
  readonly ordinal: number;
  readonly incarnation: number;
  readonly revision: number;
  readonly onlyNode: number;
  readonly durationUs: Micros;
}

/** One write to the API. Ids, never names. */
export type ApiWrite =
  | { readonly type: "createPod"; readonly pod: NewPod }
  | { readonly type: "bindPod"; readonly pod: number; readonly node: number }
  /** Scheduler's status patch: the condition's message and the nomination (-1 clears). */
  | {
      readonly type: "podUnschedulable";
      readonly pod: number;
      readonly message: string;
      readonly reasons: PendingReasons;
      readonly nominatedNode: number;
    }
  /** The author's script: all scheduling gates of a pod go. */
  | { readonly type: "removeGates"; readonly pod: number }
  /** A kubelet registers its Node, which is Ready and tainted not-ready:NoSchedule until the controller looks. */
  | { readonly type: "createNode"; readonly node: number }
  /** The Node object goes; its machine is off. */
  | { readonly type: "deleteNode"; readonly node: number }
  /** A write to a Node that changes nothing modelled but its version. */
  | { readonly type: "touchNode"; readonly node: number }
  /** Begins deletion; a pod that is unbound or has ended, or grace 0, goes at once. */
  | { readonly type: "deletePod"; readonly pod: number; readonly gracePeriodUs: Micros }
  /** The eviction API: deletes the pod with its grace period, or refuses with a conflict (429) where a budget forbids. */
  | { readonly type: "evictPod"; readonly pod: number }
  /** kubectl cordon and uncordon. */
  | { readonly type: "nodeUnschedulable"; readonly node: number; readonly unschedulable: boolean }
  /** The kubelet's last word, or force: the object goes. */
  | { readonly type: "removePod"; readonly pod: number }
  | { readonly type: "disruptionTarget"; readonly pod: number; readonly reason: string }
  /** Kubelet or node lifecycle: phase and/or readiness. */
  | {
      readonly type: "podStatus";
      readonly pod: number;
      readonly phase?: PodPhase;
      readonly ready?: boolean;
      readonly restarts?: number;
    }
  /** A Node's conditions: Unknown is said of all of them at once; without `memoryPressure` that one stays as it is. */
  | {
      readonly type: "nodeReady";
      readonly node: number;
      readonly ready: NodeReady;
      readonly memoryPressure?: boolean;
    }
  | {
      readonly type: "nodeTaints";
      readonly node: number;
      readonly add: readonly Taint[];
      readonly remove: readonly Taint[];
      /** Refused with a conflict unless the Node is still at this version ({@link ClusterStore.nodeVersion}). */
      readonly ifVersion?: number;
    }
  | { readonly type: "endpoints"; readonly service: number; readonly pods: readonly number[] }
  /** kubectl rollout undo: back to the revision before; refused with a conflict unless the Deployment is still at `from`. */
  | { readonly type: "undoRollout"; readonly deployment: number; readonly from: number }
  | { readonly type: "createReplicaSet"; readonly deployment: number; readonly replicas: number }
  | {
      readonly type: "scaleReplicaSet";
      readonly replicaSet: number;
      readonly replicas: number;
      /** The Deployment's size, as an annotation. */
      readonly desired?: number;
    }
  | { readonly type: "replicaSetStatus"; readonly replicaSet: number; readonly status: ReplicaSetStatus }
  | {
      readonly type: "statefulSetStatus";
      readonly statefulSet: number;
      readonly status: StatefulSetStatus;
    }
  /** A suspended Job may begin. */
  | { readonly type: "resumeJob"; readonly job: number }
  | { readonly type: "jobStarted"; readonly job: number }
  | { readonly type: "jobFinished"; readonly job: number; readonly outcome: "Complete" | "Failed" }
  /** The author's script: scale or a new template revision. */
  | { readonly type: "scale"; readonly kind: ScalableKind; readonly id: number; readonly replicas: number }
  | { readonly type: "newRevision"; readonly kind: ScalableKind; readonly id: number }
  /** A write that takes its turn in the client and in etcd but changes nothing modelled (an Event, a count in status). */
  | {
      readonly type: "noop";
      /** A read that the API server's watch cache may answer (resourceVersion 0): quick, and without etcd. */
      readonly cached?: true;
      /** Of a Deployment's status the condition Progressing, which no watcher here is told of. */
      readonly progress?: { readonly deployment: number; readonly is: RolloutProgress | undefined };
    };

export type ScalableKind = "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet";

/** What watchers are told. The record shows its state when the watcher looks, which may be newer. */
export type ApiChange =
  | { readonly type: "podAdded"; readonly pod: PodRecord }
  | { readonly type: "podBound"; readonly pod: PodRecord }
  /** Phase or readiness. */
  | { readonly type: "podStatus"; readonly pod: PodRecord }
  | { readonly type: "podNominated"; readonly pod: PodRecord }
  /** Its scheduling gates went. */
  | { readonly type: "podGates"; readonly pod: PodRecord }
  | { readonly type: "nodeAdded"; readonly node: number }
  | { readonly type: "nodeRemoved"; readonly node: number }
  | { readonly type: "podDeleting"; readonly pod: PodRecord }
  | { readonly type: "podRemoved"; readonly pod: PodRecord }
  | { readonly type: "nodeReady"; readonly node: number; readonly ready: NodeReady }
  /** Its taints, whether it is cordoned, or its condition MemoryPressure. */
  | { readonly type: "nodeTaints"; readonly node: number }
  | { readonly type: "endpoints"; readonly service: number; readonly pods: readonly number[] }
  | { readonly type: "replicaSet"; readonly replicaSet: number }
  | { readonly type: "workload"; readonly kind: ScalableKind | "Job"; readonly id: number };

/** forbidden: admission refuses it, now (a namespace's quota). */
export type ApplyOutcome = "ok" | "notFound" | "conflict" | "forbidden";

/** Told of every change at the moment it is applied: results, digest, invariants. Never part of the model. */
export type ChangeListener = (change: ApiChange) => void;
