/**
 * The watchers of the API, by component and centre. Normally all watchers in a centre receive a change in the
 * same event. After an API server's process has died, each one reconnects with its own back-off and then
 * receives the changes that it missed.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import type { Clock } from "../core.ts";
import type { ApiChange } from "../store/writes.ts";
import { RelistBackoff, relistedUs } from "./reconnection.ts";

type Listener = (centre: number, change: ApiChange) => void;

/** A watch that has broken and not yet resumed, so that its client is missing changes. */
interface Gap {
  /** The revision that the watch had reached when it broke. */
  readonly revision: number;
  /** The time at which the client began to retry. */
  sinceUs: Micros;
  /** The client has restarted since the watch broke, so its first successful attempt is a full list. */
  clientRestarted: boolean;
  /**
   * Identifies this interruption of the watch in `watch-resumed` events, so that events for an earlier
   * interruption are ignored.
   */
  gapId: number;
}

interface Component {
  readonly name: string;
  readonly listener: Listener;
  /** The component's broken watches, by centre. */
  readonly gaps: Map<number, Gap>;
  readonly backoffs: Map<number, RelistBackoff>;
}

export class WatchClients {
  readonly #sim: Clock;
  readonly #stream: CounterBasedStream;
  readonly #changes: readonly ApiChange[];
  readonly #components: Component[] = [];
  /** The number of broken watches over all components. */
  #gapCount = 0;
  #nextGapId = 0;

  constructor(sim: Clock, stream: CounterBasedStream, changes: readonly ApiChange[]) {
    this.#sim = sim;
    this.#stream = stream;
    this.#changes = changes;
  }

  add(name: string, listener: Listener): void {
    this.#components.push({ name, listener, gaps: new Map(), backoffs: new Map() });
  }

  dispatch(centre: number, change: ApiChange): void {
    for (const { listener, gaps } of this.#components) {
      if (this.#gapCount === 0 || !gaps.has(centre)) listener(centre, change);
    }
  }

  /**
   * Breaks all watches in a centre whose API server was killed. `revision` is the last revision that they
   * received.
   */
  breakWatches(centre: number, revision: number): void {
    for (const { gaps } of this.#components) {
      const before = gaps.get(centre);
      if (before === undefined) this.#gapCount++;
      const gapId = this.#nextGapId++;
      gaps.set(centre, {
        revision: before?.revision ?? revision,
        sinceUs: this.#sim.now,
        clientRestarted: false,
        gapId,
      });
    }
  }

  /**
   * Schedules the centre's broken watches to resume, now that an API server responds. `serverRestarted` means
   * that its process started after the watches broke. `delayUs` is the extra delay from 429 responses.
   */
  serverAvailable(centre: number, serverRestarted: boolean, delayUs: Micros = 0): void {
    this.#components.forEach((component, index) => {
      const gap = component.gaps.get(centre);
      if (gap !== undefined) this.#resumeLater(index, centre, gap, serverRestarted, delayUs);
    });
  }

  /**
   * Records that a component's process has started in the centre. `hasServer` says whether the centre has an
   * API server.
   */
  restarted(name: string, centre: number, hasServer: boolean): void {
    this.#components.forEach((component, index) => {
      const gap = component.gaps.get(centre);
      if (component.name !== name || gap === undefined) return;
      gap.sinceUs = this.#sim.now;
      gap.clientRestarted = true;
      component.backoffs.delete(centre);
      gap.gapId = this.#nextGapId++;
      if (hasServer) this.#resumeLater(index, centre, gap, false);
    });
  }

  /**
   * Resumes a broken watch and delivers the changes that its client missed. Does nothing if the centre has
   * lost its API server again, in which case `dispatchedRevision` returns -1. Handles the `watch-resumed`
   * event.
   */
  resumed(component: number, gapId: number, dispatchedRevision: (centre: number) => number): void {
    const found = this.#components[component];
    assert(found !== undefined, "a watch has a component");
    for (const [centre, gap] of found.gaps) {
      if (gap.gapId !== gapId) continue;
      const until = dispatchedRevision(centre);
      if (until < 0) return;
      found.gaps.delete(centre);
      this.#gapCount--;
      for (let revision = gap.revision; revision < until; revision++) {
        const change = this.#changes[revision];
        if (change !== undefined) found.listener(centre, change);
      }
    }
  }

  /**
   * Returns the pods created since the component's watch broke. The set is empty while the watch is healthy.
   */
  unobservedPods(name: string, centre: number): ReadonlySet<number> {
    const pods = new Set<number>();
    if (this.#gapCount === 0) return pods;
    const gap = this.#components.find((component) => component.name === name)?.gaps.get(centre);
    if (gap === undefined) return pods;
    for (let revision = gap.revision; revision < this.#changes.length; revision++) {
      const change = this.#changes[revision];
      if (change?.type === "podAdded") pods.add(change.pod.id);
    }
    return pods;
  }

  #resumeLater(
    component: number,
    centre: number,
    gap: Gap,
    serverRestarted: boolean,
    delayUs: Micros = 0,
  ): void {
    const { gapId, sinceUs, clientRestarted } = gap;
    const { now, kinds } = this.#sim;
    this.#sim.schedule(
      clientRestarted && sinceUs === now
        ? now
        : this.#relistedUs(component, centre, gap, serverRestarted) + delayUs,
      kinds["watch-resumed"],
      component,
      gapId,
    );
  }

  #relistedUs(
    index: number,
    centre: number,
    { gapId, sinceUs, clientRestarted }: Gap,
    serverRestarted: boolean,
  ): Micros {
    const component = this.#components[index];
    assert(component !== undefined, "a watch has a component");
    const backoff = component.backoffs.getOrInsertComputed(centre, () => new RelistBackoff());
    const sample = (nth: number): number => this.#stream.uniform(gapId, nth);
    return relistedUs(sinceUs, this.#sim.now, serverRestarted && !clientRestarted, backoff, sample);
  }
}
