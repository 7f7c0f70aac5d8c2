/** The terminal output of `seatrial plan --layouts`. */

import { isRefuted } from "../../assessment/plan/refutation.js";
import { fittedTableLines, type TextTable, tableLines } from "../../base/text-table.js";
import { countText } from "../../base/words.js";
import type { ChosenDesign, DesignPlan } from "../../capacity/designs/plan-designs.js";
import { chosenOpening, designAnswer } from "../designs/answer.js";
import { designChangeText } from "../designs/changes.js";
import { designTable } from "../designs/table.js";
import { REPORT_FILE } from "../report-file-name.js";
import { assumptionLines, noteSection, openingSections, paragraphLines, WIDTH } from "./plan.js";
import { fittedLines, growing, type Section, whole } from "./screen.js";
import type { Line } from "./styles.js";
import { verdictLines } from "./summary.js";
import { wrapped } from "./wrap.js";

/** The ranks of the successive items of each section. The report has what does not fit. */
const RANKS = {
  table: 2.5,
  unhelpfulFixes: 2.7,
  reasons: [0, 2, 4, 4, 4, 7, 7, 7],
  alternatives: [1, 6, 8],
  changes: [0.5, 0.5, 0.5, 0.5, 0.5, 1, 1, 2],
  assumptions: [3, 5, 8, 8, 9, 9],
};

export function designLines(plan: DesignPlan, program?: string): Line[] {
  const answer = designAnswer(plan);
  const { table, reasons, tradeOffs, alternatives, fixes, changes, method, assumptions } = answer;
  const changeLines = (count: number): string[] => [
    `Changes from today${count < changes.length ? ` (${changes.length - count} more in the report)` : ""}:`,
    ...changes.slice(0, count).flatMap((change) => wrapped(`- ${designChangeText(change)}`, WIDTH, "  ")),
  ];
  const confirmation = plan.planned && [
    { text: isRefuted(plan) ? "Test it, once it is fixed:" : "Confirm it:", command: plan.planned.command },
  ];
  const fixNotes = fixes.map((text, index) => ({
    text,
    ...(plan.improved && index === fixes.length - 1 && { command: plan.improved.command }),
  }));
  const isTooWide = tableLines(table).some(({ length }) => length > WIDTH);
  return fittedLines([
    ...openingSections(answer, plan, program).map((section) => [section]),
    [tableSection(isTooWide ? designTable(plan, true) : table)],
    [noteSection(RANKS.reasons, reasons)],
    [
      whole(0, tradeOffs ? fittedTableLines(tradeOffs, WIDTH) : []),
      whole(plan.improved ? 0 : RANKS.unhelpfulFixes, paragraphLines(fixNotes, program)),
      noteSection(RANKS.alternatives, alternatives),
    ],
    [growing(RANKS.changes, changes.length, false, changeLines)],
    [growing(RANKS.assumptions, assumptions.length, false, (count) => assumptionLines(assumptions, count))],
    [
      whole(1, wrapped(method, WIDTH)),
      whole(0, [...paragraphLines(confirmation ?? [], program), `Report: ${plan.folder}/${REPORT_FILE}`]),
    ],
  ]);
}

/** The lines with which {@link designLines} begins. */
export function chosenLines(chosen: ChosenDesign): Line[] {
  return verdictLines(chosenOpening(chosen).verdict, WIDTH);
}

/** The rows that can be left out return from the cheapest, as far as there is space. */
function tableSection(table: TextTable): Section {
  const optional = [...table.rows.keys()].filter((index) => !table.kept?.includes(index));
  // One row takes no more space than the line that counts it.
  const counts = [...optional.keys()].slice(0, -1).concat(optional.length);
  return counts.map((count, step) => {
    const hidden = optional.slice(count);
    const rows = table.rows.filter((_, index) => !hidden.includes(index));
    const more =
      hidden.length > 0 ? [`${countText(hidden.length, "other layout")} fail too (see the report).`] : [];
    return {
      rank: step === 0 ? 0 : RANKS.table,
      lines: [...fittedTableLines({ ...table, rows }, WIDTH), ...more],
    };
  });
}
