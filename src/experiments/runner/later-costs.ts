/** Adds the yearly downtime (failure-cost.ts) to runs that were made without it, because it decides no verdict. */
import { present } from "../../base/assert.ts";
import type { CompactRun, FailureCost } from "../../base/metrics/replication.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { modelForRun } from "../../cluster/under-policy.ts";
import type { FollowUpOptions } from "../execution/kind.ts";
import type { CostedRun } from "./failure-cost.ts";
import { runPlan } from "./runner.ts";
import { heldRun, type RunIndex, type RunOutcome, runKey } from "./runs.ts";

/** By the key of the run. */
export type LaterCosts = ReadonlyMap<string, FailureCost | undefined>;

export function runsWithoutCost(
  { model, policies }: ScenarioModel,
  outcomes: readonly RunOutcome<CompactRun>[],
): (CostedRun & RunIndex)[] {
  return outcomes.flatMap((outcome) => {
    if (outcome.status !== "done") return [];
    const { policyIndex, replication } = outcome;
    const { endUs, backends = {}, failureCost } = outcome.read();
    const services = Object.keys(backends);
    const { failures } = modelForRun(
      model,
      present(policies[policyIndex], "a run has a policy"),
      replication,
    );
    const lacksCost = !failureCost && services.length > 0 && failures.some(({ expected }) => expected);
    return lacksCost ? { policyIndex, replication, endUs, services } : [];
  });
}

/** Returns undefined if it was interrupted. */
export async function laterCosts(
  scenario: ScenarioModel,
  ended: readonly (CostedRun & RunIndex)[],
  { progressOf, ...runner }: FollowUpOptions,
): Promise<LaterCosts | undefined> {
  const onProgress = progressOf?.("yearly downtime");
  const found = await runPlan<"failureCost", FailureCost | undefined>(
    {
      variantCount: 1,
      simulation: () => ({ kind: "failureCost", ...scenario, ended }),
      runs: () => ended,
      keep: ({ failureCost }) => failureCost,
    },
    { ...runner, ...(onProgress && { onProgress }) },
  );
  const costs = new Map<string, FailureCost | undefined>();
  for (const one of found) {
    if (one.status === "skipped") return undefined;
    if (one.status === "failed") throw new Error(`a run for the yearly downtime failed: ${one.error}`);
    costs.set(runKey(one), one.read());
  }
  return costs;
}

export function withCosts<Run extends CompactRun>(
  outcomes: readonly RunOutcome<Run>[],
  costs: LaterCosts | undefined,
): RunOutcome<Run>[] {
  return outcomes.map((outcome) => {
    const failureCost = costs?.get(runKey(outcome));
    return failureCost && outcome.status === "done"
      ? heldRun(outcome, { ...outcome.read(), failureCost })
      : outcome;
  });
}
