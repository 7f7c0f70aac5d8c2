/** Puts the failures, rows and stores of a recovery table in order, so that the one that the user must see comes first. */

import { hasLostData } from "../../outages/data-losses.ts";
import { moreLossFirst, slowerRowFirst } from "../../outages/failure-effects.ts";
import { OUTAGE_ENDS } from "../../outages/recovery-time.ts";
import type { FailureOutcome, RecoveryResult, RecoveryRow, StoreOutcome } from "../../outages/types.ts";

const RESULT_RANKS: Readonly<Record<RecoveryResult, number>> = { missed: 2, warn: 1, met: 0, none: 0 };

/** Orders by the result, then by what ended the outage, then by whether data was lost, and then by the RTO and the RPO. */
export function worseRowFirst(a: RecoveryRow, b: RecoveryRow): number {
  const endRank = ({ rto }: RecoveryRow): number => OUTAGE_ENDS.indexOf(rto?.end ?? "automatic");
  return (
    RESULT_RANKS[b.result] - RESULT_RANKS[a.result] ||
    b.missed.length - a.missed.length ||
    Number(b.atRisk === true) - Number(a.atRisk === true) ||
    endRank(b) - endRank(a) ||
    Number(hasLostData(b)) - Number(hasLostData(a)) ||
    slowerRowFirst(a, b) ||
    moreLossFirst(a, b)
  );
}

export function worseOutcomeFirst(a: FailureOutcome, b: FailureOutcome): number {
  return worseRowFirst(a, b) || (b.noQuorum?.value ?? 0) - (a.noQuorum?.value ?? 0);
}

/** A store that misses an objective comes first, then those that meet one, and caches without one last. */
export function importantStoreFirst(a: StoreOutcome, b: StoreOutcome): number {
  const rank = ({ objective, isCache }: StoreOutcome): number =>
    ["missed", "met", "none", "cache"].indexOf(objective ?? (isCache ? "cache" : "none"));
  return rank(a) - rank(b) || moreLossFirst(a, b);
}

/** Returns the slowest Service whose RTO objective decides the result of a failure, if there is one. */
export function decidingRow({
  result,
  rows,
}: Pick<FailureOutcome, "result" | "rows">): RecoveryRow | undefined {
  const isDeciding = ({ rto, missed, bounded }: RecoveryRow): boolean =>
    rto !== null && (result === "met" ? bounded : missed).includes("rto");
  return rows.filter(isDeciding).sort(slowerRowFirst)[0];
}
