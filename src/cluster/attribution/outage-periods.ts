/** Cuts a Service's success rate into outages. Nothing here knows of failures. */
import { type CauseRow, rowsWithin } from "../../base/metrics/causes.ts";
import { isDown } from "../../base/metrics/down.ts";
import { countBelow } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { MetricsModel } from "../model/model.ts";
import { type Interval, intervalsOf, type SuccessHistory } from "../requests/success-history.ts";

/** The level to which a success rate must return is its mean over this time. */
const LEVEL_US = 30 * SECOND;

export interface OutageRules extends Pick<MetricsModel, "recoveryThreshold" | "recoveryHoldUs"> {
  /** The end of the run. */
  readonly horizonUs: Micros;
  /** How late the success rate shows a cause. A load model takes a change up in its next step, and reports at its end. */
  readonly lagUs: Micros;
}

export interface Stretch {
  readonly fromUs: Micros;
  readonly untilUs: Micros;
}

/** What the users of one Service, or of all Services of a workload, saw in one run. */
export interface UserView {
  readonly history: SuccessHistory;
  readonly causes: readonly CauseRow[];
}

/**
 * The first outage is usually the start of the first pods, which no judgement counts. If the Service serves and then goes down
 * again, that is an outage of its own, even within the hold time.
 */
export function outagesIn(history: SuccessHistory, rules: OutageRules): Stretch[] {
  const intervalsFrom = (fromUs: Micros, untilUs = rules.horizonUs) =>
    intervalsOf(history, fromUs, untilUs, rules.horizonUs);
  const outagesFrom = (fromUs: Micros): Stretch[] => [
    ...stretchesOf(intervalsFrom(fromUs), ({ successRate }) => isBelow(successRate, 1, rules), rules),
  ];
  const outages = outagesFrom(0);
  const [start] = outages;
  if (start?.fromUs !== 0) return outages;
  // The pods become Ready one after the other, so the start lasts until all requests succeed, if they do in time.
  let servedUs: Micros | undefined;
  let healthyUs: Micros | undefined;
  for (const { fromUs, successRate } of intervalsFrom(0, start.untilUs)) {
    if (!isBelow(successRate, 1, rules)) healthyUs ??= fromUs;
    if (!isDown(successRate)) servedUs ??= fromUs;
    else if (servedUs)
      return [{ fromUs: 0, untilUs: healthyUs ?? servedUs }, ...outagesFrom(healthyUs ?? servedUs)];
  }
  return outages;
}

/** Returns the parts of an outage in which requests failed, and that lie in none of the `excluded` stretches. */
export function outagesOutside(
  history: SuccessHistory,
  outage: Stretch,
  excluded: readonly Stretch[],
  rules: OutageRules,
): Stretch[] {
  const gaps: Stretch[] = [];
  let fromUs = outage.fromUs;
  for (const one of excluded.toSorted((a, b) => a.fromUs - b.fromUs)) {
    gaps.push({ fromUs, untilUs: Math.min(one.fromUs, outage.untilUs) });
    fromUs = Math.max(fromUs, one.untilUs);
  }
  return [...gaps, { fromUs, untilUs: outage.untilUs }]
    .filter((gap) => gap.fromUs < gap.untilUs)
    .flatMap((gap) => {
      const intervals = intervalsOf(history, gap.fromUs, gap.untilUs, rules.horizonUs);
      return [...stretchesOf(intervals, ({ successRate }) => isBelow(successRate, 1, rules), rules)];
    });
}

/** Joins the bad intervals that are less than the hold time apart. It reads no further than it must. */
export function* stretchesOf<Part extends Interval>(
  intervals: Iterable<Part>,
  isBad: (interval: Part) => boolean,
  { recoveryHoldUs }: OutageRules,
): Generator<Stretch> {
  let open: Stretch | undefined;
  for (const interval of intervals) {
    if (isBad(interval)) open = { fromUs: open?.fromUs ?? interval.fromUs, untilUs: interval.toUs };
    else if (open !== undefined && interval.toUs - open.untilUs >= recoveryHoldUs) {
      yield open;
      open = undefined;
    }
  }
  if (open !== undefined) yield open;
}

export function isBelow(successRate: number, level: number, { recoveryThreshold }: OutageRules): boolean {
  return successRate + 1e-12 < recoveryThreshold * level;
}

export function isOngoing({ untilUs }: Pick<Stretch, "untilUs">, rules: OutageRules): boolean {
  return untilUs + Math.max(1, rules.recoveryHoldUs) > rules.horizonUs;
}

/** Returns the mean success rate over the time before `atUs`. */
export function levelBefore(history: SuccessHistory, atUs: Micros, lengthUs = LEVEL_US): number {
  let [succeededUs, totalUs] = [0, 0];
  for (const { fromUs, toUs, successRate } of intervalsOf(history, atUs - lengthUs, atUs, atUs)) {
    succeededUs += successRate * (toUs - fromUs);
    totalUs += toUs - fromUs;
  }
  return succeededUs / (totalUs || 1);
}

/** Returns the last time up to `atUs` at which the success rate was above `rate`, or 0. */
export function lastTimeAbove(history: SuccessHistory, atUs: Micros, rate: number): Micros {
  for (let index = countBelow(history.atUs, atUs) - 1; index >= 0; index--)
    if ((history.successRates[index] ?? 0) > rate) return Math.min(atUs, history.atUs[index + 1] ?? atUs);
  return 0;
}

export function lowestRate(history: SuccessHistory, { fromUs, untilUs }: Stretch): number {
  let lowest = 1;
  for (const one of intervalsOf(history, fromUs, untilUs, untilUs))
    lowest = Math.min(lowest, one.successRate);
  return lowest;
}

/** Whether the success rate falls at this very instant. */
export function dropsAt(history: SuccessHistory, atUs: Micros, rules: OutageRules): boolean {
  const lowest = lowestRate(history, { fromUs: atUs, untilUs: atUs + rules.lagUs + 1 });
  return isBelow(lowest, levelBefore(history, atUs, 1), rules);
}

export function overlap(a: Stretch, b: Stretch): boolean {
  return a.fromUs < b.untilUs && b.fromUs < a.untilUs;
}

/** Returns the causes that a stretch of the success rate shows, with the requests that they failed in it. */
export function causesIn({ causes }: UserView, { fromUs, untilUs }: Stretch, rules: OutageRules): CauseRow[] {
  return rowsWithin(causes, { fromUs: fromUs - rules.lagUs, untilUs });
}
