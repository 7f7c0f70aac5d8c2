import { describe, expect, it } from "vitest";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { causeLanes, conditionLanes } from "../../src/report/data/timeline-conditions.ts";
import type { Lane } from "../../src/report/data/timeline-types.ts";

const segmentsOf = (lanes: readonly Lane[]) =>
  lanes.map(({ label, segments }) => [
    label,
    ...segments.map(({ from, to, text }) => `${from}-${to} ${text}`),
  ]);

describe("the lane of causes", () => {
  const cause = (kind: CauseRow["kind"], from: number, to: number, failedRequests: number): CauseRow => ({
    of: "service/shop/web",
    object: "deployment/shop/web",
    effect: "direct",
    ongoing: false,
    ...{ kind, fromUs: from * SECOND, untilUs: to * SECOND, failedRequests },
  });

  it("shows the larger of two overlapping causes, and leaves out a trickle", () => {
    const rows = [
      cause("slowResponse", 10, 100, 200),
      cause("overloaded", 40, 60, 900),
      cause("retryStorm", 0, 200, 1),
    ];
    const lanes = segmentsOf(causeLanes(rows));
    expect(lanes.map((lane) => lane.slice(1))).toEqual([
      [/^10-40 .*timeout/, /^40-60 (?!.*timeout)/, /^60-100 .*timeout/].map((segment) =>
        expect.stringMatching(segment),
      ),
    ]);
    expect(lanes).toMatchSnapshot();
  });

  it("is missing if every period is too small to be shown", () => {
    const rows = Array.from({ length: 300 }, (_, index) => cause("overloaded", 2 * index, 2 * index + 1, 5));
    expect(causeLanes(rows)).toEqual([]);
  });

  it("is missing if less than one request failed", () => {
    expect(causeLanes([cause("overloaded", 0, 10, 0.3)])).toEqual([]);
  });
});

describe("the lanes of conditions", () => {
  const row = (condition: ConditionRow["condition"], from: number, to: number | null): ConditionRow => ({
    of: "deployment/shop/web",
    condition,
    cause: null,
    amount: 13,
    unit: "pods",
    fromUs: from * SECOND,
    untilUs: to === null ? null : to * SECOND,
    detail: "",
  });

  it("show how long each rollout took, and the pods that could not start", () => {
    const rows = [
      row("rollOut", 300, null),
      row("rollOut", 60, 150),
      row("address", 301, null),
      row("preempted", 0, 9),
    ];
    expect(segmentsOf(conditionLanes(rows, 600))).toEqual([
      ["Operations", "60-150 Rollout of shop/web: 1m 30s", "300-600 Rollout of shop/web: not finished"],
      ["ContainerCreating", expect.stringMatching(/^301-600 13 pods .*shop\/web.* IP address/)],
    ]);
  });
});
