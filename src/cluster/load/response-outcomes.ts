/**
 * Computes how long a pod takes to respond and whether it succeeds, including the calls that it makes, and theirs
 * in turn. The results depend only on the call routes and on the queues as they were last observed, so they are
 * kept until either changes.
 */
import { sumOf } from "../../base/units/lists.ts";
import { SECOND } from "../../base/units/time.ts";
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import type { Call } from "../discovery/discovery.ts";
import { kindsOf, meanTimes } from "../discovery/rules/call-mix.ts";
import { deferredExponential, exponential } from "../network/rules/durations.ts";
import {
  failureAfter,
  failureProbability,
  INSTANT,
  meanAttempts,
  meanDurationUs,
  type OutcomeTimes,
  oneOf,
  REFUSED,
  repeated,
  SILENCE_US,
  sequence,
  sometimes,
  successAfter,
  type WeightedOutcome,
  withRetries,
  withTimeout,
} from "../network/rules/outcome.ts";
import type { PodRecord } from "../store/records.ts";
import type { Caller, CallRoute, CallRoutes, Connections, Destinations } from "./call-routes.ts";
import type { PodLoad } from "./load-pods.ts";
import { OutcomeCache } from "./outcome-cache.ts";
import type { RequestCost } from "./rules/cost.ts";
import type { QueueState } from "./rules/queue.ts";
import { isSimilarState, queueOutcome } from "./rules/queue-outcome.ts";

/** The defaults of resolv.conf are `timeout:5` and `attempts:2`. */
export const RESOLVER_TIMEOUT_US = 5 * SECOND;
const RESOLVER_RETRIES = 1;
/** The calls in a cycle are evaluated until their results change by less than this fraction, or this often. */
const CYCLE_TOLERANCE = 1e-5;
const CYCLE_ROUNDS_MAX = 200;
/**
 * A duration near the edge of a bin can move between two bins in every round, so the results may never settle.
 * Changes below this fraction are taken to be such noise once they have stopped shrinking.
 */
const CYCLE_NOISE = 1e-2;

/** The requests that go to some destinations, for each request that the caller serves. */
export interface Sent {
  readonly route: CallRoute;
  readonly to: Destinations;
  readonly requests: number;
  /** The requests that there would be if nothing failed. */
  readonly demand: number;
  /** Whether they wait for the commits of their destinations. */
  readonly isWrite: boolean;
}

/** All the calls that a caller makes for one request. */
export interface CallsResult {
  readonly outcome: OutcomeTimes;
  readonly sent: readonly Sent[];
  readonly meanUs: number;
  /** The part of `meanUs` that is spent in blocking calls, and the callee of the slowest of them, or -1. */
  readonly blockedUs: number;
  readonly blockedBy: number;
}

const SILENCE = failureAfter(SILENCE_US);
const NO_CALLS: CallsResult = { outcome: INSTANT, sent: [], meanUs: 0, blockedUs: 0, blockedBy: -1 };

export class ResponseOutcomes {
  readonly #core: ClusterCore;
  readonly #routes: CallRoutes | undefined;
  readonly #isReference: boolean;
  readonly #exponential: typeof exponential;
  #queues = new Map<PodRecord, QueueState>();
  readonly #ofQueues = new WeakMap<QueueState | RequestCost, OutcomeTimes>();
  readonly #ofCallers = new Map<Caller, CallsResult>();
  readonly #cache = new OutcomeCache();
  /** The callers that are being evaluated, and the previous round's results of those in a cycle. */
  readonly #open = new Set<Caller>();
  readonly #estimates = new Map<Caller, CallsResult>();

  constructor(core: ClusterCore, routes: CallRoutes | undefined, isReference: boolean) {
    this.#core = core;
    this.#isReference = isReference;
    this.#routes = routes;
    // Without calls there are few sums, and a timeout usually reads their bins. Each round of a cycle builds on the
    // last, so computing its deferred bins could overflow the stack.
    const defers = !isReference && routes !== undefined && core.model.discovery?.hasCycle !== true;
    this.#exponential = defers ? deferredExponential : exponential;
  }

  /** Must be called when the call routes have changed. */
  invalidate(): void {
    this.#ofCallers.clear();
    this.#cache.age();
  }

