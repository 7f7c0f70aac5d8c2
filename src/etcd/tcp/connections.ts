/**
 * The table of TCP connections, indexed by endpoint id and by pair of hosts, and the ways in which a
 * connection ends.
 */
import type { HostId } from "../model.ts";
import { type Kernel, TcpEndpoint } from "./endpoint.ts";
import type { KeepAlive } from "./keep-alive.ts";
import { type Dial, EndpointState, EndpointTimer, FIN } from "./kernel.ts";
import type { TcpPath } from "./path.ts";
import type { CloseReason, SocketOwner } from "./types.ts";

export class Connections {
  /** Indexed by endpoint id. Free ids hold undefined. */
  readonly endpoints: (TcpEndpoint | undefined)[] = [];
  readonly #kernel: Kernel;
  readonly #keepAlive: KeepAlive;
  readonly #hosts: number;
  readonly #freeIds: number[] = [];
  /**
   * For each pair of hosts, the endpoints that dialled a connection between them, in dial order. The index is
   * (smaller host id) × (number of hosts) + (larger host id).
   */
  readonly #diallers: Set<TcpEndpoint>[];

  /** `hosts` is the number of hosts. */
  constructor(kernel: Kernel, keepAlive: KeepAlive, hosts: number) {
    this.#kernel = kernel;
    this.#keepAlive = keepAlive;
    this.#hosts = hosts;
    this.#diallers = Array.from({ length: hosts * hosts }, () => new Set<TcpEndpoint>());
  }

  /**
   * Creates both endpoints of a connection and returns the one that dials. `path` leads from the dialling
   * host to the dialled host.
   */
  add(path: TcpPath, reversePath: TcpPath, owner: SocketOwner, dial: Dial): TcpEndpoint {
    const dialler = this.#newEndpoint(path, reversePath, true);
    const dialled = this.#newEndpoint(reversePath, path, false);
    dialler.peer = dialled;
    dialled.peer = dialler;
    dialler.owner = owner;
    dialler.dial = dial;
    this.#between(path.from, path.to).add(dialler);
    return dialler;
  }

  #newEndpoint(path: TcpPath, reversePath: TcpPath, isDialler: boolean): TcpEndpoint {
    const id = this.#freeIds.pop() ?? this.endpoints.length;
    const endpoint = new TcpEndpoint(id, this.#kernel, path, reversePath, isDialler);
    endpoint.receivedUs = this.#kernel.clock.now;
    endpoint.healthySinceUs = this.#kernel.clock.now;
    this.endpoints[id] = endpoint;
    return endpoint;
  }

  #between(a: HostId, b: HostId): Set<TcpEndpoint> {
    return this.#diallers[Math.min(a, b) * this.#hosts + Math.max(a, b)] as Set<TcpEndpoint>;
  }

  /** Returns the endpoints on a host, sorted by remote host and then in dial order. */
  endpointsOn(host: HostId): TcpEndpoint[] {
    return Array.from({ length: this.#hosts }, (_, other) => this.endpointsFrom(host, other)).flat();
  }

  /** Returns the endpoints on `host` that are connected to `to`, in dial order. */
  endpointsFrom(host: HostId, to: HostId): TcpEndpoint[] {
    const endpoints: TcpEndpoint[] = [];
    for (const dialler of this.#between(host, to)) {
      if (dialler.local === host) endpoints.push(dialler);
      if (dialler.remote === host) endpoints.push(dialler.peer);
    }
    return endpoints;
  }

  /**
   * Closes an endpoint when its process closes it or exits. Queued data is still delivered, followed by a
   * FIN.
   */
  close(endpoint: TcpEndpoint): void {
    if (endpoint.state === EndpointState.GONE || endpoint.state === EndpointState.ORPHAN) return;
    if (endpoint.state === EndpointState.CONNECTING || endpoint.peer.state === EndpointState.GONE) {
      this.remove(endpoint);
      return;
    }
    endpoint.state = EndpointState.ORPHAN;
    endpoint.owner = undefined;
    for (const timer of [
      EndpointTimer.KEEP_ALIVE,
      EndpointTimer.PROBE,
      EndpointTimer.PROBE_RESPONSE,
      EndpointTimer.PING,
    ])
      endpoint.timers.disarm(timer);
    endpoint.push(FIN, 0, undefined);
  }

  /** Drops the endpoint after a timeout. The other endpoint is not notified and must detect this itself. */
  timeOut(endpoint: TcpEndpoint): void {
    this.#kernel.counters.timeouts++;
    const { owner, peer } = endpoint;
    endpoint.drop();
    if (peer.state === EndpointState.GONE || peer.state === EndpointState.CONNECTING) this.remove(endpoint);
    else {
      this.#keepAlive.startTimer(peer);
      peer.pings.startSending(this.#kernel.clock.now);
    }
    owner?.closed(endpoint, "timeout");
  }

  /**
   * Sends a TCP reset to `sender`, because the other host does not know its connection. Nothing is sent if
   * the path back to `sender` is down.
   */
  sendReset(sender: TcpEndpoint): void {
    if (
      !sender.reversePath.isUp ||
      sender.state === EndpointState.GONE ||
      sender.timers.isArmed(EndpointTimer.RESET)
    )
      return;
    sender.timers.arm(EndpointTimer.RESET, this.#kernel.clock.now + sender.reversePath.delayUs());
  }

  /** Removes the connection and passes the reason to the owner of `notified`, if it has one. */
  destroy(notified: TcpEndpoint, reason: CloseReason): void {
    const { owner } = notified;
    this.remove(notified);
    owner?.closed(notified, reason);
  }

  /** Removes both endpoints of a connection. */
  remove(endpoint: TcpEndpoint): void {
    const dialler = endpoint.isDialler ? endpoint : endpoint.peer;
    if (!this.#between(dialler.local, dialler.remote).delete(dialler)) return;
    for (const one of [dialler, dialler.peer]) {
      one.discard();
      this.endpoints[one.id] = undefined;
      this.#freeIds.push(one.id);
    }
  }
}
