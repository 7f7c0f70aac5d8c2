/** The shortcuts of the yearly downtime must save simulations and change no result. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { Cluster } from "../../src/cluster/cluster.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { IN_CENTRE_A, runsOf, scenarioOf } from "./yearly-support.ts";

const lost = (centre: string, timeToRepair: unknown = "4h"): object => ({
  name: `${centre}-lost`,
  kind: "power",
  scope: { centre },
  at: "3m",
  timeToFailure: "1y",
  timeToRepair,
  separateRuns: true,
});
const SCALE = { name: "scale", do: [{ scale: { of: "deployment/default/app", replicas: 0 } }] };

afterEach(() => vi.restoreAllMocks());

async function measured(scenario: ScenarioModel, reference: boolean) {
  const simulate = vi.spyOn(Cluster.prototype, "run");
  const pair = vi.spyOn(Cluster.prototype, "endNow");
  for (const spy of [simulate, pair]) spy.mockClear();
  const runs = await runsOf({ ...scenario, options: { events: true, reference } });
  const results = runs.map(({ steps: _, etcdSteps: _etcd, ...run }) => run);
  return { results, simulations: simulate.mock.calls.length + pair.mock.calls.length };
}

describe("the runs for the yearly downtime", () => {
  // The reference, and a run with two failures, also need runs to find the blame for the outage.
  it.each<[string, object[], object, number, number]>([
    ["three failures share the run without one", [lost("a"), lost("b"), lost("c")], {}, 3 + 1, 3 * 3 + 1],
    ["each round has its own such run", [lost("a"), lost("b")], { replications: 4 }, 4 + 2, 4 * 3 + 2],
    ["a repair within the run needs no second one", [lost("a", "5m")], {}, 1 + 1, 3 + 1],
    ["runs of different lengths are not shared", [lost("a", "5m"), lost("b")], {}, 2 + 2, 2 * 3 + 1],
    ["early repairs have their own runs", [lost("a", { uniform: { min: "1m", max: "1h" } })], {}, 4, 5 + 1],
    [
      "an action after the horizon needs a new run",
      [lost("a")],
      { actors: [{ ...SCALE, at: "20m" }] },
      3,
      3 + 1,
    ],
    [
      "another failure in the run needs a new run",
      [lost("a"), { name: "other", kind: "power", scope: { centre: "b" }, at: "4m" }],
      {},
      3 + 1,
      3 + 3,
    ],
  ])("equal the reference: %s", async (_, failures, spec, simulations, inReference) => {
    const scenario = scenarioOf({ pod: IN_CENTRE_A }, failures, spec);
    const [fast, reference] = [await measured(scenario, false), await measured(scenario, true)];
    expect(reference.results[0]?.failureCost?.services[0]?.downtimeUs).toBeGreaterThan(0);
    expect(fast.results).toEqual(reference.results);
    expect([fast.simulations, reference.simulations]).toEqual([simulations, inReference]);
  });
});
