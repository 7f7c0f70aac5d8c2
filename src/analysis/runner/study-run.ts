/**
 * Plays a study of variants: warm-ups first where they are to be found, then the cells, in rounds until every variant has
 * replications enough. What has ended is in the journal, so a study that was killed goes on where it was.
 */
import { present } from "../../base/assert.js";
import { SECOND } from "../../base/units/time.js";
import type { StudyModel } from "../../cluster/model.js";
import { primaryOf } from "../results/study-tables.js";
import { mser5 } from "../statistics/mser.js";
import type { Observation } from "../statistics/statistics.js";
import { type JobOutcome, type PoolOptions, runJobs, workerFile } from "./pool.js";
import type { StudyFigures, StudyJob } from "./run-study-cell.js";
import { figuresOf, metricOf, type StudyJournal } from "./study-files.js";
import {
  isOwn,
  placesOf,
  replicationsWanted,
  type Shard,
  type StudyCell,
  type StudyPlan,
} from "./study-plan.js";

export interface StudyRunOptions extends Pick<PoolOptions, "workers" | "signal" | "workerHeapMiB"> {
  readonly shard: Shard;
  /** A variant, compiled; asked for when its cells are due. */
  readonly studyOf: (variant: number) => StudyModel;
  readonly onProgress?: (progress: { readonly finished: number; readonly total: number }) => void;
}

/** The primary metric is none of a run's: nothing would come of the study. */
export class NoSuchMetricError extends Error {
  override readonly name = "NoSuchMetricError";
  /** `METRIC of OF`, as the run has them. */
  readonly known: readonly string[];

  constructor(known: readonly string[]) {
    super("the primary metric is none of the results");
    this.known = known;
  }
}

/** A column by which the warm-up is to be found and that the time series has not. */
export class NoSuchColumnError extends Error {
  override readonly name = "NoSuchColumnError";
  readonly known: readonly string[];

  constructor(known: readonly string[]) {
    super("the warm-up's column is none of the time series");
    this.known = known;
  }
}

export interface StudyEnd {
  /** Whether every cell of the shard has ended; false where the study was stopped. */
  readonly complete: boolean;
  readonly warnings: readonly string[];
}

/** Runs what the journal has not. Cells that fail are noted there; an unknown metric or column rejects. */
export async function runVariants(
  plan: StudyPlan,
  journal: StudyJournal,
  options: StudyRunOptions,
): Promise<StudyEnd> {
  const runner = new Runner(plan, journal, options);
  await runner.findWarmUps();
  for (;;) {
    const round = runner.missing();
    if (round.length === 0) return { complete: true, warnings: runner.warnings };
    if (!(await runner.play(round))) return { complete: false, warnings: runner.warnings };
  }
}

/** Runs of each policy by which a warm-up is found. */
const PILOTS = 5;

class Runner {
  readonly #plan: StudyPlan;
  readonly #journal: StudyJournal;
  readonly #options: StudyRunOptions;
  readonly #variants: readonly number[];
  /** By variant, policy and replication. */
  readonly #values: readonly (readonly Map<number, Observation | null>[])[];
  readonly #warmUpsUs = new Map<number, number>();
  readonly #warnings = new Set<string>();
  #finished: number;

  constructor(plan: StudyPlan, journal: StudyJournal, options: StudyRunOptions) {
    this.#plan = plan;
    this.#journal = journal;
    this.#options = options;
    this.#variants = [...placesOf(plan).keys()];
    this.#values = this.#variants.map(() => plan.policies.map(() => new Map<number, Observation | null>()));
    this.#finished = journal.stored.length;
    for (const cell of journal.stored) {
      const { variant, policyIndex, replication, warmUpSeconds } = cell.line;
      const value = plan.until === undefined ? null : primaryOf(plan, figuresOf(cell).map(metricOf));
      this.#values[variant]?.[policyIndex]?.set(replication, value);
      if (plan.mser5 !== undefined) this.#warmUpsUs.set(variant, Math.round(warmUpSeconds * SECOND));
    }
  }

  get warnings(): readonly string[] {
    return [...this.#warnings];
  }

  /** Cells that are wanted by what is known so far, and not there. */
  missing(): StudyCell[] {
    const plan = this.#plan;
    return this.#variants.flatMap((variant) => {
      const values = present(this.#values[variant], "every variant has values");
      const cells: StudyCell[] = [];
      const count = replicationsWanted(plan, values);
      for (let replication = 0; replication < count; replication++) {
        if (!isOwn(plan, this.#options.shard, variant, replication)) continue;
        for (const [policyIndex, own] of values.entries()) {
          if (!own.has(replication)) cells.push({ variant, policyIndex, replication });
        }
      }
      return cells;
    });
  }

  /** Runs the cells; false where the study was stopped before all had ended. */
  async play(cells: readonly StudyCell[]): Promise<boolean> {
    const total = this.#finished + cells.length;
    const before = this.#finished;
    await this.#run(cells, (cell, outcome, warmUpUs) => {
      const warmUpSeconds = warmUpUs / SECOND;
      if (outcome.status === "failed") {
        const message = outcome.error.split("\n", 1)[0] ?? "";
        const empty = { steps: null, digest: null, metrics: [] };
        this.#journal.add({ ...cell, status: "failed", warmUpSeconds, message, ...empty });
        this.#values[cell.variant]?.[cell.policyIndex]?.set(cell.replication, null);
      } else if (outcome.status === "done") {
        const { metrics, steps, digest, warnings } = outcome.result;
        const { metric, of } = this.#plan.primary;
        if (cell.variant === 0 && !metrics.some((row) => row.metric === metric && row.of === of)) {
          throw new NoSuchMetricError(metrics.map((row) => `${row.metric} of ${row.of}`));
        }
        for (const warning of warnings) this.#warnings.add(warning);
        const message = warnings.join("; ");
        this.#journal.add({ ...cell, status: "done", warmUpSeconds, message, steps, digest, metrics });
        this.#values[cell.variant]?.[cell.policyIndex]?.set(cell.replication, primaryOf(this.#plan, metrics));
      } else return;
      this.#finished += 1;
      this.#options.onProgress?.({ finished: this.#finished, total });
    });
    return this.#finished === before + cells.length;
  }

