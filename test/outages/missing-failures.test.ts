/** Tests which failures are added for the objectives that name them, without simulating the failures. */

import { getHeapStatistics } from "node:v8";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { modelForRun } from "../../src/cluster/under-policy.ts";
import { checkSeriesMemory } from "../../src/experiments/execution/size-limits.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import type { ScenarioOptions } from "../../src/experiments/input/options.ts";
import { compileWithFailures } from "../../src/outages/compile-failures.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const POOLS = { a: [nodePool("web", 1)], b: [nodePool("web", 1)] };

/** Returns the failures and the length in minutes of each run. The horizon is 10m. */
async function runsOf(spec: object, options: ScenarioOptions = {}, pools: Record<string, object[]> = POOLS) {
  const file = writeScenario(workspace, pools, [workloadOf("web", 1)], { horizon: "10m", ...spec });
  const { compiled } = await compileWithFailures(await openScenario(file, options, "first"));
  const policy = present(compiled.policies[0], "a scenario has a policy");
  return Array.from({ length: compiled.replications }, (_, replication) => {
    const { failures, horizonUs } = modelForRun(compiled.model, policy, replication);
    const names = failures.flatMap(({ name, isEmptyTurn }) => (isEmptyTurn ? [] : name));
    return `${names.join(" + ") || "nothing"}, ${horizonUs / 60e6}m`;
  });
}

const rto = (under: unknown) => ({ metric: "rto", of: "*", atMost: "2m", under });
const loss = (name: string, scope: object, fields: object = {}) => ({
  name,
  kind: "power",
  scope,
  at: "2m",
  ...fields,
});
const PENDING = { metric: "podsPendingAtEnd", atMost: 0, under: "anyCentre" };
const LOSS_OF_A = loss("outage", { centre: "a" });

