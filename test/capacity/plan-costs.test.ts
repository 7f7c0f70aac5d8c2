/** What a plan says it costs and saves. Each node has 4 CPUs, and each pod requests one. */
import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function planOf(pool: object, pods: number, options: PlanOptions = {}, spec: object = {}) {
  const file = writeScenario(workspace, { a: [pool] }, [workloadOf("mail", pods)], spec);
  const plan = await findPlan(file, { simulate: false, out: `${file}-plan`, ...options }, { workers: 0 });
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  const answer = planAnswer(plan);
  return { ...plan.report, answer, text: JSON.stringify(answer) };
}

describe("owned servers", () => {
  /** A server costs 200 a month for its purchase, and 70 to run. */
  const procurement = { purchasePrice: 7200, lifetime: "3y", runningCost: 70 };
  const pool = nodePool("metal", 5, { procurement });

  it("save only their running cost when they are given up", async () => {
    expect((await planOf(pool, 7)).text).toContain("That costs 540 a month, 210 less than today (giving up");
    expect((await planOf(pool, 7, { drained: 1 })).answer.drain).toContain("saves 70 a month");
  });

  it("cost their purchase price too when they are added", async () => {
    expect((await planOf(pool, 23)).text).toContain("That costs 1,620 a month, 270 more than today.");
  });
});

describe("fixed prices", () => {
  const pool = nodePool("cloud", 3, { price: 1, procurement: { ownership: "rented" } });
  const spec = { external: [{ name: "billing", centres: ["a"], failover: "30s", price: 2 }] };

  it("are part of the total, but not of the search's cost and bound", async () => {
    const { text, answer, plan } = await planOf(pool, 7, {}, spec);
    expect(text).toContain("That costs 2,920 a month with external services, 730 less than today.");
    expect(answer.table?.rows).toContainEqual(["cost a month", "3,650", "2,920"]);
    expect(plan.search).toMatchObject({ cost: 2, bound: 2 });
  });

  it("are part of the total of a plan by month", async () => {
    const priced = { ...spec, controlPlane: { managed: true, price: 0.1 } };
    const { text, byMonth } = await planOf(pool, 7, { months: 3, growth: 0 }, priced);
    expect(text).toContain("8,979 for the 3 months with external services and the control plane.");
    expect(text).toContain("4,380 for the nodes, and 4,599 for external");
    expect(byMonth?.months[1]?.cost).toBe(2);
  });

  it("are left out if the nodes have no hourly price", async () => {
    const { assumptions } = await planOf(nodePool("cloud", 3), 7, {}, spec);
    const assumption = assumptions.find((text) => text.includes("spec.external"));
    expect(assumption).toBeDefined();
    expect(assumption).toMatchSnapshot();
  });
});
