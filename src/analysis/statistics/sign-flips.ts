/**
 * The sign-flip permutation test for paired differences (Fisher, The Design of Experiments, 1935, section
 * 21). If two policies were equal, each difference would be as likely to have the opposite sign. The test
 * holds for any distribution. Student's t misses effects when differences are mostly small and occasionally
 * large, as in queues.
 */
import { RandomStreams } from "../../engine/random.js";

/**
 * Up to this many pairs, all 32,768 or fewer sign patterns are enumerated. With more pairs they are sampled.
 */
const ALL_PAIRS_MAX = 16;
const SAMPLE = 9_999;
/** With fewer pairs the p-value cannot be below 0.05: 2 of 2⁵ patterns give 0.0625. */
const PAIRS_MIN = 6;

/**
 * Two sums count as equal if they differ by less than this fraction of the sum of the absolute differences.
 */
const ROUNDING = 1e-9;

/**
 * Returns the two-sided p-value of the mean difference. `tTestPValue` is the p-value from Student's t. It is
 * used if there are too few pairs, or if it is smaller and the permutation test has reached its resolution.
 */
export function differenceProbability(differences: readonly number[], tTestPValue: number): number {
  if (differences.length < PAIRS_MIN) return tTestPValue;
  const sum = Math.abs(differences.reduce((total, one) => total + one, 0));
  const all = differences.reduce((total, one) => total + Math.abs(one), 0);
  const threshold = sum - ROUNDING * all;
  const isSampled = differences.length > ALL_PAIRS_MAX;
  const probability = isSampled ? sampledPValue(differences, threshold) : exactPValue(differences, threshold);
  const resolution = isSampled ? 1 / (SAMPLE + 1) : 2 / 2 ** differences.length;
  return probability <= resolution ? Math.min(probability, tTestPValue) : probability;
}

/** The first sign is fixed, because every pattern has a mirror image with the same absolute sum. */
function exactPValue([first = 0, ...others]: readonly number[], threshold: number): number {
  const flips = 2 ** others.length;
  let total = others.reduce((sum, one) => sum + one, first);
  const signs = others.map(() => 1);
  let extremeCount = 0;
  for (let flip = 1; ; flip++) {
    if (Math.abs(total) >= threshold) extremeCount += 1;
    if (flip === flips) return extremeCount / flips;
    // A Gray code changes one sign from each pattern to the next.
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
 * The signs of 32 pairs in every sample. They are the same for all comparisons, so they are generated once.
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
