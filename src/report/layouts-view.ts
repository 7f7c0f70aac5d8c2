/** What the report of a comparison of layouts is made from. */
import type { Micros } from "../base/units/time.js";
import type { StudyResult } from "./result.js";

export interface CommitLatencyFigure {
  readonly centre: string;
  readonly medianUs: Micros;
}

export interface LayoutView {
  readonly name: string;
  readonly question: string;
  readonly latencies: readonly CommitLatencyFigure[];
  readonly cells: readonly { readonly failure: string; readonly result: StudyResult }[];
}

export interface LayoutsView {
  readonly layouts: readonly LayoutView[];
  readonly replications: number;
}
