/**
 * Keep-alive: who has heard nothing for long asks whether the other end is still there, and gives up when no answer comes.
 * Nothing is simulated while a probe would be answered as a matter of course.
 */
import { type Micros, SECOND } from "../../base/units/time.js";
import type { EndHost, TcpEnd } from "./end.js";
import { EndState, EndTimer } from "./kernel.js";
import { kernelTimerUs } from "./path.js";

// Go's defaults since 1.23, as the measured etcd was built.

/** Silence before a first probe, at the dialling end and at the other. */
const DIALLED_IDLE_US: Micros = 30 * SECOND;
const ACCEPTED_IDLE_US: Micros = 15 * SECOND;
/** Between two probes. */
const INTERVAL_US: Micros = 15 * SECOND;
/** Unanswered ones after which the connection is given up. */
const PROBES = 9;

export class KeepAlive {
  readonly #kernel: EndHost;

  constructor(kernel: EndHost) {
    this.#kernel = kernel;
  }

  /** A path of this end's connection is about to be cut: what it heard of pulses, which were computed until now, is written down. */
  noteHeardPulses(end: TcpEnd): void {
    if (end.state !== EndState.OPEN) return;
    const { now } = this.#kernel.clock;
    const answerUs = end.pulses.lastUs(end.healthySinceUs, now) + end.path.meanUs + end.back.meanUs;
    const pulseUs = end.other.pulses.lastUs(end.healthySinceUs, now) + end.back.meanUs;
    for (const heardUs of [answerUs, pulseUs])
      if (heardUs <= now) end.heardUs = Math.max(end.heardUs, heardUs);
  }

  /** Something is wrong with this end's connection: from now on its silence is measured. */
  watch(end: TcpEnd): void {
    if (end.state !== EndState.OPEN || end.timers.isArmed(EndTimer.KEEP_ALIVE)) return;
    const { now } = this.#kernel.clock;
    const idleUs = idleOf(end);
    const silentUs = Math.max(0, now - end.lastHeardUs);
    // Silent for longer than that means that probes were answered all the time.
    end.heardUs = now - (silentUs % idleUs);
    end.probes = 0;
    end.timers.arm(EndTimer.KEEP_ALIVE, kernelTimerUs(end.heardUs, idleUs));
  }

  /** It is time to look whether this end has been silent for too long. */
  check(end: TcpEnd): void {
    if (end.isClean) return;
    const { now } = this.#kernel.clock;
    const idleUs = idleOf(end);
    if (end.hasUnacknowledged) {
      // Retransmissions ask already.
      end.timers.arm(EndTimer.KEEP_ALIVE, kernelTimerUs(now, idleUs));
      return;
    }
    const heardUs = end.lastHeardUs;
    if (now - heardUs < idleUs) {
      end.probes = 0;
      end.timers.arm(EndTimer.KEEP_ALIVE, kernelTimerUs(heardUs, idleUs));
      return;
    }
    if (end.probes === PROBES) {
      this.#kernel.giveUp(end);
      return;
    }
    end.probes++;
    this.#kernel.tally.keepAliveProbes++;
    if (end.path.carries && !end.path.loses(1)) end.timers.arm(EndTimer.PROBE, now + end.path.delayUs());
    end.timers.arm(EndTimer.KEEP_ALIVE, kernelTimerUs(now, INTERVAL_US));
  }

  /** A probe of this end reaches the other host. */
  probeArrives(end: TcpEnd): void {
    if (end.other.state === EndState.GONE) this.#kernel.answerUnknown(end);
    else if (end.back.carries && !end.back.loses(1))
      end.timers.arm(EndTimer.PROBE_ANSWER, this.#kernel.clock.now + end.back.delayUs());
  }

  /** The answer is back. */
  probeAnswered(end: TcpEnd): void {
    end.probes = 0;
    end.heardUs = this.#kernel.clock.now;
  }
}

function idleOf(end: TcpEnd): Micros {
  return end.isDialler ? DIALLED_IDLE_US : ACCEPTED_IDLE_US;
}
