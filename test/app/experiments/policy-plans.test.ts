import { afterAll, expect, it } from "vitest";
import { planPolicies } from "../../../src/app/experiments/policy-plans.ts";
import { openScenario } from "../../../src/experiments/input/open-scenario.ts";
import { nodePool, sizedWorkload, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "../cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Plans for two pods of this size, on nodes with 4 CPUs. */
async function needsFor(cpu: number) {
  const file = writeScenario(workspace, { a: [nodePool("app", 2)] }, [sizedWorkload("web", 2, cpu)]);
  const plans = await planPolicies(await openScenario(file, {}, "all"), ["anyNode"], {
    folder: workspace.folder,
    workers: 0,
  });
  return plans?.needs;
}

it("gives a policy a node for each large pod and a spare one, without a price if the file has none", async () => {
  expect(await needsFor(3)).toMatchObject([
    { policy: "default", folder: "plans/0-default", nodes: 3, price: null, isUnconfirmed: false },
  ]);
});

it("gives no number of nodes if a pod fits on none", async () => {
  expect(await needsFor(5)).toMatchObject([
    {
      nodes: null,
      result: "not enough",
      isUnconfirmed: true,
      caveat: expect.stringContaining("requests 5 of cpu"),
    },
  ]);
});
