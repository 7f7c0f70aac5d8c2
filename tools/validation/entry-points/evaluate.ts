/**
 * Compares recorded and simulated trials, using the tolerances in the recordings' documentation. A dozen
 * trials estimate a median only to about 15% of the timer's range, so a correct model sometimes misses the
 * required 10%. Such a check still fails, and reports how often sampling error alone would cause it.
 */
import { quantileSorted } from "../../../src/base/metrics/quantiles.js";
import type { ClientResult, RandomSource } from "./client.js";
import type { EntryPointModel, SimulatedTrial } from "./model.js";
import type { RecordedClientResult, RecordedTrial } from "./recording.js";

/** Fewer failures of one kind than this are attributed to requests that were in flight at the event. */
const FEW = 3;
/** Up to this many slow responses in a trial are attributed to machine noise. */
const SLOW_NOISE = 5;
const RANGE_SLACK_MS = 150;
const MEDIAN_SLACK_MS = 100;
const MEDIAN_SLACK_FRACTION = 0.1;
const FRACTION_SLACK = { roundRobin: 0.05, random: 0.1 } as const;
const COUNT_SLACK = 2;
/** With at least this many failures, their rate is compared instead of their count. */
const MANY = 12;
/** An outcome with a lower probability than this may be absent from a recording. */
const RARE = 0.01;
const RESAMPLES = 2000;

export interface EntryPointCheck {
  readonly what: string;
  readonly recorded: string;
  readonly simulated: string;
  readonly pass: boolean;
  /**
   * The fraction of simulated samples of the recorded size that deviate at least as much as the recording.
   */
  readonly pValue?: number;
}

/** Returns all checks for a case with clients. */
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
  { isRandomized, intervalMs, observeMs }: EntryPointModel,
  random: RandomSource,
): EntryPointCheck[] {
  const checks = [
    checkNames(`${client}: kinds of failure`, recorded.map(kindsOf), simulated.map(kindsOf)),
    checkNames(`${client}: responding servers`, recorded.map(serversOf), simulated.map(serversOf)),
  ];
  const failing = recorded.filter(hasFailures);
  if (failing.length >= FEW) {
    const ours = simulated.filter(hasFailures);
    // A failure at the end of the observation is permanent. Cap the time, because the recorded clients ran
    // slightly longer.
    const lastFailOf = ({ lastFailMs = 0 }: ClientResult) => Math.min(lastFailMs, observeMs - intervalMs);
    checks.push(
      ...checkTimes(`${client}: last failure`, failing.map(lastFailOf), ours.map(lastFailOf), random),
    );
  }
  const counts = recorded.map(({ failed }) => failed);
  const ourCounts = simulated.map(({ failed }) => failed);
  if (median(counts) < MANY) {
    checks.push(checkMedian(`${client}: failures`, counts, ourCounts, COUNT_SLACK, random, 0));
  } else {
    const slack = FRACTION_SLACK[isRandomized ? "random" : "roundRobin"];
    const rates = recorded.filter(hasMany).map((seen) => failureRate(seen, intervalMs));
    const ourRates = simulated.filter(hasMany).map((seen) => failureRate(seen, intervalMs));
    checks.push(checkMedian(`${client}: failure rate`, rates, ourRates, slack, random, 2));
  }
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

const hasFailures = ({ kinds }: ClientResult) => Object.values(kinds).some((count) => count >= FEW);
const hasMany = ({ failed }: ClientResult) => failed >= MANY;
const kindsOf = ({ kinds }: ClientResult) => common(kinds);
const serversOf = ({ okBy }: ClientResult) => common(okBy);

function common(counts: Readonly<Record<string, number>>): string[] {
  return Object.keys(counts).filter((name) => (counts[name] ?? 0) >= FEW);
}

/** Returns the fraction of requests that failed between the first and the last failure. */
function failureRate({ failed, firstFailMs = 0, lastFailMs = 0 }: ClientResult, intervalMs: number): number {
  return Math.min(1, failed / ((lastFailMs - firstFailMs) / intervalMs + 1));
}

/**
 * Every recorded name must occur in the simulation, and every frequently simulated name must occur in the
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
    return [{ what, recorded: shownRange(recorded), simulated: "never", pass: false }];
  }
  const low = Math.min(...simulated);
  const high = Math.max(...simulated);
  const inside = recorded.every((ms) => ms >= low - RANGE_SLACK_MS && ms <= high + RANGE_SLACK_MS);
  const range = {
    what: `${what}, range ms`,
    recorded: shownRange(recorded),
    simulated: shownRange(simulated),
    pass: inside,
  };
  const slack = Math.max(MEDIAN_SLACK_MS, MEDIAN_SLACK_FRACTION * usualSpan(simulated));
  return [range, checkMedian(`${what}, median ms`, recorded, simulated, slack, random, 0)];
}

/** Returns the range of the values, excluding rare outliers. */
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
  const pass = Math.abs(theirs - ours) <= slack;
  const shown = { what, recorded: theirs.toFixed(digits), simulated: ours.toFixed(digits), pass };
  if (pass || simulated.length === 0) return shown;
  const off = Math.abs(theirs - ours);
  let misses = 0;
  for (let n = 0; n < RESAMPLES; n++) {
    const sample = recorded.map(() => simulated[Math.floor(random() * simulated.length)] ?? 0);
    if (Math.abs(median(sample) - ours) >= off) misses++;
  }
  return { ...shown, pValue: misses / RESAMPLES };
}

function shownRange(values: readonly number[]): string {
  return `${Math.min(...values).toFixed(0)} to ${Math.max(...values).toFixed(0)}`;
}

function median(values: readonly number[]): number {
  return quantileSorted(Float64Array.from(values).sort(), 0.5) ?? 0;
}
