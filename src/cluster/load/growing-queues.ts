/**
 * A queue that gets more work than its pod can do grows without end. Its requests still succeed until the wait reaches
 * their timeout, which can take longer than any run, and never happens without one. That must not look like a recovery.
 *
 * The requests beyond the capacity therefore count as failed when they arrive. This applies at once during an outage,
 * and otherwise when the queue has grown for longer than a burst. It changes only the counts, and not the queues.
 */
import type { Micros } from "../../base/units/time.ts";
import type { MetricsModel } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import { CALLERS, type PodLoad, type PodLoads } from "./load-pods.ts";
import type { CallsResult, ResponseOutcomes } from "./response-outcomes.ts";
import type { AttemptTotals } from "./rules/attempts.ts";

export interface Growth {
  /** The fraction of the requests that pass a growing queue, and the fraction that exceeds its capacity. */
  readonly passing: number;
  readonly excess: number;
  /** The pod with the largest part of the excess, and the Service through which it is called. */
  readonly at?: { readonly load: PodLoad; readonly callee?: number } | undefined;
}

const NO_GROWTH: Growth = { passing: 0, excess: 0 };
/** A queue has no steady state at a load of exactly 1 either. The margin is for rounding errors. */
const UNSTABLE_LOAD = 1 - 1e-9;
/** However small the excess is, the success rate stays at this fraction of the threshold for a recovery. */
const BELOW_THRESHOLD = 0.99;

/** A queue that holds no more work than this delays no request for long, and fills up as soon as it is overloaded. */
const SHORT_QUEUE_SECONDS = 5;

/** A full or short queue refuses the excess itself. */
export function isGrowing({ queue, cost, capacityPerSecond }: PodLoad): boolean {
  const lengthMax = cost?.queue ?? 0;
  return (
    queue !== undefined &&
    queue.load >= UNSTABLE_LOAD &&
    lengthMax > SHORT_QUEUE_SECONDS * capacityPerSecond &&
    queue.inSystem < queue.curve.servers + lengthMax
  );
}

/** Follows the users' requests to a Service through its pods and their calls, as of the last step. */
export function growthBehind(service: number, pods: PodLoads, outcomes: ResponseOutcomes): Growth {
  const known = new Map<CallsResult, Growth>();
  const ofCalls = (calls: CallsResult): Growth => {
    let growth = known.get(calls);
    if (growth !== undefined) return growth;
    // A cycle of calls ends at this entry.
    known.set(calls, NO_GROWTH);
    const routes = new Map<object, [number, Growth][]>();
    for (const { route, to, demand } of calls.sent) {
      const parts = routes.getOrInsert(route, []);
      for (const { pod, fraction } of to.pods)
        parts.push([(demand * fraction) / (route.call.times ?? 1), ofPod(pod, to.service)]);
    }
    growth = Array.from(routes.values(), mixed).reduce(inSequence, NO_GROWTH);
    known.set(calls, growth);
    return growth;
  };
  const ofPod = (pod: PodRecord, callee?: number): Growth => {
    const [load, further] = [pods.find(pod.id), ofCalls(outcomes.ofCalls(pod))];
    if (load?.queue === undefined || !isGrowing(load)) return further;
    const at = { load, ...(callee !== undefined && { callee }) };
    return inSequence({ passing: 1, excess: Math.max(0, 1 - 1 / load.queue.load), at }, further);
  };
  const entered = [...pods.all].flatMap(({ pod, parts }) =>
    parts.flatMap((part) =>
      part.service === service && part.group !== CALLERS ? { pod, ...part.last } : [],
    ),
  );
  const total = entered.reduce((sum, { demand }) => sum + demand, 0);
  return total > 0 ? mixed(entered.map(({ pod, demand }) => [demand / total, ofPod(pod)])) : NO_GROWTH;
}

function mixed(parts: readonly (readonly [weight: number, growth: Growth])[]): Growth {
  let [passing, excess, largest] = [0, 0, -1];
  let at: Growth["at"];
  for (const [weight, one] of parts) {
    if (weight * one.passing === 0) continue;
    passing += weight * one.passing;
    excess += weight * one.excess;
    if (weight * one.excess > largest) [largest, at] = [weight * one.excess, one.at];
  }
  return { passing: Math.min(1, passing), excess: Math.min(1, excess), at };
}

function inSequence(a: Growth, b: Growth): Growth {
  return {
    passing: 1 - (1 - a.passing) * (1 - b.passing),
    excess: 1 - (1 - a.excess) * (1 - b.excess),
    at: b.excess > a.excess ? b.at : (a.at ?? b.at),
  };
}

/** Applies the rule to the requests of one Service. */
export class ExcessRequests {
  /** The requests that have been counted as failed, and are still in a queue. */
  queued = 0;
  readonly #metrics: MetricsModel;
  readonly #burstMaxUs: Micros;
  #stableUs: Micros = 0;
  /** The wait for the first pods is no outage. */
  #hasStarted = false;
  #outageUs = Number.NEGATIVE_INFINITY;

  constructor(metrics: MetricsModel, burstMaxUs: Micros) {
    this.#metrics = metrics;
    this.#burstMaxUs = burstMaxUs;
  }

  /** Records a step without a growing queue that is the same as the last one. */
  repeat(fromUs: Micros, nowUs: Micros): void {
    this.#stableUs = nowUs;
    if (this.#outageUs === fromUs) this.#outageUs = nowUs;
  }

  /** Corrects the `requests` of the step from `fromUs` to `nowUs`, and returns how many more of them have failed. */
  count(
    requests: AttemptTotals,
    waiting: number,
    fromUs: Micros,
    nowUs: Micros,
    { passing, excess } = NO_GROWTH,
  ): number {
    const { recoveryThreshold, recoveryHoldUs } = this.#metrics;
    // A request that was counted when it arrived does not count again when it leaves.
    const left = Math.min(this.queued, Math.max(0, requests.answered + requests.failed - requests.arrived));
    if (left > 0) {
      const kept = 1 - left / (requests.answered + requests.failed);
      requests.answered *= kept;
      requests.failed *= kept;
      this.queued -= left;
    }
    if (passing === 0) this.#stableUs = nowUs;
    const applies = fromUs - this.#outageUs <= recoveryHoldUs || nowUs - this.#stableUs > this.#burstMaxUs;
    const fraction = applies
      ? Math.max(excess, Math.min(passing, 1 - BELOW_THRESHOLD * recoveryThreshold))
      : 0;
    const ended = requests.answered + requests.failed;
    let added = 0;
    if (requests.failed < fraction * ended) {
      const queued = Math.max(0, Math.min(requests.arrived - ended, waiting - this.queued));
      added = fraction * (ended + queued) - requests.failed;
      // The queue of a callee does not hold up the caller's count, so its excess is among the answered requests.
      requests.answered -= Math.max(0, added - queued);
      requests.failed += added;
      this.queued += Math.min(added, queued);
    }
    if (requests.answered >= recoveryThreshold * (requests.answered + requests.failed))
      this.#hasStarted ||= requests.answered > 0;
    else if (this.#hasStarted) this.#outageUs = nowUs;
    return added;
  }
}
