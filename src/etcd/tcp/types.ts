/** The TCP interface that the rest of the etcd model uses. An item is one application message. */
import type { Micros } from "../../base/units/time.ts";
import type { HostId, PathModel } from "../model.ts";

/** The reason why a connection ended, as seen by one endpoint. */
export type CloseReason =
  /** The other side sent a FIN, because its process closed the socket or exited. */
  | "closed"
  /** The other host sent a reset, because it no longer knows the connection. */
  | "reset"
  /** No process is listening on the other host. */
  | "refused"
  /** The dial got no response before its timeout. */
  | "dialTimeout"
  /** Retransmissions or keep-alive probes went unanswered for too long. */
  | "timeout";

/** A process's endpoint of a connection. */
export interface Socket {
  readonly local: HostId;
  readonly remote: HostId;
  /** Whether the socket can still be written to, as far as this endpoint knows. */
  readonly isOpen: boolean;
  /**
   * Sends one item of size `bytes` without blocking. Items arrive once and in order, unless the connection
   * breaks first. The socket must be open.
   *
   * If `heartbeatId` is given, the item's delay is a function of that id instead of the next value of the
   * path's random sequence. A run that skips idle ticks then sees the same delays as one that does not.
   */
  send(item: NonNullable<unknown>, bytes: number, heartbeatId?: HeartbeatId | undefined): void;
  /**
   * Sends a ping of size `bytes` every `periodUs` from `startUs`, as protocols do to keep a link alive. The
   * other endpoint's owner never sees the pings, and they cost no events while the connection is healthy.
   */
  startPings(periodUs: Micros, startUs: Micros, bytes: number): void;
  /** Sends `bytes` that the other endpoint's owner never sees, in place of items that were not simulated. */
  sendPadding(bytes: number): void;
  /**
   * Whether unacknowledged data may have been lost, so that new data may have to wait for a retransmission to
   * succeed.
   */
  readonly isStalled: boolean;
  /** When the current or latest stall began. */
  readonly stalledSinceUs: Micros;
  /**
   * Whether both endpoints are open, both directions are up and no data may have been lost. A message sent
   * now arrives after the path's delay and is acknowledged, unless it is randomly lost.
   */
  readonly isClean: boolean;
  /** Whether every item that has yet to arrive has a heartbeat id. */
  readonly sendsOnlyHeartbeats: boolean;
  /** The bytes that were passed to `send` and are not yet acknowledged. */
  readonly unacknowledgedBytes: number;
  /**
   * Whether idle fast-forward may call {@link recordSkipped} instead of sending small messages, given that
   * they are sent every `everyUs` with a jitter of up to `spreadUs`.
   */
  canSkip(everyUs: Micros, spreadUs: Micros): boolean;
  /**
   * Updates the connection as if `items` small messages had been sent `everyUs` apart. The last one would
   * have been sent at `lastUs` and would have arrived at `arriveUs`. Idle fast-forward uses this for the
   * heartbeats that it skips.
   */
  recordSkipped(items: number, everyUs: Micros, lastUs: Micros, arriveUs: Micros): void;
  /**
   * Closes this endpoint without calling its owner. Queued data is still delivered, and the other endpoint
   * then sees "closed".
   */
  close(): void;
}

/**
 * Identifies a heartbeat and its response. `incarnation` tells the leader's successive processes apart, and
 * `tick` is the number of the Raft tick that sent the heartbeat.
 */
export interface HeartbeatId {
  readonly incarnation: number;
  readonly tick: number;
}

/**
 * Callbacks for a socket. They are called from the event loop, never from within `send`, `dial` or `close`.
 */
export interface SocketOwner {
  /** Called on the dialling endpoint when the dial succeeds. */
  connected?(socket: Socket): void;
  /** Called when a message arrives. `heartbeatId` is the id that the sender passed to `send`, if any. */
  received(socket: Socket, item: NonNullable<unknown>, heartbeatId?: HeartbeatId): void;
  /** Called when the connection ends, unless this endpoint closed it. */
  closed(socket: Socket, reason: CloseReason): void;
}

/**
 * The owner of repeated dials that are not simulated one by one, because they are certain to be refused (see
 * {@link Network.redial}).
 */
export interface Redialler extends SocketOwner {
  /**
   * Called when the dials are no longer certain to be refused, and the dial that started at `sinceUs` is
   * still in progress. That dial's outcome is reported like that of any other dial.
   */
  dialled(socket: Socket, sinceUs: Micros): void;
  /**
   * Called when the dials are no longer certain to be refused, and no dial is in progress. The owner must
   * make the next dial itself at `nextUs`.
   */
  resumed(nextUs: Micros): void;
}

/** A process that accepts connections on its host. */
export interface Listener {
  /** Returns the owner of the new socket. `purpose` is the value that the dialling process passed. */
  accept(socket: Socket, purpose: NonNullable<unknown>): SocketOwner;
}

export interface Network {
  /**
   * Dials a host, and later calls `owner.connected` or `owner.closed`. With a `timeoutUs` of 0, the kernel's
   * limit of about two minutes applies.
   */
  dial(
    from: HostId,
    to: HostId,
    purpose: NonNullable<unknown>,
    timeoutUs: Micros,
    owner: SocketOwner,
    heartbeatId?: HeartbeatId,
  ): Socket;
  /**
   * Dials every `everyUs` from `firstUs` for as long as the dials are certain to be refused. These dials cost
   * no events and are not reported to the owner. Returns a function that cancels them, or undefined if their
   * outcome is not certain: a process is listening, a path is down, or the round trip may be too long.
   */
  redial(
    from: HostId,
    to: HostId,
    purpose: NonNullable<unknown>,
    timeoutUs: Micros,
    owner: Redialler,
    firstUs: Micros,
    everyUs: Micros,
  ): (() => void) | undefined;
  listen(host: HostId, listener: Listener): void;
  /**
   * Ends the host's process, like kill -9. The kernel closes all its sockets and refuses new dials. Data in
   * flight still arrives, and socket owners on this host are not called.
   */
  exit(host: HostId): void;
  /**
   * Cuts the host's power. It stops sending and receiving, and its sockets vanish without notifying their
   * peers.
   */
  powerOff(host: HostId): void;
  /** Restores the host's power. Its kernel responds to packets of old connections with a reset. */
  powerOn(host: HostId): void;
  /**
   * Drops all packets from one host to another, including those in flight. Each call needs its own call of
   * `heal`.
   */
  partition(from: HostId, to: HostId): void;
  heal(from: HostId, to: HostId): void;
  /** Changes the delay and loss of a path. */
  setPath(from: HostId, to: HostId, path: PathModel): void;
  /**
   * Whether packets can currently pass from one host to another, which requires no partition and power on
   * both hosts.
   */
  isReachable(from: HostId, to: HostId): boolean;
}
