/** Tests the sentences about what happened around the longest outage. */
import { describe, expect, it } from "vitest";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { furtherOutageSentence, scalingSentence } from "../../src/report/summary/outage-course.ts";
import { serviceRows } from "../../src/report/summary/services.ts";
import { PolicyResults } from "../../src/report/summary/spread.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { inputOf, type Run, runOf } from "./hand-made-runs.ts";

describe("a recovery long after the repair", () => {
  const cause = (
    kind: CauseRow["kind"],
    fromUs: number,
    untilUs: number,
    failedRequests: number,
  ): CauseRow => ({
    of: "service/shop/cart",
    object: "statefulset/shop/cart",
    effect: "direct",
    failure: "outage",
    ongoing: false,
    ...{ kind, fromUs, untilUs, failedRequests },
  });

  /** The failure lasts from 1m to 6m. */
  function detailWith(seconds: number, replicas: readonly number[], changeUs = 6 * MINUTE): string {
    const run = runOf(0, [{ name: "cart", seconds, low: 0.5 }]);
    const repaired: Run = {
      ...run,
      failures: run.failures.map((row) => ({
        ...row,
        endedUs: 6 * MINUTE,
        users: [{ stage: "repaired", fromUs: 0, toUs: 5 * MINUTE }],
      })),
      causes: [
        cause("slowResponse", MINUTE, changeUs, 3_000),
        cause("overloaded", changeUs, MINUTE + seconds * SECOND, 500),
      ],
      series: {
        intervalUs: MINUTE,
        columns: ["replicas/statefulset/shop/cart"],
        rows: replicas.map((count) => [count]),
      },
    };
    return summaryOf(inputOf([repaired])).verdict.detail;
  }

  it("is explained by the causes that began after the repair, and by a scale-down before it", () => {
    expect(detailWith(420, [12, 12, 9, 6, 5, 5, 8, 12])).toMatch(
      /^Meanwhile, shop\/cart was scaled down from 12 to 5 replicas\. Recovery came 2m after the repair: the pods of StatefulSet shop\/cart got more requests/,
    );
    expect(detailWith(420, [5, 5, 5, 5, 5, 5, 5, 5])).toMatch(/^Recovery came 2m after the repair: /);
  });

  it("is not blamed on a cause of its last seconds if the first cause lasted until then", () => {
    expect(detailWith(420, [], 475 * SECOND)).toMatch(/^Recovery came 2m after the repair\./);
  });

  it("needs no explanation if it takes only seconds", () => {
    expect(detailWith(305, [12, 12, 9, 6, 5, 5, 8, 12])).toMatch(/Recovery came 5s after the repair\./);
  });
});

