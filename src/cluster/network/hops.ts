/**
 * The one model of a path: what becomes of a message from a centre to another, or within one, as the links are now.
 * Requests, commits, heartbeats and health checks all ask it, and differ only in their transport.
 */
import type { Variate } from "../../base/units/variate.ts";
import { mean, quantile } from "../../engine/variates.ts";
import { inSeries, type Route } from "../../topology/routing.ts";
import { blend, type Durations, fixed, longestUs, probabilityOf, sum } from "./rules/durations.ts";
import { failureProbability, meanDurationUs, type OutcomeTimes, successAfter } from "./rules/outcome.ts";
import {
  congestedBytesPerSecond,
  type Direction,
  exchange,
  type Transport,
  unlessLost,
  withReconnects,
} from "./rules/transport.ts";

/** The number of quantiles that stand for a link's random delay. */
const QUANTILES = 64;
/** A link that never takes more than this fraction of a timeout cannot matter, and is left out. */
const NEGLIGIBLE_FRACTION = 0.01;

interface Links {
  path(from: number, to: number): { readonly oneWayUs: Variate; readonly loss: number };
  /** The links of the path as they are configured. */
  route(from: number, to: number): Route;
  roundTripLoss(a: number, b: number): number;
  isSlowed(a: number, b: number): boolean;
}

/** The two centres of a path. */
export type Ends = readonly [from: number, to: number];

export interface Hop {
  readonly outcome: OutcomeTimes;
  readonly isLossy: boolean;
}

/** An instance caches its answers, so the network replaces it when a path changes. */
export class Hops {
  readonly #links: Links;
  readonly #centres: number;
  readonly #hops = new Map<string, Hop>();
  readonly #negligibleFor = new Map<number, boolean>();
  #isAnyDegraded: boolean | undefined;
  #slowedPaths: ReadonlySet<string> | undefined;

  constructor(links: Links, centres: number) {
    this.#links = links;
    this.#centres = centres;
  }

