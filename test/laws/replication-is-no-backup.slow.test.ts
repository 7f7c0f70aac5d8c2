/** Law 17: every replica copies a damage at once, so another replica or standby changes nothing of what is lost. */
import { isDeepStrictEqual } from "node:util";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { addDamagedData } from "../cluster/fuzz/combinations/damaged-data.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { testLaw } from "./law.ts";

testLaw("another replica or standby without a delay changes no RPO of damaged data", {
  seeds: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12],
  decidedFractionMin: 0.4,
  check(seed) {
    if (new Draft(seed).centres.length < 2) return { isDecided: false, violations: [] };
    const [without, withSpare] = [lossOf(seed, false), lossOf(seed, true)];
    const violations = isDeepStrictEqual(without, withSpare) ? [] : [{ without, withSpare }];
    return { isDecided: without.rpo !== 0, violations };
  },
});

function lossOf(seed: number, hasSpare: boolean) {
  const draft = new Draft(seed);
  const of = addDamagedData(draft, hasSpare);
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "vault" } };
  const { model, policies } = compiledOf(JSON.stringify({ ...scenario, spec: draft.spec }));
  const { metrics, conditions = [] } = simulate(model, present(policies[0], "a scenario has a policy"), 0);
  const rpo = present(
    metrics.find((row) => row.metric === "rpo" && row.of === of),
    "a damaged store has an RPO",
  );
  const damage = conditions.find((row) => row.condition === "dataDamaged" && row.of === of)?.facts?.damage;
  return { rpo: rpo.censored ? "all" : rpo.value, source: damage?.copy?.source, cause: damage?.cause };
}
