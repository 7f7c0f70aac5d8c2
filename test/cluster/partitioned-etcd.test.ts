/** Guards the number of etcd's events in a whole cluster. test/etcd/steady-partition.test.ts tests the mechanism. */
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { threeCentresScenario } from "./scenarios.ts";

it("an hour with an isolated centre costs few etcd events, although the majority keeps committing", () => {
  const failure = "    - { kind: isolate, scope: { centre: production }, at: 2m }";
  const { model, policies } = threeCentresScenario(failure, { nodes: 1, replicas: 3, horizon: "1h" });
  const { etcdSteps, events } = simulate(model, present(policies[0], "a scenario has a policy"), 0, {
    events: true,
  });
  expect(events.findLast(({ kind }) => kind === "Pod/bound")?.atUs).toBeGreaterThan(180_000_000);
  // The reference needs over 600,000, and the first minute of the partition is always simulated.
  expect(etcdSteps).toBeGreaterThan(5_000);
  expect(etcdSteps).toBeLessThan(20_000);
});
