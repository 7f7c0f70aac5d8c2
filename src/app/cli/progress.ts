/** The progress line on a terminal. */
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND, SECOND } from "../../base/units/time.js";
import type { Terminal } from "./terminal.js";

/** Returns a function that shows the finished runs, the elapsed time and the remaining time after `label`. */
export function progressLine(
  terminal: Terminal,
  label: string,
): (progress: { readonly finished: number; readonly total: number; readonly resumed?: number }) => void {
  const startedMs = Date.now();
  terminal.status(`${label}: simulating …`);
  return ({ finished, total, resumed = 0 }) => {
    if (finished === total) return terminal.status("");
    const elapsedMs = Date.now() - startedMs;
    const remainingMs = (elapsedMs / (finished - resumed)) * (total - finished);
    terminal.status(
      `${label}: ${finished} of ${total} runs, ${formatMs(elapsedMs)} elapsed, about ${formatMs(remainingMs)} left`,
    );
  };
}

function formatMs(ms: number): string {
  return durationText(Math.round((ms * MILLISECOND) / SECOND) * SECOND);
}
