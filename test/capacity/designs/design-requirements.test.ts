import { describe, expect, it } from "vitest";
import type { DesignBasis } from "../../../src/capacity/designs/basis.ts";
import { withRequirements } from "../../../src/capacity/designs/design-requirements.ts";
import type { Goal } from "../../../src/capacity/designs/goal.ts";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.ts";
import { DB, type Partly, partly } from "../../hand-made.ts";

function requirementsOf(
  spec: Partly<ScenarioSpec>,
  goal: Partly<Goal> = {},
  basis: Partly<DesignBasis> = {},
) {
  return withRequirements(
    partly(spec),
    partly({ homeSite: "metro", home: ["a", "b"], model: {}, stores: [], ...basis }),
    partly({
      source: "objectives",
      objectives: [],
      recovered: [],
      places: [],
      capacity: 1,
      waiting: [],
      ...goal,
    }),
  ).requirements;
}

const MAIN = { name: "main", centres: ["a", "edge"] };
const clusters = [MAIN, { name: "spare", centres: ["c"] }];
const places = [
  { site: "metro", needsRecovery: true },
  { site: "far", needsRecovery: false },
];

it.each<[string, Partly<ScenarioSpec>, Partly<Goal>, object]>([
  ["no capacity that no failure tests", { clusters: [MAIN] }, { capacity: 0.5 }, {}],
  ["the full capacity if a place is lost", {}, { places }, { capacity: "100%" }],
  ["the full capacity of several clusters", { clusters }, {}, { capacity: "100%" }],
  ["the user's own capacity", { requirements: { capacity: "80%" } }, {}, { capacity: "80%" }],
  [
    "a capacity without the home site that is rounded down",
    {},
    { places, capacity: 2 / 3 },
    { capacity: "100%", capacityWithout: { metro: "66.66%" } },
  ],
  [
    "that capacity after a cluster's loss, without a rounding error",
    {},
    { recovered: ["anyCluster"], capacity: 0.57 },
    { recoverFrom: ["anyCluster"], capacityWithout: { metro: "57%" } },
  ],
  [
    "the goal's capacity without the home site, although the user's is lower",
    { requirements: { capacity: "80%" } },
    { places },
    { capacity: "80%", capacityWithout: { metro: "100%" } },
  ],
  [
    "no node for pods that may wait",
    { plan: { allowPending: ["batch/*"] } },
    {},
    { allowPending: ["batch/*"] },
  ],
])("a design needs %s", (_, spec, goal, expected) => {
  expect(requirementsOf(spec, goal)).toEqual({ recoverFrom: [], ...expected });
});

it.each([
  [["metro"], ["spare"]],
  [["b"], ["spare"]],
  [["main"], ["spare"]],
  [["spare", "main"], undefined],
])("if DNS prefers %j, the standby clusters are %j", (prefer, standbys) => {
  expect(requirementsOf({ clusters, network: { entryPoints: [{}, { prefer }] } })?.standbys).toEqual(
    standbys,
  );
});

describe("the exceptions of a design", () => {
  const basis: Partly<DesignBasis> = {
    model: { applications: [{ name: DB }, { name: "cache", isCache: true }], data: [{ of: "etcd" }] },
    stores: [
      { of: DB, isPlaced: true },
      { of: "cache", isPlaced: false },
    ],
  };
  const objectives = [
    { metric: "rto", under: ["anyCentre"] },
    { metric: "rpo", under: ["anySite"] },
  ] as const;
  const CACHE = { of: "cache", harms: ["data"] };

  it("cover other Services and unplaced stores under the failures that have an RTO", () => {
    expect(requirementsOf({}, { objectives }, basis)?.except).toEqual([
      CACHE,
      { of: "service/*", harms: ["service"], under: ["anyCentre"] },
      { of: "cache", harms: ["quorum", "data"], under: ["anyCentre"] },
    ]);
  });

  it.each<Partly<Goal>>([{}, { source: "survive", objectives }])(
    "cover only the data of caches with the goal %j",
    (goal) => {
      expect(requirementsOf({}, goal, basis)?.except).toEqual([CACHE]);
    },
  );

  it("are the user's own if the file has requirements", () => {
    const except = [{ of: DB, harms: ["data"] }] as const;
    expect(requirementsOf({ requirements: { except } }, { objectives }, basis)?.except).toEqual(except);
  });
});
