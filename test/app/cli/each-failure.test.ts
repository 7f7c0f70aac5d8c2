import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.js";
import { DAY, HOUR, MINUTE } from "../../../src/base/units/time.js";
import type { ScenarioModel } from "../../../src/cluster/model/model.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { openScenario } from "../../../src/experiments/input/open-scenario.js";
import type { ScenarioOptions } from "../../../src/experiments/input/options.js";
import { compileWithFailures } from "../../../src/outages/compile-failures.js";
import { Workspace } from "./harness.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const pool = (count: number): string =>
  `nodePools: [{ name: w, count: ${count}, allocatable: { cpu: "8", memory: 32Gi } }]`;
const oneZone = (count: number): string =>
  `{ regions: [{ name: eu, zones: [{ name: a, ${pool(count)} }] }] }`;
const TWO_REGIONS = `{ regions: [
    { name: eu, zones: [{ name: a, racks: 1, ${pool(2)} }, { name: b, racks: 1, ${pool(1)} }] },
    { name: us, zones: [{ name: c, ${pool(1)} }] } ] }`;

function workload(kind: string, name: string, replicas: number): string {
  return `
      - apiVersion: apps/v1
        kind: ${kind}
        metadata: { name: ${name} }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: ${name} } }
          template:
            metadata: { labels: { app: ${name} } }
            spec: { containers: [{ name: main, image: "app:1", resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }] } }`;
}

function scenario(topology: string, more = "", objects = workload("Deployment", "web", 2)): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  warmUp: 30s
  horizon: 10m
  controlPlane: { managed: true }
  topology: ${topology}
  workload:
    defaultTraffic: { rate: 10/s }
    objects:${objects}
