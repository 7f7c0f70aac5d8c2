/** The kernel-side data of a connection: endpoint states, timers, segments and dials. */
import type { Micros } from "../../base/units/time.js";
import type { HeartbeatId } from "./types.js";

/** The state of an endpoint in its own kernel. */
export const EndpointState = {
  /** The handshake is in progress. */
  CONNECTING: 0,
  /** A process holds the socket. */
  OPEN: 1,
  /** The process closed the socket or exited, and the kernel is still sending the queued data. */
  ORPHAN: 2,
  /** The kernel no longer knows the connection. */
  GONE: 3,
} as const;

/** The timers of an endpoint. Each has a generation number that identifies its current event. */
export const EndpointTimer = {
  RETRANSMIT: 0,
  /** The retransmitted head arrives at the other host. */
  HEAD: 1,
  /** The ACK of the retransmitted head arrives. */
  ACK: 2,
  /** The third duplicate ACK arrives. */
  FAST: 3,
  PING: 4,
  /** A reset arrives, because the other kernel does not know the connection. */
  RESET: 5,
  KEEP_ALIVE: 6,
  PROBE: 7,
  PROBE_RESPONSE: 8,
  SYN: 9,
  SYN_RESPONSE: 10,
  SYN_RETRY: 11,
  DIAL_TIMEOUT: 12,
  COUNT: 16,
} as const;

/** The contents of control segments, which are never delivered to a process. */
export const ACCEPT: NonNullable<unknown> = Object.freeze({ segment: "final ACK of the handshake" });
export const FIN: NonNullable<unknown> = Object.freeze({ segment: "FIN" });
/** The content of an unused segment. */
export const UNUSED: NonNullable<unknown> = Object.freeze({ segment: "unused" });
export const PING: NonNullable<unknown> = Object.freeze({ segment: "ping" });

/** The clock and the event list that all endpoints of a network share. */
export interface KernelEvents {
  readonly clock: { readonly now: Micros };
  /** Returns a generation number that has not been used before. */
  generation(): number;
  scheduleArrival(atUs: Micros, endpoint: number, generation: number): void;
  scheduleTimer(atUs: Micros, endpoint: number, timer: number, generation: number): void;
}

/** An item in a send queue, with its timing. */
export interface Segment {
  item: NonNullable<unknown>;
  packets: number;
  bytes: number;
  heartbeatId: HeartbeatId | undefined;
  /** When the segment was last sent, or will be sent. */
  sentUs: Micros;
  arriveUs: Micros;
  /** When its ACK is expected to arrive, or Infinity if none is expected. */
  ackUs: Micros;
  /** Whether it arrives after a lost segment, so that the receiver buffers it until the hole is filled. */
  isBehindHole: boolean;
  /** Whether it was already lost once. Its heartbeat id decides only the first transmission. */
  wasLost: boolean;
}

/** The state of a dial. */
export interface Dial {
  readonly purpose: NonNullable<unknown>;
  /** If the dial is for a heartbeat, this determines the delay and loss of the first attempt. */
  readonly heartbeatId: HeartbeatId | undefined;
  tries: number;
  /**
   * Identifies the process that was listening when the SYN arrived, by the host's exit count. It is -1 if
   * none was.
   */
  listenerGeneration: number;
}
