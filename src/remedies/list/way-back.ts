/** The remedies for a way back that stops at a step, or that leaves a store with less redundancy. Their texts are sentences. */
import { nameText } from "../../base/words.ts";
import type { LostRedundancy } from "../../outages/placement-kinds.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { fix, notSimulated, type Remedy, type SimulatedRemedy } from "./remedy.ts";

/** Each of the remedies is needed. There are none if no step of the way back was refused. */
export function stoppedWayBackRemedies({ timeline }: Pick<FailureOutcome, "timeline">): Remedy[] {
  const { steps = [], repairedSeconds = 0 } = timeline?.wayBack ?? {};
  const refused = steps.find(({ refusal }) => refusal !== undefined);
  if (refused === undefined) return [];
  const { runbook, kind, refusal } = refused;
  const remedy =
    kind === "switchover" && refusal === "replicaBehind"
      ? fix(
          "rebuildBeforeSwitchover",
          `In runbook "${runbook}", bring the member back with rebuildReplica before the step switchover.`,
          runbook,
        )
      : notSimulated(
          `In runbook "${runbook}", remove the reason for which the step ${kind} was refused.`,
          "Seatrial knows no step that removes this reason",
        );
  // A member that cannot join raises the quorum, so this step can stop etcd until the repair.
  const early = [...(timeline?.steps ?? []), ...steps].find(
    (step) =>
      step.kind === "addMember" &&
      step.fromSeconds < repairedSeconds &&
      (step.toSeconds ?? Infinity) >= repairedSeconds,
  );
  const wait =
    "Its step addMember began before the repair, so let it wait until the lost place is reachable.";
  return early ? [remedy, fix("addMemberAfterRepair", wait, early.runbook)] : [remedy];
}

/** `place` is the repaired site, in the user's terms. */
export function unrestoredRemedy({ of, lacks }: LostRedundancy, place: string): SimulatedRemedy {
  const forMembers = of === "etcd" ? "addMember" : "rebuildReplica";
  const step = lacks === "members" ? forMembers : "restoreReplication";
  return fix(
    lacks === "members" ? "returnMembers" : "returnToSyncReplication",
    `End the runbook with a way back that waits for ${place}, and then runs ${step} for ${nameText(of)}.`,
  );
}
