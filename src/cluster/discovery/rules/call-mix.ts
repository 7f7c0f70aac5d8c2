/** A call stands for reads and writes, and a request may make it several times. */
import type { CallModel } from "./model.ts";

/** Returns the fraction of each kind. They are evaluated apart, because a write that is retried stays a write. */
export function kindsOf({ reads = 0 }: CallModel): (readonly [fraction: number, isReading: boolean])[] {
  return (
    [
      [1 - reads, false],
      [reads, true],
    ] as const
  ).filter(([fraction]) => fraction > 0);
}

/** Returns the probability that the call succeeds every time. */
export function everyTime({ times = 1 }: CallModel, successRate: number): number {
  let rate = successRate;
  for (let made = 1; made < times; made++) rate *= successRate;
  return rate;
}

/** Returns how often the call is made on average. The first failure ends the request. */
export function meanTimes({ times = 1 }: CallModel, successRate: number): number {
  let mean = 1;
  for (let made = 1; made < times; made++) mean = 1 + successRate * mean;
  return mean;
}
