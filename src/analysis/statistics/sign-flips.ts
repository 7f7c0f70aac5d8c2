/**
 * The probability of a mean difference by flipping signs (Fisher, The Design of Experiments, 1935, section 21): were two
 * policies equal, each pair's difference would as likely have had the other sign. Right whatever the distribution, where
 * Student's t finds too little in differences that are mostly small and now and then large, as those of queues are.
 */
import { RandomStreams } from "../../engine/random.js";

/** All flips are tried for so many pairs (32,768 flips), a sample of them for more. */
const ALL_PAIRS_MAX = 16;
const SAMPLE = 9_999;
/** With fewer pairs no outcome has a probability below 0.05: 2 of 2⁵ flips are 0.0625. */
const PAIRS_MIN = 6;

/** Below this share of the sum of all differences two sums are equal but for rounding. */
const ROUNDING = 1e-9;

/**
 * Two-sided probability of a mean at least as far from 0; `byStudent` is the same by Student's t. That one counts where
 * there are too few pairs, and where no flip is as far out: how much farther out it is, flips can't say.
 */
export function differenceProbability(differences: readonly number[], byStudent: number): number {
  if (differences.length < PAIRS_MIN) return byStudent;
  const sum = Math.abs(differences.reduce((total, one) => total + one, 0));
  const all = differences.reduce((total, one) => total + Math.abs(one), 0);
  const least = sum - ROUNDING * all;
  const isSampled = differences.length > ALL_PAIRS_MAX;
  const probability = isSampled ? ofSample(differences, least) : ofAll(differences, least);
  const resolution = isSampled ? 1 / (SAMPLE + 1) : 2 / 2 ** differences.length;
  return probability <= resolution ? Math.min(probability, byStudent) : probability;
}

/** The first sign stays: the others' flips have a mirror image each. */
function ofAll([first = 0, ...others]: readonly number[], least: number): number {
  const flips = 2 ** others.length;
  let total = others.reduce((sum, one) => sum + one, first);
  const signs = others.map(() => 1);
  let far = 0;
  for (let flip = 1; ; flip++) {
    if (Math.abs(total) >= least) far += 1;
    if (flip === flips) return far / flips;
    // Gray's code: one sign changes from each flip to the next.
    const index = 31 - Math.clz32(flip & -flip);
    const sign = -(signs[index] ?? 1);
    signs[index] = sign;
    total += 2 * sign * (others[index] ?? 0);
  }
}

const BITS = 32;

function ofSample(differences: readonly number[], least: number): number {
  const totals = new Float64Array(SAMPLE);
  for (const [index, one] of differences.entries()) {
    const signs = signsOf(Math.floor(index / BITS));
    const bit = index % BITS;
    for (let sample = 0; sample < SAMPLE; sample++) {
      const isFlipped = (((signs[sample] ?? 0) >>> bit) & 1) === 1;
      totals[sample] = (totals[sample] ?? 0) + (isFlipped ? -one : one);
    }
  }
  let far = 1;
  for (const total of totals) if (Math.abs(total) >= least) far += 1;
  return far / (SAMPLE + 1);
}

/** Signs of 32 pairs in each sample; the same for every comparison, so drawn once. */
function signsOf(word: number): Uint32Array {
  let signs = SIGNS[word];
  if (signs === undefined) {
    const draws = new RandomStreams("sign flips").counted("flips");
    signs = Uint32Array.from({ length: SAMPLE }, (_, sample) => draws.uniform(sample, word) * 2 ** BITS);
    SIGNS[word] = signs;
  }
  return signs;
}
const SIGNS: Uint32Array[] = [];
