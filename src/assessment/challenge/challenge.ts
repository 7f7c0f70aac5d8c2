/**
 * The only way from a scenario to the evidence that a PASS needs. A command names a candidate and a depth, and this module
 * decides what to challenge.
 *
 * An assessment depends only on the files, and not on which runs the process has. A shard can therefore store it, and
 * `seatrial merge` judges it with the runs of all shards (assessment/challenged-results.ts) without simulating anything.
 */

import { present } from "../../base/assert.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { ExperimentInputOptions } from "../../experiments/input/options.js";
import type { RunOutcome } from "../../experiments/runner/runs.js";
import type { LossKind } from "../../outages/loss-kinds.js";
import { trialFactsOf } from "../../outages/trial-facts.js";
import { classifyFailure } from "../../scenario/failure-classes.js";
import type { ScenarioSpec } from "../../scenario/schema/scenario.js";
import type { TriedPolicy } from "../choice/loss-trials.js";
import type { ChallengeDepth, Purpose } from "../depth.js";
import { doubtsAbout } from "../doubts/table.js";
import { coversAny } from "../judgement/coverage.js";
import { requirementsOf } from "../judgement/requirements.js";
import { failureFamilies } from "./failure-families.js";
import { firstFailureUs, turnsOf } from "./failure-runs.js";
import type { ChallengeOptions } from "./placements.js";
import { policyErrorOf } from "./policy-errors.js";
import type { ChallengeOmission, ChosenRun, PlacementFindings } from "./risks.js";
import { stepFamilies } from "./step-families.js";
import { type WitnessBases, witnessBases } from "./witness-scenario.js";

/** What is assessed: the files, compiled with their failures, under one of their policies. */
export interface AssessedScenario extends Version {
  readonly opened: OpenedScenario<ExperimentInputOptions>;
  readonly purpose: Purpose;
  /** The default is the first. */
  readonly policy?: string;
  /** The scenario's own runs that this process has. They save time, and change no result. */
  readonly outcomes?: readonly RunOutcome<CompactRun>[];
}

/** It is plain data, which a shard stores. */
export interface ChallengeRecord {
  readonly policy: string;
  readonly findings: PlacementFindings;
  readonly chosenRuns: readonly ChosenRun[];
  readonly bases: WitnessBases;
  /** Set if some of the challenge was not possible. */
  readonly omission?: ChallengeOmission;
}

export type AssessOptions = FollowUpOptions &
  Pick<ChallengeOptions, "isWanted" | "unoptimised" | "onSampling">;

/** Returns undefined if it was interrupted. An error of ours is thrown, because no verdict may rest on it. */
export async function challengeScenario(
  subject: AssessedScenario,
  depth: ChallengeDepth,
  { progressOf, ...runner }: AssessOptions,
): Promise<ChallengeRecord | undefined> {
  if (runner.signal?.aborted === true) return undefined;
  const { opened, version, policy, known } = underPolicy(subject);
  const empty: ChallengeRecord = {
    policy: policy.name,
    findings: { samples: 0, simulations: 0, risks: [], untried: [], searches: [{ policy: policy.name }] },
    chosenRuns: [],
    bases: {},
    ...(lacksFixedTimes(version) && { omission: { kind: "randomTimes" } }),
  };
  const hasDoubts = doubtsAbout(opened.parsed.scenario.spec, version.compiled.model).length > 0;
  if (!canChallenge(version) && !hasDoubts) return empty;
  // This module loads the simulator, which the main thread otherwise does not need.
  const { challengeWithDoubts } = await import("../doubts/search.js");
  const isOneOfSeveral = subject.compiled.policies.length > 1;
  const onProgress = progressOf?.(isOneOfSeveral ? `${policy.name} on other placements` : "other placements");
  try {
    const covers = coverageOf(version);
    const isWanted = (one: FailureModel): boolean => covers(one) && (runner.isWanted?.(one) ?? true);
    const options = {
      ...runner,
      depth,
      purpose: subject.purpose,
      isWanted,
      known,
      ...(onProgress && { onProgress }),
    };
    const challenge = await challengeWithDoubts(opened, version, options);
    if (challenge === undefined) return undefined;
    const { chosenRuns, ...findings } = challenge;
    const hasWitness = findings.risks.length > 0 || (findings.deciding ?? []).length > 0;
    const bases = hasWitness ? witnessBases(opened, version.compiled.model.terms) : {};
    return { ...empty, findings, chosenRuns, bases };
  } catch (error) {
    // A plan has no results of its own runs to keep.
    if (subject.purpose === "plan") throw error;
    const omission = {
      kind: "policyError",
      policy: policy.name,
      error: policyErrorOf(error, policy),
    } as const;
    return { ...empty, findings: { ...empty.findings, searches: [] }, omission };
  }
}

