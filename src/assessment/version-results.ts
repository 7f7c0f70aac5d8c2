/** Puts the assessment of one version of the files, under one policy, into the form in which versions are compared. */

import type { CompactRun } from "../base/metrics/replication.ts";
import type { Model } from "../cluster/model/model.ts";
import type { Version } from "../experiments/input/derived-scenario.ts";
import { resultOf, scenarioOutcome } from "../experiments/runner/experiment.ts";
import type { Verdict } from "../experiments/runner/objectives.ts";
import type { RunOutcome } from "../experiments/runner/runs.ts";
import type { RecoveryTable } from "../outages/types.ts";
import { Assessment, type JudgedChallenge } from "./assessment.ts";
import { judgePolicy } from "./judgement/judge-scenario.ts";
import { failsRequirement } from "./judgement/required-recovery.ts";
import type { ScenarioResults } from "./scenario-results.ts";

export interface VersionResults {
  readonly model: Model;
  /** The own runs, followed by those on chosen placements. */
  readonly runs: readonly CompactRun[];
  readonly verdicts: readonly Verdict[];
  readonly table: RecoveryTable;
  /** Whether `--each-failure` has chosen the failures, whose names then depend on where the pods are. */
  readonly isEachFailure: boolean;
  /** The same results in the form that is judged and reported. */
  readonly whole: ScenarioResults;
  /** The misses of `spec.requirements`, which count as one objective for each failure. */
  readonly unmet?: readonly { readonly failure?: string }[];
}

/** For runs and a challenge that the caller has already. It simulates nothing. */
export function versionResults(
  version: Version,
  ended: readonly RunOutcome<CompactRun>[],
  isEachFailure: boolean,
  challenge?: JudgedChallenge,
): VersionResults {
  const readRuns = () => resultOf(version.compiled, ended.map(scenarioOutcome));
  return resultsOfAssessment(
    new Assessment({ ...version, purpose: "verdict" }, readRuns, challenge),
    isEachFailure,
  );
}

export function resultsOfAssessment(
  { scenario, allRuns, verdicts, results, policy }: Assessment<CompactRun, JudgedChallenge>,
  isEachFailure: boolean,
): VersionResults {
  const { model } = scenario.compiled;
  // There is no table if a random failure has occurred in no run.
  const [table = { policy, failures: [] }] = results.recovery ?? [];
  const unmet = model.requirements ? judgePolicy(results, table.policy).reasons.filter(failsRequirement) : [];
  return { model, runs: allRuns.replications, verdicts, table, isEachFailure, unmet, whole: results };
}
