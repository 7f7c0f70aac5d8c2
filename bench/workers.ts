/**
 * The flagship on two worker threads against two processes with half of the policies each, from the command line and by the wall
 * clock; and how long workers wait between their cells.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs, promisify } from "node:util";
import type { StudyModel } from "../src/cluster/model.js";
import { built, figure, median } from "./built.js";
import { measurements } from "./report.js";

const COMMAND = fileURLToPath(new URL("../dist/cli/main.js", import.meta.url));
const SCENARIO = fileURLToPath(new URL("../scenarios/production-centre-lost/scenario.yaml", import.meta.url));
const REPLICATIONS = 10;
const ROUNDS = Number(
  parseArgs({ options: { rounds: { type: "string" } }, strict: false }).values.rounds ?? 9,
);

interface Span {
  readonly threadId: number;
  readonly beganMs: number;
  readonly endedMs: number;
}

const { loadScenario } = await built<typeof import("../src/scenario/compile.js")>("scenario/compile");
const { fileSource } = await built<typeof import("../src/workload/files.js")>("workload/files");
const { planCells } = await built<typeof import("../src/experiment/plan.js")>("experiment/plan");
const { runCells } = await built<typeof import("../src/experiment/pool.js")>("experiment/pool");
const { meanInterval } =
  await built<typeof import("../src/experiment/statistics.js")>("experiment/statistics");
const { study: flagship } = loadScenario(SCENARIO, fileSource());
if (flagship === undefined) throw new Error("the flagship scenario compiles");
await againstProcesses(flagship.policies.map(({ name }) => name));
await betweenCells(flagship);

async function againstProcesses(policies: readonly string[]): Promise<void> {
  const threads: number[] = [];
  const processes: number[] = [];
  const halves = [policies.slice(0, policies.length / 2), policies.slice(policies.length / 2)];
  const cells = new Set<string>();
  for (let round = 0; round < ROUNDS; round++) {
    if (round % 2 === 1) processes.push(await wallUs(halves, 0, cells));
    threads.push(await wallUs([policies], 2, cells));
    if (round % 2 === 0) processes.push(await wallUs(halves, 0, cells));
  }
  const agrees = cells.size === policies.length * REPLICATIONS;
  const ratios = threads.map((us, round) => us / (processes[round] as number));
  const medianUs = { "two workers": median(threads), "two processes": median(processes) };
  measurements.push({
    bench: "workers",
    of: { replications: REPLICATIONS, clock: "wall" },
    medianUs,
    rounds: ROUNDS,
    counters: { cells: cells.size },
    agrees,
  });
  if (!agrees) process.exitCode = 1;
  // Of logarithms: half as long and twice as long are to cancel.
  const { low = Number.NaN, high = Number.NaN } = meanInterval(ratios.map(Math.log)) ?? {};
  const [from, mean, to] = [low, (low + high) / 2, high].map((log) => Math.exp(log).toFixed(3));
  console.log(
    `two workers ${figure(median(threads) / 1e6)} s, two processes ${figure(median(processes) / 1e6)} s: ` +
      `${median(ratios).toFixed(3)} times as long (median of ${ROUNDS} rounds; mean ${mean}, with 95 % from ${from} to ${to})` +
      (agrees ? "" : "; RESULTS DIFFER"),
  );
}

/** Until a process for each share of the policies has written its results. `cells` gets each cell with its digest. */
async function wallUs(
  shares: readonly (readonly string[])[],
  workers: number,
  cells: Set<string>,
): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
  const words = [
    COMMAND,
    "compare",
    SCENARIO,
    "--quiet",
    `--workers=${workers}`,
    `--replications=${REPLICATIONS}`,
  ];
  const run = async (policies: readonly string[], nth: number): Promise<void> => {
    const out = join(folder, `${nth}`);
    await promisify(execFile)(process.execPath, [
      ...words,
      `--out=${out}`,
      ...policies.map((name) => `--policy=${name}`),
    ]);
    const manifest = JSON.parse(readFileSync(join(out, "manifest.json"), "utf8")) as { cells: object[] };
    for (const cell of manifest.cells) cells.add(JSON.stringify(cell));
  };
  try {
    const beganMs = performance.now();
    await Promise.all(shares.map(run));
    return 1_000 * (performance.now() - beganMs);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function betweenCells(study: StudyModel): Promise<void> {
  const task = new URL("timed-cell.mjs", import.meta.url).href;
  const outcomes = await runCells(study, planCells(study.policies.length, REPLICATIONS), {
    workers: 2,
    task,
  });
  const spans = outcomes.map((outcome) => {
    if (outcome.status !== "done" || !("span" in outcome.replication))
      throw new Error("each cell is run and timed");
    return outcome.replication.span as Span;
  });
  for (const thread of new Set(spans.map(({ threadId }) => threadId))) {
    const own = spans.filter(({ threadId }) => threadId === thread);
    const wholeMs =
      Math.max(...own.map(({ endedMs }) => endedMs)) - Math.min(...own.map(({ beganMs }) => beganMs));
    const busyMs = own.reduce((sum, { beganMs, endedMs }) => sum + endedMs - beganMs, 0);
    console.log(
      `a worker: ${own.length} cells in ${figure(wholeMs / 1_000)} s, ${figure(100 - (100 * busyMs) / wholeMs)} % of that between them, results sent included`,
    );
  }
}
