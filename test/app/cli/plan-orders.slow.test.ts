/** Tests owned and rented pools in a plan by month, against calculations by hand. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.js";
import type { MultiPoolReport } from "../../../src/capacity/multi-pool-report.js";
import { ROOT, Workspace } from "./harness.js";

/** 48 pods of 1 CPU on 12 nodes of 8 CPUs in three zones, at 292 a month for each node. N nodes a zone hold 16 N pods. */
const BUDGET = readFileSync(join(ROOT, "docs/examples/budget.yaml"), "utf8");

const workspace = new Workspace();
afterAll(() => workspace.remove());

interface Changes {
  /** Replaces `price: 0.4` in each pool. */
  readonly pool?: string;
  readonly otherPool?: string;
  readonly topology?: string;
  readonly spec?: string;
  readonly isInTwoSites?: boolean;
}

/** `pods` are those of each month from January 2027. */
async function plan(
  pods: readonly number[],
  { pool, otherPool, topology, spec, isInTwoSites }: Changes,
  ...flags: string[]
) {
  const other =
    otherPool && `, { name: other, count: 0, allocatable: { cpu: "8", memory: 32Gi }, ${otherPool} }`;
  const scenario = BUDGET.replace("price: 0.4", pool ?? "price: 0.4")
    .replace("] }\n", `${other ?? ""}] }\n`)
    .replace(/^ +- (\{ name: c,.*)/m, isInTwoSites ? "      - { name: far, zones: [$1] }" : "$&")
    .replace("  topology:\n", `  ${spec ?? ""}\n  topology:\n    ${topology ?? ""}\n`);
  const rows = [48, ...pods].map((count, month) => `${month},${count}`);
  const result = await workspace.inProcess(
    ...[
      "plan",
      workspace.write("scenario.yaml", scenario),
      "--survive",
      "anyZone",
      "--no-simulate",
      "--out",
      "out",
    ],
    ...[
      "--forecast",
      workspace.write("forecast.csv", ["month,load", ...rows].join("\n")),
      "--start",
      "2027-01",
    ],
    ...flags,
  );
  return { ...result, text: result.stdout.replaceAll(/\s+/g, " ") };
}

function byMonth() {
  return present((JSON.parse(workspace.read("out/plan.json")) as MultiPoolReport).byMonth, "it has months");
}

/** From month 1. */
function nodesOf(pool = "apps"): number[] {
  return byMonth()
    .months.slice(1)
    .map(({ counts }) => ["a", "b", "c"].reduce((sum, zone) => sum + (counts[`${zone}/${pool}`] ?? 0), 0));
}

function orders(): string[] {
  return workspace.read("out/orders.csv").trim().split("\n").slice(1);
}

const OWNED = "procurement: { purchasePrice: 12000, runningCost: 92, leadTime: 2mo }";

describe("owned pools", () => {
  it("lists what to order, when and for how much", async () => {
    const { code, text } = await plan([48, 64, 80, 48, 96], { pool: OWNED, topology: "currency: EUR" });
    expect(code).toBe(0);
    expect(nodesOf()).toEqual([12, 12, 15, 15, 18]);
    expect(text).toMatch(
      /^WARN Order 6 nodes for €72,000 over the 5 months. .* The first order, of 3, is due by 1 January 2027/,
    );
    // 72 node-months at 92, and at 92 + 12,000 / 60.
    expect(text).toContain("The nodes cost €6,624 to run for the 5 months, or €21,024 with");
    expect(text).toContain("By zone: a + b + c");
    expect(orders()).toHaveLength(6);
    expect(orders()[3]).toMatch(
      /^3,2027-03,5,2027-05,buy,a\/apps,,1,12000,12000,292,,EUR,"cpu, zone \w lost"$/,
    );
    expect(workspace.read("out/plan.csv")).toMatch(
      /\n3,2027-03,80,15,4380,EUR,1,2027-01,.*,0,0,36000,1380\n/,
    );
  });

  it("are used before a cheaper kind is bought", async () => {
    await plan([64, 80], { otherPool: "price: 0.1" });
    expect([nodesOf(), nodesOf("other")]).toEqual([
      [12, 12],
      [0, 3],
    ]);
  });

  it("warn of a need inside the lead time, and pay only for nodes that have arrived", async () => {
    const { code, text } = await plan([80, 96, 80], { pool: OWNED });
    expect(code).toBe(0);
    expect(nodesOf()).toEqual([12, 12, 15]);
    expect(text).toContain(
      "In January 2027 and February 2027, up to 6 nodes are missing, because of the lead time;",
    );
    expect(text).toContain("To test the load of March 2027:");
  });

  it("say so if no order can arrive within the plan", async () => {
    const { code, text } = await plan([80], { pool: OWNED });
    expect(code).toBe(0);
    expect(text).toMatch(/^WARN No order can arrive within the month/);
    expect(text).not.toMatch(/survives|planned\.yaml/);
  });

  it("replace machines at their end of life, as far as they are needed", async () => {
    const pool = "price: 0.4, procurement: { endOfLife: { 2027-01: 1, 2027-02: 2 }, lifetime: 2mo }";
    const { stdout } = await plan([48, 48, 48, 48, 48], { pool });
    expect(nodesOf()).toEqual([12, 9, 9, 9, 9]);
    expect(stdout).toMatch(/^Mar 2027 +6 x apps .* end of life\nMay 2027 +6 x apps .* end of life$/m);
  });
});

describe("rented pools", () => {
  it.each([
    ["a provider", { spec: "provider: gke" }, "as they are in a cloud"],
    ["a machine type", { pool: "price: 0.4, instanceType: m6i.2xlarge" }, "as they are in a cloud"],
    [
      "an autoscaler",
      { pool: "price: 0.4, min: 1, max: 9", spec: "autoscaling: { nodes: {} }" },
      "as a node autoscaler",
    ],
    ["the file", { topology: "procurement: { ownership: rented }" }, "follow the load -"],
  ])("follow the load because of %s, which the plan states", async (_, changes, reason) => {
    const { text } = await plan([96, 32], changes);
    expect(nodesOf()).toEqual([18, 6]);
    expect(text).toMatch(new RegExp(`the nodes are rented and .*${reason}`));
  });

  it("are needed for a commitment to have an effect", async () => {
    const { stderr } = await plan([48], {
      topology: "procurement: { ownership: owned, commitment: { discount: 35% } }",
    });
    expect(stderr).toContain("commitment has no effect, because no pool is rented");
  });

  it("are owned if the file says so", async () => {
    await plan([96, 32], { spec: "provider: eks", pool: "price: 0.4, procurement: { ownership: owned }" });
    expect(nodesOf()).toEqual([18, 18]);
  });

  it("keep the autoscaler's minimum, and say if its maximum must be raised", async () => {
    const { text } = await plan([16, 96], {
      pool: "price: 0.4, min: 3, max: 5",
      spec: "autoscaling: { nodes: {} }",
    });
    expect(nodesOf()).toEqual([9, 18]);
    expect(text).toContain("Before February 2027, raise the node autoscaler's max to 6 in a/apps");
  });

  it("commit to the nodes that are used for longer than the committed price pays for", async () => {
    // At 60 % of the price, a node must be used in 3 of the 4 months.
    const pool = "price: 0.4, procurement: { commitment: { price: 0.24, term: 4mo } }";
    const { text } = await plan([32, 48, 64, 160, 64], { pool });
    expect(nodesOf()).toEqual([6, 9, 12, 30, 12]);
    // 33 node-months of 292 for 36 of 175.20.
    expect(text).toContain("From January 2027, commit to 9 x apps for 4 months (6,307); that saves 3,329.");
    expect(text).toContain("From May 2027, commit to 12 x apps for 4 months (8,410), if the load goes on");
    expect(text).toContain("Without commitments, the total would be 20,148.");
    expect(orders()[0]).toBe("1,2027-01,1,2027-01,commit,a/apps b/apps c/apps,,9,701,6307,1577,4,,base load");
  });

  it("commit in each site if the offer is regional", async () => {
    const topology = "procurement: { commitment: { discount: 35%, term: 2mo, scope: regional } }";
    const { text } = await plan([48, 48], { topology, isInTwoSites: true });
    expect(text).toMatch(/commit to 6 x apps in \S+ and 3 x apps in far for 2 months/);
    expect(byMonth().commitments.map(({ pools }) => pools)).toEqual([["a/apps", "b/apps"], ["c/apps"]]);
  });

  it("bridge the lead time and a short peak beside owned pools", async () => {
    const otherPool = "price: 0.6, procurement: { ownership: rented }";
    const { text } = await plan([80, 80, 128, 80, 80], { otherPool }, "--lead-time", "1mo");
    expect([nodesOf(), nodesOf("other")]).toEqual([
      [12, 15, 15, 15, 15],
      [3, 0, 9, 0, 0],
    ]);
    expect(text).toMatch(/^WARN Order 3 nodes, and rent up to 9;/);
    // 12 node-months of 438.
    expect(text).toContain("Renting in January 2027 and March 2027 makes up 5,256 of the total.");
    expect(text).not.toContain("missing");
  });
});

describe("the end of a plan", () => {
  const year = [...Array.from({ length: 10 }, () => 64), 96, 96];
  const otherPool = "price: 0.6, procurement: { ownership: rented }";

  it("does not make a seasonal peak look permanent to a purchase", async () => {
    const { text } = await plan(year, { pool: OWNED, otherPool });
    expect([nodesOf().at(-1), nodesOf("other").at(-1)]).toEqual([12, 6]);
    expect(text).toContain("after the plan, the load repeats its last year");
    expect(text).toContain("above a lower bound");
  });

  it("does not keep steady growth from being bought", async () => {
    await plan([64, 80, 96, 112], { otherPool });
    expect([nodesOf().at(-1), nodesOf("other").at(-1)]).toEqual([21, 0]);
  });

  it("does not make a seasonal peak look permanent to a commitment", async () => {
    const topology = "procurement: { commitment: { discount: 35% } }";
    const { text } = await plan([96, 96, ...year], { topology });
    expect(text).toContain("From January 2028, commit to 12 x apps for 12 months (27,331), if");
    expect(orders().filter((row) => row.includes(",rent,") && !row.includes(",,,,,"))).toEqual([]);
  });
});

describe("a lead time", () => {
  it("keeps rented nodes through a dip that an order could not make up for", async () => {
    const { text } = await plan([32, 64, 32], {
      topology: "procurement: { ownership: rented, leadTime: 3mo }",
    });
    expect(nodesOf()).toEqual([12, 12, 6]);
    expect(text).not.toContain("missing");
  });

  it("gives up no rented node before a month that is short", async () => {
    const { text } = await plan([32, 96, 32], {
      topology: "procurement: { ownership: rented, leadTime: 3mo }",
    });
    expect(nodesOf()).toEqual([12, 12, 6]);
    expect(text).toContain("No plan costs less");
  });

  it("of a rented pool is named beside the purchases", async () => {
    const otherPool = "price: 0.6, procurement: { ownership: rented, leadTime: 1mo }";
    const { text } = await plan([48, 80, 80, 80], { pool: OWNED, otherPool });
    expect(text).toContain(
      "Renting in February 2027 makes up 1,314 of the total, and is first due by 1 January 2027.",
    );
  });

  it("leaves only those nodes missing that cannot be rented", async () => {
    const limits = ["a", "b", "c"].map((zone) => `${zone}/apps: { max: 9 }, ${zone}/other: { max: 1 }`);
    const spec = `plan: { pools: { ${limits.join(", ")} } }`;
    const otherPool = "price: 0.6, procurement: { ownership: rented }";
    const pool = OWNED.replace("2mo", "1mo");
    const { text } = await plan([96, 96], { pool, otherPool, spec });
    expect(nodesOf("other")[0]).toBe(3);
    expect(text).toContain("In January 2027, 3 nodes are missing, because of the lead time;");
  });

  it("also delays the nodes of a pool's minimum", async () => {
    const { text } = await plan([16, 16, 16], { pool: OWNED }, "--min", "5");
    expect(text).toContain("up to 3 nodes are missing");
  });

  it("applies to the machine types that may replace a pool", async () => {
    workspace.write("prices.csv", "type,price,1yr reserved\nm6i.2xlarge,0.3,0.2\n");
    const { text, stderr } = await plan(
      [96, 96, 96],
      { pool: OWNED },
      "--types",
      "m6i.2xlarge",
      "--prices",
      "prices.csv",
    );
    expect(text).toContain("In January 2027 and February 2027, up to");
    expect(stderr).toContain('column "1yr reserved" is not used');
  });
});

describe("an end of life", () => {
  it("shortens the time that today's nodes last, and is not the reason for growth", async () => {
    const pool = "price: 0.4, procurement: { endOfLife: { 2026-06: 1 } }";
    const { text } = await plan([48, 48, 64, 96], { pool });
    expect(text).toContain("3 nodes are already past the end of life");
    expect(byMonth().lasts).toBe(2);
    expect(orders().map((row) => row.includes("end of life"))).toEqual([
      true,
      true,
      true,
      false,
      false,
      false,
    ]);
  });

  it("is refused in a pool that the plan does not size", async () => {
    const { code, stderr } = await plan(
      [48],
      { pool: "procurement: { endOfLife: 2027-06 }" },
      "--pool",
      "a/apps",
    );
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining("b/apps: procurement.endOfLife: expected a pool that"),
    ]);
  });
});

