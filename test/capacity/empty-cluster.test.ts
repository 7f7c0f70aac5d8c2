import { afterAll, expect, it } from "vitest";
import { Planner } from "../../src/capacity/plan.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

it("one of several clusters needs a node even if it has no pods", async () => {
  const overrides = [{ of: "deployment/default/web", replicas: 0 }];
  const clusters = [
    { name: "main", centres: ["a"] },
    { name: "spare", centres: ["b"], workload: { overrides } },
  ];
  const pools = { a: [nodePool("web", 1)], b: [nodePool("web", 1)] };
  const file = writeScenario(workspace, pools, [workloadOf("web", 1)], { clusters });
  const { cluster, task } = await setUpPlan(await openScenario(file, {}, "first"));
  const planner = new Planner(cluster, { ...task, keepsZones: false });
  expect([0, 1].map((count) => planner.answer({ "b/web": count }))).toMatchObject([
    { fits: false, left: [], rule: expect.stringContaining("spare") },
    { fits: true },
  ]);
});
