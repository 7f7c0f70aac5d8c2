/** Recognises the scenarios that the page runs under each failure unless the user chooses otherwise. */

import { mean } from "../../engine/variates.ts";
import { kindOfFile } from "../../experiments/input/file-kind.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { NO_FILES, withTexts } from "../../kube/read/texts.ts";
import { compile } from "../../scenario/compile/compile.ts";
import { parseScenario, type ScenarioFile } from "../../scenario/scenario.ts";
import type { Folder } from "./messages.ts";

/** If a run expects fewer failures than this, their rates are meant for the yearly availability. */
const FAILURES_PER_RUN_MIN = 0.1;

/** Whether the scenario, or one of the layouts, asks about failures although a plain run would hardly meet one. */
export function isOutageStudy({ path, layouts, files }: Folder): boolean {
  const from = withTexts(NO_FILES, "", files);
  return (layouts ?? [path]).some((file) => {
    const parsed = kindOfFile(file, from) === "Scenario" ? parseScenario(file, from).scenario : undefined;
    if (parsed === undefined) return false;
    const { failures = [], objectives = [] } = parsed.scenario.spec;
    if (failures.length > 0) return failures.every(({ at }) => at === undefined) && areRare(parsed, from);
    // Layouts are compared only under failures.
    return layouts !== undefined || objectives.some(({ under }) => under !== undefined);
  });
}

/** A scope such as `eachNode` stands for many failures, so only the compiled model has their number. */
function areRare(parsed: ScenarioFile, from: FileSource): boolean {
  const model = compile(parsed, from).compiled?.model;
  if (model === undefined) return false;
  const perRun = model.failures.map(({ occurrence }) =>
    occurrence.kind === "random" ? model.horizonUs / mean(occurrence.timeToFailureUs) : 1,
  );
  return perRun.reduce((sum, count) => sum + count, 0) < FAILURES_PER_RUN_MIN;
}
