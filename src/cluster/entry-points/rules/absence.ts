/** How a door's host goes and returns, and when checks find out. Times in ms; a draw is uniform in [0, 1). */
import { HAPROXY_DEFAULTS, noticeMs } from "./haproxy.js";

/**
 * `dark`: without power. `cut`: off the network, running on. `killed`: its process alone, the host refuses. `stopped`: the same after an
 * orderly end.
 */
export type Absence = "dark" | "cut" | "killed" | "stopped";

/** Whether somebody who asks is refused, and need not wait for an answer. */
export function refuses(absence: Absence): boolean {
  return absence === "killed" || absence === "stopped";
}

export type Draw = () => number;

export interface Checks {
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly failures: number;
  readonly successes: number;
}

/** Checks that start at fixed intervals, whatever becomes of them: the last one that it takes has to fail first. */
export function steadyLossMs(
  { everyMs, timeoutMs, failures }: Checks,
  absence: Absence,
  draw: number,
): number {
  return (draw + failures - 1) * everyMs + (refuses(absence) ? 0 : timeoutMs);
}

export function steadyReturnMs({ everyMs, successes }: Checks, draw: number): number {
  return (draw + successes - 1) * everyMs;
}

/** HAProxy's checks, each of which begins an interval after the last one's end. */
export function balancerLossMs(
  { everyMs, timeoutMs, failures }: Checks,
  absence: Absence,
  draw: number,
): number {
  const settings = { ...HAPROXY_DEFAULTS, interMs: everyMs, fall: failures, connectTimeoutMs: timeoutMs };
  const health = refuses(absence) ? "killed" : "silent";
  return draw * everyMs + (noticeMs({ ...settings, checkTimeoutMs: timeoutMs }, health) ?? Infinity);
}
