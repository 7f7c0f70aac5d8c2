/** How runs are identified and ordered. A run is one replication of one variant under one policy. */
import { assert } from "../../base/assert.ts";

/** A run within one variant. Both numbers start at 0. */
export interface RunIndex {
  readonly policyIndex: number;
  readonly replication: number;
}

export interface RunId extends RunIndex {
  readonly variant: number;
}

export interface CompletedRun<Result> extends RunId {
  readonly status: "done";
  /** Returns the result, which a large experiment keeps on disk. */
  read(): Result;
}

export interface FailedRun extends RunId {
  readonly status: "failed";
  /** The error with its stack. */
  readonly error: string;
  /** The warm-up of the run, if the experiment recorded it. */
  readonly warmUpUs?: number;
  /** The policy file that threw the error. It is set for a run that was read back without its stack. */
  readonly policyFile?: string;
}

export type EndedRun<Result> = CompletedRun<Result> | FailedRun;

/** A run is skipped if the experiment was stopped before the run ended. */
export type RunOutcome<Result> = EndedRun<Result> | (RunId & { readonly status: "skipped" });

/** One of `count` parts of an experiment. `index` starts at 0. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Parses "2/8". Returns undefined if the text is not a valid shard. */
export function parseShard(text: string): Shard | undefined {
  const [, part, count] = /^([1-9][0-9]{0,5})\/([1-9][0-9]{0,5})$/.exec(text) ?? [];
  if (part === undefined || Number(part) > Number(count)) return undefined;
  return { index: Number(part) - 1, count: Number(count) };
}

/** Lists one run for each policy and replication, sorted by policy and then by replication. */
export function planRuns(policies: number, replications: number): RunIndex[] {
  assert(Number.isInteger(policies) && policies > 0, "an experiment has at least one policy");
  assert(Number.isInteger(replications) && replications > 0, "an experiment has at least one replication");
  return Array.from({ length: policies * replications }, (_, index) => ({
    policyIndex: Math.floor(index / replications),
    replication: index % replications,
  }));
}

/**
 * Compares runs in table order, the order in which the result tables list them: by variant, then policy, then
 * replication.
 */
export function compareTableOrder(a: RunId, b: RunId): number {
  return a.variant - b.variant || a.policyIndex - b.policyIndex || a.replication - b.replication;
}

/**
 * Returns the indices of the runs in the order in which they start: by variant, then replication, then
 * policy. If the experiment is stopped early, most replications have then run under all policies, so the
 * policies can be compared. With `interleave`, runs are sorted by replication first, so that the variants can
 * be compared too.
 */
export function startOrder(runs: readonly RunId[], interleave = false): number[] {
  return [...runs.entries()]
    .sort(
      ([, a], [, b]) =>
        (interleave ? 0 : a.variant - b.variant) || a.replication - b.replication || compareTableOrder(a, b),
    )
    .map(([index]) => index);
}

/** A completed run whose result stays in memory. */
export function heldRun<Result>(id: RunId, result: Result): CompletedRun<Result> {
  return storedRun(id, () => result);
}

/** A completed run whose result is read each time that it is needed. */
export function storedRun<Result>(
  { variant, policyIndex, replication }: RunId,
  read: () => Result,
): CompletedRun<Result> {
  return { variant, policyIndex, replication, status: "done", read };
}

/** The results of the runs that completed, in the given order. */
export function resultsOf<Result>(outcomes: readonly RunOutcome<Result>[]): Result[] {
  return outcomes.flatMap((outcome) => (outcome.status === "done" ? [outcome.read()] : []));
}

export function runKey({ variant, policyIndex, replication }: RunId): string {
  return `${variant}/${policyIndex}/${replication}`;
}
