/** The answers of the experiments that compare variants: a Study, an EtcdStudy and a comparison of layouts. */

import { isMissedIn } from "../../assessment/choice/layouts/layout-judgement.ts";
import { rankLayouts } from "../../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutsView } from "../../assessment/choice/layouts/layouts-view.ts";
import type { VariantChoice } from "../../assessment/choice/variants/variant-choice.ts";
import { isDeployable, withoutTie } from "../../assessment/choice/variants/variant-reliability.ts";
import type { Judgement } from "../../assessment/judgement/judge.ts";
import type { Reason, ReasonKind } from "../../assessment/judgement/reasons.ts";
import { fails, partialFailLabel, statusOf } from "../../assessment/label.ts";
import type { Ranking, Rival } from "../../base/metrics/ranking.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import type { StudyHead } from "../../experiments/results/study-tables.ts";
import type { Tuning } from "../../experiments/results/tuning.ts";
import { calleeOutagesSentence } from "../uncovered-text.ts";
import {
  adviceVerb,
  alternativesText,
  breaksText,
  chooseText,
  clairvoyantSentence,
  meanText,
  nearestSentence,
  riskSentence,
  slowerSentence,
  TESTED,
  unfairSentence,
} from "./choice-text.ts";
import { layoutSentences } from "./layouts.ts";
import { warningSentences } from "./named-reasons.ts";
import { verdictOf } from "./prose.ts";
import { phraseOf, rankingSentences } from "./ranking-text.ts";
import { reasonSentence } from "./reason-text.ts";
import { lessSafeSentence, tuningSentences } from "./tuning.ts";
import type { Answer } from "./types.ts";

export const LEAST_FAVOURABLE_SENTENCE = "Each figure is a mean under the least favourable circumstances.";
export const WORST_FAILURE_SENTENCE = "Each figure is a mean under the variant's worst failure.";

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
    eachFailure,
    caveats,
    judgements = new Map(),
    worstFailures = new Map(),
  }: Pick<StudyHead, "eachFailure" | "caveats" | "question" | "separateFailures" | "lenientPolicies"> & {
    readonly judgements?: ReadonlyMap<string, Judgement>;
    /** By the candidate: the failure that its row of the table covers, if the failures take turns. */
    readonly worstFailures?: ReadonlyMap<string, string | undefined>;
    readonly rankBy?: string;
    readonly tuning?: Tuning | undefined;
  },
  rankings: readonly Ranking[],
  choice: VariantChoice,
  judgement: Judgement,
  rival?: Rival,
): Answer {
  const sentences = rankingSentences(rankings, rankBy === undefined ? "variants" : `values of ${rankBy}`);
  const notes = [
    ...(rankBy === undefined ? [] : [LEAST_FAVOURABLE_SENTENCE]),
    ...(separateFailures ? [WORST_FAILURE_SENTENCE] : []),
    ...(eachFailure?.some(({ objectives }) => objectives.some(({ under }) => under))
      ? ["For a metric with objectives, only the failures that they cover count."]
      : []),
    ...(caveats?.ignoresObjectives
      ? ["The scenario's objectives are not applied; copy them into the study, or add --each-failure."]
      : []),
    ...(rival
      ? [`${rival.name} has the better mean under ${rival.wins} of the ${rival.circumstances} circumstances.`]
      : []),
  ];
  const ruling = variantSentences(choice, rankings[0], judgements);
  const { chosen, passes } = choice;
  const cautions = passes && choice.steps.length > 0 ? cautionSentences(choice) : [];
  const unfair = lenientPolicies.map(unfairSentence);
  const [first = "", ...rest] = ruling.length === 0 || (passes && unfair.length > 0) ? sentences : ruling;
  const own = [...unfair, first, ...cautions, ...brokenRuleSentences(choice, judgements), ...rest];
  const shown = withoutTie(tuning, choice);
  const lead = shown === undefined ? own : withTuning(own, shown, choice, ruling.slice(1));
  const all = sentences.length === 0 ? ["No run finished."] : [...lead, ...notes];
  const meeting = !passes && ruling.length > 0 ? [] : meetingSentences(judgements);
  // That another variant fails must not hide the reasons against the chosen one.
  const explained = (fails(judgement) && judgements.get(chosen[0] ?? "")) || judgement;
  const failing = judgements.size > 0 ? [explained, judgement].find(fails) : undefined;
  const misses = firstMiss(failing?.reasons ?? [], worstFailures);
  const reasons = [...misses.map(reasonSentence), ...warningSentences(explained, chosen)];
  const recommended = sentences.length === 0 ? [] : recommendedVariants(choice, tuning, lenientPolicies);
  const meets = (name: string): boolean => meetsObjectives(judgements.get(name));
  // After a FAIL, a sentence that only ranks the variants would not say that the first of them passes.
  const isUnsaid = ruling.length === 0 && shown === undefined && fails(judgement);
  const advice = isUnsaid
    ? [`${chooseText(recommended, cautions.length > 0)} meets every objective.`, ...all]
    : all;
  // That sentence can already name every variant that meets the objectives.
  const isHeadline = isUnsaid && [...judgements.keys()].filter(meets).length === recommended.length;
  const position = fails(judgement) ? advice.length : 1 + cautions.length;
  const ordered =
    meeting.length > 0 && recommended.length > 0 && recommended.every(meets)
      ? advice.toSpliced(position, 0, ...(isHeadline ? [] : meeting))
      : [...meeting, ...all];
  const statements = ordered.toSpliced(1, 0, ...reasons);
  const verdict = verdictOf(statusOf(judgement), [...statements, ...calleeSentences(judgements, chosen)]);
  return { verdict, judgement, question, rankings, choice: { chosen, passes } };
}

