/**
 * `npm run validate:control-plane -- [--seeds N] FILE-OR-FOLDER…` compares the simulator with timelines
 * recorded on a real control plane. For each file it rebuilds the recorded cluster, simulates it with many
 * seeds, and prints the measured and simulated values.
 *
 * The exit code is 0 if everything is within tolerance, 1 if a check failed, and 2 if a file cannot be
 * compared.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { listLines } from "../../../src/base/text-table.ts";
import { parseDuration } from "../../../src/base/units/time.ts";
import { checkKnownMisses, KNOWN_MISSES_FLAG, KNOWN_MISSES_HELP, type Misses } from "../known-misses.ts";
import { centreLossQuantities } from "./centre-losses.ts";
import { readCentres, rebuildCentres, simulateCentres } from "./centres-run.ts";
import { type Check, type ControllerSettings, compare } from "./compare.ts";
import { compareScripted, SCRIPTED_FAMILIES } from "./families.ts";
import { electionTimes } from "./flags.ts";
import { inferPassSchedule } from "./passes.ts";
import { compareQuantities } from "./quantities.ts";
import { nodeNames, rebuild } from "./rebuild.ts";
import { jsonOf, type Recording, readRecording, UnusableRecording } from "./recording.ts";
import { compareSched } from "./sched-compare.ts";
import { readSchedRecording, SCHED_FAMILIES } from "./sched-recording.ts";
import { rebuildSched, simulateSched } from "./sched-run.ts";
import { recordedStages, simulatedStages } from "./sched-stages.ts";
import { stagesOf } from "./stages.ts";
import { simulateTimeline } from "./timeline.ts";

const SEEDS = 20;
/**
 * If a check fails with the default number of seeds, the recording is simulated again with this many, to
 * estimate the medians better.
 */
const MORE_SEEDS = 100;
const FAMILIES: readonly string[] = ["single", "zones"];
const CENTRES_FAMILY = "three-centres";
/** The tolerationSeconds that admission adds for the not-ready and unreachable taints. */
const DEFAULT_TOLERATION_SECONDS = 300;

const EXIT_FINE = 0;
const EXIT_MISSED = 1;
const EXIT_UNUSABLE = 2;

const USAGE = `Usage: npm run validate:control-plane -- [--seeds N] [${KNOWN_MISSES_FLAG}] FILE-OR-FOLDER…

Rebuilds the cluster of each recorded control plane timeline, simulates it with N seeds, and prints the measured and
simulated values. N must be at least 1. The default is ${SEEDS}, and a file that fails is retried with ${MORE_SEEDS}.
Supported families: ${[...new Set([...FAMILIES, ...SCHED_FAMILIES, ...SCRIPTED_FAMILIES, CENTRES_FAMILY])].join(", ")}.

  ${KNOWN_MISSES_FLAG}  ${KNOWN_MISSES_HELP}`;

/** The result for one recording: its name, a one-line summary and all checks. */
export interface Validation {
  readonly name: string;
  readonly summary: string;
  readonly checks: readonly Check[];
}

/** Compares one recording. Throws {@link UnusableRecording} if it cannot be compared. */
export function validate(text: string, seeds: number): Validation {
  const data = jsonOf(text);
  const family = familyOf(data);
  if (family === CENTRES_FAMILY) return validateCentres(data, seeds);
  return SCHED_FAMILIES.includes(family) ? validateSched(data, seeds) : validateCrashes(text, seeds);
}

function familyOf(data: unknown): string {
  return typeof data === "object" && data !== null && "family" in data ? String(data.family) : "";
}

function validateCentres(data: unknown, seeds: number): Validation {
  const recording = readCentres(data);
  const rules = settingsOf(recording);
  const rebuilt = rebuildCentres(recording, "validation");
  const { name, lost, healMs, newEtcdLeadersMs, firstWriteMs, backMs, timeline } = recording;
  const simulated = Array.from({ length: seeds }, (_, seed) =>
    centreLossQuantities(recording, simulateCentres(recording, rebuilt, seed), rules),
  );
  const measured = { rows: timeline, newEtcdLeadersMs, firstWriteMs, backMs };
  return {
    name,
    summary: `centre ${lost} ${recording.isKilled ? "down" : "partitioned"} for ${Math.round(healMs / 1000)} s`,
    checks: compareQuantities(centreLossQuantities(recording, measured, rules), simulated),
  };
}

function validateSched(data: unknown, seeds: number): Validation {
  const recording = readSchedRecording(data);
  const rebuilt = rebuildSched(recording, "validation");
  const simulated = Array.from({ length: seeds }, (_, seed) =>
    simulatedStages(recording, simulateSched(recording, rebuilt, seed)),
  );
  const { bursts, pods, nodes } = recording;
  return {
    name: recording.name,
    summary: `${bursts.length} bursts, ${pods.length} other bare pods, ${nodes.length} nodes that join`,
    checks: compareSched(recordedStages(recording), simulated),
  };
}

function validateCrashes(text: string, seeds: number): Validation {
  const recording = readRecording(text);
  const rules = settingsOf(recording);
  if (SCRIPTED_FAMILIES.includes(recording.family) && recording.actions.length > 0) {
    const { name, crashes, actions } = recording;
    const summary = `${crashes.length} crashes, ${actions.length} other actions`;
    return { name, summary, checks: compareScripted(recording, rules, seeds) };
  }
  rejectUnsupported(recording);
  const schedule = inferPassSchedule(recording, rules.periodMs, nodeNames(recording).length);
  const rebuilt = rebuild(recording, "validation");
  const measured = stagesOf(recording, recording.timeline);
  const simulated = Array.from({ length: seeds }, (_, seed) =>
    stagesOf(recording, simulateTimeline(recording, rebuilt, schedule, seed)),
  );
  return {
    name: recording.name,
    summary: `${recording.crashes.length} crashes, ${schedule.seen} passes that marked nodes`,
    checks: compare(recording, measured, simulated, rules),
  };
}

