/**
 * Divides doubts whose worse readings cannot be simulated together.
 *
 * Each reading can be possible alone and contradict another, as two calls do that form a cycle. None of them may go untried.
 * Trying each alone is not enough either, because a miss can need a chain of calls. A part therefore starts with the chains of
 * one workload that has users, and then takes as many other doubts as are compatible. Further parts cover what is left.
 *
 * For example, `web` and `cart` name each other, and `cart` names `rates`. Both `web` and `cart` have users. The first part
 * has `web → cart` and `cart → rates`, and the second `cart → web` and `cart → rates`.
 */

import type { DoubtReading } from "../../simplifications/shared/definition.ts";

/**
 * Each part is possible, and keeps the order of `doubts`. A doubt that is impossible even alone is in no part.
 * `isPossible` compiles a scenario, so it is asked about many doubts at a time.
 */
export function compatibleParts<Doubt extends Pick<DoubtReading, "inChainsOf">>(
  doubts: readonly Doubt[],
  isPossible: (doubts: readonly Doubt[]) => boolean,
): (readonly Doubt[])[] {
  const withCompatible = (part: readonly Doubt[], candidates: readonly Doubt[]): readonly Doubt[] => {
    const joined = doubts.filter((doubt) => part.includes(doubt) || candidates.includes(doubt));
    if (joined.length === part.length || isPossible(joined)) return joined;
    if (candidates.length === 1) return part;
    const half = Math.floor(candidates.length / 2);
    return withCompatible(withCompatible(part, candidates.slice(0, half)), candidates.slice(half));
  };

  const parts: (readonly Doubt[])[] = [];
  const unplaced = (): Doubt[] => doubts.filter((doubt) => !parts.some((part) => part.includes(doubt)));
  const fitInOnePart = (some: readonly Doubt[]): boolean =>
    some.length === 0 || parts.some((part) => some.every((doubt) => part.includes(doubt)));

  /** Adds a part that has as many of `first` as possible. Returns false if an earlier part has those already. */
  const addPartWith = (first: readonly Doubt[]): boolean => {
    const start = fitInOnePart(first) ? [] : withCompatible([], first);
    if (fitInOnePart(start)) return false;
    parts.push(withCompatible(start, doubts));
    return true;
  };

  for (const frontEnd of new Set(doubts.flatMap(({ inChainsOf = [] }) => inChainsOf)))
    addPartWith(doubts.filter(({ inChainsOf }) => inChainsOf?.includes(frontEnd)));
  for (let hasAdded = true; hasAdded;) hasAdded = addPartWith(unplaced());
  return parts;
}
