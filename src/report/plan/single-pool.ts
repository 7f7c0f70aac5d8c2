/** Puts the result of `seatrial plan` for one node pool into words, for the terminal and the report. */

import { rowOf } from "../../assessment/judgement/certainty.ts";
import { failsRequirement } from "../../assessment/judgement/required-recovery.ts";
import { commandLine } from "../../base/command-line.ts";
import { boundText, preciseValueText, valueNearBoundText } from "../../base/metrics/metric-text.ts";
import { counted } from "../../base/text-table.ts";
import { termFor } from "../../base/topology-terms.ts";
import { capitalised } from "../../base/words.ts";
import { undecidedAt, undecidedFor } from "../../capacity/certainty.ts";
import type { CountEvaluation, SinglePoolPlan } from "../../capacity/single-pool.ts";
import type { Verdict } from "../../experiments/runner/objectives.ts";
import type { SummaryRow } from "../../experiments/statistics/summary.ts";
import { estimateOf } from "../data/estimate.ts";
import { byObjective, objectiveSubject, verdictValueText } from "../data/objective-matrix.ts";
import type { Note } from "../data/report.ts";
import { resultMark, resultWord } from "../data/service-states.ts";
import { worstVerdict } from "../summary/objectives.ts";
import { lowerCased } from "../summary/spread.ts";
import type { PlanTable, SearchAnswer } from "./answer.ts";
import { costSentence } from "./money.ts";
import { conditionText } from "./risks.ts";
import { shortfallText } from "./words.ts";

/** The result of one objective at one count. For a wildcard, it is that of the subject that is furthest from it. */
export interface ObjectiveAtCount {
  readonly verdict: Verdict;
  readonly row: SummaryRow | undefined;
  /** Whether the confidence interval of the mean contains the bound. */
  readonly isUndecided: boolean;
}

export function singlePoolAnswer(plan: SinglePoolPlan): SearchAnswer {
  const { pool, enough, tooFew, evaluations, nonMonotone } = plan.report;
  const missed = enough === null ? evaluations.at(-1) : (tooFew ?? undefined);
  const deciding = [enough ?? [], missed ?? []].flat();
  const runsOf = ({ count }: CountEvaluation): number => plan.results.get(count)?.replications ?? 0;
  const grid = evaluations.flatMap((evaluation) => objectivesAt(plan, evaluation));
  const replay = missed && {
    text: `To ${missed.replay ? "see the miss" : "repeat the runs"} with ${counted(missed.count, "node")}:`,
    command: plan.replayCommand(missed),
  };
  const footnotes = [
    evaluations.some((one) => one.replay) && "* on another placement than those of these runs",
    grid.some(({ verdict }) => verdict.failure) && "Each value is that of the worst failure.",
    grid.some(({ isUndecided }) => isUndecided) &&
      `${resultMark("undecided")} ${resultWord("undecided")}: the 95 % confidence interval of the mean contains the target`,
  ];
  return {
    sentences: [headlineOf(plan), ...(enough ? [costSentence(plan.priced, { [pool]: enough.count })] : [])],
    notes: [
      ...(missed?.unplaced
        ? [
            `The runs with ${counted(missed.count, "node")} passed, but in another order of the pods, ${shortfallText(missed.unplaced, plan.terms)}.`,
          ]
        : []),
      ...deciding.flatMap((evaluation) => inconclusiveLines(plan, evaluation)),
      ...(deciding.some((one) => runsOf(one) === 1)
        ? ["Each count was simulated once, so another seed may give another answer."]
        : []),
      ...nonMonotone.map(
        ({ kept, broken }) =>
          `More nodes do not always help here: ${kept} nodes meet the objectives, but ${broken} do not.`,
      ),
    ],
    table: {
      ...countTable(plan),
      kept: deciding.map((one) => evaluations.indexOf(one)),
      footnotes: footnotes.filter((text) => text !== false),
    },
    confirmation: enough
      ? `The objectives were met in ${counted(runsOf(enough), "simulated run")} of the scenario.`
      : undefined,
    reasons: missed === undefined ? [] : limitNotes(plan, missed),
    context: [...(replay ? [replay] : []), ...allPoolsNotes(plan)],
  };
}

