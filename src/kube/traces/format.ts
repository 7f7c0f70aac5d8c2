/** The types and error handling that the importers of published traces share. */
import type { Problem } from "../../base/problem.ts";

/** A group of identical pods that arrive together. */
export interface TraceTask {
  /** The arrival time relative to the start of the trace. Tasks that already existed arrive at 0. */
  readonly atSeconds: number;
  /** How long each pod ran. Undefined if it was still running at the end of the trace. */
  readonly seconds: number | undefined;
  readonly pods: number;
  readonly cpuMilli: number;
  readonly memoryMib: number;
  readonly priority: number;
  /** Set if the pods form one Job, and can only run together. */
  readonly job?: LoggedJob;
}

export interface LoggedJob {
  /** The job's number or name in the log. It need not be unique. */
  readonly id: string;
  readonly user: string | undefined;
  readonly requestedSeconds: number | undefined;
}

/** What the header of a job log says about its machine. */
export interface LoggedMachine {
  readonly nodes?: number;
  readonly processors?: number;
}

/**
 * The size of a machine. Some traces give requests as fractions of a machine, and this converts them to
 * absolute amounts.
 */
export interface Machine {
  readonly cpuMilli: number;
  readonly memoryMib: number;
}

export interface TraceContext {
  /** The machine size by which requests are multiplied if the trace gives them as fractions of a machine. */
  readonly machine: Machine;
  readonly emit: (task: TraceTask) => void;
  readonly onMachine?: (machine: LoggedMachine) => void;
  readonly rows: RowProblems;
}

/** Consumes a table line by line. The table may span several files. */
export interface TableReader {
  /** Handles one line of the table. A reader of a CSV format calls `cellsOf` to split the line. */
  line(text: string, cellsOf: (line: string) => readonly string[]): void;
  end(): void;
}

export interface TraceFormat {
  /** The name in `seatrial import NAME`. */
  readonly name: string;
  readonly description: string;
  /** The name of the file that holds the tasks in the published trace. */
  readonly tasks: string;
  /** Set if every task is a job, with one pod for each processor. */
  readonly isJobLog?: true;
  readonly read: (context: TraceContext) => TableReader;
  /** A table of VM types that must be read before the task table. */
  readonly types?: {
    readonly table: string;
    /** Returns a reader for the type table, and a reader for the task table that uses those types. */
    readonly read: (context: TraceContext) => readonly [types: TableReader, tasks: TableReader];
  };
}

/** The maximum number of invalid rows whose details are kept. Further ones are only counted. */
const KEPT_MAX = 20;

/**
 * Collects invalid rows with their file and line. A table reader calls `bad` and continues with the next
 * row.
 */
export class RowProblems {
  /** How many rows each remark applies to. */
  readonly notes = new Map<string, number>();
  #refusal: Problem | undefined;
  #file = "";
  #line = 0;
  #count = 0;
  readonly #kept: Problem[] = [];

  begin(file: string): void {
    this.#file = file;
    this.#line = 0;
  }

  nextLine(): void {
    this.#line += 1;
  }

  get count(): number {
    return this.#count;
  }

  /** The first `KEPT_MAX` problems. */
  get kept(): readonly Problem[] {
    return this.#kept;
  }

  /** The first problem that skipping a row cannot solve. */
  get refusal(): Problem | undefined {
    return this.#refusal;
  }

  refuse(column: string, message: string, value?: unknown): void {
    const got = value === undefined ? {} : { value };
    this.#refusal ??= {
      file: this.#file,
      line: this.#line,
      path: column,
      message,
      ...got,
      severity: "error",
    };
  }

  /** Records a remark about a row that is imported all the same. */
  note(text: string): void {
    this.notes.set(text, (this.notes.get(text) ?? 0) + 1);
  }

  bad(column: string, message: string, value?: unknown): void {
    this.#count += 1;
    if (this.#kept.length >= KEPT_MAX) return;
    const got = value === undefined ? {} : { value };
    this.#kept.push({
      file: this.#file,
      line: this.#line,
      path: column,
      message,
      severity: "error",
      ...got,
    });
  }

  /**
   * Parses a number of at least `min`, or reports the row and returns undefined. An empty cell gives
   * `fallback` if there is one.
   */
  number(text: string | undefined, column: string, min: number, fallback?: number): number | undefined {
    if (text === undefined || text === "") {
      if (fallback !== undefined) return fallback;
      this.bad(column, "expected a number, but the cell is missing");
      return undefined;
    }
    const value = Number(text);
    if (Number.isFinite(value) && value >= min) return value;
    this.bad(column, `expected a number of at least ${min}`, text);
    return undefined;
  }
}
