/**
 * Estimates how many runs one challenge will take.
 *
 * A search does not know its length, because each trial decides whether another follows. It does know its passes (passes.ts), so
 * each that is left counts with the mean length of those that have ended. A doubt or a state adds its passes when it is reached.
 */

import { RunCounter } from "../../experiments/runner/run-counter.ts";
import type { RunProgress } from "../../experiments/runner/runner.ts";

/** The estimate starts as if these had ended already. The first real passes often have no run at all. */
const USUAL = { passes: 4, runs: 8 };

export class SearchProgress {
  readonly #counter: RunCounter;
  #begunRuns = 0;
  readonly #passes = { open: 0, ended: USUAL.passes, endedRuns: USUAL.runs };

  constructor(onProgress: (progress: RunProgress) => void) {
    this.#counter = new RunCounter((counts) => onProgress({ ...counts, resumed: 0 }));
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
    this.#begunRuns += count;
  }

  runEnded(): void {
    const { open, ended, endedRuns } = this.#passes;
    this.#counter.expect(this.#begunRuns - this.#counter.finished + Math.round((open * endedRuns) / ended));
    this.#counter.runEnded();
  }

  end(): void {
    this.#counter.end();
  }
}
