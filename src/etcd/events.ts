/**
 * The event kinds of the etcd model and the clock interface that it needs. The hosting simulation registers
 * the handlers.
 */
import type { Handlers, Simulation } from "../engine/simulation.ts";

export const ETCD_EVENTS = [
  /**
   * A TCP segment arrives. The arguments are the id of the sending endpoint and a generation number, by which
   * stale events are recognised.
   */
  "tcp-arrive",
  /**
   * A TCP timer fires, such as a retransmission, dial or keep-alive timer. The first argument encodes the
   * endpoint and the timer. The second is a generation number, by which stale events are recognised.
   */
  "tcp-timer",
  /**
   * A timer of a member's peer transport fires, such as a redial. The arguments are the member and the table
   * slot that holds the callback.
   */
  "peer-timer",
  /**
   * A member's Raft clock ticks. The arguments are the member and its incarnation, a number that changes at
   * each restart.
   */
  "member-tick",
  /**
   * A member's write-ahead log fsync completes. The arguments are the member and its incarnation, a number
   * that changes at each restart.
   */
  "member-saved",
  /**
   * A member's timer fires, such as its boot delay, a read retry or a lease check. The arguments are the
   * member and the table slot that holds the callback.
   */
  "member-timer",
  /**
   * A client's timer fires, for a timeout or for its next operation. The arguments are the client and the
   * table slot that holds the object to wake.
   */
  "client-timer",
  /**
   * An action scheduled with `EtcdSimulation.at` runs. The argument is the table slot that holds the action.
   */
  "etcd-planned",
] as const;

export type EtcdEvent = (typeof ETCD_EVENTS)[number];

/** The part of a simulation that the etcd model uses. The simulation may have additional event kinds. */
export type EtcdClock = Pick<
  Simulation<EtcdEvent>,
  "now" | "until" | "schedule" | "after" | "kinds" | "idleUntil" | "nextTime" | "nextTimeExcept"
>;

/** Handlers for a subset of the etcd events. */
export type EtcdHandlers<Name extends EtcdEvent> = Pick<Handlers<EtcdEvent>, Name>;
