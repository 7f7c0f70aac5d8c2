/** The results of the experiments that have variants, with their answers. Their reports are made from these. */

import type { LayoutsView } from "../assessment/choice/layouts/layouts-view.ts";
import type { DisplayNames } from "../base/display-names.ts";
import type { VariantVerdict } from "../experiments/execution/kind.ts";
import type { EtcdExperimentResult } from "../experiments/results/etcd-result.ts";
import type { RunRow } from "../experiments/results/study-runs.ts";
import type { StudyHead } from "../experiments/results/study-tables.ts";
import type { Tuning } from "../experiments/results/tuning.ts";
import type { Recovery } from "../experiments/statistics/slower-recovery.ts";
import type { StudySummary } from "../experiments/statistics/study-summary.ts";
import type { CandidateResult } from "./comparison/result-column.ts";
import type { EtcdCause } from "./etcd-causes.ts";
import type { Answer } from "./summary/types.ts";

export interface StudyDetails {
  readonly kind: "Study";
  readonly head: StudyHead;
  readonly answer: Answer;
  readonly summary: StudySummary;
  /** The rows of cells.csv, one for each run. */
  readonly runs: readonly RunRow[];
  readonly verdicts: readonly VariantVerdict[];
  /** The candidates that the verdict says to choose. */
  readonly recommended?: readonly string[];
  /** If anything is required, and this is not a shard: the result of each candidate, by its name. */
  readonly results?: Readonly<Record<string, CandidateResult>>;
  /** If the study tunes the scheduler: the longest RTO of each variant in the study's own runs. */
  readonly worstRtos?: readonly (Recovery & { readonly isLessSafe: boolean })[];
  /** Set if the study tunes the scheduler. */
  readonly tuning?: Tuning;
}

export interface EtcdDetails {
  readonly kind: "EtcdStudy";
  readonly answer: Answer & { readonly causes: readonly EtcdCause[] };
  readonly result: EtcdExperimentResult;
}

export interface LayoutsDetails {
  readonly kind: "Layouts";
  readonly answer: Answer;
  readonly view: LayoutsView;
  /** The command that runs each layout alone, by its name. */
  readonly commands?: Readonly<Record<string, string>>;
  /** What a page shows for the generated names of failures, runbooks and nodes. */
  readonly generatedNames?: DisplayNames;
  /** Set without `--objectives`. A FAIL of the runs then does not fail the command. */
  readonly isAdvisory?: boolean;
}
