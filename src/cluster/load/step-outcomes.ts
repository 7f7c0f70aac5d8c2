/** Collects why the attempts of one Service failed in a load step, and reports the step to the request counts. */
import type { Cause } from "../../base/metrics/causes.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import { Blame } from "../requests/blame.ts";
import { whyCommitFails } from "../requests/commit-causes.ts";
import { type WorstQueue, whyOverloaded } from "../requests/overload-diagnosis.ts";
import type { Requests } from "../requests/requests.ts";
import type { PodRecord } from "../store/records.ts";
import type { FlowSpan } from "../traffic/flows.ts";
import type { PodLoads } from "./load-pods.ts";
import type { AttemptTotals } from "./rules/attempts.ts";

/**
 * A request that is still queued at the end of the run has failed if it has waited for longer than its client's
 * timeout, or than this if the client has none. Otherwise a queue that never drains would look harmless.
 */
export const UNTIMED_WAIT_US = MINUTE;
/** Queues that fail a smaller fraction of the attempts are not part of a continuing overload. */
const OVERLOAD_MIN_FRACTION = 1e-3;
/** Retries matter for an overload if there are this many attempts for each request. */
export const RETRIED_MIN_RATIO = 1.1;
/** Fewer attempts than this are a rounding error. */
export const ATTEMPTS_MIN = 1e-9;

/** The state of a Service at the end of a load step. */
export interface StepEnd {
  /** The user requests of this step. */
  readonly requests: AttemptTotals;
  readonly waiting: number;
  /** The attempts of this step, which include retries. */
  readonly succeeded: number;
  readonly failed: number;
  /** The requests that count as failed because a queue grows. They are not among the failed attempts. */
  readonly excess: number;
  /** In requests per second. */
  readonly offered: number;
  readonly capacity: number;
}

export class StepOutcomes {
  /** The fraction of attempts that the queues answered in the previous step, among those that they ended. */
  queueSuccessRate = 1;
  /** Whether an overload has failed attempts since the last step in which nearly all requests succeeded. */
  wasOverloaded = false;
  readonly #core: ClusterCore;
  readonly #requests: Requests;
  readonly #pods: PodLoads;
  readonly #service: number;
  /** The integral of the request path's failure rate over this step, and its causes. */
  #pathFailedUs = 0;
  #path = new Blame();
  /** The requests that were in a pod when it stopped serving. */
  #interrupted = new Blame();
  /** The attempts that failed in the queues of callees, or timed out on the way. */
  #elsewhere = new Blame();
  /** A pod whose requests failed in this step because its calls cannot reach their callees. */
  #brokenCaller: PodRecord | undefined;
  #failingCommit: Commit | undefined;
  /** The causes behind {@link queueSuccessRate}. */
  #previousUnderLoad = new Blame();
  #queueFailed = 0;
  #worst: WorstQueue | undefined;
  #overload: Blame | undefined;
  #last: StepEnd | undefined;
  #lastBlame = new Blame();
  #isCounting = false;

  constructor(core: ClusterCore, requests: Requests, pods: PodLoads, service: number) {
    this.#pods = pods;
    this.#core = core;
    this.#requests = requests;
    this.#service = service;
  }

  addPathSpan({ fromUs, untilUs, successRate, blame }: FlowSpan): void {
    const failedUs = (1 - successRate) * (untilUs - fromUs);
    this.#pathFailedUs += failedUs;
    this.#path.addAll(blame, failedUs);
  }

