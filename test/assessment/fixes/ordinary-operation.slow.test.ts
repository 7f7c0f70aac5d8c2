import { expect, it } from "vitest";
import { modelWith, quietModel, reachedIn, STARTED_US } from "../../../src/assessment/fixes/quiet-runs.ts";
import { present } from "../../../src/base/assert.ts";
import { withValue } from "../../../src/base/units/plain-data.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { runJob } from "../../../src/placement/sampling/task.ts";
import { app } from "../../outages/company.ts";
import { autoscaler, budget, operatedClusterOf, zonesOf } from "../../remedies/operated-clusters.ts";
import { spread, ZONE } from "../challenge/support.ts";
import { blockedBetween, clusterWith } from "./operation-designs.ts";

const REQUIRED = spread("web", ZONE, "DoNotSchedule", { matchLabelKeys: ["pod-template-hash"] });

it("rehearses each operation as the simulation runs it", async () => {
  const counts = { finished: 0, blocked: 0 };
  for (let seed = 1; seed <= 12; seed++) {
    const { scenario, manifests } = operatedClusterOf(seed);
    const [web, ...others] = manifests;
    const path = ["spec", "template", "spec", "topologySpreadConstraints"];
    const constrained = withValue(web, path, REQUIRED.topologySpreadConstraints) as object;
    const { model: full, policies } = clusterWith(scenario.spec.topology, [constrained, ...others]);
    const [model, policy] = [quietModel(full), present(policies[0], "there is a policy")];
    const task = { kind: "sampling", model, policy, atUs: STARTED_US, rehearsesOperations: true } as const;
    for (const operation of (await runJob(task, 0)).operations?.[0] ?? []) {
      const { kind, nodes = [], reached, goal } = operation;
      const isFinished = reached === goal;
      const tried =
        kind !== "drain" ? [undefined] : isFinished ? model.topology.nodes.map(({ name }) => name) : nodes;
      const simulated = tried.map((node) => {
        const run = { ...operation, ...(node && { node }) };
        return reachedIn(simulate(modelWith(model, run), policy, 0).pods, run);
      });
      counts[isFinished ? "finished" : "blocked"]++;
      // Only an operation that the rehearsal finishes goes without a simulation.
      if (isFinished)
        expect(Math.min(...simulated), `seed ${seed}: ${JSON.stringify(operation)}`).toBe(reached);
    }
  }
  expect(Math.min(counts.finished, counts.blocked)).toBeGreaterThan(2);
});

it("lets a node autoscaler add the node for which a drain waits", async () => {
  const web = (pod: object) => [...app("web", 4, { cpu: 0.25, pod }), budget("web")];
  const blockedWith = (max: number) => {
    const nodePools = [{ name: "w", count: 1, min: 1, max, allocatable: { cpu: "4", memory: "16Gi" } }];
    const topology = { sites: [{ name: "city", centres: ["a", "b"].map((name) => ({ name, nodePools })) }] };
    const fields = { autoscaling: { nodes: {} } };
    return blockedBetween(
      clusterWith(topology, web({}), fields),
      clusterWith(topology, web(REQUIRED), fields),
    );
  };
  expect(await blockedWith(2)).toEqual([]);
  expect(await blockedWith(1)).toMatchObject([{ kind: "drain" }]);
});

it("names the cluster in which an operation is blocked", async () => {
  const clusters = [
    { name: "near", centres: ["a"] },
    { name: "far", centres: ["b", "c"] },
  ];
  const design = (pod: object) =>
    clusterWith(zonesOf([1, 1, 0]), [...app("web", 1, { pod }), autoscaler("web", 1, 3)], { clusters });
  const blocked = await blockedBetween(design({}), design(REQUIRED));
  expect(blocked.filter(({ kind }) => kind === "scaling")).toMatchObject([
    { cluster: "far", pods: { after: 1 } },
  ]);
});
