/** Writes a result's files: manifest.json and CSV tables, each whole or not at all. */
import { closeSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "csv-stringify/sync";
import { assert } from "../../base/assert.js";
import type { RunFigures } from "../../base/metrics/replication.js";
import { SECOND } from "../../base/units/time.js";
import type { ExperimentResult, ResultFigures, ScenarioOutcome } from "../runner/experiment.js";
import { constantWarnings } from "../statistics/summary.js";
import type { Table, TableCell } from "./columns.js";
import { ISOLATION_FILES, tablesOf, type WritableRun } from "./scenario-tables.js";

/** Rows written at once: enough to be quick, few enough to stay small in memory. */
const BATCH = 500;

const MANIFEST = "manifest.json";

export interface WriteOptions {
  /** Seatrial's version: with scenario and seed it says how to get the same files again. */
  readonly version: string;
  /** Write events.csv (the replications must hold events). */
  readonly events?: boolean;
  /** With what the study can be repeated: the manifest's `inputs`. */
  readonly inputs?: StudyInputs;
}

/** What a stranger needs to repeat a study, and to see that it is the same. Paths are relative to the scenario's folder. */
export interface StudyInputs {
  /** To be given in the scenario's folder. */
  readonly command: string;
  /** Every file read. `sha256` is of its bytes; null for what can be read but once, such as the standard input. */
  readonly files: readonly { readonly file: string; readonly sha256: string | null }[];
  /** What the command's options put in place of the scenario's own, by option. */
  readonly overrides: Readonly<Record<string, unknown>>;
  /** What each policy is, as plain data. */
  readonly policies: readonly object[];
}

/** A file that the system did not let us write, with its words. */
export interface UnwrittenFile {
  readonly file: string;
  readonly reason: string;
}

/** Thrown when all that could be written is written, and something could not. */
export class UnwrittenFilesError extends Error {
  override readonly name = "UnwrittenFilesError";
  /** Names of the written files, the manifest first if it is one of them. */
  readonly written: readonly string[];
  readonly unwritten: readonly UnwrittenFile[];

  constructor(written: readonly string[], unwritten: readonly UnwrittenFile[]) {
    super(unwritten.map(({ file, reason }) => `${file}: ${reason}`).join("; "));
    this.written = written;
    this.unwritten = unwritten;
  }
}

/** A file besides the tables, in pieces of text. */
export interface ExtraFile {
  readonly file: string;
  readonly chunks: Iterable<string | Uint8Array>;
}

/**
 * Writes all files of a result into `directory` (made if missing) and returns their names, the manifest first. Each
 * file is written under another name and renamed when whole; the manifest comes last. Equal results give equal bytes.
 * A file that cannot be written costs none of the others: {@link UnwrittenFilesError} names it at the end.
 */
export function writeResult(
  directory: string,
  result: ExperimentResult<WritableRun>,
  options: WriteOptions,
  extra: readonly ExtraFile[] = [],
): string[] {
  const tables = tablesOf(result, options.events === true);
  // An earlier run's timeline would pass for this one's.
  const written = new Set(tables.map(({ file }) => file));
  const stale = ["events.csv", ...ISOLATION_FILES].filter((file) => !written.has(file));
  return writeTables(directory, tables, (files) => manifestOf(result, options, files), extra, stale);
}

/**
 * Writes tables, each whole or not at all, then the manifest that `manifestFor` makes; returns their names, its own first.
 * `stale`: files of earlier results to remove. Throws {@link UnwrittenFilesError} after the last file.
 */
export function writeTables(
  directory: string,
  tables: readonly Table[],
  manifestFor: (files: readonly string[]) => object,
  extra: readonly ExtraFile[] = [],
  stale: readonly string[] = [],
): string[] {
  const unwritten: UnwrittenFile[] = [];
  const attempt = (file: string, write: () => void): boolean => {
    try {
      write();
      return true;
    } catch (error) {
      if (!isSystemError(error)) throw error;
      unwritten.push({ file, reason: error.message });
      return false;
    }
  };
  if (!attempt(directory, () => mkdirSync(directory, { recursive: true }))) {
    throw new UnwrittenFilesError([], unwritten);
  }
  for (const file of stale) attempt(file, () => rmSync(join(directory, file), { force: true }));
  const all = [...tables.map((table) => ({ file: table.file, chunks: csvChunks(table) })), ...extra];
  const files = all
    .filter(({ file, chunks }) => attempt(file, () => writeWhole(join(directory, file), chunks)))
    .map(({ file }) => file);
  const missing = unwritten.length === 0 ? {} : { notWritten: unwritten.map(({ file }) => file) };
  const manifest = `${JSON.stringify({ ...manifestFor(files), ...missing }, undefined, 2)}\n`;
  const hasManifest = attempt(MANIFEST, () => writeWhole(join(directory, MANIFEST), [manifest]));
  const names = hasManifest ? [MANIFEST, ...files] : files;
  if (unwritten.length > 0) throw new UnwrittenFilesError(names, unwritten);
  return names;
}

/** The disk is full, the file is another user's or open elsewhere: what the system refuses, not a bug of ours. */
export function isSystemError(error: unknown): error is Error {
  return error instanceof Error && "code" in error && typeof error.code === "string" && "syscall" in error;
}

/** A table as CSV (RFC 4180, but with a plain line feed), in pieces. */
export function* csvChunks(table: Table): Iterable<string> {
  yield stringify([table.header]);
  yield* rowChunks(table);
}

/** The same without the header. */
export function* rowChunks({ file, header, rows }: Table): Iterable<string> {
  // Joined, not added up: a sum of texts keeps each of them, for as long as it is kept itself.
  let batch: string[] = [];
  const place = (column: number): string => `${file}, column ${header[column]}`;
  for (const row of rows) {
    const isText = typeof row === "string";
    batch.push(isText ? row : rowText(row, place));
    if (!isText && batch.length < BATCH) continue;
    yield batch.join("");
    batch = [];
  }
  if (batch.length > 0) yield batch.join("");
}

/** Anything that may have to be quoted, and more. */
const SPECIAL = /[^\w .:/+-]/;

/**
 * Most rows are words and numbers, of which there is nothing to quote; the library knows what to do with the others. Numbers have their
 * shortest form that reads back as the same number, with a point, in no locale.
 */
function rowText(row: readonly TableCell[], place: (column: number) => string): string {
  let isPlain = row.length > 1;
  for (let column = 0; column < row.length; column++) {
    const cell = row[column];
    if (typeof cell === "string") isPlain &&= !SPECIAL.test(cell);
    else if (typeof cell === "number" && !Number.isFinite(cell))
      assert(false, `${place(column)}: ${cell} is no figure`);
  }
  return isPlain ? `${row.join()}\n` : stringify([row.map((cell) => String(cell ?? ""))]);
}

/** What the run was and what became of each cell. No clock, no machine: the same run gives the same manifest. */
function manifestOf(
  result: ResultFigures,
  { version, inputs }: WriteOptions,
  files: readonly string[],
): object {
  const { study, outcomes, failed, replications, complete } = result;
  return {
    seatrial: version,
    name: study.name,
    seed: study.seed,
    policies: study.policies,
    replications: study.replications,
    warmUpSeconds: study.warmUpUs / SECOND,
    horizonSeconds: study.horizonUs / SECOND,
    complete,
    files,
    warnings: [
      ...new Set([...replications.flatMap((run) => run.warnings), ...constantWarnings(result.comparison)]),
    ],
    failed: failed.map(({ policyFile: _, ...cell }) => ({ ...cell, error: cell.error.split("\n", 1)[0] })),
    cells: outcomes.map((outcome) => cellEntry(study.policies, outcome)),
    ...(inputs === undefined ? {} : { inputs }),
  };
}

function cellEntry(policies: readonly string[], outcome: ScenarioOutcome<RunFigures>): object {
  const { policyIndex, replication } = outcome.cell;
  const head = { policy: policies[policyIndex], replication, status: outcome.status };
  if (outcome.status !== "done") return head;
  return { ...head, digest: outcome.replication.digest, steps: outcome.replication.steps };
}

function writeWhole(path: string, chunks: Iterable<string | Uint8Array>): void {
  const partial = `${path}.partial`;
  try {
    const file = openSync(partial, "w");
    try {
      for (const chunk of chunks) writeFileSync(file, chunk);
    } finally {
      closeSync(file);
    }
    renameSync(partial, path);
  } catch (error) {
    try {
      rmSync(partial, { force: true });
    } catch {
      // The reason that counts is the first one.
    }
    throw error;
  }
}
