/** Neither the seed nor the order of the manifests decides a plan, and a count that it rejects has a reason. */

import { afterAll, describe, expect, it } from "vitest";
import type { MultiPoolReport } from "../../src/capacity/multi-pool-report.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { Workspace } from "../app/cli/harness.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, sizedWorkload, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const pools = (count: number) => [nodePool("app", count)];
const ZONES = { a: pools(3), b: pools(3), c: pools(3) };

async function planOf(objects: readonly object[], flags: readonly string[], spec: object = {}) {
  const file = writeScenario(workspace, ZONES, objects, spec);
  const { json, stdout } = await workspace.withJson(["plan", file, "--out", `${file}-plan`, ...flags]);
  const report = json as MultiPoolReport;
  return {
    report,
    counts: Object.values(report.plan.search.counts ?? {}),
    text: stdout,
  };
}

describe("a plan", () => {
  // The small pods can take 2 CPUs of each of 6 nodes, and then none has 3 left.
  const mixed = [sizedWorkload("web", 12, 1), sizedWorkload("big", 1, 3)];

  it("holds if the large pod starts last, whatever the seed and the order of the manifests", async () => {
    const first = await planOf(mixed, ["--no-simulate", "--seed", "1"]);
    const second = await planOf(mixed.toReversed(), ["--no-simulate", "--seed", "3"]);
    expect(first.counts.toSorted()).toEqual([2, 2, 3]);
    expect(second.counts).toEqual(first.counts);
    expect(first.report.plan.oneLess.map(({ answer }) => answer.startsLast)).toContain(true);
    expect(sentencesWith(first.text, "start last")).toMatchSnapshot();
  });

  it("gives a rejected count a scenario that fails", async () => {
    const file = writeScenario(workspace, { a: pools(3) }, mixed);
    const { report } = await findPlan(file, { out: `${file}-plan` }, { workers: 0, skipsSecondPlan: true });
    const rejected = "proofs" in report ? report.proofs.find(({ met }) => !met) : undefined;
    const [, witness = ""] = /run (\S+)/.exec(rejected?.replay ?? "") ?? [];
    const run = await workspace.inFolder("run", witness, "--out", "rejected");
    expect([run.code, run.stdout]).toEqual([1, expect.stringContaining("big")]);
  });

  it("adds no spare node if counting shows that every order fits", async () => {
    // While a pod of 2 CPUs waits, the others take 17 of 24 CPUs, so one of 6 nodes has 2 free.
    const objects = [sizedWorkload("web", 13, 1), sizedWorkload("api", 3, 2)];
    const { counts, report } = await planOf(objects, ["--survive", "anyCentre", "--no-simulate"]);
    expect(counts).toEqual([3, 3, 3]);
    expect(report.plan.now.fits).toBe(true);
  });

  it("names the constraint that prevents even zones", async () => {
    const pinned = workloadOf("local", 16, { nodeSelector: { "topology.kubernetes.io/zone": "a" } });
    const { report, counts, text } = await planOf([pinned], ["--no-simulate"]);
    expect(counts).toEqual([4, 0, 0]);
    expect(report.unevenZones?.pools).toEqual(["a/app", "b/app", "c/app"]);
    expect(sentencesWith(text, "differ")).toEqual([expect.stringContaining("default/local")]);
  });

  it("names the limits of the pools if they prevent even zones", async () => {
    const plan = { pools: { "a/app": { min: 0, max: 1 }, "b/app": { max: 9 }, "c/app": { max: 9 } } };
    const { report, counts, text } = await planOf([workloadOf("web", 28)], ["--no-simulate"], { plan });
    expect(counts).toEqual([1, 3, 3]);
    expect(report.unevenZones?.pools).toEqual(["a/app", "b/app", "c/app"]);
    expect(sentencesWith(text, "limits")).toMatchSnapshot();
  });

  it("prints its answer by placement before it simulates, without a label", async () => {
    const file = writeScenario(workspace, ZONES, [workloadOf("web", 10)]);
    const { stderr } = await workspace.inFolder("plan", file, "--out", "early");
    expect(stderr).toContain("3 nodes");
    expect(stderr).not.toMatch(/PASS|WARN|FAIL/);
    expect(stderr).toMatchSnapshot();
  });
});
