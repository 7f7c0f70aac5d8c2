/**
 * Counts the runs of one challenge, and estimates how many it will take.
 *
 * A search does not know its length, because each trial decides whether another follows. It does know its passes (passes.ts), so
 * each that is left counts with the mean length of those that have ended. A doubt or a state adds its passes when it is reached.
 */

import type { RunProgress } from "../../experiments/runner/runner.js";

/** The estimate starts as if these had ended already. The first real passes often have no run at all. */
const USUAL = { passes: 4, runs: 8 };

export class SearchProgress {
  readonly #onProgress: (progress: RunProgress) => void;
  readonly #runs = { begun: 0, finished: 0 };
  readonly #passes = { open: 0, ended: USUAL.passes, endedRuns: USUAL.runs };

  constructor(onProgress: (progress: RunProgress) => void) {
    this.#onProgress = onProgress;
  }

  expectPasses(count: number): void {
    this.#passes.open += count;
  }

  passEnded(runCount: number): void {
    this.#passes.open--;
    this.#passes.ended++;
    this.#passes.endedRuns += runCount;
  }

  /** Call it if the passes that are left will not be made. */
  dropPasses(): void {
    this.#passes.open = 0;
  }

  runsBegan(count: number): void {
    this.#runs.begun += count;
  }

  runEnded(): void {
    const { open, ended, endedRuns } = this.#passes;
    const finished = ++this.#runs.finished;
    // Only `end` reports that nothing is left.
    const total = Math.max(finished + 1, this.#runs.begun + Math.round((open * endedRuns) / ended));
    this.#onProgress({ finished, total, resumed: 0 });
  }

  end(): void {
    const { finished } = this.#runs;
    if (finished > 0) this.#onProgress({ finished, total: finished, resumed: 0 });
  }
}
