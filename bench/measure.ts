/** Timing and formatting helpers for the benches. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Collects garbage now, so that the next measurement does not pay for the garbage of the previous one.
 * Marking a large heap takes seconds on other threads, and they count towards the CPU time of the process.
 */
export function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
}

/** CPU seconds of this process that `work` takes. */
export function cpuSeconds(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

/** Formats large values as "1,234" and small values with two decimals. */
export function formatNumber(value: number): string {
  if (value < 10) return value.toFixed(2);
  return String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ",");
}
