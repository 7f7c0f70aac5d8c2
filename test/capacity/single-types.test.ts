/** An m6i.large has about 1.9 free cores, an m6i.xlarge 3.9 and an m6i.2xlarge 7.9. */
import { join } from "node:path";
import { sum } from "d3-array";
import { afterAll, describe, expect, it } from "vitest";
import type { Planner } from "../../src/capacity/plan.ts";
import { cheapest } from "../../src/capacity/search/search.ts";
import { singleTypePlans } from "../../src/capacity/single-types.ts";
import { searchTypeRatios } from "../../src/capacity/type-ratios.ts";
import type { Counts } from "../../src/placement/pools/counts.ts";
import { Workspace } from "../app/cli/harness.ts";
import { partly } from "../hand-made.ts";
import { workloadOf } from "../small-scenario.ts";
import { placementPlansIn } from "./placement-plans.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
const planOf = placementPlansIn(workspace);

const PRICES = "type,price\nm6i.large,1\nm6i.xlarge,2.5\nm6i.2xlarge,6\n";
const pool = (name: string) => ({ name, count: 1, instanceType: "m6i.2xlarge", labels: { role: name } });
const podsFor = (role: string, replicas: number, cpu: string) =>
  workloadOf(role, replicas, {
    nodeSelector: { role },
    containers: [{ name: "main", image: "main", resources: { requests: { cpu } } }],
  });

describe("a plan with several machine types", () => {
  it("compares the types for each pool, while the other pool has its cheapest type", async () => {
    const prices = join(workspace.folder, workspace.write("prices.csv", PRICES));
    const { sizes, plan } = await planOf(
      { a: [pool("web"), pool("data")] },
      [podsFor("web", 3, "1500m"), podsFor("data", 2, "3")],
      { types: ["m6i.*"], prices },
    );
    // The cheapest are three m6i.large for web, at 3, and two m6i.xlarge for data, at 5.
    expect(sizes?.map(({ pool, size, nodes, cost }) => [pool, size, nodes, cost])).toEqual([
      ["web", "m6i.2xlarge", 1, 11],
      ["web", "m6i.large", 3, 8],
      ["web", "m6i.xlarge", 2, 10],
      ["data", "m6i.2xlarge", 1, 9],
      ["data", "m6i.large", null, undefined],
      ["data", "m6i.xlarge", 2, 8],
    ]);
    expect(plan.search.cost).toBe(8);
  });
});

describe("the plans with single types", () => {
  const TYPES = {
    today: { cores: 16, price: 8 },
    large: { cores: 32, price: 12 },
    small: { cores: 8, price: 5 },
  };
  const pools = Object.entries(TYPES).flatMap(([group, { price }]) =>
    ["a", "b", "c"].map((zone) => ({
      name: `${zone}/${group}`,
      group,
      price,
      min: 0,
      max: 9,
      ...(group !== "today" && { candidateFor: "today" }),
    })),
  );
  const perNode = Object.values(TYPES).flatMap(({ cores }) => [cores, cores, cores]);
  const space = { pools, ratios: [], requirements: [{ perNode, need: 64, losesNode: false, text: "" }] };
  // As under an isolation rule, the number of nodes decides, although the requests favour the large type.
  const isEnough = (counts: Counts): boolean => sum(Object.values(counts)) >= 13;
  const planner = partly<Planner>({
    task: { ratios: [] },
    search: (_effort?: number, change?: object) => cheapest({ ...space, isEnough, triesMax: 50, ...change }),
  });

  it("begin with the cheapest type, whose counts may differ by zone", async () => {
    const [best] = await singleTypePlans(planner, pools, 1);
    const counts = ["a", "b", "c"].map((zone) => best?.counts[`${zone}/small`]);
    expect([best?.cost, sum(counts)]).toEqual([13 * 5, 13]);
  });

  it("keep the nodes that a pool must have", async () => {
    const owned = pools.map((pool) => (pool.group === "today" ? { ...pool, min: 1 } : pool));
    expect((await singleTypePlans(planner, owned, 1))[0]?.cost).toBe(3 * 8 + 10 * 5);
  });

  it("are followed by the cheapest ratio of the types in use", async () => {
    const totalOf = (counts: Counts, type: string): number =>
      sum(["a", "b", "c"], (zone) => counts[`${zone}/${type}`]);
    const enough: number[][] = [];
    const check = async (counts: Counts): Promise<boolean> => {
      const [today, small] = [totalOf(counts, "today"), totalOf(counts, "small")];
      const isMixEnough = today >= 2 && today + small >= 13;
      if (isMixEnough) enough.push([today, small]);
      return isMixEnough;
    };
    const start = { "a/today": 3, "b/today": 3, "c/today": 3, "a/small": 2, "b/small": 1, "c/small": 1 };
    await searchTypeRatios(partly<Planner>({ space, task: {}, allows: () => true, check }), start, []);
    expect(enough.at(-1)).toEqual([2, 11]);
  });

  it("are not searched without a choice of types", async () => {
    expect(await singleTypePlans(planner, pools.slice(0, 3), 1)).toEqual([]);
  });
});
