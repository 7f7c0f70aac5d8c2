/** The one display of a command's progress. The terminal adds the elapsed time, and repeats the text in a log. */
import { counted } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import type { Terminal } from "./terminal.ts";

interface Progress {
  readonly finished: number;
  readonly total: number;
  readonly resumed?: number;
  /** The part of the work that the runs in progress have done, in runs. */
  readonly running?: number;
}

type OnProgress = (progress: Progress) => void;

/** Shows the progress of `work` from its start, unless `quiet` is set. */
export async function withProgress<Result>(
  terminal: Terminal,
  { quiet }: { readonly quiet?: boolean },
  firstPhase: string,
  work: (display: ProgressDisplay) => Promise<Result>,
): Promise<Result> {
  const display = new ProgressDisplay(quiet === true ? () => {} : (terminal.activity ?? terminal.status));
  display.begin(firstPhase);
  try {
    return await work(display);
  } finally {
    display.end();
  }
}

export class ProgressDisplay {
  readonly #show: (text: string) => void;
  #phase = "";
  /** The text of each step that has unfinished runs, the oldest first. */
  readonly #open = new Map<OnProgress, string>();

  constructor(show: (text: string) => void) {
    this.#show = show;
  }

  /** Names what the following steps belong to. */
  begin(phase: string): void {
    this.#phase = phase;
    this.#open.clear();
    this.#show(phase);
  }

  end(): void {
    this.begin("");
  }

  /** Begins a phase whose runs are known in advance, so that its remaining time can be estimated. */
  countdown(phase: string): OnProgress {
    const startedMs = Date.now();
    this.#phase = phase;
    this.#update("simulating");
    return ({ finished, total, resumed = 0, running = 0 }) => {
      if (finished === total) return this.#update(doneText(total));
      const done = finished + running;
      const runs = total === 1 ? "" : `, ${finished} of ${total} runs`;
      this.#update(
        `${Math.floor((100 * done) / total)}%${runs}${leftText(startedMs, done - resumed, total - done)}`,
      );
    };
  }

  /**
   * Begins a step. It can have several batches of runs, and overlap with other steps. A batch ends when `finished` reaches
   * `total`, which a search estimates.
   */
  progressOf(step: string): OnProgress {
    const startedMs = Date.now();
    let earlier = 0;
    const onProgress: OnProgress = ({ finished, total, running = 0 }) => {
      if (finished < total) {
        const left = leftText(startedMs, earlier + finished + running, total - finished - running);
        this.#open.set(onProgress, `${step}, ${earlier + finished} of ${earlier + total} runs${left}`);
      } else {
        earlier += total;
        this.#open.delete(onProgress);
      }
      this.#update(`${step}, ${doneText(earlier)}`);
    };
    this.#update(step);
    return onProgress;
  }

  /** `latest` is shown only if no step has unfinished runs. */
  #update(latest: string): void {
    const [oldest = latest, ...others] = this.#open.values();
    const more = others.length > 0 ? ` (and ${counted(others.length, "other step")})` : "";
    this.#show(`${this.#phase}: ${oldest}${more}`);
  }
}

function doneText(runs: number): string {
  return `${counted(runs, "run")} done`;
}

/** It is empty until a run has shown how long one takes. */
function leftText(startedMs: number, doneRuns: number, leftRuns: number): string {
  const leftSeconds = (((Date.now() - startedMs) / 1000) * leftRuns) / doneRuns;
  return doneRuns > 0 && leftSeconds > 0
    ? `, about ${durationText(Math.ceil(leftSeconds) * SECOND)} left`
    : "";
}
