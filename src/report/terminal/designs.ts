/** The terminal output of `seatrial plan --layouts`: the comparison, what each objective costs, and the changes. */

import { isRefuted } from "../../assessment/plan/refutation.ts";
import { fittedTableLines } from "../../base/text-table.ts";
import type { ChosenDesign, DesignPlan } from "../../capacity/designs/plan-designs.ts";
import { PLAN_FILES } from "../../capacity/plan-folder.ts";
import { designsComparison } from "../comparison/designs.ts";
import { chosenOpening, designAnswer } from "../designs/answer.ts";
import { designChangeText } from "../designs/changes.ts";
import { comparisonLines } from "./comparison.ts";
import { noteSection, paragraphLines, WIDTH } from "./plan.ts";
import { growing, SCREEN_LINES, whole } from "./screen.ts";
import type { Line } from "./styles.ts";
import { verdictLines } from "./summary.ts";
import { wrapped } from "./wrap.ts";

/** The ranks of the successive items of each section. The report has what does not fit. */
const RANKS = {
  unhelpfulFixes: 2.7,
  alternatives: [0.9, 6, 8],
  changes: [0.5, 0.5, 0.5, 0.5, 0.5, 1, 1, 2],
};

export function designLines(plan: DesignPlan, program?: string): Line[] {
  const answer = designAnswer(plan);
  const { tradeOffs, alternatives, fixes, changes } = answer;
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
  const layout = {
    width: WIDTH,
    program,
    folder: plan.folder,
    files: [PLAN_FILES.report],
    showAll: false,
    linesMax: SCREEN_LINES,
    restIn: "in the report",
  };
  return comparisonLines(designsComparison(plan, answer, layout), layout, [
    {
      sections: [
        whole(0, tradeOffs ? fittedTableLines(tradeOffs, WIDTH) : []),
        whole(plan.improved ? 0 : RANKS.unhelpfulFixes, paragraphLines(fixNotes, program)),
        noteSection(RANKS.alternatives, alternatives),
      ],
    },
    { sections: [growing(RANKS.changes, changes.length, false, changeLines)] },
    { rank: 0, lines: paragraphLines(confirmation ?? [], program) },
  ]);
}

/** The lines with which {@link designLines} begins. */
export function chosenLines(chosen: ChosenDesign): Line[] {
  return verdictLines(chosenOpening(chosen).verdict, WIDTH);
}
