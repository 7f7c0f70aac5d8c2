/** Tests the linear requirements of a plan. Each pool has nodes with 10 CPUs, of which DaemonSets leave 8. */

import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { type BoundInput, repairsOf, requirementsOf } from "../../src/capacity/requirements.ts";
import type { SupplyRequirement } from "../../src/capacity/search/space.ts";
import type { DemandClass, Supplier } from "../../src/placement/pools/demand.ts";
import type { RuleExposure } from "../../src/placement/pools/gathering.ts";
import type { FitResult } from "../../src/placement/pools/plan-cluster.ts";
import { LABEL_REGION, LABEL_ZONE } from "../../src/topology/topology.ts";
import { partly, WEB } from "../hand-made.ts";

function supplier(name: string): Supplier {
  const labels = { [LABEL_ZONE]: name.slice(0, 1), [LABEL_REGION]: "metro" };
  return partly<Supplier>({
    name,
    node: { metadata: { labels } },
    allocatable: new Map([["cpu", 10]]),
    free: new Map([["cpu", 8]]),
  });
}

/** `slots` are the pods that fit on a node of each supplier. */
function podsOf(name: string, count: number, cpu: number, slots: number[], isReplaced = true): DemandClass {
  const pods = Array.from({ length: count }, (_, index) => `${name}-${index}`);
  return partly<DemandClass>({
    workload: `shop/${name}`,
    pods,
    requests: new Map([["cpu", cpu]]),
    isReplaced,
    slots,
  });
}

function inputOf(
  classes: DemandClass[],
  fields: Partial<BoundInput> = {},
  names = ["a/web", "b/web"],
): BoundInput {
  const pools = names
    .filter((name) => name.includes("/"))
    .map((name) => ({ name, min: 0, max: 9, price: 1 }));
  return {
    demand: { suppliers: names.map(supplier), classes },
    pools,
    now: {},
    survive: [],
    racks: new Map([["a", 4]]),
    ...fields,
  };
}

const textsOf = (requirements: readonly SupplyRequirement[]): string[] =>
  requirements.map(
    ({ perNode, need, losesNode, isRule, text }) =>
      `${perNode.join("+")}${losesNode ? " less one" : ""} >= ${need}: ${text}${isRule ? " (rule)" : ""}`,
  );

