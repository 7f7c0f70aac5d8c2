/** Compares the search for fixes with its reference, which simulates every change under all failures. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it, vi } from "vitest";
import { tryFixes } from "../../src/app/experiments/improvements.js";
import { Cluster } from "../../src/cluster/cluster.js";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.js";
import { scenarioPlan } from "../../src/experiments/runner/experiment.js";
import { runPlan } from "../../src/experiments/runner/runner.js";
import { planRuns } from "../../src/experiments/runner/runs.js";
import { improvementsCsv } from "../../src/remedies/improvements/improvements-csv.js";
import type { Improvements } from "../../src/remedies/improvements/types.js";
import { remainderTexts } from "../../src/report/improvement-text.js";
import { type Files, SCENARIOS } from "../app/cli/try-fixes-scenarios.js";

/** Under c-lost, two delays mask each other. The other failures hit centres without nodes or users. */
const FAILURES = `failures:
    - { name: c-lost, kind: power, scope: { centre: c }, at: 1m, separateRuns: true }
    - { name: d-lost, kind: power, scope: { centre: d }, at: 1m, separateRuns: true }
    - { name: e-lost, kind: power, scope: { centre: e }, at: 1m, separateRuns: true }`;
const EMPTY_SITE = "      - { name: remote, centres: [{ name: d }, { name: e }] }\n";

/**
 * Only the lossy link suggests keeping requests in their zone. That gains nothing there, because web calls a Service beyond
 * the link, but it hides the loss of centre a from the users in b.
 */
const LEDGER = (SCENARIOS.PINNED["web.yaml"] ?? "").replaceAll("web", "ledger").replace("zone: a", "zone: c");
const SIDE_EFFECT = `  objectives: [{ metric: rto, of: deployment/default/web, atMost: 10s }]
  failures:
    - { name: lossy-link, kind: slow, loss: 0.6, scope: { between: [b, c] }, at: 1m, separateRuns: true }
    - { name: a-lost, kind: power, scope: { centre: a }, at: 1m, separateRuns: true }`;

/** Returns the search with and without screening. */
async function searchesIn(files: Files) {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-screening-"));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const opened = await openScenario(join(folder, "scenario.yaml"), {}, "first");
    const scenario = await compileAndValidate(opened);
    const plan = scenarioPlan(scenario.compiled, planRuns(1, scenario.compiled.replications), (run) => run);
    const outcomes = await runPlan(plan, { workers: 0 });
    const search = async (screens: boolean) => {
      const simulate = vi.spyOn(Cluster.prototype, "run");
      const improvements = await tryFixes(
        { opened, ...scenario, outcomes },
        undefined,
        { workers: 0 },
        screens,
      );
      const runs = simulate.mock.calls.length;
      simulate.mockRestore();
      return { ...improvements, runs };
    };
    return { screened: await search(true), reference: await search(false) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function edited(files: Files, edit: (scenario: string) => string): Files {
  return { ...files, "scenario.yaml": edit(files["scenario.yaml"] ?? "") };
}

let screened: Improvements & { runs: number };
let reference: Improvements & { runs: number };

beforeAll(async () => {
  ({ screened, reference } = await searchesIn(
    edited(SCENARIOS.MASKED, (text) =>
      text.replace(/failures: .*/, FAILURES).replace("  network:", `${EMPTY_SITE}$&`),
    ),
  ));
});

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

  it("keeps a change that meets an objective under a failure with another cause", async () => {
    const files = edited({ ...SCENARIOS.LINK, "ledger.yaml": LEDGER }, (text) =>
      text
        .replace(
          "[web.yaml]",
          "[web.yaml, ledger.yaml]\n    calls: [{ from: deployment/default/web, to: ledger }]",
        )
        .replace(/ {2}failures: .*/, SIDE_EFFECT),
    );
    const searches = await searchesIn(files);
    expect(searches.reference.unfixed).toEqual(["lossy-link"]);
    expect(searches.screened.unfixed).toEqual(["lossy-link"]);
    expect(searches.screened.helpful).toEqual(searches.reference.helpful);
  });
});
