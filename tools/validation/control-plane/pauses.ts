/**
 * Extracts the values that are compared for `pauseact` recordings. In these, a paused controller manager
 * resumes after a standby has taken over, so both briefly react to pod deletions.
 */

import { outageQuantities, stopsOf } from "./outages.ts";
import type { NumericQuantity, TextQuantity } from "./quantities.ts";
import type { Recording, TimelineRow } from "./recording.ts";

/**
 * After a pod is deleted, pod creations and deletions within this time count as the controllers' reaction.
 */
const REACTION_MS = 400;

export function pauseQuantities(
  recording: Recording,
  rows: readonly TimelineRow[],
): (NumericQuantity | TextQuantity)[] {
  const deletions = recording.actions.filter(({ what }) => what === "delete-pod");
  const exits = stopsOf(recording).map(({ ms, backMs, endMs }) => ({
    backMs,
    exitMs:
      rows.find((row) => row.ms > ms && row.ms < endMs && row.kind === "proc" && row.what === "exit")?.ms ??
      endMs,
  }));
  const after = (ms: number, what: string): number =>
    rows.filter(
      (row) =>
        row.ms > ms && row.ms < ms + REACTION_MS && row.kind === "pod" && row.what === what && !isForced(row),
    ).length;
  const during = deletions.filter(({ ms }) =>
    exits.some(({ backMs, exitMs }) => ms > backMs && ms < exitMs - REACTION_MS),
  );
  const alone = deletions.filter(
    (act) => !during.includes(act) && !exits.some(({ exitMs }) => Math.abs(exitMs - act.ms) < REACTION_MS),
  );
  const doubled = during.filter(({ ms }) => after(ms, "created") >= 2).length;
  return [
    ...outageQuantities(recording, rows).filter(
      ({ quantity }) => !quantity.includes("that changed") && !quantity.includes("order"),
    ),
    {
      quantity: "deletions with two active leaders: replaced twice or more",
      values: [doubled / during.length],
      tolerance: { ranks: 0.25 },
      plain: true,
    },
    {
      quantity: "... surplus pods that remain",
      values: during.map(({ ms }) => after(ms, "created") - after(ms, "deleting") - 1),
      tolerance: { median: 1 },
      plain: true,
    },
    {
      quantity: "deletions with one active leader: replacements",
      values: alone.map(({ ms }) => after(ms, "created")),
      tolerance: { ranks: 0 },
      plain: true,
    },
  ];
}

/** Whether the event is a forced deletion by the recording script, rather than a deletion by a controller. */
function isForced({ detail }: TimelineRow): boolean {
  return typeof detail === "object" && detail !== null && "grace" in detail && detail.grace === 0;
}
