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

/**
 * Ends a clause such as "web does not recover". `when` names the failure, as in ` when zone a is lost`, and then stands
 * for "until the repair". Damaged data has no repair to speak of.
 */
export function repairClause({ needsRestore, outlastsRepair }: RepairOutlook, when = ""): string {
  if (outlastsRepair) return `${when}, even after the repair`;
  return when || (needsRestore ? "" : " until the repair");
}
