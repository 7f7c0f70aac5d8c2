/**
 * An etcd client process, modelled on HTTP/1.1 with connection pooling. Each call in flight has its own
 * connection. Idle connections are reused, most recently used first. If none is idle, the client dials a new
 * one and sends the request when the handshake completes. A timeout closes the call's connection, so a late
 * response is never seen.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { SlotTable } from "../../engine/slots.ts";
import type { EtcdClock } from "../events.ts";
import type { HostId } from "../model.ts";
import type {
  ClientMessage,
  ErrorCode,
  Request,
  Response,
  WatchRequest,
  WatchResponse,
} from "../requests.ts";
import type { CloseReason, Network, Socket, SocketOwner } from "../tcp/types.ts";

/**
 * The tag that a client passes when it dials a member. The member uses it to tell client connections from
 * peer connections.
 */
export const CLIENT_PURPOSE = { type: "client" } as const;

/** Approximate measured size of a request without its value: path, headers and JSON envelope. */
const REQUEST_BYTES = 150;

/**
 * The result of a call. If `isSent` is false, the request never left this host and cannot have had an effect.
 */
export type CallResult =
  | { readonly type: "response"; readonly response: Response }
  | { readonly type: "timeout"; readonly isSent: boolean }
  | { readonly type: "connection"; readonly reason: CloseReason; readonly isSent: boolean };

/** The reason why a watch ended. */
export type WatchEnd =
  | { readonly type: "connection"; readonly reason: CloseReason }
  /** The watch was not created before the timeout. */
  | { readonly type: "timeout" }
  /**
   * The member cancelled the watch. A positive `compactRevision` means that the requested revisions were
   * compacted.
   */
  | { readonly type: "canceled"; readonly compactRevision: number }
  | { readonly type: "error"; readonly code: ErrorCode; readonly message: string };

/** Callbacks for a watch. They are called only from the event loop, and never after `ended`. */
export interface WatchListener {
  created?(response: Response): void;
  /** Receives events in order. A response without events is a progress notification. */
  events(response: WatchResponse): void;
  ended(end: WatchEnd): void;
}

/** A watch that is open or being created. */
export interface Watch {
  /** Closes the watch's connection. The listener receives no further calls. */
  close(): void;
}

/**
 * An object that can set a client timer with `ClientHost.wakeAt`. Its `wake` method is called when the timer
 * fires.
 */
export interface Sleeper {
  wake(): void;
}

const TIMED_OUT: CallResult = { type: "timeout", isSent: true };
const TIMED_OUT_UNSENT: CallResult = { type: "timeout", isSent: false };

/**
 * One client process on its own host. The simulation routes its "client-timer" events to {@link handleTimer}.
 */
export class ClientHost {
  readonly host: HostId;
  /** The number that identifies this client in simulation events (their `subject` argument). */
  readonly subject: number;
  readonly #clock: EtcdClock;
  readonly #network: Network;
  readonly #timerKind: number;
  readonly #sleepers = new SlotTable<Sleeper>();
  /**
   * Idle connections by member host, with the most recently used last. Some may have closed since they were
   * used.
   */
  readonly #pool: Connection[][] = [];
  #calls = 0;

  constructor(clock: EtcdClock, network: Network, host: HostId, subject: number) {
    this.host = host;
    this.subject = subject;
    this.#clock = clock;
    this.#network = network;
    this.#timerKind = clock.kinds["client-timer"];
  }

  get now(): Micros {
    return this.#clock.now;
  }

  /**
   * Calls `sleeper.wake` once at `atUs`. Timers cannot be cancelled, so the sleeper must ignore stale ones.
   */
  wakeAt(atUs: Micros, sleeper: Sleeper): void {
    this.#clock.schedule(atUs, this.#timerKind, this.subject, this.#sleepers.put(sleeper));
  }

