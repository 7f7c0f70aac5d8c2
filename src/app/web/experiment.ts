/** Opens and runs an experiment with the code of the command line, and keeps the latest results. */

import { type DisplayNames, displayed, displayNamesIn, withDisplayNames } from "../../base/display-names.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { parseDuration } from "../../base/units/time.ts";
import { evaluateInMemory } from "../../experiments/execution/in-memory.ts";
import type { Experiment, ExperimentEvaluation } from "../../experiments/execution/kind.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { type ExperimentDetails, openExperiment } from "../experiments/open.ts";
import { changedFolder } from "./changed-scenario.ts";
import type { Change } from "./changes.ts";
import { choiceErrors } from "./choice-errors.ts";
import { ALL_POLICIES, type EngineOptions, type Folder, type RunChoice } from "./messages.ts";
import { stagedProgress } from "./progress.ts";
import { normalize } from "./shims/path.ts";
import { setUserFiles } from "./shims/user-files.ts";

export interface Evaluated extends Omit<ExperimentEvaluation<ExperimentDetails>, "write"> {
  /** The files that were read or changed, with the changes applied. */
  readonly folder: Folder;
  readonly choice: RunChoice;
  readonly displayNames?: DisplayNames;
}

/** Enough for Undo and Back to be immediate. More would take much memory, because each result has all its runs. */
const RESULTS_KEPT = 4;

/** The least recently used result comes first. */
const results = new Map<string, Evaluated>();

/** Throws {@link BadInput}. */
export async function evaluate(
  folder: Folder,
  changes: readonly Change[],
  choice: RunChoice,
  options: EngineOptions,
): Promise<Evaluated> {
  const key = JSON.stringify([folder.id, folder.path, folder.layouts, changes, choice]);
  const result = results.get(key) ?? (await run(folder, changes, choice, options));
  results.delete(key);
  results.set(key, result);
  for (const old of [...results.keys()].slice(0, -RESULTS_KEPT)) results.delete(old);
  return result;
}

/** Returns the results that a view shows. `folder` has the changes applied. An engine that was stopped has to run them again. */
export async function evaluateShown(
  folder: Folder,
  choice: RunChoice,
  options: EngineOptions,
): Promise<Evaluated> {
  const kept = [...results.values()].find((result) =>
    isDeepEqual([result.folder, result.choice], [folder, choice]),
  );
  // The identifier is that of the files before the changes.
  return kept ?? evaluate({ ...folder, id: JSON.stringify(folder.files) }, [], choice, options);
}

/** Throws {@link BadInput}. */
export function openFolder(
  { path, layouts, files }: Folder,
  choice: RunChoice,
): Promise<Experiment<ExperimentDetails>> {
  setUserFiles(files);
  const { policies, horizon, runs, variant, eachFailure, search } = choice;
  const horizonUs = parseDuration(horizon) || undefined;
  const errors = Object.values(choiceErrors(choice));
  if (errors.length > 0) throw new BadInput(errors);
  const named = policies.filter((policy) => policy !== ALL_POLICIES);
  return openExperiment(layouts ?? [path], {
    defaultPolicies: policies.includes(ALL_POLICIES) ? "all" : "first",
    // Failures are injected on the map, so a job log needs it too.
    playback: true,
    ...(named.length > 0 && { policy: named }),
    ...(horizonUs !== undefined && { horizon: horizonUs }),
    ...(runs !== "" && { replications: Number(runs) }),
    ...(variant !== "" && { variant: Number(variant) }),
    ...(eachFailure === true && { eachFailure }),
    ...(search === "fixes" && { tryFixes: true }),
    ...(search === "margins" && { margins: true }),
  });
}

async function run(
  original: Folder,
  changes: readonly Change[],
  choice: RunChoice,
  { workers, onProgress }: EngineOptions,
): Promise<Evaluated> {
  const folder = changedFolder(original, changes);
  const experiment = await openFolder(folder, choice);
  const first = choice.eachFailure === true ? "Simulating each failure" : "Simulating";
  const progress = stagedProgress(first, experiment.followUpParts ?? [], (text, fraction) =>
    onProgress(
      withDisplayNames(experiment.head.displayNames, () => displayed(text)),
      fraction,
    ),
  );
  const evaluation = await evaluateInMemory(experiment, {
    workers,
    ...progress,
    // A search starts from a result that the user has seen.
    ...(choice.search !== null && { onCertainFail: undefined }),
  });
  const read = new Set(experiment.source.files.map((path) => normalize(path)));
  const before = new Map(original.files.map(({ path, text }) => [path, text]));
  const files = folder.files.filter(({ path, text }) => read.has(path) || text !== before.get(path));
  return { ...evaluation, ...displayNamesIn(experiment.head), folder: { ...folder, files }, choice };
}
