/**
 * Simulates a run again without its failure, or with another time to repair, and returns the success rates.
 *
 * Two shortcuts leave the results unchanged. All failures of a round share the run without a failure, and a repair that
 * the run itself has not reached is simulated by continuing that run. The option `reference` turns both off.
 */
import { present } from "../../base/assert.ts";
import type { SeriesTable } from "../../base/metrics/replication.ts";
import { SeriesRecorder } from "../../base/metrics/series.ts";
import type { Micros } from "../../base/units/time.ts";
import { canContinue, continueRun } from "../../cluster/continue-run.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model, PolicyModel, RunOptions } from "../../cluster/model/model.ts";
import type { UserRecord } from "../../cluster/paired-runs.ts";
import type { Simulated } from "../../cluster/simulate.ts";
import { runModel } from "../../cluster/simulate.ts";
import type { WarmUp } from "../../cluster/warm-up.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import type { SharedRuns } from "./control-run.ts";

/** A cluster that has reached its horizon, and what it was built from. */
export interface EndedSimulation {
  readonly cluster: Simulated;
  readonly model: Model;
  readonly policy: PolicyModel;
  readonly registry: ReadonlyMap<string, PluginFactory>;
  readonly options: RunOptions;
  readonly warmUp?: WarmUp | undefined;
  readonly paired: SharedRuns;
}

/** Without the cluster, every repair is simulated from the start. */
export type RepeatedSimulation = Omit<EndedSimulation, "cluster"> & Partial<Pick<EndedSimulation, "cluster">>;

interface Subject {
  readonly failure: FailureModel;
  /** The time of the failure. */
  readonly atUs: Micros;
  readonly round: number;
  /** The length of a row of the success rates. */
  readonly intervalUs: Micros;
}

/** The times that the methods take are measured from the failure. The columns are named `service/namespace/name`. */
export class RepairRuns {
  readonly #ended: RepeatedSimulation;
  readonly #subject: Subject;
  #mayContinue: boolean;

  constructor(ended: RepeatedSimulation, subject: Subject) {
    const model = ended.cluster?.core.model;
    this.#ended = ended;
    this.#subject = subject;
    this.#mayContinue =
      model !== undefined && !ended.paired.isReference && occursOnce(model) && canContinue(model);
  }

  get mayContinue(): boolean {
    return this.#mayContinue;
  }

  withoutFailure(lengthUs: Micros): SeriesTable {
    const endUs = this.#subject.atUs + lengthUs;
    return this.#seriesOf(this.#ended.paired.controlRun(endUs).histories, endUs);
  }

  withRepair(repairUs: Micros, lengthUs: Micros): SeriesTable {
    const { cluster } = this.#ended;
    const { failure, atUs } = this.#subject;
    const ownUs = failure.repairUs?.kind === "constant" ? failure.repairUs.value : 0;
    const isAhead = (nowUs: Micros) => repairUs === ownUs || (repairUs < ownUs && atUs + repairUs > nowUs);
    if (cluster === undefined || !this.#mayContinue || !isAhead(cluster.sim.now))
      return this.#simulate([{ ...failure, repairUs: { kind: "constant", value: repairUs } }], lengthUs);
    this.#mayContinue = false;
    if (repairUs < ownUs) cluster.failures.repairAt(0, atUs + repairUs);
    continueRun(cluster, atUs + lengthUs);
    return this.#successRates(cluster);
  }

  #simulate(failures: readonly FailureModel[], lengthUs: Micros): SeriesTable {
    const { model, policy, registry, warmUp } = this.#ended;
    const { atUs, round } = this.#subject;
    const { recoveryThreshold, recoveryHoldUs } = model.metrics;
    const horizonUs = atUs + lengthUs;
    // Nothing but the success rates is read, so the other measurements are left out.
    const metrics = { recoveryThreshold, recoveryHoldUs, seriesIntervalUs: horizonUs };
    const changed = { ...model, failures, metrics, horizonUs, earlyEnd: undefined };
    return this.#successRates(
      runModel(changed, policy, round, { audit: false, responseTimes: false }, registry, undefined, warmUp),
    );
  }

  #successRates({ recorder, sim }: Simulated): SeriesTable {
    return this.#seriesOf(recorder.serviceHistories(), sim.now);
  }

  #seriesOf(histories: UserRecord["histories"], endUs: Micros): SeriesTable {
    const series = new SeriesRecorder(this.#subject.intervalUs, [...histories.keys()]);
    for (const [column, { atUs, successRates }] of [...histories.values()].entries())
      for (const [index, successRate] of successRates.entries())
        series.set(column, present(atUs[index], "each success rate has a time"), successRate);
    return series.table(endUs);
  }
}

/** Whether the run has one failure with one occurrence, like the runs that it would stand in for. */
function occursOnce({ failures: [first, second] }: Model): boolean {
  return second === undefined && first?.occurrence.kind === "at" && first.occurrence.timesUs.length === 1;
}
