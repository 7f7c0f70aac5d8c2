/**
 * Tracks what entry points and routers have observed about things that fail and recover. Each view follows
 * the real up or down state after a delay. If the real state changes back before the delay has passed, the
 * view never changes.
 */
import { assert } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";

/** A time later than the end of any run. */
const NEVER_US = 2 ** 52;

interface Belief {
  isTrue: boolean;
  believed: boolean;
  /** When the real state last changed. */
  sinceUs: Micros;
  /** When the view will catch up with the real state, or NEVER_US if no update is pending. */
  dueUs: Micros;
  readonly turned: (sinceUs: Micros) => void;
}

export class DelayedViews {
  readonly #core: ClusterCore;
  readonly #event: "door-belief" | "route-belief";
  readonly #beliefs: Belief[] = [];
  /** The views scheduled for an update, by time. Entries may be stale, so `dueUs` is checked again. */
  readonly #due = new Map<Micros, Belief[]>();

  /** The handler of `event` must call {@link applyDue}. */
  constructor(core: ClusterCore, event: "door-belief" | "route-belief") {
    this.#core = core;
    this.#event = event;
  }

  /**
   * Adds a view that starts as up, and returns its index. `onChange` is called when the observed state
   * changes, with the time of the real change.
   */
  add(turned: (sinceUs: Micros) => void): number {
    const belief = { isTrue: true, believed: true, sinceUs: 0, dueUs: NEVER_US, turned };
    return this.#beliefs.push(belief) - 1;
  }

  isObservedUp(index: number): boolean {
    return this.#at(index).believed;
  }

  isTrue(index: number): boolean {
    return this.#at(index).isTrue;
  }

  /**
   * Sets the real state. `delayUs` returns how long the view takes to follow, and is called only if the view
   * now differs from the real state.
   */
  setActual(index: number, isTrue: boolean, delayUs: () => Micros): void {
    const belief = this.#at(index);
    if (belief.isTrue === isTrue) return;
    belief.isTrue = isTrue;
    belief.sinceUs = this.#core.sim.now;
    belief.dueUs = NEVER_US;
    if (belief.believed !== isTrue) this.#scheduleUpdate(belief, delayUs());
  }

  /** Makes the view report down for `forUs`, although the real state has not changed. */
  suspend(index: number, forUs: Micros): void {
    const belief = this.#at(index);
    belief.believed = false;
    belief.sinceUs = this.#core.sim.now;
    this.#scheduleUpdate(belief, forUs);
  }

  /** Updates all views that are due now, and only then calls their listeners. */
  applyDue(): void {
    const { now } = this.#core.sim;
    const due = (this.#due.get(now) ?? []).filter(({ dueUs }) => dueUs === now);
    this.#due.delete(now);
    for (const belief of due) {
      belief.believed = belief.isTrue;
      belief.dueUs = NEVER_US;
    }
    for (const { turned, sinceUs } of due) turned(sinceUs);
  }

  #scheduleUpdate(belief: Belief, delayUs: Micros): void {
    const { sim } = this.#core;
    const dueUs = sim.now + Math.max(0, Math.round(delayUs));
    if (!(dueUs < NEVER_US)) return;
    belief.dueUs = dueUs;
    const others = this.#due.get(dueUs);
    if (others !== undefined) {
      others.push(belief);
      return;
    }
    this.#due.set(dueUs, [belief]);
    sim.schedule(dueUs, sim.kinds[this.#event], 0);
  }

  #at(index: number): Belief {
    const belief = this.#beliefs[index];
    assert(belief !== undefined, `belief ${index} exists`);
    return belief;
  }
}
