/** Law 8 for a seed whose company keeps two tenants apart. The nightly run tries new seeds with confirmed-plans.slow.test.ts. */
import { afterAll } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { checkConfirmedPlan } from "./confirmed-plan.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

testLaw("a confirmed plan for two tenants passes its planned.yaml on new seeds", {
  seeds: [22],
  decidedFractionMin: 0.8,
  check: (seed) => checkConfirmedPlan(workspace, seed),
});
