/** Requests that an API server refuses because it has as many in hand as it may. */
import { describe, expect, it } from "vitest";
import { MILLISECOND, MINUTE, SECOND } from "../../../src/base/units/time.js";
import type { Variate } from "../../../src/base/units/variate.js";
import {
  ListQueue,
  RETRY_AFTER_US,
  relistCost,
  Writers,
} from "../../../src/cluster/api-servers/in-flight.js";
import type { StudyModel } from "../../../src/cluster/model.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { clusterOf, threeCentresStudy } from "../scenarios.js";

/** When the last of `count` lists is answered that come evenly within `withinUs`, each tried again a second after a refusal. */
function literally(limit: number, count: number, withinUs: number, listUs: number): number {
  const tries = Array.from({ length: count }, (_, nth) => (nth * withinUs) / count);
  const busy: number[] = [];
  let lastUs = 0;
  while (tries.length > 0) {
    tries.sort((a, b) => b - a);
    const now = tries.pop() ?? 0;
    for (let seat = busy.length - 1; seat >= 0; seat--) if ((busy[seat] ?? 0) <= now) busy.splice(seat, 1);
    if (busy.length < limit) {
      busy.push(now + listUs);
      lastUs = Math.max(lastUs, now + listUs);
    } else tries.push(now + RETRY_AFTER_US);
  }
  return lastUs;
}

describe("lists of clients that lost their watches", () => {
  it.each([
    [20, 400, 10],
    [20, 2_000, 20],
    [40, 4_000, 50],
  ])("at a server that takes %i at a time, %i lists of %i ms each, are answered when a literal server has answered them", (limit, count, ms) => {
    const withinUs = 0.8 * SECOND;
    const queue = new ListQueue(limit);
    const { delayUs, refused } = queue.add(0, withinUs, count * ms * MILLISECOND);
    const literalUs = literally(limit, count, withinUs, ms * MILLISECOND);
    expect(refused > 0).toBe(literalUs > withinUs + ms * MILLISECOND);
    expect(Math.abs(withinUs + delayUs - literalUs)).toBeLessThanOrEqual(RETRY_AFTER_US);
    expect(queue.isFull(withinUs)).toBe(refused > 0);
  });

  it("are no storm for the default limit in a cluster of some hundred nodes, and one in a cluster of thousands", () => {
    const lateUs = (nodes: number, services: number): number => {
      const { workUs } = relistCost({ nodes, pods: 30 * nodes, services }, MILLISECOND);
      return new ListQueue(400).add(0, 0.8 * SECOND, workUs).delayUs;
    };
    expect(lateUs(300, 300)).toBe(0);
    expect(lateUs(5_000, 5_000)).toBeGreaterThan(5 * SECOND);
  });

  it("keep schedulers and controllers waiting, too", () => {
    const servers = ["production", "local-dr", "remote-dr"].map(
      (centre) => `{ apiServer: kube-apiserver-${centre}-0 }`,
    );
    const failure = `    - { kind: crash, scope: { all: [${servers}] }, at: 3m, for: 20s }`;
    const studyWith = (maxRequestsInflight: number): StudyModel => {
      const study = threeCentresStudy(failure, { horizon: "8m" });
      const { controlPlane } = study.model;
      const requestUs: Variate = { kind: "constant", value: 0.3 * SECOND };
      const apiServers = { ...controlPlane.apiServers, maxRequestsInflight, requestUs };
      return { ...study, model: { ...study.model, controlPlane: { ...controlPlane, apiServers } } };
    };
    /** When a pod is bound that replaces one deleted after the servers are back. */
    const boundUs = (study: StudyModel): number => {
      const { cluster } = clusterOf(study);
      cluster.sim.run(3 * MINUTE + 22 * SECOND);
      const [victim] = cluster.store.livePods;
      if (victim === undefined) throw new Error("a pod runs");
      const client = cluster.api.client("test", () => 0, 0, 0);
      client.submit({ type: "deletePod", pod: victim.id, gracePeriodUs: 0 });
      cluster.sim.run(8 * MINUTE);
      return cluster.store.pods.at(-1)?.boundUs ?? Number.NaN;
    };
    const refusals = ({ model, policies: [policy] }: StudyModel): number => {
      if (policy === undefined) throw new Error("a study has a policy");
      const { conditions = [] } = simulate(model, policy, 0);
      return conditions.filter(({ condition }) => condition === "tooManyRequests").length;
    };
    const [free, full] = [studyWith(400), studyWith(1)];
    expect([refusals(free), refusals(full) > 0]).toEqual([0, true]);
    expect(boundUs(full)).toBeGreaterThan(boundUs(free) + SECOND);
  });
});

describe("clients that write", () => {
  it("have a place each, however much they have in hand", () => {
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
