/** The progress line on a terminal, and the lines that replace it in a log. */
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND, SECOND } from "../../base/units/time.js";
import type { Terminal } from "./terminal.js";

interface Progress {
  readonly finished: number;
  readonly total: number;
  readonly resumed?: number;
  /** The part of the work that the runs in progress have done, in runs. */
  readonly running?: number;
}

/** Returns a function that shows the finished runs, the elapsed time and the remaining time after `label`. */
export function progressLine(terminal: Terminal, label: string): (progress: Progress) => void {
  const startedMs = Date.now();
  terminal.status(`${label}: simulating …`);
  return ({ finished, total, resumed = 0, running = 0 }) => {
    if (finished === total) return terminal.status("");
    const done = finished + running;
    const elapsedMs = Date.now() - startedMs;
    const remainingMs = (elapsedMs / (done - resumed)) * (total - done);
    const percent = `${Math.floor((100 * done) / total)}%`;
    const runs = total === 1 ? "" : `, ${finished} of ${total} runs`;
    terminal.status(
      `${label}: ${percent}${runs}, ${formatMs(elapsedMs)} elapsed, about ${formatMs(remainingMs)} left`,
    );
  };
}

/** A log gets at most one line of progress in this time, so a quick command writes none. */
const LOG_INTERVAL_MS = 10_000;

export interface PhaseProgress {
  begin(phase: string): void;
  /** Shows that the phase goes on. It does nothing before the first phase. */
  advance(detail?: string): void;
}

/** Shows which phase of a long search is running: in the status line, or from time to time in a log. */
export function phaseProgress(terminal: Terminal): PhaseProgress {
  const startedMs = Date.now();
  let loggedMs = startedMs;
  let current: string | undefined;
  return {
    begin: (phase) => {
      current = phase;
      terminal.status(`${phase} …`);
    },
    advance: (detail) => {
      if (terminal.isLog !== true || current === undefined || Date.now() - loggedMs < LOG_INTERVAL_MS) return;
      loggedMs = Date.now();
      terminal.err(
        `${current}: ${detail === undefined ? "" : `${detail}, `}${formatMs(loggedMs - startedMs)} elapsed`,
      );
    },
  };
}

function formatMs(ms: number): string {
  return durationText(Math.round((ms * MILLISECOND) / SECOND) * SECOND);
}
