/**
 * Estimates the network latency of requests, for each Service and each centre in which users are located
 * (their home centre). The latency includes links, container network hops, entry points, DNS lookups, the
 * calls that a pod makes before it responds, and commits. During the run, this module only records how the paths
 * change. At the end, it samples requests at instants that are spread like the successful requests of the run.
 */

import { present } from "../../base/assert.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import type { Slowness } from "../../base/metrics/state-facts.ts";
import { countBelow, sumOf } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { CentreFraction } from "../entry-points/entry-point.ts";
import type { Hops } from "../network/hops.ts";
import { commitFacts } from "../requests/commit-facts.ts";
import { WatchedBound } from "../results/missed-bounds.ts";
import { PathTimes, RequestRandom } from "./path-times.ts";
import { entriesOf, type Legs, legsOf, type Sender } from "./request-legs.ts";
import { type Part, RequestTimes } from "./request-times.ts";
import type { Traffic } from "./traffic.ts";

/** The number of requests sampled for each Service and home centre. */
const SAMPLES = 1000;

const METRICS = ["latencyP50", "latencyP99"];

export class Latency {
  readonly #core: ClusterCore;
  readonly #traffic: Traffic;
  readonly #paths = new History<PathTimes>();
  /** For each Service with users, where those of each home centre enter. */
  readonly #entries = new Map<number, History<CentreFraction[][]>>();
  readonly #legs = new Map<Sender, History<Legs[]>>();
  #hops: Hops | undefined;
  #missedBounds: ConditionRow[] = [];

  constructor(core: ClusterCore, traffic: Traffic) {
    this.#core = core;
    this.#traffic = traffic;
  }

  /** Starts tracking request paths. Called before the run starts. */
  start(): void {
    const { services, outcomes } = this.#traffic;
    for (const service of services) this.#entries.set(service, new History());
    for (const sender of [...services, ...(outcomes.discovery?.calls ?? [])])
      this.#legs.set(sender, new History());
    this.#record(undefined, true);
    this.#traffic.onPathsChanged((service, podsChanged) => this.#record(service, podsChanged));
  }

