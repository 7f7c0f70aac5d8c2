/** The numbers and charts of the search for the fewest nodes of one pool. */

import { boundText } from "../../base/metrics/metric-text.ts";
import { counted } from "../../base/text-table.ts";
import { undecidedAt } from "../../capacity/certainty.ts";
import type { CountEvaluation, SinglePoolPlan } from "../../capacity/single-pool.ts";
import { type ObjectiveAtCount, objectivesAt } from "../plan/single-pool.ts";
import { spreadNote } from "./chart-text.ts";
import type { AnyChart, ResponsePoint } from "./chart-types.ts";
import { estimateOf, limitOf } from "./estimate.ts";
import { objectiveSubject, verdictValueText } from "./objective-matrix.ts";
import type { PlanFigures } from "./plan.ts";
import type { Health, LargeNumber } from "./report.ts";
import { resultWord } from "./service-states.ts";

export function singlePoolFigures(plan: SinglePoolPlan): PlanFigures {
  const today = plan.priced.now[plan.report.pool] ?? 0;
  return { numbers: numbersOf(plan, today), charts: chartsOf(plan, today) };
}

function numbersOf(plan: SinglePoolPlan, today: number): LargeNumber[] {
  const { pool, max, enough, tooFew, evaluations } = plan.report;
  const change =
    enough === null || enough.count === today
      ? ""
      : `, ${Math.abs(enough.count - today)} ${today > enough.count ? "to spare" : "too few"}`;
  const nodes: LargeNumber = {
    label: `Nodes needed in ${pool}`,
    value: enough === null ? "not found" : String(enough.count),
    notes: [...(enough === null ? [`searched up to ${max}`] : []), `${today} today${change}`],
    ...(enough === null
      ? { health: "down" }
      : undecidedAt(plan, enough).length > 0 && { health: "degraded" }),
  };
  const shown = [enough ?? evaluations.at(-1) ?? [], tooFew ?? []].flat();
  const [main, ...others] = objectiveOrder(plan);
  const numberAt = (evaluation: CountEvaluation | undefined, index: number | undefined): LargeNumber[] => {
    const result = evaluation && index !== undefined ? objectivesAt(plan, evaluation)[index] : undefined;
    if (evaluation === undefined || result === undefined) return [];
    const { objective, of, unit } = result.verdict;
    return [
      {
        label: `${objectiveSubject({ metric: objective.metric, of })} with ${counted(evaluation.count, "node")}`,
        value: verdictValueText(result.verdict),
        notes: [meanNote(result), `objective ${boundText(objective, unit)}`].filter((note) => note !== ""),
        health: healthOf(result),
      },
    ];
  };
  return [
    nodes,
    ...shown.flatMap((evaluation) => numberAt(evaluation, main)),
    ...others.flatMap((index) => numberAt(shown[0], index)),
  ].slice(0, 4);
}

/** The indices of the objectives. Those that are missed at the most nodes come first, because they decide. */
function objectiveOrder(plan: SinglePoolPlan): number[] {
  const grid = plan.report.evaluations.map((evaluation) => objectivesAt(plan, evaluation));
  const lastMiss = (index: number): number => grid.findLastIndex((row) => row[index]?.verdict.met === false);
  return [...(grid[0] ?? []).keys()].sort((a, b) => lastMiss(b) - lastMiss(a));
}

function chartsOf(plan: SinglePoolPlan, today: number): AnyChart[] {
  const { pool, count: planned, evaluations } = plan.report;
  const grid = evaluations.map((evaluation) => objectivesAt(plan, evaluation));
  return objectiveOrder(plan).flatMap((index): AnyChart[] => {
    const results = evaluations.flatMap(({ count, binding }, at) => {
      const result = grid[at]?.[index];
      return result?.row === undefined || result.verdict.runs === 0 ? [] : { count, binding, ...result };
    });
    if (results[0] === undefined) return [];
    const { objective, unit } = results[0].verdict;
    const points = results.map(({ count, binding, ...result }): ResponsePoint => {
      const { met, missedRuns, runs } = result.verdict;
      return {
        x: count,
        estimate: estimateOf(result.row),
        health: healthOf(result),
        label: count === planned ? "plan" : count === today ? "today" : undefined,
        details: [
          ...(missedRuns > 0 && runs > 1 ? [`Missed in ${missedRuns} of ${runs} runs`] : []),
          ...(binding && !met ? [`Limiting factor: ${binding.reason}`] : []),
        ],
      };
    });
    return [
      {
        type: "response",
        title: `${objectiveSubject(objective)} against nodes`,
        note: "Means with 95 % intervals; small dots are runs.",
        unit,
        xTitle: `nodes in ${pool}`,
        lines: [{ name: pool, isJoined: true, points }],
        limit: limitOf(objective, boundText(objective, unit)),
        states: { ok: resultWord("met"), degraded: resultWord("undecided"), down: resultWord("missed") },
      },
    ];
  });
}

/** An objective on single runs is decided by one of them, and any other by the mean. */
function meanNote({ verdict: { objective, unit, value }, row }: ObjectiveAtCount): string {
  const note = spreadNote(estimateOf(row), { unit });
  return note !== "" && value !== null && objective.runsFraction === undefined ? `mean; ${note}` : note;
}

function healthOf({ verdict, isUndecided }: ObjectiveAtCount): Health {
  return isUndecided ? "degraded" : verdict.met ? "ok" : "down";
}