  /**
   * The warm-up of each variant of this shard: the longest of its policies', by the mean series of the first few
   * replications.
   */
  async findWarmUps(): Promise<void> {
    const column = this.#plan.mser5;
    if (column === undefined) return;
    const own = this.#variants.filter(
      (variant) => isOwn(this.#plan, this.#options.shard, variant, 0) && !this.#warmUpsUs.has(variant),
    );
    const pilots = own.flatMap((variant) =>
      this.#plan.policies.flatMap((_, policyIndex) =>
        Array.from(
          { length: PILOTS },
          (_, replication): StudyCell => ({ variant, policyIndex, replication }),
        ),
      ),
    );
    const sums = new Map<string, number[]>();
    const series = new Map<string, readonly number[]>();
    await this.#run(
      pilots,
      ({ variant, policyIndex, replication }, outcome) => {
        if (outcome.status !== "done") return;
        const { columns, values } = outcome.result.series;
        if (!columns.includes(column)) throw new NoSuchColumnError(columns);
        series.set(`${variant}/${policyIndex}/${replication}`, values);
      },
      column,
    );
    if (this.#options.signal?.aborted === true) return;
    // In order, since sums of fractions depend on it.
    for (const { variant, policyIndex, replication } of pilots) {
      const key = `${variant}/${policyIndex}`;
      const sum = sums.get(key);
      const values = series.get(`${key}/${replication}`) ?? [];
      sums.set(
        key,
        sum === undefined ? [...values] : sum.map((value, index) => value + (values[index] ?? 0)),
      );
    }
    for (const variant of own) this.#warmUpsUs.set(variant, this.#warmUpOf(variant, sums));
  }

  #warmUpOf(variant: number, sums: ReadonlyMap<string, readonly number[]>): number {
    const { model } = this.#options.studyOf(variant);
    const intervalUs = model.metrics.seriesIntervalUs;
    const cuts = this.#plan.policies.map((policy, policyIndex) => {
      const series = sums.get(`${variant}/${policyIndex}`) ?? [];
      const cut = series.length < MSER_VALUES_MIN ? undefined : mser5(series);
      if (cut !== undefined) return cut;
      this.#warnings.add(
        `${this.#plan.mser5} does not settle in the first half of the run under ${policy}: half of the run is left out as warm-up; a longer horizon may help`,
      );
      return Math.floor(model.horizonUs / intervalUs / 2);
    });
    return Math.max(...cuts) * intervalUs;
  }

  /** Stops at the first error that `onEnded` throws, and throws it. */
  async #run(
    cells: readonly StudyCell[],
    onEnded: (cell: StudyCell, outcome: JobOutcome<StudyFigures>, warmUpUs: number) => void,
    column?: string,
  ): Promise<void> {
    const { studyOf, signal, workers, workerHeapMiB } = this.#options;
    const warmUps = new Map<number, number>();
    // Cells stand by variant, and go out in this order: a variant is compiled once, and copied once for each worker.
    let last: { readonly variant: number; readonly study: StudyModel } | undefined;
    const variantOf = (index: number): StudyModel => {
      const { variant } = present(cells[index], "a job is a cell");
      if (last?.variant === variant) return last.study;
      const study = studyOf(variant);
      const warmUpUs = this.#warmUpsUs.get(variant) ?? study.model.warmUpUs;
      warmUps.set(variant, warmUpUs);
      last = { variant, study: { ...study, model: { ...study.model, warmUpUs } } };
      return last.study;
    };
    const jobOf = (index: number): StudyJob => {
      const { policyIndex, replication } = present(cells[index], "a job is a cell");
      return { cell: { policyIndex, replication }, ...(column === undefined ? {} : { column }) };
    };
    const stop = new AbortController();
    const errors: unknown[] = [];
    const stopped = signal === undefined ? stop.signal : AbortSignal.any([signal, stop.signal]);
    await runJobs<StudyModel, StudyJob, StudyFigures>(
      {
        common: variantOf,
        jobs: jobOf,
        order: [...cells.keys()],
        task: workers === 0 ? "" : workerFile("run-study-cell.js").href,
        load: () => import("./run-study-cell.js"),
        onOutcome: (index, outcome) => {
          const cell = present(cells[index], "an outcome is a cell's");
          if (errors.length > 0) return;
          try {
            onEnded(cell, outcome, warmUps.get(cell.variant) ?? 0);
          } catch (error) {
            errors.push(error);
            stop.abort();
          }
        },
      },
      { workers, signal: stopped, ...(workerHeapMiB === undefined ? {} : { workerHeapMiB }) },
    );
    if (errors.length > 0) throw errors[0];
  }
}

/** Two batches. */
const MSER_VALUES_MIN = 10;
