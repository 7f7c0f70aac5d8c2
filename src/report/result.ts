/**
 * What the answer and the report are made from: a result's tables as plain data. Whoever has run or read a study fills
 * this in; everything after it is pure.
 */

import type { Replication } from "../base/metrics/replication.js";
import type { TopologyTerms } from "../base/topology-terms.js";

/** One metric of one policy over its replications, as in summary.csv. */
export interface SummaryFigures {
  readonly policy: string;
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  readonly n: number;
  readonly censored: number;
  readonly mean: number | null;
  readonly ci95Low: number | null;
  readonly ci95High: number | null;
}

/** One metric of one policy against the first, as in comparison.csv. */
export interface ComparedFigures {
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  readonly policy: string;
  readonly difference: {
    readonly n: number;
    readonly mean: number | null;
    readonly ci95Low: number | null;
    readonly ci95High: number | null;
    readonly significant: boolean | null;
  };
}

/** A promise and what came of it. */
export interface JudgedObjective {
  readonly policy: string;
  readonly of: string;
  readonly met: boolean;
  readonly judged?: false;
  readonly value: number | null;
  readonly unit: string;
  readonly detail: string;
  readonly objective: { readonly metric: string; readonly atLeast?: number; readonly atMost?: number };
}

export interface StudyResult {
  readonly name: string;
  /** What the author asked; empty: nothing. */
  readonly question: string;
  /** The scenario's own words for centres and sites. */
  readonly terms?: TopologyTerms | undefined;
  readonly seed: string;
  /** The first is what the others are compared with. */
  readonly policies: readonly string[];
  readonly warmUpUs: number;
  readonly horizonUs: number;
  /** Planned for each policy. */
  readonly replications: number;
  readonly runs: readonly Pick<
    Replication,
    "policy" | "replication" | "failures" | "unfelt" | "conditions" | "metrics" | "warnings"
  >[];
  readonly summary: readonly SummaryFigures[];
  readonly comparison: readonly ComparedFigures[];
  readonly objectives: readonly JudgedObjective[];
}
