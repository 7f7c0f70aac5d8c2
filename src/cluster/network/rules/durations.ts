/**
 * Distributions of durations that can be added, mixed and cut off at a timeout.
 *
 * A distribution is a short list of bins on a logarithmic grid. Each bin keeps the exact minimum, mean and variance
 * of its durations, so means stay exact however many distributions are added, and a fixed delay stays sharp. Only
 * when a bin is cut are its durations taken to be uniformly distributed. The probabilities may sum to less than 1.
 *
 * Adding two distributions visits every pair of their bins, but often only the mean is read, or whether a distant
 * timeout can be reached. A {@link Deferred} distribution answers that without bins, and so does any sum or blend of one.
 */
import type { Micros } from "../../../base/units/time.ts";

export interface Bin {
  readonly probability: number;
  readonly minUs: number;
  readonly meanUs: number;
  readonly variance: number;
}

export type Durations = readonly Bin[] | Deferred;

/** A distribution whose bins are computed when they are first read. Its other fields never depend on that. */
class Deferred {
  readonly probability: number;
  readonly expectedUs: number;
  /** No bin reaches beyond this. */
  readonly boundUs: number;
  #bins: readonly Bin[] | (() => readonly Bin[]);

  constructor(probability: number, expectedUs: number, boundUs: number, compute: () => readonly Bin[]) {
    this.probability = probability;
    this.expectedUs = expectedUs;
    this.boundUs = boundUs;
    this.#bins = compute;
  }

