/** The answer of `seatrial plan` in words. The terminal and the report both show it, whichever search found it. */

import { missingChallenge, type Reason } from "../../assessment/judgement/reasons.ts";
import type { TextTable } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { lossText } from "../../capacity/detail-text.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import { judgePlan } from "../../capacity/plan-evidence.ts";
import type { Note, VerdictData } from "../data/report.ts";
import { omissionSentence } from "../summary/omissions.ts";
import { calleeOutagesSentence } from "../uncovered-text.ts";
import { type BreakdownAnswer, breakdownAnswer } from "./breakdown.ts";
import { drainSavingText } from "./drain-saving.ts";
import { assumptionsOf } from "./growth.ts";
import { monthsAnswer } from "./months-answer.ts";
import { claimText, todayAnswer } from "./multi-pool.ts";
import { type PlanOpening, type PlanWording, planOpening } from "./opening.ts";
import { goalText, plannedNote } from "./planned.ts";
import { type PlanBlock, questionBlocks } from "./questions.ts";
import { planReasonSentence } from "./reason-text.ts";
import { poolNames, unitOf } from "./resources.ts";
import { conditionText, refutingCircumstance } from "./risks.ts";
import { type RuleCostsAnswer, ruleCostsAnswer } from "./rule-costs.ts";
import { type ChangesAnswer, changesAnswer } from "./second-plan.ts";
import { singlePoolAnswer } from "./single-pool.ts";
import { type TenantsAnswer, tenantsAnswer } from "./tenants.ts";
import { unevenZonesText } from "./uneven-zones.ts";
import { usageCondition, usageNotes, usageTable } from "./usage.ts";

export interface PlanTable extends TextTable {
  readonly title: string;
  readonly footnotes?: readonly string[];
}

/** The part of an answer that depends on the search. */
export interface SearchAnswer extends Pick<PlanWording, "sentences" | "notes"> {
  readonly table: PlanTable | undefined;
  /** What the simulation showed. It is undefined unless the recommended nodes passed it. */
  readonly confirmation: string | undefined;
  /** Why fewer nodes are not enough. */
  readonly reasons: readonly Note[];
  /** The answer of `--range`: a sentence and its table. */
  readonly range?: Note | undefined;
  /** The costs of a plan by month. */
  readonly budget?: readonly PlanBlock[];
  /** How the plan compares with today's nodes and with other requirements, the most useful first. */
  readonly context: readonly Note[];
}

export interface PlanAnswer
  extends Omit<SearchAnswer, "sentences">,
    PlanOpening,
    ChangesAnswer,
    Pick<VerdictData, "question" | "assumptions"> {
  /** Whether the plan was confirmed, and the command that tests it. */
  readonly checks: readonly Note[];
  readonly questions: readonly PlanBlock[];
  readonly why: BreakdownAnswer | undefined;
  readonly ruleCosts: RuleCostsAnswer | undefined;
  /** The nodes that are only for the drain, with the alternative. */
  readonly drain: string | undefined;
  readonly usage: PlanTable | undefined;
  readonly tenants: TenantsAnswer | undefined;
}

const NOT_SIMULATED = "This result is based on placement only; no objective was checked by simulation.";

