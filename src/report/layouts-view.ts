/**
 * The input of the report that compares layouts, which are alternative arrangements of a cluster across
 * centres and sites.
 */
import type { Micros } from "../base/units/time.js";
import type { ReportInput } from "./report-input.js";

export interface CommitLatency {
  readonly centre: string;
  readonly medianUs: Micros;
}

export interface LayoutView {
  readonly name: string;
  readonly question: string;
  readonly latencies: readonly CommitLatency[];
  readonly cells: readonly { readonly failure: string; readonly result: ReportInput }[];
}

export interface LayoutsView {
  readonly layouts: readonly LayoutView[];
  readonly replications: number;
}
