/** The probability of a split vote with a fixed one-way latency (Ongaro's dissertation, §9.2). */

/**
 * A cluster of `servers` members, of which `alive` are running with uniformly distributed election timeouts.
 * `latency` is the one-way latency as a fraction of the timeout range, and is at most 1.
 */
export interface SplitVoteCase {
  readonly servers: number;
  readonly alive: number;
  readonly latency: number;
}

/**
 * Returns the probability that a term ends without a leader. A member that times out before the first
 * candidate's RequestVote arrives votes for itself. The vote is split if too few members remain to give the
 * first candidate a majority.
 */
export function splitVoteProbability({ servers, alive, latency }: SplitVoteCase): number {
  const candidatesMin = alive - Math.floor(servers / 2) + 1;
  let sum = 0;
  for (let k = candidatesMin - 1; k <= alive; k++) {
    sum += choose(alive, k) * power(latency, k) * power(1 - latency, alive - k);
  }
  return sum;
}

function choose(n: number, k: number): number {
  let product = 1;
  for (let i = 1; i <= k; i++) product = (product * (n - k + i)) / i;
  return product;
}

/** Uses multiplication because the last bit of Math.pow depends on the JavaScript engine. */
function power(base: number, exponent: number): number {
  let product = 1;
  for (let i = 0; i < exponent; i++) product *= base;
  return product;
}
