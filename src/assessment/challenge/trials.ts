/**
 * Simulates one failure on one placement, and says which objectives it misses that the scenario's own runs meet.
 *
 * A trial is an ordinary scenario. It has the user's files with the placement as `spec.workload.placement` (witness.ts), and
 * one run of one of their failures. Its misses are compared with those of the own runs (baselines.ts).
 *
 * Most trials show nothing new, so each is first made as briefly as its objectives allow (trial-length.ts), and without the
 * response times. Only one that misses, or that may be shown as the worst run, is then made in full.
 */

import type { CompactRun } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { compileWith, type Version } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import type { RunnerOptions } from "../../experiments/runner/runner.ts";
import type { SampledPlacement } from "../../placement/sampling/samples.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { ChallengeDepth, Purpose } from "../depth.ts";
import type { VersionResults } from "../version-results.ts";
import { OwnRunBaselines } from "./baselines.ts";
import { isFatal } from "./exposures.ts";
import type { AimedFailure } from "./failure-families.ts";
import { internalMissesIn } from "./internal-misses.ts";
import { missesIn } from "./misses.ts";
import { PlacedVersions } from "./placed-versions.ts";
import type { SubjectMiss } from "./risks.ts";
import type { PlacementTrial, SuspectPlacement } from "./search.ts";
import type { SearchProgress } from "./search-progress.ts";
import { restTimesOf } from "./trial-length.ts";
import {
  resultsOfRun,
  type SimulatedTrial,
  TrialSimulator,
  type TrialUse,
  withOnlyTurn,
} from "./trial-simulator.ts";
import { isWorseThanOwnRuns } from "./worse-runs.ts";

export interface TrialOptions extends RunnerOptions {
  readonly depth: ChallengeDepth;
  readonly purpose: Purpose;
  /** Returns a run of the scenario itself, if it has been simulated. That saves time, and changes no result. */
  readonly known?: (replication: number) => CompactRun | undefined;
  /** Takes no shortcut: it makes every run in full and finds every shortage, even if nothing reads it. Tests compare the two. */
  readonly unoptimised?: boolean;
  /** Set if the long outage of an internal Service is no miss (internal-misses.ts). */
  readonly isOnlyForObjectives?: boolean;
  /** What is read of the own runs, if that is more than a search for placements reads. */
  readonly ownRunUse?: TrialUse;
  /** Records the runs that can be shown, so that a report can replay the one that decides. */
  readonly recordsShownRuns?: boolean;
  /** The most own runs of each failure that the baselines take into account. */
  readonly roundsMax?: number;
  /** Called for each run of the scenario itself. */
  readonly onOwnRun?: (replication: number, run: CompactRun) => void;
  /** Called for each run on a chosen placement. */
  readonly onTrial?: (turn: FailureModel, results: VersionResults) => void;
  readonly progress?: SearchProgress | undefined;
}

export interface TrialResult extends SimulatedTrial {
  readonly results: VersionResults;
  /** The misses that the scenario's own runs do not have. */
  readonly misses: readonly SubjectMiss[];
}

/** The trials of the failures that begin at one time. */
export class FailureTrials {
  /** The number of trials and witnesses so far. It leaves out the own runs, which one process has and another simulates. */
  simulations = 0;
  readonly original: Version;
  readonly atUs: Micros;
  readonly pool: PoolOptions;
  readonly baselines: OwnRunBaselines;
  readonly #simulator: TrialSimulator;
  readonly #options: TrialOptions;
  readonly #use: TrialUse;
  readonly #placedVersions: PlacedVersions;

