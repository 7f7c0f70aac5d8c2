/** The rule that names the cause of a period in which etcd has no leader. */
import type { ConditionRow } from "../base/metrics/conditions.ts";
import { SECOND } from "../base/units/time.ts";
import { majority } from "../raft/quorum.ts";

/** A normal election is shorter than this, so only longer periods without a leader are reported. */
export const LEADERLESS_MIN_US = 10 * SECOND;

/**
 * `downIn` has the location of each voter that is down. `slowMembers` names the members whose disks are slow, and is
 * empty if there are none.
 */
export function leaderlessReason(
  voters: number,
  downIn: readonly string[],
  slowMembers: string,
): Pick<ConditionRow, "cause" | "detail"> {
  const needed = majority(voters);
  const down = downIn.length;
  if (voters - down < needed) {
    const detail = `${down} of ${voters} members ${down === 1 ? "is" : "are"} down (${[...new Set(downIn)].join(", ")})`;
    return { cause: "quorumLost", detail };
  }
  if (slowMembers !== "") return { cause: "slowDisk", detail: slowMembers };
  return { cause: "cutOff", detail: `${needed} of ${voters} members have to reach each other` };
}
