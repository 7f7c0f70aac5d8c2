/** Tests the failures, times and runs that `--each-failure` sets up, without simulating the failures. */

import { afterAll, describe, expect, it } from "vitest";
import {
  type FailureTargets,
  findWorst,
  type ScheduledFailure,
} from "../../src/assessment/worst-case/failure-schedules.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import type { ScenarioOptions } from "../../src/experiments/input/options.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { compileWithFailures } from "../../src/outages/compile-failures.ts";
import { failuresToTry } from "../../src/outages/each-failure.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import { Workspace } from "../app/cli/harness.ts";
import { seconds } from "../hand-made.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";
import { company } from "./company.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** One centre has one node, so the centre and the node can fail. The warm-up is 1m. */
async function eachFailure(spec: object, options: ScenarioOptions = {}) {
  const file = writeScenario(workspace, { a: [nodePool("web", 1)] }, [workloadOf("web", 1)], spec);
  const { compiled, warnings } = await compileWithFailures(
    await openScenario(file, { eachFailure: true, ...options }, "first"),
  );
  const { failures, horizonUs } = compiled.model;
  return {
    names: failures.map(({ name, expected }) => `${name}${expected ? " (rates)" : ""}`),
    at: [
      ...new Set(failures.flatMap(({ occurrence }) => (occurrence.kind === "at" ? occurrence.timesUs : []))),
    ].map((us) => us / 1e6),
    horizon: horizonUs / 1e6,
    runs: compiled.replications,
    areSeparate: failures.every(({ separateRuns }) => separateRuns),
    warning: warnings
      .map(formatProblem)
      .filter((line) => line.includes("--each-failure"))
      .map((line) => line.split("--each-failure ")[1]),
  };
}

const fixed = (name: string, at: string, fields: object = {}) => ({
  name,
  kind: "power",
  scope: { centre: "a" },
  at,
  ...fields,
});
const random = (name: string, scope: object, fields: object = {}) => ({
  name,
  kind: "power",
  scope,
  timeToFailure: "100d",
  timeToRepair: "1h",
  ...fields,
});
const STANDARD = ["centre a lost", "node a-web-0 lost"];

const DRAINED = [...STANDARD, "node a-web-0 drained"];

describe("--each-failure", () => {
  it("keeps the damage that the file lists, at its time and in runs of its own", async () => {
    const damage = { name: "wrong-delete", kind: "dataDamage", scope: { data: "external/db" }, at: "4m" };
    const spec = {
      horizon: "1h",
      external: [{ name: "db", centres: ["a"], failover: "60s" }],
      failures: [fixed("outage", "2m"), damage],
    };
    expect(await eachFailure(spec)).toMatchObject({
      names: [...STANDARD, "wrong-delete"],
      at: [120, 240],
      areSeparate: true,
      warning: ["replaces the file's outage"],
    });
  });

  it.each([
    ["an objective", { objectives: [{ metric: "podsPendingAtEnd", atMost: 0, under: "anyDrain" }] }],
    ["a requirement", { requirements: { recoverFrom: ["anyDrain"] } }],
  ])("also drains each node if %s names anyDrain", async (_, spec) => {
    expect((await eachFailure(spec)).names).toEqual(DRAINED);
  });

  it("does not give a drain the rates of the node's loss", async () => {
    const { names } = await eachFailure({
      requirements: { recoverFrom: ["anyDrain"] },
      failures: [random("power", { node: "a-web-0" })],
    });
    expect(names).toEqual(["centre a lost", "node a-web-0 lost (rates)", "node a-web-0 drained"]);
  });

  it.each<[string, object, ScenarioOptions, object]>([
    [
      "injects 2m after the warm-up, and extends the run until the cluster has settled",
      { replications: undefined },
      {},
      {
        names: STANDARD,
        at: [180],
        horizon: 1080,
        runs: 6,
        areSeparate: true,
        warning: [expect.stringMatching(/ 18m .* 2m \(--horizon\)$/)],
      },
    ],
    [
      "takes the time of the file's first failure after the warm-up, and its runs for each failure",
      {
        horizon: "2h",
        replications: 4,
        failures: [
          fixed("early", "1m"),
          fixed("late", "9m", { separateRuns: true }),
          fixed("first", "5m", { separateRuns: true }),
        ],
      },
      {},
      { at: [300], horizon: 7200, runs: 4, warning: ["replaces the file's early, late and first"] },
    ],
    [
      "obeys the options",
      {},
      { horizon: seconds(181), replications: 2 },
      { horizon: 181, runs: 4, warning: [] },
    ],
    [
      "lends the rates of random failures, keeps the others with rates, and ends after an hour",
      {
        horizon: "2h",
        failures: [
          random("flood", { centre: "a" }),
          random("fire", { centre: "a" }),
          random("site", { site: "metro" }),
          random("disk", { node: "a-web-0" }),
          random("hang", { node: "a-web-0" }, { kind: "notReady" }),
          random("forever", { node: "a-web-0" }, { timeToRepair: undefined }),
        ],
      },
      {},
      {
        names: ["site metro lost", "centre a lost", "centre a lost #2", "node a-web-0 lost", "hang"].map(
          (name) => `${name} (rates)`,
        ),
        at: [180],
        horizon: 3780,
        areSeparate: true,
        warning: [expect.stringMatching(/ forever .*timeToRepair.* 1h 03m .* 2h \(--horizon\)$/)],
      },
    ],
    [
      "can use published rates",
      {},
      { publishedRates: true },
      { names: STANDARD.map((name) => `${name} (rates)`) },
    ],
  ])("%s", async (_, spec, options, expected) => {
    const setup = await eachFailure(spec, options);
    expect(setup).toMatchObject(expected);
    expect(setup.warning).toMatchSnapshot();
  });

  it.each<[ScenarioOptions, string]>([
    [{ horizon: seconds(180) }, "--horizon: expected more than 3m"],
    [{ eachFailure: false, publishedRates: true }, "--published-rates: expected --each-failure as well"],
  ])("refuses %j", async (options, message) => {
    await expect(eachFailure({}, options)).rejects.toThrow(message);
  });
});

