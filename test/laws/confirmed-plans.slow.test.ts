/** What a plan calls confirmed was simulated as it was promised, and passes on new seeds. */
import { afterAll } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { checkConfirmedPlan } from "./confirmed-plan.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

testLaw("a confirmed plan passes its planned.yaml on new seeds", {
  seeds: [1],
  decidedFractionMin: 0.8,
  check: (seed) => checkConfirmedPlan(workspace, seed),
});
