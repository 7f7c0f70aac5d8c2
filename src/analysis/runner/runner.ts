/**
 * The runner. An experiment is variants × policies × replications, and every kind of experiment describes itself as a
 * {@link RunPlan}. The runner asks the plan which runs it needs, drops those that belong to another shard or are already
 * in the journal, and gives the rest to the worker pool. It then asks again, because a plan may want more runs after it
 * has seen the results. The outcome does not depend on the number of workers or on the order in which runs end.
 *
 * This module also runs in the browser, so it does not touch files.
 */
import { present } from "../../base/assert.js";
import { BadInput } from "../input/bad-input.js";
import { type JobOutcome, type PoolOptions, runJobs } from "./pool.js";
import {
  type EndedRun,
  heldRun,
  type RunId,
  type RunIndex,
  type RunOutcome,
  runKey,
  type Shard,
  startOrder,
} from "./runs.js";
import type { Simulation, SimulationKind, SimulationOutputs } from "./task.js";
import { errorText } from "./worker-messages.js";

/** Returns a run if it has ended. */
export type FindRun<Result> = (id: RunId) => EndedRun<Result> | undefined;

/** `Kind` is what the workers simulate, and `Result` is what is kept of each run. */
export interface RunPlan<Kind extends SimulationKind = SimulationKind, Result = unknown> {
  readonly variantCount: number;
  /** What a worker needs to run the variant. It is requested when the variant's runs start, so it can be compiled late. */
  simulation(variant: number): Simulation<Kind>;
  /**
   * The runs that the variant needs, in table order. The list may grow with the results, but it must depend only on the
   * runs of this variant, and not on the order in which they ended.
   */
  runs(variant: number, findRun: FindRun<Result>): readonly RunIndex[];
  /** Converts a worker's output as soon as it arrives. {@link BadInput} stops the experiment; other errors fail the run. */
  keep(output: SimulationOutputs[Kind], id: RunId): Result;
  /** Called once before the first run, with the variants that have runs in this shard. */
  prepare?(variants: readonly number[], findRun: FindRun<Result>, options: RunnerOptions): Promise<void>;
  /** The warm-up to record for a failed run of the variant. */
  warmUpUs?(variant: number): number;
  /**
   * A shard gets whole variants instead of whole replications. Required if `runs` or `prepare` depends on
   * results.
   */
  readonly shardByVariant?: boolean;
  /** Starts replication 0 of every variant before replication 1 of any. Suits variants that are cheap to send. */
  readonly interleave?: boolean;
  /** Workers are not reused afterwards, because the modules that a user's policy file imports may keep state. */
  readonly endsWorkers?: boolean;
}

/** Stores runs as they end, so that an experiment can be resumed. */
export interface Journal<Result> {
  /** The runs that had ended before this attempt. */
  readonly ended: readonly EndedRun<Result>[];
  /** Returns the run to hold in memory, which may read its result back from disk. */
  add(run: EndedRun<Result>): EndedRun<Result>;
}

export interface RunProgress {
  /** Runs that have completed or failed, including the resumed ones. */
  readonly finished: number;
  readonly total: number;
  /** Runs that had ended before this attempt. */
  readonly resumed: number;
}

export interface RunnerOptions extends PoolOptions {
  /** The file: URL of a module that replaces the simulation. It exports `runJob(simulation, run)`. */
  readonly task?: string;
  readonly onWarning?: (line: string) => void;
}

export interface RunPlanOptions<Result> extends RunnerOptions {
  readonly shard?: Shard;
  readonly journal?: Journal<Result>;
  /** Called as each run ends. */
  readonly onProgress?: (progress: RunProgress, run: EndedRun<Result>) => void;
}