  #record(changed: number | undefined, podsChanged: boolean): void {
    const [core, traffic] = [this.#core, this.#traffic];
    const atUs = Math.max(core.sim.now, core.model.warmUpUs);
    if (this.#hops !== core.network.hops) this.#paths.set(atUs, new PathTimes(core));
    this.#hops = core.network.hops;
    for (const [service, history] of this.#entries) {
      if (
        changed === undefined ||
        changed === service ||
        traffic.outcomes.discovery?.callersOf(changed).has(service)
      )
        history.set(
          atUs,
          core.model.topology.centres.map(({ id }) => entriesOf(traffic, service, id)),
        );
    }
    if (!podsChanged) return;
    for (const [sender, history] of this.#legs) {
      if (changed === undefined || changed === (typeof sender === "number" ? sender : sender.callee))
        history.set(atUs, legsOf(core, traffic, sender));
    }
  }

  /**
   * Returns the median and 99th percentile latency of successful requests, per Service and per home centre.
   */
  metrics(): Measurement[] {
    const { model, store } = this.#core;
    this.#missedBounds = [];
    return model.traffic.flatMap(({ namespace, service, ratePerSecond, keepAliveFraction = 0 }) => {
      const id = store.services.find((one) => one.namespace === namespace && one.name === service)?.id ?? -1;
      const of = `service/${namespace}/${service}`;
      const all: Samples[] = [];
      const bounds = WatchedBound.all(model.metrics.latencyBounds, METRICS, of);
      const allBounds = [...bounds];
      const homes = ratePerSecond.flatMap((rate, home) => {
        if (rate === 0) return [];
        const random = new RequestRandom(this.#core.streams.counted(`latency/${of}/${home}`));
        const fromHome = `${of}/${model.topology.centres[home]?.name}`;
        const own = WatchedBound.all(model.metrics.latencyBounds, METRICS, fromHome);
        allBounds.push(...own);
        const onSample = (us: Micros, longest: Part): void => {
          for (const watched of [...bounds, ...own])
            if (us > watched.bound.atMostUs) watched.add(this.#slownessOf(longest), rate, model.warmUpUs);
        };
        const sorted = this.#samples(id, home, keepAliveFraction, random, onSample).sort();
        all.push({ sorted, weight: rate });
        return percentileMetrics(fromHome, [{ sorted, weight: 1 }]);
      });
      const metrics = [...percentileMetrics(of, all), ...homes];
      this.#missedBounds.push(...allBounds.flatMap((bound) => bound.rows(metrics, model.warmUpUs)));
      return metrics;
    });
  }

  /** The samples stand for the whole run, so these rows have no end. Call {@link metrics} first. */
  conditions(): ConditionRow[] {
    return this.#missedBounds.map((row) => ({ ...row, untilUs: null }));
  }

  #slownessOf(part: Part): Slowness {
    const { model, store } = this.#core;
    if (!("by" in part)) return { by: "commit", of: part.of, ...commitFacts(part, this.#core) };
    const { namespace, name } = store.service(part.service);
    const [from = "", to = ""] = [part.from, part.to].map((id) => model.topology.centres[id]?.name);
    return { by: part.by, of: `service/${namespace}/${name}`, from, to };
  }

  #samples(
    service: number,
    home: number,
    keepAliveFraction: number,
    random: RequestRandom,
    onSample: (us: Micros, longest: Part) => void,
  ): Float64Array {
    const entries = present(this.#entries.get(service), "the Service has users");
    const instantsUs = entries.spread(SAMPLES, this.#core.sim.now, (all) =>
      sumOf(all[home] ?? [], (one) => one.fraction),
    );
    const samples = instantsUs.flatMap((atUs, nth) => {
      random.begin(nth);
      const { centre: entry, via } = present(
        random.pick(entries.at(atUs)[home] ?? []),
        "requests succeed at this instant",
      );
      const times = new RequestTimes(
        this.#paths.at(atUs),
        (sender, from) => this.#legs.get(sender)?.at(atUs)[from],
      );
      const us = times.sampleUs({ service, home, via, entry, keepAliveFraction }, random);
      if (us !== undefined && times.longest) onSample(us, times.longest.part);
      return us ?? [];
    });
    return Float64Array.from(samples);
  }
}

/** The values that something has had. Of several at one instant, the last counts. */
class History<Value> {
  readonly #sinceUs: Micros[] = [];
  readonly #values: Value[] = [];

  set(atUs: Micros, value: Value): void {
    if (this.#sinceUs.at(-1) !== atUs) this.#sinceUs.push(atUs);
    this.#values[this.#sinceUs.length - 1] = value;
  }

  at(atUs: Micros): Value {
    return present(
      this.#values[countBelow(this.#sinceUs, atUs + 1) - 1],
      "the history begins with the measurement",
    );
  }

  /** Returns `count` instants whose density follows the rate, or none if that is always 0. */
  spread(count: number, untilUs: Micros, rateOf: (value: Value) => number): Micros[] {
    const spans = this.#sinceUs.map((fromUs, index) => {
      const lengthUs = (this.#sinceUs[index + 1] ?? untilUs) - fromUs;
      return { fromUs, lengthUs, weight: Math.max(0, lengthUs) * rateOf(this.at(fromUs)) };
    });
    const step = sumOf(spans, ({ weight }) => weight) / count;
    const instantsUs: Micros[] = [];
    let next = step / 2;
    for (const { fromUs, lengthUs, weight } of spans) {
      for (; next < weight; next += step)
        instantsUs.push(fromUs + Math.floor((next / weight) * (lengthUs - 1)));
      next -= weight;
    }
    return instantsUs;
  }
}

/** The sampled latencies for one home centre in ascending order, and the weight of each sample. */
interface Samples {
  readonly sorted: Float64Array;
  readonly weight: number;
}

function percentileMetrics(of: string, samples: readonly Samples[]): Measurement[] {
  const [p50, p99] = quantilesOf(samples, 0.5, 0.99);
  if (p50 === undefined || p99 === undefined) return [];
  return [measurement("latencyP50", of, p50 / SECOND), measurement("latencyP99", of, p99 / SECOND)];
}

/**
 * Returns the weighted quantiles `low` and `high`, where `low` is the smaller, or an empty list if there are
 * no samples.
 */
function quantilesOf(samples: readonly Samples[], low: number, high: number): readonly Micros[] {
  const [only, another] = samples;
  if (only !== undefined && another === undefined) {
    const { sorted } = only;
    return [low, high].flatMap((fraction) => sorted[Math.ceil(fraction * sorted.length) - 1] ?? []);
  }
  const weight = samples.reduce((sum, one) => sum + one.sorted.length * one.weight, 0);
  let leftLow = low * weight;
  let leftHigh = high * weight;
  let lowUs = -1;
  const next = samples.map(() => 0);
  for (;;) {
    let first = -1;
    let us = Infinity;
    for (let index = 0; index < samples.length; index++) {
      const value = samples[index]?.sorted[next[index] ?? 0] ?? Infinity;
      if (value < us) [first, us] = [index, value];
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
