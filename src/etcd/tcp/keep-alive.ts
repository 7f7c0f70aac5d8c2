/**
 * TCP keep-alive. An endpoint that has received nothing for a long time sends probes, and drops the
 * connection if they go unanswered. This is how an idle connection detects a power failure or a partition.
 *
 * Probes on a healthy connection always succeed, so they are not simulated. The timer starts when something
 * goes wrong, at the point in its cycle that it would have reached.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { HostId } from "../model.ts";
import type { Kernel, TcpEndpoint } from "./endpoint.ts";
import { EndpointState, EndpointTimer } from "./kernel.ts";
import { kernelTimerUs } from "./path.ts";

// The following constants are Go's keep-alive defaults since Go 1.23. The etcd binary that was measured for
// this model used them.

/** The idle time before the first probe, on the dialling and on the accepting endpoint. */
const DIALLER_IDLE_US: Micros = 30 * SECOND;
const ACCEPTED_IDLE_US: Micros = 15 * SECOND;
/** The interval between probes. */
const INTERVAL_US: Micros = 15 * SECOND;
/** The number of unanswered probes after which the connection is dropped. */
const PROBES_MAX = 9;

export class KeepAlive {
  readonly disabledHosts = new Set<HostId>();
  readonly #kernel: Kernel;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /**
   * Records when the endpoint would last have received a ping (rafthttp's link heartbeat) or the ACK of its
   * own ping. Pings are not simulated on a healthy connection, so these times are computed. Call this just
   * before a path goes down.
   */
  recordReceivedPings(endpoint: TcpEndpoint): void {
    if (endpoint.state !== EndpointState.OPEN) return;
    const { now } = this.#kernel.clock;
    const ackUs =
      endpoint.pings.lastUs(endpoint.healthySinceUs, now) +
      endpoint.path.meanUs +
      endpoint.reversePath.meanUs;
    const pingUs = endpoint.peer.pings.lastUs(endpoint.healthySinceUs, now) + endpoint.reversePath.meanUs;
    for (const receivedUs of [ackUs, pingUs])
      if (receivedUs <= now) endpoint.receivedUs = Math.max(endpoint.receivedUs, receivedUs);
  }

  /** Starts the keep-alive timer when something goes wrong with the endpoint's connection. */
  startTimer(endpoint: TcpEndpoint): void {
    if (endpoint.state !== EndpointState.OPEN || endpoint.timers.isArmed(EndpointTimer.KEEP_ALIVE)) return;
    if (this.disabledHosts.has(endpoint.local)) return;
    const { now } = this.#kernel.clock;
    const idleUs = idleOf(endpoint);
    const silentUs = Math.max(0, now - endpoint.lastReceivedUs);
    // The connection was healthy until now, so a probe would have been answered after each full idle period.
    // Only the remainder counts as silence.
    endpoint.receivedUs = now - (silentUs % idleUs);
    endpoint.probes = 0;
    endpoint.timers.arm(EndpointTimer.KEEP_ALIVE, kernelTimerUs(endpoint.receivedUs, idleUs));
  }

  /** Handles the keep-alive timer, and sends a probe if the endpoint has been idle long enough. */
  check(endpoint: TcpEndpoint): void {
    if (endpoint.isClean) return;
    const { now } = this.#kernel.clock;
    const idleUs = idleOf(endpoint);
    if (endpoint.hasUnacknowledged) {
      // No probe is sent while data is being retransmitted.
      endpoint.timers.arm(EndpointTimer.KEEP_ALIVE, kernelTimerUs(now, idleUs));
      return;
    }
    const receivedUs = endpoint.lastReceivedUs;
    if (now - receivedUs < idleUs) {
      endpoint.probes = 0;
      endpoint.timers.arm(EndpointTimer.KEEP_ALIVE, kernelTimerUs(receivedUs, idleUs));
      return;
    }
    if (endpoint.probes === PROBES_MAX) {
      this.#kernel.timeOut(endpoint);
      return;
    }
    endpoint.probes++;
    this.#kernel.counters.keepAliveProbes++;
    if (endpoint.path.isUp && !endpoint.path.loses(1))
      endpoint.timers.arm(EndpointTimer.PROBE, now + endpoint.path.delayUs());
    endpoint.timers.arm(EndpointTimer.KEEP_ALIVE, kernelTimerUs(now, INTERVAL_US));
  }

  /** Handles the arrival of this endpoint's probe at the other host. */
  probeArrives(endpoint: TcpEndpoint): void {
    if (endpoint.peer.state === EndpointState.GONE) this.#kernel.sendReset(endpoint);
    else if (endpoint.reversePath.isUp && !endpoint.reversePath.loses(1))
      endpoint.timers.arm(
        EndpointTimer.PROBE_RESPONSE,
        this.#kernel.clock.now + endpoint.reversePath.delayUs(),
      );
  }

  /** Handles the response to a probe. */
  probeAnswered(endpoint: TcpEndpoint): void {
    endpoint.probes = 0;
    endpoint.receivedUs = this.#kernel.clock.now;
  }
}

function idleOf(endpoint: TcpEndpoint): Micros {
  return endpoint.isDialler ? DIALLER_IDLE_US : ACCEPTED_IDLE_US;
}
