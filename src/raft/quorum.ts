/** Majority arithmetic for commit indexes and votes. */

/** Returns the smallest majority of `size` members. */
export function majority(size: number): number {
  return Math.floor(size / 2) + 1;
}

/**
 * Returns the highest index that a majority of `matchIndexes` has reached. It sorts its argument in place.
 */
export function majorityIndex(matchIndexes: number[]): number {
  // A descending insertion sort suits the handful of members in a group and allocates nothing.
  for (let i = 1; i < matchIndexes.length; i++) {
    const value = matchIndexes[i] as number;
    let j = i - 1;
    while (j >= 0 && (matchIndexes[j] as number) < value) {
      matchIndexes[j + 1] = matchIndexes[j] as number;
      j--;
    }
    matchIndexes[j + 1] = value;
  }
  return matchIndexes[majority(matchIndexes.length) - 1] ?? 0;
}

export type VoteResult = "pending" | "won" | "lost";

/** Returns the state of an election among `size` voters, given the votes granted and rejected so far. */
export function voteResult(granted: number, rejected: number, size: number): VoteResult {
  const needed = majority(size);
  if (granted >= needed) return "won";
  return size - rejected < needed ? "lost" : "pending";
}
