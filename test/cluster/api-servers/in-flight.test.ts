/** Tests the requests that an API server rejects because it has reached its in-flight limit. */
import { describe, expect, it } from "vitest";
import { MILLISECOND, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type { Variate } from "../../../src/base/units/variate.ts";
import {
  ListQueue,
  RETRY_AFTER_US,
  relistCost,
  Writers,
} from "../../../src/cluster/api-servers/in-flight.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";

/**
 * A reference implementation that simulates each LIST request separately. `count` requests arrive evenly over
 * `withinUs`. Each takes `listUs`, and is retried one second later if `limit` requests are already in flight.
 * Returns the time at which the last request completes.
 */
function referenceCompletionUs(limit: number, count: number, withinUs: number, listUs: number): number {
  const tries = Array.from({ length: count }, (_, nth) => (nth * withinUs) / count);
  const busy: number[] = [];
  let lastUs = 0;
  // All first tries come before the first retry, so appending the retries keeps the times in order.
  expect(withinUs).toBeLessThan(RETRY_AFTER_US);
  for (const now of tries) {
    for (let seat = busy.length - 1; seat >= 0; seat--) if ((busy[seat] ?? 0) <= now) busy.splice(seat, 1);
    if (busy.length < limit) {
      busy.push(now + listUs);
      lastUs = Math.max(lastUs, now + listUs);
    } else tries.push(now + RETRY_AFTER_US);
  }
  return lastUs;
}

describe("relists after broken watches", () => {
  it.each([
    [20, 400, 10],
    [20, 2_000, 20],
    [40, 4_000, 50],
  ])(
    "with a limit of %i, %i lists of %i ms each complete when they do in the reference implementation",
    (limit, count, ms) => {
      const withinUs = 0.8 * SECOND;
      const queue = new ListQueue(limit);
      const { delayUs, rejectedFraction } = queue.add(0, withinUs, count * ms * MILLISECOND);
      const referenceUs = referenceCompletionUs(limit, count, withinUs, ms * MILLISECOND);
      expect(rejectedFraction > 0).toBe(referenceUs > withinUs + ms * MILLISECOND);
      expect(Math.abs(withinUs + delayUs - referenceUs)).toBeLessThanOrEqual(RETRY_AFTER_US);
      expect(queue.isFull(withinUs)).toBe(rejectedFraction > 0);
    },
  );

  it("stay within the default limit with hundreds of nodes, but exceed it with thousands", () => {
    const lateUs = (nodes: number, services: number): number => {
      const { workUs } = relistCost({ nodes, pods: 30 * nodes, services }, MILLISECOND);
      return new ListQueue(400).add(0, 0.8 * SECOND, workUs).delayUs;
    };
    expect(lateUs(300, 300)).toBe(0);
    expect(lateUs(5_000, 5_000)).toBeGreaterThan(5 * SECOND);
  });

  it("also delay the scheduler and the controllers", () => {
    const servers = ["production", "local-dr", "remote-dr"].map(
      (centre) => `{ apiServer: kube-apiserver-${centre}-0 }`,
    );
    const failure = `    - { kind: crash, scope: { all: [${servers}] }, at: 3m, for: 20s }`;
    const scenarioWith = (maxRequestsInflight: number): ScenarioModel => {
      const compiled = threeCentresScenario(failure, { horizon: "8m" });
      const { controlPlane } = compiled.model;
      const requestUs: Variate = { kind: "constant", value: 0.3 * SECOND };
      const apiServers = { ...controlPlane.apiServers, maxRequestsInflight, requestUs };
      return { ...compiled, model: { ...compiled.model, controlPlane: { ...controlPlane, apiServers } } };
    };
    /**
     * Deletes a pod after the API servers have restarted, and returns the time at which its replacement is
     * bound.
     */
    const boundUs = (compiled: ScenarioModel): number => {
      const { cluster } = clusterOf(compiled);
      cluster.sim.run(3 * MINUTE + 22 * SECOND);
      const [victim] = cluster.store.livePods;
      if (victim === undefined) throw new Error("a pod runs");
      const client = cluster.api.client("test", () => 0, 0, 0);
      client.submit({ type: "deletePod", pod: victim.id, gracePeriodUs: 0 });
      cluster.sim.run(8 * MINUTE);
      return cluster.store.pods.at(-1)?.boundUs ?? Number.NaN;
    };
    const overloads = ({ model, policies: [policy] }: ScenarioModel): number => {
      if (policy === undefined) throw new Error("a study has a policy");
      const { conditions = [] } = simulate(model, policy, 0);
      return conditions.filter(({ condition }) => condition === "tooManyRequests").length;
    };
    const [free, full] = [scenarioWith(400), scenarioWith(1)];
    expect([overloads(free), overloads(full) > 0]).toEqual([0, true]);
    expect(boundUs(full)).toBeGreaterThan(boundUs(free) + SECOND);
  });
});

describe("the in-flight limit for writes", () => {
  it("counts each client once, however many writes it has in flight", () => {
    const writers = new Writers<string>(2);
    writers.begin("a");
    writers.begin("a");
    writers.begin("b");
    expect(["a", "b", "c"].map((client) => writers.admits(client))).toEqual([true, true, false]);
    writers.end("a");
    expect(writers.admits("c")).toBe(false);
    writers.end("a");
    expect(writers.admits("c")).toBe(true);
  });
});
