/**
 * The sign-flip permutation test for paired differences (Fisher, The Design of Experiments, 1935, section
 * 21). If two policies performed equally, the difference in each replication would be as likely to be
 * positive as negative. The test therefore compares the observed sum of the differences with the sums
 * obtained by flipping their signs. It does not assume a normal distribution. Student's t-test does, and it
 * misses effects when differences are mostly small and occasionally large, as with queueing delays.
 */
import { RandomStreams } from "../../engine/random.ts";

/**
 * With up to this many pairs, the test enumerates every combination of signs (at most 2¹⁵ = 32,768, because
 * the first sign is fixed). With more pairs, it uses `SAMPLE` random combinations.
 */
const ALL_PAIRS_MAX = 16;
const SAMPLE = 9_999;

/**
 * Two sums count as equal if they differ by less than this fraction of the sum of the absolute differences.
 */
const ROUNDING = 1e-9;

/** Returns the two-sided p-value of the mean difference. With n pairs, it is at least 2/2ⁿ. */
export function differenceProbability(differences: readonly number[]): number {
  const sum = Math.abs(differences.reduce((total, one) => total + one, 0));
  const all = differences.reduce((total, one) => total + Math.abs(one), 0);
  const threshold = sum - ROUNDING * all;
  return (differences.length > ALL_PAIRS_MAX ? sampledPValue : exactPValue)(differences, threshold);
}

/**
 * Returns the fraction of all sign combinations whose absolute sum reaches `threshold`. The first sign is
 * kept fixed, because flipping all signs gives the same absolute sum.
 */
function exactPValue([first = 0, ...others]: readonly number[], threshold: number): number {
  const flips = 2 ** others.length;
  let total = others.reduce((sum, one) => sum + one, first);
  const signs = others.map(() => 1);
  let extremeCount = 0;
  for (let flip = 1; ; flip++) {
    if (Math.abs(total) >= threshold) extremeCount += 1;
    if (flip === flips) return extremeCount / flips;
    // Visit the sign combinations in Gray code order. Only one sign changes in each step, so the sum can be
    // updated instead of recomputed.
    const index = 31 - Math.clz32(flip & -flip);
    const sign = -(signs[index] ?? 1);
    signs[index] = sign;
    total += 2 * sign * (others[index] ?? 0);
  }
}

const BITS = 32;

function sampledPValue(differences: readonly number[], threshold: number): number {
  const totals = new Float64Array(SAMPLE);
  for (const [index, one] of differences.entries()) {
    const signs = signsOf(Math.floor(index / BITS));
    const bit = index % BITS;
    for (let sample = 0; sample < SAMPLE; sample++) {
      const isFlipped = (((signs[sample] ?? 0) >>> bit) & 1) === 1;
      totals[sample] = (totals[sample] ?? 0) + (isFlipped ? -one : one);
    }
  }
  let extremeCount = 1;
  for (const total of totals) if (Math.abs(total) >= threshold) extremeCount += 1;
  return extremeCount / (SAMPLE + 1);
}

/**
 * Returns one 32-bit word for each random sample. Its bits are the signs of the 32 pairs that start at index
 * `32 * word`. All comparisons use the same signs, so the words are generated once and cached.
 */
function signsOf(word: number): Uint32Array {
  let signs = SIGNS[word];
  if (signs === undefined) {
    const random = new RandomStreams("sign flips").counted("flips");
    signs = Uint32Array.from({ length: SAMPLE }, (_, sample) => random.uniform(sample, word) * 2 ** BITS);
    SIGNS[word] = signs;
  }
  return signs;
}
const SIGNS: Uint32Array[] = [];
