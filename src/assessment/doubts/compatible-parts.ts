/**
 * Divides doubts whose worse readings cannot be simulated together.
 *
 * Each reading can be possible alone and contradict another, as two calls do that form a cycle. None of them may go untried.
 * Trying each alone is not enough either, because a miss can need a chain of calls. Each part therefore starts with the doubts
 * that no earlier part has, and takes as many of the others as are compatible with them.
 *
 * For example, the calls are `web → cart`, `cart → rates` and `rates → cart`. The first part has the first two. The second
 * starts with `rates → cart`, and takes `web → cart` too.
 */

/**
 * Each part is possible, and keeps the order of `doubts`. A doubt that is impossible even alone is in no part.
 * `isPossible` compiles a scenario, so it is asked about many doubts at a time.
 */
export function compatibleParts<Doubt>(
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
  const placed: Doubt[] = [];
  while (true) {
    const unplaced = doubts.filter((doubt) => !placed.includes(doubt));
    const start = withCompatible([], unplaced);
    if (start.length === 0) return parts;
    parts.push(withCompatible(start, placed));
    placed.push(...start);
  }
}
