/** The time that a request spends in the network and in commits, at one instant of a run: as a sample, or as the mean. */

import { sumOf } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Commit } from "../applications/commit.ts";
import type { Call } from "../discovery/discovery.ts";
import { kindsOf } from "../discovery/rules/call-mix.ts";
import { linksToEntry } from "../entry-points/entry-point.ts";
import { meanOfUs, quantileUs } from "../network/rules/durations.ts";
import type { PathTimes, RequestRandom } from "./path-times.ts";
import type { Destination, Legs, Sender } from "./request-legs.ts";

/** The repetitions that are sampled along one chain of calls. It is the largest `times` of a single call. */
const REPETITIONS_MAX = 1000;
/** The mean follows a cycle for this many calls. At most 90 % of the requests go round it again. */
const CYCLE_DEPTH_MAX = 200;

export interface UserRequest {
  readonly service: number;
  readonly home: number;
  /** The centres of a detour between `home` and `entry`. */
  readonly via?: readonly number[] | undefined;
  readonly entry: number;
  readonly keepAliveFraction: number;
}

/** A part of a request: a commit, or the path between two centres. */
export type Part =
  | Commit
  | {
      readonly by: "usersLink" | "podLink";
      readonly service: number;
      readonly from: number;
      readonly to: number;
    };

export class RequestTimes {
  /** The part of the last sample that took longest, with its repetitions. */
  longest: { readonly part: Part; readonly us: Micros } | undefined;
  readonly #paths: PathTimes;
  readonly #legsOf: (sender: Sender, from: number) => Legs | undefined;
  readonly #meansUs = new Map<Call, Map<string, number>>();

  constructor(paths: PathTimes, legsOf: (sender: Sender, from: number) => Legs | undefined) {
    this.#paths = paths;
    this.#legsOf = legsOf;
  }

  /** Returns undefined if no pod accepts the request. */
  sampleUs(
    { service, home, via = [], entry, keepAliveFraction }: UserRequest,
    random: RequestRandom,
  ): Micros | undefined {
    const paths = this.#paths;
    const trips = random.happens(keepAliveFraction) ? 1 : 2;
    const pod = random.pick(this.#legsOf(service, entry)?.writes ?? []);
    if (pod === undefined) return undefined;
    const links = linksToEntry(home, via, entry);
    let [usersUs, podUs, proxiesUs] = [0, 0, 0];
    for (let trip = 0; trip < trips; trip++) {
      // Users who enter at another centre first cross the link from their home centre.
      for (const [from, to] of links) usersUs += paths.tripUs(from, to, trip, trips, random);
      podUs += paths.tripUs(entry, pod.centre, trip, trips, random) + paths.overheadUs;
      for (let proxy = 0; proxy < paths.proxyCount; proxy++)
        proxiesUs += paths.tripUs(entry, entry, trip, trips, random) + paths.overheadUs;
    }
    this.longest = undefined;
    this.#note({ by: "usersLink", service, from: home, to: entry }, usersUs);
    this.#note({ by: "podLink", service, from: entry, to: pod.centre }, podUs);
    return usersUs + podUs + proxiesUs + this.#responseUs(pod, 1, random);
  }

  meanUs({ service, home, via = [], entry, keepAliveFraction }: UserRequest): number {
    const paths = this.#paths;
    const usersUs = sumOf(linksToEntry(home, via, entry), ([from, to]) =>
      paths.meanUs(from, to, keepAliveFraction, 0),
    );
    const podUs = weightedMean(
      this.#legsOf(service, entry)?.writes ?? [],
      (pod) => paths.meanUs(entry, pod.centre, keepAliveFraction) + this.#meanResponseUs(pod, 0),
    );
    return usersUs + paths.proxyCount * paths.meanUs(entry, entry, keepAliveFraction) + podUs;
  }

  /** Samples a pod's calls, which run sequentially, and its commit. A request needs `repeats` such responses. */
  #responseUs({ centre, calls, commit }: Destination, repeats: number, random: RequestRandom): Micros {
    let us = 0;
    for (const call of calls)
      if (random.happens(call.fraction)) us += this.#repeatedUs(call, centre, repeats, random);
    if (commit === undefined) return us;
    const commitUs = quantileUs(commit.confirmed.succeeds, random.next());
    this.#note(commit, repeats * commitUs);
    return us + commitUs;
  }

