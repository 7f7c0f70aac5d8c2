/** What to change if writes wait too long for their replicas. A change that can lose writes says so. */

import { unreachable } from "../../base/assert.ts";
import type { CauseFacts, CommitFacts } from "../../base/metrics/cause-facts.ts";
import type { FixName } from "./remedy.ts";

export const COMMIT_FIXES: Readonly<Record<CommitFacts["delayedBy"], FixName>> = {
  primary: "leaveSlowCentre",
  anyMember: "leaveSlowCentre",
  member: "leaveSlowCentre",
  standby: "quorumCommit",
  everyPath: "weakerReplication",
  distance: "weakerReplication",
};

const RPO_COST = "which gives up an RPO of 0";

/** `store` is a text such as `StatefulSet shop/db`. */
export function commitAdvice(commit: CommitFacts, store: string, { runbookSteps = [] }: CauseFacts): string {
  const { from, to, setting } = commit;
  const step = (kind: string, change: string): string =>
    `${change} (${runbookSteps.includes(kind) ? `let a runbook reach that ${kind} sooner` : `runbook step ${kind}`})`;
  const fence = (centre: string): string => step("fence", `take the member in ${centre} out of ${store}`);
  switch (commit.delayedBy) {
    case "primary":
      return `${step("switchover", `switch ${store} over to ${commit.successor}`)}, ${commit.namesStandby ? "fence the former primary, " : ""}and move its callers out of ${commit.centre} too (shiftTrafficFrom)`;
    case "standby":
      return `let the fastest standby confirm each write (configuration.quorumCommit), or ${fence(commit.centre)}; relaxReplication also helps, but gives up an RPO of 0`;
    case "anyMember":
    case "member":
      return `${fence(commit.centre)}, and move its callers out of ${commit.centre} too (shiftTrafficFrom)`;
    case "everyPath":
      if (setting === "copies") return `make the copy of ${store} in ${to} asynchronous, ${RPO_COST}`;
      if (setting === undefined)
        return `place a quorum of ${store} on links that do not degrade together, or let its callers wait longer`;
      return `give ${store} a spare replica on an independent link, or ${commit.cannotRelax ? "replicate asynchronously" : step("relaxReplication", "stop waiting for replicas")}, ${RPO_COST}`;
    case "distance": {
      const nearer =
        from === to ? "" : `keep the replicas that confirm the writes of ${store} nearer to ${from}, or `;
      return `${nearer}commit less often in each request (times in workload.calls)${setting ? `, or replicate asynchronously, ${RPO_COST}` : ""}`;
    }
    default:
      return unreachable(commit);
  }
}
