import { present } from "../../base/assert.ts";
import { withRepairWaits } from "../../base/metrics/repair-waits.ts";
import type { FailureCost, Replication } from "../../base/metrics/replication.ts";
import type { PolicyModel, ScenarioModel } from "../../cluster/model/model.ts";
import { pairedRunsOf, runModel, tablesOf } from "../../cluster/simulate.ts";
import { loadPolicy } from "../../policies/load.ts";
import { registryWith } from "../../policies/registry.ts";
import { withMetricsBeforeFailure } from "./before-failure.ts";
import { sharingControlRuns, withControlRun } from "./control-run.ts";
import { type CostedRun, failureCostOf, withFailureCost } from "./failure-cost.ts";
import type { RunIndex } from "./runs.ts";
import { sharedWarmUp } from "./shared-warm-ups.ts";
import type { JobContext } from "./worker-messages.ts";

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
    const warmUp = sharedWarmUp(scenario, policy, replication, options, registry);
    const cluster = runModel(model, policy, replication, options, registry, onProgress, warmUp);
    const own = pairedRunsOf(model, policy, replication, options, registry, warmUp);
    const paired = sharingControlRuns(own, model, policy, replication);
    const run = withRepairWaits(tablesOf(cluster, model, replication, paired));
    const ended = { model, policy, registry, cluster, options, warmUp, paired };
    return withFailureCost(withControlRun(withMetricsBeforeFailure(run, ended), ended), ended);
  }).finally(() => {
    for (const factory of registry.values()) factory.close?.();
  });
}

/** Measures the yearly downtime of one of the runs that have `ended` without it. */
export async function simulateCost(
  scenario: ScenarioModel & { readonly ended: readonly (CostedRun & RunIndex)[] },
  { policyIndex, replication }: RunIndex,
  { blocking }: JobContext,
): Promise<FailureCost | undefined> {
  const { model, options, ended } = scenario;
  const policy = present(scenario.policies[policyIndex], `the scenario has policy ${policyIndex}`);
  const run = ended.find((one) => one.policyIndex === policyIndex && one.replication === replication);
  const registry = await registryFor(policy);
  return blocking(() => {
    const warmUp = sharedWarmUp(scenario, policy, replication, options, registry);
    const own = pairedRunsOf(model, policy, replication, options, registry, warmUp);
    const paired = sharingControlRuns(own, model, policy, replication);
    return failureCostOf(present(run, "the run has ended"), {
      model,
      policy,
      registry,
      options,
      warmUp,
      paired,
    });
  });
}

/** The built-in plugins, and that of the policy's file if it has one. */
export async function registryFor({ file, command }: PolicyModel): Promise<ReturnType<typeof registryWith>> {
  return registryWith(file === undefined ? [] : [await loadPolicy(file, command)]);
}
