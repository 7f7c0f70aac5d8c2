/** Tries failures in the test's own thread, and returns their typed outcomes. */

import { recoveryTable } from "../../src/assessment/judgement/recovery-table.js";
import { present } from "../../src/base/assert.js";
import type { ScenarioModel } from "../../src/cluster/model/model.js";
import { simulate } from "../../src/cluster/simulate.js";
import { trialFactsOf } from "../../src/outages/trial-facts.js";
import type { FailureOutcome } from "../../src/outages/types.js";

export function outcomesOf({
  model,
  policies,
  replications,
}: Pick<ScenarioModel, "model" | "policies" | "replications">): readonly FailureOutcome[] {
  const policy = present(policies[0], "a policy");
  const runs = Array.from({ length: replications }, (_, index) =>
    simulate(model, policy, index, { audit: false }),
  );
  return recoveryTable({ ...trialFactsOf(model), runs, verdicts: [] }, policy.name)?.failures ?? [];
}
