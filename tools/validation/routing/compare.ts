/** Compares a recording with the simulator. docs/validation/routing.md lists the main tolerances. */
import { median } from "d3-array";
import { MILLISECOND } from "../../../src/base/units/time.ts";
import type { Outcome, RecordedRouting, Recording, Trial } from "./recording.ts";
import { LATENCY_WINDOW_US, replay } from "./replay.ts";
import { connectionGapMs, reroutingTimesMs } from "./scenario.ts";

export const CHECK_KINDS = {
  exact: "exact outcomes",
  rerouted: "rerouting times",
  median: "medians",
  tcpGap: "TCP gaps",
  connectionGap: "connection gaps",
  writeGap: "write gaps",
  writeMs: "write latencies",
} as const;

export type CheckKind = keyof typeof CHECK_KINDS;

export interface Check {
  readonly kind: CheckKind;
  readonly recording: string;
  /** Counted from 1. It is undefined for a check of all trials. */
  readonly trial?: number;
  readonly recorded: string;
  readonly simulated: string;
  readonly agrees: boolean;
  /** Set if only values differ that were measured before the member had fully recovered. */
  readonly isExcused?: boolean;
  /** Set if a gap differs by more than one retransmission could explain. */
  readonly isFarOff?: boolean;
}

type Comparison = Pick<Check, "recorded" | "simulated" | "agrees" | "isExcused" | "isFarOff">;

const GAPS: readonly CheckKind[] = ["tcpGap", "connectionGap", "writeGap"];
const MARGIN_MS = 150;
/** The phases of the real timers are unknown, so a trial is repeated with up to this many, until one agrees. */
const RUNS_MAX = 8;
/** The cluster's clients reconnect after a longer interruption, whereas the recorder's connection kept waiting. */
const CONNECTION_WAITS_MS = 50_000;

export function checkRecording(recording: Recording): Check[] {
  const ofTrials = recording.trials.flatMap((trial, index) =>
    checkTrial(recording, trial).map((check) => ({ ...check, trial: index + 1 })),
  );
  return [...checkRerouting(recording), ...ofTrials].map((check) => ({
    ...check,
    recording: recording.name,
  }));
}

/**
 * Returns the checks that make the comparison fail. Of each kind of gap, one in five may differ (or a single one, if there
 * are fewer than five), unless it is far off or half of those in its recording differ. All other checks must agree.
 */
export function missesOf(checks: readonly Check[]): Check[] {
  const differing = (some: readonly Check[]): number => some.filter(({ agrees }) => !agrees).length;
  return checks.filter(({ kind, recording, agrees, isExcused, isFarOff }) => {
    if (agrees || isExcused) return false;
    if (!GAPS.includes(kind) || isFarOff) return true;
    const alike = checks.filter((other) => other.kind === kind);
    const own = alike.filter((other) => other.recording === recording);
    return differing(alike) > Math.max(1, alike.length / 5) || 2 * differing(own) >= own.length;
  });
}

function checkRerouting(recording: Recording): Omit<Check, "recording">[] {
  const { routing, trials } = recording;
  const byLink = Map.groupBy(trials, ({ link }) => link.join("-"));
  const simulated = new Map(
    [...byLink].map(([name, [first]]) => [name, first ? reroutingTimesMs(recording, first.link) : []]),
  );
  const marginMs = MARGIN_MS + birdMarginMs(recording);
  const recordedMs = trials.map(({ reroutedMs }) => reroutedMs ?? Infinity);
  const inRange = trials.map(({ link, reroutedMs, eachWayMs }, index) => {
    const timesMs = simulated.get(link.join("-")) ?? [];
    const [minMs, maxMs] = [Math.min(...timesMs), Math.max(...timesMs)];
    const isOutside = (ms: number): boolean => ms < minMs - marginMs || ms > maxMs + marginMs;
    const lastWayMs = Math.max(...eachWayMs.map((ms) => ms ?? Infinity));
    const ms = isOutside(lastWayMs) ? lastWayMs : (reroutedMs ?? Infinity);
    return {
      kind: "rerouted" as const,
      trial: index + 1,
      recorded: secondsText(ms),
      simulated: `${secondsText(minMs)} to ${secondsText(maxMs)}`,
      agrees: !isOutside(ms),
    };
  });
  if (routing === undefined) return inRange;
  const [real = Infinity, own = Infinity] = [recordedMs, [...simulated.values()].flat()].map((ms) =>
    median(ms),
  );
  const agrees = Math.abs(real - own) <= decidingIntervalMs(recording, routing) / 2 + marginMs;
  return [...inRange, { kind: "median", recorded: secondsText(real), simulated: secondsText(own), agrees }];
}

