/**
 * Makes the trials of `seatrial run --try-fixes`: it assesses a candidate (../assess.ts), and turns the result into flaws.
 *
 * A candidate is an ordinary scenario, and the scope of a trial (trials.ts) says which of its runs to assess, and how deeply.
 * The runs of each candidate are kept, so a larger scope only adds to the smaller ones. For example, a scenario has three runs
 * for each of three zones. A trial under the loss of zone a simulates three runs, and a later one of all own runs the other
 * six. The full assessment then simulates only the challenge.
 */

import type { CompactRun } from "../../base/metrics/replication.ts";
import type { Model } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { compareTableOrder, planRuns, type RunOutcome } from "../../experiments/runner/runs.ts";
import { failureOfRun, separateFailuresOf } from "../../experiments/statistics/failure-runs.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import { type AssessedScenario, type AssessOptions, assess, type ChallengeRecord } from "../assess.ts";
import { unlessStopped } from "../challenge/errors.ts";
import { compactRun } from "../own-runs.ts";
import type { VersionResults } from "../version-results.ts";
import { resultsOfAssessment, versionResults } from "../version-results.ts";
import { comparedAs } from "./alike-failures.ts";
import { type Flaw, INVALID_CANDIDATE } from "./flaws.ts";
import { OrdinaryOperation } from "./ordinary-operation.ts";
import {
  flawOfBlockedOperation,
  flawsOfHarms,
  flawsOfReasons,
  reasonsAsFlaws,
  uncoveredHarmsIn,
} from "./scenario-flaws.ts";
import type { FixGoal } from "./search.ts";
import { doubtStatedAway } from "./stated-doubts.ts";
import { ALL_OWN_RUNS, type FixEvidence, type FixTrialScope } from "./trials.ts";
import { diagnoseWitnesses } from "./witness-needs.ts";

export interface ScenarioEvidence extends FixEvidence {
  /** It is absent in a trial with other seeds, and if there is an `error`. */
  readonly results?: VersionResults;
  readonly challenge?: ChallengeRecord | undefined;
  /** Why the candidate could not be simulated. */
  readonly error?: string;
}

/**
 * Other seeds are added until each failure has this many runs. The search makes a fix as small as it can, so a single run
 * would favour a fix that passes by luck.
 */
const RUNS_PER_FAILURE_MIN = 3;

/** Seeds are numbered, and this is the number of the scenario's own. */
const OWN_SEED = 0;

/** The key of a candidate lists its edited objects, so that of the user's own files is empty. */
const UNCHANGED: Pick<ChangeSet, "key"> = { key: "" };

/** One candidate with one seed. */
interface CompiledCandidate {
  readonly scenario: Omit<AssessedScenario, "outcomes">;
  /** Its runs so far, by their numbers. */
  readonly outcomes: Map<number, RunOutcome<CompactRun>>;
}

/** Each method that simulates returns undefined if it was interrupted. */
export class ScenarioTrials {
  /** The results of the unchanged scenario. */
  readonly before: VersionResults;
  readonly #original: AssessedScenario;
  readonly #originalChallenge: ChallengeRecord | undefined;
  #originalOperation: OrdinaryOperation | undefined;
  readonly #options: AssessOptions;
  readonly #isEachFailure: boolean;
  /** By {@link keyOf}. */
  readonly #candidates = new Map<string, CompiledCandidate>();
  /** The number under which the progress shows each candidate, by its key. */
  readonly #attemptNumbers = new Map<string, number>();

  /** `original` has all its runs. If it has no `challenge`, no candidate gets one either. */
  constructor(original: AssessedScenario, challenge: ChallengeRecord | undefined, options: AssessOptions) {
    const { outcomes = [], ...scenario } = original;
    const { eachFailure, failure } = scenario.opened.options;
    this.#original = original;
    this.#originalChallenge = challenge;
    this.#options = options;
    this.#isEachFailure = eachFailure === true && failure === undefined;
    this.before = versionResults(scenario, outcomes, this.#isEachFailure, challenge);
    const byNumber = new Map(outcomes.map((outcome) => [outcome.replication, outcome]));
    this.#candidates.set(keyOf(UNCHANGED, OWN_SEED), { scenario, outcomes: byNumber });
  }

  /** With the goal `pass`, the flaws are the reasons against a PASS. With `gain`, they are all outages and losses. */
  async evaluate(
    candidate: ChangeSet,
    scope: FixTrialScope,
    goal: FixGoal,
  ): Promise<ScenarioEvidence | undefined> {
    try {
      switch (scope.kind) {
        case "ownRuns":
          return await this.#tryOwnRuns(candidate, scope, goal);
        case "otherSeeds":
          return await this.#tryOtherSeeds(candidate, scope, goal);
        case "assessment":
          return await this.#tryAssessment(candidate, scope, goal);
      }
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      return { flaws: [INVALID_CANDIDATE], error: error.message };
    }
  }

  async #tryOwnRuns(candidate: ChangeSet, scope: FixTrialScope, goal: FixGoal) {
    const results = await this.#assessRuns(candidate, scope, OWN_SEED);
    if (results === undefined) return undefined;
    // The search recommends no candidate without a trial of all its runs, so that trial also tests ordinary operation.
    const blocked = scope.failures === undefined ? await this.#blockedOperations(candidate) : [];
    if (blocked === undefined) return undefined;
    const flaws = [...flawsOfRuns(results, scope, goal), ...blocked];
    return { results, flaws, uncoveredHarms: uncoveredHarmsIn(results) };
  }

