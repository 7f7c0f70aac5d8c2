/** Appends the CPU time and the wall time of each test file to SEATRIAL_TEST_TIMES, which .ci/run reports. */
import { appendFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect } from "vitest";
import { cpuSeconds } from "../tools/faults/cpu-time.ts";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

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
