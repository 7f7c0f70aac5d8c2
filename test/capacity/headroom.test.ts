import { describe, expect, it } from "vitest";
import { HeadroomCalculator, headroomOf } from "../../src/capacity/headroom.ts";
import { placeOf, plannedDrains } from "../../src/capacity/planned-drains.ts";
import type { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { type Partly, partly, TOPOLOGY } from "../hand-made.ts";
import { demandWith, type Pods } from "./demands.ts";

/** Centre a has 8 CPUs in all, b has 16, and c has 4. */
const CPUS = { "a/web": 4, "b/web": 8, "c/web": 4 };
const COUNTS = { "a/web": 2, "b/web": 2, "c/web": 1 };
const [A, B] = [
  ["a-web-0", "a-web-1"],
  ["b-web-0", "b-web-1"],
];
const WEB: Pods = { name: "web", cpu: 6 };
const STORE: Pods = { name: "db", cpu: 7, isReplaced: false };

function clusterOf(pods: Pods[], drained: number, fields: Partly<PlanCluster> = {}): PlanCluster {
  const part = { demand: () => demandWith(CPUS, pods), drained, survive: [], losses: () => [], ...fields };
  return partly({ ...part, parts: [part] });
}

describe("the worst drain", () => {
  it.each<[string, Pods[], number, string[], string[]]>([
    ["takes the largest nodes", [WEB], 2, [], B],
    ["takes a node of the smaller pool if the nodes are alike", [WEB], 1, B, ["c-web-0"]],
    ["ends when no node is left", [WEB], 2, [...A, ...B], ["c-web-0"]],
    [
      "takes a small node if its pods can run nowhere else",
      [WEB, { name: "db", cpu: 3, on: ["a/web"] }],
      1,
      [],
      ["a-web-0"],
    ],
    [
      "takes a node of each separate set that has pods",
      [
        { ...WEB, on: ["a/web"] },
        { name: "db", cpu: 1, on: ["b/web"] },
      ],
      1,
      [],
      ["a-web-0", "b-web-0"],
    ],
  ])("%s", (_, pods, drained, lost, expected) => {
    expect(new HeadroomCalculator(clusterOf(pods, drained), COUNTS).worstDrain(lost)).toEqual(expected);
  });

  it("becomes an actor for each node, with the losses for which it is worst", () => {
    expect(plannedDrains(clusterOf([WEB], 1, { survive: ["anyCentre"] }), COUNTS, TOPOLOGY)).toStrictEqual([
      {
        name: "drain-b-web-0",
        do: [{ drain: { node: "b-web-0" } }],
        onlyWith: [{ centre: "a" }, { centre: "c" }],
      },
      { name: "drain-c-web-0", do: [{ drain: { node: "c-web-0" } }], onlyWith: [{ centre: "b" }] },
    ]);
  });

  it("is unconditional without a loss, and names its cluster", () => {
    expect(plannedDrains(clusterOf([WEB], 1, { part: { cluster: "east" } }), COUNTS, TOPOLOGY)).toEqual([
      { name: "drain-b-web-0", cluster: "east", do: [{ drain: { node: "b-web-0" } }] },
    ]);
  });

  it.each([
    [{ kind: "node", node: 4 }, "c-web-0"],
    [{ kind: "rack", rack: 2 }, TOPOLOGY.racks[2]?.name],
    [{ kind: "site", site: 1 }, "far"],
  ] as const)("refers to the loss of %j by name", (target, of) => {
    expect(placeOf(TOPOLOGY, target)).toEqual({ scope: target.kind, of });
  });
});

describe("the headroom", () => {
  const losses: PlanCluster["losses"] = () => [
    partly({ name: "centre a", nodes: A }),
    partly({ name: "centre b", nodes: B }),
  ];

  it("is that after the drain if nothing is lost", () => {
    expect(headroomOf(clusterOf([WEB], 1), COUNTS)).toMatchObject({
      capacity: 28 - 8,
      requested: 6,
      lost: undefined,
    });
  });

  it("is that of the worst loss, and counts pods that are not replaced only on the powered nodes", () => {
    const cluster = clusterOf([{ ...WEB, cpu: 4 }, STORE], 1, { losses });
    expect(headroomOf(cluster, COUNTS)).toMatchObject({
      lost: "centre b",
      capacity: 28 - 16 - 4,
      requested: 4 + (7 * 12) / 28,
    });
  });

  it("does not count the drained pods that may wait", () => {
    const cluster = clusterOf(
      [
        { ...WEB, cpu: 4 },
        { ...STORE, isReplacedInDrain: false },
      ],
      1,
      { losses },
    );
    expect(headroomOf(cluster, COUNTS)).toMatchObject({ capacity: 8, requested: 4 + (7 * 8) / 28 });
  });

  it("is not negative because of the estimate for the pods that are not replaced", () => {
    const cluster = clusterOf([WEB, STORE], 1, { losses });
    expect(headroomOf(cluster, COUNTS)).toMatchObject({ capacity: 8, requested: 8 });
  });

  it("leaves out pools that the loss takes entirely", () => {
    const cluster = clusterOf([{ ...WEB, on: ["a/web"] }], 0, { losses });
    expect(headroomOf(cluster, COUNTS)).toEqual({
      resource: "cpu",
      pools: ["a/web"],
      capacity: 8,
      requested: 6,
      lost: "centre b",
    });
  });
});
