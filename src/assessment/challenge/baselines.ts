/**
 * Says what the scenario's own runs leave for a challenge to refute.
 *
 * A miss on a chosen placement is news only if the own runs meet that objective. The baseline of a failure is therefore what
 * its first own runs require and miss. It takes only the first three, because a shard may lack them and must then simulate
 * them, and the challenge has to be the same in every process.
 *
 * For example, two runs of a failure recover in 10 and 90 seconds. A bound of 60 seconds on every run is missed already, so no
 * placement is tried for it. The same bound on the mean is still open, because not every run has exceeded it.
 */

import { range } from "d3-array";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { turnCountOf, turnsOf } from "../../cluster/horizon/failure-turns.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { REQUIREMENTS } from "../../outages/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { isMissed } from "../judgement/judge.ts";
import type { VersionResults } from "../version-results.ts";
import { internalMissesIn } from "./internal-misses.ts";
import { isOnEveryRun, missesIn } from "./misses.ts";
import type { SubjectMiss } from "./risks.ts";
import { resultsOfRun, type TrialSimulator, type TrialUse, withOnlyTurn } from "./trial-simulator.ts";
import type { TrialOptions } from "./trials.ts";

export interface OwnRunBaseline {
  /** One for each round. */
  readonly results: readonly VersionResults[];
  /** Whether anything is required under the failure, or another failure has missed an objective. Only a miss can then change the answer. */
  readonly isBounded: boolean;
  /** Whether something that is required is still met. */
  readonly isOpen: boolean;
}

/** An objective, or undefined for `spec.requirements`. */
export type ObjectiveOrRequirements = Objective | undefined;

/** What is required of one subject. */
type RequiredBound = Pick<SubjectMiss, "of" | "objective">;

interface EvaluatedOwnRuns {
  readonly results: readonly VersionResults[];
  readonly bounds: readonly RequiredBound[];
  readonly missedKeys: ReadonlySet<string>;
}

/** The own runs of each failure that the challenge reads, and repeats in another state. */
export const ROUNDS_MAX = 3;

export class OwnRunBaselines {
  /** The number of own runs of each failure that count. */
  readonly rounds: number;
  readonly #original: Version;
  readonly #simulator: TrialSimulator;
  readonly #options: TrialOptions;
  readonly #use: TrialUse;
  readonly #evaluated = new Map<FailureModel, Promise<EvaluatedOwnRuns>>();
  #excluded: readonly ObjectiveOrRequirements[] = [];

  /** `use` applies to the own runs that have to be simulated. */
  constructor(original: Version, simulator: TrialSimulator, options: TrialOptions, use: TrialUse) {
    const { model, replications } = original.compiled;
    this.rounds = Math.min(options.roundsMax ?? ROUNDS_MAX, Math.ceil(replications / turnCountOf(model)));
    this.#original = original;
    this.#simulator = simulator;
    this.#options = options;
    this.#use = use;
  }