/** If the first reason applies under several failures, the verdict names the one that the table does. */
function firstMiss(
  reasons: readonly Reason[],
  worstFailures: ReadonlyMap<string, string | undefined>,
): Reason[] {
  const [first] = reasons;
  if (first === undefined) return [];
  const failure = worstFailures.get(first.candidate ?? "");
  return [reasons.find((reason) => isDeepEqual(reason, { ...first, failure })) ?? first];
}

/** Returns nothing if all variants tie, if the comparison is not fair, or if new seeds have not confirmed the winner. */
export function recommendedVariants(
  choice: VariantChoice,
  tuning: Tuning | undefined,
  lenientPolicies: StudyHead["lenientPolicies"] = [],
): string[] {
  const { chosen, passes, ranked } = choice;
  if (!passes || lenientPolicies.length > 0) return [];
  const shown = withoutTie(tuning, choice);
  if (shown !== undefined && "winner" in shown)
    return shown.outcome === "held" && isDeployable(shown, choice) ? [shown.winner.name] : [];
  return chosen.length < ranked.length ? [...chosen] : [];
}

function meetsObjectives(judgement: Judgement | undefined): boolean {
  return judgement?.result === "met" || judgement?.result === "warn";
}

/** Names the Services that are only called and fail for long, with the first of the chosen variants that has any. */
function calleeSentences(judgements: ReadonlyMap<string, Judgement>, chosen: readonly string[]): string[] {
  const sentences = chosen.flatMap((name) => {
    const judgement = judgements.get(name);
    if (judgement?.calleeOutages === undefined || fails(judgement)) return [];
    return `${name}: ${calleeOutagesSentence(judgement.calleeOutages)}`;
  });
  return sentences.slice(0, 1);
}

/** Says which variants meet the objectives, if there are any. */
function meetingSentences(judgements: ReadonlyMap<string, Judgement>): string[] {
  const names = [...judgements].flatMap(([name, judgement]) => (meetsObjectives(judgement) ? name : []));
  const { size } = judgements;
  const failing = [...judgements.values()].filter(fails).length;
  if (size === 0) return [];
  if (failing === size) return ["No variant meets every objective."];
  if (names.length === 0)
    return [
      failing === 0
        ? "No variant misses an objective, but not everything was tested."
        : "No variant is shown to meet every objective.",
    ];
  if (names.length === size)
    return [size === 1 ? "All objectives are met." : `All ${size} variants meet every objective.`];
  return [
    `${names.length} of ${size} variants ${names.length === 1 ? "meets" : "meet"} every objective: ${listText(names, 3)}.`,
  ];
}

/** Names the rules that even the best variant breaks, unless its judgement does. */
function brokenRuleSentences(
  { chosen: [best = ""], brokenRules }: VariantChoice,
  judgements: ReadonlyMap<string, Judgement>,
): string[] {
  const rules = brokenRules?.get(best);
  const isNamed = judgements.get(best)?.reasons[0]?.kind === "isolation";
  return rules === undefined || isNamed ? [] : [`${best} ${breaksText(rules)}.`];
}

