/** Evaluates the runs of one version of the files under one policy. */

import type { CompactRun } from "../base/metrics/replication.js";
import type { Version } from "../experiments/input/derived-scenario.js";
import { resultOf, scenarioOutcome } from "../experiments/runner/experiment.js";
import type { RunOutcome } from "../experiments/runner/runs.js";
import { Assessment, type JudgedChallenge } from "./assessment.js";
import type { VersionResults } from "./fixes/effects.js";
import { judgePolicy } from "./judgement/judge-scenario.js";
import { failsRequirement } from "./judgement/required-recovery.js";

export function versionResults(
  version: Version,
  ended: readonly RunOutcome<CompactRun>[],
  isEachFailure: boolean,
  challenged?: JudgedChallenge,
): VersionResults {
  const { model } = version.compiled;
  const own = resultOf(version.compiled, ended.map(scenarioOutcome));
  const { allRuns, verdicts, results } = new Assessment(
    { ...version, purpose: "verdict" },
    () => own,
    challenged,
  );
  // A random failure may occur in no run.
  const [table = { policy: results.policies[0] ?? "", failures: [] }] = results.recovery ?? [];
  const unmet = model.requirements ? judgePolicy(results, table.policy).reasons.filter(failsRequirement) : [];
  return { model, runs: allRuns.replications, verdicts, table, isEachFailure, unmet, whole: results };
}
