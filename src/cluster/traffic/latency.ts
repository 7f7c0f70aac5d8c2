/**
 * How long the network keeps users waiting, by service and home centre: lines, hops, doors, lookups, and the calls that a pod
 * makes before it answers. Which ways were used, and how much, is summed up while the run goes on; the times are drawn at its end.
 */
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { Traffic } from "./traffic.js";
import { RequestDraws, WayTimes } from "./way-times.js";

/** Requests drawn for each service and home. */
const SAMPLES = 1000;

/** Answered request-time by key; a key is a small number. */
type Sums = Float64Array;

interface Way {
  readonly key: number;
  readonly share: number;
}

/** How requests to a service go now, and since when. */
interface Ways {
  sinceUs: Micros;
  entries: readonly Way[];
  pods: readonly Way[];
}

export class Latency {
  readonly #core: ClusterCore;
  readonly #traffic: Traffic;
  readonly #centres: number;
  readonly #times: WayTimes;
  /** By service × home × entry: where users got in. By service × entry × pod's centre: who answered. */
  readonly #entries: Sums;
  readonly #pods: Sums;
  /** By service: those that users ask, and what is called for them. */
  readonly #ways = new Map<number, Ways>();

  /** After the initial objects are in the store. */
  constructor(core: ClusterCore, traffic: Traffic) {
    this.#core = core;
    this.#traffic = traffic;
    this.#centres = core.model.topology.centres.length;
    this.#times = new WayTimes(core.model, core.store.services.length);
    const keys = core.store.services.length * this.#centres * this.#centres;
    this.#entries = new Float64Array(keys);
    this.#pods = new Float64Array(keys);
  }

  /** Before the run. */
  start(): void {
    const { discovery } = this.#traffic.answers;
    const used = new Set(this.#traffic.services);
    for (const service of used) {
      for (const { callee } of discovery?.callsOf(service) ?? []) used.add(callee);
    }
    const asked = new Set(this.#traffic.services);
    for (const service of used) {
      this.#ways.set(service, { sinceUs: this.#core.sim.now, entries: [], pods: [] });
    }
    const look = (service: number, hasOtherPods: boolean): void => {
      const ways = this.#ways.get(service);
      if (ways === undefined) return;
      this.#settle(ways);
      if (asked.has(service)) ways.entries = this.#entriesOf(service);
      if (hasOtherPods) ways.pods = this.#podsOf(service);
    };
    const lookAll = (hasOtherPods: boolean): void => {
      for (const service of used) look(service, hasOtherPods);
    };
    lookAll(true);
    this.#traffic.onWays((service, hasOtherPods) => {
      if (service === undefined) {
        lookAll(hasOtherPods);
        return;
      }
      look(service, hasOtherPods);
      for (const caller of discovery?.callersOf(service) ?? []) if (caller !== service) look(caller, false);
    });
  }

