/**
 * Who watches the API, component by component and centre by centre. All hear a change in one event, until an API
 * server's process dies: then each tries again by itself, and hears what it missed when it gets through.
 */
import { assert } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { CounterBasedStream } from "../../engine/random.js";
import type { Clock } from "../core.js";
import type { ApiChange } from "../store/writes.js";
import { RelistBackoff, relistedUs } from "./reconnection.js";

type Listener = (centre: number, change: ApiChange) => void;

/** A watch that is broken. */
interface Gap {
  /** Changes heard before it broke. */
  readonly revision: number;
  /** Since when its client tries. */
  sinceUs: Micros;
  /** The client has started since, and lists everything at its first success. */
  fresh: boolean;
  /** Stale resumptions carry an older number. */
  number: number;
}

interface Component {
  readonly name: string;
  readonly listener: Listener;
  /** By centre. */
  readonly gaps: Map<number, Gap>;
  readonly backoffs: Map<number, RelistBackoff>;
}

export class WatchClients {
  readonly #sim: Clock;
  readonly #draws: CounterBasedStream;
  readonly #changes: readonly ApiChange[];
  readonly #components: Component[] = [];
  /** Some watch is broken. */
  #gaps = 0;
  #numbers = 0;

  constructor(sim: Clock, draws: CounterBasedStream, changes: readonly ApiChange[]) {
    this.#sim = sim;
    this.#draws = draws;
    this.#changes = changes;
  }

  add(name: string, listener: Listener): void {
    this.#components.push({ name, listener, gaps: new Map(), backoffs: new Map() });
  }

  tell(centre: number, change: ApiChange): void {
    for (const { listener, gaps } of this.#components) {
      if (this.#gaps === 0 || !gaps.has(centre)) listener(centre, change);
    }
  }

  /** The centre's API server was killed; `revision`: what its watchers had heard. */
  broken(centre: number, revision: number): void {
    for (const { gaps } of this.#components) {
      const before = gaps.get(centre);
      if (before === undefined) this.#gaps++;
      const number = this.#numbers++;
      gaps.set(centre, {
        revision: before?.revision ?? revision,
        sinceUs: this.#sim.now,
        fresh: false,
        number,
      });
    }
  }

  /**
   * An API server answers the centre; `anew`: its process started after the watches broke. `lateUs`: so much longer it takes, since
   * it refuses some at first.
   */
  answered(centre: number, anew: boolean, lateUs: Micros = 0): void {
    this.#components.forEach((component, index) => {
      const gap = component.gaps.get(centre);
      if (gap !== undefined) this.#resumeLater(index, centre, gap, anew, lateUs);
    });
  }

  /** A component's process in this centre has started; `answers`: there is an API server. */
  restarted(name: string, centre: number, answers: boolean): void {
    this.#components.forEach((component, index) => {
      const gap = component.gaps.get(centre);
      if (component.name !== name || gap === undefined) return;
      gap.sinceUs = this.#sim.now;
      gap.fresh = true;
      component.backoffs.delete(centre);
      gap.number = this.#numbers++;
      if (answers) this.#resumeLater(index, centre, gap, false);
    });
  }

  /** Handler of `watch-resumed`: the client lists what it missed, unless `heard` is negative: nobody answers again. */
  resumed(component: number, number: number, heard: (centre: number) => number): void {
    const found = this.#components[component];
    assert(found !== undefined, "a watch has a component");
    for (const [centre, gap] of found.gaps) {
      if (gap.number !== number) continue;
      const until = heard(centre);
      if (until < 0) return;
      found.gaps.delete(centre);
      this.#gaps--;
      for (let revision = gap.revision; revision < until; revision++) {
        const change = this.#changes[revision];
        if (change !== undefined) found.listener(centre, change);
      }
    }
  }

  /** Pods that were made since the component's watch broke; none while it runs. */
  unheardPods(name: string, centre: number): ReadonlySet<number> {
    const pods = new Set<number>();
    if (this.#gaps === 0) return pods;
    const gap = this.#components.find((component) => component.name === name)?.gaps.get(centre);
    if (gap === undefined) return pods;
    for (let revision = gap.revision; revision < this.#changes.length; revision++) {
      const change = this.#changes[revision];
      if (change?.type === "podAdded") pods.add(change.pod.id);
    }
    return pods;
  }

  #resumeLater(component: number, centre: number, gap: Gap, anew: boolean, lateUs: Micros = 0): void {
    const { number, sinceUs, fresh } = gap;
    const { now, kinds } = this.#sim;
    this.#sim.schedule(
      fresh && sinceUs === now ? now : this.#relistedUs(component, centre, gap, anew) + lateUs,
      kinds["watch-resumed"],
      component,
      number,
    );
  }

  #relistedUs(index: number, centre: number, { number, sinceUs, fresh }: Gap, anew: boolean): Micros {
    const component = this.#components[index];
    assert(component !== undefined, "a watch has a component");
    const backoff = component.backoffs.get(centre) ?? new RelistBackoff();
    component.backoffs.set(centre, backoff);
    const draw = (nth: number): number => this.#draws.uniform(number, nth);
    return relistedUs(sinceUs, this.#sim.now, anew && !fresh, backoff, draw);
  }
}
