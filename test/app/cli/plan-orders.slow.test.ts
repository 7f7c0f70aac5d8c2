/**
 * Tests owned and rented pools in a plan by month, against calculations by hand. A node costs 292 a month, and N nodes
 * in each zone hold 16 N CPUs after the loss of a zone. The folders `test/answers/plan/months-*` have whole answers.
 */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { findPlan } from "../../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../../src/capacity/plan-options.ts";
import { monthsCsv } from "../../../src/report/data/plan-months.ts";
import { ordersCsv } from "../../../src/report/data/plan-orders.ts";
import { planLines, rangeLines } from "../../../src/report/terminal/plan.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";
import { prose, sentenceWith } from "../../printed-text.ts";
import { Workspace } from "./harness.ts";
import { type Changes, writeTwelveNodes } from "./twelve-nodes.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const pathOf = (file: string): string => join(workspace.folder, file);

/** `cpus` are those of each month from January 2027. Today has 48. */
async function planOf(cpus: readonly number[], changes: Changes, options: PlanOptions = {}) {
  const rows = [48, ...cpus].map((load, month) => `${month},${load}`);
  const forecast = pathOf(workspace.write("forecast.csv", ["month,load", ...rows].join("\n")));
  const warnings: string[] = [];
  const plan = await findPlan(
    pathOf(writeTwelveNodes(workspace, changes)),
    { survive: ["anyCentre"], simulate: false, out: pathOf("out"), forecast, start: "2027-01", ...options },
    { workers: 0, onWarning: (line) => warnings.push(line.replaceAll(`${workspace.folder}/`, "")) },
  );
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  const byMonth = present(plan.report.byMonth, "it has months");
  const totalsOf = (key: "counts" | "missing", pool: string): number[] =>
    byMonth.months
      .slice(1)
      .map((month) => ["a", "b", "c"].reduce((sum, zone) => sum + (month[key]?.[`${zone}/${pool}`] ?? 0), 0));
  return {
    byMonth,
    warnings,
    nodes: totalsOf("counts", "apps"),
    otherNodes: totalsOf("counts", "other"),
    missingNodes: totalsOf("missing", "apps"),
    text: (options.range ? rangeLines : planLines)(plan).map(plainText).join("\n"),
    orders: ordersCsv(plan, byMonth).trim().split("\n").slice(1),
    monthsCsv: monthsCsv(plan, byMonth),
  };
}

const OWNED = "procurement: { purchasePrice: 12000, runningCost: 92, leadTime: 2mo }";
const RENTED = "price: 0.6, procurement: { ownership: rented }";

describe("owned pools", () => {
  it("list what to order, when and for how much", async () => {
    const plan = await planOf([48, 64, 80, 48, 96], { pool: OWNED, topology: "currency: EUR" });
    expect(plan.nodes).toEqual([12, 12, 15, 15, 18]);
    // Six nodes are bought. The 72 node-months cost 92 each, or 92 + 12,000 / 60 with the purchase.
    for (const value of ["€72,000", "1 January 2027", "€6,624", "€21,024"])
      expect(prose(plan.text)).toContain(value);
    expect(plan.orders).toHaveLength(6);
    expect(plan.orders[3]).toMatch(
      /^3,2027-03,5,2027-05,buy,a\/apps,,1,12000,12000,292,,EUR,"cpu, zone \w lost"$/,
    );
    expect(plan.monthsCsv).toMatch(/\n3,2027-03,20,15,4380,EUR,1,2027-01,.*,0,0,36000,1380\n/);
  });

  it("are used before a cheaper kind is bought", async () => {
    const plan = await planOf([64, 80], { otherPool: "price: 0.1" });
    expect(plan).toMatchObject({ nodes: [12, 12], otherNodes: [0, 3] });
  });

  it("replace machines at their end of life, as far as they are needed", async () => {
    const pool = "price: 0.4, procurement: { endOfLife: { 2027-01: 1, 2027-02: 2 }, lifetime: 2mo }";
    const { nodes, byMonth } = await planOf([48, 48, 48, 48, 48], { pool });
    expect(nodes).toEqual([12, 9, 9, 9, 9]);
    const replacements = [3, 3, 3, 5, 5, 5].map((month) => ({ month, nodes: 2, isReplacement: true }));
    expect(byMonth.orders).toMatchObject(replacements);
  });
});