/** Returns the outcome of every run of the shard, in table order. A run that fails does not reject the promise. */
export async function runPlan<Kind extends SimulationKind, Result>(
  plan: RunPlan<Kind, Result>,
  options: RunPlanOptions<Result>,
): Promise<RunOutcome<Result>[]> {
  const { shard, journal, onProgress, ...runner } = options;
  const ended = new Map((journal?.ended ?? []).map((run) => [runKey(run), run]));
  const resumed = ended.size;
  const findRun: FindRun<Result> = (id) => ended.get(runKey(id));
  let planned = runsOfShard(plan, findRun, shard);
  await plan.prepare?.([...new Set(planned.map(({ variant }) => variant))], findRun, runner);
  for (;;) {
    const missing = planned.filter((id) => findRun(id) === undefined);
    if (missing.length === 0 || runner.signal?.aborted === true) {
      return planned.map((id) => findRun(id) ?? { ...id, status: "skipped" });
    }
    await runRound(plan, missing, runner, (run) => {
      ended.set(runKey(run), journal?.add(run) ?? run);
      onProgress?.({ finished: ended.size, total: planned.length, resumed }, run);
    });
    planned = runsOfShard(plan, findRun, shard);
  }
}

/**
 * Assigns replications to shards round-robin. All policies of a replication stay in one shard, so they can be
 * compared there.
 */
function runsOfShard<Kind extends SimulationKind, Result>(
  plan: RunPlan<Kind, Result>,
  findRun: FindRun<Result>,
  { index, count }: Shard = { index: 0, count: 1 },
): RunId[] {
  const units = new Map<string, number>();
  const unitOf = ({ variant, replication }: RunId): number => {
    if (plan.shardByVariant === true) return variant;
    const key = `${variant}/${replication}`;
    const unit = units.get(key) ?? units.size;
    units.set(key, unit);
    return unit;
  };
  return [...Array(plan.variantCount).keys()]
    .flatMap((variant) => plan.runs(variant, findRun).map((run): RunId => ({ variant, ...run })))
    .filter((id) => unitOf(id) % count === index);
}

async function runRound<Kind extends SimulationKind, Result>(
  plan: RunPlan<Kind, Result>,
  runs: readonly RunId[],
  options: RunnerOptions,
  onEnded: (run: EndedRun<Result>) => void,
): Promise<void> {
  const idOf = (index: number): RunId => present(runs[index], "every job is a run");
  const policies = runs.reduce((count, { policyIndex }) => Math.max(count, policyIndex + 1), 0);
  // The pool copies a simulation to a worker only when the object changes.
  let last: { readonly variant: number; readonly simulation: Simulation<Kind> } | undefined;
  await runJobs<Simulation<Kind>, RunIndex, SimulationOutputs[Kind]>(
    {
      common: (index) => {
        const { variant } = idOf(index);
        if (last?.variant !== variant) last = { variant, simulation: plan.simulation(variant) };
        return last.simulation;
      },
      jobs: runs.map(({ policyIndex, replication }) => ({ policyIndex, replication })),
      order: startOrder(runs, plan.interleave),
      // With several variants, a worker that ran ahead to stay with its policies would cause repeated compilation.
      ...(plan.variantCount === 1 && { kinds: { count: policies, of: (index) => idOf(index).policyIndex } }),
      ...(options.task !== undefined && { task: options.task }),
      endsWorkers: plan.endsWorkers === true,
      onOutcome: (index, outcome) => {
        if (outcome.status !== "skipped") onEnded(endedRun(plan, idOf(index), outcome));
      },
    },
    options,
  );
}

function endedRun<Kind extends SimulationKind, Result>(
  plan: RunPlan<Kind, Result>,
  id: RunId,
  outcome: Exclude<JobOutcome<SimulationOutputs[Kind]>, { readonly status: "skipped" }>,
): EndedRun<Result> {
  const failed = (error: string): EndedRun<Result> => ({
    ...id,
    status: "failed",
    error,
    ...(plan.warmUpUs !== undefined && { warmUpUs: plan.warmUpUs(id.variant) }),
  });
  if (outcome.status === "failed") return failed(outcome.error);
  try {
    return heldRun(id, plan.keep(outcome.result, id));
  } catch (error) {
    if (error instanceof BadInput) throw error;
    return failed(errorText(error));
  }
}
