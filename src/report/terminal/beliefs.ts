/** A node as each part of the cluster sees it, over time, as a table. */

import { listLines } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND } from "../../base/units/time.js";
import type { NodeSight } from "../../cluster/node-views/node-sights.js";
import { BELIEVERS, beliefCells } from "../../cluster/node-views/sight-words.js";

export function beliefLines(rows: readonly NodeSight[]): string[] {
  const cells = beliefCells(rows);
  // Taints that come one after the other may read the same.
  const told = rows.flatMap(({ fromUs }, nth) =>
    cells[nth]?.join("\n") === cells[nth - 1]?.join("\n")
      ? []
      : [[durationText(fromUs, MILLISECOND), ...(cells[nth] ?? [])]],
  );
  return listLines([["from", ...BELIEVERS], ...told]);
}
