import { sortTexts } from "../units/lists.ts";

/** Why the scheduler found no node for a pod: the data from which it writes its FailedScheduling message. */
export interface PendingReasons {
  /** Why the filter plugins rejected the nodes. A node counts once for each of its reasons. */
  readonly filters: readonly ReasonCount[];
  /** Why the nodes still reject the pod in preemption's dry run. Empty if there was no dry run. */
  readonly preemption: readonly ReasonCount[];
  /** What all filters together say, and not only the first that rejects a node. A message does not say this. */
  readonly obstacles?: readonly Obstacle[];
}

/** Everything that keeps a pod from some nodes. All of it must change for one of them to accept the pod. */
export interface Obstacle {
  readonly nodes: number;
  readonly reasons: readonly SchedulerReason[];
  /** The fields behind a reason with the code `nodeSelector`. */
  readonly rules: readonly ("nodeSelector" | "nodeAffinity")[];
  /** Set if one of `rules` selects by zone, region, rack or node name, so that no node elsewhere can match it. */
  readonly isByLocation?: true;
  /** Set if the pod requests more than these nodes have allocatable. */
  readonly isTooLarge?: true;
  /** Set if a required spread constraint has `nodeTaintsPolicy: Ignore`, and some node has a taint that matters. */
  readonly countsTaintedNodes?: true;
  /** The `minDomains` of a required spread constraint, if the cluster has fewer domains that count. */
  readonly minDomains?: number;
  /** The StorageClass that put the pod's volume on healthy nodes without regard to the pod, which fits on others. */
  readonly immediateClass?: string;
}

/** `nodes` is 0 for a reason that concerns the pod itself rather than any node. */
export type ReasonCount = SchedulerReason & { readonly nodes: number };

/** One status reason of a plugin. Code decides by `code`; `reason` is the text, such as `Insufficient cpu`. */
export type SchedulerReason = { readonly reason: string } & (
  | { readonly code: "resource"; readonly resource: string }
  /** Messages of Kubernetes 1.34.3 and later do not name the taint. */
  | { readonly code: "taint"; readonly taint?: { readonly key: string; readonly value: string } }
  | { readonly code: "claim"; readonly missingClass?: MissingClass }
  | { readonly code: Exclude<PlainReasonCode, "claim"> }
);

/** Why no StorageClass provisions a volume for a claim. */
export interface MissingClass {
  /** The claim's `storageClassName`. Without one it needs a default class, and "" asks for no class. */
  readonly wanted?: string;
  readonly existing: readonly string[];
}

export type ReasonCode = SchedulerReason["code"];

export type PlainReasonCode =
  /** The node is at its pod limit. */
  | "pods"
  | "ports"
  | "spread"
  /** The node lacks the topologyKey label of a spread constraint. */
  | "label"
  | "affinity"
  | "antiAffinity"
  /** The anti-affinity of a pod that already runs rejects this pod. */
  | "existingAntiAffinity"
  /** The pod's nodeSelector, node affinity or nodeName. */
  | "nodeSelector"
  /** The pod bypasses the scheduler, and cannot run on the node that it names. */
  | "nodeName"
  /** The `addedAffinity` of the scheduler's profile. */
  | "addedAffinity"
  | "cordon"
  /** The node has the not-ready or the unreachable taint. */
  | "nodeDown"
  /** A bound volume cannot be reached from the node. */
  | "volumeZone"
  /** The node has attached as many volumes as it can. */
  | "volumeLimit"
  /** Another pod has exclusive use of the volume. */
  | "volumeInUse"
  /** No volume can be bound or provisioned on the node. */
  | "noVolume"
  /** A PersistentVolumeClaim is missing, unbound or unusable on every node. */
  | "claim"
  | "devices"
  /** A shared ResourceClaim is allocated on another node. */
  | "devicesElsewhere"
  /** A ResourceClaim or its DeviceClass is missing. */
  | "deviceClaim"
  | "podGroup"
  | "quota"
  | "gate"
  /** In preemption's dry run: the node has no pod of lower priority. */
  | "noVictims"
  | "other";

export const NO_REASONS: PendingReasons = { filters: [], preemption: [] };

/** The taints that stand for a state of the node rather than for a decision about what may run on it. */
const STATE_TAINTS = new Map<string, PlainReasonCode>([
  ["node.kubernetes.io/not-ready", "nodeDown"],
  ["node.kubernetes.io/unreachable", "nodeDown"],
  ["node.kubernetes.io/unschedulable", "cordon"],
]);

export function untoleratedTaintReason(key: string, value: string): SchedulerReason {
  const reason = `node(s) had untolerated taint {${key}: ${value}}`;
  const code = STATE_TAINTS.get(key);
  return code === undefined ? { code: "taint", reason, taint: { key, value } } : { code, reason };
}

/** Wraps a reason that concerns the pod itself rather than any node. */
export function podLevelReason(code: PlainReasonCode, reason: string): PendingReasons {
  return { filters: [{ code, reason, nodes: 0 }], preemption: [] };
}

/** Whether a node rejected the pod for lack of resources, pod slots or host ports. */
export function lacksCapacity({ filters }: PendingReasons): boolean {
  return filters.some(({ code }) => code === "resource" || code === "pods" || code === "ports");
}

/** A replacer for `JSON.stringify` that omits `reasons`. JSON output has the scheduler's message instead. */
export function omitReasons(key: string, value: unknown): unknown {
  return key === "reasons" ? undefined : value;
}

/**
 * Lists the reasons in the order of the FailedScheduling message, without their node counts, which differ between
 * attempts and between pods that are Pending for the same reasons.
 */
export function pendingReasonText({ filters }: PendingReasons): string {
  const byPart = new Map(filters.map(({ nodes, reason }) => [`${nodes} ${reason}`, reason]));
  return sortTexts([...byPart.keys()])
    .map((part) => byPart.get(part))
    .join(", ");
}

/** Like {@link pendingReasonText}, but in an order that does not depend on the node counts. */
export function pendingReasonSet(reasons: readonly SchedulerReason[]): string {
  return sortTexts(reasons.map(({ reason }) => reason)).join("; ");
}
