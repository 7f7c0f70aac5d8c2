/** Tries failures in the test's own thread, and returns their typed outcomes. */

import { recoveryTable } from "../../src/assessment/judgement/recovery-table.ts";
import { present } from "../../src/base/assert.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";

export function outcomesOf({
  model,
  policies,
  replications,
}: Pick<ScenarioModel, "model" | "policies" | "replications">): readonly FailureOutcome[] {
  const policy = present(policies[0], "a policy");
  const runs = Array.from({ length: replications }, (_, index) =>
    simulate(model, policy, index, { audit: false }),
  );
  return (
    recoveryTable({ ...trialFactsOf({ model, evidence: {} }), runs, verdicts: [] }, policy.name)?.failures ??
    []
  );
}
