/** A study from its plan to its summary. */

import type { Replication, RunFigures } from "../../base/metrics/replication.js";
import type { StudyModel } from "../../cluster/model.js";
import { type ComparisonRow, type SummaryRow, summarise } from "../statistics/summary.js";
import { type Cell, planCells } from "./plan.js";
import { type CellOutcome, type PoolOptions, runCells } from "./pool.js";

/** How far a study is; told after every cell. */
export interface Progress {
  /** Cells done or failed. */
  readonly finished: number;
  readonly total: number;
  readonly outcome: CellOutcome;
}

export interface ExperimentOptions extends Omit<PoolOptions, "onOutcome"> {
  readonly onProgress?: (progress: Progress) => void;
  /** The command that repeats one cell, for the report of one that failed. */
  readonly repeatCommand?: (cell: NamedCell) => string;
}

/** A cell by the names that a person knows it by. */
export interface NamedCell {
  readonly policy: string;
  readonly replication: number;
  readonly seed: string;
}

/** A cell that ended in an error: a bug in Seatrial, or in a policy brought along. */
export interface FailedCell extends NamedCell {
  readonly error: string;
  /** How to see it again. */
  readonly repeat: string;
  /** The user's own policy file, where the error was thrown in it. */
  readonly policyFile?: string;
}

/** What a study is about, for the head of its results. */
export interface StudyHeader {
  readonly name: string;
  readonly seed: string;
  /** In the study's order; the first is what the others are compared to. */
  readonly policies: readonly string[];
  /** Planned, for each policy. */
  readonly replications: number;
  readonly warmUpUs: number;
  readonly horizonUs: number;
}

/** `Run`: what was kept of each run. */
export interface ExperimentResult<Run = Replication> {
  readonly study: StudyHeader;
  /** Every cell, in plan order. */
  readonly outcomes: readonly CellOutcome<Run>[];
  /** What was finished, in plan order. */
  readonly replications: readonly Run[];
  readonly failed: readonly FailedCell[];
  /** Whether every cell was finished. */
  readonly complete: boolean;
  readonly summary: readonly SummaryRow[];
  readonly comparison: readonly ComparisonRow[];
}

/** All that sentences and pictures are made from. */
export type ResultFigures = ExperimentResult<RunFigures>;

/** Runs every policy on every replication. Cells that fail are reported in the result; they don't reject. */
export async function runExperiment(
  study: StudyModel,
  options: ExperimentOptions,
): Promise<ExperimentResult> {
  const cells = planCells(study.policies.length, study.replications);
  const { onProgress, repeatCommand, ...pool } = options;
  let finished = 0;
  const outcomes = await runCells(study, cells, {
    ...pool,
    onOutcome: (outcome) => {
      finished++;
      onProgress?.({ finished, total: cells.length, outcome });
    },
  });
  return resultOf(study, outcomes, repeatCommand);
}

/** The result of outcomes in plan order. */
export function resultOf<Run extends RunFigures>(
  study: StudyModel,
  outcomes: readonly CellOutcome<Run>[],
  repeatCommand: (cell: NamedCell) => string = describeCell,
): ExperimentResult<Run> {
  const policies = study.policies.map((policy) => policy.name);
  const replications = outcomes.flatMap((outcome) =>
    outcome.status === "done" ? [outcome.replication] : [],
  );
  const failed = outcomes.flatMap((outcome): FailedCell[] => {
    if (outcome.status !== "failed") return [];
    const named = nameCell(study, outcome.cell);
    const file = study.policies[outcome.cell.policyIndex]?.file;
    const own = file !== undefined && isThrownIn(file, outcome.error) ? { policyFile: file } : {};
    return [{ ...named, error: outcome.error, repeat: repeatCommand(named), ...own }];
  });
  const { rows, comparison } = summarise(policies, replications);
  const { name, seed, warmUpUs, horizonUs } = study.model;
  return {
    study: { name, seed, policies, replications: study.replications, warmUpUs, horizonUs },
    outcomes,
    replications,
    failed,
    complete: replications.length === outcomes.length,
    summary: rows,
    comparison,
  };
}

/** Whether the first place that the error's stack names is in the file. */
function isThrownIn(file: string, stack: string): boolean {
  const place = stack.split("\n").find((line) => /^\s+at /.test(line)) ?? "";
  return place.includes(file.slice(Math.max(file.lastIndexOf("/"), file.lastIndexOf("\\")) + 1));
}

/** The cell's names. */
export function nameCell(study: StudyModel, cell: Cell): NamedCell {
  const policy = study.policies[cell.policyIndex]?.name ?? `policy ${cell.policyIndex}`;
  return { policy, replication: cell.replication, seed: study.model.seed };
}

function describeCell({ policy, replication, seed }: NamedCell): string {
  return `policy "${policy}", replication ${replication}, seed "${seed}"`;
}
