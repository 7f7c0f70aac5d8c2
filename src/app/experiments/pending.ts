/** Tracks what follows the main runs of an experiment, for the result so far and for the message after Ctrl-C. */
import type { FollowUpOptions, ResultSoFar } from "../../experiments/execution/kind.ts";

export const PENDING = {
  placements: "other placements",
  losses: "other losses",
  needs: "the nodes that each policy needs",
  winner: "the winner on new seeds",
  costs: "yearly downtime",
  fixes: "fixes",
  margins: "margins",
} as const;

export class PendingParts {
  readonly #left: Set<string>;
  readonly #runner: FollowUpOptions;
  #hasAnnounced = false;

  constructor(parts: readonly string[], runner: FollowUpOptions) {
    this.#left = new Set(parts);
    this.#runner = runner;
    runner.onPending?.(parts);
  }

  /** Gives the result of the main runs. Only the first call counts. */
  announceFirst(verdict: () => ResultSoFar["verdict"]): void {
    if (this.#hasAnnounced) return;
    this.#hasAnnounced = true;
    this.announce(() => ({ verdict: verdict(), isFinal: false }));
  }

  announce(result: () => Omit<ResultSoFar, "pending">): void {
    this.#runner.onPending?.([...this.#left], result);
  }

  /** After an interruption, a part counts as unfinished unless it is known to be whole. */
  ended(part: string, isWhole = false): void {
    if (!isWhole && this.#runner.signal?.aborted === true) return;
    this.#left.delete(part);
    this.#runner.onPending?.([...this.#left]);
  }
}
