/** Sends real signals to a process that runs jobs in its main thread, at the moments when Node.js could drop them. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { ROOT } from "./harness.ts";

const moduleUrl = (path: string): string => JSON.stringify(pathToFileURL(join(ROOT, "src", path)).href);

async function interruptedAt(moment: string, signal: string): Promise<unknown> {
  const script = `
    import { stat } from "node:fs/promises";
    import { runJobs } from ${moduleUrl("experiments/runner/pool.ts")};
    import { interruptible } from ${moduleUrl("app/cli/interrupt.ts")};
    const at = (moment) => moment === "${moment}" && process.kill(process.pid, "${signal}");
    const started = [];
    const runJob = async (_, job, { blocking }) => {
      // This continues in the poll phase of the event loop, as a job does after it has loaded a module.
      await stat(".");
      at("before run " + job);
      return blocking(() => started.push(job));
    };
    const code = await interruptible(async ({ signal }) => {
      const onOutcome = (job) => at("after run " + job);
      const set = { common: 0, jobs: [0, 1, 2], order: [0, 1, 2], load: async () => ({ runJob }), onOutcome };
      await runJobs(set, { workers: 0, signal });
      at("the end");
      return 0;
    });
    console.log(JSON.stringify({ code, started }));`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script]);
  return JSON.parse(stdout);
}

describe("a signal without worker threads", () => {
  it.each([
    ["SIGINT", "after run 0", 130, [0]],
    ["SIGINT", "before run 1", 130, [0]],
    ["SIGTERM", "before run 1", 143, [0]],
    ["SIGINT", "the end", 130, [0, 1, 2]],
  ])("is not lost: %s at %s", async (signal, moment, code, started) => {
    expect(await interruptedAt(moment, signal)).toEqual({ code, started });
  });
});
