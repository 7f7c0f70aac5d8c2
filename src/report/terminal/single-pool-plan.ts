/** Formats the output of `seatrial plan` when it searches for the smallest node count of one pool. */

import type { Evaluation } from "../../analysis/capacity/bisection.js";
import type { CountEvaluation, SinglePoolPlan } from "../../analysis/capacity/single-pool.js";
import { counted } from "../../base/text-table.js";
import type { ScenarioModel } from "../../cluster/model.js";
import type { PlanRange } from "../../scenario/compile/compile.js";

export function searchHeading(
  { pool, min, max }: PlanRange,
  { model, policies, replications }: ScenarioModel,
): string {
  return `${model.name}: searching for the fewest nodes in ${pool}, from ${min} to ${max}, policy ${policies[0]?.name}, ${counted(replications, "replication")}`;
}

export function singlePoolLines({ report, replayCommand }: SinglePoolPlan): string[] {
  const { pool, min, max, count, enough, tooFew, nonMonotone, evaluations } = report;
  if (count === null) {
    const largest = evaluations.at(-1);
    return [
      `No node count from ${min} to ${max} in ${pool} meets every objective.`,
      ...(largest === undefined ? [] : bindingLines(largest)),
    ];
  }
  const repeat = (evaluation: CountEvaluation): string => `    ${replayCommand(evaluation)}`;
  return [
    `${counted(count, "node")} in ${pool} ${count === 1 ? "is" : "are"} enough${tooFew === null ? ` (the minimum of the search)` : `, ${count - 1} ${count === 2 ? "is" : "are"} not`}.`,
    ...(enough === null ? [] : [`  ${count}: ${enough.detail}`, repeat(enough)]),
    ...(tooFew === null ? [] : [`  ${count - 1}: ${tooFew.detail}`, ...bindingLines(tooFew), repeat(tooFew)]),
    ...[enough, tooFew].flatMap((one) => (one === null ? [] : undecidedLines(one))),
    ...nonMonotone.map(
      ({ kept, broken }) =>
        `  More nodes do not always help here: ${kept} nodes meet the objectives, but ${broken} do not.`,
    ),
  ];
}

function bindingLines({ count, binding }: CountEvaluation): string[] {
  if (binding === undefined) return [];
  const { text, moreNodesHelp } = binding;
  return [
    `  Limiting factor with ${counted(count, "node")}: ${text}.`,
    ...(moreNodesHelp ? [] : ["  Adding nodes to this pool does not help."]),
  ];
}

/** Warns about results that another seed could reverse. */
function undecidedLines({ count, undecided = [] }: CountEvaluation): string[] {
  return undecided.map(({ metric, of, bound, low, high, replications }) => {
    const interval = `${Number(low.toPrecision(3))} to ${Number(high.toPrecision(3))}`;
    return `  Inconclusive for ${counted(count, "node")}: the 95 % confidence interval of ${metric} of ${of} (${interval}) contains the target ${bound}. About ${replications} replications would decide it: use --replications ${replications}, or --until 5% to add them as needed.`;
  });
}

export function evaluationLine({ count, met, detail }: Evaluation): string {
  return `  ${String(count).padStart(6)} nodes  ${met ? "met   " : "MISSED"}  ${detail}`;
}
