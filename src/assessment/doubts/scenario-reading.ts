/**
 * The scenario with the worse readings of some doubts, and the simulations that the search (search.ts) needs of it.
 *
 * It is an ordinary scenario: the user's, with the fields of those doubts, and with the same failures and objectives. The
 * simulator therefore knows nothing of doubts, and `seatrial run` can repeat any miss from a file.
 */

import { present } from "../../base/assert.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { withoutStepRows } from "../../base/metrics/replication.ts";
import { formatDuration } from "../../base/units/time.ts";
import { firstFailureUs, turnCountOf } from "../../cluster/horizon/failure-turns.ts";
import { type FailureModel, statedDuration } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { withWrittenHorizon } from "../../cluster/model/run-length.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { compileWith, type Version, withFields } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { type TrialFacts, trialFactsOf } from "../../outages/trial-facts.ts";
import { durationUs } from "../../scenario/scalars.ts";
import { withDerivedScenario } from "../../scenario/scenario.ts";
import type { Scenario, ScenarioFields } from "../../scenario/schema/scenario.ts";
import { ChallengeStopped } from "../challenge/errors.ts";
import { standardScope } from "../challenge/failure-families.ts";
import {
  type BegunSearch,
  beginSearch,
  type ChallengeOptions,
  challengePlacements,
  findRisks,
} from "../challenge/placements.ts";
import type { Challenge, Risk, SubjectMiss } from "../challenge/risks.ts";
import { FailureTrials, trialUseFor } from "../challenge/trials.ts";
import { writtenObjectives } from "../challenge/witness.ts";
import { isAbout } from "../judgement/judge.ts";
import { type Reliance, reliancesIn } from "../judgement/reliances.ts";
import type { VersionResults } from "../version-results.ts";
import { type Doubt, doubtsAbout } from "./table.ts";

/** Failures with random times have no search for placements, so more of their runs are repeated. */
const RANDOM_ROUNDS_MAX = 20;

/** The scenario as it is written is the reading without any doubt. {@link withWorse} derives the others from it. */
export class ScenarioReading {
  readonly files: OpenedScenario<ExperimentInputOptions>;
  readonly version: Version;
  /** The options of every search on this reading. They remember its own runs, so that each is simulated once. */
  readonly options: ChallengeOptions;
  /** The runs that its search has made on chosen placements. */
  readonly trials: { readonly failure: FailureModel; readonly results: VersionResults }[] = [];
  #search: Promise<BegunSearch> | undefined;
  readonly #trialsByTiming = new Map<"fixed" | "random", FailureTrials>();
  #facts: TrialFacts | undefined;

  constructor(files: OpenedScenario, version: Version, options: ChallengeOptions) {
    const ownRuns = new Map<number, CompactRun>();
    this.files = files;
    this.version = version;
    this.options = {
      ...options,
      known: (replication) => options.known?.(replication) ?? ownRuns.get(replication),
      onOwnRun: (replication, run) => ownRuns.set(replication, run),
      onTrial: (failure, results) => this.trials.push({ failure, results }),
    };
  }

  /** Returns undefined if the scenario contradicts one of the readings: it becomes invalid, or a NetworkPolicy denies an added call. */
  withWorse(doubts: readonly Doubt[]): ScenarioReading | undefined {
    // No run of a worse reading is shown, so none needs the paired runs that credit a runbook.
    return this.withFields(changesBy(doubts, this.files.parsed.scenario), { ownRunUse: "misses" });
  }

