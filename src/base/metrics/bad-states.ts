/** Says which conditions are bad states. Each of these gets a diagnosis, even if no request fails. */
import { MINUTE, type Micros } from "../units/time.ts";
import type { ConditionName, ConditionRow } from "./conditions.ts";
import { parseSubject } from "./subject.ts";

const BAD_STATES = [
  "restarts",
  "evicted",
  "preempted",
  "unready",
  "unscheduled",
  "scheduledLate",
  "image",
  "address",
  "volume",
  "refused",
  "notAdmitted",
  "overQuota",
  "rollOut",
  "rollOutFailed",
  "slowResponses",
  "cannotScale",
  "noLeader",
  "noSpace",
  "tooManyRequests",
  "requestFailed",
] as const satisfies readonly ConditionName[];

export type BadState = ConditionRow & { readonly condition: (typeof BAD_STATES)[number] };

/** A pod can wait this long for a node, and a rollout for a pod, although nothing is wrong. */
const ORDINARY_WAIT_US = MINUTE;

/** `endUs` is the end of the run. */
export function isBadState(row: ConditionRow, endUs: Micros): row is BadState {
  const { condition, fromUs, facts } = row;
  if (facts?.isClusterLost) return false;
  if (condition === "unscheduled") return endUs - fromUs >= ORDINARY_WAIT_US;
  if (condition === "rollOut")
    return (facts?.rollout?.resumedUs ?? endUs) - (facts?.rollout?.progressUs ?? endUs) >= ORDINARY_WAIT_US;
  return BAD_STATES.some((name) => name === condition);
}

/** Pending pods are one state. Its name in conditions.csv says whether the run ended first. */
export function isPending({ condition }: ConditionRow): boolean {
  return condition === "unscheduled" || condition === "scheduledLate";
}

export function isAboutRollout({ condition }: ConditionRow): boolean {
  return condition === "rollOut" || condition === "rollOutFailed";
}

/** Returns the CronJob if the row is about one of its Jobs, and otherwise the row's subject. */
export function ownerOf({ of, facts }: Pick<ConditionRow, "of" | "facts">): string {
  return facts?.owner ?? of;
}

/** The pods of an arrival stream are a queue of work, so waiting and preemption are their ordinary fate. */
export function isQueueing(row: BadState): boolean {
  return (isPending(row) || row.condition === "preempted") && parseSubject(row.of).kind === "arrival";
}

/** Whether the simulation can reach this state only through an injected failure. */
export function impliesFailure({ condition, cause, facts }: BadState): boolean {
  if (condition === "noLeader")
    return cause === "quorumLost" || cause === "cutOff" || cause === "processesLost" || cause === "expired";
  return condition === "image" || facts?.problem?.kind === "crash";
}
