/** What `planCapacity` takes, and how it reports its progress. */

import type { ScenarioModel } from "../../cluster/model.js";
import type { PlanRange } from "../../scenario/compile/compile.js";
import type { ScenarioOptions } from "../input/options.js";
import type { ExperimentOptions, FailedScenarioRun } from "../runner/experiment.js";
import type { Evaluation } from "./bisection.js";
import type { Survival } from "./survivals.js";

/** The names are those of the flags of `seatrial plan`. */
export interface PlanOptions extends ScenarioOptions {
  /** The results folder. Default: `results/NAME-plan`. */
  readonly out?: string;
  /** The one pool to size, as `centre/pool`. */
  readonly pool?: string;
  readonly min?: number;
  readonly max?: number;
  readonly survive?: readonly Survival[];
  /** false: with several pools, answer by placement alone. Default: true. */
  readonly simulate?: boolean;
  /** Growth per month, as a fraction. */
  readonly growth?: number;
  /** Workloads for which to count how many more pods fit. */
  readonly fit?: readonly string[];
  readonly sizes?: boolean;
  /** Workloads whose required affinity and spread rules are dropped for a comparison. */
  readonly withoutRules?: readonly string[];
  /** Workloads whose next replica is priced. */
  readonly replica?: readonly string[];
  /** The number of nodes that are drained for maintenance when the loss happens. */
  readonly drained?: number;
  /** Adds replications until an undecided objective's half-width is at most this fraction of its mean. */
  readonly until?: number;
}

/** How the simulations run, and the callbacks that observe the search. */
export interface PlanExecution extends Pick<ExperimentOptions, "workers" | "workerHeapMiB" | "signal"> {
  readonly onWarning?: (line: string) => void;
  /** Called once before the search over a single pool starts. */
  readonly onSearch?: (range: PlanRange, study: ScenarioModel) => void;
  /** Called when a node count of a single pool has been evaluated. */
  readonly onEvaluated?: (evaluation: Evaluation) => void;
  /** Called before each batch of simulations; it may return a callback for that batch's progress. */
  readonly onSimulating?: (label: string) => ExperimentOptions["onProgress"];
  readonly onFailedRuns?: (failed: readonly FailedScenarioRun[]) => void;
  /** Called for each result file that could not be written. */
  readonly onWriteError?: (line: string) => void;
}

/** The search could not go on, because it was aborted or a run failed. */
export class PlanStopped extends Error {
  override readonly name = "PlanStopped";
  /** Holds the results of the node counts that were evaluated. */
  readonly folder: string;

  constructor(folder: string) {
    super(`Stopped; the counts evaluated so far are in ${folder}.`);
    this.folder = folder;
  }
}
