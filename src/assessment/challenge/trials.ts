/** Simulates one failure on one placement, and says which objectives it misses that the scenario's own runs meet. */

import { range } from "d3-array";
import { present } from "../../base/assert.js";
import type { CompactRun, PodRow } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { RunOptions, ScenarioModel } from "../../cluster/model/model.js";
import { compileWith, type Version } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import type { PoolOptions } from "../../experiments/runner/pool.js";
import { type RunnerOptions, type RunProgress, runPlan } from "../../experiments/runner/runner.js";
import { heldRun } from "../../experiments/runner/runs.js";
import { REQUIREMENTS } from "../../outages/types.js";
import type { SampledPlacement } from "../../placement/sampling/samples.js";
import { isOnLatency, type Objective } from "../../scenario/objectives.js";
import { fullReference } from "../../scenario/scalars.js";
import type { ScenarioFields } from "../../scenario/schema/scenario.js";
import type { ChallengeDepth, Purpose } from "../depth.js";
import type { VersionResults } from "../fixes/effects.js";
import { isMissed } from "../judgement/judge.js";
import { versionResults } from "../version-results.js";
import { resultOfTrial } from "./errors.js";
import type { AimedFailure } from "./failure-families.js";
import { failuresWith, turnCountOf, turnsOf } from "./failure-runs.js";
import { isOnEveryRun, missesIn } from "./misses.js";
import type { SubjectMiss } from "./risks.js";

export interface TrialOptions extends RunnerOptions {
  readonly depth: ChallengeDepth;
  readonly purpose: Purpose;
  /** Returns a run of the scenario itself, if it has been simulated. That saves time, and changes no result. */
  readonly known?: (replication: number) => CompactRun | undefined;
  /** Makes every paired run and finds every shortage, even if nothing reads it. Tests compare the two. */
  readonly unoptimised?: boolean;
  /** The runs of each failure that count as the scenario's own. */
  readonly roundsMax?: number;
  /** Called for each run of the scenario itself. */
  readonly onOwnRun?: (replication: number, run: CompactRun) => void;
  /** Called for each run on a chosen placement. */
  readonly onTrial?: (files: OpenedScenario, failure: FailureModel, results: VersionResults) => void;
  /** The total grows as the search goes on. */
  readonly onProgress?: (progress: RunProgress) => void;
}

/**
 * What is read of a run decides which paired runs and measurements it needs. It always gets the runs that blame its outages on failures,
 * because they decide its RTOs.
 */
const NEEDED = {
  /** Its metrics, its causes, and whether its Services recover, but not its doubts, such as that about an overload. */
  misses: { controlRun: false, runbookCredit: false, responseTimes: false },
  /** Also whether an operator was needed, and which steps helped. */
  recovery: { controlRun: false, runbookCredit: true, responseTimes: false },
  /** Also whether the failure caused its bad states. */
  everything: { controlRun: true, runbookCredit: true, responseTimes: true },
} as const satisfies Record<string, RunOptions>;

export type TrialUse = keyof typeof NEEDED;

/** A run on a new cluster can be shown like one of the scenario's own, except in a plan, which reads only the risks. */
export function trialUseFor(purpose: Purpose): TrialUse {
  return purpose === "plan" ? "misses" : "everything";
}

/**
 * Whether the caller judges the scenario's own runs, so that the challenge may leave out their placements and their misses. At
 * the lowest depth, a plan screens node counts that it has not simulated.
 */
export function areOwnRunsJudged({ depth, purpose }: TrialOptions): boolean {
  return purpose !== "plan" || depth !== "placements";
}

export interface TrialResult {
  /** What was simulated. */
  readonly version: Version;
  readonly run: CompactRun;
  readonly results: VersionResults;
  /** The misses that the scenario's own runs do not have. */
  readonly misses: readonly SubjectMiss[];
  /** The pods that had a node when the failure began. */
  readonly pods: readonly PodRow[];
}