describe("the losses that a plan must survive", () => {
  // Each of the three centres has two racks of two nodes. Idle machines of one centre are equivalent.
  const RACKS = Array(3).fill({ targets: [{ kind: "rack" }], standsFor: 2 });
  const NODES = Array(3).fill({ targets: [{ kind: "node" }], standsFor: 4 });

  it.each<[Survival[], object[]]>([
    [["anyRack"], RACKS],
    [["anyNode"], NODES],
    [
      ["anySite", "anyRack"],
      [{ targets: [{ kind: "site" }] }, ...RACKS],
    ],
  ])("cover all machines for %j", async (survive, expected) => {
    const scenario = company(4, [], { controlPlane: { managed: true } });
    expect(await failuresToTry(scenario, { atUs: seconds(1), rounds: 1, survive })).toMatchObject(expected);
  });
});

describe("the random failures of the search for the worst case", () => {
  const NOTHING = { nodes: [], racks: [], centres: ["a"], etcdMembers: [], apiServers: [] };
  const EVERYTHING = {
    nodes: ["b", "a"].map((centre) => ({ name: `${centre}-0`, rack: `${centre}-r1`, centre })),
    racks: ["b", "a"].map((centre) => ({ name: `${centre}-r1`, centre })),
    centres: ["a", "b"],
    etcdMembers: ["etcd"],
    apiServers: ["api"],
  };

  async function searchOf(
    targets: FailureTargets,
    breaks: (failure: ScheduledFailure) => boolean = () => false,
  ) {
    const batches: (readonly (readonly ScheduledFailure[])[])[] = [];
    const options = {
      seed: "1",
      fromUs: seconds(10.5),
      toUs: seconds(13),
      tries: 150,
      maxFailures: 1,
      batch: 100,
    };
    const { worst } = await findWorst(targets, options, async (schedules) => {
      batches.push(schedules);
      return schedules.map((one) => one.some(breaks));
    });
    const valuesOf = (pick: (failure: ScheduledFailure) => unknown) =>
      [...new Set(batches.flat(2).map(pick))].sort();
    return { worst, sizes: batches.map(({ length }) => length), valuesOf };
  }
  const whatOf = ({ kind, scope }: ScheduledFailure): string => `${kind} ${Object.keys(scope)}`;

  it("are of every kind that the cluster allows, at whole seconds of the period", async () => {
    const { sizes, valuesOf } = await searchOf(EVERYTHING);
    expect(sizes).toEqual([100, 50]);
    expect(valuesOf(whatOf)).toEqual([
      "crash apiServer",
      "crash etcdMember",
      "isolate centre",
      "linkDown between",
      "power centre",
      "power node",
      "power rack",
    ]);
    expect(valuesOf(({ scope }) => scope.between?.toString())).toEqual(["a,b", "b,a", undefined]);
    expect([valuesOf(({ at }) => at), valuesOf((one) => one.for)]).toEqual([
      ["10s", "11s"],
      ["1m", "5m", undefined],
    ]);
    expect((await searchOf(NOTHING)).valuesOf(whatOf)).toEqual(["power centre"]);
  });

  it("are reduced to a smaller scope inside the same place, and to the shortest time that still breaks", async () => {
    let isFound = false;
    const { worst } = await searchOf(EVERYTHING, ({ kind, scope, for: length }) => {
      isFound ||= kind === "power" && scope.centre === "a" && length === undefined;
      return isFound && kind === "power" && length !== "1m" && String(Object.values(scope)).startsWith("a");
    });
    expect(worst?.failures).toMatchObject([{ scope: { node: "a-0" }, for: "5m" }]);
  });
});
