/** The two ways in which a challenge can end early. */
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import type { RunOutcome } from "../../experiments/runner/runs.js";

export class ChallengeStopped extends Error {}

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

/** Returns undefined if `work` was interrupted. */
export async function unlessStopped<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await keepingWorkers(work);
  } catch (error) {
    if (error instanceof ChallengeStopped) return undefined;
    throw error;
  }
}
