/**
 * The challenge tries to refute what a scenario's own runs have met. `assess` calls it, and judges its record with those runs.
 *
 * The own runs show a new cluster, a few of its placements, and the favourable reading of every doubt. The challenge derives
 * other scenarios from the user's files, and simulates those that could go worse. What it tries is decided in these places:
 *
 *   failures    scope.ts says which are covered, and `failuresByStartTime` in placements.ts lists them with the runbooks' steps.
 *   histories   `HISTORIES` in placement/sampling/histories.ts has the events that move pods, and `SAMPLE_COUNTS` in
 *               samples.ts there says which are sampled, and how often.
 *   placements  screening.ts lists what makes a sample suspect, and search.ts chooses the samples to simulate.
 *   doubts      doubts/table.ts lists the worse reading of each. A reading gets own runs and a search for placements too.
 *   states      `STATES` in states/table.ts has the other times of the day, such as the peak. Each gets all of the above.
 *
 * The depth (depth.ts) ends the work early: `passesAt` in passes.ts leaves out the histories, doubts/search.ts the doubts, and
 * states/search.ts the states that can only warn. That file also puts first what can fail the scenario, and stops after a FAIL.
 *
 * For example, `web` has two replicas that are spread over nodes, and must recover within 3m from the loss of centre a. Its three
 * own runs take at most 50s. The record has 280 samples, 2 simulations, the risk that both pods are in centre a, and a chosen
 * run on that placement, which takes 5m 59s. placements.ts follows this example through the search.
 *
 * The record depends only on the files, and not on which runs the process has. A shard can therefore store it, and
 * `seatrial merge` judges it with the runs of all shards without simulating anything.
 */

import { present } from "../../base/assert.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { PolicyModel } from "../../cluster/model/model.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { LossKind } from "../../outages/loss-kinds.ts";
import { sourceEntries } from "../../scenario/rendered-sources.ts";
import type { AssessedScenario, AssessOptions } from "../assessed-scenario.ts";
import type { TriedPolicy } from "../choice/loss-trials.ts";
import type { ChallengeDepth } from "../depth.ts";
import { doubtsAbout } from "../doubts/table.ts";
import { missingChallenge, type Reason } from "../judgement/reasons.ts";
import type { CertainFail } from "./certain-fail.ts";
import type { ChosenRun } from "./chosen-runs.ts";
import { policyErrorOf } from "./policy-errors.ts";
import type { PlacementFindings } from "./risks.ts";
import { canChallenge, coverageOf, lacksFixedTimes, statesToTry } from "./scope.ts";
import { SearchProgress } from "./search-progress.ts";
import { type WitnessBases, witnessBases } from "./witness-scenario.ts";

/** The result of a challenge. It is plain data, which a shard stores. */
export interface ChallengeRecord {
  readonly policy: string;
  readonly findings: PlacementFindings;
  readonly chosenRuns: readonly ChosenRun[];
  /** With `keepsOrdinaryRuns`: the other trials that could have failed the scenario. */
  readonly ordinaryRuns?: readonly ChosenRun[];
  /** The scenario to which the fields of each witness apply. It is empty if there is no witness. */
  readonly bases: WitnessBases;
  /** Set if some of the challenge was not possible. */
  readonly omission?: Reason<"unchallenged">;
}

/** A scenario reduced to the policy that is challenged. */
interface SinglePolicyScenario {
  readonly policy: PolicyModel;
  readonly opened: AssessedScenario["opened"];
  readonly version: Version;
  /** Returns an own run of that policy, if the caller has it. */
  readonly known: (replication: number) => CompactRun | undefined;
}

/**
 * Returns undefined if it was interrupted, unless it has told `onFail` of a FAIL, which then stands. An error of ours is thrown,
 * because no verdict may rest on it.
 */
