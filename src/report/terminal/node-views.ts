/** The table of `seatrial views`: how each component sees a node over time. */

import { listLines } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { MILLISECOND } from "../../base/units/time.ts";
import { NODE_VIEW_COLUMNS, nodeViewCells } from "../../cluster/node-views/node-view-text.ts";
import type { NodeView } from "../../cluster/node-views/node-views.ts";

export function nodeViewLines(rows: readonly NodeView[]): string[] {
  const cells = nodeViewCells(rows);
  // Consecutive rows can differ only in taints that the table does not distinguish. Such repeats are dropped.
  const changes = rows.flatMap(({ fromUs }, index) =>
    cells[index]?.join("\n") === cells[index - 1]?.join("\n")
      ? []
      : [[durationText(fromUs, MILLISECOND), ...(cells[index] ?? [])]],
  );
  return listLines([["from", ...NODE_VIEW_COLUMNS], ...changes]);
}
