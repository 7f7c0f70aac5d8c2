/** Compares a simulated run with its drill, by the tolerances in tools/recordings/drills/README.md. */
import type { Prediction } from "./predict.ts";
import type { Drill } from "./recording.ts";

const TOLERANCE_FRACTION = 0.25;
const TOLERANCE_SECONDS = 3;
const TOLERANCE_WRITES = 6;
const AGREEING_PERCENT = 95;

/** Both lists of refused steps are sorted, and contain only the steps that are scored. */
export interface Comparison {
  readonly drill: string;
  readonly recorded: Drill["expected"];
  readonly predicted: Prediction;
  readonly agrees: boolean;
}

export function compare({ drill, expected }: Drill, prediction: Prediction): Comparison {
  const scored = (steps: readonly string[]): string[] =>
    steps.filter((step) => !expected.notScored.includes(step)).sort();
  const recorded = { ...expected, refused: scored(expected.refused) };
  const predicted = { ...prediction, refused: scored(prediction.refused) };
  const agrees =
    isClose(recorded.writesStopped, predicted.writesStopped, TOLERANCE_SECONDS) &&
    isClose(recorded.writesLost, predicted.writesLost, TOLERANCE_WRITES) &&
    recorded.refused.join() === predicted.refused.join();
  return { drill, recorded, predicted, agrees };
}

export function passes(all: readonly Comparison[]): boolean {
  return 100 * all.filter(({ agrees }) => agrees).length >= AGREEING_PERCENT * all.length;
}

/** A value that the drill could not measure is null, and is not compared. */
function isClose(recorded: number | null, predicted: number, tolerance: number): boolean {
  if (recorded === null) return true;
  return Math.abs(predicted - recorded) <= Math.max(tolerance, TOLERANCE_FRACTION * recorded);
}