describe("rented pools", () => {
  it.each([
    ["a provider", { spec: "provider: gke" }, "cloud"],
    ["a machine type", { pool: "price: 0.4, instanceType: m6i.2xlarge" }, "cloud"],
    ["the file", { topology: "procurement: { ownership: rented }" }, "file"],
  ])("follow the load because of %s, which the plan states", async (_, changes, basis) => {
    const { nodes, text, byMonth } = await planOf([80, 32], changes);
    expect(nodes).toEqual([15, 6]);
    expect(byMonth.procurement?.["a/apps"]?.basis).toBe(basis);
    expect(sentenceWith(text, "are rented")).toMatchSnapshot();
  });

  it("are needed for a commitment to have an effect", async () => {
    const topology = "procurement: { ownership: owned, commitment: { discount: 35% } }";
    const { warnings, byMonth } = await planOf([48], { topology });
    expect([warnings, byMonth.commitments]).toEqual([[expect.stringContaining("commitment")], []]);
    expect(warnings).toMatchSnapshot();
  });

  it("are owned if the file says so", async () => {
    const changes = { spec: "provider: eks", pool: "price: 0.4, procurement: { ownership: owned }" };
    expect((await planOf([80, 32], changes)).nodes).toEqual([15, 15]);
  });

  it("commit to the nodes that are used for longer than the committed price pays for", async () => {
    // At 60 % of the price, a node must be used in 3 of the 4 months.
    const pool = "price: 0.4, procurement: { commitment: { price: 0.24, term: 4mo } }";
    const { nodes, byMonth, text, orders } = await planOf([32, 48, 64, 160, 64], { pool });
    expect(nodes).toEqual([6, 9, 12, 30, 12]);
    expect(byMonth.commitments).toMatchObject([
      { month: 1, nodes: 9, termMonths: 4 },
      { month: 5, nodes: 12, termMonths: 4 },
    ]);
    // The first replaces 33 node-months of 292 by 36 of 175.20. Without commitments, there are 69 of 292.
    for (const value of ["6,307", "3,329", "20,148"]) expect(text).toContain(value);
    expect(sentenceWith(text, "8,410")).toMatchSnapshot();
    expect(orders[0]).toBe("1,2027-01,1,2027-01,commit,a/apps b/apps c/apps,,9,701,6307,1577,4,,base load");
  });

  it("commit in each site if the offer is regional", async () => {
    const topology = "procurement: { commitment: { discount: 35%, term: 2mo, scope: regional } }";
    const { byMonth, text } = await planOf([48, 48], { topology, isInTwoSites: true });
    expect(byMonth.commitments).toMatchObject([
      { pools: ["a/apps", "b/apps"], nodes: 6 },
      { pools: ["c/apps"], nodes: 3 },
    ]);
    expect(sentenceWith(text, "in far")).toMatchSnapshot();
  });
});

it("a plan says that it replaces nodes without a price, and not that an order is late", async () => {
  const prices = pathOf(workspace.write("prices.csv", "type,price\nm6i.4xlarge,0.8\n"));
  const options = { types: ["m6i.4xlarge"], prices, leadTime: "1mo" };
  const { byMonth, text } = await planOf([48], { pool: "labels: {}" }, options);
  expect(byMonth.replacesIn).toBe(1);
  expect(byMonth.months.filter(({ missing }) => missing)).toEqual([]);
  expect(sentenceWith(text, "replaces")).toMatchSnapshot();
});

describe("the end of a plan", () => {
  const year = [...Array.from({ length: 10 }, () => 64), 96, 96];

  it("does not make a seasonal peak look permanent to a purchase", async () => {
    const { nodes, otherNodes, text } = await planOf(year, { pool: OWNED, otherPool: RENTED });
    expect([nodes.at(-1), otherNodes.at(-1)]).toEqual([12, 6]);
    expect([sentenceWith(text, "repeats"), sentenceWith(text, "lower bound")]).toMatchSnapshot();
  });

  it("does not keep steady growth from being bought", async () => {
    const { nodes, otherNodes } = await planOf([64, 80, 96, 112], { otherPool: RENTED });
    expect([nodes.at(-1), otherNodes.at(-1)]).toEqual([21, 0]);
  });

  it("does not make a seasonal peak look permanent to a commitment", async () => {
    const topology = "procurement: { commitment: { discount: 35% } }";
    const { byMonth, text, orders } = await planOf([96, 96, ...year], { topology });
    expect(byMonth.commitments.at(-1)).toMatchObject({ month: 13, nodes: 12, termMonths: 12 });
    expect(text).toContain("27,331");
    expect(orders.filter((row) => row.includes(",rent,") && !row.includes(",,,,,"))).toEqual([]);
  });
});

