/**
 * Calculates the speed-up of whole jobs on two and on eight cores from CPU times (thread-clocks.cjs), so the machine needs
 * neither that many cores nor idle ones. A job takes as long as its critical path, or as all its CPU time spread over the
 * cores if that is longer. The names of jobs select some of them.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { LONG_JOBS, SHARED_JOBS } from "./long-jobs.ts";
import { measurements } from "./report.ts";

interface Clocks {
  readonly criticalPathUs: number;
  readonly mainUs: number;
  /** It includes the threads of V8's compiler and garbage collector. */
  readonly totalUs: number;
  readonly jobsUs: readonly number[];
  readonly stdout: string;
}

const named = Object.entries(LONG_JOBS).filter(([name]) => process.argv.includes(name));
const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
try {
  for (const [name, args] of named.length > 0 ? named : Object.entries(LONG_JOBS)) {
    if (process.platform !== "linux") console.log(`${name} is skipped, because only Linux has the clocks.`);
    else if (args.some((one) => one.startsWith(SHARED_JOBS) && !existsSync(one)))
      console.log(`${name} is skipped, because ${SHARED_JOBS} is missing.`);
    else measure(name, args);
  }
} finally {
  rmSync(folder, { recursive: true });
}

function measure(name: string, args: readonly string[]): void {
  const seconds = (us: number): string => `${(us / 1e6).toFixed(1)} s`;
  const alone = clocksOf(args, 0);
  console.log(
    `${name}: ${seconds(alone.criticalPathUs)} without workers, and ${seconds(alone.totalUs)} of CPU`,
  );
  for (const cores of [2, 8]) {
    const { criticalPathUs, mainUs, totalUs, jobsUs, stdout } = clocksOf(args, cores);
    const wallUs = Math.max(criticalPathUs, totalUs / cores);
    const agrees = stdout === alone.stdout;
    measurements.push({
      bench: "cores",
      of: { command: name, clock: `${cores} cores, calculated` },
      medianUs: { this: wallUs, withoutWorkers: alone.criticalPathUs, criticalPathUs, mainUs, totalUs },
      rounds: 1,
      counters: { jobs: jobsUs.length },
      agrees,
    });
    const ratio = wallUs / alone.criticalPathUs;
    console.log(
      `  ${cores} cores: ${ratio.toFixed(2)} times as long (speed-up ${(1 / ratio).toFixed(1)}), or ${(criticalPathUs / alone.criticalPathUs).toFixed(2)} with further cores for V8;`,
      `CPU ${seconds(totalUs)}, main thread ${seconds(mainUs)}, ${jobsUs.length} jobs of up to ${seconds(Math.max(...jobsUs))}`,
    );
    if (!agrees) throw new Error(`${name} prints something else with ${cores} workers`);
  }
}

function clocksOf(args: readonly string[], workers: number): Clocks {
  const out = join(folder, "results");
  rmSync(out, { recursive: true, force: true });
  const command = ["dist/cli/main.js", ...args, "--workers", `${workers}`, "--out", out];
  const { status, output } = spawnSync(
    process.execPath,
    ["--require", resolve("bench/thread-clocks.cjs"), ...command],
    { stdio: ["ignore", "pipe", "pipe", "pipe"], encoding: "utf8" },
  );
  const [, stdout, stderr, clocks] = output;
  if (status === null || status > 1) throw new Error(`seatrial ${args.join(" ")} failed: ${stderr}`);
  return { ...JSON.parse(clocks ?? ""), stdout };
}
