/** Decides when each failure of the scenario begins and ends, and schedules `failure-begin` and `failure-end`. */
import { present } from "../../base/assert.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { quantile } from "../../engine/variates.ts";
import type { ClusterCore } from "../core.ts";
import { type FailureModel, statedDuration } from "../model/failures.ts";
import { lateLinksOf } from "./link-faults.ts";

/**
 * The upper limit for a sampled time to failure or repair, which is longer than any run. Without it, a
 * heavy-tailed distribution could yield times that the clock cannot represent.
 */
export const NEVER_US = 2 ** 52;

/**
 * Each occurrence of a failure uses two random numbers. These are their indices in the failure's random
 * stream.
 */
const TIME_TO_FAILURE = 0;
const TIME_TO_REPAIR = 1;

/** Returns by when a failure with a stated duration is nearly always repaired for the last time, and 0 for any other. */
export function lastRepairUs(failure: FailureModel): Micros {
  const duration = statedDuration(failure);
  if (duration === undefined || failure.occurrence.kind !== "at") return 0;
  const lastUs = failure.occurrence.timesUs.findLast((us) => us < NEVER_US);
  return lastUs === undefined ? 0 : lastUs + Math.round(quantile(duration, 0.999));
}

export class FailureTimes {
  readonly #core: ClusterCore;

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  start(): void {
    const { sim, model } = this.#core;
    for (const [index, { occurrence }] of model.failures.entries()) {
      if (occurrence.kind === "random") this.#scheduleRandom(index, 0, occurrence.notBeforeUs);
      else
        for (const [nth, atUs] of occurrence.timesUs.entries())
          sim.schedule(atUs, sim.kinds["failure-begin"], index, nth);
    }
  }

  /** Returns when an occurrence that begins now is repaired, or undefined if it never is. */
  repairDueUs(index: number, occurrence: number): Micros | undefined {
    const { repairUs } = this.#failure(index);
    return repairUs && this.#core.sim.now + this.#sampleUs(index, repairUs, occurrence, TIME_TO_REPAIR);
  }

  repairAt(index: number, occurrence: number, atUs: Micros): void {
    const { sim } = this.#core;
    sim.schedule(atUs, sim.kinds["failure-end"], index, occurrence);
  }

  /** Returns the links that stay down although the failure is being repaired, and schedules their return. */
  delayLinks(index: number): FailureTarget[] {
    const { sim, model } = this.#core;
    const links = lateLinksOf(model, this.#failure(index));
    if (links.length > 0) sim.after(model.linksAfterPowerUs ?? 0, sim.kinds["links-return"], index);
    return links;
  }

  /** The time to the next occurrence of a random failure counts from its repair. */
  repaired(index: number, occurrence: number): void {
    this.#scheduleRandom(index, occurrence + 1, this.#core.sim.now);
  }

  #scheduleRandom(index: number, occurrence: number, fromUs: Micros): void {
    const { sim, model } = this.#core;
    const when = this.#failure(index).occurrence;
    if (when.kind !== "random") return;
    const atUs = fromUs + this.#sampleUs(index, when.timeToFailureUs, occurrence, TIME_TO_FAILURE);
    if (atUs <= model.horizonUs) sim.schedule(atUs, sim.kinds["failure-begin"], index, occurrence);
  }

  /**
   * Samples a time to failure or to repair. The result is at least 1 µs, so that a failure and its repair
   * never happen at the same time.
   */
  #sampleUs(index: number, variate: Variate, occurrence: number, purpose: number): Micros {
    const random = this.#core.streams.counted(`failure/${this.#failure(index).name}`);
    const sampleUs = Math.round(quantile(variate, random.uniform(occurrence, purpose)));
    return Math.max(1, Math.min(NEVER_US, sampleUs));
  }

  #failure(index: number): FailureModel {
    return present(this.#core.model.failures[index], `failure ${index} exists`);
  }
}
