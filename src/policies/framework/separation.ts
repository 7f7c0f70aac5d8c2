import type { PodShape } from "./pod-info.ts";
import type { SchedulerView } from "./view.ts";

/**
 * Returns the topology keys of the domains that two pods may not share. The InterPodAffinity filter applies a required
 * anti-affinity in both directions, so it does not matter which of the pods has the term, or which comes first.
 */
export function separatingKeys(
  first: PodShape,
  second: PodShape,
  view: Pick<SchedulerView, "namespaceLabels">,
): string[] {
  const keysAgainst = ({ requiredAntiAffinity }: PodShape, other: PodShape): string[] =>
    requiredAntiAffinity
      .filter((term) => term.matches(other, view.namespaceLabels(other.namespace)))
      .map(({ topologyKey }) => topologyKey);
  return [...keysAgainst(first, second), ...keysAgainst(second, first)];
}
