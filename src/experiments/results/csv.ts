/** Writes manifest.json and CSV tables. Each file is written atomically. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "csv-stringify/sync";
import { assert } from "../../base/assert.ts";
import { asTextCell } from "../../base/csv-text.ts";
import type { DisplayNames } from "../../base/display-names.ts";
import type { Ranking } from "../../base/metrics/ranking.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { SECOND } from "../../base/units/time.ts";
import { BadInput } from "../input/bad-input.ts";
import type { CompactResult, ExperimentResult, ScenarioOutcome } from "../runner/experiment.ts";
import { parseErrorText } from "../runner/worker-messages.ts";
import { constantWarnings } from "../statistics/summary.ts";
import type { Table, TableCell } from "./columns.ts";
import { createFolder } from "./create-folder.ts";
import { withDisplayColumn } from "./display-column.ts";
import { ISOLATION_FILES } from "./isolation-tables.ts";
import { JOBS_FILE } from "./job-table.ts";
import { type ResultFile, type ResultsFolder, withResultsFolder } from "./results-folder.ts";
import type { WritableRun } from "./run-table.ts";
import { EVENTS_FILE, QUEUES_FILE, tablesOf } from "./scenario-tables.ts";
import { isSystemError } from "./system-errors.ts";

/** The number of rows per write, which balances speed against memory. */
const BATCH = 500;

export const MANIFEST_FILE = "manifest.json";

export interface RunFilesOptions {
  /** The version of Seatrial, which is needed to reproduce the files. */
  readonly version: string;
  readonly displayNames?: DisplayNames | undefined;
  /** Write events.csv (the replications must hold events). */
  readonly events?: boolean;
  /** How to repeat the experiment. It becomes `inputs` in the manifest. */
  readonly inputs?: ExperimentInputs;
  /** The metrics of the table of policies, if it covers all runs. comparison.csv repeats their tests. */
  readonly ranked?: readonly Ranking[];
  /** Tables from the analysis of the runs, by file name. An earlier result's file is removed if it has no table. */
  readonly analyses?: Readonly<Record<string, readonly Table[]>>;
}

/**
 * What is needed to repeat an experiment and to verify its inputs. Paths are relative to the scenario's
 * folder.
 */
export interface ExperimentInputs {
  /** The command to run in the scenario's folder. */
  readonly command: string;
  /** Every file that was read. `sha256` is null if the file cannot be read a second time, like a pipe. */
  readonly files: readonly { readonly file: string; readonly sha256: string | null }[];
  /** The options that replaced settings of the scenario, by the name of the flag. */
  readonly overrides: Readonly<Record<string, unknown>>;
  /** The definition of each policy. */
  readonly policies: readonly object[];
}

/** A file that could not be written, with the operating system's error message. */
export interface UnwrittenFile {
  readonly file: string;
  readonly reason: string;
  /** Set if the folder is in use, or a file is not Seatrial's to replace. `reason` then names the path. */
  readonly isRefused?: boolean;
}

/**
 * Reports the result files that could not be written. It is thrown only after the remaining files have been
 * tried.
 */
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

/** A folder that the command holds, or the path of one that is held only while the files are written. */
export type Destination = ResultsFolder | string;

/**
 * Writes all files of a result into a folder, which is created if needed, and returns their names, the
 * manifest first. Each file is written under a temporary name and then renamed, and the manifest is written
 * last. Equal results give equal bytes. If a file cannot be written, the others still are, and {@link
 * UnwrittenFilesError} is thrown at the end.
 */
export function writeRunFiles(
  destination: Destination,
  result: ExperimentResult<WritableRun>,
  options: RunFilesOptions,
  extra: readonly ResultFile[] = [],
): string[] {
  const { events = false, analyses = {}, ranked } = options;
  const tables = [...tablesOf(result, events, ranked), ...Object.values(analyses).flat()].map((table) =>
    withDisplayColumn(table, options.displayNames),
  );
  const optional = [EVENTS_FILE, ...Object.keys(analyses), JOBS_FILE, QUEUES_FILE, ...ISOLATION_FILES];
  return writeTables(destination, tables, (files) => manifestOf(result, options, files), extra, optional);
}

/**
 * Writes the tables and then manifest.json, and returns the file names with the manifest first. `optional` lists
 * the files that only some results have. Those of an earlier result are removed, because they would look like part
 * of this one. If some files cannot be written, the rest are still tried, and {@link UnwrittenFilesError} is thrown at
 * the end.
 */
