/** Starts from a hand-made plan that assumes nothing, and expects each change to add its own assumption. */
import { expect, it } from "vitest";
import { assumptionPhrases } from "../../src/base/released-assumptions.ts";
import { assumptionsOf } from "../../src/capacity/plan-assumptions.ts";
import type { PlanSetup } from "../../src/capacity/setup.ts";
import type { ScenarioSpec } from "../../src/scenario/schema/scenario.ts";
import { modelWith, type Partly, partly } from "../hand-made.ts";

type Changes = Partly<PlanSetup & { options: PlanSetup["opened"]["options"]; spec: ScenarioSpec }>;

const PRICED = { name: "a/web", group: "web", priced: "hourly", max: 1 } as const;
const UNPRICED = { name: "b/gpu", group: "gpu", priced: "none", max: 1 } as const;

/** Leaves out what every plan with prices assumes. */
function assumptionsWith(changes: Changes): string[] {
  return allAssumptionsWith(changes).filter((text) => !text.includes("licences"));
}

function allAssumptionsWith({ options = {}, spec = {}, cluster, ...fields }: Changes): string[] {
  const setup = partly<PlanSetup>({
    pools: [PRICED],
    task: {},
    currency: "EUR",
    priceAssumptions: [],
    diskAssumptions: [],
    model: modelWith(),
    sizing: { assumptions: [], applyTo: (model) => model },
    opened: { options, parsed: { scenario: { spec } } },
    cluster: { objects: [], survive: [], parts: [], ...cluster },
    ...fields,
  });
  return assumptionPhrases(assumptionsOf(setup, partly({ counts: { "a/web": 2, "b/gpu": 1 } }), []));
}

it("only a plan with prices says what they leave out", () => {
  expect(allAssumptionsWith({})).toEqual([expect.stringMatching(/traffic.*storage.*licences/)]);
  expect(allAssumptionsWith({ pools: [UNPRICED] })).toEqual([]);
});

it.each<[Changes, string[]]>([
  [{ pools: [UNPRICED] }, []],
  [{ pools: [PRICED, { ...UNPRICED, max: 0 }] }, []],
  [{ pools: [PRICED, UNPRICED] }, ["a price of 1 for gpu,"]],
  [{ pools: [UNPRICED, { ...UNPRICED, type: "large" }], currency: "" }, ["set each pool's price"]],
  [{ pools: [UNPRICED], options: { prices: "prices.csv" } }, ["price file.* gpu"]],
  [{ currency: "" }, ["--currency"]],
  [{ task: { keepsZones: true } }, []],
  [{ task: { keepsZones: true }, pools: [PRICED, { ...PRICED, name: "b/gpu" }] }, ["zone"]],
  [{ task: { utilisation: 2 / 3 } }, ["within 66.7% of allocatable"]],
  [{ spec: { autoscaling: { nodes: {} } } }, ["adds no nodes$"]],
  [
    { spec: { clusters: [{ autoscaling: { nodes: {} } }] }, options: { months: 6 } },
    ["adds no nodes during a failure"],
  ],
  [
    {
      spec: {
        assumptions: [
          { field: "plan", text: "sizes are guessed" },
          { field: "actors", text: "times are guessed" },
        ],
      },
    },
    ["sizes are guessed"],
  ],
])("a plan with %j assumes %j", (changes, texts) => {
  expect(assumptionsWith(changes)).toEqual(texts.map((text) => expect.stringMatching(text)));
});

it.each([
  [[1, 1, 1], "anyCentre", true, []],
  [[1, 2, 1], "anyCentre", true, ["losing zone-1 stops 2 of its 4 nodes"]],
  [[1, 2, 1], "anyCentre", false, []],
  [[3], "anyNode", true, []],
  [[2], "anyNode", true, ["losing one node stops 1 of its 2 nodes"]],
] as const)("the control-plane nodes %j under %s (managed: %s) add %j", (counts, loss, managed, texts) => {
  const pools = counts.map((min, zone) => ({
    ...UNPRICED,
    name: `zone-${zone}/control`,
    min,
    isControlPlane: true as const,
  }));
  expect(
    assumptionsWith({
      pools: [PRICED, ...pools],
      cluster: { survive: [loss] },
      spec: { controlPlane: { managed } },
    }),
  ).toEqual(["stay as they are", ...texts].map((text) => expect.stringContaining(text)));
});
