/** Adds up, for each latency objective, what made requests slower than it allows. */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { MetricValue } from "../../base/metrics/replication.ts";
import type { LatencyBound, Slowness } from "../../base/metrics/state-facts.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";

interface Tally {
  readonly slowness: Slowness;
  readonly fromUs: Micros;
  untilUs: Micros;
  weight: number;
}

/** The bound of an objective, for one of the subjects that it matches. */
export class WatchedBound {
  readonly bound: LatencyBound;
  readonly #tallies = new Map<string, Tally>();

  constructor(bound: LatencyBound) {
    this.bound = bound;
  }

  /** Returns those of the bounds on `metrics` that apply to a subject. */
  static all(bounds: readonly LatencyBound[] = [], metrics: readonly string[], of: string): WatchedBound[] {
    return bounds
      .filter((bound) => metrics.includes(bound.metric) && namePattern(bound.of).test(of))
      .map((bound) => new WatchedBound({ ...bound, of }));
  }

  /** `weight` says how much these requests contribute to a miss. */
  add(slowness: Slowness, weight: number, atUs: Micros): void {
    const key = "from" in slowness ? Object.values(slowness).join() : `${slowness.by} ${slowness.of}`;
    const tally = this.#tallies.getOrInsertComputed(key, () => ({
      slowness,
      fromUs: atUs,
      untilUs: atUs,
      weight: 0,
    }));
    tally.untilUs = atUs;
    tally.weight += weight;
  }

  /** Returns a row with the largest contribution, or none if the run's value is within the bound. */
  rows(metrics: readonly MetricValue[], warmUpUs: Micros): ConditionRow[] {
    const { bound } = this;
    const { of, metric, atMostUs } = bound;
    const value = metrics.find((one) => one.metric === metric && one.of === of)?.value ?? 0;
    if (value <= atMostUs / SECOND) return [];
    const [largest] = [...this.#tallies.values()].sort((a, b) => b.weight - a.weight);
    const { slowness, fromUs = warmUpUs, untilUs = warmUpUs } = largest ?? {};
    const row = { of, condition: "slowResponses", cause: null, unit: "s", detail: metric } as const;
    return [{ ...row, amount: value, fromUs, untilUs, facts: { latency: { bound, slowness } } }];
  }
}