/**
 * The model follows FRR. BIRD computes routes up to a second later, and shortens BGP's hold time by up to a quarter, which
 * matters only if that timer finds the failure.
 */
function birdMarginMs({ routing, carrier }: Recording): number {
  if (routing?.router !== "BIRD") return 0;
  const waitsForHold = routing.protocol === "bgp" && routing.bfd === undefined && carrier !== "lost";
  return waitsForHold ? routing.timeoutMs / 4 : 1000;
}

/** Returns the interval of the timer that finds the failure, or 0 if the loss of the carrier does. */
function decidingIntervalMs({ carrier }: Recording, { protocol, intervalMs, bfd }: RecordedRouting): number {
  if (carrier === "lost" || (carrier === "lostAtOneEnd" && protocol === "ospf")) return 0;
  return bfd?.intervalMs ?? intervalMs;
}

function checkTrial(recording: Recording, trial: Trial): Omit<Check, "recording">[] {
  const runs: Outcome[] = [];
  const outcomeOf = (run: number): Outcome => (runs[run] ??= replay(recording, trial, run));
  const inAnyRun = (compare: (outcome: Outcome) => Comparison): Comparison => {
    for (let run = 0; run < RUNS_MAX; run++)
      if (compare(outcomeOf(run)).agrees) return compare(outcomeOf(run));
    return compare(outcomeOf(0));
  };
  const tcpGaps = ({ cut, repair }: Outcome) => [cut.tcpGapMs, repair.tcpGapMs];
  const writeGaps = ({ cut, repair }: Outcome) => [...cut.writeGapMs, ...repair.writeGapMs];
  const latencies = ({ cut, repair }: Outcome) => [...cut.writeMs, ...repair.writeMs];
  const compareGaps = (gapsOf: (outcome: Outcome) => number[]): Comparison => {
    const comparison = inAnyRun((outcome) => within(1000, gapsOf(trial), gapsOf(outcome)));
    const isNear = (outcome: Outcome): boolean =>
      gapsOf(outcome).every((ms, index) => isOneStepApart(ms, gapsOf(trial)[index] ?? Infinity));
    return { ...comparison, isFarOff: !comparison.agrees && !trial.isBusy && !runs.some(isNear) };
  };
  const checks: Partial<Record<CheckKind, Comparison | false>> = {
    tcpGap: compareGaps(tcpGaps),
    connectionGap: compareConnections(recording, trial),
    writeGap: trial.members.length > 0 && compareGaps(writeGaps),
    writeMs:
      trial.members.length > 0 &&
      !trial.isBusy &&
      inAnyRun((outcome) => within(3, latencies(trial), latencies(outcome))),
  };
  if (checks.writeMs && !checks.writeMs.agrees) {
    const isExcused = inAnyRun((outcome) => {
      const own = latencies(outcome);
      const real = latencies(trial).map((ms, index) =>
        wasRecovering(trial, index) ? Math.min(ms ?? Infinity, own[index] ?? Infinity) : ms,
      );
      return within(3, real, own);
    }).agrees;
    checks.writeMs = { ...checks.writeMs, isExcused };
  }
  const recorded = harmText(trial, trial);
  const simulated =
    runs.map((outcome) => harmText(trial, outcome)).find((text) => text !== recorded) ?? recorded;
  checks.exact = { recorded, simulated, agrees: simulated === recorded };
  return (Object.keys(CHECK_KINDS) as CheckKind[]).flatMap((kind) =>
    checks[kind] ? { kind, ...checks[kind] } : [],
  );
}

