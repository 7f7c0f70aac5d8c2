/** The time that a request spends in a pod, apart from its calls, as an outcome for the timeout rule. */
import { exponential, fixed } from "../../network/rules/durations.ts";
import { type OutcomeTimes, sequence, sometimes, successAfter } from "../../network/rules/outcome.ts";
import { type QueueState, responseTime } from "./queue.ts";
import { waitingProbability } from "./waiting.ts";

/** Returns the outcome for a request that the queue has accepted: the backlog, a random wait and its service. */
export function queueOutcome(
  { curve, inSystem, load, serviceUs, blockedUs = 0 }: QueueState,
  exponentialOf = exponential,
): OutcomeTimes {
  const { backlogDelay, utilisation } = responseTime(curve, inSystem, load, serviceUs, Infinity);
  const wait = successAfter(exponentialOf(serviceUs / (curve.servers * (1 - utilisation))));
  return [
    successAfter(fixed(backlogDelay)),
    sometimes(waitingProbability(curve.servers, utilisation), wait),
    successAfter(exponentialOf(serviceUs - blockedUs)),
  ].reduce(sequence);
}

/** A queue that has changed by less than this fraction is not evaluated again. */
const STATE_TOLERANCE = 1e-3;

export function isSimilarState(a: QueueState, b: QueueState): boolean {
  const isClose = (x: number, y: number): boolean => Math.abs(x - y) <= STATE_TOLERANCE * Math.min(x, y);
  return (
    a.curve === b.curve &&
    isClose(a.inSystem, b.inSystem) &&
    isClose(a.load, b.load) &&
    isClose(a.serviceUs, b.serviceUs) &&
    isClose(a.serviceUs - (a.blockedUs ?? 0), b.serviceUs - (b.blockedUs ?? 0)) &&
    isClose(a.refusedFraction, b.refusedFraction)
  );
}
