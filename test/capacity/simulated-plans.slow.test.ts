/** Plans with short simulations. Each node has 4 CPUs, and each pod requests one. */

import { existsSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { present } from "../../src/base/assert.ts";
import { LossSimulator } from "../../src/capacity/loss-simulator.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { PlanFolder } from "../../src/capacity/plan-folder.ts";
import { type PlanHooks, type PlanOptions, PlanStopped } from "../../src/capacity/plan-options.ts";
import { withTimeToStart } from "../../src/capacity/running-cluster.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import { objectivePart } from "../../src/scenario/init/parts/objectives.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const EIGHT_PODS = [workloadOf("web", 8)];
const IDEAL = { controlPlane: { mode: "ideal" } };
const NO_PENDING_PODS = { metric: "podsPendingAtEnd", atMost: 0 };

function planOf(
  spec: object,
  options: PlanOptions,
  execution: Partial<PlanHooks> = {},
  pool = nodePool("web", 3),
) {
  const file = writeScenario(workspace, { a: [pool] }, EIGHT_PODS, { ...IDEAL, ...spec });
  return findPlan(file, { out: `${file}-plan`, ...options }, { workers: 0, ...execution });
}

describe("a plan for one pool", () => {
  it("reports each count with its missed objectives and its constraint, and writes its runs", async () => {
    const events: string[] = [];
    const execution: Partial<PlanHooks> = {
      onSearch: ({ min, max }) => events.push(`${min} to ${max}`),
      onEvaluated: ({ count, met }) => events.push(`${count} ${met}`),
      onWarning: (line) => events.push(line.replace(/.*warning: (one pool).*/, "$1")),
    };
    const spec = {
      objectives: [NO_PENDING_PODS, { metric: "evictions", atMost: 0 }],
      plan: { pool: "a/web", min: 1, max: 2, survive: ["anyNode"] },
    };
    const plan = await planOf(spec, { horizon: 90_000_000 }, execution);
    if (plan.kind !== "singlePool") throw new Error("expected a plan of one pool");
    const { enough, tooFew } = plan.report;
    expect(events).toEqual(["one pool", "1 to 2", "2 true", "1 false"]);
    expect(enough).toEqual({
      count: 2,
      met: true,
      detail: expect.stringMatching(/podsPendingAtEnd.*; .*evictions/),
    });
    expect(tooFew).toEqual({
      count: 1,
      met: false,
      detail: expect.not.stringContaining("evictions"),
      binding: expect.objectContaining({ kind: "resource" }),
    });
    expect([
      plan.isFeasible,
      [...plan.results.keys()],
      existsSync(`${plan.folder}/nodes-1/manifest.json`),
    ]).toEqual([true, [2, 1], true]);
    expect(plan.replayCommand(present(enough, "a count"))).toContain("--nodes a/web=2");
    expect(parse(plan.planned?.text ?? "")).toMatchObject({
      metadata: { name: "small-planned" },
      spec: { horizon: "1m30s", topology: { sites: [{ centres: [{ nodePools: [{ count: 2 }] }] }] } },
    });
  });

  it("doubles the runs while the interval of an objective contains its limit and is too wide", async () => {
    const evaluationOf = async (atMost: number, options: PlanOptions = {}) => {
      const spec = {
        warmUp: "0s",
        horizon: "30s",
        replications: 2,
        objectives: [{ metric: "startupP99", atMost: `${atMost.toFixed(3)}s` }],
      };
      const plan = await planOf(spec, { pool: "a/web", min: 2, max: 2, ...options });
      if (plan.kind !== "singlePool") throw new Error("expected a plan of one pool");
      const replay = plan.replayCommand(present(plan.report.evaluations[0], "an evaluation"));
      return {
        ...plan.report.evaluations[0],
        replay,
        row: present(plan.results.get(2)?.summary[0], "a row"),
      };
    };
    const { row, undecided } = await evaluationOf(1000);
    const mean = row.mean ?? 0;
    const width = ((row.ci95High ?? 0) - mean) / mean;
    expect(undecided).toBeUndefined();
    // From two runs to four, Student's t falls to a quarter, so one step is enough.
    expect(await evaluationOf(mean, { until: 0.99 * width })).toMatchObject({
      replications: 4,
      replay: expect.stringContaining("--replications 4"),
      row: { n: 4 },
    });
    expect(await evaluationOf(mean, { until: 1.01 * width })).toMatchObject({
      undecided: [{ metric: "startupP99" }],
      row: { n: 2 },
    });
  });
});

describe("a plan for all pools", () => {
  it("simulates its counts, and writes a counter-example for one node fewer", async () => {
    const plan = await planOf({}, {});
    expect(plan.report).toMatchObject({
      simulated: true,
      settled: true,
      losses: 0,
      plan: { search: { cost: 2, proven: true } },
      proofs: [
        { met: true },
        { met: false, counts: { "a/web": 1 }, replay: expect.stringContaining("counter-example-1.yaml") },
      ],
    });
    expect(
      ["byPlacement", "setAside", "hopeless", "outagesAsToday"].filter((key) => key in plan.report),
    ).toEqual([]);
  });

  it("has more nodes than the placement if an objective needs them", async () => {
    const plan = await planOf(
      {
        warmUp: "0s",
        horizon: "1s",
        objectives: [{ metric: "utilisationMax", of: "resource/cpu", atMost: 0.9 }],
      },
      {},
    );
    expect(plan.report).toMatchObject({
      byPlacement: { nodes: 2, cost: 2 },
      plan: { search: { cost: 3, proven: false } },
    });
  });

  it("is not simulated if an ideal control plane would not notice the losses, and its file has a managed one", async () => {
    const plan = await planOf({}, { survive: ["anyNode"] });
    expect(plan.report).toMatchObject({ simulated: false });
    expect(parse(plan.planned?.text ?? "").spec.controlPlane).toEqual({ managed: true });
  });

  it("keeps the counts that it has found when it is interrupted, and stops if it has none", async () => {
    const [early, late] = [new AbortController(), new AbortController()];
    await expect(planOf({}, {}, { signal: early.signal, onSearching: () => early.abort() })).rejects.toThrow(
      PlanStopped,
    );
    const plan = await planOf(
      {},
      { sizes: true },
      { signal: late.signal, onSimulating: () => void late.abort() },
    );
    expect(plan).toMatchObject({
      planned: undefined,
      report: { stopped: true, simulated: false, plan: { search: { cost: 2 }, oneLess: [] } },
    });
    expect(plan.report).not.toHaveProperty("sizes");
  });

  it.each([
    ["2m", []],
    ["20s", [{ atMost: "20s" }]],
  ])("keeps the objective of seatrial init only if it was edited: %s", async (atMost, kept) => {
    const { spec, assumptions } = objectivePart({ objects: [] });
    const objectives = spec?.objectives?.map((one) => ({ ...one, atMost }));
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    };
    const file = writeScenario(workspace, { a: [nodePool("web", 3)] }, [...EIGHT_PODS, service], {
      objectives,
      assumptions,
    });
    const { opened } = await setUpPlan(await openScenario(file, {}, "first"));
    expect(opened.parsed.scenario.spec.objectives).toMatchObject(kept);
  });

  it.each([
    [
      "keeps rented nodes for a later month",
      [nodePool("web", 4, { procurement: { ownership: "rented", leadTime: "2mo" } })],
      [[4], [4]],
    ],
    [
      "rents the nodes that cannot be bought in time",
      [
        nodePool("web", 3, { procurement: { leadTime: "2mo" } }),
        nodePool("burst", 0, { procurement: { ownership: "rented" } }),
      ],
      [
        [3, 0],
        [3, 1],
      ],
    ],
  ])("%s if only the simulation needs them", async (_, pools, counts) => {
    // The 8 pods become 9 and 11, which fit on 3 nodes but use more than 80 % of them.
    const objectives = [{ metric: "utilisationMax", of: "resource/cpu", atMost: 0.8 }];
    const spec = { ...IDEAL, warmUp: "0s", horizon: "1s", objectives };
    const file = writeScenario(workspace, { a: pools }, EIGHT_PODS, spec);
    const plan = await findPlan(file, { out: `${file}-plan`, growth: 0.15, months: 2 }, { workers: 0 });
    const months = (plan.kind === "multiPool" && plan.report.byMonth?.months.slice(1)) || [];
    expect(months.map((month) => month.missing ?? Object.values(month.counts))).toEqual(counts);
  });

  it("says that no month was planned if it is interrupted", async () => {
    const [stop, warnings] = [new AbortController(), [] as string[]];
    const onWarning = (line: string) => warnings.push(line);
    await planOf(
      {},
      { growth: 0.1, months: 1 },
      { signal: stop.signal, onSimulating: () => void stop.abort(), onWarning },
    );
    expect(warnings).toEqual([expect.stringContaining("no month was planned")]);
  });

  it.each([
    [1, [3], [3, 3, 3, 3]],
    [0.8, [1, 2, 3], [3, 3, 4, 4]],
  ])("with a utilisation of at most %d simulates the months %j", async (atMost, simulated, counts) => {
    // The 8 pods become 9, 10 and 11.
    const spec = {
      warmUp: "0s",
      horizon: "1s",
      objectives: [{ metric: "utilisationMax", of: "resource/cpu", atMost }],
    };
    const plan = await planOf(spec, { growth: 0.1, months: 3 });
    const byMonth = plan.kind === "multiPool" ? plan.report.byMonth : undefined;
    expect(byMonth).toMatchObject({
      simulated,
      lasts: counts.lastIndexOf(3),
      months: counts.map((count) => ({ counts: { "a/web": count } })),
    });
  });
});

