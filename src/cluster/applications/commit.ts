/**
 * All that a caller sees of a store: whether its write is accepted, and after how long. A commit is calculated from the
 * store's plan and the current paths, so it creates no events.
 */

import { greatest } from "d3-array";
import type { SlowedCommit } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { meanDelayUs } from "../../topology/routing.ts";
import type { Network } from "../core.ts";
import type { Hop, Hops } from "../network/hops.ts";
import {
  failureAfter,
  failureProbability,
  fastestOf,
  INSTANT,
  meanDurationUs,
  type OutcomeTimes,
  oneOf,
  REFUSED,
  SILENCE_US,
  sequence,
  withTimeout,
} from "../network/rules/outcome.ts";
import { readPlanOf, type Stages, type Wait, type WritePlan } from "./rules/write-plan.ts";

export interface AwaitedLink extends Hop {
  readonly from: number;
  readonly to: number;
}

export class Commit {
  /** The workload that the store is named after. */
  readonly of: string;
  readonly plan: WritePlan;
  /** The paths that were slow at the time, for a diagnosis that comes after the repair. */
  readonly slowedPaths: ReadonlySet<string>;
  /** The outcome of the writes that are neither stalled nor refused. */
  readonly confirmed: OutcomeTimes;
  /** The link on which those wait longest. */
  readonly link: AwaitedLink | undefined;
  /** The fraction of all writes that a client without a timeout gives up, because packets are lost. */
  readonly lostFraction: number;
  /** The same with the writes that are stalled or refused. */
  readonly failureRate: number;
  /** Set if reads wait or fail too. */
  readonly ofReads: Commit | undefined;
  /** How long a write takes at most if no packet is lost. It is Infinity if no link is lossy. */
  readonly #losslessUs: Micros;
  readonly #confirmedFraction: number;
  readonly #outcomes = new Map<string, OutcomeTimes>();

  constructor(of: string, plan: WritePlan, hops: Hops, isRead = false) {
    const parts = plan.filter((part) => part.kind === "confirmed");
    const waits = parts.flatMap(({ stages }) => stages.flat());
    const isLossy = waits.some((wait) => linksOf(wait, hops).some((link) => link.isLossy));
    this.of = of;
    this.plan = plan;
    this.slowedPaths = hops.slowedPaths;
    const reads = isRead ? undefined : readPlanOf(plan);
    this.ofReads = reads && new Commit(of, reads, hops, true);
    this.confirmed = oneOf(parts.map(({ fraction, stages }) => [fraction, outcomeOf(stages, hops)]));
    this.link = greatest(
      waits.flatMap((wait) => decidingLink(wait, hops) ?? []),
      timeOf,
    );
    this.#losslessUs = isLossy ? Math.max(...parts.map(({ stages }) => losslessUs(stages, hops))) : Infinity;
    this.#confirmedFraction = parts.reduce((sum, { fraction }) => sum + fraction, 0);
    this.lostFraction =
      this.#confirmedFraction * failureProbability(this.confirmed, this.#losslessUs + SILENCE_US);
    this.failureRate = Math.min(
      1,
      this.#fractionOf("stalled") + this.#fractionOf("refused") + this.lostFraction,
    );
  }

  /**
   * Returns the outcome for a client that waits `silenceUs` for a store that does not answer. Like any response, a
   * commit that is merely slow arrives, however late. One whose packets are lost is given up after `timeoutUs`.
   */
  outcome(timeoutUs = this.#losslessUs + SILENCE_US, silenceUs = SILENCE_US): OutcomeTimes {
    const key = `${timeoutUs}/${silenceUs}`;
    return this.#outcomes.getOrInsertComputed(key, () =>
      oneOf([
        [this.#confirmedFraction, withTimeout(this.confirmed, Math.max(timeoutUs, this.#losslessUs))],
        [this.#fractionOf("stalled"), failureAfter(silenceUs)],
        [this.#fractionOf("refused"), REFUSED],
      ]),
    );
  }

  #fractionOf(kind: "stalled" | "refused"): number {
    return this.plan.reduce((sum, part) => sum + (part.kind === kind ? part.fraction : 0), 0);
  }
}

/** Gives equal plans the same object while the paths stay as they are, so that callers can cache by it. */
export class Commits {
  /** For each store, the longest wait on a degraded link. */
  readonly slowed = new Map<string, SlowedCommit>();
  readonly #network: Network;
  readonly #known = new WeakMap<Hops, Map<string, Commit>>();
  /** Many pods share one plan, which is long if the store has partitions. */
  readonly #latest = new WeakMap<WritePlan, { readonly hops: Hops; readonly commit: Commit }>();

  constructor(network: Network) {
    this.#network = network;
  }

  of(store: string, plan: WritePlan): Commit {
    const { hops } = this.#network;
    const latest = this.#latest.get(plan);
    if (latest?.hops === hops && latest.commit.of === store) return latest.commit;
    const known = this.#known.get(hops) ?? new Map<string, Commit>();
    const key = store + JSON.stringify(plan);
    const commit = known.get(key) ?? new Commit(store, plan, hops);
    if (!known.has(key)) this.#recordIfSlowed(commit);
    this.#known.set(hops, known.set(key, commit));
    this.#latest.set(plan, { hops, commit });
    return commit;
  }

  #recordIfSlowed({ of, link }: Commit): void {
    const network = this.#network;
    if (link === undefined || !network.isSlowed(link.from, link.to)) return;
    const { from, to } = link;
    const meanUs = timeOf(link);
    const usualUs = meanDelayUs(network.route(from, to)) + meanDelayUs(network.route(to, from));
    if (meanUs > (this.slowed.get(of)?.meanUs ?? usualUs)) this.slowed.set(of, { of, meanUs, usualUs });
  }
}

export function outcomeOf(stages: Stages, hops: Hops): OutcomeTimes {
  const ofWait = (wait: Wait): OutcomeTimes =>
    fastestOf(
      wait.count,
      linksOf(wait, hops).map(({ outcome }) => outcome),
    );
  return stages.map((waits) => fastestOf(waits.length, waits.map(ofWait))).reduce(sequence, INSTANT);
}

export function losslessUs(stages: Stages, hops: Hops): Micros {
  const ofWait = ({ from, to, count }: Wait): Micros =>
    to.map((centre) => hops.longestTripUs(from, centre)).sort((a, b) => a - b)[count - 1] ?? 0;
  return stages.reduce((sum, waits) => sum + Math.max(0, ...waits.map(ofWait)), 0);
}

function decidingLink(wait: Wait, hops: Hops): AwaitedLink | undefined {
  return linksOf(wait, hops).sort((a, b) => timeOf(a) - timeOf(b))[wait.count - 1];
}

function linksOf({ from, to: centres, transport = "stream" }: Wait, hops: Hops): AwaitedLink[] {
  return centres.map((to) => ({ from, to, ...hops.between(from, to, transport, true) }));
}

function timeOf({ outcome }: AwaitedLink): Micros {
  return meanDurationUs(outcome);
}