/** Moves the scenario's failures to every other place of their kinds. Returns undefined if it was interrupted. */
export async function assessUnderOtherLosses(
  subject: AssessedScenario,
  kinds: readonly LossKind[],
  { progressOf, ...runner }: AssessOptions,
  name?: string,
): Promise<TriedPolicy | undefined> {
  if (runner.signal?.aborted === true) return undefined;
  const { opened, version, policy, known } = underPolicy(subject);
  const candidate = name ?? policy.name;
  if (kinds.length === 0) return { policy: candidate, trials: [] };
  const { tryOtherLosses } = await import("./other-losses.js");
  const onProgress = progressOf?.(`${candidate} under other losses`);
  try {
    const options = {
      ...runner,
      depth: "full",
      purpose: "comparison",
      known,
      ...(onProgress && { onProgress }),
    } as const;
    const trials = await tryOtherLosses(opened, version, kinds, options);
    return trials && { policy: candidate, trials };
  } catch (error) {
    return { policy: candidate, trials: [], error: policyErrorOf(error, policy) };
  }
}

/** Whether a placement or a doubt can change the answer. With `--each-failure`, the worst figures are an answer even without objectives. */
export function needsAssessment(version: Version, isEachFailure = false, spec?: ScenarioSpec): boolean {
  const { failures, actors, requirements } = version.compiled.model;
  const isRequired = version.objectives.length > 0 || requirements !== undefined;
  const hasDoubtfulSteps = (): boolean =>
    actors.length > 0 && spec !== undefined && doubtsAbout(spec, version.compiled.model).length > 0;
  return (
    (isRequired || isEachFailure) && (failures.length > 0 || canChallenge(version) || hasDoubtfulSteps())
  );
}

/** Whether a placement can decide the harm of a failure or a step that has a fixed time. */
export function canChallenge(version: Version): boolean {
  const { model } = version.compiled;
  const fixed = turnsOf(model).filter((one) => firstFailureUs(one, model) !== undefined);
  return failureFamilies(fixed, model, false).length + stepFamilies(version).length > 0;
}

/** On a chosen placement, a run with random failures would not show whether the placement or the failures caused a miss. */
export function lacksFixedTimes(version: Version): boolean {
  const { model } = version.compiled;
  const random = turnsOf(model).filter((one) => firstFailureUs(one, model) === undefined);
  return random.length > 0 && failureFamilies(random.filter(coverageOf(version)), model, false).length > 0;
}

/** No placement can change the label under a failure that nothing covers. */
export function coverageOf({ compiled: { model }, objectives }: Version): (failure: FailureModel) => boolean {
  const requirements = requirementsOf(objectives, trialFactsOf(model));
  const hasTurns = turnsOf(model).length > 1;
  const shared = model.failures.filter(({ separateRuns }) => !separateRuns);
  return (failure) =>
    !(hasTurns && failure.separateRuns) ||
    coversAny(
      [failure, ...shared].map((one) => classifyFailure(one, model.topology)),
      requirements,
    );
}

function underPolicy({ opened, compiled, objectives, outcomes = [], policy: name }: AssessedScenario) {
  const index = compiled.policies.findIndex((one) => one.name === (name ?? one.name));
  const policy = present(compiled.policies[index], "a subject names one of its policies");
  const own = new Map(outcomes.flatMap((one) => (one.policyIndex === index ? [[one.replication, one]] : [])));
  return {
    policy,
    opened: {
      ...opened,
      policies: opened.policies.filter((one) => one.name === policy.name),
      // A witness must name its policy, unless that is the file's first.
      options: { ...opened.options, ...(opened.policies.length > 1 && { policy: [policy.name] }) },
    },
    version: { compiled: { ...compiled, policies: [policy] }, objectives },
    known: (replication: number): CompactRun | undefined => {
      const outcome = own.get(replication);
      return outcome?.status === "done" ? outcome.read() : undefined;
    },
  };
}
