/**
 * Explains the bad states of a run (base/metrics/bad-states.ts), whether or not they failed a request.
 *
 * One state often follows from another: a rollout is stuck because its pods are Pending, and these are Pending because
 * the Jobs of a CronJob overlap. The chain follows the recorded waits (waits.ts) to such a root.
 */

import { unreachable } from "../../base/assert.ts";
import {
  type BadState,
  impliesFailure,
  isAboutRollout,
  isBadState,
  isPending,
  ownerOf,
} from "../../base/metrics/bad-states.ts";
import { type CauseKindName, causeKind } from "../../base/metrics/cause-kinds.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { InjectedFailure } from "../../base/metrics/replication.ts";
import { waitOfCondition } from "../../base/metrics/wait-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import { fieldOfRoot } from "./blame.ts";
import { scalingChain } from "./diagnose.ts";
import { RunConditions } from "./run-conditions.ts";
import type { DiagnosedRun, Root, StateDiagnosis } from "./types.ts";
import { explainStall, explainWait, UNKNOWN, type WaitCause } from "./waits.ts";

/** `endUs` is the end of the run. The diagnoses are in the order of the conditions. */
export function diagnoseStates(run: DiagnosedRun, endUs: Micros): StateDiagnosis[] {
  const own = new RunConditions(run.conditions ?? []);
  const rows = run.facts?.conditionsWithoutFailures;
  const control = rows && new RunConditions(rows);
  const injected = [...(run.failures ?? []).filter(({ kind }) => kind !== "step"), ...(run.unfelt ?? [])];
  const states = (run.conditions ?? []).filter((row) => isBadState(row, endUs));
  return states.map((row) => {
    const withoutFailures = control && sameState(row, control, endUs);
    const isCaused = impliesFailure(row) || (control !== undefined && withoutFailures === undefined);
    // If a rollout is stuck anyway, a repair would not finish it.
    const isStuckAnyway = control && withoutFailures && isAboutRollout(row) && row.untilUs === null;
    const { cause, chain } = isStuckAnyway ? reasonFor(withoutFailures, control) : reasonFor(row, own);
    const [root, object] = [chain.at(-1), ownerOf(row)];
    const setting = cause && causeKind(cause.kind).setting;
    const field = root ? fieldOfRoot(root, object) : setting && { object, setting };
    const failures = isCaused ? failuresBehind(row, injected) : [];
    return { row, object, cause, chain, field, isCaused, failures, withoutFailures };
  });
}

function failuresBehind(row: BadState, injected: readonly InjectedFailure[]): readonly string[] {
  const { fromUs, untilUs, facts } = row;
  // An EtcdStudy records with each condition which of its events were in effect.
  if (facts?.failures !== undefined) return facts.failures;
  const namesOf = (some: readonly InjectedFailure[]): string[] => [
    ...new Set(some.map(({ failure }) => failure)),
  ];
  const before = injected.filter(({ atUs }) => atUs <= fromUs).sort((a, b) => a.atUs - b.atUs);
  if (facts?.problem?.kind === "crash")
    return namesOf(before.filter(({ kind }) => kind === "crash").slice(-1));
  if (impliesFailure(row)) return namesOf(before.filter(({ endedUs }) => (endedUs ?? fromUs) >= fromUs));
  // The control run leaves out all failures at once.
  const candidates = namesOf(injected.filter(({ atUs }) => atUs <= (untilUs ?? atUs)));
  return candidates.length === 1 ? candidates : [];
}

/** The kind of the root, or else of the cause. */
export function rootCauseOf({ chain, cause }: StateDiagnosis): Root["kind"] | CauseKindName {
  return chain.at(-1)?.kind ?? cause?.kind ?? "unknown";
}

/** Returns the same state in another run. If several match, one that lasts comes first. */
function sameState(state: BadState, other: RunConditions, endUs: Micros): BadState | undefined {
  const kindOf = (row: ConditionRow): string =>
    isPending(row)
      ? "pending"
      : [row.condition, row.facts?.problem?.kind, row.facts?.latency?.bound.metric].join();
  // A failure can delay the kills that a leak causes anyway, and a latency objective is about the whole run.
  const isAnyTime = state.facts?.latency !== undefined || state.facts?.problem?.shortage !== undefined;
  const owner = ownerOf(state);
  const rows = isAnyTime
    ? other.of(owner).filter(({ cluster }) => cluster === state.cluster)
    : isPending(state)
      ? other.overlapping(state, owner)
      : other.during(state, owner);
  // A rollout that is slow anyway can stall for another reason after a failure.
  const hasSameReason = (row: BadState): boolean =>
    state.untilUs === null ||
    row.facts?.stall?.waits[1]?.reason.kind === state.facts?.stall?.waits[1]?.reason.kind;
  const same = rows
    .filter((row) => isBadState(row, endUs))
    .filter((row) => kindOf(row) === kindOf(state) && hasSameReason(row));
  return same.find(({ untilUs }) => untilUs === null) ?? same[0];
}

function reasonFor(row: BadState, conditions: RunConditions): WaitCause {
  const { of, cause, facts = {} } = row;
  switch (row.condition) {
    case "restarts":
    case "evicted":
    case "preempted":
    case "unready":
    case "unscheduled":
    case "scheduledLate":
    case "image":
    case "address":
    case "volume":
    case "refused":
    case "notAdmitted":
    case "overQuota": {
      const wait = waitOfCondition(row);
      return wait ? explainWait(wait.reason, row, conditions) : UNKNOWN;
    }
    case "rollOut":
    case "rollOutFailed":
      return explainStall(row, conditions);
    case "slowResponses": {
      const { slowness } = facts.latency ?? {};
      if (slowness === undefined) return UNKNOWN;
      const isQueue = ["cpuLimit", "nodeCpu", "concurrency"].includes(slowness.by);
      const limits = isQueue ? conditions.overlapping(row, slowness.of).flatMap(scalingChain) : [];
      return { chain: [{ kind: "slow", ...slowness }, ...limits.slice(0, 1)] };
    }
    case "cannotScale":
      return { chain: scalingChain(row) };
    case "noLeader":
    case "noSpace":
      return { chain: conditions.controlPlaneChain(row, [of, "etcd"]) };
    case "requestFailed":
      return {
        chain:
          cause === "strictReconfigCheck" ? [{ kind: cause }] : conditions.controlPlaneChain(row, ["etcd"]),
      };
    case "tooManyRequests":
      return { chain: [{ kind: "inFlightLimit" }] };
    default:
      return unreachable(row.condition);
  }
}
