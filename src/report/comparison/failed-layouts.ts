/** Explains each layout that misses an objective, with the verdict and the cause that `seatrial run` gives for the same runs. */

import { withMarkedMisses } from "../../assessment/choice/layouts/evaluate-layout.ts";
import { isKnownToMiss } from "../../assessment/choice/layouts/layout-judgement.ts";
import { outcomeOf } from "../../assessment/choice/layouts/layout-outcomes.ts";
import type { LayoutRanking } from "../../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutCell } from "../../assessment/choice/layouts/layouts-view.ts";
import type { RatedLayout } from "../../assessment/choice/layouts/rated-layout.ts";
import { worseFirst } from "../../assessment/choice/layouts/worst-losses.ts";
import { quoted } from "../../base/shell-word.ts";
import { decidingCell } from "../layout-failures.ts";
import { briefCause } from "../summary/explanation.ts";
import { avoidedMissSentences } from "../summary/layouts.ts";
import { summaryOf } from "../summary/summary.ts";
import { type FailedCandidate, failedCandidateNotes } from "./failed-candidates.ts";
import { rankedNotes } from "./notes.ts";
import type { ComparisonNote } from "./types.ts";

/** They follow the first rows of the table, and precede the list of the objectives. Every cause comes before any command. */
const RANKS = { text: 0.6, command: 0.7 };

/** Only the first of the verdict's further sentences gets space before the causes. */
const SENTENCE_RANKS = [0, 1.3, 2, 2, 4, 4];

/**
 * Puts the notes on the layouts that fail before the further `sentences` of the verdict. `commands` has the command that runs
 * each layout, by its name.
 */
export function withFailedLayouts(
  sentences: readonly ComparisonNote[],
  ranking: LayoutRanking,
  commands: Readonly<Record<string, string>> = {},
): readonly ComparisonNote[] {
  const failed = failedLayouts(ranking, commands);
  if (failed.length === 0) return sentences;
  const repeated = avoidedMissSentences(ranking);
  const others = sentences.map(({ text }) => text).filter((text) => !repeated.includes(text));
  return [...failedCandidateNotes(failed, () => RANKS), ...rankedNotes(others, SENTENCE_RANKS)];
}

function failedLayouts(
  { ranked, chosen: [best] }: LayoutRanking,
  commands: Readonly<Record<string, string>>,
): FailedCandidate[] {
  return ranked.flatMap((layout): FailedCandidate | [] => {
    const cell = explainedCell(layout, best);
    if (cell === undefined) return [];
    const { verdict, explanation } = summaryOf(withMarkedMisses(cell.result));
    const command = commands[layout.name];
    return {
      name: layout.name,
      failure: cell.failure,
      miss: verdict.headline,
      cause: briefCause(explanation),
      command: command && [command, ...failureFlags(cell, layout)].join(" "),
    };
  });
}

/** Returns the miss that the verdict holds against the layout, or else its worst. */
function explainedCell(layout: RatedLayout, best: RatedLayout | undefined): LayoutCell | undefined {
  const deciding = decidingCell(layout, best, "objectives");
  const [worst] = layout.cells.filter(isKnownToMiss).sort(worseFirst);
  const cell = deciding && isKnownToMiss(deciding) ? deciding : worst;
  // A cell that stands for several losses has a name that `--failure` does not know.
  return cell?.worstOf?.find(({ result }) => result === cell.result) ?? cell;
}

/** A single cluster is lost as a whole only in a comparison with several. */
function failureFlags(cell: LayoutCell, { sketch }: RatedLayout): string[] {
  const isOnlyCompared = outcomeOf(cell)?.class === "anyCluster" && sketch.clusters.length < 2;
  return isOnlyCompared ? [] : ["--failure", quoted(cell.failure)];
}
