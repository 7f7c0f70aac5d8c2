/** The answer of `seatrial plan --layouts`, as sentences and tables that the terminal and the report share. */

import type { Reason } from "../../assessment/judgement/reasons.ts";
import { selectorsText } from "../../base/failures/failure-selectors.ts";
import type { TextTable } from "../../base/text-table.ts";
import { countText, listText } from "../../base/words.ts";
import { worstLike } from "../../capacity/designs/misses.ts";
import type { ChosenDesign, DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import type { DesignAlternative } from "../../capacity/designs/trade-offs.ts";
import { judgeDesign } from "../../capacity/plan-evidence.ts";
import { addedLatencyText } from "../added-latency.ts";
import { type PlanOpening, planOpening } from "../plan/opening.ts";
import { conditionText, refutingCircumstance } from "../plan/risks.ts";
import { omissionSentence } from "../summary/omissions.ts";
import { assumptionsOf } from "./assumptions.ts";
import { designReasonSentence, notesOf, unsearchedTexts } from "./caveats.ts";
import { changesFromToday, type DesignChange, storeTexts } from "./changes.ts";
import { writeLatencyOf } from "./figures.ts";
import { improvedVerdict, improvementTexts, stricterOf } from "./improvement.ts";
import {
  changedObjectiveText,
  designName,
  designPhrase,
  differenceText,
  metricValue,
  missText,
  moneyText,
  monthly,
  objectiveText,
} from "./words.ts";

export interface DesignAnswer extends PlanOpening {
  /** What each objective costs, in short and in sentences. */
  readonly tradeOffs: TextTable | undefined;
  readonly alternatives: readonly string[];
  readonly fixes: readonly string[];
  readonly changes: readonly DesignChange[];
  /** How the designs were decided. */
  readonly method: string;
  readonly assumptions: readonly string[];
}

export function designAnswer(plan: DesignPlan): DesignAnswer {
  const { best, shown } = plan;
  const model = shown.find(({ assessment }) => assessment === best)?.model;
  const notes = [...notesOf(plan), ...(best && plan.omission ? [omissionSentence(plan.omission)] : [])];
  const sentences = best ? choiceTexts({ ...plan, best }) : conflictTexts(plan);
  return {
    ...openingOf(plan, sentences, notes),
    tradeOffs: best && plan.tradeOffs.length > 0 ? tradeOffTable(best, plan) : undefined,
    alternatives: best ? [...unsearchedTexts(plan), ...alternativesOf(best, plan)] : [],
    changes: best && model ? changesFromToday(best, model, plan) : [],
    fixes: improvementTexts(plan),
    method: methodText(plan),
    assumptions: [...plan.basis.priceDoubts, ...assumptionsOf(plan)],
  };
}

/** Its verdict is that of {@link designAnswer}. */
export function chosenOpening(plan: ChosenDesign): PlanOpening {
  return openingOf(plan, choiceTexts(plan), []);
}

function openingOf(plan: DesignPlan | ChosenDesign, sentences: string[], notes: string[]): PlanOpening {
  const sentenceOf = (reason: Reason) => designReasonSentence(reason, plan);
  return planOpening(
    judgeDesign(plan),
    { ...plan, account: plan.basis.account },
    { sentences, notes, survive: plan.goal.tested, sentenceOf },
  );
}

/** For example `meets every objective`. */
export function claimText({ goal, basis, untested }: Omit<ChosenDesign, "best">): string {
  return goal.objectives.length > 0 && untested.length === 0
    ? "meets every objective"
    : `survives ${selectorsText(goal.tested, basis.model.terms)}`;
}

function choiceTexts(plan: ChosenDesign): string[] {
  const { best } = plan;
  const price = `${moneyText(monthly(best), plan)} a month`;
  const condition = conditionText(plan.placements);
  if (condition !== undefined)
    return [
      `The chosen design ${claimText(plan)} ${condition}.`,
      `It is ${designPhrase(best.design, plan)}: ${price}.`,
    ];
  return [
    `The cheapest of ${countText(plan.designs.length, "design")} that ${claimText(plan)} is ${designPhrase(best.design, plan)}: ${price}.`,
  ];
}

function conflictTexts(plan: DesignPlan): string[] {
  const { conflict, goal, designs } = plan;
  const none = `None of ${countText(designs.length, "design")}`;
  const improved = improvedVerdict(plan);
  if (improved !== undefined) return [`${none} ${claimText(plan)} with today's settings.`, improved];
  const objectives = conflict
    .flatMap(({ objective }) => goal.objectives[objective] ?? [])
    .map((one) => objectiveText(one, plan));
  const metBy = conflict[0]?.metBy;
  const miss = metBy?.misses.find(({ kind }) => kind === "objective") ?? metBy?.misses[0];
  if (metBy !== undefined && miss !== undefined)
    return [
      miss.kind === "objective" ? `${none} meets all objectives, because they conflict.` : `${none} passes.`,
      `The cheapest that meets ${objectives[0]} is ${designPhrase(metBy.design, plan)}, but ${missText(worstLike(miss, metBy.misses, goal.objectives), plan)}.`,
    ];
  if (objectives.length === 0) return [`${none} passes, and looser bounds would not change that.`];
  if (objectives.length === 1) return [`${none} meets this objective: ${objectives[0]}.`];
  return [`${none} meets these objectives together: ${objectives.join("; ")}.`];
}

function tradeOffTable(best: RatedDesign, plan: DesignPlan): TextTable {
  const rows = plan.goal.objectives.map((objective, index) => {
    const { value, looser } = plan.tradeOffs[index] ?? {};
    const stricter = stricterOf(index, plan);
    const cell = ({ assessment, value: reached }: DesignAlternative): string => {
      const change = monthly(assessment) - monthly(best);
      return `${reached === undefined ? "dropped" : metricValue(reached, objective)}: ${change < 0 ? "-" : "+"}${moneyText(Math.abs(change), plan)}${assessment.design.fixes ? "*" : ""}`;
    };
    return [
      objectiveText(objective, plan, true),
      value === undefined ? "–" : metricValue(value, objective),
      looser ? cell(looser) : "no saving",
      stricter ? cell(stricter) : stricter === null ? "no design" : "–",
    ];
  });
  return { header: ["OBJECTIVE", "REACHED", "LOOSER", "STRICTER"], rows, gap: 2 };
}

/** Says which design each price in the table of objectives is for. Those that slow the writes come first. */
function alternativesOf(best: RatedDesign, plan: DesignPlan): string[] {
  const all = plan.goal.objectives.flatMap((objective, index) => {
    const { looser, stricter } = plan.tradeOffs[index] ?? {};
    return [stricter, looser].flatMap((one) => {
      if (!one) return [];
      const { assessment, value } = one;
      const changed = changedObjectiveText(objective, value, plan);
      const isSameLayout = designName(assessment.design, plan) === designName(best.design, plan);
      const stores = isSameLayout ? storeTexts(assessment.design, plan, best.design) : [];
      const { addsNodes } = assessment.design;
      const added =
        addsNodes === best.design.addsNodes
          ? []
          : [addsNodes ? "a runbook adds nodes" : "all nodes stand by"];
      const [latency, before] = [assessment, best].map((design) => addedLatencyText(writeLatencyOf(design)));
      const writes = latency === before ? [] : [`writes ${latency} instead of ${before}`];
      const details = [
        ...(isSameLayout ? [] : [designName(assessment.design, plan)]),
        ...stores,
        ...added,
        ...writes,
      ];
      return {
        text: `${changed}: ${differenceText(assessment, best, plan)} (${details.join("; ") || "other node counts"}).`,
        isSlower: writes.length > 0 && one === stricter,
      };
    });
  });
  return all.sort((a, b) => Number(b.isSlower) - Number(a.isSlower)).map(({ text }) => text);
}

function methodText({ designs, best, placements }: DesignPlan): string {
  const count = (isCounted: (one: RatedDesign) => boolean): number => designs.filter(isCounted).length;
  const parts = [
    [count(({ result, trials }) => result === "fails" && trials.length === 0), "failed by arithmetic"],
    [count(({ result, trials }) => result === "fails" && trials.length > 0), "failed in simulation"],
    [count((one) => one.result !== "fails" && one !== best), "would cost no less"],
  ] as const;
  const others = `${listText(parts.flatMap(([number, text]) => (number > 0 ? `${number} ${text}` : [])))} (designs.csv).`;
  if (best === undefined) return `Of the designs, ${others}`;
  const runs = best.trials.reduce((sum, trial) => sum + trial.runs, 0);
  const further = conditionText(placements)
    ? `but failed ${refutingCircumstance(placements)}`
    : "also on a new seed";
  return `The answer passed ${countText(runs, "run")}, ${further}.${designs.length > 1 ? ` Of the others, ${others}` : ""}`;
}
