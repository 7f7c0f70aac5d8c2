/**
 * Simulates a run again without its failures, with the same random numbers. A bad state that follows a failure need not
 * be its consequence: a rollout can be stuck anyway. The diagnosis blames a failure only if this run lacks the state.
 */
import { impliesFailure, isBadState, isQueueing } from "../../base/metrics/bad-states.js";
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { Replication } from "../../base/metrics/replication.js";
import type { Micros } from "../../base/units/time.js";
import { runModel } from "../../cluster/simulate.js";
import { roundOf } from "../../cluster/under-policy.js";
import { PerRound } from "./per-round.js";
import type { EndedSimulation } from "./repair-runs.js";

/** By policy and length. */
const CONTROL_RUNS = new PerRound<readonly ConditionRow[]>();

/** Adds `facts.conditionsWithoutFailures` to the results, if they have a state that a failure may have caused. */
export function withControlRun(run: Replication, ended: EndedSimulation): Replication {
  const endUs = run.endUs ?? ended.model.horizonUs;
  const firstUs = [...run.failures, ...(run.unfelt ?? [])].reduce(
    (min, { atUs }) => Math.min(min, atUs),
    endUs,
  );
  const mayBeCaused = run.conditions?.some(
    (row) =>
      isBadState(row, endUs) && !impliesFailure(row) && !isQueueing(row) && (row.untilUs ?? endUs) > firstUs,
  );
  if (!ended.options.controlRun || !mayBeCaused) return run;
  const { model, policy, options } = ended;
  const round = roundOf(model, run.replication);
  // With `finishJobs`, the horizon ends the arrivals, and must stay as it is.
  const horizonUs = model.earlyEnd ? endUs : model.horizonUs;
  const key = `${policy.name}/${horizonUs}`;
  const simulate = () => simulateWithoutFailures(ended, round, horizonUs);
  const conditionsWithoutFailures = options.reference
    ? simulate()
    : CONTROL_RUNS.get(model, round, key, simulate);
  return { ...run, facts: { ...run.facts, conditionsWithoutFailures } };
}

function simulateWithoutFailures(
  { model, policy, registry, warmUp }: EndedSimulation,
  round: number,
  horizonUs: Micros,
): readonly ConditionRow[] {
  const metrics = { ...model.metrics, seriesIntervalUs: horizonUs };
  const changed = { ...model, failures: [], metrics, horizonUs, earlyEnd: undefined };
  return (
    runModel(changed, policy, round, { audit: false }, registry, undefined, warmUp).results(round)
      .conditions ?? []
  );
}
