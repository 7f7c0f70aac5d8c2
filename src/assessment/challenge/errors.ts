/**
 * The two ways in which a challenge can end early. Both are thrown, so that the many steps of a search need not check for them.
 * An entry point turns an interrupt into `undefined` with {@link unlessStopped}.
 */

import { keepingWorkers } from "../../experiments/runner/idle-workers.ts";
import type { RunOutcome } from "../../experiments/runner/runs.ts";

/** The command was interrupted. */
export class ChallengeStopped extends Error {}

/** A run or a sampling job has ended in an error. */
export class FailedTrial extends Error {
  /** The error of the run, with its stack. */
  readonly text: string;

  constructor(text: string) {
    super(`a run of the challenge failed: ${text}`);
    this.text = text;
  }
}

export function resultOfTrial<Result>(outcome: RunOutcome<Result>): Result {
  if (outcome.status === "done") return outcome.read();
  throw outcome.status === "failed" ? new FailedTrial(outcome.error) : new ChallengeStopped();
}

/** Returns undefined if `work` was interrupted. The worker threads stay alive between its many small sets of jobs. */
export async function unlessStopped<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await keepingWorkers(work);
  } catch (error) {
    if (error instanceof ChallengeStopped) return undefined;
    throw error;
  }
}
