/** The kernel-side data of a connection: endpoint states, timers, segments and dials. */
import type { Micros } from "../../base/units/time.ts";
import type { HeartbeatId } from "./types.ts";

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

/**
 * The timers of an endpoint. Each time a timer is armed, it gets a new generation number, so that its earlier
 * events can be ignored.
 */
export const EndpointTimer = {
  RETRANSMIT: 0,
  /** A retransmission of the oldest unacknowledged segment (the head) arrives at the other host. */
  HEAD: 1,
  /** The ACK of a retransmitted segment arrives. */
  ACK: 2,
  /** The third duplicate ACK arrives, which triggers a fast retransmit. */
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
/** A placeholder for the content of a segment object that is kept for reuse. */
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

/** One application message or control segment in a send queue, with its send, arrival and ACK times. */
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
  /**
   * Whether this segment arrives after an earlier segment was lost. The receiver then buffers it until the
   * lost one has been retransmitted.
   */
  isBehindHole: boolean;
  /**
   * Whether this heartbeat was lost on its first transmission. The heartbeat id decides only that first loss,
   * and retransmissions use the path's ordinary random sequence.
   */
  wasLost: boolean;
}

/** The state of a dial. */
export interface Dial {
  readonly purpose: NonNullable<unknown>;
  /**
   * If the connection is dialled to send a heartbeat, this is the heartbeat's id. It determines the delay and
   * loss of the first SYN and its response.
   */
  readonly heartbeatId: HeartbeatId | undefined;
  tries: number;
  /**
   * Identifies the process that was listening when the SYN arrived, by the number of process exits on that
   * host until then. It is -1 if the dial is refused.
   */
  listenerGeneration: number;
}
