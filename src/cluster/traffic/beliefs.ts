/** What doors and routers believe of things that come and go: it follows the truth, later, and not at all where the truth is back before. */
import { assert } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";

/** Longer than any run. */
const NEVER_US = 2 ** 52;

interface Belief {
  isTrue: boolean;
  believed: boolean;
  /** When the truth became what it is. */
  sinceUs: Micros;
  /** When the belief turns; NEVER_US: it does not. */
  dueUs: Micros;
  readonly turned: (sinceUs: Micros) => void;
}

export class Beliefs {
  readonly #core: ClusterCore;
  readonly #event: "door-belief" | "route-belief";
  readonly #beliefs: Belief[] = [];
  /** By moment: what may turn then. */
  readonly #due = new Map<Micros, Belief[]>();

  /** `event` asks for {@link turn}. */
  constructor(core: ClusterCore, event: "door-belief" | "route-belief") {
    this.#core = core;
    this.#event = event;
  }

  /** One more thing, well and believed so. `turned` hears when the belief has changed, and since when it was wrong. */
  add(turned: (sinceUs: Micros) => void): number {
    const belief = { isTrue: true, believed: true, sinceUs: 0, dueUs: NEVER_US, turned };
    return this.#beliefs.push(belief) - 1;
  }

  believes(index: number): boolean {
    return this.#at(index).believed;
  }

  isTrue(index: number): boolean {
    return this.#at(index).isTrue;
  }

  /** The truth is this now; `delayUs` says how long the belief takes, and is asked only where they differ. */
  follow(index: number, isTrue: boolean, delayUs: () => Micros): void {
    const belief = this.#at(index);
    if (belief.isTrue === isTrue) return;
    belief.isTrue = isTrue;
    belief.sinceUs = this.#core.sim.now;
    belief.dueUs = NEVER_US;
    if (belief.believed !== isTrue) this.#turnAfter(belief, delayUs());
  }

  /** Wrong for that long, though nothing happened to the thing itself. */
  suspend(index: number, forUs: Micros): void {
    const belief = this.#at(index);
    belief.believed = false;
    belief.sinceUs = this.#core.sim.now;
    this.#turnAfter(belief, forUs);
  }

  /** The moment has come: all that turn in it do, and only then those who asked hear of it. */
  turn(): void {
    const { now } = this.#core.sim;
    const due = (this.#due.get(now) ?? []).filter(({ dueUs }) => dueUs === now);
    this.#due.delete(now);
    for (const belief of due) {
      belief.believed = belief.isTrue;
      belief.dueUs = NEVER_US;
    }
    for (const { turned, sinceUs } of due) turned(sinceUs);
  }

  #turnAfter(belief: Belief, delayUs: Micros): void {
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
