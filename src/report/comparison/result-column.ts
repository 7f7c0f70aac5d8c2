/** The last column of a comparison, which says whether each candidate meets the objectives. */

import type { Judgement } from "../../assessment/judgement/judge.ts";
import { type JudgedResult, REASONS } from "../../assessment/judgement/reasons.ts";
import { resultWord } from "../data/service-states.ts";
import type { ComparisonCell, ComparisonColumn } from "./types.ts";

export interface CandidateResult {
  readonly result: JudgedResult;
  /** Whether a result of `warn` is about a risk to the objectives, and not about other harm. */
  readonly isAtRisk: boolean;
  /** The number of missed objectives, if this kind of comparison counts them. */
  readonly missedObjectives?: number;
}

export function candidateResults(
  judgements: ReadonlyMap<string, Judgement>,
): Record<string, CandidateResult> {
  return Object.fromEntries(
    [...judgements].map(([name, { result, reasons }]) => [
      name,
      { result, isAtRisk: result === "warn" && reasons.some(({ kind }) => !REASONS[kind].isHarm) },
    ]),
  );
}

export function resultColumn(
  results: readonly CandidateResult[],
  notes: readonly string[] = [],
): ComparisonColumn {
  const hasUndecided = results.some(({ result }) => result === "undecided");
  return {
    id: "objectives",
    title: "Objectives",
    cells: results.map(resultCell),
    notes: [...notes, ...(hasUndecided ? [UNDECIDED_NOTE] : [])],
    isResult: true,
  };
}

const UNDECIDED_NOTE = `An objective that the runs do not decide is "${resultWord("undecided")}", and counts as missed.`;

function resultCell({ result, isAtRisk, missedObjectives = 1 }: CandidateResult): ComparisonCell {
  if (result === "missed")
    return {
      text: `${missedObjectives > 1 ? `${missedObjectives} ` : ""}${resultWord(result)}`,
      isMiss: true,
    };
  if (result === "undecided") return { text: resultWord(result) };
  if (result === "untested") return { text: "not tested" };
  return { text: resultWord(isAtRisk ? "atRisk" : "met") };
}
