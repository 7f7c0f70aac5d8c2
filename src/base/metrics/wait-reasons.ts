/**
 * What rollouts and pods waited for, as the components reported it at the time. A wait has one reason, and ends when
 * that changes. It can name another waiter, whose wait at the same time explains it.
 */

import type { Micros } from "../units/time.ts";
import type { CauseKindName } from "./cause-kinds.ts";
import type { ConditionRow } from "./conditions.ts";
import { NO_REASONS, type PendingReasons } from "./pending-reasons.ts";
import type { PodRejection } from "./pod-rejection.ts";
import type { PodProblem } from "./state-facts.ts";
import type { StorageFault } from "./storage-faults.ts";

export interface Wait {
  readonly who: Waiter;
  readonly fromUs: Micros;
  /** It is null if the run ended first. */
  readonly untilUs: Micros | null;
  readonly reason: WaitReason;
  readonly waitsOn?: Waiter;
  readonly cluster?: string;
}

export type WaitFact = Pick<Wait, "who" | "reason" | "waitsOn">;

/** A workload's rollout, or its pods that have yet to be created, to become Ready, or to terminate. */
export interface Waiter {
  readonly of: string;
  readonly part: "rollout" | "creation" | "pods" | "termination";
  /** Without it, the pods of any revision are meant. */
  readonly revision?: number;
}

export type WaitReason =
  | RolloutWait
  | { readonly kind: "webhook"; readonly webhook: string }
  | { readonly kind: "notAdmitted"; readonly rejection: PodRejection }
  | { readonly kind: "overQuota"; readonly quota: string | undefined }
  | { readonly kind: "unschedulable"; readonly pending: PendingReasons }
  /** The containers lack a volume, an address or an image. */
  | {
      readonly kind: "blocked";
      readonly cause: CauseKindName;
      readonly storage?: StorageFault;
      readonly detail?: string;
    }
  /** The wait after an eviction lasts until a replacement is Ready. */
  | { readonly kind: "backOff" | "unready" | "evicted"; readonly problem: PodProblem }
  | { readonly kind: "lostNode"; readonly node: string }
  | { readonly kind: "notAttempted" };

export interface RolloutWait {
  readonly kind: "rollout";
  readonly waitsFor:
    | "api"
    | "controller"
    | "resume"
    | "deletion"
    | "creation"
    | "backOff"
    | "newPods"
    | "unreadyPods"
    | "minReadySeconds"
    | "oldPods";
  /** Set if all replicas are Ready, and `maxUnavailable` lets none of them go: its value as it was written. */
  readonly zeroMaxUnavailable?: { readonly value: string; readonly replicas: number };
}

/** Pods can wait for different reasons at once. Their own obstacles come first, in the order in which a pod meets them. */
const PRECEDENCE: Readonly<Record<WaitReason["kind"], number>> = {
  rollout: 0,
  webhook: 1,
  notAdmitted: 2,
  overQuota: 2,
  unschedulable: 3,
  blocked: 4,
  backOff: 5,
  unready: 6,
  evicted: 7,
  lostNode: 8,
  notAttempted: 9,
};

/** Returns the waits of `who` at one time, the deciding one first. Of two alike, the later report is more accurate. */
export function waitsAt(waits: readonly Wait[], { of, part, revision }: Waiter, atUs: Micros): Wait[] {
  return waits
    .filter(({ who }) => who.of === of && who.part === part)
    .filter(({ who }) => revision === undefined || (who.revision ?? revision) === revision)
    .filter(({ fromUs, untilUs }) => fromUs <= atUs && (untilUs === null || atUs < untilUs))
    .sort((a, b) => PRECEDENCE[a.reason.kind] - PRECEDENCE[b.reason.kind] || b.fromUs - a.fromUs);
}

/** Returns the deciding wait of `who` at one time, followed by the waits of whatever that waits on. */
export function followWaits(waits: readonly Wait[], who: Waiter, atUs: Micros): Wait[] {
  const [wait] = waitsAt(waits, who, atUs);
  if (wait === undefined) return [];
  return [wait, ...(wait.waitsOn ? waitsAt(waits, wait.waitsOn, atUs) : [])];
}

export function lostNodesOf(waits: readonly Wait[]): string[] {
  return [...new Set(waits.flatMap(({ reason }) => (reason.kind === "lostNode" ? reason.node : [])))].sort();
}

/** Returns the wait that a condition stands for, if it is one of pods. */
export function waitOfCondition(row: Omit<ConditionRow, "fromUs" | "untilUs">): WaitFact | undefined {
  const {
    of,
    condition,
    cause,
    detail,
    facts: { quota, rejection, problem, storage, impliedPull, pending = NO_REASONS } = {},
  } = row;
  const ofPods = (reason: WaitReason): WaitFact => ({ who: { of, part: "pods" }, reason });
  switch (condition) {
    case "refused":
      return { who: { of, part: "creation" }, reason: { kind: "webhook", webhook: detail } };
    case "notAdmitted":
      return rejection && { who: { of, part: "creation" }, reason: { kind: "notAdmitted", rejection } };
    case "overQuota":
      return { who: { of, part: "creation" }, reason: { kind: "overQuota", quota } };
    case "unscheduled":
    case "scheduledLate":
      return ofPods({ kind: "unschedulable", pending });
    case "image":
      if (impliedPull) return ofPods({ kind: "blocked", cause: "imagePullAlways", detail: impliedPull });
      return ofPods({ kind: "blocked", cause: cause === "pullAlways" ? "imagePullAlways" : "imagePull" });
    case "address":
      return ofPods({ kind: "blocked", cause: "noAddress" });
    case "volume":
      if (cause === "providerDown") return ofPods({ kind: "blocked", cause: "providerVolume" });
      if (storage) return ofPods({ kind: "blocked", cause: "storageDown", storage });
      return ofPods({ kind: "blocked", cause: cause === "multiAttach" ? "multiAttach" : "volume" });
    case "restarts":
    case "unready":
      return problem && ofPods({ kind: "unready", problem });
    case "evicted":
    case "preempted":
      return problem && ofPods({ kind: "evicted", problem });
    default:
      return undefined;
  }
}
