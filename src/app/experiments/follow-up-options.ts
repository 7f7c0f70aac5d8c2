/** Refuses a follow-up that does not fit the scenario or the other options. */
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import type { Objective } from "../../scenario/objectives.ts";

export function checkFollowUp(
  flag: string,
  file: string,
  { model, policies }: ScenarioModel,
  { replication }: ExperimentInputOptions,
  { isAssessed, objectives }: { readonly isAssessed?: boolean; readonly objectives?: readonly Objective[] },
): void {
  const errors = [
    model.failures.length === 0 &&
      !isAssessed &&
      `expected a scenario with failures, but ${file} has none; add spec.failures, or --each-failure`,
    objectives?.length === 0 &&
      `expected a scenario with objectives, but ${file} has none; add spec.objectives`,
    policies.length > 1 && `expected one policy, got ${policies.length}`,
    replication !== undefined && "expected all replications, got only one",
  ].filter((error) => error !== false);
  if (errors.length > 0) throw new BadInput(errors.map((error) => `${flag}: ${error}`));
}

export function checkSurvive(
  file: string,
  { policies }: ScenarioModel,
  { replication, eachFailure, challenge }: ExperimentInputOptions,
): void {
  const errors = [
    policies.length < 2 && "expected at least two policies; for one, use seatrial plan --survive",
    file === "-" && "expected a file, got the standard input",
    replication !== undefined && "expected all replications, got only one",
    eachFailure === true && "cannot be used with --each-failure",
    challenge === false && "cannot be used with --no-challenge",
  ].filter((error) => error !== false);
  if (errors.length > 0) throw new BadInput(errors.map((error) => `--survive: ${error}`));
}