  /** Handles a "client-timer" event of this client. */
  handleTimer(detail: number): void {
    this.#sleepers.take(detail).wake();
  }

  /**
   * Sends a request to the member on `memberHost`, and calls `done` once from the event loop. `timeoutUs`
   * includes the dial. With Infinity, only the network's own timeouts apply.
   */
  call(memberHost: HostId, request: Request, timeoutUs: Micros, done: (result: CallResult) => void): void {
    assert(timeoutUs > 0, "a call's timeout must be positive");
    this.#connection(memberHost).begin(++this.#calls, request, this.#clock.now + timeoutUs, done);
  }

  /**
   * Opens a watch on the member at `memberHost`, using a dedicated connection. The dial and the creation of
   * the watch must complete within `timeoutUs`.
   */
  watch(memberHost: HostId, request: WatchRequest, timeoutUs: Micros, listener: WatchListener): Watch {
    assert(timeoutUs > 0, "a watch's timeout must be positive");
    const watch = new WatchConnection(++this.#calls, request, listener);
    watch.open(this.#network.dial(this.host, memberHost, CLIENT_PURPOSE, 0, watch));
    if (timeoutUs < Number.POSITIVE_INFINITY) this.wakeAt(this.#clock.now + timeoutUs, watch);
    return watch;
  }

  #connection(memberHost: HostId): Connection {
    let pool = this.#pool[memberHost];
    if (pool === undefined) {
      pool = [];
      this.#pool[memberHost] = pool;
    }
    for (let last = pool.pop(); last !== undefined; last = pool.pop()) {
      if (last.isOpen) return last;
    }
    const connection = new Connection(this, pool);
    connection.open(this.#network.dial(this.host, memberHost, CLIENT_PURPOSE, 0, connection));
    return connection;
  }
}

/** Returns the size of a request on the wire, including its values. */
function requestBytes(request: Request): number {
  let bytes = REQUEST_BYTES;
  if (request.type === "put") bytes += valueBytes(request);
  else if (request.type === "txn") {
    for (const operation of request.success) bytes += valueBytes(operation);
    for (const operation of request.failure) bytes += valueBytes(operation);
  }
  return bytes;
}

function valueBytes(operation: Request): number {
  return operation.type === "put" ? (operation.bytes ?? operation.value.length) : 0;
}

/** A connection to one member that carries at most one call at a time. */
class Connection implements SocketOwner, Sleeper {
  readonly #client: ClientHost;
  /** The pool to which the connection returns between calls. */
  readonly #pool: Connection[];
  #socket: Socket | undefined;
  #isConnected = false;
  /**
   * The number of the call in flight, or 0 if there is none. The next fields hold that call's request (until
   * it is sent) and its callback.
   */
  #number = 0;
  #unsent: Request | undefined;
  #done: ((result: CallResult) => void) | undefined;
  #deadlineUs: Micros = Number.POSITIVE_INFINITY;
  /**
   * The time of the earliest pending timeout timer, or Infinity if there is none. The timer is not cancelled
   * when a call completes. When it fires, it is set again for the deadline of the call that is then in
   * flight. Successful calls therefore cost one timer event per timeout period instead of one per call.
   */
  #timerAtUs: Micros = Number.POSITIVE_INFINITY;

  constructor(client: ClientHost, pool: Connection[]) {
    this.#client = client;
    this.#pool = pool;
  }

  get isOpen(): boolean {
    return this.#socket?.isOpen === true;
  }

  open(socket: Socket): void {
    this.#socket = socket;
  }

  begin(number: number, request: Request, deadlineUs: Micros, done: (result: CallResult) => void): void {
    assert(this.#number === 0, "the connection already has a call in flight");
    this.#number = number;
    this.#done = done;
    this.#deadlineUs = deadlineUs;
    if (deadlineUs < this.#timerAtUs) this.#setTimer(deadlineUs);
    if (this.#isConnected) this.#send(request);
    else this.#unsent = request;
  }

  connected(): void {
    this.#isConnected = true;
    const request = this.#unsent;
    if (request === undefined) return;
    this.#unsent = undefined;
    this.#send(request);
  }

  received(_socket: Socket, item: NonNullable<unknown>): void {
    const message = item as ClientMessage;
    assert(
      message.type === "response" && message.number === this.#number,
      "received a response to another request",
    );
    this.#finish({ type: "response", response: message.response }, true);
  }

  closed(_socket: Socket, reason: CloseReason): void {
    this.#socket = undefined;
    if (this.#number === 0) return;
    this.#finish({ type: "connection", reason, isSent: this.#unsent === undefined }, false);
  }

  wake(): void {
    const now = this.#client.now;
    if (now < this.#timerAtUs) return;
    this.#timerAtUs = Number.POSITIVE_INFINITY;
    if (now < this.#deadlineUs) {
      if (this.#deadlineUs < Number.POSITIVE_INFINITY) this.#setTimer(this.#deadlineUs);
      return;
    }
    this.#socket?.close();
    this.#socket = undefined;
    this.#finish(this.#unsent === undefined ? TIMED_OUT : TIMED_OUT_UNSENT, false);
  }

  #setTimer(atUs: Micros): void {
    this.#timerAtUs = atUs;
    this.#client.wakeAt(atUs, this);
  }

  #send(request: Request): void {
    const message: ClientMessage = { type: "request", number: this.#number, request };
    this.#socket?.send(message, requestBytes(request));
  }

  /**
   * Returns the connection to the pool before calling `done`, so that the caller's next call can reuse it.
   */
  #finish(result: CallResult, isReusable: boolean): void {
    const done = this.#done;
    this.#number = 0;
    this.#unsent = undefined;
    this.#done = undefined;
    this.#deadlineUs = Number.POSITIVE_INFINITY;
    if (isReusable) this.#pool.push(this);
    done?.(result);
  }
}

class WatchConnection implements SocketOwner, Sleeper, Watch {
  readonly #number: number;
  readonly #request: WatchRequest;
  readonly #listener: WatchListener;
  #socket: Socket | undefined;
  #isCreated = false;

  constructor(number: number, request: WatchRequest, listener: WatchListener) {
    this.#number = number;
    this.#request = request;
    this.#listener = listener;
  }

  open(socket: Socket): void {
    this.#socket = socket;
  }

  connected(socket: Socket): void {
    const message: ClientMessage = { type: "request", number: this.#number, request: this.#request };
    socket.send(message, REQUEST_BYTES);
  }

  received(socket: Socket, item: NonNullable<unknown>): void {
    if (this.#socket !== socket) return;
    const message = item as ClientMessage;
    if (message.type === "watch") {
      assert(message.response.watch === this.#number, "received events of another watch");
      this.#listener.events(message.response);
      return;
    }
    assert(
      message.type === "response" && message.number === this.#number,
      "received a response to another watch",
    );
    const outcome = message.response.outcome;
    if (outcome.type === "watchCreated") {
      this.#isCreated = true;
      this.#listener.created?.(message.response);
    } else if (outcome.type === "watchCanceled") {
      this.#end({ type: "canceled", compactRevision: outcome.compactRevision });
    } else {
      assert(outcome.type === "error", `unexpected response "${outcome.type}" to a watch`);
      this.#end({ type: "error", code: outcome.code, message: outcome.message });
    }
  }

  closed(_socket: Socket, reason: CloseReason): void {
    this.#socket = undefined;
    this.#listener.ended({ type: "connection", reason });
  }

  /** Handles the timeout for creating the watch. */
  wake(): void {
    if (!this.#isCreated && this.#socket !== undefined) this.#end({ type: "timeout" });
  }

  close(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  #end(end: WatchEnd): void {
    this.#socket?.close();
    this.#socket = undefined;
    this.#listener.ended(end);
  }
}
