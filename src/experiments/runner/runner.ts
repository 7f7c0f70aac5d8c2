/**
 * The runner. An experiment is variants × policies × replications, and every kind of experiment describes itself as a
 * {@link RunPlan}. The runner asks the plan which runs it needs, drops those that belong to another shard or are already
 * in the journal, and gives the rest to the worker pool. It then asks again, because a plan may want more runs after it
 * has seen the results. The outcome does not depend on the number of workers or on the order in which runs end.
 *
 * This module also runs in the browser, so it does not touch files.
 */
import { present } from "../../base/assert.ts";
import { BadInput } from "../input/bad-input.ts";
import { type JobOutcome, type PoolOptions, runJobs } from "./pool.ts";
import {
  type EndedRun,
  heldRun,
  type RunId,
  type RunIndex,
  type RunOutcome,
  runKey,
  type Shard,
  startOrder,
} from "./runs.ts";
import type { Simulation, SimulationKind, SimulationOutputs } from "./task.ts";
import { workOfRuns } from "./work-estimate.ts";
import { USEFUL_WORKERS_MIN, type WorkEstimate } from "./worker-count.ts";
import { errorText } from "./worker-messages.ts";

/** Returns a run if it has ended. */
export type FindRun<Result> = (id: RunId) => EndedRun<Result> | undefined;

/**
 * Describes an experiment's runs to the runner. `Kind` selects the simulator that the workers use, and
 * `Result` is the type of the data that is kept for each run.
 */
export interface RunPlan<Kind extends SimulationKind = SimulationKind, Result = unknown>
  extends WorkEstimate {
  readonly variantCount: number;
  /**
   * Returns the data that a worker needs to run the variant. It is called only when the variant's runs start,
   * so the variant can be compiled on demand.
   */
  simulation(variant: number): Simulation<Kind>;
  /**
   * Returns the runs that the variant needs, sorted by policy and then by replication. The list may grow as
   * results arrive. It must depend only on the results of this variant, and not on the order in which its
   * runs ended.
   */
  runs(variant: number, findRun: FindRun<Result>): readonly RunIndex[];
  /**
   * Converts a worker's output into the result to keep, as soon as the output arrives. If it throws {@link
   * BadInput}, the experiment stops. Any other error fails only this run.
   */
  keep(output: SimulationOutputs[Kind], id: RunId): Result;
  /** Called once before the first run, with the variants that have runs in this shard. */
  prepare?(variants: readonly number[], findRun: FindRun<Result>, options: RunnerOptions): Promise<void>;
  /** The warm-up to record for a failed run of the variant. */
  warmUpUs?(variant: number): number;
  /**
   * If true, whole variants are distributed over the shards, instead of single replications. It must be set
   * if `runs` or `prepare` depends on the results of other runs.
   */
  readonly shardByVariant?: boolean;
  /**
   * If true, replication 0 of every variant starts before replication 1 of any. Workers then switch between
   * variants often, so use it only if a variant's data is cheap to send to a worker.
   */
  readonly interleave?: boolean;
  /**
   * If true, the worker threads are terminated after these runs instead of being reused. It is set if a
   * user's policy file is loaded, because the modules that it imports may keep state.
   */
  readonly endsWorkers?: boolean;
}

/** Stores runs as they end, so that an experiment can be resumed. */
export interface Journal<Result> {
  /** The runs that had already ended when the experiment was resumed. */
  readonly ended: readonly EndedRun<Result>[];
  /**
   * Stores a run that has ended. Returns the object to keep in memory for it, which may read the run's result
   * back from disk on demand.
   */
  add(run: EndedRun<Result>): EndedRun<Result>;
}

export interface RunProgress {
  /** Runs that have completed or failed, including the resumed ones. */
  readonly finished: number;
  readonly total: number;
  /** The number of runs that were taken from the journal when the experiment was resumed. */
  readonly resumed: number;
  /** The sum of the fractions that the runs in progress have simulated. */
  readonly running?: number;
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
  /** Called from time to time during long runs. */
  readonly onRunning?: (progress: RunProgress) => void;
}

/**
 * Executes the plan, or only the part in `options.shard`. Returns the outcome of each run, sorted by variant,
 * then policy, then replication. A run that fails does not reject the promise.
 */
