/** Appends the CPU time and the wall time of each test file to SEATRIAL_TEST_TIMES, for .ci/check-budgets.mjs. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect } from "vitest";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const STAT = "/proc/self/stat";
const TICKS_PER_SECOND = 100;

const output = process.env.SEATRIAL_TEST_TIMES;
if (output !== undefined) {
  // Vitest evaluates this module before each test file, and a process runs one file at a time.
  const [startCpuSeconds, startSeconds] = [cpuSeconds(), process.uptime()];
  afterAll(() => {
    const seconds = [cpuSeconds() - startCpuSeconds, process.uptime() - startSeconds];
    const file = relative(ROOT, expect.getState().testPath ?? "");
    appendFileSync(output, `${[...seconds.map((value) => value.toFixed(2)), file].join("\t")}\n`);
  });
}

/** Includes worker threads and, on Linux, the child processes that have ended. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  // cutime and cstime in proc(5). The program's name comes before them, and may contain spaces.
  const ticks = existsSync(STAT)
    ? readFileSync(STAT, "utf8")
        .replace(/^.*\) /, "")
        .split(" ")
        .slice(13, 15)
    : [];
  return ticks.reduce((sum, count) => sum + Number(count) / TICKS_PER_SECOND, (user + system) / 1e6);
}
