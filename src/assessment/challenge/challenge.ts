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
import type { LossKind } from "../../outages/loss-kinds.js";
import type { AssessedScenario, AssessOptions } from "../assessed-scenario.js";
import type { TriedPolicy } from "../choice/loss-trials.js";
import type { ChallengeDepth } from "../depth.js";
import { doubtsAbout } from "../doubts/table.js";
import { missingChallenge, type Reason } from "../judgement/reasons.js";
import type { ChosenRun } from "./chosen-runs.js";
import { policyErrorOf } from "./policy-errors.js";
import type { PlacementFindings } from "./risks.js";
import { canChallenge, coverageOf, lacksFixedTimes } from "./scope.js";
import { type WitnessBases, witnessBases } from "./witness-scenario.js";

/** It is plain data, which a shard stores. */
export interface ChallengeRecord {
  readonly policy: string;
  readonly findings: PlacementFindings;
  readonly chosenRuns: readonly ChosenRun[];
  readonly bases: WitnessBases;
  /** Set if some of the challenge was not possible. */
  readonly omission?: Reason<"unchallenged">;
}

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
    ...(lacksFixedTimes(version) && { omission: missingChallenge({ cause: "randomTimes" }) }),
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
    const omission = missingChallenge({
      cause: "policyError",
      policy: policy.name,
      error: policyErrorOf(error, policy),
    });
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