export function planAnswer(plan: CapacityPlan): PlanAnswer {
  const { sentences, notes, ...answer } = searchAnswer(plan);
  const confirmation = refutationOf(plan) ?? answer.confirmation;
  const setAside = (plan.kind === "multiPool" && (plan.report.byMonth ?? plan.report).setAside) || [];
  const isConfirmed = confirmation !== undefined && conditionText(plan.placements) === undefined;
  const exception =
    isConfirmed && setAside.length > 0
      ? ` That leaves out the missed ${setAside.length === 1 ? "objective" : "objectives"}.`
      : "";
  const unchallenged = plan.omission && plan.isFeasible ? ` ${omissionSentence(plan.omission)}` : "";
  // With --no-simulate, that is a reason.
  const checked = confirmation ?? (plan.omission?.cause === "unsimulated" ? "" : NOT_SIMULATED);
  const check: Note = {
    text: (checked + exception + unchallenged + headroomText(plan)).trimStart(),
    health: isConfirmed && exception + unchallenged === "" ? "ok" : "degraded",
  };
  const isOfPools = plan.kind === "multiPool";
  const omission = isOfPools && plan.report.stopped ? missingChallenge({ cause: "stopped" }) : plan.omission;
  const { calleeOutages } = isOfPools ? (plan.report.byMonth ?? plan.report) : plan.report;
  const callees = plan.isFeasible ? calleeOutagesSentence(calleeOutages) : "";
  const wording = {
    sentences,
    conditions: conditionsOf(plan),
    notes: callees === "" ? notes : [callees, ...notes],
    survive: isOfPools ? plan.report.survive : undefined,
    sentenceOf: (reason: Reason) => planReasonSentence(reason, plan),
  };
  return {
    ...answer,
    ...planOpening(judgePlan(plan), { ...plan, omission }, wording),
    confirmation,
    question: isOfPools
      ? `Which nodes ${claimText(plan.report, 2, plan.terms)}?`
      : `How many nodes does ${plan.report.pool} need to ${goalText(plan)}?`,
    checks: plan.planned ? [check, plannedNote(plan, plan.planned)] : plan.isFeasible ? [check] : [],
    ...(isOfPools ? changesAnswer(plan) : { changes: [], aboutChanges: [] }),
    why: isOfPools ? breakdownAnswer(plan.report, plan.terms) : undefined,
    ruleCosts: ruleCostsAnswer(plan),
    drain: isOfPools ? drainSavingText(plan.report) : undefined,
    usage: isOfPools && plan.report.usage ? usageTable(plan.report.usage) : undefined,
    tenants: tenantsAnswer(plan),
    questions: isOfPools ? questionBlocks(plan.report, plan.terms) : [],
    assumptions: isOfPools ? assumptionsOf(plan.report) : (plan.report.assumptions ?? []),
  };
}

function conditionsOf(plan: CapacityPlan): string[] {
  if (plan.kind === "singlePool" || !(plan.isFeasible || plan.planned)) return [];
  const { usage, decidingAssumptions = [] } = plan.report;
  const all = [...(usage ? [usageCondition(usage)] : []), ...decidingAssumptions];
  return all.map((text) => `The plan holds only if ${text}.`);
}

/** A plan is not confirmed if a new cluster can miss what it promises. */
function refutationOf({ placements }: CapacityPlan): string | undefined {
  const asToday =
    placements?.inNewCluster === "missedAsToday"
      ? " Today's nodes have the same weakness, and more nodes do not help."
      : "";
  return (
    conditionText(placements) &&
    `Not confirmed: the simulation failed ${refutingCircumstance(placements)}.${asToday}`
  );
}

/** For example ` Headroom after the loss of zone a: 4 of 40 cores (10 %).` */
function headroomText(plan: CapacityPlan): string {
  const isOfPools = plan.kind === "multiPool";
  const { headroomAfterLoss: headroom } = (isOfPools ? plan.report : plan.report.enough) ?? {};
  if (headroom === undefined) return "";
  const { resource, capacity, requested, lost } = headroom;
  const { pools } = isOfPools ? plan.report : plan.priced;
  const { unit, amount } = unitOf(resource);
  const free = Math.max(0, capacity - requested);
  const what = resource === "cpu" ? unit : unit === "count" ? resource : `${unit} of ${resource}`;
  const isEverywhere = pools.every(
    ({ name, isControlPlane }) => isControlPlane || headroom.pools.includes(name),
  );
  const asWritten = pools.map((pool) => ({ ...pool, group: pool.candidateFor ?? pool.group }));
  const where = isEverywhere ? "" : ` in ${listText(poolNames(asWritten, headroom.pools), 3)}`;
  const month = isOfPools && plan.report.byMonth ? " at the peak" : "";
  const loss = lost === undefined ? "" : ` after the loss of ${lossText(lost, plan.terms)}`;
  return ` Headroom${month}${loss}: ${amount(free)} of ${amount(capacity)} ${what}${where} (${Math.floor((100 * free) / capacity)} %).`;
}

function searchAnswer(plan: CapacityPlan): SearchAnswer {
  if (plan.kind === "singlePool") return singlePoolAnswer(plan);
  const { report, terms } = plan;
  const found = report.byMonth
    ? monthsAnswer(report, report.byMonth, terms)
    : todayAnswer(report, terms, conditionText(plan.placements) !== undefined);
  const [{ table }, uneven] = [found, unevenZonesText(report, terms)];
  const answer =
    table && uneven
      ? { ...found, table: { ...table, footnotes: [...(table.footnotes ?? []), uneven] } }
      : found;
  if (report.usage === undefined) return answer;
  return { ...answer, notes: [...usageNotes(report, report.usage, plan.isFeasible), ...answer.notes] };
}
