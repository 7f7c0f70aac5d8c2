/** Writes the tasks of a trace to `tasks.csv` as they are read, and keeps the totals that its scenario needs. */

import { closeSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Machine, TraceTask } from "../../kube/traces/format.ts";
import { JOBS_HEADER, TASKS_HEADER, taskLine } from "../../kube/traces/tasks.ts";
import { openPartial, partialPath } from "../results/write-together.ts";
import { CHUNK_LENGTH } from "./streams.ts";

export const TASKS_FILE = "tasks.csv";

export const DEFAULT_MACHINE: Machine = { cpuMilli: 64_000, memoryMib: 262_144 };

/** Selects the tasks to keep. */
export interface TaskSelection {
  /** Tasks that arrive before this time of the trace are left out. */
  readonly from?: Micros;
  /** Keeps only tasks that arrive within this time after `from`, or else after the first job of a log. */
  readonly span?: Micros;
  /** Keeps only this fraction of the tasks, evenly spaced. */
  readonly fraction?: number;
}

export class TaskTable {
  count = 0;
  pods = 0;
  /** The number of tasks whose pods do not fit on an empty machine. */
  oversizedCount = 0;
  /** The first and the last arrival in the whole trace, in seconds. */
  tracePeriod: readonly [first: number, last: number] | undefined;
  /** The whole second in which the first task of the table arrives. */
  firstSeconds = Number.POSITIVE_INFINITY;
  #lastSeconds = 0;
  /** A job log can start long after time 0, so its period counts from its first job. */
  readonly #isJobLog: boolean;
  readonly #folder: string;
  readonly #file: number;
  readonly #fromSeconds: number;
  readonly #spanSeconds: number;
  readonly #fraction: number;
  #seen = 0;
  /**
   * Buffers the lines that have not been written yet. They are kept as bytes, because as strings they would
   * live long enough to burden the garbage collector.
   */
  readonly #bytes = Buffer.allocUnsafe(CHUNK_LENGTH);
  #length = 0;
  #isKept = false;
  readonly #demand = { cpu: new TraceDemand(), memory: new TraceDemand() };
  readonly #machine: Machine;

  constructor(
    folder: string,
    isJobLog: boolean,
    machine: Machine,
    { from = 0, span = Number.POSITIVE_INFINITY, fraction = 1 }: TaskSelection,
  ) {
    this.#machine = machine;
    this.#folder = folder;
    this.#fromSeconds = from / SECOND;
    this.#spanSeconds = span / SECOND;
    this.#isJobLog = isJobLog;
    this.#fraction = fraction;
    this.#file = openPartial(join(folder, TASKS_FILE));
    this.#write(isJobLog ? JOBS_HEADER : TASKS_HEADER);
  }

  get #partial(): string {
    return partialPath(join(this.#folder, TASKS_FILE));
  }

  /** Call it once for each task of the trace, in order. */
  selects({ atSeconds }: TraceTask): boolean {
    const [first, last] = this.tracePeriod ?? [atSeconds, atSeconds];
    this.tracePeriod = [Math.min(first, atSeconds), Math.max(last, atSeconds)];
    const start = this.#isJobLog && this.#fromSeconds === 0 ? first : this.#fromSeconds;
    if (atSeconds < this.#fromSeconds || atSeconds >= start + this.#spanSeconds) return false;
    const before = Math.floor(this.#seen * this.#fraction);
    this.#seen += 1;
    return Math.floor(this.#seen * this.#fraction) > before;
  }

  add(task: TraceTask): void {
    const atSeconds = task.atSeconds - this.#fromSeconds;
    this.count += 1;
    this.pods += task.pods;
    this.firstSeconds = Math.min(this.firstSeconds, Math.floor(atSeconds));
    this.#lastSeconds = Math.max(this.#lastSeconds, atSeconds);
    const { cpuMilli, memoryMib } = this.#machine;
    if (task.cpuMilli > cpuMilli || task.memoryMib > memoryMib) this.oversizedCount += 1;
    this.#demand.cpu.add((task.cpuMilli * task.pods) / cpuMilli, atSeconds, task.seconds);
    this.#demand.memory.add((task.memoryMib * task.pods) / memoryMib, atSeconds, task.seconds);
    this.#write(taskLine({ ...task, atSeconds }));
  }

  /** The end of the minute in which the last task arrives. */
  get horizonSeconds(): number {
    return (Math.floor(this.#lastSeconds / MINUTE_SECONDS) + 1) * MINUTE_SECONDS;
  }

  /** Returns the number of machines at which the mean demand for CPU or memory reaches `TARGET_UTILISATION`. */
  machinesForLoad(): number {
    const { cpu, memory } = this.#demand;
    const mean = Math.max(cpu.mean(this.horizonSeconds), memory.mean(this.horizonSeconds));
    const activeFraction = this.#isJobLog ? 1 - this.firstSeconds / this.horizonSeconds : 1;
    return Math.max(1, Math.ceil(mean / activeFraction / TARGET_UTILISATION));
  }

  /** Flushes the table and gives it its final name. */
  keep(): void {
    this.#flush();
    renameSync(this.#partial, join(this.#folder, TASKS_FILE));
    this.#isKept = true;
  }

  close(): void {
    closeSync(this.#file);
    if (!this.#isKept) rmSync(this.#partial, { force: true });
  }

  /** Lines are ASCII, so one character is one byte. */
  #write(line: string): void {
    if (this.#length + line.length > CHUNK_LENGTH) this.#flush();
    this.#length += this.#bytes.write(line, this.#length, "latin1");
  }

  #flush(): void {
    writeFileSync(this.#file, this.#bytes.subarray(0, this.#length));
    this.#length = 0;
  }
}

const TARGET_UTILISATION = 0.7;
const MINUTE_SECONDS = 60;

/**
 * Sums the tasks' demand for one resource, in machine-seconds. The end of the period is not known until all
 * tasks are read, so the sums are kept by the minute in which the tasks end.
 */
class TraceDemand {
  readonly #byEndMinute = new Map<number, { machines: number; weightedEnds: number }>();
  #weightedStarts = 0;

  add(machines: number, atSeconds: number, seconds = Number.POSITIVE_INFINITY): void {
    const minute = Math.floor((atSeconds + seconds) / MINUTE_SECONDS);
    const sums = this.#byEndMinute.getOrInsertComputed(minute, () => ({ machines: 0, weightedEnds: 0 }));
    sums.machines += machines;
    if (Number.isFinite(seconds)) sums.weightedEnds += machines * (atSeconds + seconds);
    this.#weightedStarts += machines * atSeconds;
  }

  /** Returns the mean up to a whole minute that is after every arrival. Later demand does not count. */
  mean(untilSeconds: number): number {
    let ends = 0;
    for (const [minute, { machines, weightedEnds }] of this.#byEndMinute)
      ends += minute * MINUTE_SECONDS < untilSeconds ? weightedEnds : machines * untilSeconds;
    return (ends - this.#weightedStarts) / untilSeconds;
  }
}
