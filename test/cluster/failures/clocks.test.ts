/** Clocks of nodes: a lease counts only where its time is later than what the node controller has seen before. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { clusterOf, threeCentresStudy } from "../scenarios.js";

/** Seconds of the run, each tenth one, in which node 1 is not Ready while its clock is wrong from 3 to 7 min, and after. */
function unheard(fault: string): number[] {
  const failure = `    - { kind: clock, scope: { node: production-web-1 }, at: 3m, for: 4m, ${fault} }`;
  const { cluster } = clusterOf(threeCentresStudy(failure, { horizon: "12m" }));
  const seconds: number[] = [];
  for (let second = 60; second <= 720; second += 2) {
    cluster.sim.run(second * SECOND);
    if (cluster.store.node(1).ready !== "True") seconds.push(second);
  }
  return seconds;
}

const PUT_RIGHT = (7 * MINUTE) / SECOND;

describe("a clock that drifts", () => {
  it("harms nothing while it is fast, and sets the node back by what it gained when it is put right", () => {
    const seconds = unheard("rate: 1.5");
    expect(seconds[0]).toBeGreaterThan(PUT_RIGHT + 40);
    // 2 min ahead: its renewals count again 2 min after they did last.
    expect(seconds.at(-1)).toBeLessThan(PUT_RIGHT + 135);
  });

  it("harms nothing at all where it gains less than the grace period", () => {
    expect(unheard("rate: 1.1")).toEqual([]);
    expect(unheard("rate: 0.9")).toEqual([]);
  });

  it("keeps the node from renewing in time where it is slow enough", () => {
    const seconds = unheard("rate: 0.1");
    expect(seconds.length).toBeGreaterThan(0);
    expect(seconds[0]).toBeGreaterThan(3 * 60 + 40);
    expect(seconds.at(-1)).toBeLessThan(PUT_RIGHT + 30);
  });
});

it("nodes whose clocks were set back are told with that cause", () => {
  const failure = "    - { kind: clock, scope: { node: production-web-1 }, at: 3m, back: 5m }";
  const { model, policies } = threeCentresStudy(failure, { horizon: "12m" });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const { conditions = [] } = simulate(model, policy, 0);
  expect(conditions.find(({ condition }) => condition === "notReady")?.cause).toBe("clock");
});
