/**
 * A model of Linux TCP between the simulated hosts.
 *
 * How quickly etcd recovers from a failure often depends on TCP, but a packet-level simulation would be too
 * slow. This model covers only the behaviour that a process can observe: ordering, slow start, retransmission
 * with exponential backoff, resets, dial timeouts and keep-alive. An item (one application message) on a
 * healthy connection costs a single event, its arrival.
 *
 * This file handles failures of hosts and links and applies them to the affected connections. Sending and
 * retransmission are in endpoint.ts.
 */
import { assert, present } from "../../base/assert.ts";
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { RandomStreams } from "../../engine/random.ts";
import type { EtcdClock, EtcdHandlers } from "../events.ts";
import type { EtcdModel, HostId, PathModel } from "../model.ts";
import { Connections } from "./connections.ts";
import type { Kernel, TcpCounters, TcpEndpoint } from "./endpoint.ts";
import { Handshakes } from "./handshake.ts";
import { KeepAlive } from "./keep-alive.ts";
import { EndpointState, EndpointTimer } from "./kernel.ts";
import { TcpPath } from "./path.ts";
import { RefusedDials } from "./redial.ts";
import type { HeartbeatId, Listener, Network, Redialler, Socket, SocketOwner } from "./types.ts";

/** A timer event identifies its endpoint and its timer by one number: endpoint id × TIMERS + timer. */
const TIMERS = EndpointTimer.COUNT;

/**
 * The hosts' kernels and the links between them. Register `handlers` with the simulation behind `clock`. A
 * simulation can have only one network, because two would share the event kinds.
 */
export class TcpNetwork implements Network {
  readonly handlers: EtcdHandlers<"tcp-arrive" | "tcp-timer">;
  /** Counts of failures and recoveries over all connections. */
  readonly counters: TcpCounters = {
    retransmissions: 0,
    fastRetransmissions: 0,
    resets: 0,
    refusals: 0,
    dialTimeouts: 0,
    keepAliveProbes: 0,
    timeouts: 0,
  };
  /** Incremented whenever the delay or loss of a path changes. */
  pathChanges = 0;
  /** The number of paths that carry no packets. */
  pathsDown = 0;
  /** The last time at which a path went up or down, or a host began or ceased to accept dials. */
  changedUs: Micros = 0;
  readonly #clock: EtcdClock;
  readonly #hosts: number;
  /** The path between each pair of hosts, at index (sending host) × (number of hosts) + (receiving host). */
  readonly #paths: TcpPath[];
  readonly #isPowered: boolean[];
  readonly #keepAlive: KeepAlive;
  readonly #connections: Connections;
  readonly #handshakes: Handshakes;
  readonly #refused: RefusedDials;
  #lastGeneration = 0;
  /** See {@link skipRetries}. */
  #skipped = { untilUs: 0, dialTimeoutUs: 0 };

