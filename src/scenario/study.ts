/**
 * Reads a Study (a parameter sweep) and derives the scenario of each variant from the base scenario. All
 * validation errors are reported together. Each points to where the author wrote the value, either in the
 * study file or in the scenario file.
 */

import type { Problem } from "../base/problem.ts";
import { quoted } from "../base/shell-word.ts";
import { formatPath } from "../kube/read/field.ts";
import type { FileSource } from "../kube/read/files.ts";
import { Problems } from "../kube/read/problems.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { readYaml } from "../kube/read/yaml-reader.ts";
import { checkScenario } from "./checks.ts";
import { DEFAULT_POLICY } from "./compile/policies.ts";
import { checkObjectiveFields } from "./objectives.ts";
import { pathBeside } from "./paths.ts";
import { parseScenario, type ScenarioFile, withDerivedScenario } from "./scenario.ts";
import { scenarioSchema } from "./schema/scenario.ts";
import { type StudyInput, studySchema } from "./schema/study.ts";
import { parsePath, type Setting, withSettings } from "./settings.ts";
import { addProblem, checkShape, type Place, placeBelow } from "./shape.ts";
import { isSameStep } from "./spellings.ts";
import { isOpenPath } from "./tuning-paths.ts";
import { preparedSettings } from "./tuning-settings.ts";
import { type Axis, childOf, readAxes, type Variant, type VariedDocument, variantsOf } from "./variants.ts";

/** The fixed columns of a study's tables. */
const COLUMNS = [
  "variant",
  "policy",
  "replication",
  "metric",
  "of",
  "value",
  "unit",
  "censored",
  "n",
  "mean",
  "sd",
  "min",
  "max",
  "p50",
  "p95",
  "status",
  "digest",
  "steps",
  "baseline",
  "axis",
  "message",
  "rows",
];

export interface StudyFile {
  readonly file: string;
  readonly written: StudyInput;
  readonly document: YamlDocument;
  readonly base: ScenarioFile;
  readonly axes: readonly Axis[];
  readonly variants: readonly Variant[];
}

/**
 * Reads the study file and its base scenario. Returns undefined if either has errors that make further
 * validation impossible. Errors are added to `problems`.
 */
export function parseStudy(file: string, from: FileSource, problems: Problems): StudyFile | undefined {
  const text = from.readFile(file);
  if (text === undefined) {
    problems.addFileError(file, "expected a study file, but it does not exist or cannot be read");
    return undefined;
  }
  const [document, second] = readYaml(text, file, problems);
  if (document === undefined) {
    if (!problems.hasErrors) problems.addFileError(file, "expected a study, but the file is empty");
    return undefined;
  }
  if (second !== undefined) {
    const message = "expected only one YAML document in a study file";
    problems.add({ file, ...second.positionOf([]), path: "", message, severity: "error" });
  }
  const place: Place = { document, at: [] };
  const written = checkShape(studySchema, document.data, place, problems);
  if (written === undefined) return undefined;
  const { base: baseName, vary = {}, design = "factorial" } = written.spec;
  const path = pathBeside(file, baseName);
  const { scenario: base, document: baseDocument, problems: baseProblems } = parseScenario(path, from);
  if (childOf(baseDocument?.data, "kind") === "EtcdStudy") {
    const message = `expected a Scenario, but ${baseName} is an EtcdStudy, which lists its own variants: move vary, design, seed, replications and objectives into its spec, and run it with "seatrial etcd ${quoted(path)}"`;
    addProblem(place, ["spec", "base"], { message }, problems);
    return undefined;
  }
  if (from.readFile(path) === undefined) {
    const message = "expected a scenario file that can be read";
    addProblem(place, ["spec", "base"], { message, value: baseName }, problems);
  } else for (const problem of baseProblems.list()) problems.add(problem);
  const varied: VariedDocument = {
    schema: scenarioSchema,
    data: withPolicies(base),
    noun: "scenario",
    examplePath: "spec.network.entryFailover",
    fixedFields: ["replications", "policies", "seed"],
    columns: COLUMNS,
    isOpen: isOpenPath,
  };
  const axes = readAxes(vary, varied, place, problems);
  const variants = variantsOf(axes, design, placeBelow(place, "spec", "vary"), problems);
  if (base === undefined) return undefined;
  const shared = objectiveSettings(written, base, place, problems);
  return {
    file,
    written,
    document,
    base,
    axes,
    variants: variants.map((variant) => ({
      ...variant,
      settings: preparedSettings(base, [...shared, ...variant.settings], from),
    })),
  };
}

