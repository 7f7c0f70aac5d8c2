/**
 * Applies the timeout rule to the user requests that a pod serves, if they spend time anywhere but in its queue:
 * on the network, at a proxy, in calls or in a commit. It also passes their load on to the callees.
 */

import type { Micros } from "../../base/units/time.ts";
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import type { Call } from "../discovery/discovery.ts";
import { isEmpty } from "../network/rules/durations.ts";
import { failureProbability, INSTANT, type OutcomeTimes, sequence } from "../network/rules/outcome.ts";
import type { Blame } from "../requests/blame.ts";
import type { PodRecord } from "../store/records.ts";
import type { Traffic } from "../traffic/traffic.ts";
import { CallLoad } from "./call-load.ts";
import { CallRoutes } from "./call-routes.ts";
import { type Growth, growthBehind } from "./growing-queues.ts";
import type { PodLoads } from "./load-pods.ts";
import { servePod } from "./pod-step.ts";
import { ResponseOutcomes } from "./response-outcomes.ts";
import { type Responded, Successes } from "./rules/histogram.ts";
import { SlowCallees } from "./slow-callees.ts";
import { UNTIMED_WAIT_US } from "./step-outcomes.ts";
import { type DiagnosisParts, TimeoutDiagnosis } from "./timeout-diagnosis.ts";
import type { UserDelays } from "./user-delays.ts";

/** A smaller fraction of failing requests is a rounding error. */
const FAILING_MIN = 1e-9;

export interface Users {
  readonly service: number;
  readonly users: { readonly timeoutUs: number };
}

/** What becomes of the user requests that a pod has accepted. All numbers are fractions of those requests. */
export interface PathResult {
  readonly failing: number;
  /** The part of `failing` that is due to the pod's own queue. */
  readonly late: number;
  /** The part that neither the own queue nor a broken path explains, and its causes. */
  readonly elsewhere: { readonly fraction: number; readonly blame: Blame } | undefined;
  /** Whether some requests fail because a call of the pod cannot reach its callee. */
  readonly hasBrokenCalls: boolean;
  /** The times of the successful responses, including late ones. It is undefined if there are none. */
  readonly responded: Responded | undefined;
  readonly responding: number;
}

/** Fewer than one in 10^8 exponential service times exceed this multiple of their mean. */
const SERVICE_TIMES_MAX = 20;

export class WholePath {
  readonly callees: SlowCallees;
  readonly #core: ClusterCore;
  readonly #traffic: Pick<Traffic, "outcomes">;
  readonly #parts: DiagnosisParts;
  readonly #calls: CallLoad | undefined;
  readonly #isReference: boolean;
  readonly #untimedWaitUs: Micros;
  readonly #successes = new WeakMap<OutcomeTimes, Successes>();
  #hasObserved = false;
  #havePathsChanged = true;
  #diagnosis: TimeoutDiagnosis | undefined;
  #previousDiagnosis: TimeoutDiagnosis | undefined;

  /** With `isReference`, nothing is kept from one step to the next, and no two queues share their results. */
  constructor(
    core: ClusterCore,
    traffic: Pick<Traffic, "outcomes" | "requests" | "onPathsChanged">,
    { pods, services }: { pods: PodLoads; services: readonly Users[] },
    isReference: boolean,
  ) {
    this.#core = core;
    this.#traffic = traffic;
    this.#isReference = isReference;
    this.#untimedWaitUs = untimedWaitUs(core.model);
    const { requests } = traffic;
    const discovery = traffic.outcomes.discovery?.calls.length ? traffic.outcomes.discovery : undefined;
    const timed = services.flatMap(({ service, users }) =>
      Number.isFinite(users.timeoutUs) ? [service] : [],
    );
    const routes = discovery && new CallRoutes(core, traffic.outcomes, discovery, timed);
    const outcomes = new ResponseOutcomes(core, routes, isReference);
    this.callees = new SlowCallees(core, pods, outcomes);
    this.#parts = { core, requests, pods, outcomes, routes, callees: this.callees };
    this.#calls =
      discovery && new CallLoad(core, discovery, pods, outcomes, (id) => requests.workloadsOf(id));
    traffic.onPathsChanged(() => {
      this.#havePathsChanged = true;
    });
  }

