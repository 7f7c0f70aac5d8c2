/** Tests what a plan derives from the traffic and the load of a scenario, without simulating it. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { StatedDay } from "../../src/assessment/states/day.ts";
import { HOUR, MILLISECOND, MINUTE } from "../../src/base/units/time.ts";
import { bottlenecksOf, bottlenecksText } from "../../src/capacity/bottlenecks.ts";
import { withMeasuredLoad } from "../../src/capacity/measured-load.ts";
import { withBusiestMonths } from "../../src/capacity/months/busiest-months.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { Workspace } from "../app/cli/harness.ts";
import { specOf, textOf } from "../assessment/challenge/support.ts";
import { partly } from "../hand-made.ts";
import { app, company } from "../outages/company.ts";
import { autoscalerOf } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const [WEB, API] = ["deployment/default/web", "deployment/default/api"];

type Service = Partial<{ rate: number; cpuMs: number; replicas: number; cores: number; shape: object }>;

/** By default, a Service has 100 requests per second of 10ms each, which keep its two cores half busy. */
function modelOf(services: Record<string, Service>, more: object[] = []): Model {
  const all = Object.entries(services);
  const objects = all.flatMap(([name, { replicas = 2, cores = 1 }]) => app(name, replicas, { cpu: cores }));
  const traffic = all.map(([service, { rate = 100, shape }]) => ({
    service,
    from: { a: `${rate}/s` },
    shape,
  }));
  const load = all.map(([name, { cpuMs = 10 }]) => ({ of: `deployment/default/${name}`, cpu: `${cpuMs}ms` }));
  return company(1, [...objects, ...more], { horizon: "12h" }, { defaultTraffic: undefined, traffic, load })
    .model;
}

const doubledAt = (hour: number) => ({
  steps: [
    { at: `${hour}h`, times: 2 },
    { at: `${hour + 1}h`, times: 1 },
  ],
});
const daily = (at: string) => ({ daily: { peak: 2, at } });

describe("a bottleneck", () => {
  it.each<[string, Service, number, number]>([
    ["one core of work", {}, 4, 2],
    ["larger pods", { rate: 400, cores: 2 }, 7, 4],
    ["a step", { shape: doubledAt(1) }, 7, 4],
    ["a daily peak", { shape: daily("1h") }, 7, 4],
    ["bursts", { shape: { bursts: { every: "1h", for: "1m", times: 2 } } }, 7, 4],
    ["more than 20 times the replicas can serve", { rate: 10_000 }, 40, 20],
  ])("is tried with replicas that are 30 percent busy, for %s", async (_, web, replicas, nodesFactor) => {
    const tried: unknown[] = [];
    const found = await bottlenecksOf(modelOf({ web }), async (sizes, factor) => {
      tried.push([sizes.get(WEB), factor]);
      return false;
    });
    expect(tried).toEqual([
      [undefined, nodesFactor],
      [replicas, nodesFactor],
    ]);
    expect(found).toEqual([]);
  });

  it("takes no simulation if the pods are less busy than that", async () => {
    expect(await bottlenecksOf(modelOf({ web: { rate: 59 } }), () => expect.unreachable())).toEqual([]);
  });

  it.each([3, 4, 9, 14])("names only the workload that needs %d replicas", async (needed) => {
    const found = await bottlenecksOf(
      modelOf({ api: {}, web: { rate: 400 } }),
      async (sizes) => (sizes.get(WEB) ?? 2) >= needed,
    );
    expect(bottlenecksText(found)).toBe(
      `default/web needs ${needed} replicas instead of 2 for this load (confirmed by simulation)`,
    );
  });

  it("is sized with the replicas that were found for the workloads before it", async () => {
    const found = await bottlenecksOf(
      modelOf({ api: {}, web: {} }),
      async (sizes) => (sizes.get(API) ?? 2) + (sizes.get(WEB) ?? 2) >= 7,
    );
    expect(found.map(({ needed }) => needed)).toEqual([3, 4]);
  });

  it("is the maxReplicas of a workload that has an autoscaler", async () => {
    const model = modelOf({ api: {}, web: { rate: 400 } }, [autoscalerOf("api", 9), autoscalerOf("web", 5)]);
    const found = await bottlenecksOf(model, async (sizes) => (sizes.get(WEB) ?? 5) >= 8);
    expect(bottlenecksText(found)).toContain("default/web needs a maxReplicas of 8 instead of 5");
  });
});

describe("the busiest moment", () => {
  it.each<[string, Service, Service, number]>([
    ["is the start if the traffic is constant", {}, {}, 0],
    [
      "has the most CPU work",
      { shape: doubledAt(1), rate: 200 },
      { shape: doubledAt(3), cpuMs: 30 },
      3 * HOUR,
    ],
    [
      "has the most requests if the work is equal",
      { shape: doubledAt(1), cpuMs: 20 },
      { shape: doubledAt(3), rate: 200 },
      3 * HOUR,
    ],
    ["is the first of equal ones", { shape: doubledAt(3) }, { shape: doubledAt(1) }, HOUR],
    ["lies between two daily peaks", { shape: daily("2h") }, { shape: daily("250m") }, 185 * MINUTE],
    [
      "is the last millisecond before a step down",
      { shape: daily("9h") },
      { shape: doubledAt(1), rate: 900 },
      2 * HOUR - MILLISECOND,
    ],
    ["can be beyond the horizon", { shape: doubledAt(1) }, { shape: doubledAt(12), rate: 900 }, 12 * HOUR],
  ])("%s", (_, web, api, atUs) => {
    expect(new StatedDay(modelOf({ web, api })).busiest().atUs).toBe(atUs);
  });
});

