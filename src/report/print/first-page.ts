/**
 * The table on the page that is signed: each part of a dossier with its verdict, its objectives and their results.
 *
 * The page must also hold the lines for the approval, so the table has a number of lines. It gives each objective the subject and
 * the failure of its worst value if they all fit, and otherwise only that value. If even those do not fit, the study's objectives
 * come before those of its further scenarios, and the missed ones before the others. The results of the rest are counted.
 */
import { groupedBy, sumOf } from "../../base/units/lists.js";
import { countText } from "../../base/words.js";
import {
  ABSENCES,
  type Alternative,
  BASE_TITLE,
  judgedParts,
  type OverallVerdict,
  type PrintedRun,
} from "./dossier.js";

export interface SummaryPart {
  readonly title: string;
  /** A part without a verdict has a text in its place. */
  readonly verdict: Pick<OverallVerdict, "status" | "label"> | string;
  readonly finding: string;
  readonly rows: readonly (readonly [objective: string, predicted: string, result: string])[];
  /** Counts the objectives for which there is no line, or is "". */
  readonly omitted: string;
  /** Whether `rows` have all that there is to say about the objectives. */
  readonly isInFull: boolean;
}

type PrintedObjective = PrintedRun["printed"]["objectives"][number];

const LINES_MAX = 26;
/** The heading of a part, and an objective in full, often take a second line. */
const LINES_EACH = { part: 1.5, fullObjective: 2 };

export function summaryParts(base: PrintedRun, alternatives: readonly Alternative[]): SummaryPart[] {
  const judged = judgedParts(base, alternatives);
  const { proposals, dataCaveats } = base.printed;
  const otherLines = (1 + alternatives.length) * LINES_EACH.part + proposals.length + dataCaveats.length;
  let freeLines = Math.max(0, Math.floor(LINES_MAX - otherLines));
  const isInFull =
    sumOf(judged, ({ run }) => run.printed.objectives.length) * LINES_EACH.fullObjective <= freeLines;

  const judgedPart = (title: string, { verdict, printed }: PrintedRun): SummaryPart => {
    const shown = printed.objectives.slice(0, freeLines);
    freeLines -= shown.length;
    return {
      title,
      verdict,
      // The verdict above the table has that of a single part.
      finding: judged.length === 1 ? "" : printed.statement,
      rows: shown.map((objective) =>
        isInFull
          ? [objective.label, objective.reached, resultText(objective)]
          : [objective.label, objective.value, objective.result],
      ),
      omitted: omittedText(printed.objectives.slice(shown.length)),
      isInFull,
    };
  };
  return [
    judgedPart(BASE_TITLE, base),
    ...alternatives.map(({ title, question, outcome }): SummaryPart => {
      if (outcome.kind === "run") return judgedPart(title, outcome.run);
      const [verdict, finding] =
        outcome.kind === "layouts"
          ? ["For information", outcome.layouts.statement]
          : ["Not covered", `${question} ${ABSENCES[outcome.reason]}`];
      return { title, verdict, finding, rows: [], omitted: "", isInFull: false };
    }),
  ];
}

export function resultText({ result, spare }: PrintedObjective): string {
  return spare ? `${result}, ${spare}` : result;
}

function omittedText(objectives: readonly PrintedObjective[]): string {
  if (objectives.length === 0) return "";
  const counts = Array.from(
    groupedBy(objectives, ({ result }) => result),
    ([result, same]) => `${same.length} ${result}`,
  );
  return `The next pages have ${countText(objectives.length, "further objective")}: ${counts.join(", ")}.`;
}
