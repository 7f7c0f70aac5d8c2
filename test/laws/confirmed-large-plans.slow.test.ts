/**
 * A confirmed plan for many pods of mixed sizes passes on new seeds, and so does its second answer. Neither the seed nor the
 * order of the manifests decides it.
 */
import { afterAll } from "vitest";
import { sumOf } from "../../src/base/units/lists.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { Workspace } from "../app/cli/harness.ts";
import { mixedCluster } from "../capacity/mixed-clusters.ts";
import { writeScenario } from "../small-scenario.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const RUNS = 18;

testLaw("a large plan passes on new seeds, and is the same for another seed and order", {
  seeds: [1],
  decidedFractionMin: 0.8,
  async check(seed) {
    const { pools, objects, options } = mixedCluster(seed);
    const planFor = async (ordered: readonly object[], own: string) => {
      const file = writeScenario(workspace, pools, ordered);
      const plan = await findPlan(file, { ...options, seed: own, out: `${file}-plan` }, { workers: 0 });
      const counts = Object.values((plan.kind === "multiPool" && plan.report.plan.search.counts) || {});
      const changed = plan.kind === "multiPool" ? plan.changedFiles?.planned.text : undefined;
      return { text: plan.planned?.text, changed, counts, nodes: sumOf(counts, Number) };
    };
    const first = await planFor(objects, "1");
    if (first.text === undefined) return { isDecided: false, violations: [] };
    const second = await planFor(objects.toReversed(), `other-${seed}`);
    const failed: object[] = [];
    for (const [name, text] of Object.entries({ "planned.yaml": first.text, "fixed.yaml": first.changed })) {
      if (text === undefined) continue;
      const run = await workspace.inFolder(
        "run",
        workspace.write(name, text),
        "--seed",
        "new",
        "--replications",
        `${RUNS}`,
      );
      if (run.code !== 0)
        failed.push({ name, options, counts: first.counts, stdout: run.stdout, stderr: run.stderr });
    }
    const counts = [first.counts, second.counts];
    const violations = [
      ...failed,
      Math.abs(first.nodes - second.nodes) > Math.max(1, 0.05 * first.nodes) && { options, differ: counts },
      counts.some((one) => Math.max(...one) - Math.min(...one) > 1) && { options, uneven: counts },
    ];
    return { isDecided: true, violations: violations.filter(Boolean) };
  },
});