/** If the scenario loses a failure domain, it can be cheaper to change the other pools too. */
function allPoolsNotes({ scenario: { file, parsed, options }, priced, terms }: SinglePoolPlan): Note[] {
  const { failures = [] } = parsed.scenario.spec;
  const scopes = failures.flatMap(({ kind, scope }) => (kind === "power" ? Object.keys(scope) : []));
  const widest = ["site", "centre", "rack", "node"].find((scope) => scopes.includes(scope));
  if (widest === undefined || Object.keys(priced.now).length < 2) return [];
  const domain = termFor(widest, terms);
  const policy = [options.policy ?? []].flat().flatMap((one) => ["--policy", one]);
  const command = commandLine(["plan", file, "--survive", `any${capitalised(domain)}`, ...policy]);
  return [{ text: `To size all pools for the loss of any ${domain}:`, command }];
}

/** In the order of the scenario's objectives. */
export function objectivesAt({ results }: SinglePoolPlan, evaluation: CountEvaluation): ObjectiveAtCount[] {
  const { verdicts = [], summary = [] } = results.get(evaluation.count) ?? {};
  return [...byObjective(verdicts).values()].flatMap((group) => {
    const verdict = group.find((one) => one === worstVerdict(group));
    if (verdict === undefined) return [];
    const row = rowOf(verdict, summary);
    const open = group.filter((one) => undecidedFor(evaluation, one) !== undefined);
    return { verdict, row, isUndecided: verdict.met ? open.length > 0 : open.includes(verdict) };
  });
}

function headlineOf(plan: SinglePoolPlan): string {
  const { pool, min, max, enough, tooFew, evaluations } = plan.report;
  const isOpen = (evaluation: CountEvaluation): boolean => undecidedAt(plan, evaluation).length > 0;
  const tooFewRuns = ({ count }: CountEvaluation): string =>
    `${plan.results.get(count)?.replications} runs are too few`;
  if (enough === null) {
    const open = evaluations.findLast(isOpen);
    const caveat = open === undefined ? "" : `, but ${tooFewRuns(open)} to rule out ${open.count}`;
    return `No node count from ${min} to ${max} in ${pool} meets every objective${caveat}.`;
  }
  const nodes = `${counted(enough.count, "node")} in ${pool} ${enough.count === 1 ? "is" : "are"}`;
  const condition = conditionText(plan.placements);
  if (condition !== undefined) return `${nodes} enough ${condition}.`;
  const fewer = tooFew !== null && isOpen(tooFew) ? `to rule out ${tooFew.count}` : undefined;
  if (isOpen(enough))
    return `${nodes} probably enough, but ${tooFewRuns(enough)} to be sure${fewer ? ` or ${fewer}` : ""}.`;
  if (tooFew === null) return `${nodes} enough (the minimum of the search).`;
  if (fewer !== undefined) return `${nodes} enough, but ${tooFewRuns(tooFew)} ${fewer}.`;
  return `${nodes} enough, ${tooFew.count} ${tooFew.count === 1 ? "is" : "are"} not.`;
}

