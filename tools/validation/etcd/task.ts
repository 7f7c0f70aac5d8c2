/** A job for a worker thread: one simulation run of one recorded experiment. */
import type { CaseKind } from "./case.ts";
import { simulateRun } from "./files.ts";
import type { Columns } from "./statistic.ts";

export interface RunJob {
  /** The index of the experiment in the list that all workers share. */
  readonly file: number;
  readonly run: number;
}

export interface CasePlan {
  readonly kind: CaseKind;
  readonly plan: unknown;
}

/**
 * Simulates one run. The result depends only on the experiment's plan and the run number, not on the file
 * name or the worker.
 */
export async function runJob(cases: readonly CasePlan[], { file, run }: RunJob): Promise<Columns> {
  const chosen = cases[file];
  if (chosen === undefined) throw new RangeError(`there is no case ${file}`);
  return simulateRun(chosen.kind, chosen.plan, `validate-etcd/${run}`);
}
