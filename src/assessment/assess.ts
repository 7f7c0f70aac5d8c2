/**
 * The way from a scenario to its label: run it, try to break the objectives that the runs have met, and judge both together.
 *
 * A scenario's own runs show only a few placements of its pods, in a cluster that has just been built, with every guess in
 * its favour. A PASS must not rest on that luck. A command therefore names a scenario and a depth (depth.ts), and this
 * module decides what to simulate.
 *
 * For example, two replicas with `ScheduleAnyway` must recover within a minute from the loss of a centre:
 * 1. The own runs (own-runs.ts) have the replicas in different centres, and recover in 50 seconds.
 * 2. The challenge (challenge/) finds that an upgrade can leave both in one centre. A run on that placement takes six minutes.
 * 3. The judgement (assessment.ts) has no missed objective, but the reason `atRisk`. The label (label.ts) is WARN.
 *
 * A placement that takes a history, such as that upgrade, only warns. One that a new cluster can get counts like a run of the
 * scenario itself, and can give a FAIL.
 *
 * The challenge depends only on the files, and is plain data. A shard, which has only some of the runs, stores it, and
 * `seatrial merge` makes the same {@link Assessment} from the runs of all shards without simulating anything.
 */

import { assert } from "../base/assert.ts";
import type { CompactRun } from "../base/metrics/replication.ts";
import type { AssessedScenario, AssessOptions } from "./assessed-scenario.ts";
import { Assessment } from "./assessment.ts";
import { type ChallengeRecord, challengeScenario } from "./challenge/challenge.ts";
import type { ChallengeDepth, Depth } from "./depth.ts";
import { ownRunsOf, type RunnableScenario } from "./own-runs.ts";

export type { AssessedScenario, AssessOptions, ChallengeRecord };

/**
 * Returns undefined if it was interrupted. A run that ends in an error is listed in the assessment's `ownRuns`. An error of
 * ours in the challenge is thrown, because no verdict may rest on it.
 */
export function assess<Run extends CompactRun>(
  subject: RunnableScenario<Run>,
  depth: "runs",
  options: AssessOptions,
): Promise<Assessment<Run> | undefined>;
export function assess<Run extends CompactRun>(
  subject: RunnableScenario<Run> & AssessedScenario,
  depth: Depth,
  options: AssessOptions,
): Promise<Assessment<Run> | undefined>;
export async function assess<Run extends CompactRun>(
  subject: RunnableScenario<Run> & Partial<AssessedScenario>,
  depth: Depth,
  options: AssessOptions,
): Promise<Assessment<Run> | undefined> {
  const { opened, objectives, purpose } = subject;
  const ownRuns = await ownRunsOf<Run>(subject, options);
  if (ownRuns === undefined) return undefined;
  const { compiled, ended, readResult } = ownRuns;
  if (depth === "runs") return new Assessment({ compiled, objectives, purpose }, readResult);

  assert(opened !== undefined, "a challenge changes the scenario's files");
  const challenge = await challengeScenario({ ...subject, opened, outcomes: ended }, depth, options);
  return challenge && new Assessment({ compiled, objectives, purpose }, readResult, challenge);
}

/**
 * The second step of {@link assess}, for a scenario whose own runs are judged elsewhere: in the tables of a study, which
 * keep too little of a run for an {@link Assessment}, or as the trials of a plan.
 */
export function challengeAlone(
  subject: AssessedScenario,
  depth: ChallengeDepth,
  options: AssessOptions,
): Promise<ChallengeRecord | undefined> {
  return challengeScenario(subject, depth, options);
}
