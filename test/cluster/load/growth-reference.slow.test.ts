/** Checks that skipping the kubelet's passes before the earliest possible shortage changes no result. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { combinationOf } from "../fuzz/combinations/features.ts";
import { compiledOf } from "../scenarios.ts";

/** The number of combinations with each feature. `npm run nightly` raises it. */
const RUNS = Number(process.env.SEATRIAL_CASES ?? 1);
/** The reference takes far longer with a load model, so only the nightly has those combinations. */
const WITHOUT = process.env.SEATRIAL_CASES === undefined ? ["load", "busy"] : [];

describe("the results of the reference implementation", () => {
  it.each([
    ["memoryGrowth", ["memoryKills", "memoryEvictions"]],
    ["diskGrowth", ["diskEvictions", "storageLimitEvictions"]],
  ])("are the same with %s", (feature, counts) => {
    let compared = 0;
    for (let seed = 1; seed <= 500 && compared < RUNS; seed++) {
      const { features, files } = combinationOf(seed, WITHOUT);
      if (!features.includes(feature)) continue;
      const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
      const policy = present(policies[0], "a scenario has a policy");
      const fast = runModel(model, policy, 0).results(0);
      if (!fast.metrics.some(({ metric, value }) => counts.includes(metric) && value > 0)) continue;
      const reference = runModel(model, policy, 0, { reference: true }).results(0);
      expect([fast.digest, fast.pods], `seed ${seed}`).toEqual([reference.digest, reference.pods]);
      compared++;
    }
    expect(compared).toBe(RUNS);
  });
});
