/** Runs the search of `seatrial run --margins` after the scenario's own runs. */

import type { AssessedScenario, AssessOptions } from "../../assessment/assessed-scenario.ts";
import type { ChallengeRecord } from "../../assessment/challenge/challenge.ts";
import { type ChosenRun, numberedRuns } from "../../assessment/challenge/chosen-runs.ts";
import { restTimesOf } from "../../assessment/challenge/trial-length.ts";
import type { SimulateWorseInput } from "../../assessment/margins/input-margin.ts";
import { type MarginSample, samplesOf } from "../../assessment/margins/samples.ts";
import { findMargins } from "../../assessment/margins/search.ts";
import type { Margins } from "../../assessment/margins/types.ts";
import { scenarioWithWorseInput, type WorseInput } from "../../assessment/margins/worse-scenario.ts";
import { present } from "../../base/assert.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { turnsOf } from "../../cluster/horizon/failure-turns.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import { roundOf } from "../../cluster/under-policy.ts";
import type { FollowUpOptions } from "../../experiments/execution/kind.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { compileWith, withFields } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { scenarioPlan } from "../../experiments/runner/experiment.ts";
import { keepingWorkers } from "../../experiments/runner/idle-workers.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import { RunCounter } from "../../experiments/runner/run-counter.ts";
import { type RunPlanOptions, runPlan } from "../../experiments/runner/runner.ts";
import { separateFailuresOf } from "../../experiments/statistics/failure-runs.ts";
import { isOnLatency, type Objective } from "../../scenario/objectives.ts";
import { withDerivedScenario } from "../../scenario/scenario.ts";
import { canHaveStates, keyOf, type SimulateRuns, StateSimulator } from "./margin-states.ts";

/** `outcomes` are the completed runs of the unchanged scenario, and without a `challenge` no other state is tried. */
export async function marginsOf(
  subject: AssessedScenario,
  challenge: Pick<ChallengeRecord, "chosenRuns" | "ordinaryRuns"> | undefined,
  { progressOf, unoptimised = false, ...runner }: FollowUpOptions & Pick<AssessOptions, "unoptimised">,
): Promise<Margins> {
  const { opened, compiled, objectives, outcomes = [] } = subject;
  const onProgress = progressOf?.("margins");
  const progress = new RunCounter((counts) => onProgress?.({ ...counts, resumed: 0 }));
  const simulateRuns: SimulateRuns = (scenario, replications) =>
    samplesFrom(
      unoptimised ? scenario : reducedScenario(scenario, replications, objectives),
      replications,
      objectives,
      {
        ...runner,
        onProgress: () => progress.runEnded(),
      },
    );

  const own = outcomes.flatMap((outcome) => (outcome.status === "done" ? outcome.read() : []));
  const trials = numberedTrials(challenge, compiled.model, own.length);
  const runsOn = (isOrdinary: true | undefined): CompactRun[] =>
    trials.flatMap((trial) => (trial.isOrdinary === isOrdinary ? trial.run : []));
  const states =
    challenge && canHaveStates(subject) ? new StateSimulator(subject, runner, simulateRuns) : undefined;
  const original = {
    compiled,
    spec: opened.parsed.scenario.spec,
    objectives,
    runs: [...own, ...runsOn(undefined)],
    ordinaryRuns: runsOn(true),
    states,
  };
  const simulate = worseInputSimulator(subject, trials, simulateRuns, runner);
  const options = { workers: runner.workers, onEstimate: (runsLeft: number) => progress.expect(runsLeft) };
  const found = await keepingWorkers(() => findMargins(original, simulate, options));
  progress.end();
  return { objectives: found, runs: progress.finished };
}

/** Numbers the runs of the challenge's trials as further rounds after the own runs. */
function numberedTrials(
  { chosenRuns = [], ordinaryRuns = [] }: Partial<ChallengeRecord> = {},
  model: Model,
  ownRunCount: number,
): ChosenRun[] {
  const failures = separateFailuresOf(model);
  // The trial of a runbook's step has no turn among the failures, so its number would be that of another run.
  const turns = new Set(turnsOf(model).map(({ name }) => name));
  const trials = [...chosenRuns, ...ordinaryRuns.filter(({ failure }) => turns.has(failure))];
  return numberedRuns(trials, failures, ownRunCount).map((run) => {
    const trial = trials.find((candidate) => candidate.run.metrics === run.metrics);
    return { ...present(trial, "each run is that of a trial"), run };
  });
}

