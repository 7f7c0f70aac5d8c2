/** Runs the search of `seatrial run --margins` after the scenario's own runs. */

import type { AssessedScenario } from "../../assessment/assessed-scenario.js";
import { type ChosenRun, numberedRuns } from "../../assessment/challenge/chosen-runs.js";
import type { SimulateWorseInput } from "../../assessment/margins/input-margin.js";
import { type MarginSample, samplesOf } from "../../assessment/margins/samples.js";
import { findMargins } from "../../assessment/margins/search.js";
import type { Margins } from "../../assessment/margins/types.js";
import { scenarioWithWorseInput, type WorseInput } from "../../assessment/margins/worse-scenario.js";
import { present } from "../../base/assert.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import { roundOf } from "../../cluster/under-policy.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import { compileWith, withFields } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { scenarioPlan } from "../../experiments/runner/experiment.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { runPlan } from "../../experiments/runner/runner.js";
import { separateFailuresOf } from "../../experiments/statistics/failure-runs.js";
import type { Objective } from "../../scenario/objectives.js";
import { withDerivedScenario } from "../../scenario/scenario.js";
import { canHaveStates, keyOf, StateSimulator } from "./margin-states.js";

/** `outcomes` are the completed runs of the unchanged scenario, and without a `challenge` no other state is tried. */
export async function marginsOf(
  subject: AssessedScenario,
  challenge: { readonly chosenRuns: readonly ChosenRun[] } | undefined,
  { progressOf, ...runner }: FollowUpOptions,
): Promise<Margins> {
  const { opened, compiled, objectives, outcomes = [] } = subject;
  const chosenRuns = challenge?.chosenRuns ?? [];
  const own = outcomes.flatMap((outcome) => (outcome.status === "done" ? outcome.read() : []));
  const placed = numberedRuns(chosenRuns, separateFailuresOf(compiled.model), own.length);
  const chosen = new Map(
    placed.map(({ replication, metrics }) => [
      replication,
      chosenRuns.find(({ run }) => run.metrics === metrics),
    ]),
  );
  const known = new Map<string, MarginSample>();
  // The inputs are searched at the same time, and each keeps the scenario of its latest value.
  const latest = new WeakMap<
    WorseInput["input"],
    { readonly key: string; readonly scenario: ScenarioModel }
  >();
  const optionsFor = (worse: WorseInput | undefined) => {
    const onProgress = progressOf?.(worse ? `margin of ${worse.input.input}` : "margins in other states");
    return { ...runner, ...(onProgress && { onProgress, onRunning: onProgress }) };
  };
  const simulate: SimulateWorseInput = async (worse, replications) => {
    const { input } = worse;
    const key = keyOf(worse);
    const missing = replications.filter((one) => !known.has(`${key}/${one}`)).sort((a, b) => a - b);
    if (missing.length > 0) {
      const before = latest.get(input);
      const changed = before?.key === key ? before.scenario : scenarioWithWorseInput(opened, compiled, worse);
      latest.set(input, { key, scenario: changed });
      const options = optionsFor(worse);
      const planned = missing.filter((one) => !chosen.has(one));
      for (const sample of await simulateRuns(changed, planned, objectives, options))
        known.set(`${key}/${sample.replication}`, sample);
      for (const [replication, run] of chosen) {
        if (run === undefined || !missing.includes(replication)) continue;
        const scenario = onPlacement(opened, compiled, run, worse);
        // A witness keeps all failures if no single one can stand for that of its run.
        const turn = Math.max(0, separateFailuresOf(scenario.model).indexOf(run.failure));
        for (const sample of await simulateRuns(scenario, [turn], objectives, options))
          known.set(`${key}/${replication}`, sample);
      }
    }
    return replications.map((one) => present(known.get(`${key}/${one}`), "each run has been simulated"));
  };
  const states =
    challenge && canHaveStates(subject)
      ? new StateSimulator(subject, runner, (scenario, replications, worse) =>
          simulateRuns(scenario, replications, objectives, optionsFor(worse)),
        )
      : undefined;
  const { spec } = opened.parsed.scenario;
  const original = { compiled, spec, objectives, runs: [...own, ...placed], states };
  return {
    objectives: await keepingWorkers(() => findMargins(original, simulate, runner)),
    runs: known.size + (states?.runCount ?? 0),
  };
}

function onPlacement(
  opened: OpenedScenario,
  { model: { horizonUs, earlyEnd, failures, onlyFailure } }: ScenarioModel,
  { fields }: ChosenRun,
  worse: WorseInput,
): ScenarioModel {
  const { compiled } = compileWith(opened, fields, horizonUs);
  const parsed = withDerivedScenario(opened.parsed, withFields(opened.parsed.scenario, fields));
  const files = { ...opened, parsed, options: { ...opened.options, seed: compiled.model.seed } };
  const model = { ...compiled.model, earlyEnd, ...(onlyFailure && !fields.failures && { failures }) };
  return scenarioWithWorseInput(files, { ...compiled, model }, worse);
}

/** The number of a replication selects its failure and its seed. */
async function simulateRuns(
  scenario: ScenarioModel,
  replications: readonly number[],
  objectives: readonly Objective[],
  options: Parameters<typeof runPlan<"cluster", MarginSample[]>>[1],
): Promise<MarginSample[]> {
  const runs = replications.map((replication) => ({ policyIndex: 0, replication }));
  const { model } = scenario;
  const rounds = new Set(replications.map((one) => roundOf(model, one)));
  const trial = {
    ...scenario,
    options: { ...scenario.options, runbookCredit: false },
    // A run that is alone in its round has no other to share a warm-up with.
    ...(rounds.size === replications.length && { failureVariants: 1 }),
  };
  const plan = scenarioPlan(trial, runs, (run) => samplesOf([run], model, objectives));
  return (await runPlan(plan, options)).flatMap((outcome) => {
    if (outcome.status === "done") return outcome.read();
    throw new BadInput([outcome.status === "failed" ? outcome.error : "the search was stopped"]);
  });
}
