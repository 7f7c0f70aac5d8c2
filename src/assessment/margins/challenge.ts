/** Builds a challenge: the user's scenario with one worse input, under the same failures and seeds. */
import { present } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { Model, ScenarioModel } from "../../cluster/model/model.js";
import { BadInput, stopOnErrors } from "../../experiments/input/bad-input.js";
import { compileOpened, type OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { ExperimentInputOptions } from "../../experiments/input/options.js";
import { Problems } from "../../kube/read/problems.js";
import { longestUs, settlingUs, withoutRunbooks } from "../../outages/settling.js";
import type { MarginInputRow } from "./inputs.js";

export interface WorseInput {
  readonly input: MarginInputRow;
  readonly value: number;
  /** False for a metric that depends on the length of the run, such as the availability. */
  readonly mayLengthen: boolean;
}

/** Throws `BadInput` if the changed scenario is invalid. */
export function challengedScenario(
  opened: OpenedScenario<ExperimentInputOptions>,
  original: ScenarioModel,
  { input, value, mayLengthen }: WorseInput,
): ScenarioModel {
  const change = (model: Model): Model => {
    const clusters = model.clusters?.map((one) => ({ ...one, model: change(one.model) }));
    return { ...(input.inModel?.(model, value) ?? model), ...(clusters && { clusters }) };
  };
  const { horizonUs, earlyEnd } = mayLengthen
    ? lengthFor(original.model, change(original.model))
    : original.model;
  const { parsed, options } = opened;
  const spec = input.inSpec?.(parsed.scenario.spec, value) ?? parsed.scenario.spec;
  // Arrivals and CronJobs are compiled only up to the horizon.
  const problems = new Problems();
  const edited = {
    parsed: { ...parsed, scenario: { ...parsed.scenario, spec } },
    options: { ...options, horizon: horizonUs },
  };
  const valid = compileOpened({ ...opened, ...edited }, options.nodes ?? [], problems);
  stopOnErrors(problems);
  const { model } = present(valid, "a scenario without errors is valid").compiled;
  if (input.input === "busy" && !model.load?.costs.size)
    throw new BadInput(["no pod with traffic requests CPU"]);
  // The rates serve only the yearly availability, which takes further simulations.
  const failures = original.model.failures.map(({ expected: _, ...failure }) => failure);
  return { ...original, model: change({ ...original.model, ...model, failures, earlyEnd }) };
}

/** Gives the slower recovery time to end. With random failures, a longer run would have further ones. */
function lengthFor(before: Model, after: Model): Pick<Model, "horizonUs" | "earlyEnd"> {
  const { failures, horizonUs, earlyEnd } = before;
  const timesUs = failures.flatMap(({ occurrence }) =>
    occurrence.kind === "at" ? occurrence.timesUs : Infinity,
  );
  if (timesUs.includes(Infinity)) return before;
  const lastUs = timesUs.reduce((max, us) => (us < horizonUs ? Math.max(max, us) : max), 0);
  const addedUs = (view: (model: Model) => Model): Micros =>
    Math.max(0, settlingUs(view(after)) - settlingUs(view(before)));
  const delayUs = lastActionUs(after) - lastActionUs(before);
  const unaidedUs = addedUs(withoutRunbooks);
  return {
    horizonUs: delayUs + Math.max(horizonUs + addedUs((model) => model), lastUs + settlingUs(after)),
    earlyEnd: earlyEnd && {
      fromUs: earlyEnd.fromUs + delayUs + unaidedUs,
      quietUs: earlyEnd.quietUs + unaidedUs,
    },
  };
}

/** The time to settle leaves out the actors that start at fixed times. */
function lastActionUs({ actors }: Model): Micros {
  const endsUs = actors.flatMap(({ trigger, afterUs, steps }) => {
    const stepsUs = steps.reduce(
      (sum, step) => sum + (step.kind === "wait" ? step.forUs : longestUs(step.takesUs)),
      0,
    );
    return trigger.kind === "at" ? (trigger.timesUs.at(-1) ?? 0) + longestUs(afterUs) + stepsUs : [];
  });
  return Math.ceil(Math.max(0, ...endsUs));
}