function rejectUnsupported(recording: Recording): void {
  if (!FAMILIES.includes(recording.family)) {
    throw new UnusableRecording(`family "${recording.family}" is not supported`);
  }
  if (recording.actions.length > 0) {
    const what = [...new Set(recording.actions.map((act) => act.what))];
    throw new UnusableRecording(`unsupported action: ${what.join(", ")}`);
  }
  if (recording.crashes.length === 0) throw new UnusableRecording("expected at least one crash");
}

function settingsOf(
  recording: Pick<Recording, "controllerManagerFlags" | "schedulerFlags" | "tolerationSeconds">,
): ControllerSettings {
  const flag = (name: string, fallback: string): string =>
    recording.controllerManagerFlags.get(name) ?? fallback;
  const periodUs = parseDuration(flag("node-monitor-period", "5s"));
  if (periodUs === undefined || periodUs <= 0) {
    throw new UnusableRecording("expected --node-monitor-period to be a duration");
  }
  const graceUs = parseDuration(flag("node-monitor-grace-period", "50s"));
  if (graceUs === undefined || graceUs <= 0) {
    throw new UnusableRecording("expected --node-monitor-grace-period to be a duration");
  }
  return {
    periodMs: periodUs / 1000,
    graceMs: graceUs / 1000,
    elections: {
      "kube-controller-manager": electionTimes(recording.controllerManagerFlags),
      "kube-scheduler": electionTimes(recording.schedulerFlags),
    },
    evictionRate: Number(flag("node-eviction-rate", "0.1")),
    secondaryEvictionRate: Number(flag("secondary-node-eviction-rate", "0.01")),
    tolerationMs: (recording.tolerationSeconds ?? DEFAULT_TOLERATION_SECONDS) * 1000,
  };
}

function main(args: readonly string[]): number {
  const files = args.filter((argument) => argument !== KNOWN_MISSES_FLAG);
  const option = files.indexOf("--seeds");
  const seeds = option < 0 ? undefined : Number(files.splice(option, 2)[1]);
  if (args.includes("--help")) {
    print(USAGE);
    return EXIT_FINE;
  }
  if (files.length === 0 || (seeds !== undefined && (!Number.isInteger(seeds) || seeds < 1))) {
    process.stderr.write(`${USAGE}\n`);
    return EXIT_UNUSABLE;
  }
  const found = new Map<string, Misses>();
  let isUnusable = false;
  for (const file of files.flatMap(recordingsIn)) {
    const misses = validateFile(file, seeds);
    if (misses === undefined) isUnusable = true;
    else found.set(file, misses);
  }
  if (isUnusable) return EXIT_UNUSABLE;
  if (args.includes(KNOWN_MISSES_FLAG)) return checkKnownMisses(found, print);
  return [...found.values()].some((misses) => Object.keys(misses).length > 0) ? EXIT_MISSED : EXIT_FINE;
}

/** Expands a folder to its JSON files. */
function recordingsIn(path: string): string[] {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
  const files = readdirSync(path).filter((name) => name.endsWith(".json"));
  // Return an empty folder itself, so that reading it fails. Otherwise it would pass without any checks.
  return files.length === 0 ? [path] : files.sort().map((name) => join(path, name));
}

/** Prints the comparison and returns the misses, or undefined if the file cannot be compared. */
function validateFile(file: string, wanted: number | undefined): Misses | undefined {
  try {
    const text = readFileSync(file, "utf8");
    let seeds = wanted ?? SEEDS;
    let validation = validate(text, seeds);
    if (wanted === undefined && missedOf(validation) > 0) {
      seeds = MORE_SEEDS;
      validation = validate(text, seeds);
    }
    const { name, summary, checks } = validation;
    const missed = missedOf(validation);
    print(`${name}: ${summary}, ${seeds} seeds`);
    print("Values: min / median / max (n).");
    print(table(checks));
    print(
      missed === 0
        ? `${name}: all ${checks.length} passed\n`
        : `${name}: ${missed} of ${checks.length} MISSED\n`,
    );
    return Object.fromEntries(checks.filter(({ pass }) => !pass).flatMap(missesOf));
  } catch (error) {
    if (!(error instanceof UnusableRecording) && !isFileError(error)) throw error;
    process.stderr.write(`${file}: ${error.message}\n`);
    return undefined;
  }
}

function missesOf({ quantity, deviations }: Check): [string, number][] {
  if (deviations === undefined) return [[quantity, Number.POSITIVE_INFINITY]];
  return Object.entries(deviations).map(([condition, size]) => [`${quantity} (${condition})`, size]);
}

function missedOf({ checks }: Validation): number {
  return checks.filter((check) => !check.pass).length;
}

function isFileError(error: unknown): error is Error {
  return error instanceof Error && "code" in error && "syscall" in error;
}

function table(checks: readonly Check[]): string {
  const head = {
    quantity: "quantity",
    tolerance: "tolerance",
    measured: "measured",
    simulated: "simulated",
    off: "deviation",
  };
  const rows = [
    { ...head, verdict: "" },
    ...checks.map((check) => ({ ...check, verdict: check.pass ? "ok" : "MISSED" })),
  ];
  const columns = ["verdict", "quantity", "tolerance", "measured", "simulated", "off"] as const;
  return listLines(rows.map((row) => columns.map((column) => row[column]))).join("\n");
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

if (import.meta.main) {
  process.exitCode = main(process.argv.slice(2));
}
