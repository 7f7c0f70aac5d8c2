import { describe, expect, it } from "vitest";
import { sketchOf } from "../../src/report/layout-sketch.ts";
import { type DataCase, DB, specOf } from "../cluster/cluster-set/data-support.ts";
import { MAIN, STANDBY, twoClusters } from "../cluster/cluster-set/support.ts";
import { compiledOf } from "../cluster/scenarios.ts";

function sketchWith(data: DataCase) {
  return sketchOf(compiledOf(JSON.stringify(twoClusters(specOf(data)))).model);
}

describe("the sketch of a layout with two clusters", () => {
  it("has the centres and the voters of each", () => {
    const { clusters } = sketchWith({
      clusters: [MAIN, { ...STANDBY, controlPlane: { etcd: { members: { far: 1 } } } }],
    });
    expect(clusters).toMatchObject([
      { name: "main", centres: ["a"], voters: 3 },
      { name: "dr", centres: ["far"], voters: 1 },
    ]);
  });

  it.each([
    [{ across: { primary: "dr", mode: "sync" } }, ["sync", "primary"]],
    [{ across: { mode: "independent" } }, ["own", "own"]],
    [{ across: { mode: "none" } }, ["primary", undefined]],
    [
      { across: { mode: "independent" }, clusters: [MAIN, { ...STANDBY, replicas: { [DB]: 0 } }] },
      ["primary", undefined],
    ],
  ])("shows where the data is with %j", (data, roles) => {
    expect(sketchWith(data).clusters?.map((cluster) => cluster.data[0]?.role)).toEqual(roles);
  });
});
