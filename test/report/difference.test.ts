/** Tests the table of a what-if, on hand-made runs. */
import { expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { differenceOf, furtherRankings } from "../../src/report/data/difference.ts";
import { inputOf, runOf } from "./hand-made-runs.ts";

it.each([
  [3.64e-12, "same"],
  [500, "worse"],
])("calls %d more failed requests: %s", (more, outcome) => {
  const sides = ["before", "after"] as const;
  const { summary } = inputOf(
    sides.map((policy, index) =>
      runOf(0, [], { policy, metrics: [measurement("requestsLost", "cluster", 1_000 + index * more)] }),
    ),
  );
  const { rows } = differenceOf(sides, summary, furtherRankings(sides, summary, []), 0);
  expect(rows.map((row) => row.outcome)).toEqual([outcome]);
});
