/** Tests the search for node counts on hand-made spaces. A requirement is what each pool's node supplies, and the need. */
import { range, sum } from "d3-array";
import { describe, expect, it } from "vitest";
import { allCheaper, bySpareCapacity, movesOf, trades } from "../../src/capacity/search/candidates.ts";
import { cheapest, type SearchTask } from "../../src/capacity/search/search.ts";
import { solve } from "../../src/capacity/search/solver.ts";
import {
  admits,
  balanced,
  comparePoints,
  costOf,
  equalSizes,
  type SearchPool,
  type Space,
  type SupplyRequirement,
  supplyOf,
} from "../../src/capacity/search/space.ts";

const pool = (name: string, price = 1, max = 10, min = 0): SearchPool => ({ name, price, min, max });
const needs = (
  perNode: number[],
  need: number,
  fields: Partial<SupplyRequirement> = {},
): SupplyRequirement => ({
  perNode,
  need,
  losesNode: false,
  text: "",
  ...fields,
});
const spaceOf = (
  pools: SearchPool[],
  requirements: SupplyRequirement[] = [],
  ratios: Space["ratios"] = [],
): Space => ({ pools, requirements, ratios });

/** A large node costs three small ones, and supplies four. */
const SIZES = [pool("a/small"), pool("a/large", 3)];
const ZONES = spaceOf(["a/web", "b/web", "a/db", "b/db"].map((name) => pool(name)));

describe("a space of node counts", () => {
  it("sums prices without rounding errors, and supplies without the largest node in use if one is lost", () => {
    expect(costOf(spaceOf([pool("a/x", 0.1)]), [3])).toBe(0.3);
    const supplies = [false, true].map((losesNode) => supplyOf({ perNode: [1, 4, 9], losesNode }, [2, 2, 0]));
    expect(supplies).toEqual([10, 6]);
  });

  it.each([
    [[4, 2], true],
    [[6, 3], true],
    [[2, 1], false],
    [[8, 4], false],
    [[5, 2], false],
    [[4, 3], false],
  ])("with a ratio of 2:1, a need of 12 and limits admits %j: %s", (point, expected) => {
    const space = spaceOf(
      [pool("a/small", 1, 6, 4), pool("a/large")],
      [needs([1, 4], 12)],
      [{ "a/small": 2, "a/large": 1 }],
    );
    expect(admits(space, point)).toBe(expected);
  });

  it("has equal zones for the pools of a group that can change", () => {
    const pools = [...ZONES.pools.slice(0, 3), pool("b/db", 1, 2, 2), { ...pool("c/apps"), group: "web" }];
    expect(equalSizes({ pools })).toEqual([{ "a/web": 1, "b/web": 1, "c/apps": 1 }]);
  });

  it("balances each group, and gives the remainders to the zones in turn", () => {
    expect(balanced(ZONES, [0, 5, 3, 0])).toEqual([3, 2, 1, 2]);
  });

  it("prefers a lower cost, then even zones, then fewer kinds of node, then fewer nodes", () => {
    const space = spaceOf([pool("a/web"), pool("b/web"), pool("a/db", 2), pool("b/db", 2)]);
    const best = [
      [5, 0, 0, 0],
      [0, 0, 2, 2],
      [4, 4, 0, 0],
      [2, 2, 1, 1],
      [5, 3, 0, 0],
    ];
    expect(best.toReversed().sort((a, b) => comparePoints(space, a, b))).toEqual(best);
  });

  it("moves by each ratio, each group and each pool", () => {
    const space = spaceOf(ZONES.pools.slice(0, 3), [], [{ "a/web": 2, "a/db": 1 }]);
    expect(movesOf(space).map((move) => move.join(""))).toEqual(["201", "110", "100", "010", "001"]);
  });
});

