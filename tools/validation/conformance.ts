/**
 * `npm run conformance -- PATH…` compares the simulator with recorded decisions of the real kube-scheduler
 * and autoscalers.
 *
 * A recording of the scheduler's plugins is replayed twice. The "stepwise" replay starts each decision from
 * the recorded cluster state, and the "own choices" replay continues from the simulator's own decisions. A
 * recording of a running kube-scheduler is replayed as `seatrial explain` would evaluate each pod. An
 * autoscaler recording is replayed one iteration at a time.
 *
 * The exit code is 0 if every decision matches, 1 if a decision differs, and 2 if a file or folder cannot be
 * read.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { EXIT } from "../../src/app/cli/exit.ts";
import { counted, tableLines } from "../../src/base/text-table.ts";
import { AUTOSCALERS, autoscalingReplayOf } from "./autoscaling/replay.ts";
import { type Difference, type Differences, formatDifference } from "./decisions/differences.ts";
import { readObject, recordingOf, UnreadableRecording } from "./decisions/recording.ts";
import { replayOwn, replayStepwise } from "./decisions/replay.ts";
import { deviceRecordingOf } from "./devices/recording.ts";
import { replayDevices } from "./devices/replay.ts";
import { checkKnownMisses, KNOWN_MISSES_FLAG, KNOWN_MISSES_HELP, type Misses } from "./known-misses.ts";
import { kueueRecordingOf, replayKueue } from "./kueue/replay.ts";
import { RUNNING_SCHEDULER, runningRecordingOf } from "./running-scheduler/recording.ts";
import { replayRunning } from "./running-scheduler/replay.ts";

const REFERENCE_SCAN = "--reference-scan";

const USAGE = `Usage: npm run conformance -- [${REFERENCE_SCAN}] PATH…

Compares the simulator with recorded decisions of the real components. Each PATH is a recording or a folder of
*.json.gz and *.json files. The content of a file determines how it is replayed:
  kube-scheduler            step by step from the recorded state, and again with the simulator's own choices
  a running kube-scheduler  each pod in the cluster that the API server showed, and the pods that each event requeued
  device allocation         each pod's nodes, scores, devices and message, and the claims that each removal released
  HorizontalPodAutoscaler   each reconcile pass from the recorded inputs
  Cluster Autoscaler        each decision for the recorded cluster
  Kueue                     each timeline with the simulator's own admissions and preemptions
  Karpenter                 one provisioning or disruption pass, which must equal one of the recorded outcomes

${REFERENCE_SCAN} runs every plugin on every node instead of using the scheduler's fast paths.
${KNOWN_MISSES_FLAG}: ${KNOWN_MISSES_HELP}.`;

/** The maximum number of differences that are printed for each row of a results table. */
const SHOWN = 5;

/**
 * The kinds of replay. Each is printed as one results table, in this order, unless no recording needed it.
 */
const TABLES = ["stepwise", "own choices", "running scheduler", "devices", ...AUTOSCALERS, "Kueue"] as const;
type Table = (typeof TABLES)[number];

/**
 * One way of replaying one recording. `table` names the kind of replay, and `family` is the recording's test
 * category.
 */
interface Replay {
  readonly table: Table;
  readonly family: string;
  readonly steps: number;
  run(): Differences;
}

/**
 * Returns the replays that apply to a recording. With `referenceScan`, the scheduler evaluates every node
 * individually instead of using its fast paths. Throws {@link UnreadableRecording} if the file is invalid.
 */
function replaysOf(bytes: Uint8Array, referenceScan: boolean): readonly Replay[] {
  const data = readObject(bytes);
  const autoscaling = autoscalingReplayOf(data);
  if (autoscaling !== undefined) return [autoscaling];
  const devices = deviceRecordingOf(data);
  if (devices !== undefined) {
    const family = `allocation (${devices.kubernetesVersion})`;
    return [{ table: "devices", family, steps: devices.steps.length, run: () => replayDevices(devices) }];
  }
  const timeline = kueueRecordingOf(data);
  if (timeline !== undefined) {
    const { family, steps } = timeline;
    return [{ table: "Kueue", family, steps: steps.length, run: () => replayKueue(timeline) }];
  }
  if (data.kind === RUNNING_SCHEDULER) {
    const recording = runningRecordingOf(data);
    const steps = recording.cases.reduce((sum, one) => sum + one.steps.length, 0);
    const run = () => replayRunning(recording);
    return [
      {
        table: "running scheduler",
        family: `${recording.family} (${recording.kubernetesVersion})`,
        steps,
        run,
      },
    ];
  }
  const recording = recordingOf(data);
  const { family, steps } = recording;
  return [
    { table: "stepwise", family, steps: steps.length, run: () => replayStepwise(recording, referenceScan) },
    { table: "own choices", family, steps: steps.length, run: () => replayOwn(recording, referenceScan) },
  ];
}

/**
 * One row of a results table: the totals of one kind of replay (such as stepwise) over all recordings in the
 * same test category (their `family` field).
 */
