import { present } from "../../base/assert.js";
import type { Replication } from "../../base/metrics/replication.js";
import type { Model, PolicyModel, RunOptions, ScenarioModel } from "../../cluster/model/model.js";
import { runModel, tablesOf } from "../../cluster/simulate.js";
import { roundOf } from "../../cluster/under-policy.js";
import { WarmUp } from "../../cluster/warm-up.js";
import { loadPolicy } from "../../policies/load.js";
import { registryWith } from "../../policies/registry.js";
import { withControlRun } from "./control-run.js";
import { withFailureCost } from "./failure-cost.js";
import { PerRound } from "./per-round.js";
import type { RunIndex } from "./runs.js";
import type { JobContext } from "./worker-messages.js";

/** With fewer failures in a round, each worker would simulate a warm-up for only one or two runs. */
const SHARING_FAILURES_MIN = 4;
const WARM_UPS = new PerRound<WarmUp | undefined>();

/** Loads the policy's file, if it has one, and simulates one replication of the scenario. */
export async function simulateCluster(
  scenario: ScenarioModel,
  { policyIndex, replication }: RunIndex,
  { blocking, onProgress }: JobContext,
): Promise<Replication> {
  const policy = present(scenario.policies[policyIndex], `the scenario has policy ${policyIndex}`);
  const registry = await registryFor(policy);
  const options =
    replication === scenario.eventsOf ? { ...scenario.options, events: true } : scenario.options;
  return blocking(() => {
    const { model } = scenario;
    const round = roundOf(model, replication);
    const warmUp = sharesWarmUp(model, options)
      ? WARM_UPS.get(model, round, `${policyIndex} ${options.events}`, () =>
          WarmUp.of(model, policy, round, options, registry),
        )
      : undefined;
    const cluster = runModel(model, policy, replication, options, registry, onProgress, warmUp);
    const run = tablesOf(cluster, model, replication);
    const ended = { model, policy, registry, cluster, options, warmUp };
    return withFailureCost(withControlRun(run, ended), ended);
  }).finally(() => {
    for (const factory of registry.values()) factory.close?.();
  });
}

/** The built-in plugins, and that of the policy's file if it has one. */
export async function registryFor({ file, command }: PolicyModel): Promise<ReturnType<typeof registryWith>> {
  return registryWith(file === undefined ? [] : [await loadPolicy(file, command)]);
}

function sharesWarmUp({ failures }: Model, { reference, literal, checkInvariants }: RunOptions): boolean {
  const turns = failures.filter(({ separateRuns }) => separateRuns).length;
  return turns >= SHARING_FAILURES_MIN && !(reference ?? literal) && !checkInvariants;
}