  async #tryOtherSeeds(candidate: ChangeSet, scope: FixTrialScope, goal: FixGoal) {
    const { model, replications } = this.#original.compiled;
    const runsPerFailure = Math.ceil(replications / Math.max(1, separateFailuresOf(model).length));
    const flaws: Flaw[] = [];
    for (let seed = 1; seed <= RUNS_PER_FAILURE_MIN - runsPerFailure; seed++) {
      const results = await this.#assessRuns(candidate, scope, seed);
      if (results === undefined) return undefined;
      flaws.push(...flawsOfRuns(results, scope, goal));
    }
    return { flaws };
  }

  async #tryAssessment(candidate: ChangeSet, scope: FixTrialScope, goal: FixGoal) {
    const failures = goal === "pass" ? scope.failures : this.#failuresWithChosenRuns();
    const assessed = await this.#assessFully(candidate, failures);
    if (assessed === undefined) return undefined;
    const { results, challenge } = assessed;
    if (challenge?.omission?.cause === "policyError") throw new BadInput([challenge.omission.error]);
    if (goal === "gain") return { results, challenge, flaws: flawsOfHarms(results) };

    const { scenario } = await this.#compiled(candidate, OWN_SEED);
    const isUnchanged = candidate.moves.length === 0;
    const witnesses = await unlessStopped(() =>
      diagnoseWitnesses(scenario, challenge, this.#options, isUnchanged),
    );
    if (witnesses === undefined) return undefined;
    const reasons = reasonsAsFlaws(results, scope.failures);
    return { results, challenge, flaws: flawsOfReasons(reasons, results, witnesses) };
  }

  /** A gain only needs comparable values, so the worst placement is searched only where the original has a run on one. */
  #failuresWithChosenRuns(): string[] {
    return (this.#originalChallenge?.chosenRuns ?? []).map(({ failure }) => comparedAs(failure, this.before));
  }

  /** Assesses the runs of the scope's failures at the depth `runs`. Throws `BadInput` if a run ends in an error. */
  async #assessRuns(candidate: ChangeSet, { failures }: FixTrialScope, seed: number) {
    const { scenario, outcomes } = await this.#compiled(candidate, seed);
    const separateFailures = separateFailuresOf(scenario.compiled.model);
    const replications = planRuns(1, scenario.compiled.replications)
      .map(({ replication }) => replication)
      .filter((replication) =>
        this.#isAmong(failures, failureOfRun(replication, separateFailures), scenario),
      );
    const options = this.#optionsFor(candidate);
    const onProgress = options.progressOf?.("");
    const onEnded = (ended: readonly RunOutcome<CompactRun>[]): void => {
      for (const outcome of ended) outcomes.set(outcome.replication, outcome);
    };
    const runs = {
      keep: compactRun,
      replications,
      onEnded,
      ...(onProgress && { onProgress, onRunning: onProgress }),
    };
    const assessment = await assess({ ...scenario, outcomes: [...outcomes.values()], runs }, "runs", options);
    if (assessment === undefined) return undefined;
    // A run that has failed in an earlier trial makes the candidate invalid in every scope.
    const failed = [...outcomes.values()].find((outcome) => outcome.status === "failed");
    if (failed !== undefined) throw new BadInput(failed.error.split("\n", 1));
    return resultsOfAssessment(assessment, this.#isEachFailure);
  }

  /** Assesses all own runs, and challenges them under `failures`. */
  async #assessFully(
    candidate: ChangeSet,
    failures: FixTrialScope["failures"],
  ): Promise<{ results: VersionResults; challenge: ChallengeRecord | undefined } | undefined> {
    const resultsOfRuns = await this.#assessRuns(candidate, ALL_OWN_RUNS, OWN_SEED);
    if (resultsOfRuns === undefined) return undefined;
    if (candidate.moves.length === 0) return { results: this.before, challenge: this.#originalChallenge };
    if (this.#originalChallenge === undefined || failures?.length === 0)
      return { results: resultsOfRuns, challenge: undefined };

    const { scenario, outcomes } = await this.#compiled(candidate, OWN_SEED);
    const withRuns = { ...scenario, outcomes: [...outcomes.values()].sort(compareTableOrder) };
    const assessment = await assess(withRuns, "full", {
      ...this.#optionsFor(candidate),
      isWanted: ({ name }) => this.#isAmong(failures, name, scenario),
    });
    if (assessment === undefined) return undefined;
    return { results: resultsOfAssessment(assessment, this.#isEachFailure), challenge: assessment.challenge };
  }

  async #blockedOperations(candidate: ChangeSet): Promise<Flaw[] | undefined> {
    if (candidate.moves.length === 0) return [];
    const { scenario } = await this.#compiled(candidate, OWN_SEED);
    const { progressOf: _, ...runner } = this.#options;
    this.#originalOperation ??= new OrdinaryOperation(this.#original.compiled, runner);
    const harms = await new OrdinaryOperation(scenario.compiled, runner).harmsAgainst(
      this.#originalOperation,
    );
    return harms?.map(flawOfBlockedOperation);
  }

  /** Compiles a candidate once for each seed. Throws `BadInput` if its files are invalid, or state a doubt away. */
  async #compiled(candidate: ChangeSet, seed: number): Promise<CompiledCandidate> {
    const known = this.#candidates.get(keyOf(candidate, seed));
    if (known !== undefined) return known;
    const edited = candidate.files.edited();
    const otherSeed = `${this.#original.compiled.model.seed}-${seed}`;
    const opened =
      seed === OWN_SEED ? edited : { ...edited, options: { ...edited.options, seed: otherSeed } };
    const version = await compileWithFailures(opened, opened.options.nodes);
    if (candidate.hasWorkByHand()) checkSameRequests(this.#original.compiled.model, version.compiled.model);
    const stated = doubtStatedAway(
      { scenario: this.#original.opened.parsed.scenario, compiled: this.#original.compiled },
      { scenario: opened.parsed.scenario, compiled: version.compiled },
      candidate.moves.flatMap((move) =>
        candidate.changesOf(move).some(({ isWorkByHand }) => isWorkByHand) ? move.wanted.fix : [],
      ),
    );
    if (stated) throw new BadInput([`it would only rule out, without a test, that ${stated.worse}`]);
    // The web page reuses the runs of the candidate that the user applies, so they need its recording.
    const recording = seed === OWN_SEED && opened.options.playback === true && { playback: true };
    // As in `seatrial run`, a control run without the failure shows which Pending pods only wait for the repair.
    const options = { ...version.compiled.options, ...recording, controlRun: true };
    const compiled = { ...version.compiled, options };
    const created: CompiledCandidate = {
      scenario: { opened, compiled, objectives: version.objectives, purpose: "verdict" },
      outcomes: new Map(),
    };
    this.#candidates.set(keyOf(candidate, seed), created);
    return created;
  }

  /** If the failures do not take turns, every run has all of them, and none can be left out. */
  #isAmong(
    failures: FixTrialScope["failures"],
    failure: string | undefined,
    { compiled: { model } }: Version,
  ) {
    if (failures === undefined || failure === undefined || separateFailuresOf(model).length === 0)
      return true;
    return failures.includes(comparedAs(failure, { model, isEachFailure: this.#isEachFailure }));
  }

  /** Returns the options with which the progress names the candidate. */
  #optionsFor({ key }: ChangeSet): AssessOptions {
    const { progressOf } = this.#options;
    if (progressOf === undefined) return this.#options;
    const number = this.#attemptNumbers.getOrInsert(key, this.#attemptNumbers.size + 1);
    return {
      ...this.#options,
      progressOf: (step) => progressOf(`fixes, attempt ${number}${step && ` on ${step}`}`),
    };
  }
}

/**
 * Work by hand can rebuild a workload, and the default traffic and the inferred calls depend on the manifests. Throws `BadInput`
 * if a Service has lost either, because the candidate could then pass without a use of it.
 */
function checkSameRequests(before: Model, after: Model): void {
  const targetsIn = ({ traffic, discovery }: Model): string[][] =>
    [traffic, discovery?.calls ?? []].map((list) =>
      list.map(({ namespace, service }) => `${namespace}/${service}`),
    );
  const kept = targetsIn(after);
  const [lost] = targetsIn(before).flatMap((names, index) =>
    names.filter((name) => !kept[index]?.includes(name)),
  );
  if (lost !== undefined) throw new BadInput([`Service ${lost} would no longer get its requests`]);
}

function keyOf({ key }: Pick<ChangeSet, "key">, seed: number): string {
  return `${seed} ${key}`;
}

function flawsOfRuns(results: VersionResults, { failures }: FixTrialScope, goal: FixGoal): Flaw[] {
  if (goal === "gain") return flawsOfHarms(results);
  // Only the challenge tries the worse reading of a simplification, so the runs cannot say whether it matters.
  const reasons = reasonsAsFlaws(results, failures).filter(({ kind }) => kind !== "simplification");
  return flawsOfReasons(reasons, results);
}
