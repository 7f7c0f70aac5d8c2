/** A node as each part of the cluster sees it, over time, as a table. */

import { listLines } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND } from "../../base/units/time.js";
import { NODE_VIEW_COLUMNS, nodeViewCells } from "../../cluster/node-views/node-view-text.js";
import type { NodeView } from "../../cluster/node-views/node-views.js";

export function beliefLines(rows: readonly NodeView[]): string[] {
  const cells = nodeViewCells(rows);
  // Taints that come one after the other may read the same.
  const told = rows.flatMap(({ fromUs }, nth) =>
    cells[nth]?.join("\n") === cells[nth - 1]?.join("\n")
      ? []
      : [[durationText(fromUs, MILLISECOND), ...(cells[nth] ?? [])]],
  );
  return listLines([["from", ...NODE_VIEW_COLUMNS], ...told]);
}