  /**
   * Takes the current state of the queues as the basis of all results from now on. A queue that is nearly as before,
   * or nearly like that of another pod of its workload, is represented by that state, and so shares its results.
   * The reference implementation evaluates every queue as it is.
   */
  observe(pods: Iterable<PodLoad>): void {
    const queues = new Map<PodRecord, QueueState>();
    const latest = new Map<string, QueueState>();
    let hasChanged = false;
    for (const { pod, queue } of pods) {
      if (queue === undefined) continue;
      const before = this.#queues.get(pod);
      const candidates = this.#isReference ? [] : [latest.get(pod.workload), before];
      const state = candidates.find((one) => one && isSimilarState(one, queue)) ?? queue;
      queues.set(pod, state);
      latest.set(pod.workload, state);
      hasChanged ||= state !== before;
    }
    if (hasChanged || queues.size !== this.#queues.size) this.invalidate();
    this.#queues = queues;
  }

  /** Returns the outcome of a request in the pod's own queue, provided that the queue has accepted it. */
  ofQueue(pod: PodRecord): OutcomeTimes {
    const basis = this.#queues.get(pod) ?? this.#core.model.load?.costs.get(pod.workload);
    if (basis === undefined) return INSTANT;
    let outcome = this.#ofQueues.get(basis);
    outcome ??=
      "curve" in basis
        ? queueOutcome(basis, this.#exponential)
        : successAfter(this.#exponential(basis.serviceUs));
    this.#ofQueues.set(basis, outcome);
    return outcome;
  }

  refusedFraction(pod: PodRecord): number {
    return this.#queues.get(pod)?.refusedFraction ?? 0;
  }

  /** Returns the outcome of a request that the pod has accepted: its time in the queue, its calls, and its commit. */
  ofAccepted(pod: PodRecord, commit = INSTANT): OutcomeTimes {
    return this.#cache.sequence(this.#cache.sequence(this.ofQueue(pod), this.ofCalls(pod).outcome), commit);
  }

  ofCalls(pod: PodRecord): CallsResult {
    const caller = this.#routes?.callerOf(pod);
    if (caller === undefined) return NO_CALLS;
    const known = this.#ofCallers.get(caller);
    if (known !== undefined) return known;
    if (this.#open.size === 0) return this.#solve(caller);
    if (!this.#open.has(caller)) return this.#evaluate(caller);
    return this.#estimates.getOrInsert(caller, NO_CALLS);
  }

  /** Returns the outcome of one attempt of one of the pod's calls. */
  ofAttempt(pod: PodRecord, call: Call): OutcomeTimes {
    const route = this.#routes?.callerOf(pod)?.routes.find((one) => one.call === call);
    return route === undefined
      ? INSTANT
      : this.#ofCall({ ...route, call: { ...call, retries: 0, times: 1 } }, 0, []);
  }

  /** Evaluates a caller. If its calls lead into a cycle, each further round follows the cycle once more. */
  #solve(caller: Caller): CallsResult {
    const settled = this.#ofCallers.size;
    let previousChange = Infinity;
    for (let round = 1; ; round++) {
      const result = this.#evaluate(caller);
      let change = 0;
      for (const [inCycle, before] of this.#estimates) {
        const after = this.#ofCallers.get(inCycle) ?? before;
        change = Math.max(change, changeBetween(before, after));
        this.#estimates.set(inCycle, after);
      }
      const hasConverged = change <= (change >= previousChange ? CYCLE_NOISE : CYCLE_TOLERANCE);
      previousChange = change;
      if (hasConverged || round === CYCLE_ROUNDS_MAX) {
        this.#estimates.clear();
        return result;
      }
      for (const evaluated of [...this.#ofCallers.keys()].slice(settled)) this.#ofCallers.delete(evaluated);
    }
  }

  /** The calls run one after the other, and the first that fails ends the request. */
  #evaluate(caller: Caller): CallsResult {
    this.#open.add(caller);
    const sent: Sent[] = [];
    let [outcome, blockedUs, blockedBy, longestUs] = [INSTANT, 0, -1, 0];
    for (const route of caller.routes) {
      const { fraction, callee, isBlocking } = route.call;
      const made = fraction * (1 - failureProbability(outcome));
      const own = this.#ofCall(route, made, sent);
      const waitUs = isBlocking === true ? made * meanDurationUs(own) : 0;
      if (waitUs > longestUs) [blockedBy, longestUs] = [callee, waitUs];
      blockedUs += waitUs;
      outcome = this.#cache.sequence(
        outcome,
        this.#cache.oneOf([
          [fraction, own],
          [1 - fraction, INSTANT],
        ]),
      );
    }
    this.#open.delete(caller);
    const result = { outcome, sent, meanUs: meanDurationUs(outcome), blockedUs, blockedBy };
    this.#ofCallers.set(caller, result);
    return result;
  }

  /** Returns the outcome of all repetitions of a call. The fraction `made` of the requests begins them. */
  #ofCall(route: CallRoute, made: number, sent: Sent[]): OutcomeTimes {
    const { call } = route;
    const { times = 1 } = call;
    const kinds = kindsOf(call).map(([fraction, isReading]) => {
      const own: Sent[] = [];
      return { fraction, own, outcome: this.#ofOneCall(route, !isReading, made, own) };
    });
    const once = oneOf(kinds.map(({ fraction, outcome }) => [fraction, outcome]));
    const madeTimes = meanTimes(call, 1 - failureProbability(once));
    for (const { fraction, own } of kinds)
      for (const one of own)
        sent.push({
          ...one,
          requests: one.requests * fraction * madeTimes,
          demand: one.demand * fraction * times,
        });
    return repeated(times, once);
  }

  /** Returns the outcome of one read or write with its retries. It is made `made` times, which adds to `sent`. */
  #ofOneCall(route: CallRoute, isWrite: boolean, made: number, sent: Sent[]): OutcomeTimes {
    const { retries, fraction, callee, timeoutUs = Infinity } = route.call;
    const silence = route.call.timeoutUs === undefined ? SILENCE : failureAfter(timeoutUs);
    // With session affinity, every retry goes to the pod that failed the first attempt.
    const isSticky = this.#core.store.service(callee).routing?.sticky === true;
    const paths = route.connections.map((connections) => ({
      connections,
      lookup: this.#ofLookup(connections, route.isTimed),
    }));
    const firstAttempts = paths.flatMap(({ connections, lookup }) => {
      const branches = this.#branches(connections.callee, silence, isSticky, isWrite ? route : undefined);
      return (isSticky ? branches : [[1, this.#cache.oneOf(branches)] as const]).map(
        ([weight, request]): WeightedOutcome => [
          connections.fraction * weight,
          withTimeout(sequence(lookup.outcome, request), timeoutUs),
        ],
      );
    });
    const tried = isSticky ? firstAttempts : [[1, oneOf(firstAttempts)] as const];
    const attempts = tried.reduce((total, [weight, one]) => total + weight * meanAttempts(one, retries), 0);
    for (const { connections, lookup } of paths) {
      const [requests, demand] = [made * attempts * connections.fraction, fraction * connections.fraction];
      if (connections.lookup !== undefined) {
        const { server, fraction } = connections.lookup;
        sent.push({
          route,
          to: server,
          requests: requests * lookup.queries,
          demand: demand * fraction,
          isWrite: false,
        });
      }
      const resolved = 1 - failureProbability(lookup.outcome, timeoutUs);
      sent.push({ route, to: connections.callee, requests: requests * resolved, demand, isWrite });
    }
    return oneOf(tried.map(([weight, one]) => [weight, withRetries(one, retries)]));
  }

  /** A client without a timeout has given up by the time that the resolver repeats a query. */
  #ofLookup({ lookup }: Connections, isTimed: boolean): { outcome: OutcomeTimes; queries: number } {
    if (lookup === undefined) return { outcome: INSTANT, queries: 0 };
    const answer = oneOf(this.#branches(lookup.server, failureAfter(RESOLVER_TIMEOUT_US), false));
    const query = withTimeout(answer, RESOLVER_TIMEOUT_US);
    const retries = isTimed ? RESOLVER_RETRIES : 0;
    return {
      outcome: sometimes(lookup.fraction, withRetries(query, retries)),
      queries: lookup.fraction * meanAttempts(query, retries),
    };
  }

  /**
   * Returns what can happen to one request, with the probabilities. Unless `byPod` is set, the pods behind the same
   * link are combined, so that the link's delay is added only once. `writer` is set if the request is a write.
   */
  #branches(
    { pods, refused, silent }: Destinations,
    silence: OutcomeTimes,
    byPod: boolean,
    writer?: CallRoute,
  ): WeightedOutcome[] {
    if (pods.length === 0 && refused + silent === 0) return [[1, INSTANT]];
    const cache = this.#cache;
    const reached = Array.from(
      Map.groupBy(pods, ({ pod, hop }) => (byPod ? pod : hop)).values(),
      (group): WeightedOutcome => {
        // The queues of pods that continue in the same way are combined too.
        const byRest = Map.groupBy(group, ({ pod, commit }) =>
          cache.sequence(
            this.ofCalls(pod).outcome,
            (writer ? commitOutcome(commit, writer) : commit?.ofReads?.outcome()) ?? INSTANT,
          ),
        );
        const accepted = Array.from(byRest, ([rest, alike]): WeightedOutcome => {
          const queues = alike.map(
            ({ pod, fraction }): WeightedOutcome => [
              fraction * (1 - this.refusedFraction(pod)),
              this.ofQueue(pod),
            ],
          );
          return [sumOf(queues, ([weight]) => weight), cache.sequence(cache.oneOf(queues), rest)];
        });
        const full = sumOf(group, ({ pod, fraction }) => fraction * this.refusedFraction(pod));
        const response = cache.oneOf([...accepted, [full, REFUSED]]);
        return [
          sumOf(group, ({ fraction }) => fraction),
          cache.sequence(group[0]?.hop.outcome ?? INSTANT, response),
        ];
      },
    );
    return [...reached, [refused, REFUSED], [silent, silence]];
  }
}

export function commitOutcome(commit: Commit | undefined, { call, isTimed }: CallRoute): OutcomeTimes {
  return commit?.outcome(isTimed ? (call.timeoutUs ?? Infinity) : undefined, call.timeoutUs) ?? INSTANT;
}

/** Returns the relative change of the mean duration or the change of the failure probability, whichever is larger. */
function changeBetween(before: CallsResult, after: CallsResult): number {
  return Math.max(
    Math.abs(after.meanUs - before.meanUs) / Math.max(1, after.meanUs),
    Math.abs(failureProbability(after.outcome) - failureProbability(before.outcome)),
  );
}