/** What is required of one subject. Without `objective`, it is `spec.requirements`. */
type RequiredBound = Omit<SubjectMiss, "failure">;

/** The scenario's own runs of one failure. */
interface OwnRuns {
  readonly results: readonly VersionResults[];
  readonly bounds: readonly RequiredBound[];
  readonly missed: ReadonlySet<string>;
}

export interface OwnRunBaseline extends Pick<OwnRuns, "results"> {
  /** Whether a placement can change the answer only by a miss, and whether something that is required is still met. */
  readonly isBounded: boolean;
  readonly isOpen: boolean;
}

/** The runs that the search takes into account. A shard has to repeat them. */
const ROUNDS_MAX = 3;

export class FailureTrials {
  simulations = 0;
  readonly original: Version;
  readonly atUs: Micros;
  readonly rounds: number;
  readonly isUnoptimised: boolean;
  readonly pool: PoolOptions;
  readonly #options: TrialOptions;
  readonly #useOfOwnRuns: TrialUse;
  readonly #progress = { finished: 0, total: 0, resumed: 0 };
  readonly #baselines = new Map<FailureModel, Promise<OwnRuns>>();
  #settled: readonly RequiredBound["objective"][] = [];

  /** `original` has one policy. The trials are for the runs whose first failure begins at `atUs`. */
  constructor(original: Version, atUs: Micros, options: TrialOptions, use = trialUseFor(options.purpose)) {
    const { model, replications } = original.compiled;
    this.original = original;
    this.atUs = atUs;
    this.rounds = Math.min(options.roundsMax ?? ROUNDS_MAX, Math.ceil(replications / turnCountOf(model)));
    this.isUnoptimised = options.unoptimised === true;
    this.pool = options;
    this.#options = options;
    this.#useOfOwnRuns = use === "misses" ? "misses" : "recovery";
  }

  async baseline(failure: FailureModel): Promise<OwnRunBaseline> {
    const own = await this.#ownRuns(failure);
    return {
      results: own.results,
      isBounded: own.bounds.length > 0 || this.#settled.length > 0,
      isOpen: own.bounds.some((one) => this.#isOpen(one, own)),
    };
  }

  /** Returns what the own runs of a failure show to be missed, whatever the further runs are. */
  async certainMisses(failure: FailureModel): Promise<RequiredBound["objective"][]> {
    const { model, replications } = this.original.compiled;
    const { results, missed } = await this.#ownRuns(failure);
    const hasAllRuns = this.rounds * turnCountOf(model) >= replications;
    return results.flatMap(({ verdicts, unmet = [] }) => [
      ...verdicts.flatMap((one) => {
        const isDecided =
          isOnEveryRun(one.objective) || (hasAllRuns && missed.has(keyOf(one, this.original.objectives)));
        return isMissed(one) && one.runs > 0 && isDecided ? one.objective : [];
      }),
      ...unmet.slice(0, 1).map(() => undefined),
    ]);
  }

  /** From now on, these objectives count as missed for every subject and failure. */
  settle(missed: readonly RequiredBound["objective"][]): void {
    this.#settled = missed;
  }

  #isOpen(bound: RequiredBound, { missed }: OwnRuns): boolean {
    return !this.#settled.includes(bound.objective) && !missed.has(keyOf(bound, this.original.objectives));
  }

