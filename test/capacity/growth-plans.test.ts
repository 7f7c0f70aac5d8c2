import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf } from "../small-scenario.ts";
import { AUTOSCALER, EIGHT_PODS, placementPlansIn, THREE_NODES } from "./placement-plans.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const planOf = placementPlansIn(workspace);

/** At 25% a month, 8 pods become 10, 13, 16 and 20. */
describe("a plan for growth", () => {
  const GROWTH = { growth: 0.25, months: 4 };
  const monthsOf = async (...args: Parameters<typeof planOf>) =>
    present((await planOf(...args)).byMonth, "a plan by month");
  const countsIn = ({ months }: Awaited<ReturnType<typeof monthsOf>>): string =>
    months.map(({ counts }) => Object.values(counts).join("+")).join(" ");

  it("says how long today's nodes last, with and without a loss, and how long the planned ones do", async () => {
    const { growth } = await planOf({ a: [nodePool("web", 4)] }, EIGHT_PODS, {
      growth: 0.25,
      survive: ["anyNode"],
    });
    expect(growth).toMatchObject({
      rate: 0.25,
      months: 1,
      limited: false,
      alive: { months: 3 },
      planned: { months: 0 },
    });
    expect(growth).not.toHaveProperty("isShortNow");
    expect((await planOf({ a: [nodePool("web", 1)] }, EIGHT_PODS, { growth: 0.25 })).growth).toMatchObject({
      months: 0,
      isShortNow: true,
    });
  });

  it("adds nodes in the months that need them, and tests the last month", async () => {
    const plan = await planOf({ a: [nodePool("web", 4, { price: 2 })] }, EIGHT_PODS, {
      ...GROWTH,
      survive: ["anyNode"],
      max: 6,
    });
    const byMonth = present(plan.byMonth, "a plan by month");
    expect(
      byMonth.months.map(({ pods, cost, requested, capacity, limit }) => [
        pods,
        cost,
        requested / 1000,
        capacity / 1000,
        limit?.fits,
      ]),
    ).toEqual([
      [8, 8, 8, 12, undefined],
      [10, 8, 10, 12, undefined],
      [13, 10, 13, 16, false],
      [16, 10, 16, 16, undefined],
      [20, 12, 20, 20, false],
    ]);
    expect(byMonth).toMatchObject({
      lasts: 1,
      resource: "cpu",
      simulated: [],
      atMaximum: [{ pool: "a/web", max: 6, month: 4 }],
    });
    expect(["obstacle", "replacesIn", "costsIfKept"].filter((key) => key in byMonth)).toEqual([]);
    expect(plan).toMatchObject({
      isFeasible: true,
      planned: { month: 4 },
      spec: { workload: { overrides: [{ replicas: 20 }] } },
    });
  });

  it("ends before the month that the limits cannot hold", async () => {
    const plan = await planOf(THREE_NODES, EIGHT_PODS, { ...GROWTH, max: 4 });
    expect(plan).toMatchObject({
      isFeasible: false,
      byMonth: { obstacle: expect.stringContaining("4 in a/web"), atMaximum: [{ month: 2 }] },
    });
    expect(plan.byMonth?.months).toHaveLength(4);
  });

  it.each([
    ["owned", undefined, "3+0 3+0 3+1 3+1 3+2", undefined],
    ["owned", "2mo", "3+0 3+0 3+0 3+1 3+2", undefined],
    ["rented", undefined, "3+0 0+3 0+4 0+4 0+5", 1],
    ["rented", "2mo", "3+0 3+0 3+0 0+4 0+5", 3],
  ])(
    "turns to a cheaper kind of %s node, with a lead time of %s: %s",
    async (ownership, leadTime, expected, replacesIn) => {
      const procurement = { ownership, leadTime };
      const pools = {
        a: [nodePool("old", 3, { price: 2, procurement }), nodePool("new", 0, { price: 1, procurement })],
      };
      const plan = await monthsOf(pools, EIGHT_PODS, GROWTH);
      expect([countsIn(plan), plan.replacesIn, plan.costsIfKept?.length, plan.lasts]).toEqual([
        expected,
        replacesIn,
        replacesIn && 4,
        1,
      ]);
    },
  );

  it("names the workloads that do not simply get more pods", async () => {
    const bare = (namespace: string) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "bare", namespace },
      spec: { containers: [{ name: "c", image: "i" }] },
    });
    const others = [
      workloadOf("db", 1, {}, "StatefulSet"),
      workloadOf("single", 1),
      workloadOf("fixed", 1),
      workloadOf("flat", 1),
      workloadOf("off", 0),
    ];
    const growthOf = { "default/web": 0.3, "default/db": 0.1, "default/single": 0.1, "default/flat": 0 };
    const { projection } = await monthsOf(
      THREE_NODES,
      [...EIGHT_PODS, AUTOSCALER, ...others, bare("default"), bare("kube-system")],
      { growthOf, months: 2 },
    );
    expect(projection).toEqual({
      rateOf: growthOf,
      hasForecast: false,
      factors: [
        { name: "default/web", min: 1, max: expect.closeTo(1.69) },
        { name: "default/db", min: 1, max: expect.closeTo(1.21) },
        { name: "default/single", min: 1, max: expect.closeTo(1.21) },
        { name: "default/flat", min: 1, max: 1 },
      ],
      exceptions: {
        larger: ["default/db"],
        withoutGrowth: ["default/fixed"],
        roundedAway: ["default/single"],
        unmanaged: ["default/bare"],
        aboveMaxReplicas: ["default/web"],
        maxReplicas: [{ workload: "default/web", now: 13, needed: 14, month: 2 }],
        quotas: [],
        hasArrivals: false,
      },
    });
  });

  describe("with spec.plan.growth", () => {
    const objects = [...EIGHT_PODS, workloadOf("api", 2)];
    const spec = { plan: { growth: { load: "50%", "default/api": "0%" } } };

    it("plans the months at the scenario's rates, and ignores them in a plan for today", async () => {
      // The 8 pods of web become 12 and 18, beside the 2 of api.
      const { byMonth } = await planOf(THREE_NODES, objects, { months: 2 }, spec);
      expect(countsIn(present(byMonth, "a plan by month"))).toBe("3 4 5");
      expect(byMonth?.projection).toMatchObject({ rate: 0.5, rateOf: { "default/api": 0 } });
      expect((await planOf(THREE_NODES, objects, {}, spec)).growth).toBeUndefined();
    });

    it.each([
      [{ growth: 0.1 }, {}, ["load", "default/api"]],
      [{ growthOf: { default: 0.1 } }, { load: 0.5 }, ["default/api"]],
      [{ growthOf: { "default/web": 0.1 } }, { load: 0.5, "default/api": 0 }, []],
    ])("lets %j replace the rates of the workloads that it covers", async (options, rates, replaced) => {
      const { byMonth } = await planOf(THREE_NODES, objects, { ...options, months: 1 }, spec);
      expect(byMonth?.projection.ofScenario).toEqual({ rates, replaced });
    });

    it("refuses an unknown name, and a rate without a % sign", async () => {
      const planWith = (growth: object) => planOf(THREE_NODES, objects, { months: 1 }, { plan: { growth } });
      await expect(planWith({ "default/apy": "1%" })).rejects.toThrow(/spec.plan.growth: .*default\/api/);
      await expect(planWith({ load: 4 })).rejects.toThrow("expected a percentage above -100%");
    });
  });

  it("follows a forecast, and tests its peak", async () => {
    const forecast = `${workspace.folder}/${workspace.write("load.csv", "month,load\n2027-01,100\n2027-02,125\n2027-03,200\n2027-04,100\n")}`;
    const plan = await planOf(THREE_NODES, EIGHT_PODS, { forecast, start: "2027-02" });
    expect(countsIn(present(plan.byMonth, "a plan by month"))).toBe("3 3 4 4");
    expect(plan).toMatchObject({
      planned: { month: 2 },
      byMonth: { length: 3, start: 12 * 2027 + 1, projection: { hasForecast: true } },
    });
    await expect(planOf(THREE_NODES, EIGHT_PODS, { forecast, months: 4 })).rejects.toThrow(
      "--months: expected at most 3",
    );
    await expect(planOf(THREE_NODES, EIGHT_PODS, { forecast, start: "2028-02" })).rejects.toThrow(
      "--start: expected 2027-02",
    );
  });
});
