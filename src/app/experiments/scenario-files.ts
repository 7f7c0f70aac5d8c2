/** Writes the results of a scenario: the tables of its runs, and those of its outages and remedies. */

import type { CsvMetrics } from "../../assessment/choice/policies/csv-metrics.ts";
import type { PolicyTable } from "../../assessment/choice/policies/policy-table.ts";
import { MARGINS_FILE, marginsCsv } from "../../assessment/margins/margins-csv.ts";
import type { Margins } from "../../assessment/margins/types.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import type { ObjectLines } from "../../base/metrics/settings.ts";
import { type Destination, type RunFilesOptions, writeRunFiles } from "../../experiments/results/csv.ts";
import {
  DIFFERENCES_FILE,
  detailedDifferences,
  differencesCsv,
  rankedDifferences,
} from "../../experiments/results/differences.ts";
import type { ResultFile } from "../../experiments/results/results-folder.ts";
import type { WritableRun } from "../../experiments/results/run-table.ts";
import type { ExperimentResult } from "../../experiments/runner/experiment.ts";
import { RECOVERY_FILE, recoveryCsv } from "../../outages/recovery-csv.ts";
import type { RecoveryTable } from "../../outages/types.ts";
import { IMPROVEMENTS_FILE, improvementsCsv } from "../../remedies/improvements/improvements-csv.ts";
import type { Improvements } from "../../remedies/improvements/types.ts";
import { DIAGNOSES_FILE, diagnosesCsv } from "../../report/diagnoses-csv.ts";
import { LOSSES_FILE, lossesCsv } from "../../report/losses-csv.ts";
import { NEEDS_FILE, needsCsv } from "../../report/needs-csv.ts";
import { POLICIES_FILE, policiesCsv } from "../../report/policies-csv.ts";
import { explainStates } from "../../report/states.ts";

export interface WriteOptions extends Omit<RunFilesOptions, "analyses" | "ranked"> {
  readonly improvements?: Improvements | undefined;
  readonly margins?: Margins | undefined;
  /** Set if policies were compared. */
  readonly compared?: Pick<ScenarioResults, "comparison" | "tried" | "needs"> | undefined;
  readonly policyTable?: PolicyTable | undefined;
  /** The metrics of policies.csv. Without it, the file has those of `policyTable`. */
  readonly csvMetrics?: CsvMetrics | undefined;
  /** The table of the scenario's own runs, if `policyTable` is that of the planned clusters. */
  readonly ownTable?: PolicyTable | undefined;
  /** The content of recovery.csv. */
  readonly recovery?: readonly RecoveryTable[] | undefined;
  /** Gives diagnoses.csv the lines of the settings. */
  readonly settingLines?: ObjectLines | undefined;
}

/** Returns the names of the files, the manifest first. See {@link writeRunFiles}. */
export function writeResult(
  destination: Destination,
  result: ExperimentResult<WritableRun>,
  {
    recovery = [],
    improvements,
    margins,
    compared,
    policyTable,
    csvMetrics,
    ownTable = policyTable,
    settingLines,
    ...options
  }: WriteOptions,
  extra: readonly ResultFile[] = [],
): string[] {
  const diagnosed = result.replications.map((run) => ({
    run: [run.policy, run.replication],
    states: explainStates(run, run.endUs ?? result.header.horizonUs, settingLines).values(),
  }));
  const metrics = ownTable?.metrics ?? [];
  const analyses = {
    [POLICIES_FILE]: policyTable ? policiesCsv(policyTable, result.header.seed, csvMetrics) : [],
    [DIAGNOSES_FILE]: [diagnosesCsv(["policy", "replication"], diagnosed)],
    [RECOVERY_FILE]: recoveryCsv(recovery, result.replications),
    [IMPROVEMENTS_FILE]: improvementsCsv(improvements),
    [DIFFERENCES_FILE]: compared
      ? [differencesCsv(rankedDifferences(metrics), detailedDifferences(compared.comparison))]
      : [],
    [LOSSES_FILE]: lossesCsv(compared?.tried),
    [NEEDS_FILE]: needsCsv(compared?.needs),
    [MARGINS_FILE]: marginsCsv(margins),
  };
  const ranked = ownTable?.failure === undefined ? metrics : [];
  return writeRunFiles(destination, result, { ...options, analyses, ranked }, extra);
}
