import { mean, range, sum } from "d3-array";
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { simulatedUntil } from "../../src/cluster/simulate.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import type { NodeOrRack } from "../../src/outages/equivalent-machines.ts";
import { lossScreening, type ScreenedHarm } from "../../src/outages/loss-screening.ts";
import { type RunBeforeFailure, selectMachines } from "../../src/outages/selected-machines.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { app, company } from "./company.ts";

const NODES = range(100).map(
  (node): NodeOrRack => ({ target: { kind: "node", node }, name: `${node}`, nodes: [node] }),
);

function placement(
  harmAt: (node: number) => Partial<ScreenedHarm>,
  unique: number[] = [],
  seed = 0,
): RunBeforeFailure {
  return {
    policy: "default",
    harms: new Map(
      range(NODES.length).map((node) => [
        `${node}`,
        { amounts: new Map(), load: 0, failing: 0, ...harmAt(node) },
      ]),
    ),
    unique: new Set(unique),
    random: new RandomStreams(`${seed}`).stream("sample"),
  };
}

const certainOf = (machines: readonly NodeOrRack[], ...placements: RunBeforeFailure[]): string[] =>
  selectMachines(machines, placements, () => "")
    .filter(({ sampleOf }) => sampleOf === 1)
    .map((one) => one.machines.map(({ name }) => name).join());

describe("the selection of machines", () => {
  const pods = (count: number) => new Map([["web", count]]);

  it("has the unique nodes, and the fullest of those with the most pods of a workload", () => {
    const harmAt = (load: number) => ({ amounts: pods([20, 30, 25].includes(load) ? 2 : 1), load });
    expect(certainOf(NODES, placement(harmAt, [7, 8]))).toEqual(["7", "8", "30"]);
  });

  it("follows each placement, and gives a node that all of them need one row", () => {
    const none = () => ({});
    expect(certainOf(NODES, placement(none, [5, 9]), placement(none, [9, 40, 41]))).toEqual([
      "9,9",
      "5,40",
      "0,41",
    ]);
  });

  it("gives the node that is worst on average a row of its own", () => {
    const rounds = [10, 20].map((worst) =>
      placement((node) => ({ amounts: pods(node === worst ? 3 : node === 50 ? 2 : 0) })),
    );
    expect(certainOf(NODES, ...rounds)).toEqual(["50,50", "10,20"]);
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

describe("the screening of a loss", () => {
  const screeningOf = ({ model, policies }: ScenarioModel) =>
    lossScreening(simulatedUntil(model, present(policies[0], "a policy"), 0, MINUTE, registryWith()));
  const on = (name: string, ...nodes: string[]) => ({ of: `deployment/default/${name}`, nodes });
  const unplaced = ({ amounts }: ScreenedHarm): string[] =>
    [...amounts.keys()].flatMap((key) => /^unplaced .*\/(\w+)/.exec(key)?.[1] ?? []).sort();

  it.each(["default", "EasyBackfill"])(
    "finds both pods that compete for one free place, under %s",
    (policy) => {
      const objects = [...app("api", 1, { cpu: 3.5 }), ...app("search", 1, { cpu: 3.5 }), ...app("small", 9)];
      const placement = [
        on("api", "a-w-0"),
        on("search", "a-w-0"),
        on("small", ...Array(5).fill("b-w-0"), ...Array(4).fill("c-w-0")),
      ];
      const screen = screeningOf(company(1, objects, { policies: [policy] }, { placement }));
      expect([0, 1, 2, 0].map((node) => unplaced(screen([node])))).toEqual([
        ["api", "search"],
        [],
        [],
        ["api", "search"],
      ]);
    },
  );

  it("counts the free capacity that is lost with a rack", () => {
    const screen = screeningOf(
      company(
        2,
        app("api", 5, { cpu: 6 }),
        {},
        { placement: [on("api", "a-w-0", "b-w-0", "b-w-1", "c-w-0", "c-w-1")] },
      ),
    );
    expect([[0], [0, 1]].map(screen).map(unplaced)).toEqual([[], ["api"]]);
  });

  it("adds the requests that fail at an ingress, and counts all lost pods", () => {
    const network = { entryPoints: [{ name: "in", kind: "ingress", workload: "deployment/default/proxy" }] };
    const workload = {
      defaultTraffic: undefined,
      traffic: [{ service: "default/web", from: { city: "5/s" } }],
      placement: [on("proxy", "a-w-0", "b-w-0"), on("web", "c-w-0"), on("idle", "a-w-0")],
    };
    const screen = screeningOf(
      company(1, [...app("proxy", 2), ...app("web", 1), ...app("idle", 1)], { network }, workload),
    );
    expect(
      [0, 1, 2].map((node) => screen([node])).map(({ failing, amounts }) => [failing, amounts.get("lost")]),
    ).toEqual([
      [0.5, 2],
      [0.5, 1],
      [1, 1],
    ]);
  });

  it("tells the connections that hang from the requests that fail until the node is NotReady", () => {
    const workload = {
      calls: [{ from: "deployment/default/web", to: "default/api", keepAliveFraction: 0.5 }],
      placement: [on("web", "a-w-0"), on("api", "b-w-0", "c-w-0")],
    };
    const screen = screeningOf(company(1, [...app("web", 1), ...app("api", 2)], {}, workload));
    expect([1, 0, 2].map((node) => screen([node]).amounts.get("hanging 0"))).toEqual([0.25, undefined, 0.25]);
  });

  it("finds the victim of a replacement", () => {
    const high = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "high" },
      value: 10,
    };
    const objects = [
      high,
      ...app("api", 1, { cpu: 6, pod: { priorityClassName: "high" } }),
      ...app("batch", 2, { cpu: 6 }),
    ];
    const placement = [on("api", "a-w-0"), on("batch", "b-w-0", "c-w-0")];
    expect(unplaced(screeningOf(company(1, objects, {}, { placement }))([0]))).toEqual(["batch"]);
  });

  it.each([
    [0, 1 / 2],
    [2, 1 / 8],
  ])("follows a call with %i retries", (retries, failing) => {
    const workload = {
      defaultTraffic: undefined,
      traffic: [{ service: "default/web", from: { city: "5/s" } }],
      calls: [{ from: "deployment/default/web", to: "default/api", retries }],
      placement: [on("web", "a-w-0"), on("api", "b-w-0", "c-w-0")],
    };
    const screen = screeningOf(company(1, [...app("web", 1), ...app("api", 2)], {}, workload));
    expect([0, 1, 2].map((node) => screen([node]).failing)).toEqual([1, failing, failing]);
  });

  it.each([
    [{}, 1],
    [{ trafficDistribution: "PreferClose" }, 3],
  ])("tells the centres apart only if requests stay in them: %o", (service, places) => {
    const screen = screeningOf(company(1, app("web", 3, { service })));
    const keys = [0, 1, 2].flatMap((node) => [...screen([node]).amounts.keys()]);
    expect(new Set(keys.filter((key) => key.startsWith("lost "))).size).toBe(places);
  });
});