  async of(turn: FailureModel): Promise<OwnRunBaseline> {
    const ownRuns = await this.#ownRunsOf(turn);
    return {
      results: ownRuns.results,
      isBounded: ownRuns.bounds.length > 0 || this.#excluded.length > 0,
      isOpen: ownRuns.bounds.some((bound) => this.#isOpen(bound, ownRuns)),
    };
  }

  /** Returns the baseline only if that takes no further simulation. */
  async ifKnown(turn: FailureModel): Promise<OwnRunBaseline | undefined> {
    const isKnown = this.#evaluated.has(turn) || this.#knownRuns(turn).every((run) => run !== undefined);
    return isKnown ? this.of(turn) : undefined;
  }

  /** Returns the misses of a trial that the own runs do not have. */
  async newMisses(turn: FailureModel, results: VersionResults): Promise<SubjectMiss[]> {
    const ownRuns = await this.#ownRunsOf(turn);
    const misses = missesIn(results, turn.name).filter((miss) => this.#isOpen(miss, ownRuns));
    return misses.length > 0 ? misses : this.#newInternalMisses(turn, results);
  }

  /** Returns what the first own runs of a failure show to be missed, whatever the further runs are. */
  async certainMisses(turn: FailureModel): Promise<ObjectiveOrRequirements[]> {
    const { model, replications } = this.#original.compiled;
    const { results, missedKeys } = await this.#ownRunsOf(turn);
    const hasAllRuns = this.rounds * turnCountOf(model) >= replications;
    const isDecided = (bound: RequiredBound): boolean =>
      isOnEveryRun(bound.objective) || (hasAllRuns && missedKeys.has(this.#keyOf(bound)));
    return results.flatMap(({ verdicts, unmet = [] }) => {
      const objectives = verdicts
        .filter((verdict) => isMissed(verdict) && verdict.runs > 0 && isDecided(verdict))
        .map(({ objective }) => objective);
      return unmet.length > 0 ? [...objectives, undefined] : objectives;
    });
  }

  /** From now on, these count as missed for every subject and failure, so that nothing is searched for them. */
  exclude(missed: readonly ObjectiveOrRequirements[]): void {
    this.#excluded = missed;
  }

  /** Such a miss can only warn, so it adds nothing to a FAIL, or to the same outage in an own run of any failure. */
  async #newInternalMisses(turn: FailureModel, results: VersionResults): Promise<SubjectMiss[]> {
    const { purpose, isOnlyForObjectives } = this.#options;
    if (purpose === "plan" || isOnlyForObjectives || this.#excluded.length > 0) return [];
    const misses = internalMissesIn(results, turn.name);
    if (misses.length === 0) return [];
    const harmed = new Set<string>();
    for (const other of new Set([turn, ...turnsOf(this.#original.compiled.model)]))
      for (const ownRun of (await this.#ownRunsOf(other)).results)
        for (const { of } of internalMissesIn(ownRun, other.name)) harmed.add(of);
    return misses.filter(({ of }) => !harmed.has(of));
  }

  #isOpen(bound: RequiredBound, { missedKeys }: EvaluatedOwnRuns): boolean {
    return !this.#excluded.includes(bound.objective) && !missedKeys.has(this.#keyOf(bound));
  }

  /** The promise is kept, so that searches which ask at the same time share the simulations. */
  #ownRunsOf(turn: FailureModel): Promise<EvaluatedOwnRuns> {
    return this.#evaluated.getOrInsertComputed(turn, () => this.#evaluate(turn));
  }

  async #evaluate(turn: FailureModel): Promise<EvaluatedOwnRuns> {
    const version = withOnlyTurn(this.#original, turn);
    const runs = await concurrently(
      this.#knownRuns(turn).entries(),
      this.#options,
      async ([round, known]) =>
        known ?? (await this.#simulator.simulate(version.compiled, this.#use, round)).run,
    );
    for (const [round, run] of runs.entries())
      this.#options.onOwnRun?.(this.#replicationOf(turn, round), run);
    const results = runs.map((run) => resultsOfRun(version, run));
    const missedKeys = new Set(areOwnRunsJudged(this.#options) ? this.#missedKeysIn(results, turn) : []);
    return { results, bounds: boundsIn(results), missedKeys };
  }

  /** A single run does not decide an objective on the mean, or on a fraction of the runs. Each run must then have missed it. */
  #missedKeysIn(results: readonly VersionResults[], turn: FailureModel): string[] {
    const misses = results.flatMap((resultsOfRound) => missesIn(resultsOfRound, turn.name));
    return [...Map.groupBy(misses, (miss) => this.#keyOf(miss))]
      .filter(([, ofBound]) => isOnEveryRun(ofBound[0]?.objective) || ofBound.length === results.length)
      .map(([key]) => key);
  }

  /** Returns the own run of each round, where this process has it. */
  #knownRuns(turn: FailureModel): (CompactRun | undefined)[] {
    return range(this.rounds).map((round) => this.#options.known?.(this.#replicationOf(turn, round)));
  }

  /** A turn that the model does not list, as in a scenario without failures, has the first run of each round. */
  #replicationOf(turn: FailureModel, round: number): number {
    const { model } = this.#original.compiled;
    return round * turnCountOf(model) + Math.max(0, turnsOf(model).indexOf(turn));
  }

  #keyOf({ of, objective }: RequiredBound): string {
    return `${objective ? this.#original.objectives.indexOf(objective) : -1} ${of}`;
  }
}

/**
 * Whether the caller judges the scenario's own runs, so that the challenge may leave out their placements and their misses. At
 * the depth `placements`, a plan screens node counts that it has not simulated.
 */
export function areOwnRunsJudged({ depth, purpose }: TrialOptions): boolean {
  return purpose !== "plan" || depth !== "placements";
}

function boundsIn(results: readonly VersionResults[]): RequiredBound[] {
  const ofObjectives = results.flatMap(({ verdicts }) => verdicts.filter(({ untested }) => !untested));
  const hasRequirements = results.some(({ table }) => table.failures[0]?.bounded.includes(REQUIREMENTS));
  return hasRequirements ? [...ofObjectives, { of: "cluster" }] : ofObjectives;
}