  /** Returns the mean success rate of the request path over this step, which ignores queues. */
  meanPathSuccessRate(stepUs: Micros): number {
    return Math.min(1, Math.max(0, 1 - this.#pathFailedUs / stepUs));
  }

  /** `atExit` is the cause if the pod was terminating. */
  addInterrupted(
    pod: PodRecord,
    attempts: number,
    service?: number,
    atExit: Cause["kind"] = "exitedEarly",
  ): void {
    if (attempts <= 0) return;
    const cause = this.#requests.losses.whyDead(pod, service);
    this.#interrupted.add(cause.kind === "exitedEarly" ? { ...cause, kind: atExit } : cause, attempts);
  }

  /** Records the attempts that a queue refused or answered too late. */
  addQueue(queue: WorstQueue): void {
    this.#queueFailed += queue.failed;
    if (queue.failed > (this.#worst?.failed ?? 0)) this.#worst = queue;
  }

  addElsewhere(blame: Blame, attempts: number): void {
    this.#elsewhere.addAll(blame, attempts);
  }

  addFailingCommit(commit: Commit): void {
    this.#failingCommit ??= commit;
  }

  addBrokenCaller(pod: PodRecord): void {
    this.#brokenCaller ??= pod;
  }

  /** Counts the step that has just ended, unless it was part of the warm-up. `complete` adds facts to a cause. */
  finishStep(step: StepEnd, stepUs: Micros, complete: (cause: Cause) => Cause): void {
    const { succeeded } = step;
    const blame = this.#blame(step);
    this.#lastBlame = new Blame();
    this.#lastBlame.addAll(blame, blame.total, complete);
    this.#count(step, stepUs);
    const { answered, failed } = step.requests;
    if (failed < OVERLOAD_MIN_FRACTION * answered) this.wasOverloaded = false;
    else this.wasOverloaded ||= this.#overload !== undefined || this.#elsewhere.some(isOverload);
    const underLoad = this.#queueFailed + this.#elsewhere.total - step.excess;
    this.queueSuccessRate = underLoad > 0 ? succeeded / (succeeded + underLoad) : 1;
    this.#last = step;
    this.#pathFailedUs = 0;
    this.#queueFailed = 0;
    this.#worst = undefined;
    this.#brokenCaller = undefined;
    this.#failingCommit = undefined;
    if (this.#path.total > 0) this.#path = new Blame();
    if (this.#elsewhere.total > 0) this.#elsewhere = new Blame();
    if (this.#interrupted.total > 0) this.#interrupted = new Blame();
  }

  /** Counts a step that is the same as the last one. */
  repeatStep(stepUs: Micros): void {
    if (this.#last !== undefined) this.#count(this.#last, stepUs);
    this.#pathFailedUs = 0;
    if (this.#path.total > 0) this.#path = new Blame();
  }

  #count({ requests, waiting }: StepEnd, stepUs: Micros): void {
    const { sim, model } = this.#core;
    if (sim.now > model.warmUpUs) {
      // The requests that were queued when the warm-up ended get their outcome afterwards, so they count.
      const carriedOver = this.#isCounting ? 0 : (this.#last?.waiting ?? 0);
      this.#isCounting = true;
      this.#requests.countsOf(this.#service).add({
        fromUs: Math.max(model.warmUpUs, sim.now - stepUs),
        untilUs: sim.now,
        sent: requests.arrived + carriedOver,
        answered: requests.answered,
        failed: requests.failed,
        waiting,
        blame: this.#lastBlame,
      });
    }
  }

  /** Counts the requests as failed that have waited too long when the run ends. `longest` is the longest queue. */
  finishRun(timeoutUs: Micros, longest: WorstQueue | undefined, untilUs: Micros): void {
    if (this.#last === undefined || !this.#isCounting || longest === undefined) return;
    const { waiting, offered } = this.#last;
    const clientWaitUs = Number.isFinite(timeoutUs) ? timeoutUs : UNTIMED_WAIT_US;
    const failed = Math.min(longest.failed, waiting - (offered * clientWaitUs) / SECOND);
    if (failed <= 0) return;
    const blame = this.#overload ? this.#lastBlame : this.#whyOverloaded(this.#last, longest);
    // Queues are first in, first out, so the oldest waiting request arrived about this long ago.
    const oldestUs = offered > 0 ? Math.round((waiting / offered) * SECOND) : untilUs;
    const fromUs = Math.max(this.#core.model.warmUpUs, untilUs - oldestUs);
    const span = { fromUs, untilUs, sent: 0, answered: 0, failed, waiting: waiting - failed, blame };
    this.#requests.countsOf(this.#service).add(span);
  }

  #blame(step: StepEnd): Blame {
    const { succeeded, failed } = step;
    const worst = this.#queueFailed < ATTEMPTS_MIN ? undefined : this.#worst;
    const overload = worst && this.#whyOverloaded(step, worst);
    this.#overload = this.#queueFailed > OVERLOAD_MIN_FRACTION * (succeeded + failed) ? overload : undefined;
    const blame = new Blame();
    if (overload !== undefined) blame.addAll(overload, this.#queueFailed);
    blame.addAll(this.#elsewhere, this.#elsewhere.total);
    const previous = this.#previousUnderLoad;
    if (blame.total + previous.total > 0) {
      this.#previousUnderLoad = new Blame();
      this.#previousUnderLoad.addAll(blame, blame.total);
    }
    blame.addAll(this.#interrupted, this.#interrupted.total);
    const onPath = failed + step.excess - this.#queueFailed - this.#interrupted.total - this.#elsewhere.total;
    blame.addAll(this.#path.total > 0 ? this.#path : this.#whyCallsFail(), Math.max(ATTEMPTS_MIN, onPath));
    // If the path broke as the step ended, the step's attempts got the outcomes of the previous step's queues.
    return blame.total > 0 ? blame : previous;
  }

  /**
   * Requests that are already in a pod can fail on its calls or commits although the path of new requests worked during
   * the whole step: the path broke as the step ended, or the pod is no longer an endpoint.
   */
  #whyCallsFail(): Blame {
    const pod = this.#brokenCaller;
    if (this.#failingCommit !== undefined) return whyCommitFails(this.#failingCommit, this.#core);
    if (pod === undefined) return new Blame();
    return this.#requests.diagnose().ofCalls(pod, this.#core.model.topology.nodes[pod.node]?.centre ?? -1);
  }

  #whyOverloaded({ offered, capacity, requests, succeeded, failed }: StepEnd, worst: WorstQueue): Blame {
    const isRetried = succeeded + failed > RETRIED_MIN_RATIO * (requests.answered + requests.failed);
    // The spare capacity of one cluster is of no use to another.
    const { cluster } = worst.pod;
    const own = cluster === undefined ? undefined : this.#pods.totalsOf(this.#service, cluster);
    const overload = {
      service: this.#service,
      offered: own?.demand ?? offered,
      capacity: own?.capacity ?? capacity,
      worst,
      isRetried,
      previous: this.#overload,
    };
    return whyOverloaded(this.#core, this.#requests.losses, overload);
  }
}

function isOverload({ kind, effect }: Cause): boolean {
  return effect === "overload" || ["overloaded", "retryStorm", "hotZone", "slowDependency"].includes(kind);
}