  /** Derives a reading with any fields, and with `changed` options. Fields with a topology must have the counts of `--nodes`. */
  withFields(fields: ScenarioFields, changed: Partial<ChallengeOptions> = {}): ScenarioReading | undefined {
    const { parsed, options: given } = this.files;
    const { compiled, objectives } = this.version;
    const files = {
      ...this.files,
      parsed: withDerivedScenario(parsed, withFields(parsed.scenario, fields)),
      options: fields.topology ? { ...given, nodes: [] } : given,
    };
    const { horizonUs, earlyEnd } =
      fields.horizon === undefined
        ? compiled.model
        : withWrittenHorizon(compiled.model, durationUs(fields.horizon));
    const reading = unlessInvalid(() => compileWith(files, {}, horizonUs))?.compiled;
    if (reading === undefined) return undefined;
    const { model, evidence } = reading;
    if (deniedCallCount(model) > deniedCallCount(compiled.model)) return undefined;

    // The reading keeps the failures and the early end of the assessed version. The trials know a failure by its identity.
    const { failures, onlyFailure } = compiled.model;
    const version = {
      objectives,
      compiled: { ...compiled, evidence, model: { ...model, failures, onlyFailure, earlyEnd } },
    };
    // The runs that are known here are not those of the new reading, whose misses need not fail the scenario either.
    const {
      known: _known,
      onFail: _onFail,
      endsAtFail: _ends,
      keptSamples: _kept,
      ...options
    } = this.options;
    return new ScenarioReading(files, version, { ...options, ...changed });
  }

  /** Returns the doubts about this scenario. A worse reading can raise some that the scenario as written does not have. */
  doubts(): Doubt[] {
    return doubtsAbout(this.files.parsed.scenario.spec, this.version.compiled);
  }

