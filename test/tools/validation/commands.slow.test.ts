/** Starts the validation commands as processes. */
import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";

const run = (script: string, ...args: string[]) =>
  spawnSync(process.execPath, [`tools/validation/${script}`, ...args], { encoding: "utf8" });

describe("the validation commands", () => {
  it("accept the flag --reference-scan for the scheduler's recordings", () => {
    const recording = "tools/recordings/kube-scheduler-1.34/02-resources-extended.json.gz";
    const { status, stdout } = run("conformance.ts", "--reference-scan", recording);
    expect(status).toBe(0);
    expect(stdout).toMatch(/^STEPWISE .*\n\S+ +1 +(\d+) +\1 +0 /);
  });

  it("exit with 2 for a folder without recordings of failovers", () => {
    expect(run("failovers/main.ts", "docs/validation").status).toBe(2);
  });
});