  get bins(): readonly Bin[] {
    if (typeof this.#bins === "function") this.#bins = this.#bins();
    return this.#bins;
  }
}

export type Weighted = readonly [weight: number, durations: Durations];

/** The bins of one power of ten end at round numbers, because timeouts are round numbers too. */
const DECADE = [1, 1.15, 1.3, 1.5, 1.75, 2, 2.25, 2.5, 2.75, 3, 3.5, 4, 4.5, 5, 5.5, 6, 7, 8, 9];
const ENDS_US = Float64Array.from([
  ...[1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9].flatMap((scale) => DECADE.map((end) => end * scale)),
  Number.POSITIVE_INFINITY,
]);
/** Less likely bins are dropped. */
const PROBABILITY_MIN = 1e-13;

export function fixed(us: Micros, probability = 1): Durations {
  return probability < PROBABILITY_MIN ? [] : [{ probability, minUs: us, meanUs: us, variance: 0 }];
}

export function exponential(meanUs: number): Durations {
  return meanUs <= 0 ? fixed(0) : exponentialBins(meanUs);
}

/** The last bin begins within -ln(PROBABILITY_MIN) = 30 means, so its root mean square is below 32 means. */
export function deferredExponential(meanUs: number): Durations {
  return meanUs <= 0 ? fixed(0) : new Deferred(1, meanUs, 2 * 32 * meanUs, () => exponentialBins(meanUs));
}

function exponentialBins(meanUs: number): Bin[] {
  const bins: Bin[] = [];
  let [fromUs, beyond] = [0, 1];
  for (const untilUs of ENDS_US) {
    const widthUs = untilUs - fromUs;
    const passes = Math.exp(-widthUs / meanUs);
    // The moments of an exponential distribution that is cut off at `widthUs`.
    const cutUs = passes === 0 ? 0 : (widthUs * passes) / (1 - passes);
    const variance = passes === 0 ? meanUs * meanUs : meanUs * meanUs - (cutUs * cutUs) / passes;
    const probability = beyond * (1 - passes);
    bins.push({
      probability,
      minUs: fromUs,
      meanUs: fromUs + meanUs - cutUs,
      variance: Math.max(0, variance),
    });
    [fromUs, beyond] = [untilUs, beyond * passes];
    if (beyond < PROBABILITY_MIN) break;
  }
  return bins;
}

/** Returns the distribution of the sum of two independent durations. */
export function sum(first: Durations, second: Durations): Durations {
  if (isEmpty(first) || isEmpty(second)) return [];
  if (!isDeferred(first) && !isDeferred(second)) return sumOfBins(first, second);
  const probability = probabilityOf(first) * probabilityOf(second);
  if (probability < PROBABILITY_MIN) return [];
  return new Deferred(
    probability,
    expectedUs(first) * probabilityOf(second) + expectedUs(second) * probabilityOf(first),
    boundUs(first) + boundUs(second),
    () => sumOfBins(binsOf(first), binsOf(second)),
  );
}

function sumOfBins(first: readonly Bin[], second: readonly Bin[]): Bin[] {
  for (const a of first)
    for (const b of second)
      collect(a.probability * b.probability, a.minUs + b.minUs, a.meanUs + b.meanUs, a.variance + b.variance);
  return takeCollected();
}

/** Joins distributions, after multiplying the probabilities of each by its weight. */
export function blend(parts: readonly Weighted[]): Durations {
  if (parts.length === 0) return [];
  if (!parts.some(([, durations]) => isDeferred(durations))) return blendOfBins(parts);
  let probability = 0;
  let totalUs = 0;
  let reachUs = 0;
  for (const [weight, durations] of parts) {
    probability += weight * probabilityOf(durations);
    totalUs += weight * expectedUs(durations);
    reachUs = Math.max(reachUs, boundUs(durations));
  }
  if (probability < PROBABILITY_MIN) return [];
  return new Deferred(probability, totalUs, reachUs, () => blendOfBins(parts));
}

function blendOfBins(parts: readonly Weighted[]): Bin[] {
  // Computing the bins of a part uses `collect` too, so that must be finished first.
  const computed = parts.map(([weight, durations]) => [weight, binsOf(durations)] as const);
  for (const [weight, bins] of computed)
    for (const { probability, minUs, meanUs, variance } of bins)
      collect(weight * probability, minUs, meanUs, variance);
  return takeCollected();
}

/** Returns the time until `count` of several independent durations have ended. Each bin counts as its mean. */
export function untilEnded(count: number, parts: readonly Durations[]): Durations {
  const ended = parts.map(() => 0);
  const ends = parts.flatMap((one, part) => binsOf(one).map((bin) => ({ bin, part })));
  let before = 0;
  for (const { bin, part } of ends.sort((a, b) => a.bin.meanUs - b.bin.meanUs)) {
    ended[part] = (ended[part] as number) + bin.probability;
    const reached = atLeast(count, ended);
    if (reached > before) collect(reached - before, bin.minUs, bin.meanUs, bin.variance);
    before = Math.max(before, reached);
  }
  return takeCollected();
}

/** Returns the probability that at least `count` independent events happen, given that of each. */
function atLeast(count: number, probabilities: readonly number[]): number {
  const tails = Array.from({ length: count + 1 }, (_, some): number => (some === 0 ? 1 : 0));
  for (const probability of probabilities)
    for (let some = count; some > 0; some--)
      tails[some] = probability * (tails[some - 1] as number) + (1 - probability) * (tails[some] as number);
  return tails[count] as number;
}

export function binsOf(durations: Durations): readonly Bin[] {
  return isDeferred(durations) ? durations.bins : durations;
}

export function isEmpty(durations: Durations): boolean {
  return !isDeferred(durations) && durations.length === 0;
}

function isDeferred(durations: Durations): durations is Deferred {
  return durations instanceof Deferred;
}

/**
 * Returns twice the largest root mean square of a bin. No bin reaches further, since mean + √(3 variance) is at most
 * 2 √(mean² + variance). Unlike the reach itself, this bound holds for a sum if it is added, and survives merging bins.
 */
function boundUs(durations: Durations): number {
  if (isDeferred(durations)) return durations.boundUs;
  let square = 0;
  for (const { meanUs, variance } of durations) square = Math.max(square, meanUs * meanUs + variance);
  return 2 * Math.sqrt(square);
}

export function probabilityOf(durations: Durations): number {
  if (isDeferred(durations)) return durations.probability;
  return durations.reduce((total, { probability }) => total + probability, 0);
}

/** Returns the sum of each duration times its probability. */
export function expectedUs(durations: Durations): number {
  if (isDeferred(durations)) return durations.expectedUs;
  return durations.reduce((total, { probability, meanUs }) => total + probability * meanUs, 0);
}

/** Returns the mean of the durations that the distribution has, whatever their probabilities sum to. */
export function meanOfUs(durations: Durations): number {
  return expectedUs(durations) / (probabilityOf(durations) || 1);
}

/** Returns the time that this fraction of the distribution's durations does not exceed. */
export function quantileUs(durations: Durations, fraction: number): number {
  let left = fraction * probabilityOf(durations);
  for (const bin of binsOf(durations)) {
    if (left < bin.probability)
      return Math.max(bin.minUs, bin.meanUs + ((2 * left) / bin.probability - 1) * halfWidthUs(bin));
    left -= bin.probability;
  }
  return longestUs(durations);
}

export function longestUs(durations: Durations): number {
  return Math.ceil(Math.max(0, ...binsOf(durations).map((bin) => bin.meanUs + halfWidthUs(bin))));
}

export function probabilityAbove(durations: Durations, limitUs: number): number {
  if (isDeferred(durations) && durations.boundUs <= limitUs) return 0;
  let total = 0;
  for (const bin of binsOf(durations)) total += bin.probability * fractionAbove(bin, limitUs);
  return total;
}

/** Returns the part of the distribution that does not exceed the limit. */
export function upTo(durations: Durations, limitUs: number): Durations {
  return binsOf(durations).flatMap((bin) => {
    const kept = 1 - fractionAbove(bin, limitUs);
    if (kept === 0 || kept === 1) return kept === 0 ? [] : [bin];
    const widthUs = limitUs - lowestUs(bin);
    const probability = kept * bin.probability;
    return [
      { probability, minUs: bin.minUs, meanUs: limitUs - widthUs / 2, variance: (widthUs * widthUs) / 12 },
    ];
  });
}

function fractionAbove(bin: Bin, limitUs: number): number {
  const highestUs = bin.meanUs + halfWidthUs(bin);
  if (highestUs <= limitUs) return 0;
  const fromUs = lowestUs(bin);
  return fromUs >= limitUs ? 1 : (highestUs - limitUs) / (highestUs - fromUs);
}

function lowestUs(bin: Bin): number {
  return Math.max(bin.minUs, bin.meanUs - halfWidthUs(bin));
}

/** Half the width of a uniform distribution with the bin's variance. */
function halfWidthUs({ variance }: Bin): number {
  return Math.sqrt(3 * variance);
}

/** For each bin of the grid, the probability and the first two moments, and the minimum. Reset after each use. */
const MOMENTS = new Float64Array(3 * ENDS_US.length);
const MINIMA_US = new Float64Array(ENDS_US.length).fill(Infinity);
/** The bin of the previous duration. The next one is usually close to it, so the search starts there. */
let nearBin = 0;

function collect(probability: number, minUs: number, meanUs: number, variance: number): void {
  while (meanUs > (ENDS_US[nearBin] as number)) nearBin++;
  while (nearBin > 0 && meanUs <= (ENDS_US[nearBin - 1] as number)) nearBin--;
  if (minUs < (MINIMA_US[nearBin] as number)) MINIMA_US[nearBin] = minUs;
  const at = 3 * nearBin;
  MOMENTS[at] = (MOMENTS[at] as number) + probability;
  MOMENTS[at + 1] = (MOMENTS[at + 1] as number) + probability * meanUs;
  MOMENTS[at + 2] = (MOMENTS[at + 2] as number) + probability * (variance + meanUs * meanUs);
}

function takeCollected(): Bin[] {
  const bins: Bin[] = [];
  for (let at = 0; at < MOMENTS.length; at += 3) {
    const probability = MOMENTS[at] as number;
    if (probability < PROBABILITY_MIN) continue;
    const meanUs = (MOMENTS[at + 1] as number) / probability;
    const variance = Math.max(0, (MOMENTS[at + 2] as number) / probability - meanUs * meanUs);
    bins.push({ probability, minUs: MINIMA_US[at / 3] as number, meanUs, variance });
  }
  MOMENTS.fill(0);
  MINIMA_US.fill(Infinity);
  return bins;
}
