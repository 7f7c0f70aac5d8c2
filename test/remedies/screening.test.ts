/** Compares the search for fixes with its reference, which simulates every change under all failures. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { tryFixes } from "../../src/app/experiments/improvements.js";
import { Cluster } from "../../src/cluster/cluster.js";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.js";
import { scenarioPlan } from "../../src/experiments/runner/experiment.js";
import { runPlan } from "../../src/experiments/runner/runner.js";
import { planRuns } from "../../src/experiments/runner/runs.js";
import { improvementsCsv } from "../../src/remedies/improvements/improvements-csv.js";
import type { Improvements } from "../../src/remedies/improvements/types.js";
import { remainderTexts } from "../../src/report/improvement-text.js";
import { SCENARIOS } from "../app/cli/try-fixes-scenarios.js";

/** Under c-lost, two delays mask each other. The other failures hit centres without nodes or users. */
const FAILURES = `failures:
    - { name: c-lost, kind: power, scope: { centre: c }, at: 1m, separateRuns: true }
    - { name: d-lost, kind: power, scope: { centre: d }, at: 1m, separateRuns: true }
    - { name: e-lost, kind: power, scope: { centre: e }, at: 1m, separateRuns: true }`;
const EMPTY_SITE = "      - { name: remote, centres: [{ name: d }, { name: e }] }\n";

let folder: string;
let screened: Improvements & { runs: number };
let reference: Improvements & { runs: number };

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "seatrial-screening-"));
  for (const [name, text] of Object.entries(SCENARIOS.MASKED))
    writeFileSync(
      join(folder, name),
      text.replace(/failures: .*/, FAILURES).replace("  network:", `${EMPTY_SITE}$&`),
    );
  const opened = await openScenario(join(folder, "scenario.yaml"), {}, "first");
  const scenario = await compileAndValidate(opened);
  const plan = scenarioPlan(scenario.compiled, planRuns(1, scenario.compiled.replications), (run) => run);
  const outcomes = await runPlan(plan, { workers: 0 });
  const search = async (screens: boolean) => {
    const start = vi.spyOn(Cluster.prototype, "start");
    const improvements = await tryFixes(opened, scenario, outcomes, { workers: 0 }, screens);
    const runs = start.mock.calls.length;
    start.mockRestore();
    return { ...improvements, runs };
  };
  [screened, reference] = [await search(true), await search(false)];
});
afterAll(() => rmSync(folder, { recursive: true }));

describe("screening", () => {
  it("recommends the same changes as the reference, also if they help only together", () => {
    expect(reference.helpful.map(({ changes }) => changes.length)).toEqual([2]);
    expect(screened.helpful).toEqual(reference.helpful);
    expect(screened.unfixed).toEqual(reference.unfixed);
  });

  it("simulates a change that does not help only under the failure that it addresses", () => {
    expect(screened.unhelpful.map((one) => one.screened?.failures)).toEqual([["c-lost"], ["c-lost"]]);
    expect([screened.runs, reference.runs]).toEqual([1 + 1 + 3, 3 * 3]);
  });

  it("says that such a change was not simulated under the other failures", () => {
    expect(remainderTexts(screened)).toContain(
      "No clear gain: entryFailover 50s -> 20s. Simulated only under c-lost.",
    );
    expect([...(improvementsCsv(screened)[0]?.rows ?? [])].flat()).toContain("Simulated only under c-lost.");
    expect(remainderTexts(reference).join()).not.toContain("only under");
  });
});
