/**
 * A law relates the results of two runs, so it needs no known answer and can be tested on generated scenarios.
 *
 * SEATRIAL_SEED sets the first seed, and SEATRIAL_CASES the number of consecutive seeds. `npm run verify` sets
 * SEATRIAL_ONE_SEED, which selects the first of the law's own seeds.
 */
import { expect, it } from "vitest";

export interface Finding {
  /** Whether the law had something to decide for this input. */
  readonly isDecided: boolean;
  readonly violations: readonly unknown[];
}

export interface Law {
  /**
   * The seeds to use unless the environment selects others. The first must have something to decide, and should be cheap.
   * A seed that has failed stays in the list. `npm run nightly` tries further ones.
   */
  readonly seeds: readonly number[];
  /** The test fails if the law had something to decide for a smaller fraction of the seeds, rounded down. */
  readonly decidedFractionMin: number;
  check(seed: number): Finding | Promise<Finding>;
}

const IS_ONE_SEED = process.env.SEATRIAL_ONE_SEED !== undefined;

/** Defines one test, which lists every seed that breaks the law. */
export function testLaw(title: string, law: Law): void {
  const seeds = seedsOf(law);
  it(`${title} (${seeds.length} seeds)`, { timeout: 180_000 * (1 + seeds.length) }, async () => {
    const failed: string[] = [];
    let decided = 0;
    for (const seed of seeds) {
      const { isDecided, violations } = await findingOf(law, seed);
      if (isDecided) decided++;
      if (violations.length > 0) {
        failed.push(`seed ${seed}: ${JSON.stringify(violations[0]).slice(0, 1000)}`);
        // A timeout must not lose what was found before it.
        console.error(failed.at(-1));
      }
      // Lets the test runner exchange messages with this worker during a long run.
      await new Promise(setImmediate);
    }
    const count = `${decided} of ${seeds.length} inputs had something to decide`;
    expect(failed.length, [count, ...failed].join("\n")).toBe(0);
    // A law that lists only one or two seeds must still decide something.
    const decidedMin = Math.max(
      seeds[0] === law.seeds[0] ? 1 : 0,
      Math.floor(law.decidedFractionMin * seeds.length),
    );
    expect(decided, count).toBeGreaterThanOrEqual(decidedMin);
  });
}

function seedsOf({ seeds }: Law): readonly number[] {
  if (IS_ONE_SEED) return seeds.slice(0, 1);
  const { SEATRIAL_SEED: first, SEATRIAL_CASES: count } = process.env;
  if (first === undefined && count === undefined) return seeds;
  return Array.from({ length: Number(count ?? seeds.length) }, (_, index) => Number(first ?? 1) + index);
}

async function findingOf(law: Law, seed: number): Promise<Finding> {
  try {
    return await law.check(seed);
  } catch (error) {
    return { isDecided: false, violations: [String(error)] };
  }
}
