/** The nodes that a plan has only for its drain. Each node has 4 CPUs and costs 1 an hour. */
import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.js";
import type { PlanOptions } from "../../src/capacity/plan-options.js";
import { planAnswer } from "../../src/report/plan/answer.js";
import { Workspace } from "../app/cli/harness.js";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function planOf(objects: readonly object[], options: PlanOptions = {}, spec: object = {}) {
  const pool = nodePool("main", 2, { price: 1, procurement: { purchasePrice: 9000 } });
  const file = writeScenario(workspace, { a: [pool] }, objects, spec);
  const plan = await findPlan(
    file,
    { simulate: false, out: `${file}-plan`, drained: 1, ...options },
    { workers: 0 },
  );
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  return { ...plan.report, answer: planAnswer(plan) };
}

const LARGE = { containers: [{ name: "main", image: "main", resources: { requests: { cpu: "3" } } }] };
const DB = workloadOf("db", 2, LARGE, "StatefulSet");
const MONTHS = { months: 2, growth: 0 };

describe("a node that is only for the drain", () => {
  it("is saved if a replica waits, as a plan with that setting shows", async () => {
    const { answer, drainSaving } = await planOf([DB], MONTHS);
    expect(answer.drain).toMatch(
      /^1 node of main is only .*allowPendingIfEvicted: \[default\/db-\*\] saves 9,000 of purchases/,
    );
    expect(answer.table?.rows[0]).toContain("only the drain");
    const other = await planOf([DB], MONTHS, {
      plan: { allowPendingIfEvicted: drainSaving?.allowPendingIfEvicted },
    });
    expect(other.byMonth?.months[2]?.counts).toEqual(drainSaving?.alternative.counts);
    expect(other.answer.drain).toBeUndefined();
  });

  it("is not saved by leaving a replica without a node even before the drain", async () => {
    expect((await planOf([DB])).drainSaving?.alternative.nodes).toBe(2);
  });

  it("is not saved by letting the pods of a workload with a similar name wait", async () => {
    const { drainSaving } = await planOf([DB, workloadOf("db-proxy", 1)], MONTHS);
    expect(drainSaving?.allowPendingIfEvicted).toEqual(["default/db-0", "default/db-1"]);
  });

  it("is saved without --drained if no replica can wait", async () => {
    expect((await planOf([workloadOf("web", 8)])).answer.drain).toContain(
      "without --drained saves 730 a month",
    );
  });

  it("is not mentioned if it is owned already", async () => {
    expect((await planOf([workloadOf("web", 4)], MONTHS)).answer.drain).toBeUndefined();
  });
});
