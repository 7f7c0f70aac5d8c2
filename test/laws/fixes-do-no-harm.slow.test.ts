/** Law 14, on the command that users run: `--try-fixes` and `git apply`. */
import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll } from "vitest";
import { stringify } from "yaml";
import { Workspace } from "../app/cli/harness.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { operatedClusterOf } from "../remedies/operated-clusters.ts";
import { finishingOperations } from "./finishing-operations.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

// The seeds below get the same patches with a few sampled placements as with all. The nightly's new seeds take all.
if (process.env.SEATRIAL_SEED === undefined) limitSamples(10, { afterHistory: 5 });

testLaw("whatever could scale to its maximum, be drained or roll out before a patch, still can", {
  // Without the test of ordinary operation, the first two block a drain. The third has a tainted zone and an autoscaler.
  seeds: [17, 7, 15],
  decidedFractionMin: 0.5,
  async check(seed) {
    const { scenario, manifests, workloads } = operatedClusterOf(seed);
    workspace.write("scenario.yaml", stringify(scenario));
    workspace.write("app.yaml", manifests.map((manifest) => stringify(manifest)).join("---\n"));
    rmSync(join(workspace.folder, "out"), { recursive: true, force: true });
    const { code, stderr } = await workspace.inFolder(
      "run",
      "scenario.yaml",
      "--try-fixes",
      "--workers",
      "0",
      "--out",
      "out",
    );
    if (code > 1) throw new Error(stderr);
    if (!workspace.has("out/fixes.patch")) return { isDecided: false, violations: [] };
    const before = await finishingOperations(workspace, workloads);
    execFileSync("git", ["apply", "--unidiff-zero", "out/fixes.patch"], { cwd: workspace.folder });
    const after = await finishingOperations(workspace, workloads);
    return {
      isDecided: before.size > 0,
      violations: [...before].filter((operation) => !after.has(operation)),
    };
  },
});
