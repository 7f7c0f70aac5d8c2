/**
 * The TCP three-way handshake.
 *
 * How long a dial takes decides how soon members reconnect after a failure, so each packet is simulated. The
 * SYN is retransmitted with exponential backoff. When the SYN-ACK arrives, the dialling process can send, and
 * the final ACK gives the listening process its socket. A host without a listener refuses the connection.
 */
import { assert, present } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { HostId } from "../model.ts";
import type { Connections } from "./connections.ts";
import type { Kernel, TcpEndpoint } from "./endpoint.ts";
import type { KeepAlive } from "./keep-alive.ts";
import { ACCEPT, type Dial, EndpointState, EndpointTimer } from "./kernel.ts";
import { kernelTimerUs, type TcpPath } from "./path.ts";
import type { HeartbeatId, Listener, Socket, SocketOwner } from "./types.ts";

/** The initial SYN retransmission timeout, which doubles with each retry (RFC 6298). */
const SYN_TIMEOUT_US: Micros = SECOND;
/**
 * net.ipv4.tcp_syn_retries. The retries are sent after 1, 3, 7, 15, 31 and 63 s, and the dial fails after 127
 * s.
 */
const SYN_RETRIES = 6;

/** The parameters of a dial. */
export interface DialRequest {
  readonly path: TcpPath;
  readonly reversePath: TcpPath;
  readonly purpose: NonNullable<unknown>;
  /** The dial timeout. If it is 0, only the kernel's limit on SYN retries applies. */
  readonly timeoutUs: Micros;
  readonly owner: SocketOwner;
}

/** When a dial's SYN is sent, when it arrives, and when the response arrives. */
export interface DialTimes {
  readonly sentUs: Micros;
  readonly arriveUs: Micros;
  readonly responseUs: Micros;
}

export class Handshakes {
  readonly #kernel: Kernel;
  readonly #connections: Connections;
  readonly #keepAlive: KeepAlive;
  readonly #listeners: (Listener | undefined)[] = [];
  /** Number of process exits on each host, which distinguishes one process from the next. */
  readonly #exits: number[];
  /** Number of active {@link blockDials} calls for each host. */
  readonly #blockCounts: number[];

  /** `hosts` is the number of hosts. */
  constructor(kernel: Kernel, connections: Connections, keepAlive: KeepAlive, hosts: number) {
    this.#kernel = kernel;
    this.#connections = connections;
    this.#keepAlive = keepAlive;
    this.#exits = Array.from({ length: hosts }, () => 0);
    this.#blockCounts = Array.from({ length: hosts }, () => 0);
  }

  // Listeners.

  listen(host: HostId, listener: Listener): void {
    this.#listeners[host] = listener;
  }

  /** Removes the listener when the host's process exits. */
  exit(host: HostId): void {
    this.#listeners[host] = undefined;
    this.#exits[host] = (this.#exits[host] as number) + 1;
  }

  /** Refuses every dial to or from this host until a matching call of {@link unblockDials}. */
  blockDials(host: HostId): void {
    this.#blockCounts[host] = (this.#blockCounts[host] as number) + 1;
  }

