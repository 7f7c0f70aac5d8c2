/** What the answer of a plan shows first. Each node has 4 CPUs, and each pod requests one. */

import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { shortenedRows } from "../../src/base/text-table.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { libraryVerdict } from "../../src/report/plan/opening.ts";
import { Workspace } from "../app/cli/harness.ts";
import { sampleNoHistory } from "../assessment/challenge/no-history.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();
sampleNoHistory();

async function answerOf(pools: Parameters<typeof writeScenario>[1], pods: number, options: PlanOptions = {}) {
  const file = writeScenario(workspace, pools, [workloadOf("web", pods)], { replications: 1 });
  return planAnswer(
    await findPlan(file, { simulate: false, out: `${file}-plan`, ...options }, { workers: 0 }),
  );
}

function forecastOf(loads: readonly number[]): string {
  const text = `month,load\n${loads.map((load, month) => `${month},${load}\n`).join("")}`;
  return `${workspace.folder}/${workspace.write("forecast.csv", text)}`;
}

describe("the answer of a plan", () => {
  it("asks about the drain, and confirms it", async () => {
    const options = { survive: ["anyNode" as const], drained: 1, simulate: true };
    const { question, verdict } = await answerOf({ a: [nodePool("web", 3)] }, 2, options);
    expect(verdict).toMatchObject({ status: "pass", challenged: true });
    expect(question).toMatchSnapshot();
  });

  it("says in its second sentence what decides a WARN, and the cost after that", async () => {
    const answer = await answerOf({ a: [nodePool("web", 3)] }, 2);
    expect(answer.verdict.status).toBe("warn");
    expect(answer.verdict.detail).toContain("--no-simulate");
    expect(answer.remarks).toEqual([{ text: expect.stringContaining("2 fewer") }]);
    expect(libraryVerdict(answer)).toMatchObject({ label: "NOT SIMULATED", sentences: { length: 3 } });
  });

  it("has a PASS with a note, if that only describes the plan", async () => {
    const { verdict, notes } = await answerOf({ a: [nodePool("web", 3)] }, 2, {
      growth: 0.5,
      simulate: true,
    });
    expect([verdict.status, notes]).toEqual(["pass", [expect.stringContaining("--months 12")]]);
  });

  it("keeps the least size of each single pool out of the plan's table, and explains it", async () => {
    const { table, context } = await answerOf({ a: [nodePool("web", 2)], b: [nodePool("web", 2)] }, 8);
    expect(table?.header).toEqual(["POOL", "TODAY", "PLAN", "BY CENTRE"]);
    expect(context.at(-1)?.text).toMatchSnapshot();
    expect(context.at(-1)?.table?.rows.map((row) => row.join(" "))).toEqual(["a/web 2 0", "b/web 2 0"]);
  });

  it.each([
    [6, undefined],
    [8, "month 2"],
    [12, undefined],
  ])("names a month that only more growth leaves short, with %d pods in it", async (load, month) => {
    const options = { forecast: forecastOf([4, 4, load, 12]), range: 0.25, leadTime: "2mo" };
    const { range } = await answerOf({ a: [nodePool("web", 2)] }, 4, options);
    const { text } = present(range, "a range was asked for");
    if (month) expect(sentencesWith(text, "late")).toEqual([expect.stringContaining(month)]);
    else expect(text).not.toContain("late");
    expect(text).toMatchSnapshot();
  });

  it("keeps the first year's peak and the fall after it in a shortened table", async () => {
    const forecast = forecastOf([1, 2, 1, 2, 3, 5, 4, 3, 2, 1, 2, 3, 4, 6, 5]);
    const pool = nodePool("web", 1, { procurement: { ownership: "rented" } });
    const { table } = await answerOf({ a: [pool] }, 4, { forecast });
    const months = shortenedRows(present(table, "a feasible plan"), 1).map(([month]) => month);
    expect(months).toEqual(["today", "...", "month 5", "month 6", "...", "month 13", "month 14"]);
  });
});
