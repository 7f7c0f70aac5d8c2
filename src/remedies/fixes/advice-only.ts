/** Says why a recommended remedy was not simulated, so that `--try-fixes` never skips one silently. */
import { present } from "../../base/assert.ts";
import type { FixName, Need } from "../list/remedy.ts";
import { fixOf } from "./fix.ts";

/** A placeholder for a remedy that has no fix. It passes the reason to the report like any other obstacle. */
export const ADVICE_ONLY = fixOf(({ advice, notSimulatedBecause }) => ({
  obstacle: `${quoted(advice)}, because ${present(notSimulatedBecause, "a remedy without a fix has a reason")}.`,
}));

const UNDO_LIMIT = "Seatrial adds only a documented step that the runbook for a lost site lacks";

/** What a fix is limited to, as a clause. The other fixes edit one setting wherever they find it. */
const LIMITS: Partial<Record<FixName, string>> = {
  runbookStep:
    "Seatrial adds only a documented step that the runbook for a lost centre, site or cluster lacks",
  parallelSteps: "Seatrial divides only a runbook with slow steps for several independent stores",
  stepOrder: "Seatrial knows no better order of the steps of this runbook",
  rebuildBeforeSwitchover: "the runbook has that step already, or the product documents no rebuild",
  addMemberAfterRepair:
    "Seatrial moves only a step that precedes the wait for a lost centre, site or cluster",
  returnMembers: UNDO_LIMIT,
  returnToSyncReplication: UNDO_LIMIT,
  thirdPlace:
    "Seatrial adds a place only for the loss of a whole centre or site, and for pods that are not pinned",
  restart: "Seatrial restarts only Deployments with rolling updates and without data",
  spread: "Seatrial knows no stricter spread that it can write for these pods",
  replicas: "Seatrial adds at most a third replica, and only to a workload whose manifest it can edit",
  members: "Seatrial grows a store to at most 7 members, and only if it can edit its manifest",
  unpin: "Seatrial removes only a pin to a region, to zones or to one node, from a manifest that it can edit",
};

/** The obstacle to report if no fix of a recommended remedy has a proposal for these files. */
export function inapplicableAdvice({ fix, advice }: Need): string {
  const limit = LIMITS[fix] ?? "the files have no such setting that Seatrial can change further";
  return `${quoted(advice)}, because ${limit}.`;
}

/** The advice is either a clause or full sentences. */
function quoted(advice: string | undefined): string {
  const text = present(advice, "only an advice is reported").replace(/\.$/, "");
  return `"${text.charAt(0).toUpperCase()}${text.slice(1)}"`;
}
