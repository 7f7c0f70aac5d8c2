/** The success rate of user requests over time, and the calculations on it that several tables share. */
import type { Micros } from "../../base/units/time.ts";

/** The requests that got their outcome in one period of a history. */
export interface OutcomeCounts {
  readonly ended: number;
  readonly failed: number;
}

/** `successRates[i]` and `outcomes[i]` describe the period from `atUs[i]` until the next entry. */
export interface SuccessHistory {
  readonly atUs: readonly Micros[];
  readonly successRates: readonly number[];
  /** Only the requests from `countedFromUs` on are counted. */
  readonly outcomes: readonly OutcomeCounts[];
  readonly countedFromUs: Micros;
  /** The mean request rate. */
  readonly ratePerSecond: number;
}

export interface Interval {
  readonly fromUs: Micros;
  readonly toUs: Micros;
  readonly successRate: number;
  readonly ended: number;
  readonly failed: number;
}

/** Yields the parts of the history's periods that lie between two times. `horizonUs` ends the last period. */
export function* intervalsOf(
  { atUs, successRates, outcomes, countedFromUs }: SuccessHistory,
  fromUs: Micros,
  toUs: Micros,
  horizonUs: Micros,
): Generator<Interval> {
  const countedUs = (from: Micros, to: Micros): Micros => Math.max(0, to - Math.max(from, countedFromUs));
  for (let i = Math.max(0, firstAfter(atUs, fromUs) - 1); i < atUs.length; i++) {
    const [startUs, endUs] = [atUs[i] as number, atUs[i + 1] ?? horizonUs];
    if (startUs >= toUs) return;
    const [from, to] = [Math.max(fromUs, startUs), Math.min(toUs, endUs)];
    if (to <= from) continue;
    const successRate = successRates[i] as number;
    const { ended, failed } = outcomes[i] as OutcomeCounts;
    const part = countedUs(from, to) / Math.max(1, countedUs(startUs, endUs));
    yield {
      fromUs: from,
      toUs: to,
      successRate,
      ended: ended * part,
      failed: failed * part,
    };
  }
}

/** Returns the fraction of the counted requests between two times that failed, or undefined if there were none. */
export function failedFraction(
  history: SuccessHistory,
  fromUs: Micros,
  toUs: Micros,
  horizonUs: Micros,
): number | undefined {
  let ended = 0;
  let failed = 0;
  for (const interval of intervalsOf(history, fromUs, toUs, horizonUs)) {
    ended += interval.ended;
    failed += interval.failed;
  }
  return ended > 0 ? Math.min(1, failed / ended) : undefined;
}

/**
 * Combines the success rates of several Services, weighted by their mean request rates. The `outcomes` of the
 * result are fractions of the requests, so requests must be counted in the original histories.
 */
export function mergeHistories(histories: readonly SuccessHistory[]): SuccessHistory {
  const times = [...new Set(histories.flatMap((history) => history.atUs))].sort((a, b) => a - b);
  const ratePerSecond = histories.reduce((sum, history) => sum + history.ratePerSecond, 0);
  const cursors = histories.map(() => -1);
  const outcomes: OutcomeCounts[] = [];
  const successRates = times.map((at) => {
    let answered = 0;
    histories.forEach((history, i) => {
      let cursor = cursors[i] as number;
      while (cursor + 1 < history.atUs.length && (history.atUs[cursor + 1] as number) <= at) cursor++;
      cursors[i] = cursor;
      answered += (history.successRates[cursor] ?? 0) * history.ratePerSecond;
    });
    const successRate = ratePerSecond === 0 ? 0 : answered / ratePerSecond;
    outcomes.push({ ended: 1, failed: 1 - successRate });
    return successRate;
  });
  return { atUs: times, successRates, outcomes, countedFromUs: 0, ratePerSecond };
}

/** Returns the index of the first time after `at` in an ascending list. */
function firstAfter(times: readonly Micros[], at: Micros): number {
  let low = 0;
  let high = times.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((times[middle] as number) <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}
