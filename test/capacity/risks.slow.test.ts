/** A plan challenges the placements on the nodes that it recommends. */

import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { withPlanFolder } from "../../src/capacity/plan-folder.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { plannedPool } from "../../src/capacity/planned.ts";
import { challengePools } from "../../src/capacity/pool-risks.ts";
import { challengePlanned } from "../../src/capacity/risks.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { Workspace } from "../app/cli/harness.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, serviceOf, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

/** Two pods prefer different nodes. With two nodes in a centre, its loss can take both, which costs about 6m. */
function scenarioOf(nodes: number, spec: object = {}): string {
  const spread = {
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: { app: "web" } },
  };
  const web = workspace.write(
    "k8s/web.yaml",
    JSON.stringify(workloadOf("web", 2, { topologySpreadConstraints: [spread] })),
  );
  const pools = [nodePool("app", nodes, { price: 1 })];
  return writeScenario(workspace, { a: pools, b: pools, c: pools }, [], {
    workload: {
      manifests: [web],
      objects: [serviceOf("web")],
      traffic: [{ service: "default/web", from: { metro: "1/s" }, inCluster: true }],
    },
    objectives: [
      { metric: "rto", of: "deployment/default/web", atMost: "3m", over: "worst", under: ["anyCentre"] },
    ],
    ...spec,
  });
}

const LOSSES = {
  horizon: "12m",
  failures: [{ kind: "power", scope: { eachCentre: true }, at: "2m", separateRuns: true }],
};

function planPool(nodes: number, ...flags: string[]) {
  const range = ["--pool", "a/app", "--min", `${nodes}`, "--max", `${nodes}`];
  return workspace.inFolder("plan", scenarioOf(nodes, LOSSES), ...range, "--out", "out", ...flags);
}

describe("the risks of a plan", () => {
  limitSamples(20);

  it("does not confirm nodes that passed by a lucky placement, and writes a witness that fails", async () => {
    const { code, stdout } = await planPool(2);
    expect(stdout).toMatch(/^FAIL {2}2 nodes in a\/app .* web\./);
    expect(sentencesWith(stdout, "FAIL")).toMatchSnapshot();
    expect(stdout).toContain("(k8s/web.yaml:1)");
    expect(code).toBe(1);
    expect(JSON.parse(workspace.read("out/plan.json")).isFeasible).toBe(false);
    const [{ witness }] = JSON.parse(workspace.read("out/plan.json")).placements.risks;
    expect((await workspace.inFolder("run", `out/${witness.file}`)).code).toBe(1);

    await planPool(2, "--no-simulate");
    expect(workspace.has(`out/${witness.file}`)).toBe(false);
  });

  const loss = { kind: "power", scope: { centre: "a" }, at: "2m" };
  it.each([
    ["a lone failure", [loss]],
    [
      "failures at different times",
      [loss, { ...loss, scope: { centre: "b" }, at: "3m" }].map((one) => ({ ...one, separateRuns: true })),
    ],
  ])("challenges %s", async (_, failures) => {
    const file = scenarioOf(2, { ...LOSSES, failures, plan: { pool: "a/app", min: 2, max: 2 } });
    const { isFeasible, placements } = await findPlan(file, { out: `${file}-plan` }, { workers: 0 });
    expect([isFeasible, placements]).toMatchObject([
      false,
      { risks: [{ of: "deployment/default/web", history: "new" }] },
    ]);
  });

  it("does not take a miss for cured because the file's own run has it", async () => {
    const objectives = [{ metric: "rto", of: "deployment/default/web", atMost: "1s", over: "worst" }];
    const file = scenarioOf(1, { ...LOSSES, objectives });
    const [options, execution] = [{ out: `${file}-plan` }, { workers: 0 }];
    const opened = await openScenario(file, {}, "first");
    const found = await withPlanFolder({ file, options, execution }, async (folder) => {
      folder.claim("small");
      const planned = await plannedPool(opened, { pool: "a/app", count: 1 }, folder.path);
      return challengePlanned(planned, { opened, folder, execution, depth: "placements" });
    });
    expect(found?.inNewCluster).toBe("missed");
  });

  it("passes over a design that holds only on some placements", async () => {
    const pools = Object.fromEntries(["a/app", "b/app", "c/app"].map((name) => [name, { min: 2, max: 2 }]));
    const file = scenarioOf(2, { plan: { pools, layouts: { only: ["clusterPerCentre"] } } });
    const { code, stdout } = await workspace.inFolder("plan", file, "--layouts", "--replications", "1");
    expect(stdout).toMatch(/^today .* needs fix$/m);
    expect(stdout).toMatch(/meets every objective is a cluster in each\s+centre/);
    expect(code).toBe(0);
  });

  it.each([
    [2, "missedAsToday"],
    [1, "missed"],
  ])("excuses only a weakness that today's nodes have too (%i in each centre)", async (today, expected) => {
    const file = scenarioOf(today);
    const options: PlanOptions = { survive: ["anyCentre"], out: `${file}-plan` };
    const execution = { workers: 0 };
    const opened = await openScenario(file, options, "first");
    const setup = await setUpPlan(opened);
    const nodes = { counts: { "a/app": 2, "b/app": 2, "c/app": 2 }, excused: [] };
    const found = await withPlanFolder({ file, options, execution }, (folder) => {
      folder.claim("small");
      return challengePools({ ...setup, resize: setup.sizing.applyTo }, nodes, {
        opened,
        folder,
        execution,
        depth: "placements",
      });
    });
    expect(found?.inNewCluster).toBe(expected);
  });
});

it("a plan keeps the exit code for a risk that needs history, except with --fail-on-risk", async () => {
  const file = scenarioOf(1, {
    ...LOSSES,
    topology: {
      sites: [
        { name: "metro", centres: ["a", "b"].map((name) => ({ name, nodePools: [nodePool("app", 1)] })) },
      ],
    },
  });
  const plan = (...flags: string[]) =>
    workspace.inFolder("plan", file, "--pool", "a/app", "--max", "1", ...flags);
  const { code, stdout } = await plan();
  expect(stdout).toContain("After a node upgrade, both pods of web");
  expect([code, (await plan("--fail-on-risk")).code]).toEqual([0, 1]);
});
