/**
 * Computes how long a scale-down result stays valid in an unchanged cluster, so that identical passes can be
 * skipped.
 */
import { drainabilityHoldsUntilUs } from "./drainability.js";
import type { ScaleDown, ScaleDownFacts, ScaleDownMemory } from "./scale-down.js";

/**
 * Returns the time until which further passes, at the same interval as the last one, give the same result.
 * That holds if the pass left its memory equal to `before`, and lasts until the first timer expires.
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
