/** Orders the values that one metric has in several runs. */
import { present } from "../assert.ts";
import type { MetricValue, RunValue } from "./replication.ts";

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
  const rank = ({ infinite, censored, untilRepair }: RunValue): number =>
    infinite ? 0 : censored ? 1 : untilRepair ? 2 : 3;
  return (a, b) => rank(a) - rank(b) || worseFirst(better)(a, b);
}

export function repairWaitsIn(runs: readonly Pick<RunValue, "untilRepair">[] = []): number {
  return runs.filter(({ untilRepair }) => untilRepair).length;
}

/** What stands in the place of an infinite value, as in the recovery table. */
const INFINITE_TEXTS: Readonly<Record<string, string>> = {
  rto: "no recovery",
  rpo: "no copy",
  writesLost: "all",
};

/** Lost data is censored only if no copy is left. Its value is then the time or the writes since the run began. */
export function isInfinite({ metric, censored, noRecovery }: MetricValue): boolean {
  return censored === true && (metric === "rto" ? noRecovery === true : metric in INFINITE_TEXTS);
}

/** For example `no copy`, or `no copy (1 of 3 runs)`. */
export function infiniteText(metric: string, infinite = 1, runs = infinite): string {
  const text = present(INFINITE_TEXTS[metric], "the metric can be infinite");
  return infinite < runs ? `${text} (${infinite} of ${runs} runs)` : text;
}

export function infiniteIn(runs: readonly Pick<RunValue, "infinite">[]): number {
  return runs.filter(({ infinite }) => infinite).length;
}

/** Stands in the place of a length, or of the mean of several runs. */
export function untilRepairText(waits = 1, runs = 1): string {
  return `until repair${runs > 1 ? ` (${waits} of ${runs} runs)` : ""}`;
}