/** A path may name the default policy even if the scenario does not list it. */
function withPolicies(base: ScenarioFile | undefined): unknown {
  if (base === undefined || base.scenario.spec.policies !== undefined) return base?.document.data;
  const setting = { path: ["spec", "policies"], value: [DEFAULT_POLICY], writtenAt: [] };
  return withSettings(scenarioSchema, base.document.data, [setting], () => {});
}

/**
 * Returns an override that adds the study's objectives to those of the base scenario. This is needed because
 * some metrics are measured only if an objective of the scenario uses them.
 */
function objectiveSettings(
  { spec }: StudyInput,
  base: ScenarioFile,
  place: Place,
  problems: Problems,
): Setting[] {
  const { objectives = [] } = spec;
  const errorsBefore = problems.errorCount;
  checkObjectiveFields(objectives, (at, message, more) =>
    addProblem(place, ["spec", ...at], { message, ...more }, problems),
  );
  if (objectives.length === 0 || problems.errorCount > errorsBefore) return [];
  const path = ["spec", "objectives"];
  return [{ path, value: [...(base.scenario.spec.objectives ?? []), ...objectives], writtenAt: path }];
}

/** Returns the base scenario with the variant's fields set, or undefined if that is invalid. */
export function variantScenario(
  study: StudyFile,
  { settings }: Variant,
  problems: Problems,
): ScenarioFile | undefined {
  const { base, document } = study;
  const localProblems = new Problems();
  const data = withSettings(scenarioSchema, base.document.data, settings, (setting) => {
    const message = `expected a path that exists in ${base.file}`;
    addProblem({ document, at: [] }, setting.writtenAt, { message }, problems);
  });
  // Error positions refer to the base scenario's file at first. `relocateToStudy` then moves an error to the
  // study file if the study set the field.
  const varied: YamlDocument = {
    ...base.document,
    data,
    positionOf: (path) => base.document.positionOf(path),
  };
  const scenario = checkShape(scenarioSchema, data, { document: varied, at: [] }, localProblems);
  const parsed =
    scenario === undefined ? undefined : { ...withDerivedScenario(base, scenario), document: varied };
  if (parsed !== undefined) checkScenario(parsed, localProblems);
  for (const problem of localProblems.list()) problems.add(relocateToStudy(study, settings, problem));
  return localProblems.hasErrors || problems.hasErrors ? undefined : parsed;
}

/**
 * If a problem concerns a field that the study overrides, returns the problem with its position moved to that
 * override in the study file. Other problems are returned unchanged.
 */
export function relocateToStudy(
  { document, base }: StudyFile,
  settings: readonly Setting[],
  problem: Problem,
): Problem {
  if (problem.file !== base.file && !base.document.baseFiles?.includes(problem.file)) return problem;
  const steps = parsePath(problem.path) ?? [];
  const setting = settings.findLast(({ path }) =>
    path.every((step, index) => isSameStep(step, steps[index])),
  );
  if (setting === undefined) return problem;
  if (setting.document !== undefined) {
    const inFile = steps.slice(setting.path.length);
    return {
      ...problem,
      file: setting.document.file,
      ...setting.document.positionOf(inFile),
      path: formatPath(inFile),
    };
  }
  const { line, column } = document.positionOf(setting.writtenAt);
  const path = formatPath([...setting.path, ...steps.slice(setting.path.length)]);
  return { ...problem, file: document.file, line, column, path };
}