  /**
   * Nested repetitions multiply, so only some are sampled. Their deviation from the mean is scaled so that the sum has
   * the mean and the variance of all repetitions. That never takes it below the least possible sum.
   */
  #repeatedUs(call: Call, from: number, repeats: number, random: RequestRandom): Micros {
    const { times = 1 } = call;
    const sampled = Math.min(times, Math.ceil(REPETITIONS_MAX / repeats));
    let us = 0;
    for (let nth = 0; nth < sampled; nth++) us += this.#callUs(call, from, repeats * times, random);
    if (sampled === times) return us;
    const meanUs = this.#meanCallUs(call, from, 0);
    return times * meanUs + Math.sqrt(times / sampled) * (us - sampled * meanUs);
  }

  #callUs(call: Call, from: number, repeats: number, random: RequestRandom): Micros {
    const paths = this.#paths;
    const { reads, keepAlive, by, callee: service } = call;
    const kind = reads !== undefined && random.happens(reads) ? "reads" : "writes";
    const pod = random.pick(this.#legsOf(call, from)?.[kind] ?? []);
    if (pod === undefined) return 0;
    const trips = keepAlive !== undefined && random.happens(keepAlive.fraction) ? 1 : 2;
    const lookupUs = by === "dns" && trips === 2 ? paths.exchangeUs(from, from, 1, random) : 0;
    const linkUs = paths.exchangeUs(from, pod.centre, trips, random);
    this.#note({ by: "podLink", service, from, to: pod.centre }, repeats * linkUs);
    return lookupUs + linkUs + this.#responseUs(pod, repeats, random);
  }

  #meanResponseUs({ centre, calls, commit }: Destination, depth: number): number {
    const callsUs = sumOf(
      calls,
      (call) => call.fraction * (call.times ?? 1) * this.#meanCallUs(call, centre, depth),
    );
    return callsUs + (commit === undefined ? 0 : meanOfUs(commit.confirmed.succeeds));
  }

  #meanCallUs(call: Call, from: number, depth: number): number {
    if (depth === CYCLE_DEPTH_MAX) return 0;
    const known = this.#meansUs.get(call) ?? new Map<string, number>();
    const key = `${from}/${depth}`;
    let us = known.get(key);
    if (us !== undefined) return us;
    this.#meansUs.set(call, known);
    const kept = call.keepAlive?.fraction ?? 0;
    const lookupUs = call.by === "dns" ? (1 - kept) * this.#paths.meanUs(from, from, 1) : 0;
    const timeUs = (pod: Destination): number =>
      lookupUs + this.#paths.meanUs(from, pod.centre, kept) + this.#meanResponseUs(pod, depth + 1);
    const { reads = [], writes = [] } = this.#legsOf(call, from) ?? {};
    us = sumOf(
      kindsOf(call),
      ([fraction, isReading]) => fraction * weightedMean(isReading ? reads : writes, timeUs),
    );
    known.set(key, us);
    return us;
  }

  #note(part: Part, us: Micros): void {
    if (us > (this.longest?.us ?? 0)) this.longest = { part, us };
  }
}

/** Returns 0 for an empty list. */
export function weightedMean<Item extends { readonly fraction: number }>(
  items: readonly Item[],
  valueFor: (item: Item) => number,
): number {
  return (
    sumOf(items, (one) => one.fraction * valueFor(one)) / (sumOf(items, ({ fraction }) => fraction) || 1)
  );
}
