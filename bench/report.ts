/** One result of a bench, kept for `--json`. */
import { median } from "./measure.ts";

export interface Measurement {
  readonly bench: string;
  /** The parameters of the measurement, such as sizes. */
  readonly of: Readonly<Record<string, string | number>>;
  /**
   * The median time in µs for each implementation, usually CPU time per decision or event. If `of` has a
   * `clock` field, it is the time of a whole run.
   */
  readonly medianUs: Readonly<Record<string, number>>;
  readonly rounds: number;
  /** Exact counts, which are the same on every machine. */
  readonly counters: Readonly<Record<string, number>>;
  /** True if all implementations gave the same results. */
  readonly agrees: boolean;
}

/** The benches append to this list, and main.mjs writes it. */
export const measurements: Measurement[] = [];

/**
 * Runs the implementations in alternating rounds, so that a busy machine slows them equally. Returns each
 * implementation's median result by name.
 */
export async function interleaved(
  rounds: number,
  contenders: Readonly<Record<string, () => number | Promise<number>>>,
): Promise<Record<string, number>> {
  const samples = Object.fromEntries(Object.keys(contenders).map((name) => [name, [] as number[]]));
  for (let round = 0; round < rounds; round++)
    for (const [name, measure] of Object.entries(contenders)) samples[name]?.push(await measure());
  return Object.fromEntries(Object.entries(samples).map(([name, values]) => [name, median(values)]));
}