export async function challengeScenario(
  subject: AssessedScenario,
  depth: ChallengeDepth,
  { progressOf, onFail, ...runner }: AssessOptions,
): Promise<ChallengeRecord | undefined> {
  if (runner.signal?.aborted === true) return undefined;
  const { purpose } = subject;
  const { opened, version, policy, known } = underItsPolicy(subject);
  const emptyRecord = recordWithoutFindings(version, policy);
  const { spec } = opened.parsed.scenario;
  const hasDoubts = doubtsAbout(spec, version.compiled).length > 0;
  if (!canChallenge(version) && !hasDoubts && statesToTry(spec, version).length === 0) return emptyRecord;

  // This module loads the simulator, which the main thread otherwise does not need.
  const { challengeInAllStates } = await import("../states/search.ts");
  const isOneOfSeveral = subject.compiled.policies.length > 1;
  const onProgress = progressOf?.(isOneOfSeveral ? `${policy.name} on other placements` : "other placements");
  const isCovered = coverageOf(version);
  const isWanted = (turn: FailureModel): boolean => isCovered(turn) && (runner.isWanted?.(turn) ?? true);
  const progress = onProgress && new SearchProgress(onProgress);
  let failingRun: ChosenRun | undefined;
  const noteFail = (found: CertainFail): void => {
    failingRun ??= found.chosen;
    onFail?.(found);
  };
  // After a later error in a policy file, no run of the challenge counts, so none is certain to.
  const listener = onFail !== undefined && policy.file === undefined && { onFail: noteFail };
  // A search at a lower depth only screens its candidates, whose runs no report replays.
  const recordsShownRuns = purpose === "verdict" && (opened.options.playback ?? depth === "full");
  const options = { ...runner, ...listener, depth, purpose, isWanted, known, progress, recordsShownRuns };
  try {
    const challenge = await challengeInAllStates(opened, version, options);
    if (challenge === undefined) return failingRun && recordStoppedAt(failingRun, emptyRecord);
    progress?.end();
    const { chosenRuns, ...findings } = challenge;
    const hasWitness = [...findings.risks, ...findings.untried, ...(findings.deciding ?? [])].length > 0;
    const bases = hasWitness ? witnessBases(opened, version.compiled.model.terms) : {};
    const risks =
      sourceEntries(spec).length === 0
        ? findings.risks
        : await (await import("./traced-fixes.ts")).withTracedFixes(findings.risks, opened);
    return {
      ...emptyRecord,
      findings: { ...findings, risks },
      chosenRuns: chosenRuns.filter(({ isOrdinary }) => !isOrdinary),
      ...(runner.keepsOrdinaryRuns && { ordinaryRuns: chosenRuns.filter(({ isOrdinary }) => isOrdinary) }),
      bases,
    };
  } catch (error) {
    // After an error in the user's policy file, the results of the own runs still stand. A plan has none to keep.
    if (purpose === "plan") throw error;
    const omission = missingChallenge({
      cause: "policyError",
      policy: policy.name,
      error: policyErrorOf(error, policy),
    });
    return { ...emptyRecord, findings: { ...emptyRecord.findings, searches: [] }, omission };
  }
}

/**
 * Moves the scenario's failures to every other place of their kinds (other-losses.ts). `name` is that of the candidate, if it is
 * not a policy. Returns undefined if it was interrupted.
 */
export async function assessUnderOtherLosses(
  subject: AssessedScenario,
  kinds: readonly LossKind[],
  { progressOf, ...runner }: AssessOptions,
  name?: string,
): Promise<TriedPolicy | undefined> {
  if (runner.signal?.aborted === true) return undefined;
  const { opened, version, policy, known } = underItsPolicy(subject);
  const candidate = name ?? policy.name;
  if (kinds.length === 0) return { policy: candidate, trials: [] };
  const { tryOtherLosses } = await import("./other-losses.ts");
  const onProgress = progressOf?.(`${candidate} under other losses`);
  const progress = onProgress && new SearchProgress(onProgress);
  try {
    const options = { ...runner, depth: "full", purpose: "comparison", known, progress } as const;
    const trials = await tryOtherLosses(opened, version, kinds, options);
    if (trials) progress?.end();
    return trials && { policy: candidate, trials };
  } catch (error) {
    return { policy: candidate, trials: [], error: policyErrorOf(error, policy) };
  }
}

function recordWithoutFindings(version: Version, { name: policy }: PolicyModel): ChallengeRecord {
  return {
    policy,
    findings: { samples: 0, simulations: 0, risks: [], untried: [], searches: [{ policy }] },
    chosenRuns: [],
    bases: {},
    ...(lacksFixedTimes(version) && { omission: missingChallenge({ cause: "randomTimes" }) }),
  };
}

function recordStoppedAt(
  failingRun: ChosenRun,
  { policy, findings, bases }: ChallengeRecord,
): ChallengeRecord {
  return {
    policy,
    findings: { ...findings, searches: [{ policy, hasEndedAtFail: true }] },
    chosenRuns: [failingRun],
    bases,
    omission: missingChallenge({ cause: "stopped" }),
  };
}

function underItsPolicy(subject: AssessedScenario): SinglePolicyScenario {
  const { opened, compiled, objectives, outcomes = [] } = subject;
  const policyIndex = compiled.policies.findIndex(({ name }) => name === (subject.policy ?? name));
  const policy = present(compiled.policies[policyIndex], "a subject names one of its policies");
  const outcomesOfPolicy = outcomes.filter((outcome) => outcome.policyIndex === policyIndex);
  const outcomeByReplication = new Map(outcomesOfPolicy.map((outcome) => [outcome.replication, outcome]));
  return {
    policy,
    opened: {
      ...opened,
      policies: opened.policies.filter(({ name }) => name === policy.name),
      // A witness would run under the file's first policy, unless it names another.
      options: { ...opened.options, ...(opened.policies.length > 1 && { policy: [policy.name] }) },
    },
    version: { compiled: { ...compiled, policies: [policy] }, objectives },
    known: (replication) => {
      const outcome = outcomeByReplication.get(replication);
      return outcome?.status === "done" ? outcome.read() : undefined;
    },
  };
}