  /** `original` has one policy. `use` says what the caller reads of the trials on a new cluster. */
  constructor(original: Version, atUs: Micros, options: TrialOptions, use = trialUseFor(options.purpose)) {
    this.original = original;
    this.atUs = atUs;
    this.pool = options;
    this.#simulator = new TrialSimulator(original, atUs, options);
    this.#options = options;
    this.#use = use;
    this.#placedVersions = new PlacedVersions(
      original.compiled.model.horizonUs,
      options.unoptimised === true,
    );
    // A trial that can be shown is compared with the own runs, also in whether its recovery took a manual action.
    this.baselines = new OwnRunBaselines(
      original,
      this.#simulator,
      options,
      options.ownRunUse ?? (use === "misses" ? "misses" : "recovery"),
    );
  }

  async run(files: OpenedScenario, { failure, placement, suspects }: SuspectPlacement): Promise<TrialResult> {
    const version = this.#versionWith(files, failure, placement);
    // A run after a history is never shown, so only its misses are read.
    const use = placement.history === "new" ? this.#use : "misses";
    this.simulations++;
    // A fatal placement of a new cluster usually misses, and would be made twice.
    const isMadeInFull = this.#options.unoptimised || (use === "everything" && suspects.some(isFatal));
    const brief = isMadeInFull ? undefined : await this.#briefTrial(version, failure.turn, use);
    const trial = brief ?? (await this.#trial(version, failure.turn, use));
    this.#options.onTrial?.(failure.turn, trial.results);
    return trial;
  }

  /** Whether `seatrial run` repeats the kind of the trial's misses with these fields. */
  async fails(
    files: OpenedScenario,
    fields: ScenarioFields,
    { failure: { turn, scope }, misses }: Pick<PlacementTrial, "failure" | "misses">,
  ): Promise<boolean> {
    const results = await this.witnessed(files, fields, scope === undefined ? turn : undefined);
    const isInternal = misses.some(({ harm }) => harm?.isInternal);
    return (isInternal ? internalMissesIn : missesIn)(results, turn.name).length > 0;
  }

  /** Simulates a witness. `turn` is the failure to inject, unless the fields state one. */
  async witnessed(
    files: OpenedScenario,
    fields: ScenarioFields,
    turn?: FailureModel,
  ): Promise<VersionResults> {
    const witness = compileWith(files, fields);
    const version = turn ? withOnlyTurn(witness, turn, this.original.compiled.model) : witness;
    this.simulations++;
    const { run } = await this.#simulator.simulate(version.compiled, "misses");
    return resultsOfRun(version, run);
  }

  /** Returns undefined if the trial has to be made again, because what it has left out may be read. */
  async #briefTrial(version: Version, turn: FailureModel, use: TrialUse): Promise<TrialResult | undefined> {
    const { compiled } = version;
    const options = { ...compiled.options, endsAtRest: restTimesOf(version) };
    const canBeShown = use === "everything";
    const brief = { ...version, compiled: { ...compiled, options } };
    const trial = await this.#trial(brief, turn, canBeShown ? "comparison" : use);
    const showsMore = compiled.model.load !== undefined || this.#options.recordsShownRuns === true;
    const isWhole = !trial.run.facts.hasEndedAtRest && !(canBeShown && showsMore);
    if (isWhole) return trial;
    const isRead = canBeShown
      ? await isWorseThanOwnRuns(trial, turn, this.baselines)
      : trial.misses.length > 0;
    return isRead ? undefined : trial;
  }

  async #trial(version: Version, turn: FailureModel, use: TrialUse): Promise<TrialResult> {
    const { run, pods } = await this.#simulator.simulate(version.compiled, use);
    const results = resultsOfRun(version, run);
    return { run, pods, results, misses: await this.baselines.newMisses(turn, results) };
  }

  /** The trial keeps the original's objectives, horizon and early end, so that its results are comparable. */
  #versionWith(files: OpenedScenario, { turn, targets }: AimedFailure, placement: SampledPlacement): Version {
    const { model } = this.original.compiled;
    const { compiled } = this.#placedVersions.with(files, placement);
    const placed = {
      objectives: this.original.objectives,
      compiled: { ...compiled, model: { ...compiled.model, earlyEnd: model.earlyEnd } },
    };
    // The targets that were selected for the placements of the own runs would replace the new ones.
    const { targetByRound: _targetByRound, ...failure } = turn;
    return withOnlyTurn(placed, { ...failure, targets }, model);
  }
}

/** A run on a new cluster can be shown like one of the scenario's own, except in a plan, which reads only the risks. */
export function trialUseFor(purpose: Purpose): TrialUse {
  return purpose === "plan" ? "misses" : "everything";
}
