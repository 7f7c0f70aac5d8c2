/**
 * Computes how long the Cluster Autoscaler's scale-down plan stays valid in an unchanged cluster, so that the
 * simulator can reuse the plan instead of recomputing it.
 */
import { drainabilityHoldsUntilUs } from "./drainability.ts";
import type { ScaleDown, ScaleDownFacts, ScaleDownMemory } from "./scale-down.ts";

/**
 * Returns the time until which planning a scale-down again would give the same result, provided that the
 * cluster and the scan interval do not change. `before` is the state that the autoscaler remembered before it
 * computed `result`. If that state has changed, the result cannot be reused and the current time is returned.
 * Otherwise the result is valid until the first timer expires, such as a node's unneeded time.
 */
export function repeatsUntilUs(facts: ScaleDownFacts, before: ScaleDownMemory, result: ScaleDown): number {
  const { nowUs, options, simulation, nodes, factsOf } = facts;
  const { unneededSinceUs, unremovableUntilUs, hints } = result.memory;
  const isSettled =
    areEqual(unneededSinceUs, before.unneededSinceUs) &&
    areEqual(unremovableUntilUs, before.unremovableUntilUs) &&
    areEqual(hints, before.hints);
  if (!isSettled) return nowUs;
  let untilUs = Number.POSITIVE_INFINITY;
  for (const recheckUs of unremovableUntilUs.values()) untilUs = Math.min(untilUs, recheckUs);
  for (const { node, ready } of result.unneeded) {
    const dueUs =
      (unneededSinceUs.get(node) ?? nowUs) + (ready ? options.unneededTimeUs : options.unreadyTimeUs);
    if (dueUs >= nowUs) untilUs = Math.min(untilUs, dueUs);
  }
  for (const { node } of nodes) {
    for (const pod of simulation.cache.podsOn(node))
      untilUs = Math.min(untilUs, drainabilityHoldsUntilUs(pod, factsOf(pod), nowUs));
  }
  return untilUs;
}

function areEqual<Key>(a: ReadonlyMap<Key, number>, b: ReadonlyMap<Key, number>): boolean {
  return a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);
}