function countTable(plan: SinglePoolPlan): Omit<PlanTable, "kept"> {
  const { evaluations } = plan.report;
  const grid = evaluations.map((evaluation) => objectivesAt(plan, evaluation));
  const objectives = (grid[0] ?? []).map((_, index) => {
    const own = grid.flatMap((row) => row[index]?.verdict ?? []);
    return own.find(({ unit }) => unit !== "") ?? own[0];
  });
  const unmet = evaluations.map(({ count }) =>
    plan.results.get(count)?.judgement.reasons.some(failsRequirement),
  );
  return {
    title: "Node counts that were tried",
    header: [
      "NODES",
      "RESULT",
      "RUNS",
      ...objectives.map((one) =>
        one ? `${objectiveSubject(one.objective)}, ${boundText(one.objective, one.unit)}` : "",
      ),
      ...(unmet.includes(true) ? ["REQUIREMENTS"] : []),
    ],
    labelColumns: 2,
    rows: evaluations.map(({ count, met, replay }, index) => [
      String(count),
      `${resultWord(met ? "met" : "missed")}${replay ? "*" : ""}${grid[index]?.some(({ isUndecided }) => isUndecided) ? "?" : ""}`,
      String(plan.results.get(count)?.replications),
      ...(grid[index] ?? []).map(
        ({ verdict, isUndecided }) => `${isUndecided ? "? " : ""}${verdictValueText(verdict)}`,
      ),
      ...(unmet.includes(true) ? [resultWord(unmet[index] ? "missed" : "met")] : []),
    ]),
  };
}

function limitNotes(plan: SinglePoolPlan, evaluation: CountEvaluation): Note[] {
  const { count, binding } = evaluation;
  const nodes = counted(count, "node");
  const missed = objectivesAt(plan, evaluation).filter(({ verdict }) => !verdict.met);
  return [
    ...missed.map(({ verdict }) => `With ${nodes}, ${missedText(verdict)}.`),
    ...(missed.length === 0 && !evaluation.met ? [`With ${nodes}, ${evaluation.detail}.`] : []),
    ...(binding === undefined ? [] : [`Limiting factor with ${nodes}: ${binding.text}.`]),
    ...(binding?.moreNodesHelp === false && plan.report.enough === null
      ? ["Adding nodes to this pool does not help."]
      : []),
  ].map((text) => ({ text, health: "down" }));
}

function missedText(verdict: Verdict): string {
  const { objective, of, unit, value, runs, missedRuns } = verdict;
  const subject = lowerCased(objectiveSubject({ metric: objective.metric, of }));
  if (runs === 0) return `no run measured the ${subject}`;
  const inRuns = runs === 1 ? "" : ` in ${missedRuns} of ${runs} runs`;
  const measured = value === null ? "not reached" : verdictValueText(verdict);
  const mean = runs > 1 && value !== null && objective.runsFraction === undefined ? " on average" : "";
  return `the objective for ${subject} (${boundText(objective, unit)}) is missed${underText(verdict)}${inRuns}: ${measured}${mean}`;
}

function underText({ failure }: Verdict): string {
  return failure === undefined ? "" : ` under ${failure}`;
}

export function decidingAdvice(plan: SinglePoolPlan, evaluation: CountEvaluation): string {
  const needed = Math.max(...undecidedAt(plan, evaluation).map(({ undecided }) => undecided.replications));
  return `To decide it, use --replications ${needed} or --until 5%.`;
}

/** The verdict has the advice for a count that is met. */
function inconclusiveLines(plan: SinglePoolPlan, evaluation: CountEvaluation): string[] {
  const summary = plan.results.get(evaluation.count)?.summary ?? [];
  const inconclusive = undecidedAt(plan, evaluation);
  return inconclusive.map(({ verdict, undecided: { metric, of, bound } }, index) => {
    const { unit } = verdict;
    const { interval } = estimateOf(rowOf(verdict, summary));
    const range = interval?.map((end) => valueNearBoundText(end, bound, unit)).join(" to ");
    const advice = index > 0 || evaluation.met ? "" : ` ${decidingAdvice(plan, evaluation)}`;
    return `Inconclusive for ${counted(evaluation.count, "node")}: the 95 % confidence interval of ${lowerCased(objectiveSubject({ metric, of }))}${underText(verdict)} (${range}) contains the target ${preciseValueText(bound, unit)}.${advice}`;
  });
}
