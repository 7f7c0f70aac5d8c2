/** For how long passes of the scale-down over a cluster that stays as it is would only repeat one another. */
import { drainabilityHoldsUntilUs } from "./drainability.js";
import type { ScaleDown, ScaleDownFacts, ScaleDownMemory } from "./scale-down.js";

/**
 * Passes before this moment, as far apart as this one was from the last, find what this one found: it left its memory as it was
 * `before`, and none of its comparisons with the clock comes out otherwise yet.
 */
export function repeatsUntilUs(facts: ScaleDownFacts, before: ScaleDownMemory, found: ScaleDown): number {
  const { nowUs, options, simulation, nodes, factsOf } = facts;
  const { unneededSinceUs, unremovableUntilUs, hints } = found.memory;
  const isSettled =
    areEqual(unneededSinceUs, before.unneededSinceUs) &&
    areEqual(unremovableUntilUs, before.unremovableUntilUs) &&
    areEqual(hints, before.hints);
  if (!isSettled) return nowUs;
  let untilUs = Number.POSITIVE_INFINITY;
  for (const recheckUs of unremovableUntilUs.values()) untilUs = Math.min(untilUs, recheckUs);
  for (const { node, ready } of found.unneeded) {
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
