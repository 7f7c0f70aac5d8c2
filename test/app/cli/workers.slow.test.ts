/** Tests `--workers` and `--heap` by observing the threads that a command starts. */
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { main } from "../../../src/app/cli/program.ts";
import { deployment, PLACEMENT, SERVICE, Workspace } from "./harness.ts";

vi.mock("node:os", async (original) => ({ ...(await original<object>()), availableParallelism: () => 8 }));

let workspace: Workspace;
let started: Worker[];
let heapsMiB: (number | undefined)[];
const record = (worker: Worker): void => {
  started.push(worker);
  heapsMiB.push(worker.resourceLimits?.maxOldGenerationSizeMb);
};
beforeEach(() => {
  workspace = new Workspace();
  workspace.write("pods.yaml", deployment(3));
  workspace.write("scenario.yaml", PLACEMENT);
  [started, heapsMiB] = [[], []];
  process.on("worker", record);
});
afterEach(() => {
  process.off("worker", record);
  workspace.remove();
  expect(started.filter(({ threadId }) => threadId >= 0)).toEqual([]);
});

describe("worker threads of the command line", () => {
  it.each([
    ["run", "scenario.yaml", "--replications=2"],
    ["worst", "scenario.yaml", "--tries=1", "--max-failures=1"],
  ])("get the heap limit passed to %s", async (...args) => {
    const ended = await workspace.inProcess(...args, "--out", "out", "--workers=1", "--heap=333");
    expect(ended.code, ended.stderr).toBeLessThan(2);
    expect(new Set(heapsMiB)).toEqual(new Set([333]));
  });

  it.each([
    [1, "--replication=2"],
    [0, "--workers=0"],
  ])("number %i with --workers=3 and %s", async (count, flag) => {
    const ended = await workspace.inProcess("run", "scenario.yaml", "--out", "out", "--workers=3", flag);
    expect(ended.code, ended.stderr).toBe(0);
    expect(started).toHaveLength(count);
  });

  it.each([
    [0, []],
    [1, ["--heap=333"]],
  ])("number %i for a check of one workload with %j, over all rounds of fixes", async (count, flags) => {
    workspace.write("pods.yaml", `${deployment(1)}---\n${SERVICE}`);
    // The harness would add --workers=0.
    const args = [
      "check",
      join(workspace.folder, "pods.yaml"),
      "--out",
      join(workspace.folder, "out"),
      ...flags,
    ];
    const terminal = { out: () => {}, styled: () => {}, err: () => {}, status: () => {}, width: 80 };
    expect(await main(args, terminal)).toBeLessThan(2);
    expect(workspace.has("out/fixes")).toBe(true);
    expect(started).toHaveLength(count);
  });

  it("number two of eight for a few small runs, unless --workers is given", async () => {
    const args = ["run", join(workspace.folder, "scenario.yaml"), "--out", join(workspace.folder, "out")];
    const terminal = { out: () => {}, styled: () => {}, err: () => {}, status: () => {}, width: 80 };
    expect(await main([...args, "--replications=4"], terminal)).toBe(0);
    expect(started).toHaveLength(2);
  });

  it.each([
    [2, "--replications=2"],
    [3, "--replications=5"],
  ])("number %i with --workers=3 and %s, and are terminated if the input is invalid", async (count, flag) => {
    workspace.write("pods.yaml", "kind: [");
    const ended = await workspace.inProcess("run", "scenario.yaml", "--out", "out", "--workers=3", flag);
    expect([ended.code, started.length, workspace.has("out")]).toEqual([2, count, false]);
  });
});
