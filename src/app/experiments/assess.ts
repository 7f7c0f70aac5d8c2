/** The answer of `seatrial run` or `seatrial compare` for a program, without result files. */
import { evaluateInMemory, type InMemoryOptions } from "../../experiments/execution/in-memory.ts";
import type { ExperimentEvaluation } from "../../experiments/execution/kind.ts";
import { keepingWorkers } from "../../experiments/runner/idle-workers.ts";
import type { Headline } from "../../report/summary/types.ts";
import { type ExperimentDetails, type OpenExperimentOptions, openExperiment } from "./open.ts";

export interface AssessFilesOptions
  extends Omit<OpenExperimentOptions, "survive" | "drained" | "expectRuns">,
    Partial<Pick<InMemoryOptions, "workers" | "signal" | "onProgress">> {}

export interface AssessedFiles extends Omit<ExperimentEvaluation<ExperimentDetails>, "write"> {
  readonly verdict: Headline;
}

/** As in `seatrial run`, a scenario has its first policy by default. Throws `BadInput`, or the error of a run. */
export async function assessFiles(
  files: string | readonly string[],
  { workers = 0, signal, onProgress, ...options }: AssessFilesOptions = {},
): Promise<AssessedFiles> {
  const experiment = await openExperiment([files].flat(), { defaultPolicies: "first", ...options });
  const runner = { workers, ...(signal && { signal }), ...(onProgress && { onProgress }) };
  const evaluation = await keepingWorkers(() => evaluateInMemory(experiment, runner));
  return { verdict: evaluation.details.answer.verdict, ...evaluation };
}
