/** The outcome of a scheduling attempt, with kube-scheduler's status codes. */
import type { PendingReasons, SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import type { PreemptionResult } from "./post-filter.ts";

/**
 * With `Unschedulable`, removing pods may help, so preemption considers the node. With
 * `UnschedulableAndUnresolvable`, it does not.
 */
export type RejectionCode = "Unschedulable" | "UnschedulableAndUnresolvable";

/** Why a plugin rejected a node or, in PreFilter, all nodes. Plugins create these once and reuse them. */
export interface Rejection {
  readonly plugin: string;
  readonly code: RejectionCode;
  readonly reasons: readonly string[];
  /** `reasons` with their codes. A user's plugin need not give them; read them with {@link codedReasons}. */
  readonly coded?: readonly SchedulerReason[];
  /** Set if the filter failed. An error on one node ends the attempt for all nodes (SchedulerError). */
  readonly isError?: true;
}

/** Returns a rejection that the removal of pods may lift. */
export function resolvable(plugin: string, ...coded: SchedulerReason[]): Rejection {
  return { plugin, code: "Unschedulable", reasons: coded.map(({ reason }) => reason), coded };
}

export function unresolvable(plugin: string, ...coded: SchedulerReason[]): Rejection {
  return { plugin, code: "UnschedulableAndUnresolvable", reasons: coded.map(({ reason }) => reason), coded };
}

export function codedReasons({ reasons, coded }: Rejection): readonly SchedulerReason[] {
  return coded ?? reasons.map((reason) => ({ code: "other", reason }));
}

export function hasReason(rejection: Rejection | undefined, code: SchedulerReason["code"]): boolean {
  return rejection?.coded?.some((reason) => reason.code === code) === true;
}

/** Whether the rejection ends when enough pods have left the node. */
export function isLackOfResources(rejection: Rejection): boolean {
  return (
    rejection.code === "Unschedulable" && (hasReason(rejection, "resource") || hasReason(rejection, "pods"))
  );
}

/** The result of one scheduling attempt. */
export type Decision =
  | {
      readonly kind: "scheduled";
      readonly node: number;
      readonly feasible: number;
      readonly evaluated: number;
    }
  | {
      readonly kind: "unschedulable";
      /**
       * kube-scheduler's own message, such as `0/3 nodes are available: 3 Insufficient cpu.`, followed by the
       * preemption part.
       */
      readonly message: string;
      /**
       * `message` without the text that the PostFilter plugins added. It is undefined if the cluster has no
       * nodes.
       */
      readonly filterMessage?: string;
      /** The plugins that rejected a node or the pod, for queueing hints. */
      readonly plugins: ReadonlySet<string>;
      /** The rejection of each node. */
      readonly rejections: ReadonlyMap<number, Rejection>;
      /** Set if the reasons are not those of `rejections`, as for a member of a gang. */
      readonly reasons?: PendingReasons;
      readonly evaluated: number;
      readonly preemption: PreemptionResult | undefined;
    };