  #ownRuns(failure: FailureModel): Promise<OwnRuns> {
    const own = this.#baselines.get(failure) ?? this.#judgeOwnRuns(failure);
    this.#baselines.set(failure, own);
    return own;
  }

  async #judgeOwnRuns(failure: FailureModel): Promise<OwnRuns> {
    const { objectives } = this.original;
    const version = withFailure(this.original, failure);
    const use = this.#useOfOwnRuns;
    const byRound = await concurrently(
      this.#knownRuns(failure).entries(),
      this.pool,
      async ([round, known]) =>
        known ? [known] : (await this.#simulate([version.compiled], use, round)).map(({ run }) => run),
    );
    const runs = byRound.flat();
    for (const [round, run] of runs.entries()) this.#options.onOwnRun?.(this.#numberOf(failure, round), run);
    const results = runs.map((run) => resultsOf(version, run));
    const misses = groupedBy(
      areOwnRunsJudged(this.#options) ? results.flatMap((one) => missesIn(one, failure.name)) : [],
      (one) => keyOf(one, objectives),
    );
    // A single run does not decide an objective on the mean, or on a fraction of the runs.
    const missed = new Set(
      [...misses].flatMap(([key, own]) =>
        isOnEveryRun(own[0]?.objective) || own.length === runs.length ? key : [],
      ),
    );
    const bounds = [
      ...results.flatMap(({ verdicts }) => verdicts.filter(({ untested }) => !untested)),
      ...(results.some(({ table }) => table.failures[0]?.bounded.includes(REQUIREMENTS))
        ? [{ of: "cluster" }]
        : []),
    ];
    return { results, bounds, missed };
  }

  /** Returns the baseline only if it takes no simulation. */
  async knownBaseline(failure: FailureModel): Promise<OwnRunBaseline | undefined> {
    const isKnown = this.#baselines.has(failure) || this.#knownRuns(failure).every(Boolean);
    return isKnown ? this.baseline(failure) : undefined;
  }

  /** `files` can differ from the original by a fix. Without a placement, the scheduler chooses it. */
  async run(
    files: OpenedScenario,
    trials: readonly { readonly failure: AimedFailure; readonly placement?: SampledPlacement }[],
    use: TrialUse = "misses",
  ): Promise<TrialResult[]> {
    const { model } = this.original.compiled;
    const { horizonUs, earlyEnd } = model;
    const versions = trials.map(({ failure: { own, targets }, placement }) => {
      const { compiled } = compileWith(files, placement ? placementFields(files, placement) : {}, horizonUs);
      const { targetByRound: _, ...failure } = own;
      return withFailure(
        { ...this.original, compiled: { ...compiled, model: { ...compiled.model, earlyEnd } } },
        { ...failure, targets },
        model,
      );
    });
    this.simulations += versions.length;
    const found: TrialResult[] = [];
    for (const [index, { run, pods }] of (
      await this.#simulate(
        versions.map(({ compiled }) => compiled),
        use,
      )
    ).entries()) {
      const { own } = present(trials[index], "a run has a trial").failure;
      const ownRuns = await this.#ownRuns(own);
      const version = present(versions[index], "a run has a version");
      const results = resultsOf(version, run);
      this.#options.onTrial?.(files, own, results);
      found.push({
        version,
        run,
        pods,
        results,
        misses: missesIn(results, own.name).filter((one) => this.#isOpen(one, ownRuns)),
      });
    }
    return found;
  }

  /** Whether `seatrial run` misses an objective with these fields. */
  async fails(files: OpenedScenario, fields: ScenarioFields, { own, scope }: AimedFailure): Promise<boolean> {
    const results = await this.witnessed(files, fields, scope === undefined ? own : undefined);
    return missesIn(results, "").length > 0;
  }

  /** Simulates a witness. `own` is the failure to inject, unless the fields have their own. */
  async witnessed(
    files: OpenedScenario,
    fields: ScenarioFields,
    own?: FailureModel,
  ): Promise<VersionResults> {
    const whole = compileWith(files, fields);
    const version = own ? withFailure(whole, own, this.original.compiled.model) : whole;
    this.simulations++;
    const [ended] = await this.#simulate([version.compiled], "misses");
    return resultsOf(version, present(ended, "a witness has a run").run);
  }

  /** Returns the scenario's own run of each round, where this process has it. */
  #knownRuns(failure: FailureModel): (CompactRun | undefined)[] {
    return range(this.rounds).map((round) => this.#options.known?.(this.#numberOf(failure, round)));
  }

  #numberOf(failure: FailureModel, round: number): number {
    const { model } = this.original.compiled;
    return round * turnCountOf(model) + Math.max(0, turnsOf(model).indexOf(failure));
  }

  async #simulate(scenarios: readonly ScenarioModel[], use: TrialUse, replication = 0) {
    const { known: _, ...runner } = this.#options;
    this.#progress.total += scenarios.length;
    const onProgress = (): void => {
      this.#progress.finished++;
      runner.onProgress?.({ ...this.#progress });
    };
    const needed = NEEDED[this.isUnoptimised ? "everything" : use];
    // Only a run that is shown, or an objective, reads response times.
    const responseTimes = needed.responseTimes || this.original.objectives.some(isOnLatency);
    const isRunning = ({ scheduledUs, endedUs }: PodRow): boolean =>
      (scheduledUs ?? Infinity) < this.atUs && (endedUs ?? Infinity) >= this.atUs;
    const outcomes = await runPlan<"cluster", Pick<TrialResult, "run" | "pods">>(
      {
        variantCount: scenarios.length,
        simulation: (variant) => {
          const scenario = present(scenarios[variant], "a variant has a scenario");
          // The rates are left out, because a chosen placement says nothing about a year.
          const failures = scenario.model.failures.map(({ expected: _rates, ...failure }) => failure);
          return {
            kind: "cluster",
            ...scenario,
            model: { ...scenario.model, failures },
            options: { ...scenario.options, ...needed, responseTimes },
          };
        },
        runs: () => [{ policyIndex: 0, replication }],
        keep: ({ pods, nodes: _nodes, events: _events, ...run }) => ({ run, pods: pods.filter(isRunning) }),
        endsWorkers: this.original.compiled.policies.some(({ file }) => file !== undefined),
      },
      { ...runner, onProgress },
    );
    return outcomes.map(resultOfTrial);
  }
}

