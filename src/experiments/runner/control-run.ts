/** The run without failures. All failures of a round share it, for their outages, bad states and yearly downtime. */
import { impliesFailure, isBadState, isQueueing } from "../../base/metrics/bad-states.ts";
import { type Replication, withoutStepRows } from "../../base/metrics/replication.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import type { Model, PolicyModel } from "../../cluster/model/model.ts";
import type { PairedRuns, RunChange, UserRecord } from "../../cluster/paired-runs.ts";
import { modelForRun, roundOf } from "../../cluster/under-policy.ts";
import { separateFailuresOf } from "../statistics/failure-runs.ts";
import { PerRound } from "./per-round.ts";
import type { EndedSimulation } from "./repair-runs.ts";

type ControlRun = UserRecord & Required<Pick<Replication, "conditions" | "metrics">>;

export interface SharedRuns extends PairedRuns {
  /** Returns the run without failures that ends at this time. */
  controlRun(untilUs: Micros): ControlRun;
}

/** By policy, actors, length and change. */
const CONTROL_RUNS = new PerRound<ControlRun>();

export function sharingControlRuns(
  paired: PairedRuns,
  model: Model,
  policy: PolicyModel,
  replication: number,
): SharedRuns {
  const round = roundOf(model, replication);
  const controlRun = (untilUs: Micros, change: RunChange = {}): ControlRun => {
    const simulate = (): ControlRun => {
      const simulated = paired.simulate({ ...change, failures: [] }, untilUs);
      const { conditions = [], causes, metrics } = simulated.results(round);
      return { conditions, causes, metrics, histories: simulated.recorder.serviceHistories() };
    };
    const actors = modelForRun(model, policy, replication).actors.map(({ name }) => name);
    return paired.isReference
      ? simulate()
      : CONTROL_RUNS.get(
          model,
          round,
          `${policy.name}/${actors}/${untilUs}/${JSON.stringify(change)}`,
          simulate,
        );
  };
  // Each failure needs another length. Rounding it up to a power of two leaves few, whichever worker runs them.
  const withoutFailures = (untilUs: Micros, change: RunChange = {}): UserRecord => {
    let lengthUs = model.earlyEnd?.fromUs ?? 16 * MINUTE;
    while (lengthUs < untilUs) lengthUs *= 2;
    return controlRun(Math.max(untilUs, Math.min(lengthUs, model.horizonUs)), change);
  };
  return { ...paired, controlRun, ...(separateFailuresOf(model).length > 1 && { withoutFailures }) };
}

/**
 * Adds `facts.conditionsWithoutFailures` to the results, if they have a state that a failure may have caused. A rollout
 * can be stuck anyway, so the diagnosis blames a failure only if the control run lacks the state.
 */
export function withControlRun(run: Replication, ended: EndedSimulation): Replication {
  const endUs = run.endUs ?? ended.model.horizonUs;
  const firstUs = [...withoutStepRows(run).failures, ...(run.unfelt ?? [])].reduce(
    (min, { atUs }) => Math.min(min, atUs),
    endUs,
  );
  const mayBeCaused = run.conditions?.some(
    (row) =>
      isBadState(row, endUs) && !impliesFailure(row) && !isQueueing(row) && (row.untilUs ?? endUs) > firstUs,
  );
  if (!ended.options.controlRun || !mayBeCaused) return run;
  const conditionsWithoutFailures =
    conditionsAtRest(run, ended.cluster.rest?.untilUs) ?? ended.paired.controlRun(endUs).conditions;
  return { ...run, facts: { ...run.facts, conditionsWithoutFailures } };
}

/** A cluster at rest would get no further condition. Returns undefined if one was still open, whose end is then unknown. */
function conditionsAtRest({ conditions = [] }: Replication, atRestUntilUs: Micros | undefined) {
  if (atRestUntilUs === undefined) return undefined;
  const earlier = conditions.filter(({ fromUs }) => fromUs < atRestUntilUs);
  return earlier.every(({ untilUs }) => untilUs !== null && untilUs < atRestUntilUs) ? earlier : undefined;
}
