/**
 * Recorded against simulated, by the tolerances that the recordings' authors ask for. A dozen trials place a median no better than within some 15 %
 * of the timer's span, so that a true model misses the 10 % asked for now and then: a miss stays a miss, and says how often it is chance.
 */
import { quantileSorted } from "../../../src/base/metrics/quantiles.js";
import type { Chance, Seen } from "./client.js";
import type { DoorPlay, PlayedTrial } from "./play.js";
import type { RecordedSeen, RecordedTrial } from "./recording.js";

/** Fewer failures of one kind in a trial were in flight at the event. */
const FEW = 3;
/** So many slow answers in a trial are noise of the machine. */
const SLOW_NOISE = 5;
const RANGE_SLACK_MS = 150;
const MEDIAN_SLACK_MS = 100;
const MEDIAN_SLACK_SHARE = 0.1;
const SHARE_SLACK = { turns: 0.05, random: 0.1 } as const;
const COUNT_SLACK = 2;
/** From so many failures on they have a span and a share. */
const MANY = 12;
/** What happens this rarely may be missing from a recording. */
const RARE = 0.01;
const RESAMPLES = 2000;

export interface DoorCheck {
  readonly what: string;
  readonly recorded: string;
  readonly simulated: string;
  readonly pass: boolean;
  /** Share of equally large samples of the simulation itself that miss the tolerance as well. */
  readonly chance?: number;
}

/** All checks of a case with clients. */
export function judgeDoor(
  play: DoorPlay,
  recorded: readonly RecordedTrial[],
  played: readonly PlayedTrial[],
  chance: Chance,
): DoorCheck[] {
  const checks: DoorCheck[] = [];
  for (const client of ["new", "kept"] as const) {
    const ours = played.flatMap((trial) => trial[client] ?? []);
    const theirs = recorded.flatMap((trial) => trial[client] ?? []);
    if (theirs.length === 0) continue;
    checks.push(...judgeClient(client, theirs, ours, play, chance));
  }
  for (const [name, pattern] of Object.entries(play.marks)) {
    const theirs = recorded.flatMap(({ log }) => log.find(([, text]) => pattern.test(text))?.[0] ?? []);
    const ours = played.flatMap(({ marks }) => marks[name] ?? []);
    if (theirs.length > 0) checks.push(...judgeTimes(`log: ${name}`, theirs, ours, chance));
  }
  return checks;
}

function judgeClient(
  client: string,
  recorded: readonly RecordedSeen[],
  played: readonly Seen[],
  { random, intervalMs, observeMs }: DoorPlay,
  chance: Chance,
): DoorCheck[] {
  const checks = [
    judgeNames(`${client}: kinds of failure`, recorded.map(kindsOf), played.map(kindsOf)),
    judgeNames(`${client}: who serves`, recorded.map(serversOf), played.map(serversOf)),
  ];
  const failing = recorded.filter(hasFailures);
  if (failing.length >= FEW) {
    const ours = played.filter(hasFailures);
    // Whoever fails at the end of the watch fails for ever; recorded clients ran a little over it.
    const lastFailOf = ({ lastFailMs = 0 }: Seen) => Math.min(lastFailMs, observeMs - intervalMs);
    checks.push(
      ...judgeTimes(`${client}: last failure`, failing.map(lastFailOf), ours.map(lastFailOf), chance),
    );
  }
  const counts = recorded.map(({ failed }) => failed);
  const ourCounts = played.map(({ failed }) => failed);
  if (median(counts) < MANY) {
    checks.push(judgeMedian(`${client}: failures`, counts, ourCounts, COUNT_SLACK, chance, 0));
  } else {
    const slack = SHARE_SLACK[random ? "random" : "turns"];
    const shares = recorded.filter(hasMany).map((seen) => shareOf(seen, intervalMs));
    const ourShares = played.filter(hasMany).map((seen) => shareOf(seen, intervalMs));
    checks.push(judgeMedian(`${client}: share lost`, shares, ourShares, slack, chance, 2));
  }
  const slow = recorded.map((seen) => seen.slow);
  const ourSlow = played.map((seen) => seen.slow);
  if (median(slow) > SLOW_NOISE || median(ourSlow) > SLOW_NOISE) {
    const slack = Math.max(SLOW_NOISE, median(recorded.map(({ requests }) => requests)) * SHARE_SLACK.turns);
    checks.push(judgeMedian(`${client}: slow answers`, slow, ourSlow, slack, chance, 0));
  }
  return checks;
}

