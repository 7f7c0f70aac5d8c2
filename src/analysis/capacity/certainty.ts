/** Whether a study's runs decide about an objective, and how many more would. */
import type { Verdict } from "../runner/objectives.js";
import type { SummaryRow } from "../statistics/summary.js";

export interface Undecided {
  readonly metric: string;
  readonly of: string;
  /** What the objective promises. */
  readonly bound: number;
  /** 95 % interval of the mean, which holds the bound. */
  readonly low: number;
  readonly high: number;
  /** Replications after which the interval would leave the bound out, were mean and spread to stay as they are. */
  readonly replications: number;
}

/** More than this is as good as never. */
const REPLICATIONS_MAX = 1_000_000;

/** Verdicts whose interval holds the promised bound: met or missed by chance. */
export function undecidedOf(verdicts: readonly Verdict[], summary: readonly SummaryRow[]): Undecided[] {
  return verdicts.flatMap(({ objective, policy, of }) => {
    const row = summary.find(
      (one) => one.policy === policy && one.metric === objective.metric && one.of === of,
    );
    const bound = objective.atLeast ?? objective.atMost;
    if (row === undefined || bound === undefined) return [];
    const { mean, ci95Low: low, ci95High: high, n } = row;
    if (mean === null || low === null || high === null || low === high) return [];
    if (bound < low || bound > high) return [];
    const distance = Math.abs(mean - bound);
    const half = (high - low) / 2;
    const times = distance === 0 ? Number.POSITIVE_INFINITY : (half / distance) * (half / distance);
    const replications = Math.min(REPLICATIONS_MAX, Math.max(n + 1, Math.ceil(n * times)));
    return [{ metric: objective.metric, of, bound, low, high, replications }];
  });
}
