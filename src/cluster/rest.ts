/**
 * Saves simulating what a cluster at rest would do, which is nothing.
 *
 * A cluster is at rest if its Services answer all requests, its queues are steady, and no runbook or store has work ahead. If
 * nothing in its model has a time of its own (model/stays-at-rest.ts), it stays so until a failure. That is used twice:
 * - A run that is at rest when its first failure begins is its own control run. Without the failure, it would stay as it is.
 * - A trial that is at rest again after its failures can end, if nothing reads the remainder (`RunOptions.endsAtRest`), and
 *   no timer is left that would run out in it.
 *
 * For example, a node fails at 5m in a run of two hours. Its pods are replaced at 11m. The outage is blamed on the failure without
 * a second simulation, and a trial ends at 20m, when the time to settle has passed.
 *
 * With `RunOptions.reference`, a cluster does not have this component.
 */

import { MINUTE, type Micros, SECOND } from "../base/units/time.ts";
import type { Simulation } from "../engine/simulation.ts";
import type { Applications } from "./applications/applications.ts";
import { EarlyEnd } from "./early-end.ts";
import type { EventName } from "./events.ts";
import type { Load } from "./load/load.ts";
import type { Actors } from "./manual-actions/actors.ts";
import { RESTART_MAX_US } from "./model/fixed-timers.ts";
import type { Model, RunOptions } from "./model/model.ts";
import type { ClusterStore } from "./store/store.ts";
import type { Traffic } from "./traffic/traffic.ts";

interface RestingParts {
  readonly sim: Simulation<EventName>;
  readonly store: ClusterStore;
  readonly traffic: Traffic;
  readonly load: Load | undefined;
  readonly applications: Applications | undefined;
  readonly actors: Actors;
}

/** After this time without a change, kube-proxy has no pending sync. */
const QUIET_BEFORE_FAILURE_US = 10 * SECOND;

/** A container that keeps crashing is restarted within this time, and each restart is a change. */
const QUIET_AFTER_FAILURE_US = RESTART_MAX_US + MINUTE;

/**
 * The events that a cluster at rest has again and again, and that only look at its state. Any other is a timer that can still
 * change something, such as a toleration or a pod's shutdown. One that its owner has abandoned counts too, which only costs time.
 */
const ROUTINE_EVENTS: ReadonlySet<EventName> = new Set([
  "actor",
  "controller-elector-tick",
  "load-step",
  "metrics-scrape",
  "monitor-pass",
  "pod-gc",
  "scheduler-elector-tick",
  "scheduler-flush",
]);

export class Rest {
  /** The time of the first failure, if the cluster was at rest then, with all its pods Ready. */
  untilUs: Micros | undefined;
  /** Whether {@link runUntilAtRest} has ended the run. */
  hasEndedRun = false;
  readonly #parts: RestingParts;
  readonly #horizonUs: Micros;
  readonly #settling: EarlyEnd | undefined;
  #hasFailureBegun = false;
  /** The last write to the API, or change of a request path. */
  #changedUs: Micros = 0;

  constructor(parts: RestingParts, model: Model, { endsAtRest }: RunOptions) {
    const { sim, store, traffic, actors } = parts;
    this.#parts = parts;
    this.#horizonUs = model.horizonUs;
    this.#settling = endsAtRest && new EarlyEnd(sim, endsAtRest, actors, model);
    const noteChange = (): void => {
      this.#changedUs = sim.now;
    };
    store.listen(noteChange);
    traffic.onSuccessRate(noteChange);
  }

  failureBegan(): void {
    if (this.#hasFailureBegun) return;
    this.#hasFailureBegun = true;
    const { sim, store, actors } = this.#parts;
    // A pod that is still starting, or Pending, can get into a bad state by itself.
    const hasStarted = store.pods.every((pod) => pod.ready && pod.restarts === 0 && pod.deletingUs < 0);
    if (hasStarted && actors.runs.length === 0 && this.#isAtRest(QUIET_BEFORE_FAILURE_US))
      this.untilUs = sim.now;
  }

  failureEnded(): void {
    this.#settling?.failureEnded();
  }

  /** With `endsAtRest`, simulates until the failures have settled, and says whether the run can end there, before `endUs`. */
  runUntilAtRest(endUs: Micros): boolean {
    if (this.#settling === undefined) return false;
    const { sim } = this.#parts;
    this.#settling.run(endUs);
    if (!this.#settling.isSettled) return false;
    const quietAtUs = this.#changedUs + QUIET_AFTER_FAILURE_US;
    if (sim.now < quietAtUs && quietAtUs < endUs) sim.run(quietAtUs);
    const hasTimers = sim.nextTimeBesides(ROUTINE_EVENTS) <= this.#horizonUs;
    this.hasEndedRun = sim.now < endUs && !hasTimers && this.#isAtRest(QUIET_AFTER_FAILURE_US);
    return this.hasEndedRun;
  }

  #isAtRest(quietUs: Micros): boolean {
    const { sim, traffic, load, applications, actors } = this.#parts;
    return (
      sim.now - this.#changedUs >= quietUs &&
      actors.lastBusyUs < sim.now &&
      traffic.services.every((service) => traffic.successRate(service) === 1) &&
      (load?.isSteady ?? true) &&
      (applications?.isAtRest ?? true)
    );
  }
}
