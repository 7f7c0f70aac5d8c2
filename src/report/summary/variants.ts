/** The answers of the experiments that compare variants: a Study, an EtcdStudy and a comparison of layouts. */

import type { Ranking, Rival } from "../../base/metrics/ranking.js";
import { listText } from "../../base/words.js";
import type { StudyPlan } from "../../experiments/execution/study-plan.js";
import type { VariantChoice } from "../../experiments/results/rankings.js";
import type { Tuning } from "../../experiments/results/tuning.js";
import { isMissedIn, rankLayouts } from "../layout-ranking.js";
import type { LayoutsView } from "../layouts-view.js";
import type { EvaluatedObjective } from "../report-input.js";
import {
  adviceVerb,
  alternativesText,
  clairvoyantSentence,
  failLabel,
  meanText,
  nearestSentence,
  riskSentence,
  slowerSentence,
  unfairSentence,
} from "./choice-text.js";
import { layoutSentences } from "./layouts.js";
import { objectiveResults, worstStatus } from "./objectives.js";
import { verdictOf } from "./prose.js";
import { phraseOf, rankingSentences } from "./ranking-text.js";
import { tuningDoubts, tuningSentences } from "./tuning.js";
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
    lenientPolicies = [],
  }: Pick<StudyPlan, "question" | "separateFailures" | "lenientPolicies"> & {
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
  const cautions = passes && choice.steps.length > 0 ? cautionSentences(choice) : [];
  const unfair = lenientPolicies.map(unfairSentence);
  const [first = "", ...rest] = ruling.length === 0 || (passes && unfair.length > 0) ? sentences : ruling;
  const own = [...unfair, first, ...cautions, ...rest];
  const doubts = tuning === undefined ? [] : tuningDoubts(tuning, choice.risk);
  // A variant that is only first among equals has not won.
  const isTied = tuning?.outcome === "notHeld" && chosen.includes(tuning.baseline.name);
  const shown: Tuning | undefined = isTied ? { outcome: "noWinner" } : tuning;
  const lead = shown === undefined ? own : withTuning(own, shown, choice, doubts, ruling.slice(1));
  const all = sentences.length === 0 ? ["No run finished."] : [...lead, ...notes];
  const status = statusOf(verdicts);
  const isUnconfirmed = shown?.outcome === "notHeld" || shown?.outcome === "notRun";
  // A confirmed winner is judged against its own baseline, which need not be the first variant.
  const warns = isUnconfirmed || unfair.length + (shown?.outcome === "held" ? doubts : cautions).length > 0;
  const verdict = verdictOf(warns ? worstStatus([status, "warn"]) : status, all);
  return { verdict, question, rankings, choice: { chosen, passes } };
}

function cautionSentences({ slower, risk, clairvoyant }: VariantChoice): string[] {
  return [
    ...(slower ? [slowerSentence(slower)] : []),
    ...(risk ? [riskSentence(risk)] : []),
    ...(clairvoyant === undefined ? [] : [clairvoyantSentence(clairvoyant)]),
  ];
}

/** What was measured on new seeds replaces the study's own sentences, which overstate the winner's gain. */
function withTuning(
  own: readonly string[],
  tuning: Tuning,
  { chosen }: VariantChoice,
  doubts: readonly string[],
  rejections: readonly string[],
): string[] {
  if (!("winner" in tuning)) return [...own, ...tuningSentences(tuning)];
  const tied = chosen.slice(1).filter((name) => name !== tuning.baseline.name);
  const ties = tied.length === 0 ? [] : [`In the study, it tied with ${listText(tied, 3)}.`];
  return [...tuningSentences(tuning, doubts), ...ties, ...rejections];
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
  const [merit, fault] = REQUIREMENTS[faults.get(leader?.name ?? "") ?? "placement"];
  const isBaselineTied =
    chosen.length > 1 && ranking.rows.some((row) => row.isBaseline && chosen.includes(row.name));
  return [
    isBaselineTied
      ? `Of the variants that ${merit}, ${listText(chosen, 4)} show no clear difference in ${phraseOf(ranking)}; the best mean is ${meanOf(chosen[0])}.`
      : `${adviceVerb(cautionSentences(choice).length > 0)} ${alternativesText(chosen)}: of the variants that ${merit}, ${chosen.length === 1 ? "it" : chosen[0]} has the best ${phraseOf(ranking)}, ${meanOf(chosen[0])}.`,
    `${leader?.name} has ${meanOf(leader?.name)}, but ${fault}.`,
  ];
}

/** What the variants that meet a requirement do, and what one does that fails it. */
const REQUIREMENTS = {
  placement: ["place their pods", "leaves more pods Pending"],
  work: ["do all the work", "does less of the work"],
  objectives: ["meet every objective", "misses an objective"],
} as const;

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