const hasFailures = ({ kinds }: Seen) => Object.values(kinds).some((count) => count >= FEW);
const hasMany = ({ failed }: Seen) => failed >= MANY;
const kindsOf = ({ kinds }: Seen) => common(kinds);
const serversOf = ({ okBy }: Seen) => common(okBy);

function common(counts: Readonly<Record<string, number>>): string[] {
  return Object.keys(counts).filter((name) => (counts[name] ?? 0) >= FEW);
}

/** Failures by requests that started from the first failed one to the last. */
function shareOf({ failed, firstFailMs = 0, lastFailMs = 0 }: Seen, intervalMs: number): number {
  return Math.min(1, failed / ((lastFailMs - firstFailMs) / intervalMs + 1));
}

/** Each name that was recorded must be simulated, and what is simulated often enough must have been recorded. */
function judgeNames(
  what: string,
  recorded: readonly (readonly string[])[],
  played: readonly (readonly string[])[],
): DoorCheck {
  const theirs = new Set(recorded.flat());
  const ours = new Set(played.flat());
  const expected = [...ours].filter((name) => {
    let missing = 1;
    const share = played.filter((names) => names.includes(name)).length / played.length;
    for (let n = 0; n < recorded.length; n++) missing *= 1 - share;
    return missing < RARE;
  });
  const pass = [...theirs].every((name) => ours.has(name)) && expected.every((name) => theirs.has(name));
  return { what, recorded: listed(theirs), simulated: listed(ours), pass };
}

function listed(names: ReadonlySet<string>): string {
  return names.size === 0 ? "none" : [...names].sort().join(" ");
}

function judgeTimes(
  what: string,
  recorded: readonly number[],
  played: readonly number[],
  chance: Chance,
): DoorCheck[] {
  if (played.length === 0) {
    return [{ what, recorded: shownRange(recorded), simulated: "never", pass: false }];
  }
  const low = Math.min(...played);
  const high = Math.max(...played);
  const inside = recorded.every((ms) => ms >= low - RANGE_SLACK_MS && ms <= high + RANGE_SLACK_MS);
  const range = {
    what: `${what}, range ms`,
    recorded: shownRange(recorded),
    simulated: shownRange(played),
    pass: inside,
  };
  const slack = Math.max(MEDIAN_SLACK_MS, MEDIAN_SLACK_SHARE * usualSpan(played));
  return [range, judgeMedian(`${what}, median ms`, recorded, played, slack, chance, 0)];
}

/** The width of what is simulated, without the rare trials that stray far. */
function usualSpan(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  const at = (share: number) => quantileSorted(sorted, share) ?? 0;
  return at(1 - RARE / 2) - at(RARE / 2);
}

function judgeMedian(
  what: string,
  recorded: readonly number[],
  played: readonly number[],
  slack: number,
  chance: Chance,
  digits: number,
): DoorCheck {
  const theirs = median(recorded);
  const ours = median(played);
  const pass = Math.abs(theirs - ours) <= slack;
  const shown = { what, recorded: theirs.toFixed(digits), simulated: ours.toFixed(digits), pass };
  if (pass || played.length === 0) return shown;
  const off = Math.abs(theirs - ours);
  let misses = 0;
  for (let n = 0; n < RESAMPLES; n++) {
    const sample = recorded.map(() => played[Math.floor(chance() * played.length)] ?? 0);
    if (Math.abs(median(sample) - ours) >= off) misses++;
  }
  return { ...shown, chance: misses / RESAMPLES };
}

function shownRange(values: readonly number[]): string {
  return `${Math.min(...values).toFixed(0)} to ${Math.max(...values).toFixed(0)}`;
}

function median(values: readonly number[]): number {
  return quantileSorted(Float64Array.from(values).sort(), 0.5) ?? 0;
}
