import { afterAll, describe, expect, it } from "vitest";
import { DAY, HOUR, MINUTE } from "../../../src/base/units/time.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import type { ScenarioOptions } from "../../../src/experiments/input/options.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { compiledFrom, oneZone, pool, scenario, TWO_REGIONS } from "./each-failure-scenarios.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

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
    const warning = warnings.map(formatProblem).at(-1);
    expect(warning).toMatch(/mine.*16m.*10m/);
    expect(warning?.replace(/^.*(?=compiled\.yaml)/, "")).toMatchSnapshot();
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
      expect(warnings.map(formatProblem).join()).not.toContain("replaces");
      return new Map(compiled.model.failures.map(({ name, expected }) => [name, expected]));
    };
    const every = (days: number) => ({
      timeToFailureUs: { kind: "constant", value: days * DAY },
      repairUs: { kind: "constant", value: HOUR },
    });
    const fromFile = await rated({});
    expect(fromFile.get("node b-w-0 lost")).toEqual(every(100));
    expect(fromFile.get("link a-c down")).toEqual(every(50));
    expect(fromFile.get("region us lost")).toEqual(every(900));
    expect([...fromFile.values()].filter(Boolean)).toHaveLength(6);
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
      /10000.*10153/,
    );
  });
});

describe("a command with --each-failure", () => {
  workspace.write("shop.yaml", scenario(oneZone(6)));

  it.each([
    [["run", "shop.yaml", "--published-rates"], /^--published-rates: .*--each-failure/],
    [["run", "shop.yaml", "--each-failure", "--horizon", "2m"], /^--horizon: .*2m 30s/],
    [
      ["run", "shop.yaml", "--each-failure", "--replications", "2", "--replication", "99"],
      /^--replication: .*0 to 5/,
    ],
    [["run", "etcd-layouts", "--each-failure"], /^--each-failure: .*EtcdStudy/],
  ])("refuses %j", async (args, values) => {
    const { code, stderr } = await workspace.inFolder(...args);
    expect([code, stderr]).toEqual([2, expect.stringMatching(values)]);
    expect(stderr).toMatchSnapshot();
  });
});
