/** Executes batches of fuzz runs. The worker pool loads this module and passes it jobs. */
import { addCounts, type Counts, zeroCounts } from "./counts.ts";
import { randomPlan } from "./generate.ts";
import type { BugName } from "./plan.ts";
import { executePlan, type Finding } from "./run.ts";

/** The options shared by all batches. */
export interface FuzzOptions {
  readonly bug?: BugName;
}

/** The runs with seeds `from` to `to` - 1. */
export interface FuzzBatch {
  readonly from: number;
  readonly to: number;
}

export interface FuzzFinding extends Finding {
  readonly seed: number;
}

/**
 * The combined result of some runs, which does not depend on the order in which batches finish. It is printed
 * by --json, so the field names must not change. `lives` is the number of runs.
 */
export interface FuzzResult {
  readonly lives: number;
  readonly counts: Counts;
  /** Sorted by seed. */
  readonly findings: readonly FuzzFinding[];
  readonly operations: number;
  readonly operationsFewest: number;
  readonly events: number;
  readonly simulatedUs: number;
  readonly healedAfterMostUs: number;
  readonly undecided: number;
}

export const EMPTY_RESULT: FuzzResult = {
  lives: 0,
  counts: zeroCounts(),
  findings: [],
  operations: 0,
  operationsFewest: Number.POSITIVE_INFINITY,
  events: 0,
  simulatedUs: 0,
  healedAfterMostUs: 0,
  undecided: 0,
};

export function runBatch({ bug }: FuzzOptions, { from, to }: FuzzBatch): FuzzResult {
  let sum = EMPTY_RESULT;
  for (let seed = from; seed < to; seed++) {
    const run = executePlan(randomPlan(String(seed), bug));
    sum = addResults(sum, {
      lives: 1,
      counts: run.counts,
      findings: run.finding === undefined ? [] : [{ ...run.finding, seed }],
      operations: run.operations,
      // Leave failed runs out of the minimum, because they may have ended before issuing the required number
      // of operations.
      operationsFewest: run.finding === undefined ? run.operations : Number.POSITIVE_INFINITY,
      events: run.events,
      simulatedUs: run.lastedUs,
      healedAfterMostUs: run.healedAfterUs,
      undecided: run.undecided,
    });
  }
  return sum;
}

export function addResults(a: FuzzResult, b: FuzzResult): FuzzResult {
  const counts = zeroCounts();
  addCounts(counts, a.counts);
  addCounts(counts, b.counts);
  return {
    lives: a.lives + b.lives,
    counts,
    findings: [...a.findings, ...b.findings].sort((x, y) => x.seed - y.seed),
    operations: a.operations + b.operations,
    operationsFewest: Math.min(a.operationsFewest, b.operationsFewest),
    events: a.events + b.events,
    simulatedUs: a.simulatedUs + b.simulatedUs,
    healedAfterMostUs: Math.max(a.healedAfterMostUs, b.healedAfterMostUs),
    undecided: a.undecided + b.undecided,
  };
}

/** The entry point that the worker pool calls. */
export function runJob(options: FuzzOptions, batch: FuzzBatch): Promise<FuzzResult> {
  return Promise.resolve(runBatch(options, batch));
}