  /**
   * If a timeout applies (`isTimed`), TCP retransmits lost packets for as long as it takes. Otherwise the same
   * fraction of the requests is lost as without a load model.
   */
  between(from: number, to: number, transport: Transport, isTimed: boolean): Hop {
    const key = `${from}/${to}/${transport}/${isTimed}`;
    let hop = this.#hops.get(key);
    if (hop === undefined) {
      const [there, back] = [this.#direction(from, to), this.#direction(to, from)];
      const trip = sum(there.delays, back.delays);
      const lossless = successAfter(transport === "newConnection" ? sum(trip, trip) : trip);
      const outcome = isTimed
        ? exchange(transport, there, back)
        : unlessLost(lossless, this.#links.roundTripLoss(from, to));
      hop = { outcome, isLossy: there.loss > 0 || back.loss > 0 };
      this.#hops.set(key, hop);
    }
    return hop;
  }

  /** The hop of a client that keeps its connections open, and replaces one on which a request has timed out. */
  pooled(from: number, to: number, timeoutUs: number): Hop {
    const kept = this.between(from, to, "keepAlive", true);
    if (!kept.isLossy) return kept;
    const key = `${from}/${to}/pooled/${timeoutUs}`;
    const fresh = this.between(from, to, "newConnection", true);
    return this.#hops.getOrInsertComputed(key, () => ({
      ...kept,
      outcome: withReconnects(kept.outcome, fresh.outcome, timeoutUs),
    }));
  }

  /** Returns the paths that `slow` failures affect, as `from/to`. */
  get slowedPaths(): ReadonlySet<string> {
    const centres = Array.from({ length: this.#centres }, (_, centre) => centre);
    this.#slowedPaths ??= new Set(
      centres.flatMap((a) => centres.flatMap((b) => (this.#links.isSlowed(a, b) ? `${a}/${b}` : []))),
    );
    return this.#slowedPaths;
  }

  get isAnyDegraded(): boolean {
    if (this.#isAnyDegraded === undefined) {
      const centres = Array.from({ length: this.#centres }, (_, centre) => centre);
      this.#isAnyDegraded = centres.some((a) => centres.some((b) => this.isDegraded(a, b)));
    }
    return this.#isAnyDegraded;
  }

  /** Whether a round trip loses packets, or is slower than it is configured to be. */
  isDegraded(a: number, b: number): boolean {
    return this.#links.roundTripLoss(a, b) > 0 || this.#links.isSlowed(a, b);
  }

  /** Returns how much later a stream delivers its messages on average, because of `slow` failures. */
  addedLagUs(from: number, to: number): number {
    if (!this.#links.isSlowed(from, to)) return 0;
    const { outcome } = this.between(from, to, "stream", true);
    // A connection that breaks is opened again, until one delivers.
    const confirmedUs = meanDurationUs(outcome) / Math.max(Number.EPSILON, probabilityOf(outcome.succeeds));
    const usualUs = mean(inSeries(this.#links.route(from, to)).oneWayUs);
    return Math.max(0, Math.round(confirmedUs - mean(this.#links.path(to, from).oneWayUs) - usualUs));
  }

  /** Returns the rate to which `slow` failures limit a stream, or Infinity. A stated bandwidth includes the usual loss. */
  streamBytesPerSecond(from: number, to: number): number {
    if (!this.#links.isSlowed(from, to)) return Infinity;
    const { loss, oneWayUs } = this.#links.path(from, to);
    const added = Math.max(0, loss - inSeries(this.#links.route(from, to)).loss);
    return congestedBytesPerSecond(added, mean(oneWayUs) + mean(this.#links.path(to, from).oneWayUs));
  }

  /** Returns the probability that an exchange outlasts a timeout. Without a `slow` failure, none is taken to. */
  timeoutRate(from: number, to: number, transport: Transport, timeoutUs: number): number {
    if (!this.#links.isSlowed(from, to)) return 0;
    return failureProbability(this.between(from, to, transport, true).outcome, timeoutUs);
  }

  /** The same for periodic datagrams that expect no response. A delay shifts them all alike, so only loss counts. */
  missRate(from: number, to: number): number {
    return this.#links.isSlowed(from, to) ? this.#links.path(from, to).loss : 0;
  }

  /** Returns the fraction of the requests without a timeout that get across all these paths. */
  deliveredOver(paths: readonly Ends[] | undefined): number {
    return paths?.reduce((fraction, ends) => fraction * (1 - this.#links.roundTripLoss(...ends)), 1) ?? 1;
  }

  /** Returns the longest round trip in which no packet is lost. */
  longestTripUs(from: number, to: number): number {
    return longestUs(sum(this.#direction(from, to).delays, this.#direction(to, from).delays));
  }

  /** Returns the exact distribution of a packet's delay. */
  oneWayUs(from: number, to: number): Variate {
    return this.#links.path(from, to).oneWayUs;
  }

  /** Whether no link loses packets or takes a noticeable part of this timeout. */
  areNegligibleFor(timeoutUs: number): boolean {
    let areNegligible = this.#negligibleFor.get(timeoutUs);
    if (areNegligible === undefined) {
      areNegligible = true;
      for (let from = 0; from < this.#centres; from++) {
        for (let to = 0; to <= from && areNegligible; to++) {
          const { outcome, isLossy } = this.between(from, to, "newConnection", true);
          areNegligible = !isLossy && failureProbability(outcome, NEGLIGIBLE_FRACTION * timeoutUs) === 0;
        }
      }
      this.#negligibleFor.set(timeoutUs, areNegligible);
    }
    return areNegligible;
  }

  #direction(from: number, to: number): Direction {
    const { oneWayUs, loss } = this.#links.path(from, to);
    return { delays: delaysOf(oneWayUs), loss };
  }
}

const knownDelays = new WeakMap<Variate, Durations>();

function delaysOf(variate: Variate): Durations {
  let delays = knownDelays.get(variate);
  if (delays === undefined) {
    const at = (nth: number): Durations => fixed(quantile(variate, (nth + 0.5) / QUANTILES));
    delays = blend(Array.from({ length: QUANTILES }, (_, nth) => [1 / QUANTILES, at(nth)]));
    knownDelays.set(variate, delays);
  }
  return delays;
}
