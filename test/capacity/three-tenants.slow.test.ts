/**
 * The shipped scenario of three tenants. In month 6, guest requests 14 cores, pay 5 and shop 8. Two of the six owned servers
 * hold that, so only the rule needs further ones. A server costs 9,000 / 60 + 80 = 230 a month.
 */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { planCapacity } from "../../src/app/experiments/plan.ts";
import { planLines } from "../../src/report/terminal/plan.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import { Workspace } from "../app/cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

it("a company learns its order, the rule behind it, the pool that saves it, and each tenant's cost", async () => {
  const options = { months: 6, simulate: false, out: join(workspace.folder, "out") };
  // An absolute path is what the name resolves to outside a clone.
  const plan = await planCapacity(resolve("scenarios/three-tenants/scenario.yaml"), options, { workers: 0 });
  const screen = planLines(plan).join("\n");
  for (const text of ["guest €6,647", "not priced", "3 x apps-pay (1+1+1)", "no patch"])
    expect(screen).toContain(text);
  expect(plan.report).toMatchObject({
    byMonth: {
      orders: ["a", "b", "c"].map((zone) => ({ pool: `${zone}/apps`, purchase: 9000, ruleNodes: 1 })),
    },
    ruleCosts: { dearest: { rules: [{ name: "cards" }] }, monthsWithout: { bought: 0 } },
    breakdown: { sets: [{ steps: { dearestRule: 3 } }] },
    withChanges: { changes: [{ cause: "tenants" }], alternative: { bought: 0 } },
  });
  const lastMonth = workspace.read("out/tenants.csv").trim().split("\n").slice(-3);
  const costs = lastMonth.map((line) => Number(line.split(",").at(-2)));
  expect(costs.reduce((sum, cost) => sum + cost)).toBe(9 * 230);
  for (const [index, cores] of [14, 5, 8].entries())
    expect(Math.abs(Number(costs[index]) - (9 * 230 * cores) / 27)).toBeLessThan(1.5);
});

it("with a lead time, the screen keeps the rule, the second answer and the order within 40 lines", async () => {
  const file = join(workspace.folder, "company/scenario.yaml");
  cpSync("scenarios/three-tenants", join(workspace.folder, "company"), {
    recursive: true,
    dereference: true,
  });
  writeFileSync(
    file,
    readFileSync(file, "utf8").replace("runningCost: 80", "runningCost: 80, leadTime: 60d"),
  );
  const options = { months: 6, simulate: false, out: join(workspace.folder, "late") };
  const plan = await planCapacity(file, options, { workers: 0 });
  const lines = planLines({ ...plan, folder: "results/three-tenants-plan" }).map(plainText);
  const screen = lines.join("\n");
  expect(lines.length).toBeLessThanOrEqual(40);
  for (const text of ['"cards" costs 3', "3 x apps-pay", "ORDER BY", "tenants.csv"])
    expect(screen).toContain(text);
  expect(screen.match(/6 nodes at the peak/g)).toHaveLength(1);
  expect(lines.find((line) => line.startsWith("Report:"))?.length).toBeLessThanOrEqual(80);
});
