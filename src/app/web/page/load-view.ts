/** Finds the files that an address refers to, and asks the engine for what the page has to show. */

import type { Finding } from "../../../base/check/result.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import {
  ALL_POLICIES,
  type Checked,
  type Folder,
  GENERATED_FILE,
  type RunRequest,
  type RunResult,
} from "../messages.ts";
import { MAIN_EXAMPLE, OPENING_RUNS } from "../opening.ts";
import type { Recipe } from "../study/messages.ts";
import type { Address } from "./address.ts";
import type { Example } from "./examples.ts";
import { type Input, sitesKey } from "./inputs.ts";
import { type Ask, invalidAddress } from "./load-failure.ts";
import { generatedFrom, loadStep } from "./load-study.ts";
import type { CheckView, ExperimentView, Origin, View } from "./session.ts";
import { studyOf } from "./study.ts";

/** Both functions throw `LoadFailure`. */
export interface Loading {
  readonly address: Address;
  readonly ask: Ask;
  readonly run: (request: RunRequest) => Promise<RunResult>;
}

export function loadExample(
  examples: readonly Example[],
  shipped: readonly TextFile[],
  loading: Loading,
): Promise<View> {
  const { address } = loading;
  const example = examples.find(({ name }) => name === (address.scenario || MAIN_EXAMPLE));
  if (example === undefined)
    throw invalidAddress(`scenario: expected one of the examples, got "${address.scenario}"`);
  const isCompared = example.kind === "Comparison" && address.policies.length === 0;
  const folder = { id: "", path: address.file || example.path, files: shipped };
  const policies = isCompared ? [ALL_POLICIES] : address.policies;
  const runs = address.runs || (address.scenario === "" ? OPENING_RUNS : "");
  return loadExperiment({ kind: "example", example }, folder, {
    ...loading,
    address: { ...address, policies, runs },
  });
}

/** The input must have been read. */
export async function loadInput(input: Input, loading: Loading): Promise<View> {
  const { address, ask } = loading;
  const [first] = input.experiments;
  const study = studyOf(input, address);
  if (study !== undefined && study.step !== "result") return loadStep(input, study, study.step, address, ask);
  if (first !== undefined) return loadStored(input, first, loading);
  return study === undefined ? loadCheck(input, loading) : loadGenerated(input, loading);
}

async function loadStored(input: Input, first: string, loading: Loading): Promise<View> {
  const { files: id, file, layouts } = loading.address;
  const { files, experiments, found, warnings = [] } = input;
  const folder = { id, path: layouts[0] ?? (file || first), files, ...(layouts.length > 0 && { layouts }) };
  const view = await loadExperiment({ kind: "experiments", paths: experiments }, folder, loading);
  if (found?.recipe === undefined) return view;
  const { out = "" } = found.recipe;
  const sources = await reducedSources(found.recipe, loading);
  const scenarios = input.scenarios.filter((path) => path.startsWith(out) && !path.includes("/", out.length));
  return withRest(view, { files, scenarios, warnings }, sources);
}

async function loadGenerated(input: Input, loading: Loading): Promise<View> {
  const { files, file, sites, layouts } = loading.address;
  const findings = input.checked === undefined ? [] : findingsOf(input.checked);
  const origin: Origin = input.tables?.asksForStudy ? { kind: "tables" } : { kind: "manifests", findings };
  const generated = await generatedFrom(input, { sources: input.files, sites }, loading.ask);
  const folder = {
    id: `${files}/${sitesKey(sites)}`,
    path: file || GENERATED_FILE,
    files: generated.files,
    ...(layouts.length > 0 && { layouts }),
  };
  const view = await loadExperiment(origin, folder, loading);
  const tables = input.files.filter(({ path }) => input.tables?.tables.includes(path));
  const sources = await reducedSources({ sources: tables, sites }, loading);
  return withRest(view, { ...generated, scenarios: sites.length > 0 ? generated.scenarios : [] }, sources);
}

async function reducedSources({ sources, sites }: Recipe, { ask }: Loading): Promise<readonly TextFile[]> {
  return (await ask({ kind: "reduceSources", files: sources, sites }, "reducedSources")).files;
}

/** Adds the files of a generated study that the run has not read. */
function withRest(
  view: ExperimentView,
  { files, scenarios, warnings }: Pick<Input, "files" | "scenarios"> & Pick<ExperimentView, "warnings">,
  sources: readonly TextFile[],
): ExperimentView {
  const isUnread = ({ path }: TextFile): boolean =>
    !view.result.folder.files.some((file) => file.path === path);
  return {
    ...view,
    alternatives: files.filter((file) => scenarios.includes(file.path) && isUnread(file)),
    sources: sources.filter(isUnread),
    ...(scenarios.length > 0 && { generated: scenarios }),
    warnings: [...new Set([...warnings, ...view.warnings])],
  };
}

async function loadCheck(input: Input, loading: Loading): Promise<View> {
  const { address, ask } = loading;
  const { files } = input;
  input.checked ??= await ask({ kind: "check", files }, "checked");
  const { checked } = input;
  const findings = findingsOf(checked);
  const check: CheckView = { kind: "check", origin: { kind: "manifests", findings }, files, checked };
  if (address.finding === "") return check;
  const finding = findings.find(({ id }) => id === address.finding);
  if (finding?.scenario === undefined)
    throw invalidAddress(`finding: expected a simulated finding of these files, got "${address.finding}"`);
  const fixed = checked.fixed.scenarios[finding.id];
  const origin = {
    kind: "manifests",
    findings,
    trial: { finding, canCompare: fixed !== undefined, check },
  } as const;
  const trial = { id: `${address.files}/check`, path: finding.scenario, files: checked.files };
  return fixed === undefined || !address.fix
    ? loadExperiment(origin, trial, loading)
    : loadExperiment(origin, { ...trial, path: fixed, files: checked.fixed.files }, loading, trial);
}

async function loadExperiment(
  origin: Origin,
  folder: Folder,
  { address, run }: Loading,
  baseline?: Folder,
): Promise<ExperimentView> {
  const { policies, horizon, runs, variant, eachFailure, search, changes, continuesRun } = address;
  const choice = { policies, horizon, runs, variant, eachFailure, search };
  const result = await run({
    kind: "run",
    folder,
    changes,
    choice,
    replication: address.run,
    continuesRun,
    baseline,
  });
  const applied = { ...choice, eachFailure: result.isEachFailure };
  return { kind: "experiment", origin, choice: applied, result, warnings: result.warnings };
}

/** The findings that have a trial to replay. */
function findingsOf({ report: { review } }: Checked): readonly Finding[] {
  return [...review.findings, ...review.accepted, ...(review.addOns ?? [])].filter(({ replay }) => replay);
}
