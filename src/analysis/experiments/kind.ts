/**
 * What a kind of experiment must provide. A kind lists its variants for the runner and turns the runs into tables.
 * Workers, progress, cancellation, resuming, shards and merging are in execute.ts and merge.ts, and are the same for all kinds.
 */
import type { ExperimentInputs } from "../results/csv.js";
import type { Verdict } from "../runner/objectives.js";
import type { RunPlan } from "../runner/runner.js";
import type { EndedRun, FailedRun, RunOutcome } from "../runner/runs.js";
import type { SimulationKind } from "../runner/task.js";

/** Identifies an experiment. Runs can be resumed or merged only if the heads are equal. It is stored as JSON. */
export interface ExperimentHead {
  /** The version of Seatrial. */
  readonly seatrial: string;
  readonly kind: "Scenario" | "Study" | "EtcdStudy" | "Layouts";
  readonly name: string;
  /** For example "2/8". Absent for the whole experiment. */
  readonly shard?: string;
  readonly inputs: Omit<ExperimentInputs, "policies">;
}

/** An experiment that has been read and validated, and is ready to run. */
export interface Experiment<Details = unknown, Setup = unknown, Result = unknown> {
  readonly kind: ExperimentKind<Details, Setup, Result>;
  readonly head: ExperimentHead;
  /** What the kind needs besides the runs to write the results. It is plain data, because each shard stores it for `merge`. */
  readonly setup: Setup;
  readonly plan: RunPlan<SimulationKind, Result>;
  readonly source: ExperimentSource;
  /** Warnings about the input files, formatted for the user. */
  readonly warnings: readonly string[];
  /**
   * Set if `--replication` selected a single replication. Such an experiment does not touch an existing
   * journal.
   */
  readonly isSingleReplication?: boolean;
  /** The sub-folder to use if the default results folder holds complete results of several replications. */
  readonly sideFolder?: string;
}

/** What another machine needs to run the experiment. */
export interface ExperimentSource {
  readonly command: "run" | "compare" | "etcd";
  /** The files that the command takes as arguments. */
  readonly entryFiles: readonly string[];
  /** Every file that was read. */
  readonly files: readonly string[];
}

/** `Result` is what is kept of each run, and `Details` is what the caller gets for display. */
export interface ExperimentKind<Details = unknown, Setup = unknown, Result = unknown> {
  /** Summarises the runs, which are in table order. */
  evaluate(setup: Setup, outcomes: readonly RunOutcome<Result>[], head: ExperimentHead): Evaluation<Details>;
  describeFailure(setup: Setup, run: FailedRun, head: ExperimentHead): RunError;
  /**
   * Present if the kind's tables hold everything about every run. The tables of a shard are then merged directly, and
   * results stay on disk while the experiment runs, because there can be millions. Partial tables are never written.
   */
  readonly tables?: {
    read(folder: string, head: ExperimentHead): { readonly setup: Setup; readonly runs: EndedRun<Result>[] };
  };
}

export interface Evaluation<Details> {
  readonly details: Details;
  readonly verdicts: readonly VariantVerdict[];
  /** Warnings from the runs. */
  readonly warnings: readonly string[];
  /** Writes the result files and returns their names. Throws `UnwrittenFilesError` after the last file. */
  write(folder: string): readonly string[];
}

export interface VariantVerdict extends Verdict {
  /** The variant's name. Absent for a single scenario. */
  readonly variant?: string;
}

/** A failed run, described for the user. */
export interface RunError {
  readonly variant?: string;
  readonly policy?: string;
  readonly replication: number;
  readonly error: string;
  /** The command that repeats the run. */
  readonly repeat?: string;
  /** The user's policy file, if the error was thrown in it. */
  readonly policyFile?: string;
}
