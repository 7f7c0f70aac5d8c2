/** Writes the results of a scenario: the tables of its runs, and those of its outages and remedies. */
import type { Improvements } from "../../analysis/improvements/types.js";
import type { RecoveryTable } from "../../analysis/outages/types.js";
import { type Destination, type RunFilesOptions, writeRunFiles } from "../../analysis/results/csv.js";
import { IMPROVEMENTS_FILE, improvementsCsv } from "../../analysis/results/improvements-csv.js";
import { RECOVERY_FILE, recoveryCsv } from "../../analysis/results/recovery-csv.js";
import type { ResultFile } from "../../analysis/results/results-folder.js";
import type { WritableRun } from "../../analysis/results/run-table.js";
import type { ExperimentResult } from "../../analysis/runner/experiment.js";

export interface WriteOptions extends Omit<RunFilesOptions, "analyses"> {
  readonly improvements?: Improvements | undefined;
  /** The content of recovery.csv. */
  readonly recovery?: readonly RecoveryTable[] | undefined;
}

/** Returns the names of the files, the manifest first. See {@link writeRunFiles}. */
export function writeResult(
  destination: Destination,
  result: ExperimentResult<WritableRun>,
  { recovery = [], improvements, ...options }: WriteOptions,
  extra: readonly ResultFile[] = [],
): string[] {
  const analyses = {
    [RECOVERY_FILE]: recoveryCsv(recovery),
    [IMPROVEMENTS_FILE]: improvementsCsv(improvements),
  };
  return writeRunFiles(destination, result, { ...options, analyses }, extra);
}
