/** What the importers of published traces have in common: tasks out, rows in, and the mistakes of rows. */
import type { Problem } from "../read/problems.js";

/** Pods that arrived together, all alike. */
export interface TraceTask {
  /** From the trace's start; what was there before arrives at 0. */
  readonly atSeconds: number;
  /** How long each ran; undefined: beyond the trace's end. */
  readonly seconds: number | undefined;
  readonly pods: number;
  readonly cpuMilli: number;
  readonly memoryMib: number;
  readonly priority: number;
}

/** The size of a machine that a trace gives shares of. */
export interface Machine {
  readonly cpuMilli: number;
  readonly memoryMib: number;
}

export interface TraceContext {
  /** What a share of 1 is, where the trace has nothing but shares. */
  readonly machine: Machine;
  readonly emit: (task: TraceTask) => void;
  readonly rows: RowProblems;
}

/** Takes a table line by line, in the order of its files. */
export interface TableReader {
  /** `cellsOf` splits the line as CSV. Readers of other line formats do not call it. */
  line(text: string, cellsOf: (line: string) => readonly string[]): void;
  end(): void;
}

export interface TraceFormat {
  /** On the command line: `seatrial import NAME`. */
  readonly name: string;
  readonly description: string;
  /** What the tasks' table is called where it is published. */
  readonly tasks: string;
  readonly read: (context: TraceContext) => TableReader;
  /** A second table that has to be read first. */
  readonly types?: {
    readonly table: string;
    /** Returns the reader of the table, and the tasks' reader that knows it then. */
    readonly read: (context: TraceContext) => readonly [types: TableReader, tasks: TableReader];
  };
}

/** More are counted, not kept. */
const KEPT_MAX = 20;

/** Bad rows by file and line; the reader of a table calls `bad` and goes on with the next row. */
export class RowProblems {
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

  /** The first of them. */
  get kept(): readonly Problem[] {
    return this.#kept;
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

  /** A number of at least `least`; undefined with the row named as bad. An empty cell is `fallback`, if there is one. */
  number(text: string | undefined, column: string, least: number, fallback?: number): number | undefined {
    if (text === undefined || text === "") {
      if (fallback !== undefined) return fallback;
      this.bad(column, "expected a number, but the cell is missing");
      return undefined;
    }
    const value = Number(text);
    if (Number.isFinite(value) && value >= least) return value;
    this.bad(column, `expected a number of at least ${least}`, text);
    return undefined;
  }
}
