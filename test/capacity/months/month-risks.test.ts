import { describe, expect, it } from "vitest";
import type { Risk } from "../../../src/assessment/challenge/risks.ts";
import { decidingMisses } from "../../../src/assessment/challenge/risks.ts";
import {
  challengeContextIn,
  extremeMonths,
  monthlyRisks,
  shrunkText,
} from "../../../src/capacity/months/month-risks.ts";
import type { Timeline } from "../../../src/capacity/months/timeline.ts";
import type { PlanRisks } from "../../../src/capacity/risks.ts";
import type { Proof } from "../../../src/capacity/verifier.ts";
import type { PlacementHistory } from "../../../src/outages/placement-kinds.ts";
import { DB, partly, WEB } from "../../hand-made.ts";
import { demandWith } from "../demands.ts";

/** Has the replicas of each Deployment by month, from today. Each replica requests one CPU. */
function timelineOf(sizes: Record<string, number[]>): Timeline {
  return partly({
    plannerIn: (month) => {
      const workloads = Object.entries(sizes).map(([name, own]) => ({ name, cpu: own[month] ?? 0 }));
      const objects = workloads.map(({ name, cpu }) => ({
        kind: "Deployment" as const,
        metadata: { namespace: "shop", name },
        replicas: cpu,
      }));
      return partly({ demand: demandWith({}, workloads), cluster: { objects } });
    },
  });
}

describe("the extreme months", () => {
  it.each<[string, Record<string, number[]>, number[]]>([
    ["are the peak and that with the fewest replicas", { web: [3, 3, 9, 1] }, [2, 3]],
    ["leave out a month without replicas", { web: [3, 3, 9, 0] }, [2, 1]],
    ["are shared between workloads", { web: [3, 3, 9, 2], api: [2, 2, 3, 2] }, [2, 3]],
    ["cover each workload", { web: [3, 3, 9, 2], api: [2, 2, 3, 3] }, [2, 3, 1]],
  ])("%s", (_, sizes, expected) => {
    expect(extremeMonths([1, 2, 3], timelineOf(sizes))).toEqual(expected);
  });

  it("are the only ones that are challenged with history", () => {
    const [months, timeline] = [[1, 2, 3], timelineOf({ web: [3, 3, 9, 2] })];
    expect(
      months.filter((month) => challengeContextIn(month, months, timeline, partly({})).depth === "doubts"),
    ).toEqual([1]);
  });
});

it("blames a missed objective on a workload that has shrunk to one replica", () => {
  const timeline = timelineOf({ web: [2, 1, 2], single: [1, 1, 1] });
  const failed = partly<Proof>({ missed: ["rto"], detail: "rto" });
  const text = shrunkText(failed, 1, timeline);
  expect(text).toMatch(/shop\/web, .*\(rto\)/);
  expect(text).toMatchSnapshot();
  expect(shrunkText(failed, 2, timeline)).toBeUndefined();
  expect(shrunkText({ ...failed, missed: [] }, 1, timeline)).toBeUndefined();
});

describe("the risks of several months", () => {
  const risk = (of: string, history: PlacementHistory): Risk =>
    partly({ of, history, misses: [{ of }], witness: { file: "risks/a.yaml" } });
  const found = (inNewCluster: PlanRisks["inNewCluster"], ...risks: Risk[]): PlanRisks =>
    partly({
      inNewCluster,
      risks,
      samples: 100,
      simulations: 3,
      untried: [],
      searches: [],
      bases: { default: {} },
    });
  const merged = (early: PlanRisks, peak: PlanRisks, start?: number) =>
    monthlyRisks(
      new Map([
        [2, early],
        [5, peak],
      ]),
      { peak: 5, start },
    );

  it("are those of the peak if the months are alike", () => {
    const same = found("met", risk(WEB, "upgrade"));
    expect(merged(same, same)).toEqual({
      ...same,
      samples: 200,
      simulations: 6,
      settled: [],
      deciding: [],
      open: [],
      bases: { default: {}, "the load of month 2": {} },
    });
  });

  it("fail the plan if a month besides the peak misses, and name that month", () => {
    const march2030 = 2030 * 12 + 2;
    expect(
      merged(found("missed", risk(WEB, "new")), found("met", risk(DB, "upgrade")), march2030),
    ).toMatchObject({
      inNewCluster: "missed",
      risks: [
        { of: WEB, candidate: "the load of April 2030", witness: { file: "risks/month-2.a.yaml" } },
        risk(DB, "upgrade"),
      ],
    });
  });

  it("prefer the risk of a new cluster to one that needs history", () => {
    const { risks } = merged(found("missed", risk(WEB, "new")), found("missed", risk(WEB, "upgrade")));
    expect(risks).toMatchObject([{ history: "new" }]);
  });

  it("are decided by a new cluster's misses of what every run must meet", () => {
    const deciding = [{ of: "cluster" }, { objective: { runsFraction: 1 } }];
    const misses = [...deciding, { objective: {} }, { needsHistory: true as const }];
    expect(decidingMisses(partly({ history: "new", misses }))).toEqual(deciding);
  });
});
