/** The searches of a plan report running totals, and leave out of their runs what they do not read. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { planProgress } from "../../../src/app/cli/plan-progress.ts";
import { planCapacity } from "../../../src/app/experiments/plan.ts";
import { planDesign } from "../../../src/app/experiments/plan-design.ts";
import type { PlanHooks } from "../../../src/capacity/plan-options.ts";
import type { RunCounts } from "../../../src/experiments/runner/run-counter.ts";
import { rto, specOf, textOf } from "../../assessment/challenge/support.ts";
import { app } from "../../outages/company.ts";
import { nodePool } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const WEB = "deployment/default/web";
const LIMITED = { containers: [{ name: "main", image: "web:1", resources: { limits: { cpu: "1" } } }] };
const CENTRES = ["a", "b", "c"].map((name) => ({ name, nodePools: [nodePool("app", 1, { price: 1 })] }));

/** The two pods that survive the loss of a centre are overloaded until the third is replaced. */
const SPEC = specOf(
  app("web", 3, { pod: LIMITED }),
  {
    topology: { sites: [{ name: "city", centres: CENTRES }] },
    objectives: [rto(WEB, { atMost: "20m" })],
    plan: { layouts: { only: ["homeOnly"] } },
  },
  { load: [{ busy: "75%" }] },
);
const FILE = join(workspace.folder, workspace.write("shop.yaml", textOf(SPEC)));
const OPTIONS = { replications: 1, challenge: false, out: join(workspace.folder, "out") };

describe.each([
  ["designs", (hooks: PlanHooks) => planDesign(FILE, OPTIONS, hooks)],
  [
    "losses",
    (hooks: PlanHooks) => planCapacity(FILE, { ...OPTIONS, replications: 8, survive: ["anyCentre"] }, hooks),
  ],
])("a plan that tries %s", (search, plan) => {
  const steps: { name: string; reports: RunCounts[] }[] = [];
  let runCount = 0;
  let files: object;

  beforeAll(async () => {
    const hooks = planProgress({
      begin: () => {},
      progressOf: (name) => {
        const reports: RunCounts[] = [];
        steps.push({ name, reports });
        return (counts) => void reports.push(counts);
      },
    });
    const onSimulating: PlanHooks["onSimulating"] = (label) => {
      const onProgress = hooks.onSimulating?.(label);
      return (progress) => {
        runCount++;
        onProgress?.(progress);
      };
    };
    await plan({ ...hooks, onSimulating, workers: 0 });
    files = workspace.allTexts("out");
  });

  it("counts each run once, and ends each step once", () => {
    const ends = steps.flatMap(({ reports }) => reports.at(-1) ?? []);
    const complete = steps.flatMap(({ reports }) =>
      reports.filter(({ finished, total }) => finished === total),
    );
    expect(complete).toEqual(ends);
    expect(ends.reduce((sum, { finished }) => sum + finished, 0)).toBe(runCount);
  });

  it("estimates the runs of a search from its first", () => {
    const { reports = [] } = steps.find(({ name }) => name === search) ?? {};
    const ratio = Number(reports[0]?.total) / Number(reports.at(-1)?.total);
    expect(ratio).toBeGreaterThan(1 / 3);
    expect(ratio).toBeLessThan(3);
  });

  it("writes the same files as with whole runs, including the overload", async () => {
    await plan({ workers: 0, unoptimised: true });
    expect(workspace.read("out/plan.json")).toContain('"overload"');
    expect(workspace.allTexts("out")).toEqual(files);
  });
});
