/** The physical state of one direction of a link, or of the network inside a centre. */
import { assert } from "../../base/assert.ts";
import type { Slowdown } from "../../base/failures/fault-injector.ts";
import type { Micros } from "../../base/units/time.ts";
import { DelayTable } from "../../engine/delay-table.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import { quantile, scaled } from "../../engine/variates.ts";
import type { Transmission } from "../../topology/routing.ts";
import type { Link } from "../../topology/topology.ts";

export class LinkState {
  /** The link without failures. */
  readonly link: Link;
  /** The number of active failures that drop all packets. */
  cuts = 0;
  /** The delay and the loss with the active slowdowns. */
  transmission: Transmission;
  /** The factor by which the active slowdowns multiply the latency. */
  #latency = 1;
  readonly #slowdowns: Slowdown[] = [];
  readonly #delays: CounterBasedStream;
  /** Samples the delay quickly while no failure changes it. */
  readonly #baseDelays: DelayTable;
  /** The time of the last latency sample. `#counter` numbers the samples within that instant. */
  #lastSampleUs: Micros = Number.NEGATIVE_INFINITY;
  #counter = 0;

  constructor(link: Link, delays: CounterBasedStream) {
    this.link = link;
    this.transmission = link;
    this.#delays = delays;
    this.#baseDelays = DelayTable.of(link.oneWayUs);
  }

  get isSlowed(): boolean {
    return this.#slowdowns.length > 0;
  }

  sampleUs(now: Micros): Micros {
    const { oneWayUs } = this.link;
    const latency = this.#latency;
    if (oneWayUs.kind === "constant") return Math.max(0, Math.round(latency * oneWayUs.value));
    this.#counter = this.#lastSampleUs === now ? this.#counter + 1 : 0;
    this.#lastSampleUs = now;
    if (latency === 1) return this.#baseDelays.us(this.#delays.bits(now, this.#counter));
    return Math.max(0, Math.round(latency * quantile(oneWayUs, this.#delays.uniform(now, this.#counter))));
  }

  /** The effects of several slowdowns multiply. */
  addSlowdown(slowdown: Slowdown): void {
    this.#slowdowns.push(slowdown);
    this.#applySlowdowns();
  }

  removeSlowdown(slowdown: Slowdown): void {
    const index = this.#slowdowns.indexOf(slowdown);
    assert(index >= 0, "a slowdown is removed only after it was added");
    this.#slowdowns.splice(index, 1);
    this.#applySlowdowns();
  }

  #applySlowdowns(): void {
    const { link } = this;
    const slowdowns = this.#slowdowns;
    this.#latency = slowdowns.reduce((product, { latency }) => product * latency, 1);
    const delivered = slowdowns.reduce((fraction, { loss }) => fraction * (1 - loss), 1 - link.loss);
    this.transmission = {
      oneWayUs: this.#latency === 1 ? link.oneWayUs : scaled(link.oneWayUs, this.#latency),
      loss: slowdowns.length === 0 ? link.loss : 1 - delivered,
    };
  }
}
