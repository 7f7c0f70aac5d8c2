/**
 * Decides, without simulating anything, whether a scenario needs a challenge and under which of its failures.
 *
 * A placement can decide the harm only of a failure that takes some of the nodes at a fixed time. For example, the loss of a
 * centre at `3m` is challenged. The crash of a scheduler is not, because it takes no node. Nodes that fail at random times
 * are not either, and the answer says so.
 */

import type { ClusterState } from "../../base/metrics/cluster-state.ts";
import { isStep } from "../../base/step-kinds.ts";
import type { Micros } from "../../base/units/time.ts";
import { firstFailureUs, turnsOf } from "../../cluster/horizon/failure-turns.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { failuresWith } from "../../cluster/model/failures.ts";
import type { ActorStep } from "../../cluster/model/manual-actions.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { trialFactsOf } from "../../outages/trial-facts.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { doubtsAbout } from "../doubts/table.ts";
import { coversAny } from "../judgement/coverage.ts";
import { requirementsOf } from "../judgement/requirements.ts";
import { statesOf } from "../states/table.ts";
import { failureFamilies } from "./failure-families.ts";
import { fixedStartUs, stepFamilies } from "./step-families.ts";

/** Whether a placement, a state or a doubt can change the answer. With `--each-failure`, the worst values are an answer even without objectives. */
export function needsAssessment(version: Version, isEachFailure = false, spec?: ScenarioSpec): boolean {
  const { model } = version.compiled;
  const requiresAnything = version.objectives.length > 0 || model.requirements !== undefined;
  if (!requiresAnything && !isEachFailure) return false;
  if (model.failures.length > 0 || canChallenge(version)) return true;
  if (spec === undefined) return false;
  if (statesToTry(spec, version).length > 0) return true;
  // Without a failure, only the steps of a runbook can cause an outage.
  return model.actors.length > 0 && doubtsAbout(spec, version.compiled).length > 0;
}

/** Whether a placement can decide the harm of a failure or a step that has a fixed time. */
export function canChallenge(version: Version): boolean {
  const { model } = version.compiled;
  const atFixedTimes = turnsOf(model).filter((turn) => firstFailureUs(turn, model) !== undefined);
  return failureFamilies(atFixedTimes, model, false).length > 0 || stepFamilies(version).length > 0;
}

/** Returns the other states in which the failures, steps and rollouts with fixed times are repeated. */
export function statesToTry(spec: ScenarioSpec, version: Version): ClusterState[] {
  const { model } = version.compiled;
  const timesUs = [
    ...turnsOf(model).flatMap((turn) => firstFailureUs(turn, model) ?? []),
    ...stepFamilies(version).map(({ atUs }) => atUs),
    ...operationTimesUs(version),
  ];
  return timesUs.length === 0 ? [] : statesOf(spec, version, timesUs);
}

/**
 * Returns the times of the ordinary work that takes pods out of service, which can come at any time of the day. A change of the
 * replicas is left out, because its number was chosen for the traffic of its moment.
 */
function operationTimesUs({ compiled: { model }, objectives }: Version): Micros[] {
  // An objective with `under` is only about failures.
  const isBounded = model.requirements !== undefined || objectives.some(({ under }) => under === undefined);
  const hasRandomTimes = model.failures.some(({ occurrence }) => occurrence.kind === "random");
  if (!isBounded || hasRandomTimes) return [];
  const takesPods = ({ kind }: ActorStep): boolean =>
    isStep(kind, "routine") && isStep(kind, "interrupts") && kind !== "scale";
  return [
    ...model.rollouts.flatMap(({ change, atUs }) => (change.kind === "template" ? atUs : [])),
    ...model.actors.filter(({ steps }) => steps.some(takesPods)).map(fixedStartUs),
  ].filter((atUs) => atUs < model.horizonUs);
}

/**
 * Whether a failure would be challenged, were it not for its random times. On a chosen placement, such a run would not show
 * whether the placement or the times caused a miss.
 */
export function lacksFixedTimes(version: Version): boolean {
  const { model } = version.compiled;
  const atRandomTimes = turnsOf(model).filter((turn) => firstFailureUs(turn, model) === undefined);
  if (atRandomTimes.length === 0) return false;
  return failureFamilies(atRandomTimes.filter(coverageOf(version)), model, false).length > 0;
}

/**
 * Returns a test of whether an objective or a requirement covers the runs of a failure. No placement can change the label
 * under one that nothing covers. A scenario with a single kind of run always counts as covered.
 */
export function coverageOf({ compiled, objectives }: Version): (turn: FailureModel) => boolean {
  const { model } = compiled;
  const requirements = requirementsOf(objectives, trialFactsOf(compiled));
  const hasSeveralTurns = turnsOf(model).length > 1;
  return (turn) => {
    if (!hasSeveralTurns || !turn.separateRuns || turn.isEmptyTurn) return true;
    const classes = [turn, ...failuresWith(turn, model)].map((failure) =>
      classifyFailure(failure, model.topology),
    );
    return coversAny(classes, requirements);
  };
}
