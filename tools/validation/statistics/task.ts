/** Runs a batch of trials in a worker thread. */
import { runTrials, type TrialBatch, type TrialCounts } from "./trials.ts";

export async function runJob(_: null, batch: TrialBatch): Promise<TrialCounts> {
  return runTrials(batch);
}