export function writeTables(
  destination: Destination,
  tables: readonly Table[],
  manifestFor: (files: readonly string[]) => object,
  extra: readonly ResultFile[] = [],
  optional: readonly string[] = [],
): string[] {
  const all = [...tables.map((table) => ({ file: table.file, chunks: csvChunks(table) })), ...extra];
  const names = all.map(({ file }) => file);
  const unwritten: UnwrittenFile[] = [];
  const attempt = (file: string, write: () => void): boolean => {
    try {
      write();
      return true;
    } catch (error) {
      if (!isSystemError(error) && !(error instanceof BadInput)) throw error;
      unwritten.push({ file, reason: error.message, ...(error instanceof BadInput && { isRefused: true }) });
      return false;
    }
  };
  const written: string[] = [];
  const writeInto = (folder: ResultsFolder): void => {
    for (const file of optional) if (!names.includes(file)) attempt(file, () => folder.removeEarlier(file));
    for (const one of all) if (attempt(one.file, () => folder.write([one]))) written.push(one.file);
    const missing = unwritten.length === 0 ? {} : { notWritten: unwritten.map(({ file }) => file) };
    const chunks = [`${JSON.stringify({ ...manifestFor(written), ...missing }, undefined, 2)}\n`];
    if (attempt(MANIFEST_FILE, () => folder.write([{ file: MANIFEST_FILE, chunks }])))
      written.unshift(MANIFEST_FILE);
  };
  if (typeof destination !== "string") writeInto(destination);
  else
    attempt(destination, () => {
      createFolder(destination);
      withResultsFolder(destination, { files: [MANIFEST_FILE, ...names] }, writeInto);
    });
  if (unwritten.length > 0) throw new UnwrittenFilesError(written, unwritten);
  return written;
}

export interface Written {
  readonly files: readonly string[];
  /** A line for each file that could not be written. */
  readonly writeErrors: readonly string[];
}

/** Calls `write`, which returns the names of its files, and turns write errors into lines for the user. */
export function writeCollectingErrors(folder: string, write: () => readonly string[]): Written {
  try {
    return { files: write(), writeErrors: [] };
  } catch (error) {
    if (error instanceof BadInput) return { files: [], writeErrors: error.lines };
    if (!(error instanceof UnwrittenFilesError)) throw error;
    const writeErrors = error.unwritten.map(({ file, reason, isRefused }) => {
      if (isRefused) return reason;
      const path = file === folder ? folder : join(folder, file);
      const older = file !== folder && existsSync(path) ? "; the existing file is from earlier results" : "";
      return `${path} could not be written: ${reason}${older}`;
    });
    return { files: error.written, writeErrors };
  }
}

/** Formats a table as CSV in chunks. It follows RFC 4180, except that lines end in a line feed alone. */
export function* csvChunks(table: Table): Iterable<string> {
  yield stringify([table.header.map(asTextCell)]);
  yield* rowChunks(table);
}

/** Like {@link csvChunks}, without the header. */
export function* rowChunks({ file, header, rows }: Table): Iterable<string> {
  // The rows are joined instead of concatenated, because V8 keeps every part of a concatenated string alive.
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

/**
 * Matches a field that may need CSV quoting or could be a formula. The check is conservative: it also matches some characters that
 * need no quotes.
 */
const SPECIAL = /^[ +-]|[^\w .:/+-]/;

/**
 * Formats one row as a line of CSV. A row of plain words and numbers is simply joined with commas, which is
 * faster; the CSV library formats all other rows. A number is written in the shortest form that parses back
 * to the same value, independent of the locale.
 */
function rowText(row: readonly TableCell[], place: (column: number) => string): string {
  let isPlain = row.length > 1;
  for (let column = 0; column < row.length; column++) {
    const cell = row[column];
    if (typeof cell === "string") isPlain &&= !SPECIAL.test(cell);
    else if (typeof cell === "number" && !Number.isFinite(cell))
      assert(false, `${place(column)}: ${cell} is not a finite number`);
  }
  if (isPlain) return `${row.join()}\n`;
  return stringify([row.map((cell) => (typeof cell === "string" ? asTextCell(cell) : String(cell ?? "")))]);
}

/**
 * Returns the content of manifest.json, which describes the experiment and the outcome of each run. It
 * contains no timestamp or host name, so repeating the experiment gives the same file.
 */
function manifestOf(
  result: CompactResult,
  { version, inputs, displayNames }: RunFilesOptions,
  files: readonly string[],
): object {
  const { header, outcomes, failed, replications, complete } = result;
  return {
    seatrial: version,
    name: header.name,
    displayNames,
    seed: header.seed,
    kubernetesVersion: header.kubernetesVersion,
    policies: header.policies,
    replications: header.replications,
    warmUpSeconds: header.warmUpUs / SECOND,
    horizonSeconds: header.horizonUs / SECOND,
    complete,
    files,
    warnings: [
      ...new Set([
        ...replications.flatMap((run) => run.warnings),
        ...constantWarnings(result.comparison, result.summary, replications),
      ]),
    ],
    failed: failed.map(({ policyFile: _, ...run }) => ({ ...run, error: parseErrorText(run.error).summary })),
    cells: outcomes.map((outcome) => runEntry(header.policies, outcome)),
    ...(inputs === undefined ? {} : { inputs }),
  };
}

function runEntry(policies: readonly string[], outcome: ScenarioOutcome<CompactRun>): object {
  const { policyIndex, replication } = outcome.cell;
  const head = { policy: policies[policyIndex], replication, status: outcome.status };
  if (outcome.status !== "done") return head;
  const { digest, steps, etcdSteps } = outcome.replication;
  return { ...head, digest, steps, etcdSteps };
}
