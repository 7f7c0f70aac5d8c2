/**
 * Collects what delays the user requests of one Service on their way to the pods, in one load step: slow or lossy
 * links, and a proxy that waits for unreachable pods before it tries one that serves.
 */

import type { Network } from "../core.ts";
import type { RetryPolicy } from "../entry-points/entry-point.ts";
import type { Ends, Hop } from "../network/hops.ts";
import { blend, type Durations, fixed } from "../network/rules/durations.ts";
import { INSTANT, type OutcomeTimes, oneOf, sequence, successAfter } from "../network/rules/outcome.ts";

/** The requests that go from one entry centre to the pods of one centre. */
export interface UserPath {
  readonly entry: number;
  readonly requests: number;
  readonly link: Hop;
  /** The time that the proxy waits for pods that do not respond. */
  readonly proxyWait: OutcomeTimes;
}

const NO_HOP: Hop = { outcome: INSTANT, isLossy: false };

export class UserDelays {
  readonly #network: Network;
  readonly #timeoutUs: number;
  /** For each entry centre, the requests that have come there, and the paths that they crossed. */
  readonly #origins = new Map<number, { readonly paths: readonly Ends[]; readonly requests: number }[]>();
  /** By the centre of the pods. */
  readonly #paths = new Map<number, UserPath[]>();
  readonly #outcomes = new Map<number, { readonly response: OutcomeTimes; readonly whole: OutcomeTimes }>();
  #areLinksNegligible = true;
  #hasProxyWait = false;

  constructor(network: Network, timeoutUs: number) {
    this.#network = network;
    this.#timeoutUs = timeoutUs;
  }

  /** Whether any request of this step has been delayed noticeably. */
  get isSignificant(): boolean {
    return !this.#areLinksNegligible || this.#hasProxyWait;
  }

  beginStep(): void {
    for (const known of [this.#origins, this.#paths, this.#outcomes]) if (known.size > 0) known.clear();
    this.#areLinksNegligible = this.#network.hops.areNegligibleFor(this.#timeoutUs);
    this.#hasProxyWait = false;
  }

  /** Records requests that come to `entry` over these paths. */
  addEntry(paths: readonly Ends[], entry: number, requests: number): void {
    if (this.#areLinksNegligible) return;
    this.#origins.getOrInsert(entry, []).push({ paths, requests });
  }

  /** Records the requests that go from an entry centre to the pods of each centre. */
  addPaths(entry: number, byCentre: readonly number[], isKeepAlive: boolean, proxyWait: OutcomeTimes): void {
    this.#hasProxyWait ||= proxyWait !== INSTANT;
    for (const [centre, requests] of byCentre.entries()) {
      if (requests <= 0) continue;
      const link = this.#areLinksNegligible ? NO_HOP : this.#linkOf(entry, centre, isKeepAlive);
      const paths = this.#paths.getOrInsert(centre, []);
      paths.push({ entry, requests, link, proxyWait });
    }
  }

  pathsTo(centre: number): readonly UserPath[] {
    return this.#paths.get(centre) ?? [];
  }

  /** Returns the outcome of the path to a pod in this centre, followed by that pod's response. */
  followedBy(centre: number, response: OutcomeTimes): OutcomeTimes {
    const known = this.#outcomes.get(centre);
    if (known?.response === response) return known.whole;
    const paths = this.pathsTo(centre).map(
      ({ requests, link, proxyWait }) => [requests, sequence(proxyWait, link.outcome)] as const,
    );
    const whole = sequence(oneOf(paths), response);
    this.#outcomes.set(centre, { response, whole });
    return whole;
  }

  #linkOf(entry: number, centre: number, isKeepAlive: boolean): Hop {
    const between = (from: number, to: number): Hop =>
      isKeepAlive
        ? this.#network.hops.pooled(from, to, this.#timeoutUs)
        : this.#network.hops.between(from, to, "newConnection", true);
    const before = (this.#origins.get(entry) ?? []).map(({ paths, requests }) => ({
      requests,
      outcome: paths.map((ends) => between(...ends).outcome).reduce(sequence, INSTANT),
      isLossy: paths.some((ends) => between(...ends).isLossy),
    }));
    const last = between(entry, centre);
    return {
      outcome: sequence(oneOf(before.map(({ requests, outcome }) => [requests, outcome])), last.outcome),
      isLossy: last.isLossy || before.some(({ isLossy }) => isLossy),
    };
  }
}

/**
 * Returns how long a proxy waits for unreachable (`silent`) pods before it tries one of the `serving` pods. It
 * tries them in random order, and none twice.
 */
export function proxyWaitOf(policy: RetryPolicy, silent: number, serving: number): OutcomeTimes {
  const { onTimeout, tries, connectTimeoutUs = 0 } = policy;
  if (!onTimeout || silent === 0 || connectTimeoutUs === 0) return INSTANT;
  const waits: [number, Durations][] = [];
  let allSilent = 1;
  for (let tried = 0; tried < tries && tried <= silent; tried++) {
    const left = silent + serving - tried;
    waits.push([(allSilent * serving) / left, fixed(tried * connectTimeoutUs)]);
    allSilent *= (silent - tried) / left;
  }
  // The requests that run out of tries reach no pod, and are counted elsewhere.
  return successAfter(blend(waits.map(([weight, wait]) => [weight / (1 - allSilent), wait])));
}
