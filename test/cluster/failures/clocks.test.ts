/**
 * Tests node clock skew. A lease renewal counts only if its timestamp is later than the last one that the
 * node controller saw.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";

/**
 * Skews the clock of node 1 from minute 3 to minute 7. Checks the node every 2 s, and returns the times, in
 * seconds, at which it is not Ready.
 */
function notReadySeconds(fault: string): number[] {
  const failure = `    - { kind: clock, scope: { node: production-web-1 }, at: 3m, for: 4m, ${fault} }`;
  const { cluster } = clusterOf(threeCentresScenario(failure, { horizon: "12m" }));
  const seconds: number[] = [];
  for (let second = 60; second <= 720; second += 2) {
    cluster.sim.run(second * SECOND);
    if (cluster.store.node(1).ready !== "True") seconds.push(second);
  }
  return seconds;
}

const CORRECTED_AT_SECONDS = (7 * MINUTE) / SECOND;

describe("a clock that drifts", () => {
  it("does no harm while it is fast, but makes the node Unknown when it is corrected backwards", () => {
    const seconds = notReadySeconds("rate: 1.5");
    expect(seconds[0]).toBeGreaterThan(CORRECTED_AT_SECONDS + 40);
    // The clock had gained 2 min (4 min at 1.5 times the normal rate). The node controller ignores lease
    // renewals until their timestamps pass the last one that it saw, which takes 2 min after the correction.
    expect(seconds.at(-1)).toBeLessThan(CORRECTED_AT_SECONDS + 135);
  });

  it("does no harm if it drifts by less than the grace period", () => {
    expect(notReadySeconds("rate: 1.1")).toEqual([]);
    expect(notReadySeconds("rate: 0.9")).toEqual([]);
  });

  it("makes the node renew its lease too late if it is slow enough", () => {
    const seconds = notReadySeconds("rate: 0.1");
    expect(seconds.length).toBeGreaterThan(0);
    expect(seconds[0]).toBeGreaterThan(3 * 60 + 40);
    expect(seconds.at(-1)).toBeLessThan(CORRECTED_AT_SECONDS + 30);
  });
});

it("nodes whose clocks were set back are reported with the cause clock", () => {
  const failure = "    - { kind: clock, scope: { node: production-web-1 }, at: 3m, back: 5m }";
  const { model, policies } = threeCentresScenario(failure, { horizon: "12m" });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const { conditions = [] } = simulate(model, policy, 0);
  expect(conditions.find(({ condition }) => condition === "notReady")?.cause).toBe("clock");
});
