/** Orders the values that one metric has in several runs. */
import type { RunValue } from "./replication.js";

/**
 * Returns a comparator that puts the worst run first. A run that ended before its value could be measured is
 * worse than any other. Ties go to the lower replication.
 */
export function worseFirst(better: "higher" | "lower"): (a: RunValue, b: RunValue) => number {
  const sign = better === "higher" ? 1 : -1;
  return (a, b) =>
    Number(b.censored) - Number(a.censored) || sign * (a.value - b.value) || a.replication - b.replication;
}

/** Like {@link worseFirst}, but a wait for the repair is worse than any recovery. Objectives go by its length instead. */
export function unrecoveredFirst(better: "higher" | "lower"): (a: RunValue, b: RunValue) => number {
  const rank = ({ censored, untilRepair }: RunValue): number => (censored ? 0 : untilRepair ? 1 : 2);
  return (a, b) => rank(a) - rank(b) || worseFirst(better)(a, b);
}

export function repairWaitsIn(runs: readonly Pick<RunValue, "untilRepair">[] = []): number {
  return runs.filter(({ untilRepair }) => untilRepair).length;
}

/** Stands in the place of a mean. */
export function untilRepairText(waits: number, runs: number): string {
  return runs > 1 ? `until repair (${waits} of ${runs} runs)` : "until repair";
}