/** A retransmission doubles a gap at most. The rest is the tolerance of each gap. */
function isOneStepApart(aMs: number, bMs: number): boolean {
  return Math.max(aMs, bMs) <= 2.2 * Math.min(aMs, bMs) + 2000;
}

/**
 * Whether a member's latency on the detour was measured while its old streams could still be waiting for TCP. It can
 * then be higher than the lasting latency, but not lower. The gap of those streams is known only to 10 %.
 */
function wasRecovering({ cut, repairedAtMs }: Trial, member: number): boolean {
  const windowStartMs = repairedAtMs - LATENCY_WINDOW_US / MILLISECOND;
  return (
    (cut.failedWrites[member] ?? 0) > 0 && windowStartMs < 1.1 * cut.tcpGapMs && cut.writeMs[member] !== null
  );
}

/** Near a retransmission, either that one or the next is right, so the rerouting is also tried a little earlier and later. */
function compareConnections(recording: Recording, trial: Trial): Comparison | false {
  const { reroutedMs, cut } = trial;
  if (reroutedMs === null || reroutedMs > CONNECTION_WAITS_MS) return false;
  const compareAt = (ms: number): Comparison =>
    within(1000, [cut.tcpGapMs], [connectionGapMs(recording, { ...trial, reroutedMs: Math.max(0, ms) })]);
  const exact = compareAt(reroutedMs);
  if (exact.agrees) return exact;
  return (
    [reroutedMs - MARGIN_MS, reroutedMs + MARGIN_MS].map(compareAt).find(({ agrees }) => agrees) ?? exact
  );
}

/** Lists what went wrong in a trial, other than the writes that had to cross the failed link. */
function harmText({ link, members, reroutedMs }: Trial, outcome: Outcome): string {
  const { cut, repair } = outcome;
  const [leader = ""] = members;
  const reachesLeader = (centre: string): boolean =>
    centre === leader || !link.includes(centre) || !link.includes(leader);
  const failsNearLeader = members.some(
    (centre, member) =>
      reachesLeader(centre) && (cut.failedWrites[member] !== 0 || repair.failedWrites[member] !== 0),
  );
  const losesAtRepair = outcome.losesAtRepair || repair.failedWrites.some((count) => count > 0);
  const harms = [
    cut.newLeaders + repair.newLeaders > 0 && "new leader",
    failsNearLeader && "failed writes at a member that reaches the leader",
    reroutedMs !== null && losesAtRepair && "loss at the repair",
    outcome.losesOnOtherLinks && "loss on other links",
    outcome.tcpBroken && "broken connection",
  ];
  return harms.filter((harm) => harm !== false).join(", ") || "no harm";
}

/** Each value must be within 10 % or `toleranceMs`. The result shows the first one that is not, or else the largest. */
function within(
  toleranceMs: number,
  recorded: readonly (number | null)[],
  simulated: readonly (number | null)[],
): Comparison {
  const pairs = recorded.map((real, index) => ({ real, own: simulated[index] ?? null }));
  const miss = pairs.find(({ real, own }) =>
    real === null || own === null
      ? real !== own
      : !Number.isFinite(real) || Math.abs(real - own) > Math.max(toleranceMs, real / 10),
  );
  const shown = miss ?? pairs.toSorted((a, b) => (b.real ?? 0) - (a.real ?? 0))[0];
  const textOf = (ms: number | null = null): string => (ms === null ? "none" : `${Math.round(ms)}ms`);
  return { recorded: textOf(shown?.real), simulated: textOf(shown?.own), agrees: miss === undefined };
}

function secondsText(ms: number): string {
  return Number.isFinite(ms) ? `${(ms / 1000).toFixed(2)}s` : "never";
}
