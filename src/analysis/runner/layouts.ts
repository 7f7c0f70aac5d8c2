/** Layouts side by side: every failure of each, alone, in so many replications; and what a write takes while all is well. */

import type { Replication } from "../../base/metrics/replication.js";
import type { StudyModel } from "../../cluster/model.js";
import { type SummaryRow, summarise } from "../statistics/summary.js";
import type { CommitLatency } from "./commit-latency.js";
import { type PoolOptions, runJobs, workerFile } from "./pool.js";
import type { LayoutAnswer, LayoutJob } from "./run-layout-cell.js";

export interface LayoutCell {
  readonly failure: string;
  /** Finished ones, by replication. */
  readonly runs: readonly Omit<Replication, "series" | "pods" | "events">[];
  readonly summary: readonly SummaryRow[];
}

export interface LayoutRow {
  readonly study: StudyModel;
  readonly latencies: readonly CommitLatency[];
  /** In the order of the layout's failures. */
  readonly cells: readonly LayoutCell[];
}

export interface LayoutsResult {
  readonly rows: readonly LayoutRow[];
  readonly errors: readonly string[];
  readonly complete: boolean;
}

export interface LayoutsOptions extends Pick<PoolOptions, "workers" | "signal" | "workerHeapMiB"> {
  readonly onProgress?: (finished: number, total: number) => void;
}

/** Plays all cells; those that fail are reported, and don't reject. */
export async function compareLayouts(
  layouts: readonly StudyModel[],
  options: LayoutsOptions,
): Promise<LayoutsResult> {
  const jobs = layouts.flatMap(({ model, replications }, layout): LayoutJob[] => [
    { layout, failure: -1, replication: 0 },
    ...model.failures.flatMap((_, failure) =>
      Array.from({ length: replications }, (__, replication) => ({ layout, failure, replication })),
    ),
  ]);
  const answers = new Array<LayoutAnswer | undefined>(jobs.length);
  const errors: string[] = [];
  let finished = 0;
  await runJobs<readonly StudyModel[], LayoutJob, LayoutAnswer>(
    {
      common: layouts,
      jobs,
      order: [...jobs.keys()],
      task: options.workers === 0 ? "" : workerFile("run-layout-cell.js").href,
      load: () => import("./run-layout-cell.js"),
      onOutcome: (index, outcome) => {
        options.onProgress?.(++finished, jobs.length);
        if (outcome.status === "done") answers[index] = outcome.result;
        else if (outcome.status === "failed")
          errors.push(`${nameOf(layouts, jobs[index])}: ${outcome.error}`);
      },
    },
    options,
  );
  const rows = layouts.map((study, layout): LayoutRow => {
    const own = (failure: number): LayoutAnswer[] =>
      answers.filter(
        (answer, index): answer is LayoutAnswer =>
          answer !== undefined && jobs[index]?.layout === layout && jobs[index]?.failure === failure,
      );
    const latencies = own(-1).flatMap((answer) => (answer.kind === "latency" ? answer.latencies : []));
    const cells = study.model.failures.map(({ name }, failure): LayoutCell => {
      const runs = own(failure).flatMap((answer) => (answer.kind === "run" ? [answer.run] : []));
      const [policy] = study.policies;
      return { failure: name, runs, summary: summarise([policy?.name ?? ""], runs).rows };
    });
    return { study, latencies, cells };
  });
  return { rows, errors, complete: answers.every((answer) => answer !== undefined) };
}

function nameOf(layouts: readonly StudyModel[], job: LayoutJob | undefined): string {
  const model = layouts[job?.layout ?? -1]?.model;
  const failure = model?.failures[job?.failure ?? -1]?.name ?? "without a failure";
  return `${model?.name}, ${failure}, replication ${job?.replication}`;
}
