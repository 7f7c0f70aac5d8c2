/** Appends the CPU time, the wall time and the end of each test file to SEATRIAL_TEST_TIMES, for .ci/check-budgets.mjs. */
import { appendFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect } from "vitest";
import { cpuSeconds } from "../tools/faults/cpu-time.js";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

const output = process.env.SEATRIAL_TEST_TIMES;
if (output !== undefined) {
  // Vitest evaluates this module before each test file, and a process runs one file at a time.
  const [startCpuSeconds, startSeconds] = [cpuSeconds(), process.uptime()];
  afterAll(() => {
    const seconds = [cpuSeconds() - startCpuSeconds, process.uptime() - startSeconds, Date.now() / 1000];
    const file = relative(ROOT, expect.getState().testPath ?? "");
    appendFileSync(output, `${[...seconds.map((value) => value.toFixed(2)), file].join("\t")}\n`);
  });
}
