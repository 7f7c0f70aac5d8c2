/** Makes the `planned.yaml` of a design, which has the failures that it was tried under. */

import { join, resolve } from "node:path";
import { commandLine } from "../../base/command-line.ts";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { formatDuration } from "../../base/units/time.ts";
import { settlingUs } from "../../cluster/horizon/settling.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { withUnwritten } from "../../experiments/input/files.ts";
import { compileAndValidate, openScenario } from "../../experiments/input/open-scenario.ts";
import { scenarioText } from "../../experiments/input/scenario-file.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import { PLAN_FILES } from "../plan-folder.ts";
import { withPlannedObjectives } from "../planned-objectives.ts";
import type { RunnableText } from "../risks.ts";
import { failuresOf, lossUs, withScenario } from "../variant.ts";
import type { DesignBasis } from "./basis.ts";
import { type Goal, type Selector, standardClasses } from "./goal.ts";

export interface PlannedDesign extends RunnableText {
  readonly command: string;
  readonly commandInFolder: string;
  /** The failures of the file, in the order of their first runs. */
  readonly failures: readonly ClassifiedFailure[];
}

export async function plannedDesign(
  design: Scenario,
  basis: DesignBasis,
  goal: Goal,
  folder: string,
  file: string = PLAN_FILES.planned,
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
  const eachFailure = usesEachFailure(design, basis, goal);
  const flags = [
    ...(eachFailure ? ["--each-failure"] : []),
    ...(horizon === undefined ? [] : ["--horizon", formatDuration(horizon)]),
    ...(options.traces ? ["--traces", options.traces] : []),
  ];
  return {
    text: scenarioText(
      withScenario(opened, eachFailure ? scenario : withPlannedObjectives(scenario, model)),
      folder,
      model.terms,
    ),
    failures: model.failures.map((one) => classifyFailure(one, model.topology)),
    options: {
      eachFailure,
      ...(horizon !== undefined && { horizon }),
      ...(options.traces && { traces: options.traces }),
    },
    commandInFolder: commandLine(["run", file, ...flags]),
    command: commandLine(["run", join(folder, file), ...flags]),
  };
}

/** Whether the file is confirmed with `--each-failure`. That is quicker, but must try no failure that the design is not meant for. */
export function usesEachFailure(
  { spec }: Scenario,
  { model }: DesignBasis,
  { tested, places }: Goal,
): boolean {
  const isSiteTested = ({ name }: { readonly name: string }): boolean =>
    places.some(({ site }) => site === name);
  return (
    (spec.clusters?.length ?? 0) < 2 &&
    standardClasses(model).every((one) =>
      one === "anySite" ? model.topology.sites.every(isSiteTested) : tested.includes(one),
    )
  );
}

/** Reads the text of the design's file, as `seatrial run` will. */
export async function compileAsWritten(
  design: Scenario,
  basis: DesignBasis,
  goal: Goal,
  folder: string,
): Promise<ScenarioModel> {
  const { text, options } = await plannedDesign(design, basis, goal, folder);
  const file = join(folder, PLAN_FILES.planned);
  const from = withUnwritten(new Map([[resolve(file), text]]), basis.opened.from.renderings);
  return (await compileAndValidate(await openScenario(file, options, "first", from))).compiled;
}

/** As many runs of each failure as `--each-failure` makes. */
const ROUNDS = 3;

export function roundsOf({ opened }: Pick<DesignBasis, "opened">): number {
  return opened.options.replications ?? ROUNDS;
}
