import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { withClusterResults } from "../../../src/cluster/cluster-set/set-results.ts";
import {
  conditionRow,
  failureRow,
  type Partly,
  partly,
  QUIET_RUN,
  seconds,
  valuesOf,
  WEB,
} from "../../hand-made.ts";

function joined(set: Partly<Replication>, east: Partly<Replication>, west: Partly<Replication>): Replication {
  const empty = {
    ...QUIET_RUN,
    metrics: [],
    failures: [],
    events: [],
    warnings: [],
    digest: "",
    series: { columns: [], rows: [] },
  };
  return withClusterResults(partly({ ...empty, ...set }), [
    { name: "east", run: partly({ ...empty, ...east }) },
    { name: "west", run: partly({ ...empty, ...west }) },
  ]);
}

describe("a metric of two clusters", () => {
  it.each([
    ["is the longer of two times", "singleCopy", "s", {}, 0.75],
    ["is the lower of two availabilities", "availability", "share", {}, 0.25],
    ["is the sum of two counts", "podsPending", "pods", {}, 1],
    ["is the larger of two worst violations", "violationWorst", "pods", {}, 0.75],
    ["is a lower bound if one value is", "singleCopy", "s", { censored: true }, ">= 0.75"],
    ["leaves out a cluster that was not tested", "singleCopy", "s", { untouched: true }, 0.25],
  ])("%s", (_, metric, unit, flags, expected) => {
    const row = { metric, of: WEB, unit };
    const { metrics } = joined(
      {},
      { metrics: [{ ...row, value: 0.25 }] },
      { metrics: [{ ...row, value: 0.75, ...flags }] },
    );
    expect(valuesOf(metrics)).toEqual({ [`${metric} ${WEB}`]: expected });
  });

  it("is the set's own if it has one, beside that of each cluster", () => {
    const pending = (value: number) => ({
      metrics: [{ metric: "podsPending", of: "cluster", unit: "pods", value }],
    });
    expect(valuesOf(joined(pending(4), pending(2), pending(3)).metrics)).toEqual({
      "podsPending cluster": 4,
      "podsPending cluster/east": 2,
      "podsPending cluster/west": 3,
    });
  });
});

it.each([
  ["unscheduled", 99, 150, undefined],
  ["unscheduled", 100, 250, true],
  ["unscheduled", 200, 250, undefined],
  ["unscheduled", 100, null, undefined],
  ["dataLost", 100, 150, undefined],
] as const)(
  "%s from %s to %s belongs to a cluster's loss from 100 to 200: %s",
  (name, from, until, expected) => {
    const own = { conditions: [conditionRow(WEB, name, from, until)] };
    const { conditions } = joined(
      { failures: [failureRow({ lostClusters: ["east"], endedUs: seconds(200) })] },
      own,
      own,
    );
    expect(conditions?.map(({ facts }) => facts?.isClusterLost)).toEqual([expected, undefined]);
  },
);