  /** Advances the queues of all pods by one step. */
  servePods(seconds: number): void {
    const { pods } = this.#parts;
    [this.#previousDiagnosis, this.#diagnosis] = [this.#diagnosis, undefined];
    this.#hasObserved = false;
    if (this.#calls === undefined) {
      for (const load of pods.all) servePod(pods, load, seconds);
      return;
    }
    this.#refreshRoutes();
    this.#calls.serveInOrder((load, calls) => servePod(pods, load, seconds, calls));
    this.#observe();
  }

  /** Returns undefined if only the pod's own queue delays the requests. Users without a timeout have no `delays`. */
  evaluate(
    { service, users }: Users,
    delays: UserDelays | undefined,
    pod: PodRecord,
    commit: Commit | undefined,
  ): PathResult | undefined {
    const { outcomes, routes } = this.#parts;
    const isDelayed = delays?.isSignificant === true;
    if (!isDelayed && commit === undefined && routes?.callerOf(pod) === undefined) return undefined;
    this.#observe();
    const centre = this.#traffic.outcomes.centreOf(pod);
    const timeoutUs = delays === undefined ? this.#untimedWaitUs : users.timeoutUs;
    const written = commit?.outcome(delays && timeoutUs) ?? INSTANT;
    const response = outcomes.ofAccepted(pod, written);
    const times = { responded: this.#successesOf(response), responding: 1 - failureProbability(response) };
    // Without a timeout, the pod's own backlog does not count here, but in growing-queues.ts.
    const counted = delays === undefined ? sequence(outcomes.ofCalls(pod).outcome, written) : response;
    const whole = isDelayed ? delays.followedBy(centre, counted) : counted;
    const exact = failureProbability(whole, timeoutUs);
    const failing = exact < FAILING_MIN ? 0 : exact;
    const late = Math.min(failing, failureProbability(outcomes.ofQueue(pod), users.timeoutUs));
    const callsFail = 1 - this.#traffic.outcomes.callSuccessRate(pod, centre);
    const broken = callsFail + (1 - callsFail) * (commit?.failureRate ?? 0);
    const fraction = failing - late - (1 - late) * broken;
    const hasBrokenCalls = callsFail >= FAILING_MIN;
    if (fraction < FAILING_MIN) return { failing, late, elsewhere: undefined, hasBrokenCalls, ...times };
    const paths = isDelayed ? delays.pathsTo(centre) : [];
    const blame = this.#diagnose().explain({ service, timeoutUs, paths, commit }, pod, fraction);
    return blame === undefined
      ? { failing, late: late + fraction, elsewhere: undefined, hasBrokenCalls, ...times }
      : { failing, late, elsewhere: { fraction, blame }, hasBrokenCalls, ...times };
  }

  /** Returns the probability that one attempt of a call fails, or takes longer than `timeoutUs`. */
  attemptFailureProbability(pod: PodRecord, call: Call, timeoutUs: Micros): number {
    this.#refreshRoutes();
    return failureProbability(this.#parts.outcomes.ofAttempt(pod, call), timeoutUs);
  }

  growthBehind(service: number): Growth {
    return growthBehind(service, this.#parts.pods, this.#parts.outcomes);
  }

  whyOverloaded(callee: number): Blame {
    return this.#diagnose().ofQueues(callee);
  }

  #refreshRoutes(): void {
    const { isChanging } = this.#traffic.outcomes;
    if (this.#havePathsChanged || isChanging || this.#isReference) {
      this.#parts.routes?.invalidate();
      this.#parts.outcomes.invalidate();
    }
    this.#havePathsChanged = isChanging;
    this.#solveCycles();
  }

  #observe(): void {
    const { outcomes, pods } = this.#parts;
    if (this.#hasObserved) return;
    outcomes.observe(pods.all);
    this.#hasObserved = true;
    this.#solveCycles();
  }

  /** The last digits of a cycle's results depend on where it is entered, so that is always done in one order. */
  #solveCycles(): void {
    const { outcomes, pods } = this.#parts;
    if (this.#core.model.discovery?.hasCycle === true) for (const { pod } of pods.all) outcomes.ofCalls(pod);
  }

  #diagnose(): TimeoutDiagnosis {
    this.#diagnosis ??= new TimeoutDiagnosis(this.#parts, this.#previousDiagnosis);
    return this.#diagnosis;
  }

  #successesOf(response: OutcomeTimes): Successes | undefined {
    if (isEmpty(response.succeeds)) return undefined;
    return this.#successes.getOrInsertComputed(response, () => new Successes(response));
  }
}

/**
 * Returns how long users without a timeout wait for calls: long enough that only a backlog fails them. A limit that
 * depended on the horizon would let a longer run erase an outage.
 */
function untimedWaitUs({ load, discovery }: ClusterCore["model"]): Micros {
  return [
    ...Array.from(load?.costs.values() ?? [], ({ serviceUs }) => SERVICE_TIMES_MAX * serviceUs),
    ...(discovery?.calls ?? []).map(({ timeoutUs = 0 }) => timeoutUs),
  ].reduce((a, b) => Math.max(a, b), UNTIMED_WAIT_US);
}
