/**
 * The event kinds of the etcd model and the clock interface that it needs. The hosting simulation registers
 * the handlers.
 */
import type { Handlers, Simulation } from "../engine/simulation.js";

export const ETCD_EVENTS = [
  /** A TCP segment arrives. The arguments are (sending endpoint, epoch). */
  "tcp-arrive",
  /** A retransmission, dial or keep-alive timer fires. The arguments are (endpoint and timer, generation). */
  "tcp-timer",
  /** A timer of a member's peer transport fires, such as a redial. The arguments are (member, slot). */
  "peer-timer",
  /** A member ticks. The arguments are (member, incarnation). */
  "member-tick",
  /** The fsync of a member's raft loop completes. The arguments are (member, incarnation). */
  "member-saved",
  /**
   * A member's timer fires (boot, publish, read retry, lease check and so on). The arguments are (member,
   * slot).
   */
  "member-timer",
  /** A client's timer fires (think time, timeout, next operation). The arguments are (client, slot). */
  "client-timer",
  /** An action scheduled with `EtcdSimulation.at` runs. The argument is its slot. */
  "etcd-planned",
] as const;

export type EtcdEvent = (typeof ETCD_EVENTS)[number];

/** The part of a simulation that the etcd model uses. The simulation may have additional event kinds. */
export type EtcdClock = Pick<
  Simulation<EtcdEvent>,
  "now" | "schedule" | "after" | "kinds" | "idleUntil" | "nextTime" | "nextTimeExcept"
>;

/** Handlers for a subset of the etcd events. */
export type EtcdHandlers<Name extends EtcdEvent> = Pick<Handlers<EtcdEvent>, Name>;