  constructor(clock: EtcdClock, model: Pick<EtcdModel, "hosts" | "paths">, streams: RandomStreams) {
    const hosts = model.hosts.length;
    this.#clock = clock;
    this.#hosts = hosts;
    this.#isPowered = model.hosts.map(() => true);
    this.#paths = model.hosts.flatMap((_, from) =>
      model.hosts.map((_, to) => {
        const path = present(model.paths[from]?.[to], `no path from host ${from} to host ${to}`);
        return new TcpPath(from, to, path, streams);
      }),
    );
    const kernel = this.#makeKernel();
    this.#keepAlive = new KeepAlive(kernel);
    this.#connections = new Connections(kernel, this.#keepAlive, hosts);
    this.#handshakes = new Handshakes(kernel, this.#connections, this.#keepAlive, hosts);
    this.#refused = new RefusedDials(kernel, this.#handshakes, streams);
    const { endpoints } = this.#connections;
    this.handlers = {
      "tcp-arrive": (endpoint, epoch) => endpoints[endpoint]?.arrive(epoch),
      "tcp-timer": (subject, generation) => this.#handleTimer(subject, generation),
    };
  }

  /** Continues the random delays and the congestion windows of an idle network with the same connections. */
  takeOver(warm: TcpNetwork): boolean {
    return (
      everyPair(this.#paths, warm.#paths, (own, other) => own.takeOver(other)) &&
      everyPair(this.#connections.endpoints, warm.#connections.endpoints, (own, other) =>
        own && other ? own.takeOver(other) : own === other,
      )
    );
  }

  // Operations of processes.

  dial(
    from: HostId,
    to: HostId,
    purpose: NonNullable<unknown>,
    timeoutUs: Micros,
    owner: SocketOwner,
    heartbeatId?: HeartbeatId,
  ): Socket {
    assert(this.#isPowered[from] === true, "dialled from a host without power");
    const [path, reversePath] = [this.path(from, to), this.path(to, from)];
    return this.#handshakes.dial({ path, reversePath, purpose, timeoutUs, owner }, heartbeatId);
  }

  redial(
    from: HostId,
    to: HostId,
    purpose: NonNullable<unknown>,
    timeoutUs: Micros,
    owner: Redialler,
    firstUs: Micros,
    everyUs: Micros,
  ): (() => void) | undefined {
    const [path, reversePath] = [this.path(from, to), this.path(to, from)];
    return this.#refused.begin({
      path,
      reversePath,
      purpose,
      timeoutUs,
      owner,
      firstUs,
      everyUs,
    });
  }

  listen(host: HostId, listener: Listener): void {
    this.changedUs = this.#clock.now;
    this.#refused.stopSkipping(({ path }) => path.to === host);
    this.#handshakes.listen(host, listener);
  }

  /** The host's sockets send no keep-alive probes, which is the default outside Go programs. */
  disableKeepAlive(host: HostId): void {
    this.#keepAlive.disabledHosts.add(host);
  }

  // Host failures.

  exit(host: HostId): void {
    this.#endProcess(host);
    for (const endpoint of this.#connections.endpointsOn(host)) {
      if (endpoint.state === EndpointState.OPEN) this.#connections.close(endpoint);
      else if (endpoint.state === EndpointState.CONNECTING && endpoint.isDialler)
        this.#connections.remove(endpoint);
    }
  }

  powerOff(host: HostId): void {
    this.#endProcess(host);
    for (const endpoint of this.#connections.endpointsOn(host)) {
      if (endpoint.state === EndpointState.CONNECTING && endpoint.isDialler)
        this.#connections.remove(endpoint);
      else endpoint.drop();
    }
    this.#isPowered[host] = false;
    this.#refreshHost(host);
    for (const endpoint of this.#connections.endpointsOn(host))
      if (endpoint.peer.state === EndpointState.GONE) this.#connections.remove(endpoint);
  }

  #endProcess(host: HostId): void {
    this.changedUs = this.#clock.now;
    this.#refused.cancelFrom(host);
    this.#handshakes.exit(host);
  }

  powerOn(host: HostId): void {
    this.#isPowered[host] = true;
    this.#refreshHost(host);
  }

  #refreshHost(host: HostId): void {
    for (let other = 0; other < this.#hosts; other++) {
      this.#refresh(this.path(host, other));
      if (other !== host) this.#refresh(this.path(other, host));
    }
  }

  /**
   * Makes all new connections to or from this host fail, as an expired certificate would. Established
   * connections are not affected.
   */
  blockDials(host: HostId): void {
    this.changedUs = this.#clock.now;
    this.#handshakes.blockDials(host);
  }

  /** Undoes one call of {@link blockDials}. */
  unblockDials(host: HostId): void {
    this.changedUs = this.#clock.now;
    this.#refused.stopSkipping(({ path }) => path.to === host || path.from === host);
    this.#handshakes.unblockDials(host);
  }

  // Link failures.

  partition(from: HostId, to: HostId): void {
    const path = this.path(from, to);
    path.partitions++;
    this.#refresh(path);
  }

  heal(from: HostId, to: HostId): void {
    const path = this.path(from, to);
    assert(path.partitions > 0, "healed a path that is not partitioned");
    path.partitions--;
    this.#refresh(path);
  }

  setPath(from: HostId, to: HostId, model: PathModel): void {
    const path = this.path(from, to);
    this.#stopSkippingDials(path);
    path.set(model);
    this.pathChanges++;
  }

  /** Updates a path after a partition starts or heals, or after a host loses or regains power. */
  #refresh(path: TcpPath): void {
    const carries =
      path.partitions === 0 && this.#isPowered[path.from] === true && this.#isPowered[path.to] === true;
    if (carries === path.isUp) return;
    this.changedUs = this.#clock.now;
    this.pathsDown += carries ? -1 : 1;
    this.#stopSkippingDials(path);
    if (carries) this.#bringUp(path);
    else this.#bringDown(path);
  }

  /**
   * Repeated dials that are certain to be refused are not simulated one by one (see redial.ts). This resumes
   * simulating those that use a path which is about to change.
   */
  #stopSkippingDials(changed: TcpPath): void {
    this.#refused.stopSkipping(({ path, reversePath }) => path === changed || reversePath === changed);
  }

  #bringUp(path: TcpPath): void {
    path.isUp = true;
    for (const endpoint of this.#connections.endpointsFrom(path.from, path.to)) {
      if (!endpoint.reversePath.isUp) continue;
      endpoint.healthySinceUs = this.#clock.now;
      endpoint.peer.healthySinceUs = this.#clock.now;
    }
  }

  #bringDown(path: TcpPath): void {
    const senders = this.#connections.endpointsFrom(path.from, path.to);
    for (const sender of senders)
      for (const endpoint of [sender, sender.peer]) {
        this.#keepAlive.recordReceivedPings(endpoint);
        endpoint.queueUnacknowledgedPing();
      }
    path.isUp = false;
    for (const endpoint of senders) {
      endpoint.onPathDown();
      endpoint.peer.onReversePathDown();
      this.#keepAlive.startTimer(endpoint);
      this.#keepAlive.startTimer(endpoint.peer);
      endpoint.pings.startSending(this.#clock.now);
      endpoint.peer.pings.startSending(this.#clock.now);
    }
  }

  // Queries.

  isReachable(from: HostId, to: HostId): boolean {
    return this.path(from, to).isUp;
  }

  /** Whether a dial that reaches the other host is accepted. */
  acceptsDials(from: HostId, to: HostId): boolean {
    return this.#handshakes.acceptsDials(this.path(from, to));
  }

  /**
   * Returns the network delay of the heartbeat or heartbeat response with this id. The delay is the same
   * whether the message is simulated or idle fast-forward skips it.
   */
  heartbeatDelayUs(from: HostId, to: HostId, heartbeatId: HeartbeatId): Micros {
    return this.path(from, to).delayUs(heartbeatId);
  }

  losesHeartbeat(from: HostId, to: HostId, heartbeatId: HeartbeatId): boolean {
    return this.path(from, to).losesHeartbeat(heartbeatId);
  }

  maxDelayUs(from: HostId, to: HostId): Micros {
    return this.path(from, to).maxDelayUs;
  }

  lossOf(from: HostId, to: HostId): number {
    return this.path(from, to).loss;
  }

  path(from: HostId, to: HostId): TcpPath {
    return present(this.#paths[from * this.#hosts + to], "no path between these hosts");
  }

  /** The number of connections that at least one kernel still knows, for tests and statistics. */
  get connections(): number {
    return this.#connections.endpoints.filter((endpoint) => endpoint?.isDialler).length;
  }

  /** Whether an event is a stale timer or arrival of this network, which will be ignored. */
  isStale(kind: number, subject: number, detail: number): boolean {
    const { kinds } = this.#clock;
    const { endpoints } = this.#connections;
    if (kind === kinds["tcp-timer"]) {
      const timer = subject % TIMERS;
      return endpoints[(subject - timer) / TIMERS]?.timers.isCurrent(timer, detail) !== true;
    }
    return kind === kinds["tcp-arrive"] && endpoints[subject]?.isExpecting(detail) !== true;
  }

  // Idle fast-forward during a partition (steady-partition.ts).

  /** Whether an event is a timer of a connection between two of `hosts` that cannot deliver anything. */
  isCutOff(kind: number, subject: number, hosts: readonly HostId[]): boolean {
    if (kind !== this.#clock.kinds["tcp-timer"]) return false;
    const endpoint = this.#connections.endpoints[Math.floor(subject / TIMERS)];
    return endpoint?.isCutOff === true && hosts.includes(endpoint.local) && hosts.includes(endpoint.remote);
  }

  /**
   * Skips the pings and the repeated dials before `untilUs`. Each dial that is in progress must be one that
   * times out after `dialTimeoutUs` and is repeated at once, or one that has no effect. No path may change until
   * `dialTimeoutUs` after `untilUs`, by when every dial has been replaced by one that is simulated.
   */
  skipRetries(untilUs: Micros, dialTimeoutUs: Micros): void {
    this.#skipped = { untilUs, dialTimeoutUs };
  }

  /** Postpones a repeating timer by whole periods, so that it keeps its phase. Returns false for other timers. */
  #skipRetry(endpoint: TcpEndpoint, timer: number): boolean {
    const { now } = this.#clock;
    const { untilUs, dialTimeoutUs } = this.#skipped;
    if (timer === EndpointTimer.PING) endpoint.pings.armNext(untilUs);
    else if (timer === EndpointTimer.DIAL_TIMEOUT)
      endpoint.timers.arm(timer, now + Math.ceil((untilUs - now) / dialTimeoutUs) * dialTimeoutUs);
    else return timer === EndpointTimer.SYN_RETRY;
    return true;
  }

  // Event handling.

  #makeKernel(): Kernel {
    const clock = this.#clock;
    const arrive = clock.kinds["tcp-arrive"];
    const timerKind = clock.kinds["tcp-timer"];
    return {
      clock,
      counters: this.counters,
      generation: () => ++this.#lastGeneration,
      scheduleArrival: (atUs, endpoint, epoch) => clock.schedule(atUs, arrive, endpoint, epoch),
      scheduleTimer: (atUs, endpoint, timer, generation) =>
        clock.schedule(atUs, timerKind, endpoint * TIMERS + timer, generation),
      accept: (endpoint) => this.#handshakes.accept(endpoint),
      sendReset: (sender) => this.#connections.sendReset(sender),
      destroy: (notified, reason) => this.#connections.destroy(notified, reason),
      timeOut: (endpoint) => this.#connections.timeOut(endpoint),
      close: (endpoint) => this.#connections.close(endpoint),
    };
  }

  #handleTimer(subject: number, generation: number): void {
    const timer = subject % TIMERS;
    const endpoint = this.#connections.endpoints[(subject - timer) / TIMERS];
    if (endpoint === undefined || !endpoint.timers.expire(timer, generation)) return;
    if (this.#clock.now < this.#skipped.untilUs && this.#skipRetry(endpoint, timer)) return;
    switch (timer) {
      case EndpointTimer.RETRANSMIT:
        endpoint.retransmit();
        break;
      case EndpointTimer.HEAD:
        endpoint.headArrives();
        break;
      case EndpointTimer.ACK:
        endpoint.acknowledged();
        break;
      case EndpointTimer.FAST:
        endpoint.fastRetransmit();
        break;
      case EndpointTimer.PING:
        endpoint.sendPing();
        break;
      case EndpointTimer.RESET:
        this.counters.resets++;
        this.#connections.destroy(endpoint, "reset");
        break;
      case EndpointTimer.KEEP_ALIVE:
        this.#keepAlive.check(endpoint);
        break;
      case EndpointTimer.PROBE:
        this.#keepAlive.probeArrives(endpoint);
        break;
      case EndpointTimer.PROBE_RESPONSE:
        this.#keepAlive.probeAnswered(endpoint);
        break;
      case EndpointTimer.SYN:
        this.#handshakes.synArrives(endpoint);
        break;
      case EndpointTimer.SYN_RESPONSE:
        this.#handshakes.synResponseArrives(endpoint);
        break;
      case EndpointTimer.SYN_RETRY:
        this.#handshakes.sendSyn(endpoint);
        break;
      case EndpointTimer.DIAL_TIMEOUT:
        this.counters.dialTimeouts++;
        this.#connections.destroy(endpoint, "dialTimeout");
        break;
      default:
        assert(false, `unknown endpoint timer ${timer}`);
    }
  }
}
