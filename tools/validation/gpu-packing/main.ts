/**
 * `npm run validate:gpu-packing -- FOLDER... --traces FOLDER [--random N]` reproduces the recorded runs of
 * the published GPU packing experiment and compares every placement.
 *
 * Exit codes: 0 everything matches, 1 a run differs, 2 invalid arguments or files.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { listLines } from "../../../src/base/text-table.ts";
import { readCsv } from "../../../src/kube/read/csv.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { readOpenbNodes, readOpenbPods } from "../../../src/kube/traces/openb.ts";
import { type CheckedRun, checkRun, randomAllocation } from "./check.ts";
import { type PackingRecording, type PackingTrace, readPackingRecording } from "./recording.ts";

/** The number of runs for the mean of the Random policy, and its tolerance in percentage points. */
const RANDOM_RUNS = 10;
const RANDOM_TOLERANCE = 0.3;
const PUBLISHED = "expected_all_workloads.csv";

const USAGE = `Usage: npm run validate:gpu-packing -- FOLDER... --traces FOLDER [--random N]

FOLDER      folder with arrival_order.csv, node_rank.csv and checkpoints.csv, named after the trace variant,
            or a folder of such folders
--traces    folder with openb_node_list_gpu_node.csv and openb_pod_list_<variant>.csv
--random N  runs for the mean of the Random policy, or 0 to skip it (default ${RANDOM_RUNS})`;

function main(args: readonly string[]): number {
  const options = read(args);
  if (options === undefined) return EXIT.badInput;
  if (options.help) {
    print(USAGE);
    return EXIT.success;
  }
  const problems = new Problems();
  let missed = 0;
  for (const folder of options.folders) {
    const trace = traceOf(options.traces, basename(folder), problems);
    const recording = recordingOf(folder, problems);
    if (problems.hasErrors) break;
    const runs = recording.checkpoints.map((run) => checkRun(run, recording, trace));
    missed += runs.filter(({ equal }) => !equal).length;
    print(`${basename(folder)}: ${runs.length} recorded runs`);
    for (const line of listLines([HEADER, ...runs.map(rowOf)])) print(line);
    if (options.randomRuns > 0 && !randomAgrees(folder, recording, trace, options.randomRuns, problems))
      missed++;
    print("");
  }
  if (problems.hasErrors) {
    for (const problem of problems.list()) process.stderr.write(`${formatProblem(problem)}\n`);
    return EXIT.badInput;
  }
  print(missed === 0 ? "All passed" : `${missed} MISSED`);
  return missed === 0 ? EXIT.success : EXIT.missed;
}

interface Options {
  readonly help: boolean;
  readonly folders: readonly string[];
  readonly traces: string;
  readonly randomRuns: number;
}

function read(args: readonly string[]): Options | undefined {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: { traces: { type: "string" }, random: { type: "string" }, help: { type: "boolean" } },
    });
    const { traces = "", random = String(RANDOM_RUNS), help = false } = values;
    const folders = positionals.flatMap(recordingFolders);
    if (help || (folders.length > 0 && traces !== "" && /^\d{1,4}$/.test(random))) {
      return { help, folders, traces, randomRuns: Number(random) };
    }
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  }
  process.stderr.write(`${USAGE}\n`);
  return undefined;
}

/** Returns the folder if it holds a recording, and otherwise its subfolders that do. */
function recordingFolders(folder: string): string[] {
  const holds = (path: string) => existsSync(join(path, "checkpoints.csv"));
  if (holds(folder) || !existsSync(folder)) return [folder];
  const inside = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return inside
    .map(({ name }) => join(folder, name))
    .filter(holds)
    .sort();
}

function traceOf(folder: string, variant: string, problems: Problems): PackingTrace {
  const nodes = join(folder, "openb_node_list_gpu_node.csv");
  const pods = join(folder, `openb_pod_list_${variant}.csv`);
  return {
    nodes: readOpenbNodes(textOf(nodes, problems), nodes, problems),
    pods: readOpenbPods(textOf(pods, problems), pods, problems),
  };
}

function recordingOf(folder: string, problems: Problems): PackingRecording {
  const text = (name: string) => textOf(join(folder, name), problems);
  const files = {
    arrivalOrder: text("arrival_order.csv"),
    nodeRank: text("node_rank.csv"),
    checkpoints: text("checkpoints.csv"),
  };
  return readPackingRecording(files, folder, problems);
}

function textOf(file: string, problems: Problems): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    problems.addFileError(file, "expected a file that can be read");
    return "";
  }
}

const HEADER = ["", "policy", "seed", "placed", "recorded", "GPU in use", "recorded"];

function rowOf({ policy, seed, scheduled, usedGpuMilli, ours, equal }: CheckedRun): string[] {
  const counts = [ours.scheduled, scheduled, ours.usedGpuMilli / 1000, usedGpuMilli / 1000].map(String);
  return [equal ? "ok" : "MISSED", policy, seed, ...counts];
}

/**
 * Returns whether the Random policy's mean GPU allocation is close to the published value. Returns true if
 * the published table is not next to the recordings or has no such value.
 */
function randomAgrees(
  folder: string,
  recording: PackingRecording,
  trace: PackingTrace,
  randomRuns: number,
  problems: Problems,
): boolean {
  const file = join(folder, "..", PUBLISHED);
  if (!existsSync(file)) return true;
  const rows = readCsv(readFileSync(file, "utf8"), file, ["workload", "policy", "alloc130_mean"], problems);
  const row = rows.find(
    (row) => row.text("workload") === basename(folder) && row.text("policy") === "Random",
  );
  if (row === undefined) return true;
  const published = Number(row.text("alloc130_mean"));
  const ours = randomAllocation(recording, trace, randomRuns);
  const agrees = Math.abs(ours - published) <= RANDOM_TOLERANCE;
  const values = `${ours.toFixed(2)} % of GPU in use at the end, published ${published.toFixed(2)} %`;
  print(
    `${agrees ? "ok" : "MISSED"}  Random, mean of ${randomRuns}: ${values} (tolerance ${RANDOM_TOLERANCE} points)`,
  );
  return agrees;
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

if (import.meta.main) {
  process.exitCode = main(process.argv.slice(2));
}
