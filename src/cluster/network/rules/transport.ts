/**
 * The time that one request and its response spend on a link that delays and loses packets. Each is taken to fit
 * into one packet. The timers are those of Linux (include/net/tcp.h) and RFC 6298.
 */
import { type Micros, SECOND } from "../../../base/units/time.ts";
import { blend, type Durations, expectedUs, fixed, sum } from "./durations.ts";
import {
  failureAfter,
  failureProbability,
  INSTANT,
  type OutcomeTimes,
  oneOf,
  SILENCE_US,
  sequence,
  successAfter,
} from "./outcome.ts";

/** TCP_TIMEOUT_INIT: a lost SYN is sent again after this time. */
const SYN_TIMEOUT_US = SECOND;
/** net.ipv4.tcp_syn_retries and net.ipv4.tcp_retries2. */
const SYN_RETRIES = 6;
const DATA_RETRIES = 15;
/** The delay caused by a lost packet: Linux's minimum retransmission timeout. */
const RETRANSMISSION_US = 200_000;
/** TCP_RTO_MAX. */
const RETRANSMISSION_MAX_US = 120 * SECOND;
/**
 * A stream is assumed to stall if three packets in a row stay unacknowledged: a message, the next one, whose
 * acknowledgement would reveal the gap, and the loss probe (RFC 8985).
 */
const LOSSES_BEFORE_STALL = 3;
/** The number of values that stand for an arrival at any time between two retransmissions. */
const ARRIVALS = 16;
/** The payload of an Ethernet frame with TCP timestamps. */
const SEGMENT_BYTES = 1448;

export interface Direction {
  readonly delays: Durations;
  /** The fraction of packets that are lost. */
  readonly loss: number;
}

/**
 * A TCP connection that is opened for the request, one that is open already, one whose messages arrive in order behind
 * those of other requests, or a UDP datagram. On a `serialStream`, a message also waits while a lost packet of the
 * previous exchange is sent again.
 */
export type Transport = "newConnection" | "keepAlive" | "stream" | "serialStream" | "datagram";

export function exchange(transport: Transport, there: Direction, back: Direction): OutcomeTimes {
  const roundTrip = successAfter(sum(there.delays, back.delays));
  const roundTripLoss = 1 - (1 - there.loss) * (1 - back.loss);
  if (transport === "datagram") return unlessLost(roundTrip, roundTripLoss);
  const timeoutUs = RETRANSMISSION_US + expectedUs(roundTrip.succeeds);
  const resent = [
    retransmissions(there.loss, timeoutUs, DATA_RETRIES),
    retransmissions(back.loss, timeoutUs, DATA_RETRIES),
  ];
  const data = resent.reduce(sequence, roundTrip);
  if (transport === "newConnection")
    return [retransmissions(roundTripLoss, SYN_TIMEOUT_US, SYN_RETRIES), roundTrip].reduce(sequence, data);
  if (transport === "keepAlive" || roundTripLoss === 0) return data;
  const previous = transport === "serialStream" ? resent : [];
  return [restOfStall(roundTripLoss, timeoutUs), ...previous].reduce(sequence, data);
}

/**
 * A client closes a connection whose request has timed out, so its next request needs a new one. In the long run, as
 * many connections are closed as are opened successfully.
 */
export function withReconnects(kept: OutcomeTimes, fresh: OutcomeTimes, timeoutUs: Micros): OutcomeTimes {
  const closed = failureProbability(kept, timeoutUs);
  if (closed === 0) return kept;
  return oneOf([
    [1 - failureProbability(fresh, timeoutUs), kept],
    [closed, fresh],
  ]);
}

/**
 * The rate to which congestion control limits one connection (Padhye et al., SIGCOMM 1998, with Linux's timeout, and
 * counting only delivered segments). It is Infinity without loss.
 */
export function congestedBytesPerSecond(loss: number, roundTripUs: Micros): number {
  const timeouts = Math.min(1, 3 * Math.sqrt((3 * loss) / 8)) * loss * (1 + 32 * loss * loss);
  const segmentUs = roundTripUs * Math.sqrt((2 * loss) / 3) + (RETRANSMISSION_US + roundTripUs) * timeouts;
  return ((1 - loss) * SEGMENT_BYTES * SECOND) / segmentUs;
}

/** A fraction of the requests gets no response at all. */
export function unlessLost(outcome: OutcomeTimes, lost: number): OutcomeTimes {
  return oneOf([
    [1 - lost, outcome],
    [lost, failureAfter(SILENCE_US)],
  ]);
}

/**
 * How long a message waits for the stall in which it finds its stream. A stalled sender repeats only its oldest packet,
 * and needs the acknowledgement too. Each interval of its back-off is weighted by its probability and its length, against
 * one minimum timeout in which the stream flows. Once half of the round trips fail, which is at 29 % loss each way,
 * the intervals grow faster than they become rare, and the stream is stalled most of the time.
 */
function restOfStall(roundTripLoss: number, firstTimeoutUs: Micros): OutcomeTimes {
  const parts: [number, OutcomeTimes][] = [[RETRANSMISSION_US, INSTANT]];
  let [reached, timeoutUs] = [1, firstTimeoutUs];
  for (let lost = 0; lost < LOSSES_BEFORE_STALL; lost++) reached *= roundTripLoss;
  for (let sent = 1; sent <= DATA_RETRIES; sent++) {
    const nextUs = Math.min(RETRANSMISSION_MAX_US, 2 * timeoutUs);
    const later = retransmissions(roundTripLoss, nextUs, DATA_RETRIES - sent);
    parts.push([reached * timeoutUs, sequence(anyTimeUpTo(timeoutUs), later)]);
    [reached, timeoutUs] = [reached * roundTripLoss, nextUs];
  }
  return oneOf(parts);
}

function anyTimeUpTo(limitUs: Micros): OutcomeTimes {
  const at = (nth: number): Durations => fixed((limitUs * (nth + 0.5)) / ARRIVALS);
  return successAfter(blend(Array.from({ length: ARRIVALS }, (_, nth) => [1 / ARRIVALS, at(nth)])));
}

/** The time until one transmission of a packet gets through. The timeout doubles after each loss. */
function retransmissions(loss: number, firstTimeoutUs: Micros, retries: number): OutcomeTimes {
  const parts: [number, Durations][] = [];
  let [allLost, waitedUs, timeoutUs] = [1, 0, firstTimeoutUs];
  for (let sent = 0; sent <= retries; sent++) {
    parts.push([allLost * (1 - loss), fixed(waitedUs)]);
    allLost *= loss;
    waitedUs += timeoutUs;
    timeoutUs = Math.min(RETRANSMISSION_MAX_US, 2 * timeoutUs);
  }
  return { succeeds: blend(parts), fails: fixed(waitedUs, allLost) };
}