describe("an outage from 1m to 4m", () => {
  const run = runOf(0, [{ name: "cart", seconds: 180, low: 0.5 }]);
  const [row] = run.failures;
  if (row === undefined) throw new Error("the run has a failure");

  const nodeChanges = (condition: ConditionRow["condition"], atUs: number): ConditionRow[] => [
    {
      of: "nodes",
      condition,
      cause: null,
      amount: 1,
      unit: "nodes",
      fromUs: atUs,
      untilUs: atUs,
      detail: "",
    },
  ];
  const withPool = (sizes: readonly number[], conditions: readonly ConditionRow[]): Run => ({
    ...run,
    conditions,
    series: { intervalUs: MINUTE, columns: ["nodes/a/web"], rows: sizes.map((size) => [size]) },
  });

  it("does not blame the node autoscaler for instances that a failure terminated", () => {
    const sizes = [4, 3, 3, 4, 5];
    expect(scalingSentence(withPool(sizes, []), row)).toBe("");
    expect(scalingSentence(withPool(sizes, nodeChanges("nodesRemoved", SECOND)), row)).toBe("");
  });

  it("is described with the recovery times of the Service, and not of its workload", () => {
    const own = (seconds: number) => [
      { of: "service/shop/cart", rtoUs: seconds * SECOND, censored: false, preShare: 1, minShare: 0.5 },
    ];
    const first = {
      ...row,
      endedUs: 2 * MINUTE,
      users: [{ stage: "repaired", fromUs: 0, toUs: MINUTE }] as const,
      services: own(70),
    };
    const second = { ...row, failure: "again", atUs: 10 * MINUTE, rtoUs: 45 * SECOND, services: own(0) };
    const cause: CauseRow = {
      ...{ of: "service/shop/cart", object: "statefulset/shop/cart", kind: "overloaded", effect: "direct" },
      ...{ failure: "outage", ongoing: false, fromUs: MINUTE, untilUs: 130 * SECOND, failedRequests: 1_800 },
    };
    const { detail } = summaryOf(inputOf([{ ...run, failures: [first, second], causes: [cause] }])).verdict;
    expect(detail).toContain("Recovery came 10s after the repair.");
    expect(detail).not.toContain("Later");
  });

  it.each([
    [[6, 6, 6, 6, 6, 6], [4, 4, 4, 4, 4, 9], /^$/],
    [[6, 6, 8, 9, 9, 20], [4, 4, 4, 4, 4, 4], /6 to 9 replicas\.$/],
    [[6, 6, 6, 6, 6, 6], [4, 4, 5, 5, 5, 5], / 6 replicas.* 2m/],
    [[6, 6, 1, 1, 6, 6], [4, 4, 4, 3, 4, 4], /6 to 1 replica.* 1 of 4 nodes/],
  ])(
    "says what the autoscalers did until the recovery, with %j replicas and %j nodes",
    (replicas, nodes, figures) => {
      const columns = ["replicas/statefulset/shop/cart", "nodes/a/web"];
      const series = {
        intervalUs: MINUTE,
        columns,
        rows: replicas.map((count, index) => [count, nodes[index] ?? 0]),
      };
      const conditions = nodeChanges("nodesRemoved", 3 * MINUTE);
      const sentence = scalingSentence({ ...run, series, conditions }, row);
      expect(sentence).toMatch(figures);
      expect(sentence).toMatchSnapshot();
    },
  );

  it("says so if the autoscalers added neither a replica nor a Ready node before the recovery", () => {
    const sentenceWith = (readyNodes: readonly number[]): string => {
      const columns = ["replicas/statefulset/shop/cart", "nodes/a/web", "nodesReady"];
      const rows = readyNodes.map((ready, index) => [index === 0 ? 3 : 6, index < 3 ? 4 : 5, ready]);
      return scalingSentence(
        { ...run, series: { intervalUs: MINUTE, columns, rows } },
        { ...row, atUs: 2 * MINUTE },
      );
    };
    const withoutCapacity = sentenceWith([4, 4, 2, 2, 2, 2, 3]);
    expect(withoutCapacity).toMatch(/no capacity.* 6 replicas.* 3 .* 2m/);
    expect(withoutCapacity).toMatchSnapshot();
    expect(sentenceWith([4, 4, 2, 2, 3, 3, 3])).toMatch(/^Meanwhile, /);
  });

  it("names a later outage, but not a failure that overlaps it", () => {
    const sentenceWith = (atUs: number): string => {
      const second = {
        ...row,
        failure: "again",
        scope: "centre/b",
        atUs,
        endedUs: atUs + 20 * SECOND,
        rtoUs: 45 * SECOND,
      };
      const both = { ...run, failures: [row, second] };
      const results = new PolicyResults(inputOf([both]), "default");
      return serviceRows(results)
        .map((service) => furtherOutageSentence(results, both, service, row))
        .join();
    };
    expect(sentenceWith(10 * MINUTE)).toBe(
      "Later, requests failed for 45s when centre b lost its power, until 25s after the repair.",
    );
    expect(sentenceWith(2 * MINUTE)).toBe("");
  });
});
