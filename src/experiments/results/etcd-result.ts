/** The result of an EtcdStudy, from which its tables and its report are made. */
import type { EtcdStudyModel } from "../../etcd/standalone/model.ts";
import type { EtcdReplication } from "../../etcd/standalone/results.ts";
import type { JobOutcome } from "../runner/pool.ts";
import type { ComparisonRow, SummaryRow } from "../statistics/summary.ts";

/** One run: the index of its variant (`cell`) and its replication. */
export interface EtcdJob {
  readonly cell: number;
  readonly replication: number;
}

/** A run that ended in an error, which is a bug in Seatrial. */
export interface FailedEtcdRun extends EtcdJob {
  readonly error: string;
}

export interface EtcdExperimentResult {
  readonly study: EtcdStudyModel;
  /** Every run, by variant and then by replication. */
  readonly jobs: readonly EtcdJob[];
  readonly outcomes: readonly JobOutcome<EtcdReplication>[];
  /** The runs that completed, in the same order. */
  readonly runs: readonly EtcdReplication[];
  readonly failed: readonly FailedEtcdRun[];
  readonly complete: boolean;
  /**
   * The summary statistics of each variant. An etcd study has no policies, so the `policy` field of a row
   * holds the variant's name.
   */
  readonly summary: readonly SummaryRow[];
  /** The comparison of each further variant with the first one, which is the baseline. */
  readonly comparison: readonly ComparisonRow[];
}
