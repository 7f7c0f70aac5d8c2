/**
 * Checks the shortcuts of the load model against a reference that has none of them: keeping call routes and outcomes
 * between load steps, and sharing them between queues that differ by less than 0.1 %.
 */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { combinationOf } from "../fuzz/combinations/features.js";
import { PROPERTIES } from "../fuzz/combinations/properties.js";
import { compiledOf } from "../scenarios.js";

const FEATURES = ["callCycle", "calleeLoad", "dnsLoad", "blockingCall", "greyZone", "shift-traffic"];
/** The number of combinations with each feature. `npm run nightly` raises it. */
const SEEDS_EACH = Number(process.env.SEATRIAL_CASES ?? 1);
/**
 * The allowed error of a count, as a fraction of the requests sent. If an exponential response time is off by 0.1 %,
 * the fraction that exceeds a timeout changes by at most 0.1 % / e, whatever the timeout is.
 */
const TOLERANCE = 1e-3 / Math.E;
/** Combination 7 takes longer than all others together, so it is left to the nightly. */
const FIRST_SEED = process.env.SEATRIAL_CASES === undefined ? 8 : 1;
const seedsWith = (feature: string): number[] => {
  const seeds: number[] = [];
  for (let seed = FIRST_SEED; seeds.length < SEEDS_EACH; seed++) {
    const { features } = combinationOf(seed);
    if (features.includes(feature) && features.includes("load")) seeds.push(seed);
  }
  return seeds;
};

describe("the load of calls", () => {
  it.each([...new Set(FEATURES.flatMap(seedsWith))])("is that of the reference in combination %d", (seed) => {
    const { files } = combinationOf(seed);
    const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
    const policy = present(policies[0], "a scenario has a policy");
    const run = simulate(model, policy, 0, { events: true });
    for (const [name, property] of Object.entries(PROPERTIES))
      expect(
        property(run, model, (changed) => simulate(changed, policy, 0)),
        name,
      ).toEqual([]);
    const { requests: exact = [] } = simulate(model, policy, 0, { reference: true });
    expect(run.requests?.map(({ of }) => of)).toEqual(exact.map(({ of }) => of));
    for (const [index, expected] of exact.entries()) {
      for (const count of ["sent", "answered", "failed", "waiting"] as const) {
        const error = Math.abs((run.requests?.[index]?.[count] ?? Number.NaN) - expected[count]);
        expect(error, `${count} of ${expected.of}`).toBeLessThanOrEqual(TOLERANCE * expected.sent);
      }
    }
  });
});
