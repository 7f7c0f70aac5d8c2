/** One cell of a comparison of layouts: a layout with one of its failures, or without any. Loaded by path in worker threads. */
import { present } from "../../base/assert.js";
import type { Replication } from "../../base/metrics/replication.js";
import type { StudyModel } from "../../cluster/model.js";
import { type CommitLatency, commitLatencies } from "./commit-latency.js";
import { runCell as simulateCell } from "./run-cell.js";

export interface LayoutJob {
  readonly layout: number;
  /** By its place in the layout's model; -1: all is well, and what writes take is measured. */
  readonly failure: number;
  readonly replication: number;
}

export type LayoutAnswer =
  | { readonly kind: "run"; readonly run: Omit<Replication, "series" | "pods" | "events"> }
  | { readonly kind: "latency"; readonly latencies: readonly CommitLatency[] };

export async function runCell(
  layouts: readonly StudyModel[],
  { layout, failure, replication }: LayoutJob,
): Promise<LayoutAnswer> {
  const study = present(layouts[layout], `layout ${layout} is compared`);
  if (failure < 0) return { kind: "latency", latencies: commitLatencies(study.model) };
  const alone = present(study.model.failures[failure], `layout ${layout} has failure ${failure}`);
  const model = { ...study.model, failures: [alone] };
  const {
    series: _,
    pods: __,
    events: ___,
    ...run
  } = await simulateCell({ ...study, model }, { policyIndex: 0, replication });
  return { kind: "run", run };
}
