import { mean, range, sum } from "d3-array";
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.js";
import { MINUTE } from "../../src/base/units/time.js";
import type { ScenarioModel } from "../../src/cluster/model/model.js";
import { simulatedUntil } from "../../src/cluster/simulate.js";
import { RandomStreams } from "../../src/engine/random.js";
import { simulateCluster } from "../../src/experiments/runner/simulate-cluster.js";
import { PLAIN_CONTEXT } from "../../src/experiments/runner/worker-messages.js";
import { failuresToTry } from "../../src/outages/each-failure.js";
import type { Machine } from "../../src/outages/equivalent-machines.js";
import { type Stakes, stakesOf } from "../../src/outages/node-stakes.js";
import { type Placement, selectMachines } from "../../src/outages/selected-machines.js";
import { trialFactsOf } from "../../src/outages/trial-facts.js";
import { registryWith } from "../../src/policies/registry.js";
import { selectionSentences } from "../../src/report/recovery-text.js";
import { app, company } from "./company.js";

const NODES = range(100).map(
  (node): Machine => ({ target: { kind: "node", node }, name: `${node}`, nodes: [node] }),
);

function placement(stakesAt: (node: number) => Partial<Stakes>, unique: number[] = [], seed = 0): Placement {
  return {
    stakes: range(NODES.length).map((node) => ({
      amounts: new Map(),
      load: 0,
      traffic: 0,
      ...stakesAt(node),
    })),
    unique: new Set(unique),
    random: new RandomStreams(`${seed}`).stream("sample"),
  };
}

const certainOf = (machines: readonly Machine[], ...placements: Placement[]): string[] =>
  selectMachines(machines, placements, () => "")
    .filter(({ sampleOf }) => sampleOf === 1)
    .map((one) => one.machines.map(({ name }) => name).join());

describe("the selection of machines", () => {
  const pods = (count: number) => new Map([["web", count]]);

  it("has the unique nodes, and the fullest of those with the most pods of a workload", () => {
    const stakesAt = (load: number) => ({ amounts: pods([20, 30, 25].includes(load) ? 2 : 1), load });
    expect(certainOf(NODES, placement(stakesAt, [7, 8]))).toEqual(["7", "8", "30"]);
  });

  it("follows each placement, and gives a node that all of them need one row", () => {
    const none = () => ({});
    expect(certainOf(NODES, placement(none, [5, 9]), placement(none, [9, 40, 41]))).toEqual([
      "9,9",
      "5,40",
      "0,41",
    ]);
  });

  it("adds up the pods of a rack", () => {
    const racks = range(50).map(
      (rack): Machine => ({ target: { kind: "rack", rack }, name: `r${rack}`, nodes: [rack, rack + 50] }),
    );
    const counts: Record<number, number> = { 3: 3, 10: 2, 60: 2 };
    expect(
      certainOf(
        racks,
        placement((node) => ({ amounts: pods(counts[node] ?? 0) })),
      ),
    ).toEqual(["r10"]);
  });

  it("estimates a sum over all machines without bias, although it prefers the costly ones", () => {
    const costOf = (node: number): number => (node === 13 ? 500 : node % 7 === 0 ? 20 : 1);
    const estimates = range(400).map((seed) => {
      const one = placement((node) => ({ amounts: pods(costOf(node)) }), [], seed);
      const selected = selectMachines(NODES, [one], ({ name }) => `${name.length}`);
      expect(sum(selected, ({ sampleOf }) => sampleOf)).toBe(NODES.length);
      return sum(selected, ({ machines, sampleOf }) => sampleOf * costOf(Number(machines[0]?.name)));
    });
    // The standard error is 1 %.
    expect(Math.abs((mean(estimates) ?? 0) / sum(range(NODES.length), costOf) - 1)).toBeLessThan(0.03);
  });
});

describe("the stakes of a node", () => {
  const stakesIn = ({ model, policies }: ScenarioModel) =>
    stakesOf(simulatedUntil(model, present(policies[0], "a policy"), 0, MINUTE, registryWith()));
  const spread = (whenUnsatisfiable: string) => ({
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: "topology.kubernetes.io/zone",
        whenUnsatisfiable,
        labelSelector: { matchLabels: { app: "web" } },
      },
    ],
  });

  it.each([
    ["a soft constraint", { pod: spread("ScheduleAnyway") }, 1],
    ["a hard constraint", { pod: spread("DoNotSchedule") }, 3],
    ["requests that stay in their zone", { service: { trafficDistribution: "PreferClose" } }, 3],
  ])("tell the centres apart if that matters, with %s", (_, settings, places) => {
    const keys = stakesIn(company(2, app("web", 6, settings))).flatMap(({ amounts }) => [...amounts.keys()]);
    expect(new Set(keys.filter((key) => key.startsWith("deployment/"))).size).toBe(places);
  });

  it("add up the parts of a request path", () => {
    const workload = {
      defaultTraffic: undefined,
      traffic: [{ service: "default/web", from: { city: "5/s" } }],
      calls: [{ from: "deployment/default/web", to: "default/api", fraction: 0.2 }],
    };
    const [first] = stakesIn(
      company(1, [...app("web", 3), ...app("api", 3), ...app("unused", 3)], {}, workload),
    );
    expect(first?.traffic).toBeCloseTo(1.2 / 3);
  });
});

it("a cluster with over 200 different failures gets a selection, which counts for all nodes in the yearly downtime", async () => {
  const objects = range(30).flatMap((index) => app(`app-${index}`, 20));
  const scenario = company(70, [...objects, ...app("pg", 3, { kind: "StatefulSet" })], {
    horizon: "3m",
    controlPlane: { managed: true },
    failures: [{ kind: "power", scope: { eachNode: true }, timeToFailure: "1y", timeToRepair: "10s" }],
  });
  const failures = await failuresToTry(scenario, { atUs: 2 * MINUTE, rounds: 1 });
  const model = { ...scenario.model, failures };
  expect(selectionSentences(trialFactsOf(model))).toMatchInlineSnapshot(`
    [
      "Tried 37 of 210 nodes and 44 of 72 racks: those of the stores, the worst for each workload, and a sample.",
    ]
  `);
  expect(failures.filter(({ targets: [one] }) => one?.kind !== "node" && one?.kind !== "rack")).toHaveLength(
    10,
  );
  const replication = failures.length - 1;
  const run = await simulateCluster({ ...scenario, model }, { policyIndex: 0, replication }, PLAIN_CONTEXT);
  expect(failures[replication]?.name).toMatch(
    new RegExp(`^node c-w-\\d+ lost \\(1 of ${run.failureCost?.targets}\\)$`),
  );
});
