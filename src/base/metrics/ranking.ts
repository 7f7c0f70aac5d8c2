/** A ranking of policies or variants by one metric, as plain data. The statistics compute it, and reports show it. */
import type { RunValue } from "./replication.ts";

/** A metric together with what it is measured for, such as `cluster`. */
export interface MetricRef {
  readonly metric: string;
  readonly of: string;
}

export interface Ranking extends MetricRef {
  readonly label: string;
  readonly unit: string;
  /** The direction that ranks first. A metric that only describes a run is ranked highest first. */
  readonly better: "higher" | "lower";
  /** The number of comparisons with the baseline for which the significance was corrected. */
  readonly comparisons: number;
  /** Set if nothing was random, so that one run settles every difference. */
  readonly isExact?: true;
  /** The replications that add one run to each mean, if that takes several because the failures take turns. */
  readonly replicationsPerRun?: number;
  /** The best mean comes first. Candidates without a mean come last, in the order of their lower bounds, and then those with infinite values. */
  readonly rows: readonly RankedRow[];
}

export interface RankedRow {
  readonly name: string;
  readonly isBaseline: boolean;
  /** The number of runs with a value, including the censored ones. */
  readonly runs: number;
  /** The number of runs that ended before the value could be measured. */
  readonly censored: number;
  /** The number of censored runs whose value is infinite, if there are any. */
  readonly infinite?: number;
  /** The number of runs in which a recovery time ended only with the repair, if there are any. */
  readonly untilRepair?: number;
  /** Null if a value is censored or a wait for the repair, or if there is none. */
  readonly mean: number | null;
  /** Half the width of the mean's 95 % confidence interval, if two or more runs have a mean. */
  readonly halfWidth?: number;
  /** Set if a value is censored: the mean of the values that the runs had reached. The true mean is higher. */
  readonly meanAtLeast?: number;
  readonly worst: RunValue | null;
  /** The paired difference from the baseline. It is null for the baseline, and if either has no mean. */
  readonly difference: RankedDifference | null;
  /** True if the runs show that this candidate is worse than the first of the ranking. */
  readonly isBehindBest: boolean;
  /**
   * Set if the runs are too few for a test, but the difference is clear: the only run is clearly worse than that of the
   * first, or each run needs at least one node more than any run of the first.
   */
  readonly isAlwaysBehind?: true;
  /** Set if two or more runs do not separate this candidate from the first of the ranking, or else from the baseline. */
  readonly tie?: Tie;
}

export interface Tie {
  /** The other candidate. */
  readonly with: string;
  /** Whether both have the same value in every run. */
  readonly isIdentical: boolean;
  /** Whether the confidence interval of the difference lies within 1 % of the other's mean. It is false for fractions. */
  readonly isNegligible: boolean;
  /**
   * The total number of runs of each that would probably separate them, if the difference and its variance stayed as
   * they are. It is null if no practical number would.
   */
  readonly replications: number | null;
}

export interface RankedDifference {
  readonly mean: number;
  /** The baseline's mean over the same runs, which bounds the interval (value-bounds.ts). */
  readonly baselineMean?: number | undefined;
  /** Half the width of the 95 % confidence interval, without correction. It is null for a single pair. */
  readonly halfWidth: number | null;
  /** The same with the correction for multiple comparisons. This is the interval that reports show. */
  readonly margin: number | null;
  /** Whether that interval excludes 0. A difference that is the same in every run has a margin of 0. */
  readonly significant: boolean;
}

/** A candidate that loses a ranking by the worst case, but is better than the winner under most circumstances. */
export interface Rival {
  readonly name: string;
  readonly wins: number;
  readonly circumstances: number;
}