it.each<[string, Service[], number[]]>([
  ["no month if the loads differ only by rounding", [{}, { rate: 100.001 }, {}], [0]],
  [
    "the last month with the most traffic",
    [{}, { rate: 200, replicas: 8 }, { rate: 200, replicas: 8 }],
    [0, 2],
  ],
  ["the month with the fewest cores for its work", [{}, { cores: 0.5 }, { cores: 2 }], [0, 1]],
  ["the month with the most expensive requests", [{}, { cpuMs: 20 }, { cpuMs: 5 }], [0, 1]],
])("a plan by month also simulates %s", (_, months, expected) => {
  const modelIn = (month: number): Model => modelOf({ web: months[month] ?? {} });
  expect(withBusiestMonths([0], [0, 1, 2], partly({ modelIn }), modelIn(0))).toEqual(expected);
});

describe("measured use", () => {
  const DB = "statefulset/default/db";
  const write = (name: string, text: string): string => join(workspace.folder, workspace.write(name, text));
  const TAKEN = { busyFromUsage: true };
  const HALF_BUSY = [{ of: WEB, busy: "50%" }];

  /** Both workloads have two pods that request two cores each. `cores` has the use of each measured pod. */
  async function measure(cores: Record<string, number>, options: PlanOptions, load?: object[]) {
    const objects = [...app("web", 2, { cpu: 2 }), ...app("db", 2, { cpu: 2, kind: "StatefulSet" })];
    const spec = specOf(objects, { applications: { rules: [{ of: DB, profile: "patroni" }] } }, { load });
    const pods = Object.keys(cores).map((pod) => `default/${pod}`);
    const csv = `Time,${pods}\n2026-03-02 00:00:00,${Object.values(cores)}\n`;
    const all: PlanOptions = { ...options, ...(pods.length > 0 && { usage: [write("cpu.csv", csv)] }) };
    const opened = await openScenario(write("scenario.yaml", textOf(spec)), all, "first");
    const warnings: string[] = [];
    const { parsed } = withMeasuredLoad(opened, (line) => warnings.push(line));
    return { load: parsed.scenario.spec.workload?.load, warnings };
  }

  it.each<[string, Record<string, number>, string, string]>([
    ["the mean of the pods", { "web-1": 0.5, "web-2": 1.1 }, WEB, "40%"],
    [
      "the work of all pods, if more ran than the manifest has",
      { "web-1": 1, "web-2": 1, "web-3": 1 },
      WEB,
      "75%",
    ],
    ["one pod, if the other was not measured", { "web-1": 0.24688 }, WEB, "12.34%"],
    ["the busiest pod of a store whose primary serves", { "db-0": 0.2, "db-1": 1.2 }, DB, "60%"],
  ])("sets busy from %s", async (_, cores, of, busy) => {
    expect(await measure(cores, TAKEN)).toEqual({ load: [{ of, busy }], warnings: [] });
  });

  it.each([
    [0.78, "39"],
    [0.82, undefined],
    [1.25, undefined],
    [1.26, "63"],
  ])("of %d cores contradicts a stated core only beyond a factor of 1.25", async (cores, percent) => {
    const warnings = percent ? [expect.stringContaining(`(50 % busy, measured ${percent} %)`)] : [];
    expect(await measure({ "web-1": cores }, {}, HALF_BUSY)).toEqual({ load: HALF_BUSY, warnings });
  });

  it("replaces the load of a pattern, but not that of a named workload", async () => {
    const load = [{ of: "statefulset/default/*", busy: "10%" }, ...HALF_BUSY];
    expect(await measure({ "web-1": 1.1, "db-0": 1.2 }, TAKEN, load)).toEqual({
      load: [...load, { of: DB, busy: "60%" }],
      warnings: [],
    });
  });

  it("changes nothing without the flag", async () => {
    expect(await measure({ "db-0": 1 }, {}, HALF_BUSY)).toEqual({ load: HALF_BUSY, warnings: [] });
  });

  it.each([
    [49, false],
    [50, true],
    [101, false],
  ])("at the percentile %d is taken: %s", async (percentile, isTaken) => {
    const { load } = await measure({ "web-1": 1 }, { ...TAKEN, percentile });
    expect(load).toEqual(isTaken ? HALF_BUSY : undefined);
  });

  it("is required by --busy-from-usage", async () => {
    await expect(measure({}, TAKEN)).rejects.toThrow("--usage");
    const unmatched = measure({ "other-1": 1 }, TAKEN);
    await expect(unmatched).rejects.toThrow("--busy-from-usage");
    await expect(unmatched).rejects.toThrowErrorMatchingSnapshot();
  });
});