/** Returns the fields with which a scenario has the placement when its failure begins. */
export function placementFields(
  { parsed }: OpenedScenario,
  { clusters, seed }: SampledPlacement,
): ScenarioFields {
  if (seed !== undefined) return { seed };
  const { workload } = parsed.scenario.spec;
  const pods = groupedBy(
    clusters.flatMap(({ layout }) => layout),
    (pod) => pod.workload,
  );
  const placement = Array.from(pods, ([of, own]) => {
    const roles = clusters.flatMap((cluster) => cluster.roles).filter((one) => one.of === of);
    const [primaryOn, synchronousOn] = [
      roles.map(({ primary }) => primary),
      roles.flatMap(({ synchronous }) => synchronous),
    ];
    return {
      of,
      nodes: own.map(({ node }) => node),
      exact: true,
      ...(primaryOn.length > 0 && { primaryOn }),
      ...(synchronousOn.length > 0 && { synchronousOn }),
    };
  });
  const others = workload?.placement?.filter(({ of }) => !pods.has(fullReference(of))) ?? [];
  return { workload: { placement: [...others, ...placement] } };
}

/** `source` is the model that has `failure`. A derived scenario can name its failures differently. */
function withFailure(
  { compiled, objectives }: Version,
  failure: FailureModel,
  source = compiled.model,
): Version {
  return {
    objectives,
    compiled: {
      ...compiled,
      replications: 1,
      model: { ...compiled.model, failures: failuresWith(failure, source), onlyFailure: source.onlyFailure },
    },
  };
}

function resultsOf(version: Version, run: CompactRun): VersionResults {
  return versionResults(
    version,
    [heldRun({ variant: 0, policyIndex: 0, replication: 0 }, { ...run, replication: 0 })],
    false,
  );
}

function keyOf({ of, objective }: RequiredBound, objectives: readonly Objective[]): string {
  return `${objective ? objectives.indexOf(objective) : -1} ${of}`;
}
