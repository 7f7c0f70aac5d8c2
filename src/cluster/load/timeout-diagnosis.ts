/**
 * Explains the requests that fail although their path works: they time out, or a callee's queue refuses them. The
 * timeout rule has decided how many fail. This file splits them between the links, queues and unreachable pods on
 * the path, by how many requests each would fail on its own. If only their sum is too slow, the slowest is blamed.
 * An instance caches its answers, so it is valid for one load step.
 */
import type { Cause } from "../../base/metrics/causes.ts";
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import type { Hop } from "../network/hops.ts";
import {
  failureProbability,
  meanDurationUs,
  type OutcomeTimes,
  SILENCE_US,
} from "../network/rules/outcome.ts";
import { Blame, inCluster } from "../requests/blame.ts";
import { slowCommit } from "../requests/commit-causes.ts";
import { whyOverloaded } from "../requests/overload-diagnosis.ts";
import type { PathDiagnosis } from "../requests/path-diagnosis.ts";
import type { Requests } from "../requests/requests.ts";
import type { PodRecord } from "../store/records.ts";
import type { Caller, CallRoutes, Destinations } from "./call-routes.ts";
import type { PodLoads } from "./load-pods.ts";
import { RESOLVER_TIMEOUT_US, type ResponseOutcomes } from "./response-outcomes.ts";
import type { SlowCallees } from "./slow-callees.ts";
import type { UserPath } from "./user-delays.ts";

/** Parts that explain less than this fraction of the failures on their own are not the reason for them. */
const EXPLAINED_MIN = 0.1;
/** A part that fails a smaller fraction of the requests is not looked into. */
const FAILURES_MIN = 1e-10;

export interface DiagnosisParts {
  readonly core: ClusterCore;
  readonly requests: Requests;
  readonly pods: PodLoads;
  readonly outcomes: ResponseOutcomes;
  readonly routes: CallRoutes | undefined;
  readonly callees: SlowCallees;
}

interface TimedRequests {
  readonly service: number;
  readonly timeoutUs: number;
  readonly paths: readonly UserPath[];
  readonly commit: Commit | undefined;
}

/** The parts of a path. The weights in `failures` are the fractions of the requests that each fails on its own. */
class PathParts {
  readonly failures = new Blame();
  slowestUs = 0;
  explainSlowest = (): Blame => new Blame();

  add(failures: number, meanUs: number, explain: () => Blame): void {
    if (failures > FAILURES_MIN) this.failures.addAll(explain(), failures);
    if (meanUs > this.slowestUs) [this.slowestUs, this.explainSlowest] = [meanUs, explain];
  }

  addPart(weight: number, outcome: OutcomeTimes, timeoutUs: number, explain: () => Blame): void {
    this.add(weight * failureProbability(outcome, timeoutUs), weight * meanDurationUs(outcome), explain);
  }

  addAll(other: PathParts, weight: number): void {
    this.add(weight * other.failures.total, 0, () => other.failures);
    this.add(0, weight * other.slowestUs, other.explainSlowest);
  }
}

export class TimeoutDiagnosis {
  /** Why the queues of each callee failed requests in this step. */
  readonly overloads = new Map<number, Blame>();
  readonly #parts: DiagnosisParts;
  readonly #previous: ReadonlyMap<number, Blame> | undefined;
  readonly #paths: PathDiagnosis;
  readonly #known = new Map<Caller, Map<number, PathParts>>();

  /** `previous` is the diagnosis of the previous step, if it had one. */
  constructor(parts: DiagnosisParts, previous: TimeoutDiagnosis | undefined) {
    this.#parts = parts;
    this.#previous = previous?.overloads;
    this.#paths = parts.requests.diagnose();
  }

