/** What the benches share: the built files, natively loaded (a loader that rewrites private fields slows them), clocks. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Collects garbage now: what one contender leaves behind would be cleared away at the cost of the next. Marking a large heap takes
 * seconds, which other threads of the process spend.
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

/** "1,234" for what is counted, two digits for what is small. */
export function figure(value: number): string {
  if (value < 10) return value.toFixed(2);
  return String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ",");
}
