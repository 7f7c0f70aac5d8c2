/** What the Cluster Autoscaler knows of node groups and pods. Times in µs on the caller's clock. */
import type { Labels, PodPhase, ResourceList } from "../../../../kube/api/objects.js";
import type { NodeFacts } from "../../../../policies/framework/node.js";
import type { PodInfo } from "../../../../policies/framework/types.js";

/** A new node of a group, as the provider describes it. */
export interface NodeTemplate {
  readonly facts: NodeFacts;
  readonly capacity: ResourceList;
  /** Pods that run on every new node: those of DaemonSets, and static ones. */
  readonly pods: readonly PodInfo[];
}

export interface NodeGroup {
  readonly name: string;
  readonly minSize: number;
  readonly maxSize: number;
  /** What the provider was asked for; nodes may still be on their way. */
  readonly targetSize: number;
  readonly template: NodeTemplate;
  /** Why it may not grow now, in the autoscaler's words ("in backoff after failed scale-up"). */
  readonly unavailable?: string;
}

/** The controller of a pod (the owner reference with `controller: true`). */
export interface PodOwner {
  readonly kind: string;
  readonly uid: string;
  /** False: the owner is gone. */
  readonly exists: boolean;
}

/** Of a pod what the scheduler does not ask. */
export interface PodFacts {
  readonly owner?: PodOwner;
  readonly annotations: Labels;
  readonly phase: PodPhase;
  readonly restartPolicy: "Always" | "OnFailure" | "Never";
  readonly createdAtUs: number;
  /** deletionTimestamp and grace period of a pod that is going. */
  readonly deleted?: { readonly atUs: number; readonly gracePeriodUs: number };
  /** Names of volumes that are lost with the node: hostPath, and emptyDir that is not in memory. */
  readonly localVolumes: readonly string[];
}

/** Looks up the facts of a pod of the simulation. */
export type FactsOf = (pod: PodInfo) => PodFacts;

/** Bytes in a Gi. */
export const GIBIBYTE = 1_073_741_824;
