/** Makes the single runs of a challenge, each with no more paired runs and measurements than its reader needs. */

import { present } from "../../base/assert.ts";
import { isPending, ownerOf } from "../../base/metrics/bad-states.ts";
import type { CompactRun, PodRow } from "../../base/metrics/replication.ts";
import { POD_RETURN_METRICS } from "../../base/metrics/scenario-metrics.ts";
import { boundedBy } from "../../base/objective-subjects.ts";
import type { Micros } from "../../base/units/time.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { failuresWith } from "../../cluster/model/failures.ts";
import type { RunOptions, ScenarioModel } from "../../cluster/model/model.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { Verdict } from "../../experiments/runner/objectives.ts";
import { runPlan } from "../../experiments/runner/runner.ts";
import { heldRun } from "../../experiments/runner/runs.ts";
import { isOnLatency } from "../../scenario/objectives.ts";
import type { VersionResults } from "../version-results.ts";
import { versionResults } from "../version-results.ts";
import { resultOfTrial } from "./errors.ts";
import type { TrialOptions } from "./trials.ts";

/**
 * The options of a run, by what is read of it. A paired run repeats it without a failure or a runbook, to find out what that
 * has caused. Every run gets those that blame its outages on failures, because they decide its RTOs.
 */
const NEEDED = {
  /** Its metrics, its causes, and whether its Services recover, but not its other reasons, such as an overload. */
  misses: { controlRun: false, runbookCredit: false, responseTimes: false },
  /** Also whether a manual action was needed, and which steps helped. */
  recovery: { controlRun: false, runbookCredit: true, responseTimes: false },
  /** Also whether the failure caused its bad states. That is all by which it is compared with the own runs. */
  comparison: { controlRun: true, runbookCredit: true, responseTimes: false },
  /** Also its response times. Only such a run can be shown. */
  everything: { controlRun: true, runbookCredit: true, responseTimes: true },
} as const satisfies Record<string, RunOptions>;

export type TrialUse = keyof typeof NEEDED;

export interface SimulatedTrial {
  readonly run: CompactRun;
  /** The pods that had a node when the failure began. */
  readonly pods: readonly PodRow[];
}

export class TrialSimulator {
  readonly #original: Version;
  readonly #atUs: Micros;
  readonly #options: TrialOptions;

  constructor(original: Version, atUs: Micros, options: TrialOptions) {
    this.#original = original;
    this.#atUs = atUs;
    this.#options = options;
  }

  /** Throws `ChallengeStopped` if it is interrupted, and `FailedTrial` if the run ends in an error. */
  async simulate(scenario: ScenarioModel, use: TrialUse, replication = 0): Promise<SimulatedTrial> {
    const { known: _known, progress, ...runner } = this.#options;
    progress?.runsBegan(1);
    const isRunningAtFailure = ({ scheduledUs, endedUs }: PodRow): boolean =>
      (scheduledUs ?? Infinity) < this.#atUs && (endedUs ?? Infinity) >= this.#atUs;
    const [outcome] = await runPlan<"cluster", SimulatedTrial>(
      {
        variantCount: 1,
        simulation: () => ({ kind: "cluster", ...this.#reducedFor(use, scenario) }),
        runs: () => [{ policyIndex: 0, replication }],
        keep: ({ pods, nodes: _nodes, events: _events, ...run }) => ({
          run,
          pods: pods.filter(isRunningAtFailure),
        }),
        endsWorkers: this.#original.compiled.policies.some(({ file }) => file !== undefined),
      },
      { ...runner, onProgress: () => progress?.runEnded() },
    );
    return resultOfTrial(present(outcome, "a run has an outcome"));
  }

  #reducedFor(use: TrialUse, scenario: ScenarioModel): ScenarioModel {
    const needed = NEEDED[this.#options.unoptimised ? "everything" : use];
    const responseTimes = needed.responseTimes || this.#original.objectives.some(isOnLatency);
    const recording = use === "everything" && this.#options.recordsShownRuns && { playback: true };
    // The rates are left out, because a chosen placement says nothing about a year.
    const failures = scenario.model.failures.map(({ expected: _rates, ...failure }) => failure);
    return {
      ...scenario,
      model: { ...scenario.model, failures },
      options: { ...scenario.options, ...needed, responseTimes, ...recording },
    };
  }
}

/**
 * Reduces a scenario to one run of one turn. `source` is the model that has `turn` and the failures that accompany it, because
 * a derived scenario can name its failures differently.
 */
export function withOnlyTurn(
  { compiled, objectives }: Version,
  turn: FailureModel,
  source = compiled.model,
): Version {
  const model = { ...compiled.model, failures: failuresWith(turn, source), onlyFailure: source.onlyFailure };
  return { objectives, compiled: { ...compiled, replications: 1, model } };
}

/** Evaluates the objectives as if this were the scenario's only run. */
export function resultsOfRun(version: Version, run: CompactRun): VersionResults {
  const outcome = heldRun({ variant: 0, policyIndex: 0, replication: 0 }, { ...run, replication: 0 });
  const results = versionResults(version, [outcome], false);
  const verdicts = results.verdicts.map(
    (verdict): Verdict => (hasLostNoPod(verdict, run) ? { ...verdict, met: true, unharmed: true } : verdict),
  );
  return { ...results, verdicts };
}

/**
 * A scenario misses an objective whose metric none of its runs has, because the subject may be misspelled. A single run also
 * lacks the time to full capacity if its placement has all pods of the workload outside the failure, and that is no miss.
 */
function hasLostNoPod({ objective, met, judged, runs }: Verdict, { conditions = [] }: CompactRun): boolean {
  if (!POD_RETURN_METRICS.includes(objective.metric) || met || judged === false || runs > 0) return false;
  const isBounded = boundedBy(objective);
  return !conditions.some((row) => isPending(row) && isBounded(ownerOf(row)));
}
