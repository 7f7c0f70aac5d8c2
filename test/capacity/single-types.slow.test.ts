/**
 * An m6i.large has about 1.9 free cores and costs 1, and an m6i.xlarge has 3.9 and costs 2.5. For a pod of 3 cores with a high
 * priority and one of 1.5, the cheapest mix has a node of each type, at 3.5. The only single type that fits takes two m6i.xlarge, at 5.
 */
import { join } from "node:path";
import { sum } from "d3-array";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import { Verifier } from "../../src/capacity/verifier.ts";
import { Workspace } from "../app/cli/harness.ts";
import { simulateOneSeed } from "./one-seed.ts";
import { placementPlansIn } from "./placement-plans.ts";
import { HIGH_PRIORITY, tenantWorkload } from "./tenants.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

it.each([
  { mixNodesMin: 3, counts: { "a/web": 1, "a/web-m6i-large": 2 }, cost: 4.5 },
  { mixNodesMin: 4, counts: { "a/web": 2, "a/web-m6i-large": 0 }, cost: 5 },
])("the plan costs $cost if a mix passes its simulation only on $mixNodesMin nodes", async (expected) => {
  const { verify } = Verifier.prototype;
  const spy = vi.spyOn(Verifier.prototype, "verify");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: Verifier, counts, ...rest) {
    const result = await verify.call(this, counts, ...rest);
    if (counts["a/web-m6i-large"] === 0 || sum(Object.values(counts)) >= expected.mixNodesMin) return result;
    return { ...result, proofs: result.proofs.map((proof) => ({ ...proof, met: false, missed: [] })) };
  });
  const prices = workspace.write("prices.csv", "type,price\nm6i.large,1\nm6i.xlarge,2.5\n");
  const report = await placementPlansIn(workspace)(
    { a: [{ name: "web", count: 2, instanceType: "m6i.xlarge" }] },
    [
      HIGH_PRIORITY,
      tenantWorkload("large", 1, 3, { priorityClassName: "high" }),
      tenantWorkload("small", 1, 1.5),
    ],
    {
      types: ["m6i.large", "m6i.xlarge"],
      prices: join(workspace.folder, prices),
      simulate: true,
      challenge: false,
    },
  );
  expect(report).toMatchObject({
    simulated: true,
    settled: true,
    plan: { search: { counts: expected.counts, cost: expected.cost } },
    byPlacement: { nodes: 2, cost: 3.5 },
  });
});
