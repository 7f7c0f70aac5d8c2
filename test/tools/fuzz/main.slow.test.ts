/**
 * End-to-end tests of `npm run fuzz:etcd`. They start the built script as a process in a temporary directory.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import type { FuzzPlan } from "../../../tools/fuzz/plan.ts";

const COMMAND = fileURLToPath(new URL("../../../tools/fuzz/main.ts", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "seatrial-fuzz-"));
afterAll(() => rmSync(folder, { recursive: true }));

interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

function fuzz(...args: readonly string[]): Promise<ProcessResult> {
  if (!existsSync(COMMAND)) throw new Error(`${COMMAND} is missing: npm run build`);
  return new Promise((resolve) => {
    execFile(process.execPath, [COMMAND, ...args], { cwd: folder }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr });
    });
  });
}

describe("npm run fuzz:etcd", () => {
  it("executes the runs, reports their coverage, and prints the same result with any number of workers", async () => {
    const [none, two] = await Promise.all(
      ["0", "2"].map((workers) => fuzz("--runs", "2", "--json", "--workers", workers)),
    );
    expect(none?.code).toBe(0);
    const { lives, operationsFewest, counts } = JSON.parse(none?.stdout ?? "");
    expect(lives).toBe(2);
    expect(operationsFewest).toBeGreaterThanOrEqual(200);
    expect(counts.turns["leader elected"]).toBeGreaterThanOrEqual(2);
    expect(two).toEqual(none);
  }, 60_000);

  it("finds an injected bug, shrinks the plan, and prints a command that replays it", async () => {
    const found = await fuzz("--seed", "6", "--quiet", "--workers", "0", "--inject-bug", "double-vote");
    expect(found.code).toBe(1);
    expect(found.stdout).toBe("");
    expect(found.stderr).toContain("One Vote per Term");
    const file = /--replay (\S+)/.exec(found.stderr)?.[1] ?? "";
    const plan = JSON.parse(readFileSync(join(folder, file), "utf8")) as FuzzPlan;
    expect(plan.faults.length).toBeLessThanOrEqual(2);
    const replayed = await fuzz("--replay", file);
    expect(replayed.code).toBe(1);
    expect(replayed.stdout).toContain("One Vote per Term");
    const { plant, ...withoutBug } = plan;
    expect(plant).toBe("double-vote");
    writeFileSync(join(folder, "without-bug.json"), JSON.stringify(withoutBug));
    expect((await fuzz("--replay", "without-bug.json")).code).toBe(0);
  }, 60_000);

  it("rejects invalid arguments", async () => {
    expect((await fuzz("--runs", "many")).code).toBe(2);
    expect((await fuzz("--inject-bug", "nothing")).code).toBe(2);
    expect((await fuzz("--replay", "nowhere.json")).code).toBe(2);
  }, 30_000);
});
