/** Runs an experiment, and converts its results to the data that the page shows. */

import { displayNamesIn } from "../../base/display-names.ts";
import { labelsOf } from "../../experiments/execution/study-plan.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { kindOfFile } from "../../experiments/input/file-kind.ts";
import { openStudyFile } from "../../experiments/input/open-study.ts";
import { NO_FILES, withTexts } from "../../kube/read/texts.ts";
import { etcdReport } from "../../report/data/etcd.ts";
import { layoutsReport } from "../../report/data/layouts.ts";
import type { ReportData } from "../../report/data/report.ts";
import { studyReport } from "../../report/data/study.ts";
import { parseScenario } from "../../scenario/scenario.ts";
import { type ScenarioDetails, scenarioReport } from "../experiments/scenario.ts";
import { type Changeable, changeableOf } from "./changeable.ts";
import { changedFolder } from "./changed-scenario.ts";
import { changesFailures, changeText } from "./changes.ts";
import { commandOf, fileArgument } from "./command.ts";
import { type Evaluated, evaluate } from "./experiment.ts";
import { foundFixesOf } from "./fixes/found.ts";
import type { EngineOptions, RunRequest, RunResult } from "./messages.ts";
import { isOutageStudy } from "./outage-study.ts";
import { replayOf } from "./replay.ts";
import { savedPrices } from "./saved-prices.ts";
import { setUserFiles } from "./shims/user-files.ts";

export async function runFolder(request: RunRequest, options: EngineOptions): Promise<RunResult> {
  const { changes } = request;
  const isEachFailure = usesEachFailure(request);
  const choice = { ...request.choice, eachFailure: isEachFailure };
  const evaluated = await evaluate(request.folder, changes, choice, options);
  const { details, folder, warnings } = evaluated;
  const isShipped = folder.id === "" && changes.length === 0;
  const files = (folder.layouts ?? [folder.path]).map((path) => fileArgument(path, isShipped));
  const data = reportOf(evaluated);
  const report = { ...data, ...displayNamesIn(data, evaluated) };
  const scenario = details.kind === "Scenario" ? details : undefined;
  const isReplayed = scenario !== undefined && report.kind === "run";
  const before = isReplayed ? (await evaluateBefore({ ...request, choice }, options))?.details : undefined;
  return {
    kind: "ran",
    report,
    folder,
    savedPrices: savedPrices(folder.files),
    isEachFailure,
    command: commandOf(details.kind, files, choice),
    warnings,
    assumptions: scenario?.answer.assumptions ?? [],
    policies: scenario?.result.header.policies ?? [],
    digests: (scenario?.result.replications ?? []).flatMap(({ policy, replication: index, digest }) =>
      index === 0 ? [{ policy, digest }] : [],
    ),
    variants: await variantsOf(evaluated, request),
    changeable: changeableIn(evaluated),
    searches: scenario ? searchesOf(scenario) : [],
    fixes: scenario && foundFixesOf(scenario),
    replay: isReplayed
      ? replayOf(scenario, report, request, before?.kind === "Scenario" ? before : undefined)
      : undefined,
  };
}

/** Throws {@link BadInput} if the standard failures would replace one that the user has added or restored. */
function usesEachFailure({ folder, changes, choice }: RunRequest): boolean {
  const replaced = changes.filter(changesFailures);
  if (choice.eachFailure === true && replaced.length > 0)
    throw new BadInput(
      replaced.map(
        (change) =>
          `Running each failure would discard your change, so undo it first: ${changeText(change)}.`,
      ),
    );
  return choice.eachFailure ?? (replaced.length === 0 && isOutageStudy(changedFolder(folder, changes)));
}

function searchesOf({ hasTryFixes, answer, model }: ScenarioDetails): RunResult["searches"] {
  if (!hasTryFixes) return [];
  const hasMargins = answer.objectives.length > 0 && model.failures.length > 0;
  return [
    ...(answer.verdict.status === "pass" ? [] : (["fixes"] as const)),
    ...(hasMargins ? (["margins"] as const) : []),
  ];
}

function reportOf({ details, verdicts }: Evaluated): ReportData {
  switch (details.kind) {
    case "Scenario":
      // The page has a button in place of the flag.
      return scenarioReport({ ...details, hasTryFixes: false });
    case "Study":
      return studyReport(details);
    case "EtcdStudy":
      return etcdReport(details, verdicts);
    case "Layouts":
      return layoutsReport(details, verdicts);
  }
}

/** Returns the results without the last change. An invalid edit that a later one corrected has no results, and is skipped. */
async function evaluateBefore(
  { folder, changes, choice, baseline }: RunRequest,
  { workers, onProgress }: EngineOptions,
): Promise<Evaluated | undefined> {
  // New values and fixes make another study, whose verdict matters more than its difference.
  if (choice.search !== null || changes.at(-1)?.kind === "patch") return undefined;
  const options = {
    workers,
    onProgress: (text: string, fraction: number) => onProgress(`Without the change. ${text}`, fraction),
  };
  for (let count = changes.length - 1; count >= 0; count--) {
    try {
      return await evaluate(folder, changes.slice(0, count), choice, options);
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
    }
  }
  return baseline && evaluate(baseline, [], choice, options);
}

/** A variant of a study is a scenario too, but it has no file of its own that a change could be written to. */
function changeableIn({ details, folder: { path, files } }: Evaluated): Changeable | undefined {
  const from = withTexts(NO_FILES, "", files);
  if (details.kind !== "Scenario" || kindOfFile(path, from) !== "Scenario") return undefined;
  const { scenario } = parseScenario(path, from);
  return scenario && changeableOf(scenario, details.model);
}

/** Names the variants of a study, also if only one of them has run. */
async function variantsOf(
  { details }: Evaluated,
  { folder, changes, choice }: RunRequest,
): Promise<string[]> {
  if (details.kind !== "Study" && (details.kind !== "Scenario" || choice.variant === "")) return [];
  setUserFiles(changedFolder(folder, changes).files);
  const plan = details.kind === "Study" ? details.head : (await openStudyFile(folder.path, {})).plan;
  return labelsOf(plan).map((labels) => labels.join(", "));
}