interface Tally {
  files: number;
  steps: number;
  differing: number;
  triples: number;
  compared: number;
  cpuUs: number;
  readonly first: { readonly file: string; readonly difference: Difference }[];
}

/** Replays all files under the paths, prints the result and returns the exit code. */
export function conformance(
  paths: readonly string[],
  out: (line: string) => void,
  err: (line: string) => void,
  referenceScan = false,
  knownMisses = false,
): number {
  let unreadable = 0;
  const reportError = (file: string, message: string) => {
    unreadable++;
    err(`${file}: ${message}`);
  };
  const tallies = new Map(TABLES.map((table) => [table, new Map<string, Tally>()]));
  const found = new Map<string, Misses>();
  for (const file of paths.flatMap((path) => corpusFiles(path, reportError))) {
    try {
      const misses = replaysOf(readFileSync(file), referenceScan).flatMap((replay) => {
        const count = addTo(tallies.get(replay.table), file, replay);
        return count === 0 ? [] : [[`${replay.table}: differences`, count] as const];
      });
      found.set(file, Object.fromEntries(misses));
    } catch (error) {
      if (!(error instanceof UnreadableRecording) && !isFileError(error)) throw error;
      reportError(file, error.message);
    }
  }
  for (const [table, tally] of tallies)
    if (tally.size > 0) for (const line of report(table, tally)) out(line);
  if (unreadable > 0) return EXIT.badInput;
  if (knownMisses) return checkKnownMisses(found, out);
  return [...found.values()].some((misses) => Object.keys(misses).length > 0) ? EXIT.missed : EXIT.success;
}

/** Returns a folder's recordings sorted by name, or the path itself if it is a file. */
function corpusFiles(path: string, reportError: (file: string, message: string) => void): string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    const files = readdirSync(path)
      .filter((name) => name.endsWith(".json.gz") || name.endsWith(".json"))
      .sort()
      .map((name) => join(path, name));
    if (files.length === 0) reportError(path, "expected at least one file *.json.gz or *.json");
    return files;
  } catch (error) {
    if (!isFileError(error)) throw error;
    reportError(path, error.message);
    return [];
  }
}

/** Runs the replay, adds it to its tally and returns the number of differences. */
function addTo(tallies: Map<string, Tally> | undefined, file: string, replay: Replay): number {
  const before = process.cpuUsage();
  const differences = replay.run();
  const { user, system } = process.cpuUsage(before);
  const { family, steps } = replay;
  const none = { files: 0, steps: 0, differing: 0, triples: 0, compared: 0, cpuUs: 0, first: [] };
  const tally: Tally = tallies?.get(family) ?? none;
  tallies?.set(family, tally);
  tally.files++;
  tally.steps += steps;
  tally.differing += differences.differingSteps;
  tally.triples += differences.triples;
  tally.compared += differences.compared;
  tally.cpuUs += user + system;
  const remaining = Math.max(0, SHOWN - tally.first.length);
  tally.first.push(...differences.all.slice(0, remaining).map((difference) => ({ file, difference })));
  return differences.triples;
}

function* report(mode: string, tallies: ReadonlyMap<string, Tally>): Iterable<string> {
  const sum = { files: 0, steps: 0, differing: 0, triples: 0, compared: 0, cpuUs: 0 };
  for (const tally of tallies.values()) {
    for (const key of Object.keys(sum) as (keyof typeof sum)[]) sum[key] += tally[key];
  }
  const row = (name: string, tally: typeof sum) => [
    name,
    String(tally.files),
    String(tally.steps),
    String(tally.steps - tally.differing),
    String(tally.triples),
    String(tally.compared),
    (tally.cpuUs / 1e6).toFixed(1),
  ];
  const families = [...tallies].sort(([a], [b]) => (a < b ? -1 : 1));
  yield* tableLines({
    header: [mode.toUpperCase(), "FILES", "STEPS", "MATCHING", "DIFFERENCES", "COMPARISONS", "CPU S"],
    rows: [...families.map(([family, tally]) => row(family, tally)), row("all", sum)],
  });
  for (const [, { first, triples }] of families) {
    for (const { file, difference } of first) yield `${file}: ${formatDifference(difference)}`;
    if (triples > first.length) yield `… ${counted(triples, "difference")} in total`;
  }
  yield "";
}

function isFileError(error: unknown): error is Error {
  return error instanceof Error && "code" in error && "syscall" in error;
}

function main(args: readonly string[]): number {
  const print = (line: string) => process.stdout.write(`${line}\n`);
  const reportError = (line: string) => process.stderr.write(`${line}\n`);
  if (args.includes("--help")) {
    print(USAGE);
    return EXIT.success;
  }
  const paths = args.filter((argument) => ![REFERENCE_SCAN, KNOWN_MISSES_FLAG].includes(argument));
  if (paths.length === 0) {
    reportError(USAGE);
    return EXIT.badInput;
  }
  const referenceScan = args.includes(REFERENCE_SCAN);
  return conformance(paths, print, reportError, referenceScan, args.includes(KNOWN_MISSES_FLAG));
}

if (import.meta.main) process.exitCode = main(process.argv.slice(2));
