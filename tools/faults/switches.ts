/**
 * Node.js loads this module before anything else in each process and thread of a test run. It tells the planted code
 * which faults are on, records which test file each of the others would affect, and ends an endless loop.
 */
import { appendFileSync } from "node:fs";
import { isMainThread, Worker } from "node:worker_threads";

/** The environment variable `PLANTED_FAULTS` holds these settings as JSON. */
export interface Switches {
  readonly on: readonly number[];
  /** The file to which a line `<id> <test file>` is added for each fault that would affect a test file. */
  readonly log?: string;
  /** A process that uses more CPU time for one test creates `file` and is killed. */
  readonly limit?: { readonly cpuSeconds: number; readonly file: string };
}

/** It runs in a thread of its own, because an endless loop blocks every timer of the main thread. */
const WATCHDOG = `
  const { parentPort, workerData: { cpuSeconds, file } } = require("node:worker_threads");
  let start = process.cpuUsage();
  parentPort.on("message", () => (start = process.cpuUsage()));
  setInterval(() => {
    if (process.cpuUsage(start).user < cpuSeconds * 1e6) return;
    require("node:fs").writeFileSync(file, "");
    process.kill(process.pid, "SIGKILL");
  }, 500);
`;

const { on, log, limit }: Switches = JSON.parse(process.env.PLANTED_FAULTS ?? '{ "on": [] }');
const switchedOn = new Set(on);
const recorded = new Set<number>();
const watchdog =
  isMainThread && limit
    ? new Worker(WATCHDOG, { eval: true, env: {}, execArgv: [], workerData: limit })
    : undefined;
watchdog?.unref();

function plantedFault(id: number, changesValue?: () => boolean): boolean {
  if (log !== undefined && !recorded.has(id) && wouldAffect(changesValue)) {
    recorded.add(id);
    appendFileSync(log, `${id} ${process.env.PLANTED_FAULTS_TEST}\n`);
  }
  return switchedOn.has(id);
}

function wouldAffect(changesValue: (() => boolean) | undefined): boolean {
  try {
    return changesValue?.() ?? true;
  } catch {
    return true;
  }
}

/** The processes and threads that the test file starts inherit its name. */
export function beginTestFile(path: string): void {
  process.env.PLANTED_FAULTS_TEST = path;
  recorded.clear();
  restartWatchdog();
}

export function restartWatchdog(): void {
  watchdog?.postMessage("restart");
}

Object.assign(globalThis, { plantedFault });
