/** What a bench measured, printed as it comes and kept for `--json`. */
import { median } from "./measure.js";

export interface Measurement {
  readonly bench: string;
  /** What was measured: sizes and the like. */
  readonly of: Readonly<Record<string, string | number>>;
  /** Median CPU time of one decision or event in µs (or of a run, where `of` names another clock), by contender; `rounds` interleaved rounds. */
  readonly medianUs: Readonly<Record<string, number>>;
  readonly rounds: number;
  /** Exact figures, the same on every machine. */
  readonly counters: Readonly<Record<string, number>>;
  /** Did all contenders give the same results? */
  readonly agrees: boolean;
}

/** Filled by the benches, written by main.mjs. */
export const measurements: Measurement[] = [];

/** Takes the contenders in turn, round after round, so that a busy machine hurts all alike; medians by contender. */
export async function interleaved(
  rounds: number,
  contenders: Readonly<Record<string, () => number | Promise<number>>>,
): Promise<Record<string, number>> {
  const taken = Object.fromEntries(Object.keys(contenders).map((name) => [name, [] as number[]]));
  for (let round = 0; round < rounds; round++)
    for (const [name, measure] of Object.entries(contenders)) taken[name]?.push(await measure());
  return Object.fromEntries(Object.entries(taken).map(([name, values]) => [name, median(values)]));
}
