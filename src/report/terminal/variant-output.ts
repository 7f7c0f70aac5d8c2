/** Assembles the terminal output of an experiment with variants, and shortens it to one screen. */
import { counted } from "../../base/text-table.js";
import type { VariantVerdict } from "../../experiments/execution/kind.js";
import { openingOf } from "../summary/choice-text.js";
import type { Headline } from "../summary/types.js";
import { FIRST_SCREEN_LINES, fittedLines, type Section, whole } from "./screen.js";
import { joinedSections, type Line, styledLines } from "./styles.js";
import { verdictLines } from "./summary.js";
import { variantVerdictLines } from "./variant-verdicts.js";
import { proseLines, proseWidth } from "./wrap.js";

export interface VariantTables {
  /** A paragraph between the verdict and the main table. It is always printed. */
  readonly belowVerdict?: readonly Line[];
  readonly main: readonly Line[];
  /** Replaces `main` if that does not fit. It has the best rows, and counts the others. */
  readonly best: (rowsMax: number) => readonly Line[];
  /** These sections are printed if they fit. The most important one comes first. */
  readonly further: readonly (readonly Line[])[];
  /** These lines are always printed. */
  readonly caveats: readonly Line[];
}

export interface VariantOutput extends VariantTables {
  readonly verdict: Headline;
  readonly verdicts: readonly VariantVerdict[];
  readonly risks?: readonly Line[];
  /** The path of the report, if it was written. */
  readonly report: string | undefined;
}

const ROWS_MIN = 3;

export function variantOutputLines(output: VariantOutput, width: number, showAll: boolean): Line[] {
  const { verdict, verdicts, belowVerdict = [], main, best, further, caveats, report } = output;
  const opening = openingOf({ verdict });
  const top = joinedSections([verdictLines(opening.verdict, width), belowVerdict]);
  const notes = proseLines(opening.rest, proseWidth(width));
  const below = [output.risks ?? [], notes, variantVerdictLines(verdicts, width, showAll)];
  const closing = [...caveats, ...(report === undefined ? [] : [`Report: ${report}`])];
  const all = joinedSections([top, main, ...below, ...further, closing]);
  if (showAll || all.length <= FIRST_SCREEN_LINES) return all;
  const hint = styledLines(["--details prints all tables."], "dim");
  const always = (lines: readonly Line[]): Section => whole(0, lines);
  const screen = (table: Section, others: readonly Section[] = []): Line[] =>
    fittedLines(
      [always(top), table, ...below.map(always), ...others, always([...closing, ...hint])].map((one) => [
        one,
      ]),
      FIRST_SCREEN_LINES,
    );
  const withMain = screen(
    always(main),
    further.map((lines) => whole(1, lines)),
  );
  if (withMain.length <= FIRST_SCREEN_LINES) return withMain;
  return screen(
    Array.from({ length: FIRST_SCREEN_LINES }, (_, rank) => ({ rank, lines: best(ROWS_MIN + rank) })),
  );
}

/** The last section of a Study or an EtcdStudy: its question, what was run (`setup`), and the files that were written. */
export function setupLines(
  question: string,
  setup: string,
  folder: string,
  files: readonly string[],
  width: number,
): string[] {
  const asked = question === "" ? [] : [`Question: ${question}`];
  const written =
    files.length === 0 ? [] : [`${counted(files.length, "file")} in ${folder}: ${files.join(", ")}`];
  return proseLines([...asked, setup, ...written], width);
}
