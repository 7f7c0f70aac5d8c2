/** The answers of the experiments that compare variants: a Study, an EtcdStudy and a comparison of layouts. */

import type { Ranking, Rival } from "../../base/metrics/ranking.js";
import { listText } from "../../base/words.js";
import type { StudyPlan } from "../../experiments/execution/study-plan.js";
import type { VariantChoice } from "../../experiments/results/rankings.js";
import type { Tuning } from "../../experiments/results/tuning.js";
import { isMissedIn, rankLayouts } from "../layout-ranking.js";
import type { LayoutsView } from "../layouts-view.js";
import type { EvaluatedObjective } from "../report-input.js";
import { alternativesText, failLabel, meanText, nearestSentence } from "./choice-text.js";
import { layoutSentences } from "./layouts.js";
import { objectiveResults, worstStatus } from "./objectives.js";
import { verdictOf } from "./prose.js";
import { phraseOf, rankingSentences } from "./ranking-text.js";
import { tuningSentences } from "./tuning.js";
import type { Answer, Status } from "./types.js";

/**
 * `rankBy` is the parameter whose values were ranked by their worst variant, if there is one. `rival` is then a value
 * that beats the winner under most of the circumstances.
 */
export function studyAnswer(
  {
    question,
    rankBy,
    separateFailures,
    tuning,
  }: Pick<StudyPlan, "question" | "separateFailures"> & {
    readonly rankBy?: string;
    readonly tuning?: Tuning | undefined;
  },
  rankings: readonly Ranking[],
  choice: VariantChoice,
  verdicts: readonly EvaluatedObjective[],
  rival?: Rival,
): Answer {
  const sentences = rankingSentences(rankings, rankBy === undefined ? "variants" : `values of ${rankBy}`);
  const notes = [
    ...(rankBy === undefined ? [] : ["Each figure is a mean under the least favourable circumstances."]),
    ...(separateFailures ? ["Each figure is a mean under the variant's worst failure."] : []),
    ...(rival
      ? [`${rival.name} has the better mean under ${rival.wins} of the ${rival.circumstances} circumstances.`]
      : []),
  ];
  const ruling = variantSentences(choice, rankings[0]);
  const { chosen, passes } = choice;
  const own = ruling.length === 0 ? sentences : ruling;
  const lead = tuning === undefined ? own : withTuning(own, tuning, choice, ruling.slice(1));
  const all = sentences.length === 0 ? ["No run finished."] : [...lead, ...notes];
  const status = statusOf(verdicts);
  const isUnconfirmed = tuning?.outcome === "notHeld" || tuning?.outcome === "notRun";
  const verdict = verdictOf(isUnconfirmed ? worstStatus([status, "warn"]) : status, all);
  return { verdict, question, rankings, choice: { chosen, passes } };
}

/** What was measured on new seeds replaces the study's own sentences, which overstate the winner's gain. */
function withTuning(
  own: readonly string[],
  tuning: Tuning,
  { chosen }: VariantChoice,
  rejections: readonly string[],
): string[] {
  if (!("winner" in tuning)) return [...own, ...tuningSentences(tuning)];
  const tied = chosen.slice(1).filter((name) => name !== tuning.baseline.name);
  const ties = tied.length === 0 ? [] : [`In the study, it tied with ${listText(tied, 3)}.`];
  return [...tuningSentences(tuning), ...ties, ...rejections];
}

/** Returns nothing if the ranking can speak for itself, because none of its leaders fails a requirement. */
function variantSentences(choice: VariantChoice, ranking: Ranking | undefined): string[] {
  const { chosen, passes, ranked, steps } = choice;
  if (ranking === undefined || ranked.length < 2) return [];
  const faults = new Map(
    steps.flatMap(({ merit, removed }) =>
      merit === "primary" ? [] : removed.map((name) => [name, merit] as const),
    ),
  );
  const leader = ranking.rows.find((row) => row.mean !== null && !row.isBehindBest && faults.has(row.name));
  if (passes && leader === undefined) return [];
  const meanOf = (name: string | undefined): string =>
    ranking.rows.flatMap((row) => (row.name === name ? meanText(row, ranking) : [])).join();
  if (!passes)
    return [
      nearestSentence(choice, chosen, "variant"),
      `With ${chosen[0]}, the ${phraseOf(ranking)} is ${meanOf(chosen[0])}.`,
    ];
  const isMissed = faults.get(leader?.name ?? "") === "objectives";
  return [
    `Choose ${alternativesText(chosen)}: of the variants that ${isMissed ? "meet every objective" : "place their pods"}, ${chosen.length === 1 ? "it" : chosen[0]} has the best ${phraseOf(ranking)}, ${meanOf(chosen[0])}.`,
    `${leader?.name} has ${meanOf(leader?.name)}, but ${isMissed ? "misses an objective" : "leaves more pods Pending"}.`,
  ];
}

export function layoutsAnswer(view: LayoutsView, verdicts: readonly EvaluatedObjective[]): Answer {
  const ranking = rankLayouts(view);
  const status = statusOf(verdicts);
  const missing = view.layouts.filter(({ cells }) => cells.some(isMissedIn)).length;
  // An outcome that is not known is no pass.
  const verdict = verdictOf(status === "pass" && missing > 0 ? "warn" : status, layoutSentences(ranking));
  const label = status === "fail" && failLabel(missing, view.layouts.length);
  const choice = { chosen: ranking.chosen.map(({ name }) => name), passes: ranking.passes };
  return { verdict: { ...verdict, ...label }, question: "", rankings: [], choice };
}

function statusOf(verdicts: readonly EvaluatedObjective[]): Status {
  return worstStatus(objectiveResults(verdicts).map(({ status }) => status));
}
