import { describe, expect, it } from "vitest";
import { scarceResources } from "../../../src/capacity/months/scarcity.ts";
import type { MonthStep } from "../../../src/capacity/months/schedule.ts";
import type { Planner } from "../../../src/capacity/plan.ts";
import type { FitResult } from "../../../src/placement/pools/plan-cluster.ts";
import { type Partly, partly } from "../../hand-made.ts";
import { demandWith } from "../demands.ts";

/** Each pool has 20 CPUs today, and 10 after a loss. */
const now = { "a/web": 2, "a/db": 2 };

interface Plan {
  /** The CPUs that each workload requests in its own pool: today, and in the next two months. */
  readonly web: number[];
  readonly db: number[];
  readonly isDbReplaced?: boolean;
  readonly steps?: Partly<MonthStep>[];
  readonly orders?: Partly<Parameters<typeof scarceResources>[2]>;
  readonly today?: Partly<FitResult>;
}

function scarceIn({
  web,
  db,
  isDbReplaced = true,
  steps = [{}, {}],
  orders = [],
  today = { fits: true, left: [] },
}: Plan) {
  const plannerIn = (month: number): Planner =>
    partly({
      task: { now },
      answer: () => partly(today),
      cluster: { losses: () => [partly({ nodes: ["a-web-0", "a-db-0"] })] },
      demand: demandWith({ "a/web": 10, "a/db": 10 }, [
        { name: "web", cpu: web[month] ?? 0, on: ["a/web"] },
        { name: "exporter", cpu: 0, on: ["a/db"] },
        { name: "db", cpu: db[month] ?? 0, on: ["a/db"], isReplaced: isDbReplaced },
      ]),
    });
  const pools = Object.keys(now).map((name) => ({ name, group: name }));
  return scarceResources(
    partly({ timeline: { today: plannerIn(0), plannerIn, projection: { months: 2 } }, pools }),
    partly(steps.map((step) => ({ counts: now, ...step }))),
    partly(orders),
  );
}

describe("the scarcest pool", () => {
  const reasons = { filters: [{ code: "resource", resource: "cpu", nodes: 2 }], preemption: [] } as const;
  const limit = { left: [{ pod: "db", reasons }] };
  const WEB_IN_MONTH_2 = { web: [9, 9, 30], db: [1, 1, 1] };

  it.each<[string, Plan, string]>([
    ["runs out first", { ...WEB_IN_MONTH_2, db: [1, 11, 11] }, "a/db"],
    ["can be short today", { ...WEB_IN_MONTH_2, db: [11, 11, 11] }, "a/db"],
    ["has not run out when it is exactly full", { ...WEB_IN_MONTH_2, db: [1, 10, 10] }, "a/web"],
    ["is the fuller one in the month in which both run out", { web: [1, 11, 30], db: [1, 12, 12] }, "a/db"],
    ["is one that grows, if none runs out", { web: [9, 9, 9], db: [1, 1, 2] }, "a/db"],
    ["is the fuller one at its peak, if both grow", { web: [4, 5, 6], db: [1, 7, 2] }, "a/db"],
    [
      "needs no spare capacity for pods without replacements",
      { ...WEB_IN_MONTH_2, db: [1, 20, 20], isDbReplaced: false },
      "a/web",
    ],
    [
      "runs out if those pods exceed all its nodes",
      { ...WEB_IN_MONTH_2, db: [1, 21, 21], isDbReplaced: false },
      "a/db",
    ],
    ["can run out in the month that ends the plan", { web: [8, 9, 9], db: [1, 1, 11], steps: [{}] }, "a/db"],
    ["runs out when its pods stay Pending", { ...WEB_IN_MONTH_2, steps: [{ limit }, {}] }, "a/db"],
    [
      "runs out when Pending pods cause an order",
      { ...WEB_IN_MONTH_2, orders: [{ month: 1, limit }] },
      "a/db",
    ],
    ["does not run out before that order", { ...WEB_IN_MONTH_2, orders: [{ month: 2, limit }] }, "a/web"],
    [
      "does not run out for another reason than a resource",
      { ...WEB_IN_MONTH_2, steps: [{ limit: { left: [{ pod: "db" }] } }, {}] },
      "a/web",
    ],
  ])("%s", (_, plan, pool) => {
    expect(scarceIn(plan).resourcePools).toEqual([pool]);
  });

  it.each([
    [{ fits: true, left: [] }, false],
    [{ fits: false, left: [] }, true],
    [{ fits: false, left: [{ pod: "web" }] }, true],
    [{ fits: false, left: [{ pod: "db" }] }, false],
  ])("with the placement %j is short today: %s", (today, isShortToday) => {
    expect(scarceIn({ ...WEB_IN_MONTH_2, today })).toMatchObject({ isShortToday });
  });

  it("comes with the use of each other pool on its planned nodes", () => {
    const { otherResources } = scarceIn({
      ...WEB_IN_MONTH_2,
      db: [1, 2, 3],
      steps: [{}, { counts: { ...now, "a/db": 3 } }],
    });
    const months = [
      { requested: 1, capacity: 10 },
      { requested: 2, capacity: 10 },
      { requested: 3, capacity: 20 },
    ];
    expect(otherResources).toMatchObject([{ resourcePools: ["a/db"], months }]);
  });
});