describe("the cheaper candidates", () => {
  const space = spaceOf(SIZES, [needs([1, 4], 6)]);

  it("are all the points that cost less and meet the requirements, unless there are too many", () => {
    expect(allCheaper(space, 7, 10)?.join(" ")).toBe("0,2 2,1 3,1 6,0");
    expect([allCheaper(space, 5, 10), allCheaper(space, 7, 2)]).toEqual([[], undefined]);
  });

  it("are those that a check of every point finds, also if a node is lost", () => {
    const pools = [pool("a/small", 1, 5), pool("a/large", 2.5, 5, 1), pool("b/large", 3, 5)];
    const lossy = spaceOf(pools, [needs([1, 4, 4], 9, { losesNode: true }), needs([2, 0, 3], 4)]);
    const counts = [0, 1, 2, 3, 4, 5];
    const all = counts.flatMap((a) => counts.flatMap((b) => counts.map((c) => [a, b, c])));
    const cheaper = all.filter((point) => admits(lossy, point) && costOf(lossy, point) < 14);
    expect(cheaper.length).toBeGreaterThan(10);
    expect(allCheaper(lossy, 14, 1000)).toEqual(cheaper);
  });

  it("include the trades of one size for the other that save money", () => {
    expect(trades(space, [8, 1]).join(" ")).toBe("4,2 10,0");
    expect([trades(space, [0, 2]), trades(space, [2, 1])]).toEqual([[[2, 1]], []]);
  });

  it("are ordered by their tightest requirement, which is never a rule or a spread", () => {
    const requirements = [
      needs([1, 0], 1),
      needs([0, 1], 2),
      needs([0, 1], 100, { isRule: true }),
      needs([1, 0], 100, { isSpread: true }),
      needs([-1, 0], 0),
    ];
    expect(
      bySpareCapacity(spaceOf(SIZES, requirements), [
        [1, 9],
        [9, 3],
        [2, 4],
      ]).join(" "),
    ).toBe("2,4 9,3 1,9");
  });
});

describe("the integer program", () => {
  it.each<[string, Space, number[] | undefined]>([
    ["mixes sizes", spaceOf(SIZES, [needs([1e9, 4e9], 9e9)]), [1, 2]],
    [
      "keeps the limits",
      spaceOf([pool("a/small", 1, 10, 2), pool("a/large", 3, 1)], [needs([1, 4], 9)]),
      [5, 1],
    ],
    ["keeps a ratio", spaceOf(SIZES, [needs([1, 4], 9)], [{ "a/small": 2, "a/large": 1 }]), [4, 2]],
    [
      "allows for the loss of the largest node",
      spaceOf(SIZES, [needs([1, 4], 4, { losesNode: true })]),
      [5, 0],
    ],
    [
      "allows for that loss beside another requirement",
      spaceOf(SIZES, [needs([1, 1], 1), needs([1, 4], 4, { losesNode: true })]),
      [5, 0],
    ],
    ["has no answer beyond the limits", spaceOf(SIZES, [needs([1, 4], 51)]), undefined],
    ["has none if no pool supplies what is needed", spaceOf(SIZES, [needs([0, 0], 1)]), undefined],
    ["needs no supply for no need", spaceOf(SIZES, [needs([0, 0], 0), needs([0, 1], 1)]), [0, 1]],
  ])("%s", async (_, space, point) => {
    expect(await solve(space)).toEqual(point && { point, bound: costOf(space, point) });
  });
});

