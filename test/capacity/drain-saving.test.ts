/** The nodes that a plan has only for its drain. Each node has 4 CPUs and costs 1 an hour. */
import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const OWNED = nodePool("main", 2, { price: 1, procurement: { purchasePrice: 9000 } });

async function planOf(
  objects: readonly object[],
  options: PlanOptions = {},
  spec: object = {},
  pool = OWNED,
) {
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
      /^1 node of main is only .*allowPendingIfEvicted: \[default\/db\] saves 9,000 of purchases/,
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
    expect(drainSaving?.allowPendingIfEvicted).toEqual(["default/db"]);
  });

  it("is saved without --drained if no replica can wait", async () => {
    expect((await planOf([workloadOf("web", 8)])).answer.drain).toContain(
      "without --drained saves 730 a month",
    );
  });

  it("has the number of the breakdown if the alternative saves only some", async () => {
    const { answer } = await planOf([workloadOf("mail", 3)], { ...MONTHS, drained: 2 });
    expect(answer.why?.sentences[0]).toContain("2 for the drain");
    expect(answer.drain).toMatch(/^2 nodes are only .* saves 1 of the 2 \(main; 9,000 of purchases\)/);
  });

  it("is the last purchase if growth needs the earlier ones", async () => {
    const { answer, drainSaving } = await planOf([workloadOf("mail", 6)], { months: 2, growth: 0.3 });
    expect(answer.table?.rows.map((row) => row.at(-1))).toEqual(["cpu, in a drain", "only the drain", ""]);
    expect(drainSaving).toMatchObject({ planned: { purchases: 18_000 }, alternative: { purchases: 9000 } });
  });

  it("is saved in every month if it is rented", async () => {
    const pool = nodePool("main", 2, { price: 1, procurement: { ownership: "rented" } });
    const { drainSaving } = await planOf([workloadOf("mail", 6)], { months: 2, growth: 0.3 }, {}, pool);
    expect(drainSaving).toMatchObject({ planned: { costs: [3, 4] }, alternative: { costs: [2, 3] } });
  });

  it("is not saved if the pool's minimum needs it too", async () => {
    const plan = { pools: { "a/main": { min: 3, max: 9 } } };
    expect((await planOf([workloadOf("mail", 7)], {}, { plan })).drainSaving).toBeUndefined();
  });

  it("is not mentioned if it is owned already", async () => {
    expect((await planOf([workloadOf("web", 4)], MONTHS)).answer.drain).toBeUndefined();
  });
});
