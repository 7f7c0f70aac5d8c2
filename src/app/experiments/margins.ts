/** Runs the search of `seatrial run --margins` after the scenario's own runs. */
import { present } from "../../base/assert.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import type { OpenedScenario, ValidatedScenario } from "../../experiments/input/open-scenario.js";
import { scenarioPlan } from "../../experiments/runner/experiment.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { runPlan } from "../../experiments/runner/runner.js";
import type { RunOutcome } from "../../experiments/runner/runs.js";
import { challengedScenario } from "../../remedies/margins/challenge.js";
import { type Sample, samplesOf } from "../../remedies/margins/groups.js";
import { findMargins, type SimulateChallenge } from "../../remedies/margins/search.js";
import type { Margins } from "../../remedies/margins/types.js";
import type { Objective } from "../../scenario/objectives.js";

/** `outcomes` are the completed runs of the unchanged scenario. */
export async function marginsOf(
  opened: OpenedScenario,
  { compiled, objectives }: Pick<ValidatedScenario, "compiled" | "objectives">,
  outcomes: readonly RunOutcome<CompactRun>[],
  { progressOf, ...runner }: FollowUpOptions,
): Promise<Margins> {
  const known = new Map<string, Sample>();
  let latest: { readonly key: string; readonly scenario: ScenarioModel } | undefined;
  const simulate: SimulateChallenge = async (challenge, replications) => {
    const { input, value, mayLengthen } = challenge;
    const key = [input.input, input.of, input.field, value, mayLengthen].join();
    const missing = replications.filter((one) => !known.has(`${key}/${one}`)).sort((a, b) => a - b);
    if (missing.length > 0) {
      if (latest?.key !== key) latest = { key, scenario: challengedScenario(opened, compiled, challenge) };
      const onProgress = progressOf?.(`margin of ${input.input}`);
      const options = { ...runner, ...(onProgress && { onProgress, onRunning: onProgress }) };
      for (const sample of await simulateRuns(latest.scenario, missing, objectives, options))
        known.set(`${key}/${sample.replication}`, sample);
    }
    return replications.map((one) => present(known.get(`${key}/${one}`), "each run has been simulated"));
  };
  const runs = outcomes.flatMap((outcome) => (outcome.status === "done" ? outcome.read() : []));
  const original = { compiled, spec: opened.parsed.scenario.spec, objectives, runs };
  return { objectives: await keepingWorkers(() => findMargins(original, simulate)), runs: known.size };
}

/** The number of a replication selects its failure and its seed. */
async function simulateRuns(
  scenario: ScenarioModel,
  replications: readonly number[],
  objectives: readonly Objective[],
  options: Parameters<typeof runPlan<"cluster", Sample[]>>[1],
): Promise<Sample[]> {
  const runs = replications.map((replication) => ({ policyIndex: 0, replication }));
  const plan = scenarioPlan(scenario, runs, (run) => samplesOf([run], scenario.model, objectives));
  return (await runPlan(plan, options)).flatMap((outcome) => {
    if (outcome.status === "done") return outcome.read();
    throw new BadInput([outcome.status === "failed" ? outcome.error : "the search was stopped"]);
  });
}
