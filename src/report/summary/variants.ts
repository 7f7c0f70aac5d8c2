/** The answers of the experiments that compare variants: a Study, an EtcdStudy and a comparison of layouts. */

import type { Ranking, Rival } from "../../base/metrics/ranking.js";
import type { StudyPlan } from "../../experiments/execution/study-plan.js";
import { rankLayouts } from "../layout-ranking.js";
import type { LayoutsView } from "../layouts-view.js";
import type { EvaluatedObjective } from "../report-input.js";
import { layoutSentences } from "./layouts.js";
import { objectiveResults, worstStatus } from "./objectives.js";
import { verdictOf } from "./prose.js";
import { rankingSentences } from "./ranking-text.js";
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
  }: Pick<StudyPlan, "question" | "separateFailures"> & { readonly rankBy?: string },
  rankings: readonly Ranking[],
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
  const all = sentences.length === 0 ? ["No run finished."] : [...sentences, ...notes];
  return { verdict: verdictOf(statusOf(verdicts), all), question, rankings };
}

export function layoutsAnswer(view: LayoutsView, verdicts: readonly EvaluatedObjective[]): Answer {
  const sentences = layoutSentences(rankLayouts(view));
  return { verdict: verdictOf(statusOf(verdicts), sentences), question: "", rankings: [] };
}

function statusOf(verdicts: readonly EvaluatedObjective[]): Status {
  return worstStatus(objectiveResults(verdicts).map(({ status }) => status));
}
