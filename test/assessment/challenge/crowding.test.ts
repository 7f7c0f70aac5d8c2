import { expect, it } from "vitest";
import { mostCrowded } from "../../../src/assessment/challenge/crowding.ts";

const SIZES = {
  workloads: new Map([
    ["web", 8000],
    ["api", 12_000],
    ["tiny", 1000],
  ]),
  nodes: new Map([
    ["x", 8000],
    ["y", 16_000],
  ]),
};

it.each([
  ["web@x api@x", { workloads: ["api", "web"], ratio: 2.5 }],
  ["web@x api@x web@y api@y", { workloads: ["api", "web"], ratio: 1.25 }],
  ["api@x api@x", { workloads: ["api"], ratio: 1.5 }],
  ["api@x batch@x web@y", undefined],
  ["api@y tiny@y", undefined],
])("the survivors %s have the crowded node %j", (pods, expected) => {
  const layout = pods.split(" ").map((pod) => {
    const [workload = "", node = ""] = pod.split("@");
    return { pod, workload, node };
  });
  expect(mostCrowded(layout, SIZES)).toEqual(expected);
});

it("gives the same ratio in every order of the pods", () => {
  const workloads = new Map([
    ["x", 1000],
    ["y", 2000],
    ["z", 2300],
  ]);
  const sizes = {
    workloads,
    nodes: new Map([
      ["shared", 1000],
      ["x", 8000],
      ["y", 8000],
      ["z", 8000],
    ]),
  };
  const ratioIn = (order: string) => {
    const layout = [...order].flatMap((workload) =>
      ["shared", workload, workload].map((node) => ({ pod: "", workload, node })),
    );
    return mostCrowded(layout, sizes)?.ratio;
  };
  expect(["xyz", "xzy", "yzx"].map(ratioIn)).toEqual([1.767, 1.767, 1.767]);
});
