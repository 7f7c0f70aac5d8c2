/** Recomputes the means and intervals of a comparison from the values of its runs. Nothing here imports from `src`. */
import { deviation, mean } from "d3-array";
import type { Expected } from "./screen-audit.ts";

export function meanOf(values: readonly number[]): number {
  return mean(values) ?? Number.NaN;
}

/** Half the width of the 95 % interval of a mean, with Bonferroni's correction. */
export function marginOf(values: readonly number[], comparisons = 1): number {
  const error = (deviation(values) ?? Number.NaN) / Math.sqrt(values.length);
  return studentQuantile(values.length - 1, 1 - 0.025 / comparisons) * error;
}

export function differencesOf(values: readonly number[], baseline: readonly number[]): number[] {
  return values.map((value, round) => value - (baseline[round] ?? Number.NaN));
}

/** The fewest pairs with which a t-test finds these differences with a probability of 80 %, to two digits. */
export function pairsNeeded(differences: readonly number[], comparisons: number): number {
  const ratio = (deviation(differences) ?? Number.NaN) / meanOf(differences);
  const quantiles = (pairs: number) =>
    studentQuantile(pairs - 1, 1 - 0.025 / comparisons) + studentQuantile(pairs - 1, 0.8);
  let pairs = Math.max(differences.length + 1, Math.floor((2.8 * ratio) ** 2));
  while (pairs < (quantiles(pairs) * ratio) ** 2) pairs++;
  return Number(pairs.toPrecision(2));
}

/** What a cell must show for `centre ± margin`, if it cannot be below `lowest`. `scale` is 1 for seconds, and 100 for fractions. */
export function intervalCell(centre: number, margin: number, lowest: number, scale = 1, star = ""): Expected {
  const shown = (value: number): number => (scale === 1 ? shownSeconds(value) : scale * value);
  return centre - margin < lowest - 1e-9
    ? { template: `# (# to #)${star}`, values: [centre, shown(lowest), shown(centre + margin)] }
    : { template: `# ± #${star}`, values: [centre, shown(margin)] };
}

/** A margin or a bound of less than ten seconds is printed with two digits. */
function shownSeconds(seconds: number): number {
  return Math.abs(seconds) < 10 ? Number(seconds.toPrecision(2)) : seconds;
}

function studentQuantile(degrees: number, probability: number): number {
  let [low, high] = [0, Math.PI / 2];
  for (let step = 0; step < 50; step++) {
    const angle = (low + high) / 2;
    if (centralProbability(degrees, angle) < 2 * probability - 1) low = angle;
    else high = angle;
  }
  return Math.sqrt(degrees) * Math.tan(low);
}

/** The probability that |t| is below √degrees × tan(angle) (Abramowitz and Stegun, 26.7.3 and 26.7.4). */
function centralProbability(degrees: number, angle: number): number {
  const isOdd = degrees % 2 === 1;
  let [sum, term] = [0, isOdd ? Math.cos(angle) : 1];
  for (let power = isOdd ? 1 : 0; power <= degrees - 2; power += 2) {
    sum += term;
    term *= (Math.cos(angle) ** 2 * (power + 1)) / (power + 2);
  }
  return isOdd ? (2 / Math.PI) * (angle + Math.sin(angle) * sum) : Math.sin(angle) * sum;
}