describe("the search", () => {
  /** One pool, which needs at least 2 nodes by its requirement. Returns the counts in the order of their checks. */
  async function searchOf(isEnough: (count: number) => boolean, fields: Partial<SearchTask> = {}) {
    const checked: number[] = [];
    const result = await cheapest({
      ...spaceOf([pool("a/web", 1, 20)], [needs([1], 2)]),
      triesMax: 100,
      isEnough: (counts) => isEnough(checked[checked.push(counts["a/web"] ?? 0) - 1] ?? 0),
      ...fields,
    });
    return { ...result, count: result.counts?.["a/web"], checked };
  }

  it("ends at once if the lower bound is enough", async () => {
    expect(await searchOf(() => true)).toMatchObject({
      checked: [2],
      cost: 2,
      bound: 2,
      proven: true,
      tried: 1,
    });
  });

  it("repairs a failure by steps that double, and then checks every cheaper count", async () => {
    const repair: SearchTask["repair"] = (counts, factor) => [needs([1], (counts["a/web"] ?? 0) + factor)];
    expect(await searchOf((count) => count >= 10, { repair })).toMatchObject({
      checked: [2, 3, 4, 6, 10, 9, 5, 7, 8],
      bound: 10,
      proven: true,
    });
  });

  it("descends from the maximum by steps that double and then halve", async () => {
    const { checked, count } = await searchOf((one) => one >= 12);
    expect([checked.slice(0, 9), count]).toEqual([[2, 20, 19, 17, 13, 5, 9, 11, 12], 12]);
  });

  it("keeps the lower bound if its budget does not prove the result", async () => {
    expect(await searchOf((count) => count >= 12, { triesMax: 1, known: [{ "a/web": 15 }] })).toMatchObject({
      checked: [15, 2, 14, 13],
      count: 13,
      bound: 2,
      proven: false,
    });
  });

  it.each([
    [10, { proven: false, bound: 2 }],
    [100, { proven: true, bound: 8 }],
  ])(
    "with a budget of %d checks for the cheaper counts, 12 of them uneven, ends with %j",
    async (triesMax, proof) => {
      const result = await cheapest({
        ...spaceOf(ZONES.pools.slice(0, 2), [needs([1, 1], 2)]),
        equalZones: [[[0], [1]]],
        triesMax,
        known: [{ "a/web": 4, "b/web": 4 }],
        isEnough: ({ "a/web": inA = 0, "b/web": inB = 0 }) => inA + inB >= 8,
      });
      expect(result).toMatchObject({ cost: 8, ...proof });
    },
  );

  it("reports three of the larger counts that fail", async () => {
    const known = [9, 8, 7, 6, 3].map((count) => ({ "a/web": count }));
    const { worseWithMore } = await searchOf((count) => count === 3, { known });
    expect(worseWithMore).toEqual([9, 8, 7].map((count) => ({ kept: "a/web=3", broken: `a/web=${count}` })));
  });

  it("stops when it is told to, with the best so far", async () => {
    const proceed: SearchTask["proceed"] = async ({ counts, proven }) => counts === null && !proven;
    expect(await searchOf((count) => count > 2, { proceed })).toMatchObject({
      checked: [2, 20],
      count: 20,
      proven: false,
    });
  });

  it("proves that no count is enough, and has no bound if none meets the requirements", async () => {
    expect(await searchOf(() => false)).toMatchObject({
      counts: null,
      cost: 0,
      bound: 2,
      proven: true,
      tried: 19,
    });
    expect(await searchOf(() => true, { requirements: [needs([1], 21)] })).toMatchObject({
      counts: null,
      bound: null,
      proven: true,
      tried: 0,
    });
  });

  it("spreads the nodes evenly if that is enough too", async () => {
    const space = spaceOf(ZONES.pools.slice(0, 2), [needs([1, 1], 5)]);
    const { counts } = await cheapest({
      ...space,
      triesMax: 10,
      known: [{ "a/web": 0, "b/web": 5 }],
      isEnough: () => true,
    });
    expect(counts).toEqual({ "a/web": 3, "b/web": 2 });
  });
});

describe("an integer program that reaches its limit", () => {
  it("gives counts that meet the requirements, and a bound below their cost", async () => {
    // Prices that follow the supply closely leave many points that branch and bound cannot rule out.
    const supplies = [7, 11, 13].map((step) =>
      range(24).map((index) => 500 + ((index * index * step * 37) % 499)),
    );
    const pools = range(24).map((index) =>
      pool(
        `z/p${index}`,
        sum(supplies, (row) => row[index]),
        1,
      ),
    );
    const requirements = supplies.map((row) => needs(row, Math.round(sum(row) / 2)));
    const space = { pools, ratios: [], requirements };
    const { point = [], bound = 0 } = (await solve(space)) ?? {};
    expect(admits(space, point)).toBe(true);
    expect(bound).toBeGreaterThanOrEqual(sum(requirements, ({ need }) => need) - 1e-6);
    expect(bound).toBeLessThan(costOf(space, point));
  });
});