describe("the warm-up of a running cluster", () => {
  it.each<[PlanOptions, boolean]>([
    [{}, true],
    [{ simulate: false }, false],
    [{ warmUp: 0 }, false],
  ])("with %j is extended until the pods are Ready: %s", async (options, isExtended) => {
    const file = writeScenario(workspace, { a: [nodePool("web", 1)] }, [workloadOf("web", 1)], {
      ...IDEAL,
      warmUp: "0s",
    });
    const opened = await openScenario(file, options, "first");
    expect((await withTimeToStart(opened)) !== opened).toBe(isExtended);
  });
});

describe("the losses that a plan simulates", () => {
  async function lossesOf(survive: Survival[], podCount: number): Promise<string[]> {
    const pools = { a: [..."pqrs"].map((name) => nodePool(name, 1)), b: [nodePool("p", 1)] };
    const file = writeScenario(workspace, pools, [workloadOf("web", 1)], { replications: 3 });
    const options: PlanOptions = { out: `${file}-plan`, survive };
    const setup = await setUpPlan(await openScenario(file, options, "first"));
    const execution = { workers: 0 };
    const folder = new PlanFolder({ file, options, execution });
    folder.claim("small");
    const simulator = new LossSimulator({
      ...setup,
      folder,
      journal: folder.openJournal(setup.opened, { policies: [setup.policy] }),
      execution,
      resize: setup.sizing.applyTo,
      podCount,
    });
    const losses = await simulator.losses({ counts: {}, seed: 0 }).finally(() => folder.release());
    return losses.map(({ name, rounds }) => `${name} x${rounds}`);
  }

  it("share three times the runs among the nodes, of which a large cluster tries three", async () => {
    // Seven failures share nine runs.
    expect(await lossesOf(["anyCentre", "anyNode"], 1000)).toEqual([
      "centre a x3",
      "centre b x3",
      ...["a-p", "a-q", "a-r", "a-s", "b-p"].map((pool) => `node ${pool}-0 x2`),
    ]);
    expect(await lossesOf(["anyNode"], 5000)).toEqual(["node a-p-0 x2", "node a-r-0 x2", "node b-p-0 x2"]);
  });
});
