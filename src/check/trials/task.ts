/** The task module with which the worker pool runs one part of a job's trials. */
import { type JobContext, PLAIN_CONTEXT } from "../../experiments/runner/worker-messages.ts";
import type { TrialJob, TrialResults } from "./types.ts";

/** `kind` tells it from the simulations of an experiment, with which it shares the workers of the web page. */
export type TrialsTask = TrialJob & { readonly kind: "trials" };

export async function runJob(
  job: TrialsTask,
  part: number,
  context: JobContext = PLAIN_CONTEXT,
): Promise<TrialResults> {
  const { runTrials } = await import("./run-trials.ts");
  return context.blocking(() => runTrials(job, part));
}
