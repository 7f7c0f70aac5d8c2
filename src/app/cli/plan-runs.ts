/** The runs that judge one node count: the scenario's replications, and more of them while they decide nothing. */

import { type Undecided, undecidedOf } from "../../analysis/capacity/certainty.js";
import { type ExperimentOptions, type ExperimentResult, resultOf } from "../../analysis/runner/experiment.js";
import { evaluateObjectives, type Verdict } from "../../analysis/runner/objectives.js";
import type { Cell } from "../../analysis/runner/plan.js";
import { type CellOutcome, runCells } from "../../analysis/runner/pool.js";
import type { StudyModel } from "../../cluster/model.js";
import type { Objective } from "../../scenario/objectives.js";

export interface JudgedRuns {
  readonly result: ExperimentResult;
  readonly verdicts: readonly Verdict[];
  readonly undecided: readonly Undecided[];
}

/** Beyond it a question is left undecided. */
const REPLICATIONS_MAX = 5_000;

/**
 * `until`: replications are added while an interval holds the promised bound and half of it is more than this share of its
 * middle; undefined: none are.
 */
export async function runUntilDecided(
  study: StudyModel,
  objectives: readonly Objective[],
  until: number | undefined,
  options: ExperimentOptions,
): Promise<JudgedRuns> {
  const { onProgress, repeatCommand, ...pool } = options;
  const outcomes: CellOutcome[] = [];
  for (let replications = study.replications; ; ) {
    const cells = Array.from(
      { length: replications - outcomes.length },
      (_, index): Cell => ({ policyIndex: 0, replication: outcomes.length + index }),
    );
    let finished = outcomes.length;
    const more = await runCells({ ...study, options: { ...study.options, pendingReasons: true } }, cells, {
      ...pool,
      onOutcome: (outcome) => onProgress?.({ finished: ++finished, total: replications, outcome }),
    });
    outcomes.push(...more);
    const result = resultOf({ ...study, replications }, outcomes, repeatCommand);
    const verdicts = evaluateObjectives(objectives, result.study.policies, result.summary);
    const undecided = undecidedOf(verdicts, result.summary);
    const wanted = until === undefined ? 0 : wantedFor(undecided, until, replications);
    if (!result.complete || wanted <= replications) return { result, verdicts, undecided };
    replications = wanted;
  }
}

/** At most twice as many as there are: the spread of a few runs is a rough guess of that of many. */
function wantedFor(undecided: readonly Undecided[], until: number, replications: number): number {
  const wide = undecided.filter(({ low, high }) => high - low > until * Math.abs(high + low));
  if (wide.length === 0) return 0;
  const needed = Math.max(...wide.map((one) => one.replications));
  return Math.min(needed, 2 * replications, REPLICATIONS_MAX);
}
