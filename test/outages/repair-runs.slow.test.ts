/**
 * Continues runs of random scenarios beyond their horizon, and compares them with runs that had the later horizon from
 * the start. It finds a component that depends on the horizon but is not named in `canContinue`.
 *
 * SEATRIAL_CASES sets the number of scenarios, and SEATRIAL_SEED the first seed.
 */
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import type { Cluster } from "../../src/cluster/cluster.ts";
import { canContinue, continueRun } from "../../src/cluster/continue-run.ts";
import { runCluster, tablesOf } from "../../src/cluster/simulate.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { compiledOf } from "../cluster/scenarios.ts";

const COUNT = Number(process.env.SEATRIAL_CASES ?? 2);
const FIRST_SEED = Number(process.env.SEATRIAL_SEED ?? 1);

function successRatesOf({ recorder }: Cluster): unknown {
  return Array.from(recorder.serviceHistories(), ([name, { atUs, successRates }]) => ({
    name,
    atUs,
    successRates,
  }));
}

it("gives a continued run the success rates of a longer one", () => {
  for (let seed = FIRST_SEED, count = 0; count < COUNT; seed++) {
    const { files } = combinationOf(seed);
    const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
    // The run is cut short, so that failures and their effects reach beyond its horizon.
    const short = { ...model, horizonUs: Math.max(model.warmUpUs + MINUTE, model.horizonUs / 2) };
    if (!canContinue(short) || model.traffic.length === 0) continue;
    count++;
    const policy = present(policies[0], "a scenario has a policy");
    const continued = runCluster(short, policy, 0, { events: true, playback: true });
    tablesOf(continued, short, 0);
    continueRun(continued, model.horizonUs);
    expect(successRatesOf(continued), `seed ${seed}`).toEqual(successRatesOf(runCluster(model, policy, 0)));
  }
});