describe("a lead time", () => {
  const SLOW_RENT = { topology: "procurement: { ownership: rented, leadTime: 3mo }" };

  it("keeps rented nodes through a dip that an order could not make up for", async () => {
    const plan = await planOf([32, 64, 32], SLOW_RENT);
    expect(plan).toMatchObject({ nodes: [12, 12, 6], missingNodes: [0, 0, 0] });
  });

  it("gives up no rented node before a month that is short", async () => {
    const plan = await planOf([32, 96, 32], SLOW_RENT);
    expect(plan).toMatchObject({ nodes: [12, 12, 6], byMonth: { bound: expect.closeTo(30 * 0.4) } });
  });

  it("of a rented pool is named beside the purchases", async () => {
    const otherPool = "price: 0.6, procurement: { ownership: rented, leadTime: 1mo }";
    const { text } = await planOf([48, 80, 80, 80], { pool: OWNED, otherPool });
    // Three nodes are rented in February, at 438 each.
    const sentence = sentenceWith(text, "1,314");
    expect(sentence).toContain("1 January 2027");
    expect(sentence).toMatchSnapshot();
  });

  it("leaves only those nodes missing that cannot be rented", async () => {
    const limits = ["a", "b", "c"].map((zone) => `${zone}/apps: { max: 9 }, ${zone}/other: { max: 1 }`);
    const spec = `plan: { pools: { ${limits.join(", ")} } }`;
    const plan = await planOf([96, 96], { pool: OWNED.replace("2mo", "1mo"), otherPool: RENTED, spec });
    expect([plan.otherNodes[0], plan.missingNodes]).toEqual([3, [3, 0]]);
  });

  it("also delays the nodes of a pool's minimum", async () => {
    expect((await planOf([16, 16, 16], { pool: OWNED }, { min: 5 })).missingNodes).toEqual([3, 3, 0]);
  });

  it("applies to the machine types that may replace a pool", async () => {
    const prices = pathOf(workspace.write("prices.csv", "type,price,1yr reserved\nm6i.2xlarge,0.3,0.2\n"));
    const { byMonth, warnings } = await planOf(
      [80, 80, 80],
      { pool: OWNED },
      { types: ["m6i.2xlarge"], prices },
    );
    expect(byMonth.months.filter(({ missing }) => missing).map(({ month }) => month)).toEqual([1, 2]);
    expect(warnings).toEqual([expect.stringContaining('"1yr reserved"')]);
  });
});

describe("the lower bound", () => {
  it("does not hold today's nodes to the ratios", async () => {
    const { byMonth } = await planOf([48, 48], { spec: "plan: { ratios: [{ a/apps: 2, b/apps: 1 }] }" });
    expect(byMonth.bound).toBeCloseTo(2 * 12 * 0.4);
  });

  it("is not stated if a pool has no price", async () => {
    const { text } = await planOf([80], { otherPool: "labels: {}" });
    expect(sentenceWith(text, "no price")).toMatchSnapshot();
    expect(text).not.toMatch(/costs less|lower bound/);
  });

  it("is approached with commitments in a plan that is too long for the integer program", async () => {
    const otherPool = "price: 0.5, procurement: { commitment: { discount: 40% } }";
    const { nodes, otherNodes } = await planOf(Array(72).fill(80), { otherPool });
    expect([nodes.at(-1), otherNodes.at(-1)]).toEqual([12, 3]);
  });
});

it("a range plans for lower and higher growth", async () => {
  // 32 more CPUs become 16 and 48, and 16 become 8 and 24.
  const { text } = await planOf([48, 48, 64, 80], { pool: OWNED }, { range: 0.5 });
  expect(text).toMatch(/^50 % lower +12 +0 +14,016 +none$/m);
  expect(text).toMatch(/^as given +15 +36,000 +14,892 +3 by Feb 2027$/m);
  expect(text).toMatch(/^50 % higher +18 +72,000 +16,352 +2 by Jan 2027$/m);
});

it("a plan fits 40 lines of 80 columns, however often the nodes change", async () => {
  const cpus = Array.from({ length: 22 }, (_, month) => 56 + 8 * month);
  const { text } = await planOf(cpus, {}, { leadTime: "5mo" });
  const lines = text.split("\n");
  expect(lines).toContain("...");
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(lines.filter((line) => line.length > 80 && !line.startsWith("Report"))).toEqual([]);
});