  /**
   * Explains why the fraction `failing` of the user requests to a pod fails. Returns undefined if the pod's own
   * queue is the reason.
   */
  explain(
    { service, timeoutUs, paths, commit }: TimedRequests,
    pod: PodRecord,
    failing: number,
  ): Blame | undefined {
    const pathParts = new PathParts();
    const all = paths.reduce((total, { requests }) => total + requests, 0);
    for (const { entry, requests, link, proxyWait } of paths) {
      pathParts.addPart(requests / all, link.outcome, timeoutUs, () => Blame.of(this.#ofLink(link, pod)));
      pathParts.addPart(requests / all, proxyWait, timeoutUs, () => this.#paths.ofUsers(service, entry));
    }
    pathParts.addAll(this.#ofCalls(pod, timeoutUs), 1);
    if (commit !== undefined)
      pathParts.addPart(1, commit.confirmed, timeoutUs, () => Blame.of(this.#ofCommit(commit, pod)));
    if (pathParts.failures.total >= EXPLAINED_MIN * failing) return pathParts.failures;
    const isOwnSlowest = meanDurationUs(this.#parts.outcomes.ofQueue(pod)) >= pathParts.slowestUs;
    return isOwnSlowest ? undefined : pathParts.explainSlowest();
  }

  #ofCalls(pod: PodRecord, outerTimeoutUs: number): PathParts {
    const pathParts = new PathParts();
    const caller = this.#parts.routes?.callerOf(pod);
    if (caller === undefined) return pathParts;
    const byTimeout = this.#known.get(caller) ?? new Map<number, PathParts>();
    const known = byTimeout.get(outerTimeoutUs);
    if (known !== undefined) return known;
    // A cycle of calls finds this empty entry, and ends there.
    this.#known.set(caller, byTimeout.set(outerTimeoutUs, new PathParts()));
    for (const { route, to, demand, isWrite } of this.#parts.outcomes.ofCalls(pod).sent) {
      const { callee, timeoutUs = Infinity, times = 1 } = route.call;
      const isLookup = to.service !== callee;
      const limitUs = Math.min(outerTimeoutUs, timeoutUs, isLookup ? RESOLVER_TIMEOUT_US : Infinity);
      // Commits that follow each other share the time of their request.
      const commitLimitUs = isWrite ? Math.min(limitUs, outerTimeoutUs / times) : undefined;
      pathParts.addAll(this.#ofDestinations(to, limitUs, commitLimitUs), demand);
      // A retry hides an unreachable pod from the path's diagnosis, but it may come too late.
      const silenceUs = isLookup ? RESOLVER_TIMEOUT_US : (route.call.timeoutUs ?? SILENCE_US);
      const silent = route.call.retries > 0 || isLookup ? demand * to.silent : 0;
      const explain = (): Blame => this.#paths.ofCalls(caller.pod, caller.centre);
      pathParts.add(silenceUs >= outerTimeoutUs ? silent : 0, silent * silenceUs, explain);
    }
    byTimeout.set(outerTimeoutUs, pathParts);
    return pathParts;
  }

  /** `commitLimitUs` is undefined for calls that only read. */
  #ofDestinations(
    { service, pods }: Destinations,
    timeoutUs: number,
    commitLimitUs: number | undefined,
  ): PathParts {
    const { outcomes } = this.#parts;
    const pathParts = new PathParts();
    const queues = { failures: 0, meanUs: 0 };
    const links = new Map<Hop, { pod: PodRecord; fraction: number }>();
    const calls = new Map<PathParts, number>();
    const commits = new Map<Commit, { pod: PodRecord; fraction: number }>();
    for (const { pod, fraction, hop, commit: written } of pods) {
      const commit = commitLimitUs === undefined ? written?.ofReads : written;
      if (commit) commits.set(commit, { pod, fraction: (commits.get(commit)?.fraction ?? 0) + fraction });
      const [queue, refused] = [outcomes.ofQueue(pod), outcomes.refusedFraction(pod)];
      queues.failures += fraction * (refused + (1 - refused) * failureProbability(queue, timeoutUs));
      queues.meanUs += fraction * meanDurationUs(queue);
      links.set(hop, { pod, fraction: (links.get(hop)?.fraction ?? 0) + fraction });
      const further = this.#ofCalls(pod, timeoutUs);
      if (further.slowestUs > 0) calls.set(further, (calls.get(further) ?? 0) + fraction);
    }
    pathParts.add(queues.failures, queues.meanUs, () => this.ofQueues(service));
    // A write waits for a commit at whichever member it arrives, so the commits count as one part.
    const ofCommits = new PathParts();
    let commitsUs = 0;
    for (const [commit, { pod, fraction }] of commits) {
      const explain = (): Blame => Blame.of({ ...this.#ofCommit(commit, pod), via: this.#nameOf(service) });
      ofCommits.addPart(fraction, commit.confirmed, commitLimitUs ?? timeoutUs, explain);
      commitsUs += fraction * meanDurationUs(commit.confirmed);
    }
    ofCommits.slowestUs = commitsUs;
    pathParts.addAll(ofCommits, 1);
    for (const [hop, { pod, fraction }] of links) {
      const explain = (): Blame => Blame.of({ ...this.#ofLink(hop, pod), via: this.#nameOf(service) });
      pathParts.addPart(fraction, hop.outcome, timeoutUs, explain);
    }
    for (const [further, fraction] of calls) pathParts.addAll(further, fraction);
    return pathParts;
  }

  ofQueues(service: number): Blame {
    const { core, requests, pods, callees } = this.#parts;
    let blame = this.overloads.get(service);
    if (blame !== undefined) return blame;
    blame = new Blame();
    this.overloads.set(service, blame);
    const { busiest } = pods.totalsOf(service);
    if (busiest === undefined) return blame;
    const { demand: offered, capacity } = pods.totalsOf(service, busiest.pod.cluster);
    const previous = this.#previous?.get(service);
    const overload = { service, offered, capacity, worst: callees.worstQueueOf(busiest, 0), previous };
    const via = this.#nameOf(service);
    blame.addAll(whyOverloaded(core, requests.losses, overload), 1, (cause) => ({ ...cause, via }));
    return blame;
  }

  #ofLink({ isLossy }: Hop, { workload: object, cluster = -1 }: PodRecord): Cause {
    const cause = { kind: isLossy ? "packetLoss" : "slowNetwork", object, effect: "direct" } as const;
    return inCluster(cause, this.#parts.core.model.clusters?.[cluster]);
  }

  #ofCommit(commit: Commit, { cluster = -1 }: PodRecord): Cause {
    const { core } = this.#parts;
    return inCluster(slowCommit(commit, core), core.model.clusters?.[cluster]);
  }

  #nameOf(service: number): string {
    const { namespace, name } = this.#parts.core.store.service(service);
    return `service/${namespace}/${name}`;
  }
}