  unblockDials(host: HostId): void {
    this.#blockCounts[host] = (this.#blockCounts[host] as number) - 1;
    assert((this.#blockCounts[host] as number) >= 0, "unblockDials was called without blockDials");
  }

  acceptsDials({ from, to }: TcpPath): boolean {
    return this.#listeners[to] !== undefined && this.#blockCounts[from] === 0 && this.#blockCounts[to] === 0;
  }

  // The packets of a dial, in order.

  dial(
    { path, reversePath, purpose, timeoutUs, owner }: DialRequest,
    heartbeatId: HeartbeatId | undefined,
  ): Socket {
    const dialler = this.#connections.add(path, reversePath, owner, {
      purpose,
      heartbeatId,
      tries: 0,
      listenerGeneration: -1,
    });
    this.sendSyn(dialler);
    if (timeoutUs > 0) dialler.timers.arm(EndpointTimer.DIAL_TIMEOUT, this.#kernel.clock.now + timeoutUs);
    return dialler;
  }

  /**
   * Like {@link dial}, for a dial that began while redials were not being simulated (see redial.ts). It
   * continues from the point that `times` says it has reached by now.
   */
  resumeDial({ path, reversePath, purpose, timeoutUs, owner }: DialRequest, times: DialTimes): Socket {
    const { now } = this.#kernel.clock;
    const dial = { purpose, heartbeatId: undefined, tries: 1, listenerGeneration: -1 };
    const dialler = this.#connections.add(path, reversePath, owner, dial);
    if (times.arriveUs >= now) dialler.timers.arm(EndpointTimer.SYN, times.arriveUs);
    else dialler.timers.arm(EndpointTimer.SYN_RESPONSE, times.responseUs);
    dialler.timers.arm(EndpointTimer.SYN_RETRY, Math.max(now, kernelTimerUs(times.sentUs, SYN_TIMEOUT_US)));
    if (timeoutUs > 0) dialler.timers.arm(EndpointTimer.DIAL_TIMEOUT, times.sentUs + timeoutUs);
    return dialler;
  }

  /** Sends or retransmits the SYN. */
  sendSyn(dialler: TcpEndpoint): void {
    const { now } = this.#kernel.clock;
    const dial = dialOf(dialler);
    if (dial.tries > SYN_RETRIES) {
      this.#connections.destroy(dialler, "dialTimeout");
      return;
    }
    dial.tries++;
    if (dialler.path.isUp && !dialler.path.losesDial(heartbeatIdOf(dial)))
      dialler.timers.arm(EndpointTimer.SYN, now + dialler.path.delayUs(heartbeatIdOf(dial)));
    dialler.timers.arm(EndpointTimer.SYN_RETRY, kernelTimerUs(now, SYN_TIMEOUT_US * 2 ** (dial.tries - 1)));
  }

  /** Handles the arrival of the SYN at the other host. */
  synArrives(dialler: TcpEndpoint): void {
    const dial = dialOf(dialler);
    dial.listenerGeneration = this.acceptsDials(dialler.path) ? (this.#exits[dialler.remote] as number) : -1;
    if (dialler.reversePath.isUp && !dialler.reversePath.losesDial(heartbeatIdOf(dial)))
      dialler.timers.arm(
        EndpointTimer.SYN_RESPONSE,
        this.#kernel.clock.now + dialler.reversePath.delayUs(heartbeatIdOf(dial)),
      );
  }

  /** Handles the response to the SYN, which either opens the dialling endpoint or refuses the connection. */
  synResponseArrives(dialler: TcpEndpoint): void {
    if (dialOf(dialler).listenerGeneration === -1) {
      this.#kernel.counters.refusals++;
      this.#connections.destroy(dialler, "refused");
      return;
    }
    for (const timer of [EndpointTimer.SYN, EndpointTimer.SYN_RETRY, EndpointTimer.DIAL_TIMEOUT])
      dialler.timers.disarm(timer);
    dialler.state = EndpointState.OPEN;
    dialler.push(ACCEPT, 0, undefined);
    dialler.receivedUs = this.#kernel.clock.now;
    dialler.owner?.connected?.(dialler);
  }

  /**
   * Handles the final ACK at the dialled endpoint. Returns whether the process that received the SYN is still
   * there to accept the connection.
   */
  accept(dialled: TcpEndpoint): boolean {
    if (dialled.state !== EndpointState.CONNECTING) return false;
    const { purpose, listenerGeneration } = dialOf(dialled.peer);
    const listener = this.#listeners[dialled.local];
    if (listener === undefined || listenerGeneration !== this.#exits[dialled.local]) {
      dialled.drop();
      return false;
    }
    dialled.state = EndpointState.OPEN;
    dialled.receivedUs = this.#kernel.clock.now;
    dialled.owner = listener.accept(dialled, purpose);
    if (!dialled.isHealthy) this.#keepAlive.startTimer(dialled);
    return true;
  }
}

function dialOf(dialler: TcpEndpoint): Dial {
  return present(dialler.dial, "the endpoint did not dial");
}

/**
 * Returns the heartbeat id that determines the delay and loss of this SYN, if any. Only the first SYN uses
 * the dial's id. Retries take their delay and loss from the path's ordinary random sequence.
 */
function heartbeatIdOf({ heartbeatId, tries }: Dial): HeartbeatId | undefined {
  return tries === 1 ? heartbeatId : undefined;
}
