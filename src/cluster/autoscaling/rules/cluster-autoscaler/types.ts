/** The Cluster Autoscaler's view of node groups and pods. Times are in µs on the caller's clock. */
import type { Labels, ResourceList } from "../../../../kube/api/metadata.ts";
import type { PodPhase } from "../../../../kube/api/pods.ts";
import type { NodeFacts } from "../../../../policies/framework/node.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";

/** The cloud provider's description of a new node in a group. */
export interface NodeTemplate {
  readonly facts: NodeFacts;
  readonly capacity: ResourceList;
  /** The DaemonSet pods and static pods that run on every new node. */
  readonly pods: readonly PodInfo[];
}

export interface NodeGroup {
  readonly name: string;
  readonly minSize: number;
  readonly maxSize: number;
  /** The size requested from the provider, which includes nodes that have not registered yet. */
  readonly targetSize: number;
  readonly template: NodeTemplate;
  /**
   * Why the group cannot be scaled up now, in the autoscaler's wording ("in backoff after failed scale-up").
   */
  readonly unavailable?: string;
  /** Equal for the zones of one group of the cloud, over which the cloud itself balances new nodes. */
  readonly pool?: string | undefined;
}

/** The controller of a pod (the owner reference with `controller: true`). */
export interface PodOwner {
  readonly kind: string;
  readonly uid: string;
  /** False if the owner has been deleted. */
  readonly exists: boolean;
}

/** The pod fields that the autoscaler needs but the scheduler's PodInfo lacks. */
export interface PodFacts {
  readonly owner?: PodOwner;
  readonly annotations: Labels;
  readonly phase: PodPhase;
  readonly restartPolicy: "Always" | "OnFailure" | "Never";
  readonly createdAtUs: number;
  /** The deletionTimestamp and grace period, if the pod is terminating. */
  readonly deleted?: { readonly atUs: number; readonly gracePeriodUs: number };
  /**
   * The names of volumes whose data is lost with the node: hostPath, and emptyDir unless it is backed by
   * memory.
   */
  readonly localVolumes: readonly string[];
}

/**
 * Looks up the owner, annotations and other {@link PodFacts} of a pod in the autoscaler's cluster snapshot.
 */
export type FactsOf = (pod: PodInfo) => PodFacts;
