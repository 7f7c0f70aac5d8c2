import { afterAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { placementPlansIn } from "../capacity/placement-plans.ts";
import { nodePool, workloadOf } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
const planOf = placementPlansIn(workspace);

const LARGE = { containers: [{ name: "main", image: "main", resources: { requests: { cpu: "3" } } }] };
const OBJECTS = [workloadOf("db", 2, LARGE, "StatefulSet"), workloadOf("db-proxy", 1, LARGE)];

describe("an entry of allowPending", () => {
  const planWith = (entry: string) =>
    planOf({ a: [nodePool("main", 3)] }, OBJECTS, {}, { plan: { allowPending: [entry] } });

  it("selects the pods of the workload that it names, and not those of a longer name", async () => {
    const { counts, warnings } = await planWith("default/db");
    expect([counts, warnings]).toEqual([{ "a/main": 1 }, []]);
  });

  it.each([
    ["default/db-1", false],
    ["*/db-proxy-*", false],
    ["default/db-2", true],
    ["db", true],
    ["other/*", true],
  ])("%s has a warning: %s", async (entry, hasWarning) => {
    const { warnings } = await planWith(entry);
    expect(warnings.some((line) => line.includes("spec.plan.allowPending[0]"))).toBe(hasWarning);
  });
});
