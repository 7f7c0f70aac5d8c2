/**
 * Builds the user's scenario with one worse input, under the same failures and seeds.
 *
 * A slower recovery may not end within the scenario's horizon, and would then look like a miss. The run is therefore lengthened
 * by as much as the input delays the recovery. For example, if the last manual action ends 8 minutes later, a horizon of 60
 * minutes becomes 68.
 */

import { present } from "../../base/assert.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import { longestUs, settlingUs, withoutRunbooks } from "../../cluster/horizon/settling.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import { BadInput, stopOnErrors } from "../../experiments/input/bad-input.ts";
import { compileOpened, type OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { MarginInputRow } from "./inputs/row.ts";

export interface WorseInput {
  readonly input: MarginInputRow;
  readonly value: number;
  /** Whether the run may be longer. It is false for a metric that depends on the run's length, such as the availability. */
  readonly mayLengthen: boolean;
}

/** Throws `BadInput` if the changed scenario is invalid. */
export function scenarioWithWorseInput(
  opened: OpenedScenario<ExperimentInputOptions>,
  original: ScenarioModel,
  worse: WorseInput,
): ScenarioModel {
  const { input, value, mayLengthen } = worse;
  const { horizonUs, earlyEnd } = mayLengthen
    ? lengthFor(original.model, modelWithWorseInput(original.model, worse))
    : original.model;
  const { spec } = opened.parsed.scenario;
  // Even an unchanged spec is compiled again, because arrivals and CronJobs are compiled only up to the horizon.
  const { model, evidence } = compileSpec(opened, input.inSpec?.(spec, value) ?? spec, horizonUs);
  if (input.input === "busy" && !model.load?.costs.size)
    throw new BadInput(["no pod with traffic requests CPU"]);
  // The rates serve only the yearly availability, which takes further simulations.
  const failures = original.model.failures.map(({ expected: _, ...failure }) => failure);
  return {
    ...original,
    evidence,
    model: modelWithWorseInput({ ...original.model, ...model, failures, earlyEnd }, worse),
  };
}

function modelWithWorseInput(model: Model, worse: WorseInput): Model {
  const clusters = model.clusters?.map((cluster) => ({
    ...cluster,
    model: modelWithWorseInput(cluster.model, worse),
  }));
  return { ...(worse.input.inModel?.(model, worse.value) ?? model), ...(clusters && { clusters }) };
}

function compileSpec(
  opened: OpenedScenario<ExperimentInputOptions>,
  spec: ScenarioSpec,
  horizonUs: Micros,
): ScenarioModel {
  const { parsed, options } = opened;
  const edited = {
    ...opened,
    parsed: { ...parsed, scenario: { ...parsed.scenario, spec } },
    options: { ...options, horizon: horizonUs },
  };
  const problems = new Problems();
  const valid = compileOpened(edited, options.nodes ?? [], problems);
  stopOnErrors(problems);
  return present(valid, "a scenario without errors is valid").compiled;
}

/** With failures at random times the length stays, because a longer run would have further ones. */
function lengthFor(before: Model, after: Model): Pick<Model, "horizonUs" | "earlyEnd"> {
  const { failures, horizonUs, earlyEnd } = before;
  const failureTimesUs = failures.flatMap(({ occurrence }) =>
    occurrence.kind === "at" ? occurrence.timesUs : Infinity,
  );
  const hasRandomTimes = failureTimesUs.includes(Infinity);
  if (hasRandomTimes) return before;
  const lastFailureUs = failureTimesUs
    .filter((timeUs) => timeUs < horizonUs)
    .reduce((latestUs, timeUs) => Math.max(latestUs, timeUs), 0);

  const actionDelayUs = lastActionUs(after) - lastActionUs(before);
  const addedSettlingUs = Math.max(0, settlingUs(after) - settlingUs(before));
  const addedWithoutRunbooksUs = Math.max(
    0,
    settlingUs(withoutRunbooks(after)) - settlingUs(withoutRunbooks(before)),
  );
  const lengthened = (endUs: Micros): Micros =>
    actionDelayUs + Math.max(endUs + addedSettlingUs, lastFailureUs + settlingUs(after));
  return {
    horizonUs: lengthened(horizonUs),
    earlyEnd: earlyEnd && {
      fromUs: earlyEnd.fromUs + actionDelayUs + addedWithoutRunbooksUs,
      quietUs: earlyEnd.quietUs + addedWithoutRunbooksUs,
      ...(earlyEnd.writtenUs !== undefined && { writtenUs: lengthened(earlyEnd.writtenUs) }),
    },
  };
}

/** Returns when the actors that start at fixed times have ended. The time to settle leaves them out. */
function lastActionUs({ actors }: Model): Micros {
  const endsUs = actors.flatMap(({ trigger, afterUs, steps }) => {
    if (trigger.kind !== "at") return [];
    const stepsUs = sumOf(steps, (step) => (step.kind === "wait" ? step.forUs : longestUs(step.takesUs)));
    return (trigger.timesUs.at(-1) ?? 0) + longestUs(afterUs) + stepsUs;
  });
  return Math.ceil(Math.max(0, ...endsUs));
}