function cautionSentences({ chosen, lessSafe = [], slower, risk, clairvoyant }: VariantChoice): string[] {
  const own = lessSafe.find(({ name }) => name === chosen[0]);
  return [
    ...(own ? [lessSafeSentence(own)] : slower ? [slowerSentence(slower)] : []),
    ...(risk ? [riskSentence(risk)] : []),
    ...(clairvoyant === undefined ? [] : [clairvoyantSentence(clairvoyant)]),
  ];
}

/** What was measured on new seeds replaces the study's own sentences, which overstate the winner's gain. */
function withTuning(
  own: readonly string[],
  tuning: Tuning,
  choice: VariantChoice,
  rejections: readonly string[],
): string[] {
  const { chosen, lessSafe = [] } = choice;
  if (tuning.outcome === "noWinner" && lessSafe.length > 0)
    return [
      ...own,
      "No configuration was written, because no variant is both better than the baseline and as safe.",
    ];
  if (!("winner" in tuning)) return [...own, ...tuningSentences(tuning, choice)];
  const tied = chosen.slice(1).filter((name) => name !== tuning.baseline.name);
  const ties = tied.length === 0 ? [] : [`In the study, it tied with ${listText(tied, 3)}.`];
  return [...tuningSentences(tuning, choice), ...ties, ...rejections];
}

/** Returns nothing if the ranking can speak for itself, because none of its leaders fails a requirement. */
function variantSentences(
  choice: VariantChoice,
  ranking: Ranking | undefined,
  judgements: ReadonlyMap<string, Judgement>,
): string[] {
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
  const requirement = faults.get(leader?.name ?? "") ?? "placement";
  const [met, fault] =
    requirement === "isolation"
      ? ["keep the isolation rules", breaksText(choice.brokenRules?.get(leader?.name ?? "") ?? [])]
      : REQUIREMENTS[requirement];
  const hasUntested = chosen.some((name) => judgements.get(name)?.result === "untested");
  const merit = requirement === "objectives" && hasUntested ? met + TESTED : met;
  const isBaselineTied =
    chosen.length > 1 && ranking.rows.some((row) => row.isBaseline && chosen.includes(row.name));
  return [
    isBaselineTied
      ? `Of the variants that ${merit}, ${listText(chosen, 4)} show no clear difference in ${phraseOf(ranking)}; the best mean is ${meanOf(chosen[0])}.`
      : `${adviceVerb(cautionSentences(choice).length > 0)} ${alternativesText(chosen)}: of the variants that ${merit}, ${chosen.length === 1 ? "it" : chosen[0]} has the best ${phraseOf(ranking)}, ${meanOf(chosen[0])}.`,
    `${leader?.name} has ${meanOf(leader?.name)}, but ${fault}.`,
    ...(choice.lessSafe ?? []).filter(({ name }) => name === leader?.name).map(lessSafeSentence),
  ];
}

/** What the variants that meet a requirement do, and what one does that fails it. */
const REQUIREMENTS = {
  placement: ["place their pods", "leaves more pods Pending"],
  work: ["do all the work", "does less of the work"],
  safety: ["are as safe as the baseline", "is less safe"],
  objectives: ["meet every objective", "misses an objective"],
} as const;

/** The table and the sentences about the best layout say these, so they are repeated only as the reason for a WARN. */
const SHOWN_FOR_LAYOUTS: readonly ReasonKind[] = ["noSuchFailure", "lastingOutage", "dataLoss"];

export function layoutsAnswer(
  view: LayoutsView,
  judgement: Judgement,
  caveats: readonly string[] = [],
): Answer {
  const ranking = rankLayouts(view);
  const choice = { chosen: ranking.chosen.map(({ name }) => name), passes: ranking.passes };
  const reasons = judgement.reasons.filter(
    ({ kind }) => statusOf(judgement) === "warn" || !SHOWN_FOR_LAYOUTS.includes(kind),
  );
  const sentences = layoutSentences(ranking).toSpliced(
    1,
    0,
    ...warningSentences({ ...judgement, reasons }, choice.chosen),
  );
  const verdict = verdictOf(statusOf(judgement), sentences.toSpliced(2, 0, ...caveats));
  const missing = view.layouts.filter(({ cells }) => cells.some(isMissedIn)).length;
  const label = fails(judgement) && partialFailLabel(missing, view.layouts.length);
  return { verdict: { ...verdict, ...label }, judgement, question: "", rankings: [], choice };
}
