/** Why a plan has this many nodes. Each node has 4 CPUs. breakdown.slow.test.ts has the other steps. */
import { afterAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { workloadOf } from "../small-scenario.ts";
import { placementPlansIn, THREE_NODES } from "./placement-plans.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
const planOf = placementPlansIn(workspace);

it("separates the capacity that a loss takes from the gaps that spreading leaves", async () => {
  // 3 nodes hold the 9 cores. Of up to 5 nodes that survive, each has a small pod, so none has 4 free cores for the large one.
  const containers = [{ name: "main", image: "main", resources: { requests: { cpu: "4" } } }];
  const large = workloadOf("large", 1, { containers, priorityClassName: "first" });
  const first = {
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: "first" },
    value: 1,
    preemptionPolicy: "Never",
  };
  const { breakdown } = await planOf(THREE_NODES, [first, large, workloadOf("small", 5)], {
    survive: ["anyNode"],
  });
  expect(breakdown?.sets.map(({ steps }) => steps)).toEqual([{ requests: 3, loss: 1, lossPacking: 3 }]);
});
