/** Words an outage that does not end by itself. It lasts "until repair" only if the repair can end it. */

import { infiniteText, untilRepairText } from "../../base/metrics/run-values.ts";
import { isBeyondRepair, type RecoveryRow, type RepairOutlook } from "../../outages/types.ts";

/** Stands in for the length of the outage. */
export function lastingText(outage: RepairOutlook | null | undefined): string {
  return isBeyondRepair(outage) ? infiniteText("rto") : untilRepairText();
}

/** Whether the RTO of the row reads "until repair", which a note then explains. */
export function awaitsRepair(row: Pick<RecoveryRow, "rto"> | null | undefined): boolean {
  return row?.rto?.course === "untilRepair" && !isBeyondRepair(row.rto);
}

/** Ends a clause about a state, such as "etcd has no quorum". `when` names the failure, as in ` when zone a is lost`. */
export function lastingClause(outage: RepairOutlook, when = ""): string {
  if (outage.outlastsRepair) return `${when}, even after the repair`;
  return `${isBeyondRepair(outage) ? " without recovery" : " until the repair"}${when}`;
}

/** Ends a clause with "does not recover". That needs no more words if it names the failure, or if there is no repair to speak of. */
export function unrecoveredClause(outage: RepairOutlook, when = ""): string {
  const isComplete = !outage.outlastsRepair && (when !== "" || isBeyondRepair(outage));
  return isComplete ? when : lastingClause(outage, when);
}