describe("the lower bound", () => {
  it("does not hold today's nodes to the ratios", async () => {
    await plan([48, 48], { spec: "plan: { ratios: [{ a/apps: 2, b/apps: 1 }] }" });
    expect(byMonth().bound).toBeCloseTo(2 * 12 * 0.4);
  });

  it("is not stated if a pool has no price", async () => {
    const { text } = await plan([80], { otherPool: "labels: {}" });
    expect(text).toContain("not reliable, because there is no price for other");
    expect(text).not.toMatch(/No plan costs less|lower bound/);
  });

  it("is approached with commitments in a plan that is too long for the integer program", async () => {
    const otherPool = "price: 0.5, procurement: { commitment: { discount: 40% } }";
    await plan(
      Array.from({ length: 72 }, () => 80),
      { otherPool },
    );
    expect([nodesOf().at(-1), nodesOf("other").at(-1)]).toEqual([12, 3]);
  });
});

describe("--range", () => {
  it("plans for lower and higher growth", async () => {
    // 32 more pods become 16 and 48, and 16 become 8 and 24.
    const { stdout, text } = await plan([48, 48, 64, 80], { pool: OWNED }, "--range", "50%");
    expect(text).toContain("cost 14,016 to 16,352, and the earliest order is due by 1 January 2027");
    expect(stdout).toMatch(/^50 % lower +12 +0 +14,016 +none$/m);
    expect(stdout).toMatch(/^as given +15 +36,000 +14,892 +3 by Feb 2027$/m);
    expect(stdout).toMatch(/^50 % higher +18 +72,000 +16,352 +2 by Jan 2027$/m);
  });
});

it.each([
  [
    "price: 0.4, procurement: { purchasePrice: 20000 }",
    /scenario.yaml:\d+.*expected at most 17520.*runningCost/s,
  ],
  ["procurement: { purchasePrice: 20000 }", /expected either runningCost or the pool's price/],
  [
    "price: 0.4, procurement: { ownership: rented, lifetime: 3y }",
    /expected no lifetime, because .* are rented/,
  ],
  ["price: 0.4, procurement: { commitment: { price: 0.5 } }", /below the pool's price of 0.4/],
  ["procurement: { commitment: { price: 0.5 } }", /expected an hourly price for the pool too/],
  ["price: 0.4, procurement: { leadTime: 3m }", /scenario.yaml:\d+.*expected a time such as 45d/s],
  ["price: 0.4, procurement: { endOfLife: { 2027-01: 5 } }", /at most the pool's 4 machines, got 5/],
])("rejects %s", async (pool, message) => {
  expect(await plan([48], { pool })).toMatchObject({ code: 2, stderr: expect.stringMatching(message) });
});
