/**
 * Compares recorded and simulated trials, using the tolerances in the recordings' documentation.
 *
 * A recording has only about a dozen trials, so its median can be off by about 15 % of the range of the
 * values, while the tolerance is 10 %. A median outside the tolerance therefore fails only if a
 * Kolmogorov-Smirnov test also shows that the recorded trials are not a sample of the simulated ones.
 */
import { bisectLeft, bisectRight } from "d3-array";
import { quantileSorted } from "../../../src/base/metrics/quantiles.ts";
import type { ClientResult, RandomSource } from "./client.ts";
import type { EntryPointModel, SimulatedTrial } from "./model.ts";
import type { RecordedClientResult, RecordedTrial } from "./recording.ts";

/**
 * A kind of failure is ignored if it occurs fewer times than this in a trial, because it may only have hit
 * requests that were in flight during the injected event.
 */
const FEW = 3;
/** Up to this many slow responses in a trial are attributed to machine noise. */
const SLOW_NOISE = 5;
const RANGE_SLACK_MS = 150;
const MEDIAN_SLACK_MS = 100;
const MEDIAN_SLACK_FRACTION = 0.1;
const FRACTION_SLACK = { roundRobin: 0.05, random: 0.1 } as const;
const COUNT_SLACK = 2;
/**
 * If a trial typically has at least this many failed requests, the failure rate is compared instead of the
 * number of failures.
 */
const MANY = 12;
/**
 * The probability below which something counts as rare. It is used for outliers, for the chance that a
 * simulated outcome is missing from all recorded trials, and as the significance level of the tests.
 */
const RARE = 0.01;
const RESAMPLES = 2000;

/** The failed requests of one client in one trial. The simulator does not tell the kinds of failure apart. */
export type Outage = Pick<ClientResult, "failed" | "firstFailMs" | "lastFailMs"> &
  Partial<Pick<ClientResult, "kinds">>;

export type ClientTiming = Pick<EntryPointModel, "isRandomized" | "intervalMs" | "observeMs">;

export interface EntryPointCheck {
  readonly what: string;
  readonly recorded: string;
  readonly simulated: string;
  readonly pass: boolean;
  /** How far the recorded value is from the simulated one, if the check compares numbers. */
  readonly size?: number;
  /** The result of the Kolmogorov-Smirnov test, if the medians differ by more than the tolerance. */
  readonly pValue?: number;
}

/**
 * Compares the recorded and simulated results of both clients, and the times of the events in the software's
 * log.
 */
export function evaluateTrials(
  model: EntryPointModel,
  recorded: readonly RecordedTrial[],
  simulated: readonly SimulatedTrial[],
  random: RandomSource,
): EntryPointCheck[] {
  const checks: EntryPointCheck[] = [];
  for (const client of ["new", "kept"] as const) {
    const ours = simulated.flatMap((trial) => trial[client] ?? []);
    const theirs = recorded.flatMap((trial) => trial[client] ?? []);
    if (theirs.length === 0) continue;
    checks.push(...checkClient(client, theirs, ours, model, random));
  }
  for (const [name, pattern] of Object.entries(model.marks)) {
    const theirs = recorded.flatMap(({ log }) => log.find(([, text]) => pattern.test(text))?.[0] ?? []);
    const ours = simulated.flatMap(({ marks }) => marks[name] ?? []);
    if (theirs.length > 0) checks.push(...checkTimes(`log: ${name}`, theirs, ours, random));
  }
  return checks;
}

function checkClient(
  client: string,
  recorded: readonly RecordedClientResult[],
  simulated: readonly ClientResult[],
  model: EntryPointModel,
  random: RandomSource,
): EntryPointCheck[] {
  const checks = [
    checkNames(`${client}: kinds of failure`, recorded.map(kindsOf), simulated.map(kindsOf)),
    checkNames(`${client}: responding servers`, recorded.map(serversOf), simulated.map(serversOf)),
  ];
  checks.push(...checkOutages(client, recorded, simulated, model, random));
  const slow = recorded.map((seen) => seen.slow);
  const ourSlow = simulated.map((seen) => seen.slow);
  if (median(slow) > SLOW_NOISE || median(ourSlow) > SLOW_NOISE) {
    const slack = Math.max(
      SLOW_NOISE,
      median(recorded.map(({ requests }) => requests)) * FRACTION_SLACK.roundRobin,
    );
    checks.push(checkMedian(`${client}: slow responses`, slow, ourSlow, slack, random, 0));
  }
  return checks;
}

/** Compares the length of the outage, and the fraction or number of failed requests. `label` names the checks. */
export function checkOutages(
  label: string,
  recorded: readonly Outage[],
  simulated: readonly Outage[],
  { isRandomized, intervalMs, observeMs }: ClientTiming,
  random: RandomSource,
): EntryPointCheck[] {
  const checks: EntryPointCheck[] = [];
  const failing = recorded.filter(hasFailures);
  if (failing.length >= FEW) {
    const ours = simulated.filter(hasFailures);
    // If requests still fail at the end of the observation, the outage is permanent. Cap the time of the last
    // failure there, because the recorded clients ran slightly longer than the simulated ones.
    const lastFailOf = ({ lastFailMs = 0 }: Outage) => Math.min(lastFailMs, observeMs - intervalMs);
    checks.push(
      ...checkTimes(`${label}: last failure`, failing.map(lastFailOf), ours.map(lastFailOf), random),
    );
  }
  const counts = recorded.map(({ failed }) => failed);
  const ourCounts = simulated.map(({ failed }) => failed);
  if (median(counts) < MANY) {
    checks.push(checkMedian(`${label}: failures`, counts, ourCounts, COUNT_SLACK, random, 0));
  } else {
    const slack = FRACTION_SLACK[isRandomized ? "random" : "roundRobin"];
    const rates = recorded.filter(hasMany).map((seen) => failureRate(seen, intervalMs));
    const ourRates = simulated.filter(hasMany).map((seen) => failureRate(seen, intervalMs));
    checks.push(checkMedian(`${label}: failure rate`, rates, ourRates, slack, random, 2));
  }
  return checks;
}

