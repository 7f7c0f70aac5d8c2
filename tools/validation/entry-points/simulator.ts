/**
 * Runs the simulator itself, as `seatrial run` does. A run gives the success rate over time, from which the requests
 * of the recording's client are sampled.
 */
import { MILLISECOND } from "../../../src/base/units/time.ts";
import type { SuccessHistory } from "../../../src/cluster/requests/success-history.ts";
import { runCluster } from "../../../src/cluster/simulate.ts";
import type { RandomSource } from "./client.ts";
import type { ClientTiming, Outage } from "./evaluate.ts";
import { compileTestbed, EVENT_MS, type Testbed } from "./scenario.ts";

/** A period in which a constant fraction of the requests fails. Its times count from the event. */
interface FailingPeriod {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly fraction: number;
}

/** The number of clients that are sampled from each run. */
export const TRIALS_PER_RUN = 10;
/** A smaller fraction of failing requests is a rounding error. */
const FRACTION_MIN = 1e-9;
/**
 * If the outages of the first runs all end within this time of each other, they depend on no timer's phase, but only
 * on the latency of the API. These runs then stand for the others.
 */
const FIRST_RUNS = 12;
const EQUAL_MS = 100;

export function simulateOutages(
  testbed: Testbed,
  client: ClientTiming,
  trials: number,
  random: RandomSource,
): Outage[] {
  const { model, policy } = compileTestbed(testbed, client);
  const runs: FailingPeriod[][] = [];
  while (runs.length < trials / TRIALS_PER_RUN && !(runs.length === FIRST_RUNS && endTogether(runs))) {
    const { requests } = runCluster(model, policy, runs.length).traffic;
    runs.push(failingPeriods(requests.countsOf(requests.services[0] ?? -1).history, client.observeMs));
  }
  return Array.from({ length: trials }, (_, trial) => {
    const periods = runs[trial % runs.length] ?? [];
    const rank = (trial + random()) / trials;
    return sampleOutage(testbed.isOneClient ? ofOneClient(periods, rank) : periods, client, random);
  });
}

function endTogether(runs: readonly (readonly FailingPeriod[])[]): boolean {
  const endsMs = runs.map((periods) => periods.at(-1)?.untilMs ?? 0);
  return Math.max(...endsMs) - Math.min(...endsMs) <= EQUAL_MS;
}

function failingPeriods({ atUs, successRates }: SuccessHistory, observeMs: number): FailingPeriod[] {
  const sinceEventMs = (index: number): number =>
    Math.min(observeMs, Math.max(0, (atUs[index] ?? Infinity) / MILLISECOND - EVENT_MS));
  return successRates
    .map((rate, index) => ({
      fromMs: sinceEventMs(index),
      untilMs: sinceEventMs(index + 1),
      fraction: 1 - rate,
    }))
    .filter(({ fromMs, untilMs, fraction }) => untilMs > fromMs && fraction > FRACTION_MIN);
}

/**
 * The simulator gives the fraction of all clients that fails. A single client has a `rank` from 0 to 1 among them,
 * and all its requests fail while that fraction is higher.
 */
function ofOneClient(periods: readonly FailingPeriod[], rank: number): FailingPeriod[] {
  return periods.filter(({ fraction }) => fraction > rank).map((period) => ({ ...period, fraction: 1 }));
}

/** Sends one request in each interval. Under round robin, the failures are evenly spaced instead of random. */
function sampleOutage(
  periods: readonly FailingPeriod[],
  { intervalMs, isRandomized }: ClientTiming,
  random: RandomSource,
): Outage {
  const failedMs: number[] = [];
  const offsetMs = random() * intervalMs;
  let due = random();
  for (const { fromMs, untilMs, fraction } of periods) {
    const firstMs = offsetMs + intervalMs * Math.ceil((fromMs - offsetMs) / intervalMs);
    for (let atMs = firstMs; atMs < untilMs; atMs += intervalMs) {
      due = (due % 1) + fraction;
      if (isRandomized ? random() < fraction : due >= 1) failedMs.push(atMs);
    }
  }
  return { failed: failedMs.length, firstFailMs: failedMs[0], lastFailMs: failedMs.at(-1) };
}