function worseInputSimulator(
  { opened, compiled }: AssessedScenario,
  trials: readonly ChosenRun[],
  simulateRuns: SimulateRuns,
  pool: PoolOptions,
): SimulateWorseInput {
  const trialsByNumber = new Map(trials.map((trial) => [trial.run.replication, trial]));
  const known = new Map<string, MarginSample>();
  // The inputs are searched at the same time, and each keeps the scenario of its latest value.
  const latest = new WeakMap<
    WorseInput["input"],
    { readonly key: string; readonly scenario: ScenarioModel }
  >();
  const placements = new Map<ChosenRun, PlacedScenario>();

  const simulateOwn = async (worse: WorseInput, replications: readonly number[]): Promise<void> => {
    const key = keyOf(worse);
    const before = latest.get(worse.input);
    const scenario = before?.key === key ? before.scenario : scenarioWithWorseInput(opened, compiled, worse);
    latest.set(worse.input, { key, scenario });
    for (const sample of await simulateRuns(scenario, replications))
      known.set(`${key}/${sample.replication}`, sample);
  };
  const simulateTrial = async (worse: WorseInput, trial: ChosenRun): Promise<void> => {
    const placed = placements.getOrInsertComputed(trial, () => onPlacement(opened, compiled, trial));
    const scenario = scenarioWithWorseInput(placed.files, placed.compiled, worse);
    // A witness keeps all failures if no single one can stand for that of its run.
    const turn = Math.max(0, separateFailuresOf(scenario.model).indexOf(trial.failure));
    for (const sample of await simulateRuns(scenario, [turn]))
      known.set(`${keyOf(worse)}/${trial.run.replication}`, sample);
  };

  return async (worse, replications) => {
    const key = keyOf(worse);
    const missing = replications.filter((run) => !known.has(`${key}/${run}`)).sort((a, b) => a - b);
    const missingOwn = missing.filter((run) => !trialsByNumber.has(run));
    if (missingOwn.length > 0) await simulateOwn(worse, missingOwn);
    const missingTrials = missing.flatMap((run) => trialsByNumber.get(run) ?? []);
    await concurrently(missingTrials, pool, (trial) => simulateTrial(worse, trial));
    return replications.map((run) => present(known.get(`${key}/${run}`), "each run has been simulated"));
  };
}

/** The unchanged scenario on the placement of a trial. */
interface PlacedScenario {
  readonly files: OpenedScenario;
  readonly compiled: ScenarioModel;
}

function onPlacement(
  opened: OpenedScenario,
  { model: { horizonUs, earlyEnd, failures, onlyFailure } }: ScenarioModel,
  { fields }: ChosenRun,
): PlacedScenario {
  const { compiled } = compileWith(opened, fields, horizonUs);
  const parsed = withDerivedScenario(opened.parsed, withFields(opened.parsed.scenario, fields));
  const files = { ...opened, parsed, options: { ...opened.options, seed: compiled.model.seed } };
  const model = { ...compiled.model, earlyEnd, ...(onlyFailure && !fields.failures && { failures }) };
  return { files, compiled: { ...compiled, model } };
}

/** Leaves out what no sample reads: some paired runs, the distributions of response times, and the time after a recovery. */
function reducedScenario(
  scenario: ScenarioModel,
  replications: readonly number[],
  objectives: readonly Objective[],
): ScenarioModel {
  const rounds = new Set(replications.map((replication) => roundOf(scenario.model, replication)));
  const responseTimes = objectives.some(isOnLatency);
  const endsAtRest = restTimesOf({ compiled: scenario, objectives });
  return {
    ...scenario,
    options: { ...scenario.options, runbookCredit: false, controlRun: false, responseTimes, endsAtRest },
    // A run that is alone in its round has no other to share a warm-up with.
    ...(rounds.size === replications.length && { failureVariants: 1 }),
  };
}

async function samplesFrom(
  scenario: ScenarioModel,
  replications: readonly number[],
  objectives: readonly Objective[],
  options: RunPlanOptions<MarginSample[]>,
): Promise<MarginSample[]> {
  const runs = replications.map((replication) => ({ policyIndex: 0, replication }));
  const plan = scenarioPlan(scenario, runs, (run) => samplesOf([run], scenario.model, objectives));
  return (await runPlan(plan, options)).flatMap((outcome) => {
    if (outcome.status === "done") return outcome.read();
    throw new BadInput([outcome.status === "failed" ? outcome.error : "the search was stopped"]);
  });
}
