/**
 * The files of a study of variants while it runs. Each cell is added to two CSV files as it ends, first its figures, then a
 * line that says how many there are: what a kill leaves behind is whole up to the last such line. Finished results are
 * made from these files alone, in plan order, whoever wrote them and in whatever order.
 */
import {
  closeSync,
  existsSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import type { MetricValue } from "../../base/metrics/replication.js";
import { METRIC_COLUMNS, metricCells, type TableCell } from "../results/columns.js";
import { csvRows } from "../results/csv.js";
import type { StudyCell } from "./study-plan.js";

/** Inside the folder of results, until all cells have ended. */
const UNFINISHED = "unfinished";
const HEAD = "study.json";
export const CELLS = "cells.csv";
export const REPLICATIONS = "replications.csv";

/** What a cell's line says. */
export interface CellLine extends StudyCell {
  readonly status: "done" | "failed";
  readonly warmUpSeconds: number;
  /** Events handled. */
  readonly steps: number | null;
  readonly digest: string | null;
  /** Its rows in replications.csv. */
  readonly rows: number;
  /** Its error, or what it had to say. */
  readonly message: string;
}

export interface EndedCell extends Omit<CellLine, "rows"> {
  readonly metrics: readonly MetricValue[];
}

/** A cell's line, and where its figures stand. */
export interface StoredCell {
  readonly line: CellLine;
  readonly file: string;
  /** Bytes. */
  readonly offset: number;
  readonly length: number;
}

const CELL_COLUMNS = [
  "variant",
  "policy",
  "replication",
  "status",
  "warmUpSeconds",
  "steps",
  "digest",
  "rows",
  "message",
] as const;

/** Columns of cells.csv and replications.csv. */
export function cellColumns(axes: readonly string[]): string[] {
  const [variant, ...others] = CELL_COLUMNS;
  return [variant, ...axes, ...others];
}
export function replicationColumns(axes: readonly string[]): string[] {
  return [...axes, "policy", "replication", ...METRIC_COLUMNS];
}

/** What the tables say of a variant and a policy. */
export interface Names {
  readonly axes: readonly string[];
  /** By variant. */
  readonly labels: readonly (readonly string[])[];
  readonly policies: readonly string[];
}

export function cellRow(names: Names, line: CellLine): TableCell[] {
  const { variant, policyIndex, replication, status, warmUpSeconds, steps, digest, rows, message } = line;
  return [
    variant,
    ...(names.labels[variant] ?? []),
    names.policies[policyIndex] ?? "",
    replication,
    status,
    warmUpSeconds,
    steps,
    digest,
    rows,
    message,
  ];
}

/** The figures of a study that goes on, or went on until it was killed. */
export class StudyJournal {
  /** What was there already, in the order in which it ended. */
  readonly stored: readonly StoredCell[];
  readonly #folder: string;
  readonly #names: Names;
  readonly #cells: number;
  readonly #replications: number;
  readonly #at: { cells: number; replications: number };

  /**
   * Goes on with the cells in `folder` where `head` is the study that they are of, and `resume` is true; else begins anew.
   * Errors of the file system are thrown.
   */
  constructor(folder: string, head: string, names: Names, resume: boolean) {
    this.#names = names;
    const inside = join(folder, UNFINISHED);
    if (!resume || unfinishedHead(folder) !== head) {
      rmSync(inside, { recursive: true, force: true });
      mkdirSync(inside, { recursive: true });
      writeFileSync(join(inside, CELLS), csvRows([cellColumns(names.axes)], CELLS));
      writeFileSync(join(inside, REPLICATIONS), csvRows([replicationColumns(names.axes)], REPLICATIONS));
      // Last, so that a folder with a head has everything.
      writeFileSync(join(inside, HEAD), head);
    }
    this.#folder = inside;
    const { cells, ends } = storedCells(inside, names);
    this.stored = cells;
    this.#cells = openSync(join(inside, CELLS), "r+");
    this.#replications = openSync(join(inside, REPLICATIONS), "r+");
    // What follows is half a cell.
    ftruncateSync(this.#cells, ends.cells);
    ftruncateSync(this.#replications, ends.replications);
    this.#at = { ...ends };
  }

  add({ metrics, ...cell }: EndedCell): void {
    const { axes, labels, policies } = this.#names;
    const head = [...(labels[cell.variant] ?? []), policies[cell.policyIndex] ?? "", cell.replication];
    const rows = metrics.map((metric) => [...head, ...metricCells(metric)]);
    const line = { ...cell, rows: rows.length };
    const columns = { axes, labels, policies };
    this.#at.replications += writeAt(
      this.#replications,
      rows.length === 0 ? "" : csvRows(rows, REPLICATIONS),
      this.#at.replications,
    );
    this.#at.cells += writeAt(this.#cells, csvRows([cellRow(columns, line)], CELLS), this.#at.cells);
  }

  /** Everything there is, for the finished tables; nothing can be added any more. */
  close(): readonly StoredCell[] {
    closeSync(this.#cells);
    closeSync(this.#replications);
    return storedCells(this.#folder, this.#names).cells;
  }
}

function writeAt(file: number, text: string, position: number): number {
  const bytes = Buffer.from(text);
  let written = 0;
  while (written < bytes.length)
    written += writeSync(file, bytes, written, bytes.length - written, position + written);
  return written;
}

/** The head of the study whose cells lie unfinished in a folder; undefined: there is none. */
export function unfinishedHead(folder: string): string | undefined {
  const file = join(folder, UNFINISHED, HEAD);
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}

/** Once the finished results are there. */
export function removeUnfinished(folder: string): void {
  // The head first: without it the rest is nothing to go on with.
  rmSync(join(folder, UNFINISHED, HEAD), { force: true });
  rmSync(join(folder, UNFINISHED), { recursive: true, force: true });
}

interface Stored {
  readonly cells: readonly StoredCell[];
  /** Bytes of each file up to which it is whole. */
  readonly ends: { readonly cells: number; readonly replications: number };
}

/** The cells of a folder's two files, finished or not. */
export function storedCells(folder: string, names: Names): Stored {
  const file = join(folder, REPLICATIONS);
  const lines = csvRecords(join(folder, CELLS));
  const figures = csvRecords(file);
  const ends = { cells: lines.next().value?.end ?? 0, replications: figures.next().value?.end ?? 0 };
  const cells: StoredCell[] = [];
  try {
    for (const { cells: written, end } of lines) {
      const line = lineOf(written, names);
      const offset = ends.replications;
      let last = offset;
      for (let count = 0; count < line.rows; count++) {
        const next = figures.next();
        if (next.done === true) return { cells, ends };
        last = next.value.end;
      }
      cells.push({ line, file, offset, length: last - offset });
      ends.replications = last;
      ends.cells = end;
    }
    return { cells, ends };
  } finally {
    figures.return(undefined);
  }
}

function lineOf(written: readonly string[], { axes, policies }: Names): CellLine {
  const at = (column: (typeof CELL_COLUMNS)[number]): string => {
    const place = CELL_COLUMNS.indexOf(column);
    return written[place === 0 ? 0 : place + axes.length] ?? "";
  };
  return {
    variant: Number(at("variant")),
    policyIndex: policies.indexOf(at("policy")),
    replication: Number(at("replication")),
    status: at("status") === "done" ? "done" : "failed",
    warmUpSeconds: Number(at("warmUpSeconds")),
    steps: at("steps") === "" ? null : Number(at("steps")),
    digest: at("digest") === "" ? null : at("digest"),
    rows: Number(at("rows")),
    message: at("message"),
  };
}

/** A cell's rows of replications.csv. */
export function figuresOf({ file, offset, length }: StoredCell): string[][] {
  return [...csvRecords(file, offset, length)].map(({ cells }) => cells);
}

/** The last five cells of such a row. */
export function metricOf(row: readonly string[]): MetricValue {
  const [metric = "", of = "", value = "", unit = "", censored = ""] = row.slice(-METRIC_COLUMNS.length);
  return {
    metric,
    of,
    unit,
    value: Number(value),
    ...(censored === "true" ? { censored: true } : {}),
    ...(value === "" ? { untouched: true } : {}),
  };
}

interface CsvRecord {
  readonly cells: string[];
  /** Bytes from the file's start. */
  readonly end: number;
}

const CHUNK_BYTES = 1 << 18;
const [QUOTE, LINE_FEED] = [0x22, 0x0a];

/** Records of a table that Seatrial wrote (a plain line feed ends each), as they are read; a last one cut short is left out. */
function* csvRecords(
  path: string,
  from = 0,
  length = Number.POSITIVE_INFINITY,
): Generator<CsvRecord, undefined> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.alloc(Math.min(CHUNK_BYTES, length));
    let rest: Buffer = Buffer.alloc(0);
    let start = from;
    for (let at = from; at < from + length; ) {
      const read = readSync(file, chunk, 0, Math.min(chunk.length, from + length - at), at);
      if (read === 0) return undefined;
      const bytes = Buffer.concat([rest, chunk.subarray(0, read)]);
      let isQuoted = false;
      let begin = 0;
      for (let i = 0; i < bytes.length; i++) {
        if (bytes[i] === QUOTE) isQuoted = !isQuoted;
        else if (bytes[i] === LINE_FEED && !isQuoted) {
          const text = bytes.toString("utf8", begin, i);
          begin = i + 1;
          yield { cells: cellsOf(text), end: start + begin };
        }
      }
      start += begin;
      rest = bytes.subarray(begin);
      at += read;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}

function cellsOf(record: string): string[] {
  if (!record.includes('"')) return record.split(",");
  const cells: string[] = [];
  for (let at = 0; at <= record.length; at++) {
    let cell = "";
    while (record[at] === '"') {
      const end = record.indexOf('"', at + 1);
      // Two quotes stand for one.
      cell += `${cell === "" ? "" : '"'}${record.slice(at + 1, end)}`;
      at = end + 1;
    }
    const end = record.indexOf(",", at);
    cells.push(cell + record.slice(at, end < 0 ? record.length : end));
    if (end < 0) break;
    at = end;
  }
  return cells;
}