export async function runPlan<Kind extends SimulationKind, Result>(
  plan: RunPlan<Kind, Result>,
  options: RunPlanOptions<Result>,
): Promise<RunOutcome<Result>[]> {
  const { shard, journal, onProgress, onRunning, ...runner } = options;
  const ended = new Map((journal?.ended ?? []).map((run) => [runKey(run), run]));
  const resumed = ended.size;
  const findRun: FindRun<Result> = (id) => ended.get(runKey(id));
  let planned = runsOfShard(plan, findRun, shard);
  await plan.prepare?.([...new Set(planned.map(({ variant }) => variant))], findRun, runner);
  const fractions = new Map<string, number>();
  const progress = (): RunProgress => ({
    finished: ended.size,
    total: planned.length,
    resumed,
    ...(fractions.size > 0 && { running: [...fractions.values()].reduce((sum, part) => sum + part, 0) }),
  });
  for (;;) {
    const missing = planned.filter((id) => findRun(id) === undefined);
    if (missing.length === 0 || runner.signal?.aborted === true) {
      return planned.map((id) => findRun(id) ?? { ...id, status: "skipped" });
    }
    await runRound(plan, missing, runner, {
      onEnded: (run) => {
        fractions.delete(runKey(run));
        ended.set(runKey(run), journal?.add(run) ?? run);
        onProgress?.(progress(), run);
      },
      onRunning: (id, fraction) => {
        fractions.set(runKey(id), fraction);
        onRunning?.(progress());
      },
    });
    planned = runsOfShard(plan, findRun, shard);
  }
}

/**
 * Returns the runs that belong to one shard. Replications are assigned to the shards round-robin, or whole
 * variants if `shardByVariant` is set. All policies of a replication stay in one shard, so they can be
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
    return units.getOrInsert(key, units.size);
  };
  return [...Array(plan.variantCount).keys()]
    .flatMap((variant) => plan.runs(variant, findRun).map((run): RunId => ({ variant, ...run })))
    .filter((id) => unitOf(id) % count === index);
}

interface RoundListeners<Result> {
  onEnded(run: EndedRun<Result>): void;
  onRunning(id: RunId, fraction: number): void;
}

async function runRound<Kind extends SimulationKind, Result>(
  plan: RunPlan<Kind, Result>,
  runs: readonly RunId[],
  options: RunnerOptions,
  { onEnded, onRunning }: RoundListeners<Result>,
): Promise<void> {
  const idOf = (index: number): RunId => present(runs[index], "every job is a run");
  const policies = runs.reduce((count, { policyIndex }) => Math.max(count, policyIndex + 1), 0);
  // Reuse the same object for consecutive runs of a variant, because the pool copies it to a worker again
  // whenever its identity changes.
  let last: { readonly variant: number; readonly simulation: Simulation<Kind> } | undefined;
  const common = (index: number): Simulation<Kind> => {
    const { variant } = idOf(index);
    if (last?.variant !== variant) last = { variant, simulation: plan.simulation(variant) };
    return last.simulation;
  };
  // The variants of a study can differ in size, and are compiled only when their runs start.
  const isEstimated = options.savesWorkers === true && plan.variantCount === 1;
  await runJobs<Simulation<Kind>, RunIndex, SimulationOutputs[Kind]>(
    {
      common,
      jobs: runs.map(({ policyIndex, replication }) => ({ policyIndex, replication })),
      order: startOrder(runs, plan.interleave),
      // Let each worker prefer certain policies, but only if there is a single variant. Otherwise the jobs
      // would start out of order, and the variants would be compiled repeatedly.
      ...(plan.variantCount === 1 && { kinds: { count: policies, of: (index) => idOf(index).policyIndex } }),
      ...(options.task !== undefined && { task: options.task }),
      endsWorkers: plan.endsWorkers === true,
      workInStarts: plan.workInStarts ?? (isEstimated ? workOf(common(0), runs.length) : undefined),
      onJobProgress: (index, fraction) => onRunning(idOf(index), fraction),
      onOutcome: (index, outcome) => {
        if (outcome.status !== "skipped") onEnded(endedRun(plan, idOf(index), outcome));
      },
    },
    options,
  );
}

/** A run can take far longer than estimated, so it never stays in this thread. */
function workOf(simulation: Simulation, runCount: number): number | undefined {
  const work = "policies" in simulation ? workOfRuns(simulation, runCount) : undefined;
  return work === undefined ? undefined : Math.max(USEFUL_WORKERS_MIN, work);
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
