/**
 * Says whether one run fails a scenario, whatever its other runs and the rest of its challenge show.
 *
 * That takes a miss of an objective that every run must meet, in an own run or in one that counts like it. For example, a run
 * that recovers in six minutes decides "the worst run recovers within three minutes", but not "the mean is below three".
 */

import type { ClusterState } from "../../base/metrics/cluster-state.ts";
import { isMissed } from "../judgement/judge.ts";
import { judgeResults } from "../judgement/judge-scenario.ts";
import { fails } from "../label.ts";
import type { VersionResults } from "../version-results.ts";
import type { ChosenRun } from "./chosen-runs.ts";
import { isOnEveryRun, measuredMiss } from "./misses.ts";
import type { MeasuredMiss, SubjectMiss } from "./risks.ts";

export interface CertainFail {
  readonly missed: MeasuredMiss;
  /** Set if the run is one of the challenge. */
  readonly chosen?: ChosenRun;
  /** Set if it took a sampled placement. */
  readonly isOfPlacement?: true;
  /** Set if it took another state than the written one. */
  readonly state?: ClusterState;
}

/** `misses` are those of the one run that `results` has. */
export function failingMiss(
  results: VersionResults,
  misses: readonly SubjectMiss[],
): MeasuredMiss | undefined {
  const isDecided = ({ of, objective }: SubjectMiss): boolean =>
    objective === undefined ||
    results.verdicts.some(
      (verdict) =>
        verdict.objective === objective && verdict.of === of && isMissed(verdict) && verdict.runs > 0,
    );
  const miss = misses.find(
    (candidate) => !candidate.harm && isOnEveryRun(candidate.objective) && isDecided(candidate),
  );
  return miss && fails(judgeResults(results.whole)) ? measuredMiss(miss, results) : undefined;
}
