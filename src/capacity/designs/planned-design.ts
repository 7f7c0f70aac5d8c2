/** Makes the `planned.yaml` of a design, which has the failures that it was tried under. */
import { join } from "node:path";
import { commandLine } from "../../base/command-line.js";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.js";
import { formatDuration } from "../../base/units/time.js";
import { compileAndValidate } from "../../experiments/input/open-scenario.js";
import { settlingUs } from "../../outages/settling.js";
import { classifyFailure } from "../../scenario/failure-classes.js";
import type { Scenario } from "../../scenario/schema/scenario.js";
import { scenarioText } from "../scenario-file.js";
import { failuresOf, lossUs, withScenario } from "../variant.js";
import type { Basis } from "./basis.js";
import { type Goal, type Selector, standardClasses } from "./goal.js";
import { roundsOf } from "./trial-runner.js";

export interface PlannedDesign {
  readonly text: string;
  readonly command: string;
  readonly commandInFolder: string;
  /** The failures of the file, in the order of their first runs. */
  readonly failures: readonly ClassifiedFailure[];
}

export async function plannedDesign(
  design: Scenario,
  basis: Basis,
  goal: Goal,
  folder: string,
  file: string,
): Promise<PlannedDesign> {
  const { tested } = goal;
  const { horizon, replications, ...options } = basis.opened.options;
  const at = formatDuration(lossUs(basis.model));
  const isCovered = (one: Selector): boolean =>
    typeof one === "object" && tested.includes("centre" in one ? "anyCentre" : "anySite");
  const failures = tested
    .filter((one) => !isCovered(one))
    .flatMap((one) => failuresOf(one, basis.model))
    .map((one) => ({ ...one, at, separateRuns: true }));
  const opened = { ...basis.opened, options };
  const { model } = (
    await compileAndValidate(withScenario(opened, { ...design, spec: { ...design.spec, failures } }))
  ).compiled;
  const scenario = {
    ...design,
    metadata: { name: `${design.metadata.name.replace(/-planned$/, "")}-planned` },
    spec: {
      ...design.spec,
      horizon: formatDuration(horizon ?? lossUs(model) + settlingUs(model)),
      replications: roundsOf(basis) * model.failures.length,
      failures,
    },
  };
  // `--each-failure` is quicker, but would also try the failures that the design is not meant for.
  const isSiteTested = ({ name }: { readonly name: string }): boolean =>
    goal.places.some(({ site }) => site === name);
  const isComplete =
    model.clusters === undefined &&
    standardClasses(model).every((one) =>
      one === "anySite" ? model.topology.sites.every(isSiteTested) : tested.includes(one),
    );
  const flags = [
    ...(isComplete ? ["--each-failure"] : []),
    ...(horizon === undefined ? [] : ["--horizon", formatDuration(horizon)]),
    ...(options.traces ? ["--traces", options.traces] : []),
  ];
  return {
    text: scenarioText(withScenario(opened, scenario), folder, model.terms),
    failures: model.failures.map((one) => classifyFailure(one, model.topology)),
    commandInFolder: commandLine(["run", file, ...flags]),
    command: commandLine(["run", join(folder, file), ...flags]),
  };
}
