/**
 * The health checks of a DNS name that request a Service through each centre (`check.service`). They run only from a
 * change of the request paths until their verdicts are at rest, so a steady cluster costs no events.
 */
import type { Micros } from "../../base/units/time.ts";
import type { EntryPointContext } from "./entry-point.ts";
import { afterCheck, type Checkers, healthyCheckers, isAtRest, isHealthy } from "./rules/checkers.ts";
import type { DnsEntryPointModel } from "./rules/model.ts";

interface CheckedCentre {
  readonly centre: number;
  /** The index of its verdict in `context.views`. */
  readonly view: number;
  checkers: Checkers;
  successRate: number;
}

export class ServiceCheck {
  readonly #model: DnsEntryPointModel;
  readonly #context: EntryPointContext;
  readonly #service: number;
  readonly #centres: readonly CheckedCentre[];
  readonly #schedule: (atUs: Micros) => void;
  /** All centres are checked at the same times, so a failure that they share gives them the same verdict. */
  readonly #phaseUs: Micros;
  #isScheduled = false;
  /** The time of the change that ended the last rest. */
  sinceUs: Micros = 0;

  /** `views` has the index of each centre's view. `schedule` must schedule a call to {@link run}. */
  constructor(
    model: DnsEntryPointModel,
    service: number,
    context: EntryPointContext,
    views: ReadonlyMap<number, number>,
    schedule: (atUs: Micros) => void,
  ) {
    this.#model = model;
    this.#context = context;
    this.#service = service;
    this.#schedule = schedule;
    const checkers = healthyCheckers(model.check);
    this.#centres = [...views].map(([centre, view]) => ({ centre, view, checkers, successRate: 1 }));
    this.#phaseUs = Math.floor(context.randomFor(model.name)() * model.check.everyUs);
  }

  /** Whether most of the latest checks of the centre succeeded, whatever its verdict still is. */
  passes(centre: number): boolean {
    return this.#centres.some((one) => one.centre === centre && one.successRate > 0.5);
  }

  /** Must be called when the success rate of any request may have changed. */
  wake(): void {
    if (this.#isScheduled) return;
    this.sinceUs = this.#context.core.sim.now;
    this.#scheduleNext();
  }

  run(): void {
    const { core, views } = this.#context;
    const { check, statusTimeoutUs = check.timeoutUs } = this.#model;
    const waitsUs = { refused: 0, unanswered: check.timeoutUs, established: statusTimeoutUs };
    this.#isScheduled = false;
    const results = this.#centres.map((one) => ({
      one,
      ...this.#context.request(one.centre, this.#service, statusTimeoutUs),
    }));
    // The pods that start during the warm-up have in reality been running for a long time.
    const isStarting = core.sim.now < core.model.warmUpUs && results.every((one) => one.successRate === 0);
    let isMoving = isStarting;
    for (const { one, successRate, connection } of isStarting ? [] : results) {
      const checkers = afterCheck(one.checkers, successRate);
      isMoving ||= !isAtRest(one.checkers, checkers);
      Object.assign(one, { checkers, successRate });
      const verdict = isHealthy(checkers);
      views.setActual(one.view, verdict, () => (verdict ? 0 : waitsUs[connection]));
    }
    if (isMoving) this.#scheduleNext();
  }

  #scheduleNext(): void {
    const { everyUs } = this.#model.check;
    const past = Math.floor((this.#context.core.sim.now - this.#phaseUs) / everyUs);
    this.#isScheduled = true;
    this.#schedule(this.#phaseUs + (past + 1) * everyUs);
  }
}