${more}`;
}

async function compiledFrom(text: string, options: ScenarioOptions = { eachFailure: true }) {
  const file = join(workspace.folder, workspace.write("compiled.yaml", text));
  return compileWithFailures(await openScenario(file, options, "all"));
}

const namesOf = ({ model }: ScenarioModel): string[] => model.failures.map(({ name }) => name);

describe("--failure", () => {
  const text = scenario(
    TWO_REGIONS,
    `  replications: 4
  failures:
    - { name: first, kind: power, scope: { zone: a }, at: 2m, separateRuns: true }
    - { name: second, kind: power, scope: { zone: b }, at: 2m, separateRuns: true }
    - { name: always, kind: isolate, scope: { zone: c }, at: 1m }`,
  );

  it.each([
    ["second", ["second", "always"]],
    ["always", ["always"]],
    ["zone b lost", ["zone b lost"]],
    ["node c-w-0 drained", ["node c-w-0 drained"]],
  ])("%s keeps %j, with as many runs as it has among all", async (failure, names) => {
    const { compiled } = await compiledFrom(text, { failure });
    expect([namesOf(compiled), compiled.replications]).toEqual([names, 2]);
  });
});

describe("the failures of --each-failure", () => {
  it("are those of the topology in the file's terms, without a region of one zone or a rack of one node", async () => {
    const { compiled } = await compiledFrom(scenario(TWO_REGIONS));
    expect(namesOf(compiled)).toEqual([
      "region eu lost",
      ...["lost", "isolated"].flatMap((what) => ["a", "b", "c"].map((zone) => `zone ${zone} ${what}`)),
      ...["a-b", "a-c", "b-c"].map((link) => `link ${link} down`),
      "rack a-r1 lost",
      ...["a-w-0", "a-w-1", "b-w-0", "c-w-0"].map((node) => `node ${node} lost`),
    ]);
    expect(compiled.replications).toBe(3 * 15);
  });

  it("replace those of the file, and the runs get longer unless --horizon is given, with a warning", async () => {
    const text = scenario(
      oneZone(2),
      "  failures: [{ name: mine, kind: drain, scope: { node: a-w-0 }, at: 1m }]",
    );
    const { compiled, warnings } = await compiledFrom(text);
    expect(compiled.model.horizonUs).toBe(16 * MINUTE);
    expect(compiled.model.failures[0]?.occurrence).toEqual({ kind: "at", timesUs: [MINUTE] });
    expect(warnings.at(-1)).toContain("replaces the file's mine, and ends the runs at 16m instead of 10m");
    const short = await compiledFrom(text, { eachFailure: true, horizon: 5 * MINUTE });
    expect(short.compiled.model.horizonUs).toBe(5 * MINUTE);
  });

  it("get the file's rates, the published ones only on request, and otherwise none", async () => {
    const text = scenario(
      TWO_REGIONS,
      `  failures:
    - { kind: power, scope: { eachNode: true }, timeToFailure: 100d, timeToRepair: 1h }
    - { kind: linkDown, scope: { between: [c, a] }, at: 1m, separateRuns: true, timeToFailure: 50d, timeToRepair: 1h }
    - { kind: power, scope: { region: us }, timeToFailure: 900d, timeToRepair: 1h }`,
    );
    const rated = async (options: ScenarioOptions) => {
      const { compiled, warnings } = await compiledFrom(text, { eachFailure: true, ...options });
      expect(warnings.join()).not.toContain("replaces");
      return new Map(compiled.model.failures.map(({ name, expected }) => [name, expected]));
    };
    const every = (days: number) => ({
      timeToFailureUs: { kind: "constant", value: days * DAY },
      repairUs: { kind: "constant", value: HOUR },
    });
    const own = await rated({});
    expect(own.get("node b-w-0 lost")).toEqual(every(100));
    expect(own.get("link a-c down")).toEqual(every(50));
    expect(own.get("region us lost")).toEqual(every(900));
    expect([...own.values()].filter(Boolean)).toHaveLength(6);
    const published = await rated({ publishedRates: true });
    expect(published.get("node b-w-0 lost")).toEqual(every(100));
    expect([...published.keys()].filter((name) => published.get(name) === undefined)).toEqual([
      "region eu lost",
      ...["a", "b", "c"].map((zone) => `zone ${zone} isolated`),
    ]);
  });

  it("stand for 2,000 nodes with a few failures", async () => {
    const { compiled } = await compiledFrom(scenario(oneZone(2000)), {
      eachFailure: true,
      replications: 1,
      warmUp: 0,
    });
    expect(compiled.model.failures.map(({ name, standsFor }) => [name, standsFor])).toEqual([
      ["zone a lost", undefined],
      ["idle a node lost (1998)", 1998],
      ["a node of web lost (2)", 2],
    ]);
  });

  it("are refused if there are more than 10,000 different ones", async () => {
    const zones = Array.from({ length: 141 }, (_, zone) => `{ name: z${zone}, ${pool(1)} }`);
    await expect(compiledFrom(scenario(`{ regions: [{ name: eu, zones: [${zones}] }] }`))).rejects.toThrow(
      "expected at most 10000 different failures, got 10153",
    );
  });

  it("include the worst node of every run, whose RTO and RPO the loss of each node in turn confirms", async () => {
    const [nodes, rounds] = [14, 3];
    const objects =
      workload("StatefulSet", "pg", 2) + workload("Deployment", "cart", 1) + workload("Deployment", "web", 4);
    const text = scenario(
      oneZone(nodes),
      `  failures: [{ kind: power, scope: { eachNode: true }, at: 1m, separateRuns: true }]
  applications: { rules: [{ of: statefulset/default/pg, profile: patroni }] }`,
      objects,
    );
    const horizon = 8 * MINUTE;
    const { compiled: pruned } = await compiledFrom(text, {
      eachFailure: true,
      replications: rounds,
      horizon,
    });
    const { compiled: reference } = await compiledFrom(text, { horizon });
    const worstOf = ({ model, policies }: ScenarioModel, round: number) => {
      const worst = new Map<string, number>();
      for (const [turn, { targets }] of model.failures.entries()) {
        if (targets[0]?.kind !== "node") continue;
        const run = simulate(model, present(policies[0], "a policy"), round * model.failures.length + turn);
        for (const { metric, of, value } of run.metrics)
          worst.set(`${metric} ${of}`, Math.max(value, worst.get(`${metric} ${of}`) ?? 0));
      }
      return ["rto deployment/default/cart", "rto statefulset/default/pg", "rpo statefulset/default/pg"].map(
        (name) => worst.get(name) ?? 0,
      );
    };
    const ofNodes = pruned.model.failures.filter(({ targets }) => targets[0]?.kind === "node");
    expect(ofNodes.length).toBeLessThanOrEqual(nodes / 2);
    expect(ofNodes.reduce((sum, { standsFor = 1 }) => sum + standsFor, 0)).toBe(nodes);
    const cart = ofNodes.find(({ name }) => name === "a node of cart lost")?.targetByRound?.get("default");
    expect(new Set(cart?.map((target) => JSON.stringify(target))).size).toBeGreaterThan(1);
    for (let round = 0; round < rounds; round++) {
      const expected = worstOf(reference, round);
      expect(expected, `round ${round}`).not.toContain(0);
      expect(worstOf(pruned, round), `round ${round}`).toEqual(expected);
    }
  });
});

describe("a command with --each-failure", () => {
  const FLAGS = ["--each-failure", "--replications", "2", "--horizon", "4m"];
  workspace.write("shop.yaml", scenario(oneZone(6), "  policies: [default, BestFit]"));
  const rowsOf = (file: string): string[] => workspace.read(file).trim().split("\n").slice(1);

  it("prints a command that replays the same run, and merges shards to the same results", async () => {
    const { stdout } = await workspace.inFolder("compare", "shop.yaml", ...FLAGS, "--out", "all", "--json");
    const command = /"command": ?"seatrial (compare [^"]*--replication \d+[^"]*)"/.exec(stdout)?.[1] ?? "";
    await workspace.inFolder(...command.split(" "), "--out", "one");
    expect(rowsOf("one/failures.csv").length).toBeGreaterThan(0);
    expect(rowsOf("all/failures.csv")).toEqual(expect.arrayContaining(rowsOf("one/failures.csv")));
    expect(JSON.parse(workspace.read("all/manifest.json")).inputs.command).toContain("--each-failure");

    for (const shard of ["1/2", "2/2"])
      await workspace.inFolder("compare", "shop.yaml", ...FLAGS, "--out", "shards", "--shard", shard);
    await workspace.inFolder("merge", "shards", "--out", "merged");
    expect(workspace.read("merged/recovery.csv")).toBe(workspace.read("all/recovery.csv"));
  });

  it.each([
    [["run", "shop.yaml", "--published-rates"], "--published-rates: expected --each-failure as well"],
    [["run", "shop.yaml", "--each-failure", "--horizon", "2m"], "--horizon: expected more than 2m 30s"],
    [
      ["run", "shop.yaml", ...FLAGS, "--replication", "99"],
      "--replication: expected a replication from 0 to 5",
    ],
    [
      ["run", "etcd-layouts", "--each-failure"],
      "--each-failure: expected a Scenario or Study, got an EtcdStudy",
    ],
  ])("refuses %j", async (args, message) => {
    const { code, stderr } = await workspace.inFolder(...args);
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
