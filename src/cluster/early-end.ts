/**
 * Ends a failure trial once it has settled. A scenario's horizon must be long enough for its slowest runbook, which can
 * take hours, although most failures trigger none. Each run therefore lasts only until the runbooks that it has
 * triggered have ended, and the cluster has had time to settle after them.
 */
import type { Micros } from "../base/units/time.ts";
import type { Simulation } from "../engine/simulation.ts";
import type { EventName } from "./events.ts";
import { lastRepairUs } from "./failures/failure-times.ts";
import type { Actors } from "./manual-actions/actors.ts";
import type { Model, SettlingTimes } from "./model/model.ts";

export class EarlyEnd {
  /** Whether the run has ended because nothing more was to be expected. */
  isSettled = false;
  readonly #sim: Simulation<EventName>;
  readonly #model: SettlingTimes;
  readonly #actors: Pick<Actors, "lastBusyUs">;
  /** The last repair so far, or a later one that the scenario states. */
  #repairedUs: Micros;

  constructor(
    sim: Simulation<EventName>,
    model: SettlingTimes,
    actors: Pick<Actors, "lastBusyUs">,
    { failures, linksAfterPowerUs = 0 }: Pick<Model, "failures" | "linksAfterPowerUs">,
  ) {
    const repairUs = failures.reduce((last, failure) => Math.max(last, lastRepairUs(failure)), 0);
    this.#repairedUs = repairUs && repairUs + linksAfterPowerUs;
    this.#sim = sim;
    this.#model = model;
    this.#actors = actors;
  }

  failureEnded(): void {
    this.#repairedUs = Math.max(this.#repairedUs, this.#sim.now);
  }

  /** Simulates until the run has settled, or else until the horizon. */
  run(horizonUs: Micros): void {
    const sim = this.#sim;
    const { fromUs, quietUs } = this.#model;
    let untilUs = fromUs;
    while (!this.isSettled && sim.now < horizonUs) {
      sim.run(Math.min(untilUs, horizonUs));
      untilUs = Math.max(fromUs, Math.max(this.#repairedUs, this.#actors.lastBusyUs) + quietUs);
      this.isSettled = untilUs <= sim.now;
    }
  }
}
