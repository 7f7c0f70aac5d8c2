/**
 * Compares the wall-clock time of the `production-centre-lost` scenario on two worker threads with its time
 * in two processes, each of which runs half of the policies. It also measures how long the worker threads are
 * idle between runs. With the argument `study`, the scenario runs as a Study, and each process runs one of
 * its two shards.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs, promisify } from "node:util";
import { packageFile } from "../src/base/package-files.ts";
import type { ScenarioModel } from "../src/cluster/model/model.ts";
import { runScenario } from "../src/experiments/runner/experiment.ts";
import { planRuns } from "../src/experiments/runner/runs.ts";
import { meanInterval } from "../src/experiments/statistics/statistics.ts";
import { fileSource } from "../src/kube/read/files.ts";
import { loadScenario } from "../src/scenario/compile/compile.ts";
import { formatNumber, median } from "./measure.ts";
import { measurements } from "./report.ts";

const COMMAND = fileURLToPath(packageFile("dist/cli/main.js"));
const SCENARIO = fileURLToPath(packageFile("scenarios/production-centre-lost/scenario.yaml"));
const REPLICATIONS = 10;
const ROUNDS = Number(
  parseArgs({ options: { rounds: { type: "string" } }, strict: false }).values.rounds ?? 9,
);

/**
 * Two ways to execute the same simulation runs: `whole` holds the arguments of a single command, and `halves`
 * those of two commands that share the work.
 */
interface Comparison {
  readonly split: string;
  readonly whole: readonly string[];
  readonly halves: readonly (readonly string[])[];
  /** Lists each run of a results folder with its digest. */
  runsIn(folder: string): string[];
}

interface Span {
  readonly threadId: number;
  readonly beganMs: number;
  readonly endedMs: number;
}

const { compiled: flagship } = loadScenario(SCENARIO, fileSource());
if (flagship === undefined) throw new Error("the main scenario does not compile");
const scratch = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
try {
  const comparison = process.argv.includes("study") ? byShards() : byPolicies(flagship);
  await compareWithProcesses(comparison, flagship.policies.length * REPLICATIONS);
} finally {
  rmSync(scratch, { recursive: true });
}
await measureIdleTime(flagship);

function byPolicies({ policies }: ScenarioModel): Comparison {
  const whole = ["compare", SCENARIO];
  const args = policies.map(({ name }) => `--policy=${name}`);
  return {
    split: "policies",
    whole,
    halves: [args.slice(0, args.length / 2), args.slice(args.length / 2)].map((own) => [...whole, ...own]),
    runsIn: (folder) => {
      const manifest = JSON.parse(readFileSync(join(folder, "manifest.json"), "utf8")) as { cells: object[] };
      return manifest.cells.map((entry) => JSON.stringify(entry));
    },
  };
}

function byShards(): Comparison {
  const file = join(scratch, "study.json");
  const spec = { base: SCENARIO, primary: { metric: "availability", of: "service/shop/frontend" } };
  const study = { apiVersion: "seatrial.dev/v1alpha1", kind: "Study", metadata: { name: "flagship" }, spec };
  writeFileSync(file, JSON.stringify(study));
  return {
    split: "shards",
    whole: ["run", file],
    halves: ["1/2", "2/2"].map((shard) => ["run", file, `--shard=${shard}`]),
    runsIn: (folder) => readFileSync(join(folder, "cells.csv"), "utf8").trimEnd().split("\n").slice(1),
  };
}

async function compareWithProcesses(comparison: Comparison, runCount: number): Promise<void> {
  const threads: number[] = [];
  const processes: number[] = [];
  const runs = new Set<string>();
  const inProcesses = () => wallUs(comparison, comparison.halves, 0, runs);
  for (let round = 0; round < ROUNDS; round++) {
    if (round % 2 === 1) processes.push(await inProcesses());
    threads.push(await wallUs(comparison, [comparison.whole], 2, runs));
    if (round % 2 === 0) processes.push(await inProcesses());
  }
  const agrees = runs.size === runCount;
  const ratios = threads.map((us, round) => us / (processes[round] as number));
  const medianUs = { "two workers": median(threads), "two processes": median(processes) };
  measurements.push({
    bench: "workers",
    of: { split: comparison.split, replications: REPLICATIONS, clock: "wall" },
    medianUs,
    rounds: ROUNDS,
    counters: { cells: runs.size },
    agrees,
  });
  if (!agrees) process.exitCode = 1;
  // The confidence interval is computed on the logarithms of the ratios, so that ratios of 0.5 and 2 cancel
  // out.
  const { low = Number.NaN, high = Number.NaN } = meanInterval(ratios.map(Math.log)) ?? {};
  const [from, mean, to] = [low, (low + high) / 2, high].map((log) => Math.exp(log).toFixed(3));
  console.log(
    `two workers ${formatNumber(median(threads) / 1e6)} s, two processes ${formatNumber(median(processes) / 1e6)} s: ` +
      `${median(ratios).toFixed(3)} times as long (median of ${ROUNDS} rounds; mean ${mean}, 95 % interval ${from} to ${to})` +
      (agrees ? "" : "; RESULTS DIFFER"),
  );
}

/**
 * Runs the commands in parallel and returns the wall-clock time in µs until the last one exits. Adds an entry
 * to `runs` for each simulation run, including the digest of its results.
 */
async function wallUs(
  comparison: Comparison,
  commands: readonly (readonly string[])[],
  workers: number,
  runs: Set<string>,
): Promise<number> {
  const folder = mkdtempSync(join(scratch, "results-"));
  const options = ["--quiet", `--workers=${workers}`, `--replications=${REPLICATIONS}`];
  const outs = commands.map((_, index) => join(folder, `${index}`));
  const run = (args: readonly string[], index: number) =>
    promisify(execFile)(process.execPath, [COMMAND, ...args, ...options, `--out=${outs[index]}`]);
  const beganMs = performance.now();
  await Promise.all(commands.map(run));
  const tookUs = 1_000 * (performance.now() - beganMs);
  for (const out of outs) for (const entry of comparison.runsIn(out)) runs.add(entry);
  rmSync(folder, { recursive: true });
  return tookUs;
}

async function measureIdleTime(scenario: ScenarioModel): Promise<void> {
  const task = packageFile("bench/timed-run.mjs").href;
  const outcomes = await runScenario(scenario, planRuns(scenario.policies.length, REPLICATIONS), {
    workers: 2,
    task,
  });
  const spans = outcomes.map((outcome) => {
    if (outcome.status !== "done" || !("span" in outcome.replication))
      throw new Error("a run failed or was not timed");
    return outcome.replication.span as Span;
  });
  for (const thread of new Set(spans.map(({ threadId }) => threadId))) {
    const own = spans.filter(({ threadId }) => threadId === thread);
    const wholeMs =
      Math.max(...own.map(({ endedMs }) => endedMs)) - Math.min(...own.map(({ beganMs }) => beganMs));
    const busyMs = own.reduce((sum, { beganMs, endedMs }) => sum + endedMs - beganMs, 0);
    console.log(
      `a worker: ${own.length} runs in ${formatNumber(wholeMs / 1_000)} s, ${formatNumber(100 - (100 * busyMs) / wholeMs)} % of that time between runs, including sending results`,
    );
  }
}