const hasFailures = ({ failed, kinds = { failed } }: Outage) =>
  Object.values(kinds).some((count) => count >= FEW);
const hasMany = ({ failed }: Outage) => failed >= MANY;
const kindsOf = ({ kinds }: ClientResult) => common(kinds);
const serversOf = ({ okBy }: ClientResult) => common(okBy);

function common(counts: Readonly<Record<string, number>>): string[] {
  return Object.keys(counts).filter((name) => (counts[name] ?? 0) >= FEW);
}

/** Returns the fraction of requests that failed between the first and the last failure. */
function failureRate({ failed, firstFailMs = 0, lastFailMs = 0 }: Outage, intervalMs: number): number {
  return Math.min(1, failed / ((lastFailMs - firstFailMs) / intervalMs + 1));
}

/**
 * Compares the kinds of failure, or the responding servers, that occur in the trials. Each one in the
 * recording must occur in the simulation. Each one that is common in the simulation must occur in the
 * recording.
 */
function checkNames(
  what: string,
  recorded: readonly (readonly string[])[],
  simulated: readonly (readonly string[])[],
): EntryPointCheck {
  const theirs = new Set(recorded.flat());
  const ours = new Set(simulated.flat());
  const expected = [...ours].filter((name) => {
    let missing = 1;
    const fraction = simulated.filter((names) => names.includes(name)).length / simulated.length;
    for (let n = 0; n < recorded.length; n++) missing *= 1 - fraction;
    return missing < RARE;
  });
  const pass = [...theirs].every((name) => ours.has(name)) && expected.every((name) => theirs.has(name));
  return { what, recorded: listed(theirs), simulated: listed(ours), pass };
}

function listed(names: ReadonlySet<string>): string {
  return names.size === 0 ? "none" : [...names].sort().join(" ");
}

function checkTimes(
  what: string,
  recorded: readonly number[],
  simulated: readonly number[],
  random: RandomSource,
): EntryPointCheck[] {
  if (simulated.length === 0) {
    const size = Math.max(...recorded);
    return [{ what: `${what}, ms`, recorded: shownRange(recorded), simulated: "never", pass: false, size }];
  }
  const low = Math.min(...simulated);
  const high = Math.max(...simulated);
  const size = Math.max(0, ...recorded.map((ms) => Math.max(low - ms, ms - high)));
  const range = {
    what: `${what}, range ms`,
    recorded: shownRange(recorded),
    simulated: shownRange(simulated),
    pass: size <= RANGE_SLACK_MS,
    size,
  };
  const slack = Math.max(MEDIAN_SLACK_MS, MEDIAN_SLACK_FRACTION * usualSpan(simulated));
  return [range, checkMedian(`${what}, median ms`, recorded, simulated, slack, random, 0)];
}

/** Returns the width of the range that contains the middle 99 % of the values. */
function usualSpan(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  const at = (fraction: number) => quantileSorted(sorted, fraction) ?? 0;
  return at(1 - RARE / 2) - at(RARE / 2);
}

function checkMedian(
  what: string,
  recorded: readonly number[],
  simulated: readonly number[],
  slack: number,
  random: RandomSource,
  digits: number,
): EntryPointCheck {
  const theirs = median(recorded);
  const ours = median(simulated);
  const size = Math.abs(theirs - ours);
  const shown = { what, recorded: theirs.toFixed(digits), simulated: ours.toFixed(digits), size };
  if (size <= slack || simulated.length === 0) return { ...shown, pass: size <= slack };
  const pValue = kolmogorovSmirnov(recorded, simulated, random);
  return { ...shown, pValue, pass: pValue >= RARE };
}

/**
 * Returns the p-value of the Kolmogorov-Smirnov test for the recorded values being a sample of the simulated ones. It
 * detects trials that cluster as well as trials that are shifted. The p-value is estimated by resampling, which
 * allows for ties.
 */
export function kolmogorovSmirnov(
  recorded: readonly number[],
  simulated: readonly number[],
  random: RandomSource,
): number {
  const sorted = Float64Array.from(simulated).sort();
  const distanceOf = (sample: readonly number[]): number =>
    Float64Array.from(sample)
      .sort()
      .reduce((largest, value, rank) => {
        const below = bisectLeft(sorted, value) / sorted.length - rank / sample.length;
        const above = (rank + 1) / sample.length - bisectRight(sorted, value) / sorted.length;
        return Math.max(largest, below, above);
      }, 0);
  const observed = distanceOf(recorded);
  let extreme = 0;
  for (let n = 0; n < RESAMPLES; n++) {
    if (distanceOf(recorded.map(() => sorted[Math.floor(random() * sorted.length)] ?? 0)) >= observed)
      extreme++;
  }
  return (extreme + 1) / (RESAMPLES + 1);
}

function shownRange(values: readonly number[]): string {
  return `${Math.min(...values).toFixed(0)} to ${Math.max(...values).toFixed(0)}`;
}

function median(values: readonly number[]): number {
  return quantileSorted(Float64Array.from(values).sort(), 0.5) ?? 0;
}