  /** Returns the results of each of the first runs of a failure: up to three, or `RANDOM_ROUNDS_MAX` with random times. */
  async ownResults(failure: FailureModel): Promise<readonly VersionResults[]> {
    return (await this.#trialsOf(failure).baselines.of(failure)).results;
  }

  /**
   * Whether those first runs can settle a doubt. With a fixed time, the search for placements covers the further runs. With
   * random times nothing does, so the scenario must have no further runs.
   */
  standsForAllRuns(failure: FailureModel): boolean {
    const { model, replications } = this.version.compiled;
    return this.#hasFixedTime(failure) || RANDOM_ROUNDS_MAX * turnCountOf(model) >= replications;
  }

  /** Returns the simplifications on which the run relied for something that is required, apart from mere assumptions. */
  reliancesIn({ runs, table, verdicts }: VersionResults): Reliance[] {
    const { compiled, objectives } = this.version;
    this.#facts ??= trialFactsOf(compiled);
    // An objective with `under` has a verdict only if it applies to this run's failure.
    const applying = objectives.filter(
      (objective) => !objective.under || verdicts.some((verdict) => verdict.objective === objective),
    );
    const isRequired = ({ metrics, subjects }: Reliance): boolean =>
      compiled.model.requirements !== undefined ||
      applying.some((objective) => isAbout(objective, metrics, subjects));
    const reliances = reliancesIn(runs.map(withoutStepRows), table.failures[0], this.#facts);
    return reliances.filter((reliance) => !reliance.isMinor && isRequired(reliance));
  }

  /** Begins its search for placements, and says whether that has failed the scenario. */
  async failsInNewCluster(): Promise<boolean> {
    return (await this.#begunSearch()).hasFailed;
  }

  /** Finishes that search. Call it once. Throws `ChallengeStopped` if it is interrupted. */
  async challengeOnPlacements(skipsHistories: boolean): Promise<Challenge> {
    const finish = async () => (await this.#begunSearch()).finish(skipsHistories);
    const challenge = await challengePlacements(this.files, this.version, this.options, finish);
    if (challenge === undefined) throw new ChallengeStopped();
    return challenge;
  }

  /** Searches the placements for misses under these failures. A scenario without failures is searched under all its steps. */
  risksUnder(failures: readonly FailureModel[]): Promise<readonly Risk[]> {
    const hasOnlySteps = this.version.compiled.model.failures.length === 0;
    const isWanted = (failure: FailureModel): boolean =>
      hasOnlySteps || failures.some(({ name }) => name === failure.name);
    return findRisks(this.files, this.version, { ...this.options, isWanted });
  }

  /** Simulates the witness of a risk. Returns undefined if it places pods that only the reading of another doubt has. */
  async repeatWitness(
    { witness: { fields } }: Risk,
    failure: FailureModel,
  ): Promise<VersionResults | undefined> {
    if (unlessInvalid(() => compileWith(this.files, fields)) === undefined) return undefined;
    const failureToInject = fields.failures ? undefined : failure;
    return this.#trialsOf(failure).witnessed(this.files, fields, failureToInject);
  }

  /**
   * Returns what `seatrial run` needs, besides the fields of the doubts, to repeat the own runs of a failure. That is nothing
   * if the file lists the failure and the command has not selected it.
   */
  witnessOf(
    failure: FailureModel,
    { objective }: Pick<SubjectMiss, "objective">,
  ): Omit<Risk["witness"], "file"> {
    const { compiled, objectives } = this.version;
    const { model } = compiled;
    // The file does not list a standard failure. The witness states it as its only failure, if a scope can express it.
    const isStandard =
      failure.isAdded ?? model.onlyFailure?.isStandard ?? this.files.options.eachFailure === true;
    const scope = isStandard ? standardScope(failure, model) : undefined;
    if (scope === undefined) {
      const needsFailureFlag = isStandard || model.onlyFailure !== undefined;
      return { fields: {}, ...(needsFailureFlag && { failure: failure.name }) };
    }
    const atUs = present(firstFailureUs(failure, model), "a standard failure has a time");
    const duration = statedDuration(failure);
    const repair = duration?.kind === "constant" && { for: formatDuration(duration.value) };
    return {
      fields: {
        replications: this.#trialsOf(failure).baselines.rounds,
        horizon: formatDuration(model.horizonUs),
        failures: [{ kind: failure.kind, scope, at: formatDuration(atUs), ...repair }],
        objectives: writtenObjectives(this.files, objectives, objective ? [{ objective }] : []),
      },
    };
  }

  #begunSearch(): Promise<BegunSearch> {
    this.#search ??= beginSearch(this.files, this.version, this.options, trialUseFor(this.options.purpose));
    return this.#search;
  }

  #hasFixedTime(failure: FailureModel): boolean {
    const { model } = this.version.compiled;
    return model.failures.length === 0 || firstFailureUs(failure, model) !== undefined;
  }

  #trialsOf(failure: FailureModel): FailureTrials {
    const timing = this.#hasFixedTime(failure) ? "fixed" : "random";
    const options = timing === "fixed" ? this.options : { ...this.options, roundsMax: RANDOM_ROUNDS_MAX };
    // The time only selects the pods that a trial reports. Nothing here reads them, so 0 serves for every failure.
    return this.#trialsByTiming.getOrInsertComputed(
      timing,
      () => new FailureTrials(this.version, 0, options),
    );
  }
}

/**
 * Returns the fields in which the scenario differs under the worse readings. Each doubt sees the changes of those before it,
 * so that two which add a call both keep theirs.
 */
export function changesBy(doubts: readonly Doubt[], scenario: Scenario): ScenarioFields {
  let changes: ScenarioFields = {};
  for (const doubt of doubts) {
    const { spec } = withFields(scenario, changes);
    changes = joinedFields(changes, doubt.fields(spec));
  }
  return changes;
}

/** The fields of `second` win. Those of `workload` are replaced one by one, and the others as a whole. */
export function joinedFields(first: ScenarioFields, second: ScenarioFields): ScenarioFields {
  const joined = { ...first, ...second };
  if (first.workload === undefined && second.workload === undefined) return joined;
  return { ...joined, workload: { ...first.workload, ...second.workload } };
}

function deniedCallCount({ discovery }: Model): number {
  return discovery?.denied.length ?? 0;
}

function unlessInvalid(compile: () => Version): Version | undefined {
  try {
    return compile();
  } catch (error) {
    if (error instanceof BadInput) return undefined;
    throw error;
  }
}