  /** Until now requests went the ways that were looked at last. */
  #settle(ways: Ways): void {
    const { sim, model } = this.#core;
    const spanUs = sim.now - Math.max(ways.sinceUs, model.warmUpUs);
    ways.sinceUs = sim.now;
    if (spanUs <= 0) return;
    for (const { key, share } of ways.entries)
      this.#entries[key] = (this.#entries[key] ?? 0) + share * spanUs;
    for (const { key, share } of ways.pods) this.#pods[key] = (this.#pods[key] ?? 0) + share * spanUs;
  }

  #entriesOf(service: number): readonly Way[] {
    const entries: Way[] = [];
    for (let home = 0; home < this.#centres; home++) {
      for (const entry of this.#traffic.entriesOf(home)) {
        const share = entry.share * this.#traffic.shareAt(service, entry.centre);
        if (share > 0) entries.push({ key: this.#key(service, home, entry.centre), share });
      }
    }
    return entries;
  }

  #podsOf(service: number): readonly Way[] {
    const pods: Way[] = [];
    for (const [entry, shares] of this.#traffic.answers.byCentre(service).entries()) {
      for (const [centre, share] of shares.entries()) {
        if (share > 0) pods.push({ key: this.#key(service, entry, centre), share });
      }
    }
    return pods;
  }

  /** Median and 99th percentile of the answered requests, for each service and for each home centre of its users. */
  metrics(): Measurement[] {
    for (const ways of this.#ways.values()) this.#settle(ways);
    const { model, store } = this.#core;
    return model.traffic.flatMap(({ namespace, service, ratePerSecond, kept = 0 }) => {
      const id = store.services.find((one) => one.namespace === namespace && one.name === service)?.id ?? -1;
      const of = `service/${namespace}/${service}`;
      const all: Samples[] = [];
      const homes = ratePerSecond.flatMap((rate, home) => {
        if (rate === 0) return [];
        const draws = new RequestDraws(this.#core.streams.counted(`latency/${of}/${home}`));
        const sorted = this.#samples(id, home, kept, draws).sort();
        all.push({ sorted, weight: rate });
        return figures(`${of}/${model.topology.centres[home]?.name}`, [{ sorted, weight: 1 }]);
      });
      return [...figures(of, all), ...homes];
    });
  }

  #samples(service: number, home: number, kept: number, draws: RequestDraws): Float64Array {
    const samples = new Float64Array(SAMPLES);
    for (let nth = 0; nth < SAMPLES; nth++) {
      draws.begin(nth);
      const entry = this.#pick(this.#entries, service, home, draws);
      if (entry < 0) return samples.subarray(0, nth);
      samples[nth] = this.#askedUs(service, home, entry, kept, draws);
    }
    return samples;
  }

  /** From the entry to the answer; a new connection goes there and back once before. */
  #askedUs(service: number, home: number, entry: number, kept: number, draws: RequestDraws): Micros {
    const { doors = [] } = this.#core.model.network;
    const trips = draws.happens(kept) ? 1 : 2;
    const pod = this.#pick(this.#pods, service, entry, draws);
    let us = 0;
    for (let trip = 0; trip < trips; trip++) {
      // Who is sent to another centre than his own goes there first.
      us +=
        (home === entry ? 0 : this.#times.lineUs(home, entry, draws)) + this.#times.tripUs(entry, pod, draws);
      for (const { kind } of doors) {
        if (kind === "balancer" || kind === "nginx" || kind === "ingress")
          us += this.#times.tripUs(entry, entry, draws);
      }
    }
    return us + this.#callsUs(service, pod, draws);
  }

  /** What the pods behind a service ask others for, one after the other. */
  #callsUs(service: number, centre: number, draws: RequestDraws): Micros {
    const { discovery } = this.#traffic.answers;
    if (discovery === undefined) return 0;
    let us = 0;
    for (const { callee, share, by } of discovery.callsOf(service)) {
      if (!draws.happens(share)) continue;
      const pod = this.#pick(this.#pods, callee, centre, draws);
      if (pod < 0) continue;
      if (by === "dns") us += this.#times.tripUs(centre, centre, draws);
      us += 2 * this.#times.tripUs(centre, pod, draws) + this.#callsUs(callee, pod, draws);
    }
    return us;
  }

  /** One of the centres that `sums` have for a service and a place, by their weights; -1: none. */
  #pick(sums: Sums, service: number, from: number, draws: RequestDraws): number {
    const first = this.#key(service, from, 0);
    let total = 0;
    let found = 0;
    let last = -1;
    for (let to = 0; to < this.#centres; to++) {
      const weight = sums[first + to] ?? 0;
      if (weight === 0) continue;
      total += weight;
      found++;
      last = to;
    }
    if (found < 2) {
      draws.skip();
      return last;
    }
    let left = draws.next() * total;
    for (let to = 0; to < last; to++) {
      const weight = sums[first + to] ?? 0;
      left -= weight;
      if (weight > 0 && left < 0) return to;
    }
    return last;
  }

  #key(service: number, from: number, to: number): number {
    return (service * this.#centres + from) * this.#centres + to;
  }
}

/** Answer times of one home's users, ascending, each with its weight. */
interface Samples {
  readonly sorted: Float64Array;
  readonly weight: number;
}

function figures(of: string, samples: readonly Samples[]): Measurement[] {
  const [p50, p99] = quantilesOf(samples, 0.5, 0.99);
  if (p50 === undefined || p99 === undefined) return [];
  return [measurement("latencyP50", of, p50 / SECOND), measurement("latencyP99", of, p99 / SECOND)];
}

/** For each of two ascending shares the smallest value up to which there is so much of all weight; none without values. */
function quantilesOf(samples: readonly Samples[], low: number, high: number): readonly Micros[] {
  const [only, another] = samples;
  if (only !== undefined && another === undefined) {
    const { sorted } = only;
    return [low, high].flatMap((share) => sorted[Math.ceil(share * sorted.length) - 1] ?? []);
  }
  const weight = samples.reduce((sum, one) => sum + one.sorted.length * one.weight, 0);
  let leftLow = low * weight;
  let leftHigh = high * weight;
  let lowUs = -1;
  const next = samples.map(() => 0);
  for (;;) {
    let first = -1;
    let us = Infinity;
    for (let place = 0; place < samples.length; place++) {
      const value = samples[place]?.sorted[next[place] ?? 0] ?? Infinity;
      if (value < us) [first, us] = [place, value];
    }
    if (first < 0) return [];
    next[first] = (next[first] ?? 0) + 1;
    const taken = samples[first]?.weight ?? 0;
    leftLow -= taken;
    leftHigh -= taken;
    if (leftLow <= 0 && lowUs < 0) lowUs = us;
    if (leftHigh <= 0) return [lowUs, us];
  }
}
