/**
 * Compares a plan's best answer for a company with tenants with the exact optimum. SEATRIAL_CASES sets the number of companies
 * and prints their figures, and SEATRIAL_SEED sets the first of them.
 */
import { afterAll, expect, it } from "vitest";
import { sumOf } from "../../src/base/units/lists.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { Workspace } from "../app/cli/harness.ts";
import { writeScenario } from "../small-scenario.ts";
import { optimalNodeCount, scenarioOfTenants, tenantCompany } from "./tenant-companies.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const { SEATRIAL_SEED: firstSeed = "10", SEATRIAL_CASES: cases } = process.env;
const SEEDS = Array.from({ length: Number(cases ?? 1) }, (_, index) => Number(firstSeed) + index);
const ZONE_COUNT = 3;

it("four of five companies get within 15 % of the optimum, or one node a zone", {
  timeout: 180_000 * SEEDS.length,
}, async () => {
  const rows = [];
  for (const seed of SEEDS) {
    const company = tenantCompany(seed);
    const file = writeScenario(workspace, ...scenarioOfTenants(company));
    const plan = await findPlan(file, { simulate: false, out: `${file}-plan` }, { workers: 0 });
    if (plan.kind !== "multiPool") expect.fail("expected a plan for all pools");
    const { withChanges, plan: placed } = plan.report;
    const first = sumOf(Object.values(placed.search.counts ?? {}), Number);
    const best = withChanges?.alternative.nodes ?? first;
    const optimum = await optimalNodeCount(company);
    const causes = [...new Set(withChanges?.changes.map(({ cause }) => cause))].join();
    rows.push({ seed, first, best, optimum, causes });
    if (cases !== undefined) console.log(JSON.stringify(rows.at(-1)));
    expect(best, `seed ${seed}`).toBeGreaterThanOrEqual(optimum);
  }
  const near = rows.filter(({ best, optimum }) => best <= Math.max(1.15 * optimum, optimum + ZONE_COUNT));
  expect(near.length, JSON.stringify(rows)).toBeGreaterThanOrEqual(Math.ceil(0.8 * rows.length));
});
