/**
 * Checks the shortcuts of the load model against a reference that has none of them: keeping call routes and outcomes
 * between load steps, and sharing them between queues that differ by less than 0.1 %.
 */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { runModel, simulate } from "../../../src/cluster/simulate.ts";
import { combinationOf } from "../fuzz/combinations/features.ts";
import { PROPERTIES } from "../fuzz/combinations/properties.ts";
import { compiledOf } from "../scenarios.ts";

const FEATURES = ["callCycle", "calleeLoad", "dnsLoad", "blockingCall", "greyZone", "shift-traffic"];
/**
 * The allowed error of a count, as a fraction of the requests sent. If an exponential response time is off by 0.1 %,
 * the fraction that exceeds a timeout changes by at most 0.1 % / e, whatever the timeout is.
 */
const TOLERANCE = 1e-3 / Math.E;
/** Together these have each of the features beside `load`. */
const COVERING_SEEDS = [9, 11, 20, 85];

/** `npm run nightly` sets the number of combinations with each feature. */
const SEEDS =
  process.env.SEATRIAL_CASES === undefined
    ? COVERING_SEEDS
    : [...new Set(FEATURES.flatMap((feature) => seedsWith(feature, Number(process.env.SEATRIAL_CASES))))];

function seedsWith(feature: string, count: number): number[] {
  const seeds: number[] = [];
  for (let seed = 1; seeds.length < count; seed++) {
    const { features } = combinationOf(seed);
    if (features.includes(feature) && features.includes("load")) seeds.push(seed);
  }
  return seeds;
}

describe("the load of calls", () => {
  it("is compared for each feature", () => {
    const loaded = SEEDS.map((seed) => combinationOf(seed).features).filter((features) =>
      features.includes("load"),
    );
    expect(loaded.flat()).toEqual(expect.arrayContaining(FEATURES));
  });

  it.each(SEEDS)("is that of the reference in combination %d", (seed) => {
    const { files } = combinationOf(seed);
    const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
    const policy = present(policies[0], "a scenario has a policy");
    const run = simulate(model, policy, 0, { events: true });
    for (const [name, property] of Object.entries(PROPERTIES))
      expect(
        property(run, model, (changed) => simulate(changed, policy, 0)),
        name,
      ).toEqual([]);
    const { requests: exact = [] } = runModel(model, policy, 0, { reference: true }).results(0);
    expect(run.requests?.map(({ of }) => of)).toEqual(exact.map(({ of }) => of));
    for (const [index, expected] of exact.entries()) {
      for (const count of ["sent", "answered", "failed", "waiting"] as const) {
        const error = Math.abs((run.requests?.[index]?.[count] ?? Number.NaN) - expected[count]);
        expect(error, `${count} of ${expected.of}`).toBeLessThanOrEqual(TOLERANCE * expected.sent);
      }
    }
  });
});
