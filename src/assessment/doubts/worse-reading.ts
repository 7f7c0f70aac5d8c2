/** The scenario with the worse readings of some doubts. It is an ordinary scenario, with the same failures and objectives. */

import { present } from "../../base/assert.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { withoutStepRows } from "../../base/metrics/replication.js";
import { formatDuration } from "../../base/units/time.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import { compileWith, type Version, withFields } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { type TrialFacts, trialFactsOf } from "../../outages/trial-facts.js";
import { withDerivedScenario } from "../../scenario/scenario.js";
import type { Scenario, ScenarioFields } from "../../scenario/schema/scenario.js";
import { standardScope } from "../challenge/failure-families.js";
import { firstFailureUs, turnCountOf } from "../challenge/failure-runs.js";
import { type ChallengeOptions, findRisks } from "../challenge/placements.js";
import type { Risk, SubjectMiss } from "../challenge/risks.js";
import { FailureTrials } from "../challenge/trials.js";
import { writtenObjectives } from "../challenge/witness.js";
import type { VersionResults } from "../fixes/effects.js";
import { isAbout } from "../judgement/judge.js";
import { type Reliance, reliancesIn } from "../simplifications/table.js";
import { type Doubt, doubtsAbout } from "./table.js";

/** Failures with random times have no search for placements, so more of their runs are repeated. */
const RANDOM_ROUNDS_MAX = 20;

export class WorseReading {
  readonly files: OpenedScenario;
  readonly version: Version;
  /** The options of every search on it. They share its own runs. */
  readonly options: ChallengeOptions;
  readonly #trials = new Map<boolean, FailureTrials>();
  #facts: TrialFacts | undefined;

  constructor(files: OpenedScenario, version: Version, options: ChallengeOptions) {
    const runs = new Map<number, CompactRun>();
    this.files = files;
    this.version = version;
    this.options = {
      ...options,
      known: (replication) => options.known?.(replication) ?? runs.get(replication),
      onOwnRun: (replication, run) => runs.set(replication, run),
    };
  }

  /** Returns undefined if the scenario contradicts one of the readings, as a NetworkPolicy can contradict a call. */
  with(doubts: readonly Doubt[]): WorseReading | undefined {
    const { parsed } = this.files;
    const { compiled, objectives } = this.version;
    const scenario = withFields(parsed.scenario, changesBy(doubts, parsed.scenario));
    const files = { ...this.files, parsed: withDerivedScenario(parsed, scenario) };
    const { failures, onlyFailure, earlyEnd, horizonUs, discovery } = compiled.model;
    const model = unlessInvalid(() => compileWith(files, {}, horizonUs))?.compiled.model;
    if (model === undefined || (model.discovery?.denied.length ?? 0) > (discovery?.denied.length ?? 0))
      return undefined;
    const { known: _, onTrial: __, ...options } = this.options;
    const version = {
      objectives,
      compiled: { ...compiled, model: { ...model, failures, onlyFailure, earlyEnd } },
    };
    return new WorseReading(files, version, options);
  }

  doubts(): Doubt[] {
    return doubtsAbout(this.files.parsed.scenario.spec, this.version.compiled.model);
  }

  /** Returns the results of the first runs of a failure. */
  async ownResults(turn: FailureModel): Promise<readonly VersionResults[]> {
    return (await this.#trialsOf(turn).baselines.of(turn)).results;
  }

  /** Whether those runs, with the search for placements, stand for all that the scenario has. */
  standsForAll(turn: FailureModel): boolean {
    const { model, replications } = this.version.compiled;
    return this.#hasFixedTime(turn) || RANDOM_ROUNDS_MAX * turnCountOf(model) >= replications;
  }

  /** Returns the simplifications on which the run relied to meet something that is required. */
  reliancesIn({ runs, table, verdicts }: VersionResults): Reliance[] {
    const { model } = this.version.compiled;
    this.#facts ??= trialFactsOf(model);
    return reliancesIn(runs.map(withoutStepRows), table.failures[0], this.#facts).filter(
      ({ isMinor, metrics, subjects }) =>
        !isMinor &&
        (model.requirements !== undefined ||
          this.version.objectives.some(
            (one) =>
              isAbout(one, metrics, subjects) &&
              (!one.under || verdicts.some(({ objective }) => objective === one)),
          )),
    );
  }

  /** Searches the placements for misses under these failures. */
  async risks(turns: readonly FailureModel[]): Promise<readonly Risk[]> {
    const isWanted = (one: FailureModel): boolean =>
      this.version.compiled.model.failures.length === 0 || turns.some(({ name }) => name === one.name);
    return findRisks(this.files, this.version, { ...this.options, isWanted });
  }

  /** Repeats the witness of a risk. Returns undefined if that places pods which this reading lacks. */
  async witnessed({ witness: { fields } }: Risk, turn: FailureModel): Promise<VersionResults | undefined> {
    if (unlessInvalid(() => compileWith(this.files, fields)) === undefined) return undefined;
    return this.#trialsOf(turn).witnessed(this.files, fields, fields.failures ? undefined : turn);
  }

  /** Returns how `seatrial run` repeats the own runs of a failure. The file has it, unless it is one of `--each-failure`. */
  witnessOf(turn: FailureModel, { objective }: SubjectMiss): Omit<Risk["witness"], "file"> {
    const { model } = this.version.compiled;
    const { files } = this;
    const isStandard = model.onlyFailure?.isStandard ?? files.options.eachFailure === true;
    const scope = isStandard ? standardScope(turn, model) : undefined;
    if (scope === undefined)
      return { fields: {}, ...((isStandard || model.onlyFailure) && { failure: turn.name }) };
    const at = formatDuration(present(firstFailureUs(turn, model), "a standard failure has a time"));
    return {
      fields: {
        replications: this.#trialsOf(turn).baselines.rounds,
        horizon: formatDuration(model.horizonUs),
        failures: [{ kind: turn.kind, scope, at }],
        objectives: writtenObjectives(files, this.version.objectives, objective ? [{ objective }] : []),
      },
    };
  }

  #hasFixedTime(turn: FailureModel): boolean {
    const { model } = this.version.compiled;
    return model.failures.length === 0 || firstFailureUs(turn, model) !== undefined;
  }

  /** Only the own runs of these trials are read, which need no time. */
  #trialsOf(turn: FailureModel): FailureTrials {
    const isFixed = this.#hasFixedTime(turn);
    const options = { ...this.options, ...(!isFixed && { roundsMax: RANDOM_ROUNDS_MAX }) };
    const trials = this.#trials.get(isFixed) ?? new FailureTrials(this.version, 0, options);
    this.#trials.set(isFixed, trials);
    return trials;
  }
}

/** Returns the fields in which the scenario differs under the worse readings. */
export function changesBy(doubts: readonly Doubt[], scenario: Scenario): ScenarioFields {
  return doubts.reduce<ScenarioFields>(
    (fields, doubt) => joinedFields(fields, doubt.fields(withFields(scenario, fields).spec)),
    {},
  );
}

export function joinedFields(first: ScenarioFields, second: ScenarioFields): ScenarioFields {
  const workload = (first.workload ?? second.workload) && {
    workload: { ...first.workload, ...second.workload },
  };
  return { ...first, ...second, ...workload };
}

function unlessInvalid(compile: () => Version): Version | undefined {
  try {
    return compile();
  } catch (error) {
    if (error instanceof BadInput) return undefined;
    throw error;
  }
}