describe("the requirements", () => {
  const WEB_PODS = podsOf("web", 10, 2, [4, 4]);
  const ROOM = present(requirementsOf(inputOf([WEB_PODS]))[0], "the pods need nodes").text;

  it("name the workload whose slots they count", () => {
    expect(ROOM).toContain("shop/web");
    expect(ROOM).toMatchSnapshot();
  });

  it.each<[string, DemandClass[], Partial<BoundInput>, string[]]>([
    ["count the slots of a workload, which imply its CPUs", [WEB_PODS], {}, [`4+4 >= 10: ${ROOM}`]],
    [
      "add up the CPUs of several workloads",
      [WEB_PODS, podsOf("api", 1, 1, [8, 8])],
      {},
      ["8+8 >= 21: enough cpu"],
    ],
    [
      "count in whole pods of a size that leaves a remainder",
      [podsOf("web", 2, 5, [1, 1]), podsOf("api", 3, 6, [1, 1])],
      {},
      ["1+1 >= 5: enough cpu"],
    ],
    [
      "count apart the pods that are confined to one pool",
      [podsOf("web", 1, 2, [4, 4]), podsOf("api", 2, 2, [0, 4]), podsOf("db", 2, 2, [0, 4])],
      {},
      ["4+4 >= 5: enough cpu", "0+4 >= 4: enough cpu"],
    ],
    [
      "keep a target utilisation as a rule",
      [WEB_PODS],
      { utilisation: 0.5 },
      [`4+4 >= 10: ${ROOM}`, "3+3 >= 20: cpu requests of at most 50% (rule)"],
    ],
  ])("%s", (_, classes, fields, expected) => {
    expect(textsOf(requirementsOf(inputOf(classes, fields)))).toEqual(expected);
  });

  it.each<[BoundInput["survive"], boolean, string[]]>([
    [["anyNode"], true, ["4+4 less one >= 10: a node"]],
    [["anyNode"], false, []],
    [["anyRack"], true, ["3+4 >= 10: a rack in a", "4+4 >= 10: a rack in b"]],
    [["anyCentre"], true, ["0+4 >= 10: centre a", "4+0 >= 10: centre b", "2+2 >= 10: a centre"]],
    [["anyCentre"], false, ["2+2 >= 5: a centre"]],
    [["anySite"], true, ["0+0 >= 10: site metro", "0+0 >= 10: a site"]],
  ])("for %j, if the pods are replaced (%s), are %j", (survive, isReplaced, expected) => {
    const [, ...losses] = textsOf(requirementsOf(inputOf([{ ...WEB_PODS, isReplaced }], { survive })));
    expect(losses.map((text) => text.replace(`${ROOM} after the loss of `, ""))).toEqual(expected);
  });

  it.each<[BoundInput["survive"], Partial<DemandClass>, string[]]>([
    [["anyNode", "anyRack"], {}, ["4+4 less one >= 10"]],
    [["anyCentre"], {}, ["4+4", "0+4", "4+0", "2+2"].map((supply) => `${supply} less one >= 10`)],
    [["anyCentre"], { isReplaced: false }, ["4+4 less one >= 10", "2+2 less one >= 5"]],
    [["anyCentre"], { isMovedByDrain: false }, []],
  ])("for %j with a drain, and pods that are %j, add %j", (survive, traits, expected) => {
    const input = inputOf([{ ...WEB_PODS, isMovedByDrain: true, ...traits }], { survive, drained: 1 });
    const drained = textsOf(requirementsOf(input)).filter((text) => text.endsWith("with a node drained"));
    expect(drained.map((text) => text.split(":")[0])).toEqual(expected);
  });

  it("add up all pods over the pools that any of them may use, even if none may use all those", () => {
    const classes = [podsOf("web", 3, 2, [4, 4, 0, 0]), podsOf("api", 3, 2, [0, 4, 4, 0])];
    const input = inputOf(classes, { utilisation: 0.6255 }, ["a/web", "b/web", "c/web", "d/web"]);
    expect(textsOf(requirementsOf(input))).toContain("4+4+4+0 >= 6: enough cpu");
    expect(requirementsOf(input).at(-1)?.text).toMatch(/at most 62\.[56]%$/);
  });

  it("subtract what a node outside the pools supplies, and then assume nothing about racks", () => {
    const input = inputOf([WEB_PODS], { survive: ["anyRack"] }, ["a/web", "bare-node"]);
    expect(textsOf(requirementsOf(input))).toEqual([`4 >= 6: ${ROOM}`]);
  });

  it.each<[RuleExposure["scope"], number, boolean, string[]]>([
    ["node", 3, false, ["1+1+0 >= 3"]],
    ["centre", 2, false, ["0+1+0 >= 1", "1+0+0 >= 1", "1+1+0 >= 2"]],
    ["centre", 1, false, []],
    ["centre", 2, true, ["0+1+0 less one >= 1", "1+0+0 less one >= 1", "1+1+0 less one >= 2"]],
  ])(
    "keep replicas that use so many domains today apart: %s, %d, drained %s",
    (scope, size, isDrained, expected) => {
      const today = [
        partly<RuleExposure>({
          scope,
          isDrained,
          rule: { of: WEB, workloads: [WEB], keeps: "spread", size },
          samples: [{ severity: 0 }],
        }),
      ];
      const input = inputOf([{ ...podsOf("web", 3, 2, [4, 4, 0]), isMovedByDrain: true }], { today }, [
        "a/web",
        "b/web",
        "c/web",
      ]);
      const apart = textsOf(requirementsOf(input)).filter((text) => text.includes("apart"));
      expect(apart.map((text) => text.split(":")[0]).sort()).toEqual(expected);
    },
  );
});

describe("the repair of counts that leave two pods Pending", () => {
  const classes = [podsOf("web", 3, 1, [3, 3]), podsOf("api", 2, 2, [1, 2]), podsOf("db", 1, 8, [1, 1])];
  const input = inputOf(classes, { survive: ["anyCentre"] });
  const repairs = (lost: string | undefined, factor: number) =>
    textsOf(
      repairsOf(
        input,
        { "a/web": 3, "b/web": 2 },
        partly<FitResult>({ lost, left: [{ pod: "web-0" }, { pod: "api-1" }] }),
        factor,
      ),
    ).map((text) => text.split(":")[0]);

  // A rule limits api to one pod on a node of a. On b only the number of its pods does, so 4 would fit.
  it("adds slots for the larger pod to those that the counts have", () => {
    expect(repairs(undefined, 2)).toEqual([`1+4 >= ${3 + 8 + 2 * 2}`]);
  });

  it("asks the same after every loss as after the one that failed", () => {
    expect(repairs("centre a", 1)).toEqual(
      ["1+4", "0+4", "1+0", "0.5+2"].map((supply) => `${supply} >= ${8 + 2}`),
    );
  });
});