describe("an objective that names failures", () => {
  // An added failure gets 15m to settle. It begins with the file's first, or else 2m after the warm-up of 1m.
  it.each<[string, object, string[]]>([
    [
      "gets the rest of its class, and the file's run keeps its length",
      { failures: [LOSS_OF_A], objectives: [rto("anyCentre")] },
      ["outage, 10m", "centre b lost, 17m"],
    ],
    [
      "gets its whole class if the file lists nothing",
      { objectives: [rto(["anyLink", "anyIsolation"])] },
      ["centre a isolated, 18m", "centre b isolated, 18m", "link a-b down, 18m"],
    ],
    ["gets the place that it names", { objectives: [rto({ site: "metro" })] }, ["site metro lost, 18m"]],
    [
      "gets a drain of each node",
      { objectives: [rto("anyDrain")] },
      ["node a-web-0 drained, 18m", "node b-web-0 drained, 18m"],
    ],
    [
      "gets nothing if the file lists the whole class",
      { failures: [loss("each", { eachNode: true }, { separateRuns: true })], objectives: [rto("anyNode")] },
      ["each/a-web-0, 10m", "each/b-web-0, 10m"],
    ],
    [
      "gets nothing for a name, or without `under`",
      { failures: [LOSS_OF_A], objectives: [rto("outage"), rto(undefined)] },
      ["outage, 10m"],
    ],
    [
      "is not satisfied with a loss that is repaired within its bound",
      { failures: [{ ...LOSS_OF_A, for: "2m" }], objectives: [rto({ centre: "a" })] },
      ["outage, 10m", "centre a lost, 17m"],
    ],
    [
      "is satisfied with a loss that outlasts its bound",
      { failures: [{ ...LOSS_OF_A, for: "121s" }], objectives: [rto({ centre: "a" })] },
      ["outage, 10m"],
    ],
    [
      "is not satisfied with a loss at random times, or after the horizon",
      {
        failures: [
          { name: "random", kind: "power", scope: { centre: "a" }, timeToFailure: "9d", timeToRepair: "1h" },
          loss("late", { centre: "b" }, { at: "11m" }),
        ],
        objectives: [rto("anyCentre")],
      },
      ["random + late, 10m", "centre a lost, 18m", "centre b lost, 18m"],
    ],
    [
      "gets an added failure without those that are in each of the file's runs",
      {
        failures: [{ ...LOSS_OF_A, separateRuns: true }, loss("also", { node: "b-web-0" })],
        objectives: [rto("anyCentre")],
      },
      ["outage + also, 10m", "centre b lost, 17m"],
    ],
    [
      "leaves a run without failures to an objective without `under`",
      { objectives: [rto({ centre: "b" }), { metric: "podsPendingAtEnd", atMost: 0 }] },
      ["nothing, 10m", "centre b lost, 18m"],
    ],
    [
      "needs a loss that lasts until the cluster has settled, unless it bounds a recovery",
      { failures: [LOSS_OF_A], objectives: [rto("anyCentre"), PENDING] },
      ["outage, 10m", "centre a lost, 17m", "centre b lost, 17m"],
    ],
    [
      "is not satisfied with a repair before then",
      { horizon: "1h", failures: [{ ...LOSS_OF_A, for: "14m" }], objectives: [PENDING] },
      ["outage, 60m", "centre a lost, 60m", "centre b lost, 60m"],
    ],
    [
      "leaves a run that ends within its bound to the judgement",
      { failures: [LOSS_OF_A], objectives: [{ ...rto({ centre: "a" }), atMost: "9m" }] },
      ["outage, 10m"],
    ],
    [
      "can also be a requirement",
      { horizon: "17m", failures: [LOSS_OF_A], requirements: { recoverFrom: ["anyCentre"] } },
      ["outage, 17m", "centre b lost, 17m"],
    ],
    [
      "gives each added failure as many runs as a listed one",
      { replications: 2, failures: [LOSS_OF_A], objectives: [rto("anyCentre")] },
      ["outage, 10m", "centre b lost, 17m", "outage, 10m", "centre b lost, 17m"],
    ],
  ])("%s", async (_, spec, expected) => {
    expect(await runsOf(spec)).toEqual(expected);
  });

  it("gets one machine for all equivalent ones", async () => {
    const runs = await runsOf({ objectives: [rto("anyNode")] }, {}, { a: [nodePool("web", 6)] });
    expect(runs.toSorted()).toEqual([
      "idle a node lost (5), 18m",
      expect.stringMatching(/^node a-web-\d lost/),
    ]);
  });

  it("does not count the long horizon of random failures against the memory of the added runs", async () => {
    const random = { kind: "power", scope: { centre: "a" }, timeToFailure: "9d", timeToRepair: "1h" };
    const spec = {
      horizon: "10d",
      metrics: { seriesInterval: "10s" },
      failures: [random],
      objectives: [rto("anyCentre")],
    };
    const file = writeScenario(workspace, POOLS, [workloadOf("web", 1)], spec);
    const { model } = (await compileWithFailures(await openScenario(file, {}, "first"))).compiled;
    // A row takes 400 bytes, and only one of three runs has 86,400 of them.
    const longRuns = Math.floor(getHeapStatistics().heap_size_limit / 400 / 86_400);
    expect(() => checkSeriesMemory(file, model, 2 * longRuns)).not.toThrow();
    expect(() => checkSeriesMemory(file, model, 4 * longRuns)).toThrow("timeseries.csv");
  });

  it.each<[ScenarioOptions, string[]]>([
    [{ challenge: false }, ["outage, 10m"]],
    [{ failure: "outage" }, ["outage, 10m"]],
    [{ failure: "centre b lost" }, ["centre b lost, 17m"]],
    [{ horizon: 300e6 }, ["outage, 5m", "centre b lost, 5m"]],
  ])("follows the options %j", async (options, expected) => {
    expect(await runsOf({ failures: [LOSS_OF_A], objectives: [rto("anyCentre")] }, options)).toEqual(
      expected,
    );
  });
});
