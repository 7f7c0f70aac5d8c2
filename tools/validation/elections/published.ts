/**
 * The settings and results of the published election experiments: figure 16 of the Raft paper (extended
 * version, §9.3), and the simulated WAN and split-vote rates of Ongaro's dissertation (chapter 9). The
 * quantiles were extracted from the vector graphics in the dissertation's source.
 */
import { MILLISECOND, type Micros, SECOND } from "../../../src/base/units/time.ts";
import type { ElectionSetting, Span } from "./election.ts";
import type { SplitVoteCase } from "./split-vote.ts";

/**
 * One published distribution of election times, with the settings that produced it. Times are in
 * milliseconds.
 */
export interface PublishedRow {
  readonly name: string;
  readonly setting: ElectionSetting;
  /** Whether the measured time ends when the leader is elected or when the other members know of it. */
  readonly until: "elected" | "announced";
  readonly meanMs: number | undefined;
  /** An upper quantile and its value. */
  readonly tail: { readonly fraction: number; readonly ms: number } | undefined;
  /** A lower bound on the median, for the result that the paper describes as "consistently over". */
  readonly medianAboveMs: number | undefined;
}

/**
 * The time from a candidate's timeout until the other members know it as leader, in an uncontested election.
 * It corresponds to the paper's broadcast time ("network round trip plus disk write of roughly 15 ms"). It is
 * the only constant that was fitted to the paper's results.
 */
export const BROADCAST_US: Micros = 13 * MILLISECOND;

/** An assumed latency for an RPC over Gigabit Ethernet. It is small compared with a disk write. */
const LAN: Span = { fromUs: 50, toUs: 150 };
/**
 * An uncontested election takes three consecutive messages: RequestVote, its response and the first
 * AppendEntries.
 */
const MESSAGES_PER_ELECTION = 3;
/**
 * An uncontested election takes five consecutive disk writes: one by the candidate, two by a voter and two by
 * the new leader (see `writesOf`).
 */
const WRITES_PER_ELECTION = 5;
const LAN_DISK_WRITE_US: Micros = Math.round(
  (BROADCAST_US - (MESSAGES_PER_ELECTION * (LAN.fromUs + LAN.toUs)) / 2) / WRITES_PER_ELECTION,
);

function lanSetting(fromMs: number, toMs: number, limitUs: Micros): ElectionSetting {
  return {
    servers: 5,
    // The four surviving members have logs of different lengths. The member with the longest log can win with
    // any two other votes. The second needs the votes of both members with shorter logs, and those two cannot
    // win.
    logLengths: [4, 3, 2, 1],
    electionTimeout: { fromUs: fromMs * MILLISECOND, toUs: toMs * MILLISECOND },
    // LogCabin's RaftConsensus::setElectionTimer rounds the timeout to whole milliseconds.
    timerStepUs: MILLISECOND,
    oneWay: LAN,
    diskWriteUs: LAN_DISK_WRITE_US,
    heartbeatIntervalUs: (fromMs * MILLISECOND) / 2,
    limitUs,
  };
}

function lanRow(fromMs: number, toMs: number, meanMs: number, p95Ms: number): PublishedRow {
  return {
    name: `${fromMs}-${toMs}`,
    setting: lanSetting(fromMs, toMs, 60 * SECOND),
    until: "announced",
    meanMs,
    tail: { fraction: 0.95, ms: p95Ms },
    medianAboveMs: undefined,
  };
}

/**
 * The curves in both graphs of the Raft paper's figure 16, named by their election timeout range in ms. The
 * 150-300 curve appears in both graphs.
 */
export const FIGURE_16: readonly PublishedRow[] = [
  {
    name: "150-150",
    setting: lanSetting(150, 150, 20 * SECOND),
    until: "announced",
    meanMs: undefined,
    tail: undefined,
    medianAboveMs: 10_000,
  },
  lanRow(150, 151, 1530.2, 4008.4),
  lanRow(150, 155, 343.4, 763.9),
  lanRow(150, 175, 163.3, 313.6),
  lanRow(150, 200, 155.6, 296.3),
  lanRow(150, 300, 180.3, 265.2),
  lanRow(12, 24, 34.6, 66.8),
  lanRow(25, 50, 47.6, 83.1),
  lanRow(50, 100, 71.2, 119.8),
  lanRow(100, 200, 125.2, 182.5),
];

function wanRow(failed: number, meanMs: number, p999Ms: number): PublishedRow {
  return {
    name: `${failed} of 5 failed`,
    setting: {
      servers: 5,
      logLengths: Array.from({ length: 5 - failed }, () => 1),
      electionTimeout: { fromUs: 300 * MILLISECOND, toUs: 600 * MILLISECOND },
      timerStepUs: 1,
      oneWay: { fromUs: 30 * MILLISECOND, toUs: 40 * MILLISECOND },
      diskWriteUs: 0,
      heartbeatIntervalUs: undefined,
      limitUs: 60 * SECOND,
    },
    until: "elected",
    meanMs,
    tail: { fraction: 0.999, ms: p999Ms },
    medianAboveMs: undefined,
  };
}

/**
 * The dissertation's simulated WAN elections with 0, 1 and 2 failed servers. The curve for two failures runs
 * off the left-hand plot at 2.3 s, so its mean is the value marked on the curve, and its 99.9th percentile
 * comes from the logarithmic right-hand plot. The dissertation's text rounds these to "about 650 ms" and "3
 * s".
 */
export const WAN: readonly PublishedRow[] = [
  wanRow(0, 429.9, 1021.7),
  wanRow(1, 468.6, 1425),
  wanRow(2, 631.6, 2853.3),
];

/** A split-vote case with its published probability, which is rounded. */
export interface PublishedSplit extends SplitVoteCase {
  readonly published: number;
}

export const SPLIT_VOTES: readonly PublishedSplit[] = [
  { servers: 5, alive: 4, latency: 0.01, published: 0.0006 },
  { servers: 5, alive: 4, latency: 0.1, published: 0.0523 },
  { servers: 5, alive: 4, latency: 0.2, published: 0.1808 },
  { servers: 5, alive: 3, latency: 0.2, published: 0.488 },
  { servers: 9, alive: 5, latency: 0.1, published: 0.41 },
  { servers: 9, alive: 5, latency: 0.2, published: 0.672 },
];

const SPLIT_RANGE_US: Micros = SECOND;

/**
 * Returns the settings for measuring split votes in a single term. The simulation ends once the latest
 * possible first timeout and one round trip have passed.
 */
export function splitSetting({ servers, alive, latency }: SplitVoteCase): ElectionSetting {
  const oneWayUs = Math.round(latency * SPLIT_RANGE_US);
  return {
    servers,
    logLengths: Array.from({ length: alive }, () => 1),
    electionTimeout: { fromUs: SPLIT_RANGE_US, toUs: 2 * SPLIT_RANGE_US },
    timerStepUs: 1,
    oneWay: { fromUs: oneWayUs, toUs: oneWayUs },
    diskWriteUs: 0,
    heartbeatIntervalUs: undefined,
    limitUs: 2 * SPLIT_RANGE_US + 2 * oneWayUs,
  };
}
