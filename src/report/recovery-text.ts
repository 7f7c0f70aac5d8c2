/** The text of each cell of the recovery table, for the terminal and the pages. */
import type { FailureOutcome, RecoveryResult, RecoveryRow } from "../analysis/outages/types.js";
import { amountText } from "../base/metrics/metric-text.js";
import type { Health } from "./data/report.js";

/** The scenario does not measure the value. */
export const NOT_MEASURED = "–";

export function rtoCell({ rto, wasDown }: RecoveryRow): string {
  if (rto === null) return wasDown ? "was down" : NOT_MEASURED;
  // The length of such an outage is the scenario's own repair time.
  if (rto.end === "repair") return "until repair";
  return `${rto.censored ? "> " : ""}${amountText(rto.value, "s")}`;
}

export function rpoCell({ store, rpo }: RecoveryRow): string {
  if (rpo === null) return store === null ? NOT_MEASURED : "not tested";
  return rpo.censored ? "no copy" : amountText(rpo.value, "s");
}

export function lostWritesCell({ lostWrites }: RecoveryRow): string {
  if (lostWrites === null) return NOT_MEASURED;
  return lostWrites.censored ? "all" : amountText(Math.round(lostWrites.value), "writes");
}

export function quorumCell({ noQuorum }: FailureOutcome): string {
  if (noQuorum === null) return NOT_MEASURED;
  if (noQuorum.censored) return "lost";
  return noQuorum.value === 0 ? "kept" : `${amountText(noQuorum.value, "s")} out`;
}

export function manualActionCell({ manualAction }: RecoveryRow): string {
  return manualAction;
}

const METRIC_NAMES: Readonly<Record<string, string>> = { rto: "RTO", rpo: "RPO", writesLost: "RPO" };

export function resultCell({ result, missed }: RecoveryRow): string {
  if (result !== "missed") return result === "none" ? NOT_MEASURED : result === "warn" ? "warning" : result;
  const names = new Set(missed.map((metric) => METRIC_NAMES[metric]));
  if (names.has(undefined)) return "missed";
  return `${names.size > 1 ? "both" : [...names].join()} missed`;
}

export const RESULT_HEALTH: Readonly<Record<RecoveryResult, Health>> = {
  missed: "down",
  warn: "degraded",
  met: "ok",
  none: "unknown",
};
