/**
 * Quantities of a timeline and how closely a simulation has to meet them. The same function reads them from the recorded
 * rows and from the simulated ones.
 */
import type { Check } from "./compare.js";
import { median, ranksApart, spread } from "./samples.js";

/** What is asked for; every part that is given. Times in ms. */
export interface Tolerance {
  /** Each recorded value lies so close to a simulated one. */
  readonly near?: number;
  /** The medians lie so close. */
  readonly median?: number;
  /** Rank by rank, as the median over the seeds has it. */
  readonly ranks?: number;
  /** Each value, recorded and simulated, lies between these. */
  readonly between?: readonly [number, number];
  /** As many values in nine of ten seeds, give or take so many. */
  readonly count?: number;
  /** The medians lie within this share of the recorded one. */
  readonly share?: number;
}

export interface Figure {
  /** Unique within a recording. */
  readonly quantity: string;
  readonly values: readonly number[];
  readonly tolerance: Tolerance;
  /** What is counted is no time. */
  readonly plain?: true;
}

/** What happened, in words: as recorded in at least this share of the seeds. */
export interface Course {
  readonly quantity: string;
  readonly course: string;
  readonly seeds: number;
}

const SAME_COUNT_SEEDS = 0.9;

/** One check for each recorded quantity; `simulated` has those of each seed. */
export function compareFigures(
  measured: readonly (Figure | Course)[],
  simulated: readonly (readonly (Figure | Course)[])[],
): Check[] {
  return measured.flatMap((own) => {
    const found = simulated.flatMap((figures) => figures.filter(({ quantity }) => quantity === own.quantity));
    if ("course" in own) return [courseCheck(own, found, simulated.length)];
    const values = simulated.map((figures) =>
      found.filter((one) => figures.includes(one)).flatMap((one) => ("values" in one ? one.values : [])),
    );
    return own.values.length === 0 && values.every((list) => list.length === 0)
      ? []
      : [figureCheck(own, values)];
  });
}

function courseCheck(own: Course, found: readonly (Figure | Course)[], seeds: number): Check {
  const courses = found.map((one) => ("course" in one ? one.course : ""));
  const same = courses.filter((course) => course === own.course).length;
  return {
    quantity: own.quantity,
    tolerance: `as recorded in ${Math.round(100 * own.seeds)} % of the seeds`,
    measured: own.course,
    simulated: mostCommon(courses),
    off: `the same in ${same} of ${seeds} seeds`,
    pass: same > 0 && same >= own.seeds * seeds,
  };
}

function figureCheck(
  { quantity, values, tolerance, plain }: Figure,
  found: readonly (readonly number[])[],
): Check {
  const all = found.flat();
  const text = plain === true ? numbers : spread;
  const unit = (value: number): string =>
    plain === true ? String(Math.round(100 * value) / 100) : seconds(value);
  const asked: string[] = [];
  const off: string[] = [];
  let pass = true;
  const hold = (what: string, distance: number, most: number): void => {
    asked.push(what);
    off.push(unit(distance));
    pass &&= distance <= most;
  };
  const { near, ranks, between, count, share } = tolerance;
  if (near !== undefined) {
    const distances = values.map((value) => Math.min(...all.map((other) => Math.abs(other - value))));
    hold(`each ±${unit(near)} from a simulated one`, Math.max(0, ...distances), near);
  }
  if (tolerance.median !== undefined) {
    hold(`median ±${unit(tolerance.median)}`, Math.abs(median(all) - median(values)), tolerance.median);
  }
  if (ranks !== undefined)
    hold(`±${unit(ranks)}, rank by rank`, ranksApart(values, found, "every rank"), ranks);
  if (between !== undefined) {
    const [low, high] = between;
    const outside = [...values, ...all].map((value) => Math.max(low - value, value - high, 0));
    hold(`each in ${unit(low)} to ${unit(high)}`, Math.max(0, ...outside), 0);
  }
  if (share !== undefined) {
    const apart = Math.abs(median(all) / median(values) - 1);
    asked.push(`median ±${Math.round(100 * share)} %`);
    off.push(`${(100 * apart).toFixed(1)} %`);
    pass &&= apart <= share;
  }
  if (count !== undefined) {
    const same = found.filter((list) => Math.abs(list.length - values.length) <= count).length;
    asked.push(count === 0 ? "as many" : `as many ±${count}`);
    off.push(`in ${same} of ${found.length} seeds`);
    pass &&= same >= SAME_COUNT_SEEDS * found.length;
  }
  return {
    quantity,
    tolerance: asked.join("; "),
    measured: text(values),
    simulated: text(all),
    off: off.join("; "),
    pass,
  };
}

function mostCommon(texts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  let best = "";
  for (const [text, count] of counts) if (count > (counts.get(best) ?? 0)) best = text;
  return best;
}

function numbers(values: readonly number[]): string {
  if (values.length === 0) return "none";
  return `${Math.min(...values)} / ${median(values)} / ${Math.max(...values)} (${values.length})`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
