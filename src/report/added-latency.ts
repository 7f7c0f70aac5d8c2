/** What a layout or design adds to the time of a request in normal operation. */
import { MILLISECOND, SECOND } from "../base/units/time.ts";
import type { SummaryRow } from "../experiments/statistics/summary.ts";

export interface AddedLatency {
  readonly of: string;
  readonly ms: number;
}

/** Returns that of the slowest Service, or undefined if there is no traffic. */
export function slowestService(
  results: readonly { readonly summary: readonly Pick<SummaryRow, "metric" | "of" | "mean">[] }[],
): AddedLatency | undefined {
  const all = results
    .flatMap(({ summary }) => summary)
    .flatMap(({ metric, of, mean }) =>
      metric === "normalLatency" && mean !== null ? { of, ms: (mean * SECOND) / MILLISECOND } : [],
    );
  return all.sort((a, b) => b.ms - a.ms)[0];
}

export function addedLatencyText(ms: number | undefined): string {
  return ms === undefined ? "–" : `+${Number(ms.toPrecision(2))}ms`;
}
