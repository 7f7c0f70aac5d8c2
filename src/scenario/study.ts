/**
 * From the file of a study to the scenarios that it plays: the base, with every variant's fields set. All mistakes at once,
 * each where the author wrote it, in the study or in the scenario.
 */

import { formatPath } from "../kube/read/field.js";
import type { FileSource } from "../kube/read/files.js";
import { closestOf, type Problem, Problems, showValue } from "../kube/read/problems.js";
import type { YamlDocument, YamlPath } from "../kube/read/yaml-document.js";
import { readYaml } from "../kube/read/yaml-reader.js";
import { checkScenario } from "./checks.js";
import { pathBeside } from "./paths.js";
import { parseScenario, type ScenarioFile } from "./scenario.js";
import { scenarioSchema } from "./schema/scenario.js";
import { type AxisWritten, type StudyWritten, studySchema } from "./schema/study.js";
import { parsePath, type Setting, withSettings } from "./settings.js";
import { addProblem, checkShape, findPlace, type Place } from "./shape.js";
import { isSameStep, pathAsWritten } from "./spellings.js";

/** More would be a mistake of the file rather than a study. */
const VARIANTS_MAX = 10_000;

/** Columns that stand beside the axes' in the tables. */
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

export type StudyDesign = "factorial" | "oneAtATime";

export interface StudyAxis {
  /** Column of the tables: the last step of the path, or as much of it as tells it from the others. */
  readonly name: string;
  readonly values: readonly { readonly text: string; readonly settings: readonly Setting[] }[];
}

/** One combination of values. */
export interface StudyVariant {
  /** By axis, the place of its value. */
  readonly values: readonly number[];
  readonly settings: readonly Setting[];
}

export interface StudyFile {
  readonly file: string;
  readonly written: StudyWritten;
  readonly document: YamlDocument;
  readonly base: ScenarioFile;
  readonly axes: readonly StudyAxis[];
  /** The first has the first value of every axis. */
  readonly variants: readonly StudyVariant[];
}

/** Reads the study and its base; undefined where no more can be looked at. Every mistake so far is in `problems`. */
export function parseStudy(file: string, from: FileSource, problems: Problems): StudyFile | undefined {
  const text = from.readFile(file);
  if (text === undefined) {
    problems.addFileError(file, "expected a study, but there is no file that can be read");
    return undefined;
  }
  const [document, second] = readYaml(text, file, problems);
  if (document === undefined) {
    if (!problems.hasErrors) problems.addFileError(file, "expected a study, but the file is empty");
    return undefined;
  }
  if (second !== undefined) {
    const message = "expected one document: a study stands alone in its file";
    problems.add({ file, ...second.positionOf([]), path: "", message, severity: "error" });
  }
  const place: Place = { document, at: [] };
  const written = checkShape(studySchema, document.data, place, problems);
  if (written === undefined) return undefined;
  const path = pathBeside(file, written.spec.base);
  const { scenario: base, problems: wrong } = parseScenario(path, from);
  if (from.readFile(path) === undefined) {
    const message = "expected a scenario's file that can be read";
    addProblem(place, ["spec", "base"], { message, value: written.spec.base }, problems);
  } else for (const problem of wrong.list()) problems.add(problem);
  const axes = axesOf(written, base?.document.data, place, problems);
  if (base === undefined) return undefined;
  const variants = variantsOf(axes, written.spec.design ?? "factorial");
  return { file, written, document, base, axes, variants };
}

/** The base with a variant's fields set; undefined with what is wrong in `problems`. */
export function variantScenario(
  study: StudyFile,
  { settings }: StudyVariant,
  problems: Problems,
): ScenarioFile | undefined {
  const { base, document } = study;
  const own = new Problems();
  const data = withSettings(scenarioSchema, base.document.data, settings, (setting) => {
    const message = `expected the path of something that ${base.file} has`;
    addProblem({ document, at: [] }, setting.writtenAt, { message }, problems);
  });
  // A place of the scenario that the study has written is found by `atStudy`.
  const varied: YamlDocument = {
    ...base.document,
    data,
    positionOf: (path) => base.document.positionOf(path),
  };
  const scenario = checkShape(scenarioSchema, data, { document: varied, at: [] }, own);
  const parsed = scenario === undefined ? undefined : { file: base.file, document: varied, scenario };
  if (parsed !== undefined) checkScenario(parsed, own);
  for (const problem of own.list()) problems.add(atStudy(study, settings, problem));
  return own.hasErrors || problems.hasErrors ? undefined : parsed;
}

/** A problem of the variant, at the place in the study's file where one of its settings stands. */
export function atStudy(
  { document, base }: StudyFile,
  settings: readonly Setting[],
  problem: Problem,
): Problem {
  if (problem.file !== base.file) return problem;
  const steps = parsePath(problem.path) ?? [];
  const setting = settings.findLast(({ path }) =>
    path.every((step, index) => isSameStep(step, steps[index])),
  );
  if (setting === undefined) return problem;
  const { line, column } = document.positionOf(setting.writtenAt);
  const path = formatPath([...setting.path, ...steps.slice(setting.path.length)]);
  return { ...problem, file: document.file, line, column, path };
}

/** By variant and axis the place of a value: all first values, then the others as the design combines them. */
export function variantPlaces(sizes: readonly number[], design: StudyDesign): number[][] {
  const first = sizes.map(() => 0);
  const others = (axis: number): number[] => [...Array(sizes[axis]).keys()].slice(1);
  if (design === "oneAtATime") {
    return [first, ...sizes.flatMap((_, axis) => others(axis).map((value) => first.with(axis, value)))];
  }
  return sizes.reduce(
    (places, _, axis) =>
      places.flatMap((place) => [place, ...others(axis).map((value) => place.with(axis, value))]),
    [first],
  );
}

function variantsOf(axes: readonly StudyAxis[], design: StudyDesign): StudyVariant[] {
  const sizes = axes.map(({ values }) => values.length);
  return variantPlaces(sizes, design).map((values) => ({
    values,
    settings: values.flatMap((value, axis) => axes[axis]?.values[value]?.settings ?? []),
  }));
}

function axesOf(written: StudyWritten, data: unknown, place: Place, problems: Problems): StudyAxis[] {
  const vary = Object.entries(written.spec.vary ?? {});
  const names = columnNames(vary.map(([key]) => key));
  const axes = vary.map(([key, axis], index) => ({
    name: names[index] ?? key,
    values: valuesOf(key, axis, data, place, problems),
  }));
  for (const [index, { values }] of axes.entries()) {
    const key = vary[index]?.[0] ?? "";
    const texts = values.map(({ text }) => text);
    const twice = texts.findIndex((text, at) => texts.indexOf(text) < at);
    if (twice < 0) continue;
    const message = "expected each value to be another one";
    addProblem(place, ["spec", "vary", key, twice], { message, value: texts[twice] }, problems);
  }
  const sizes = axes.map(({ values }) => values.length);
  const count =
    written.spec.design === "oneAtATime"
      ? sizes.reduce((sum, size) => sum + size - 1, 1)
      : sizes.reduce((product, size) => product * size, 1);
  if (count > VARIANTS_MAX) {
    const message = `expected at most ${VARIANTS_MAX} variants, got ${count}`;
    addProblem(place, ["spec", "vary"], { message }, problems);
  }
  return axes;
}

function valuesOf(
  key: string,
  axis: AxisWritten,
  data: unknown,
  place: Place,
  problems: Problems,
): StudyAxis["values"] {
  const at = ["spec", "vary", key];
  if (Array.isArray(axis)) {
    const path = fieldPath(key, at, data, place, problems);
    return axis.map((value: unknown, index) => ({
      text: textOf(value),
      settings: path === undefined ? [] : [{ path, value, writtenAt: [...at, index] }],
    }));
  }
  return Object.entries(axis).map(([text, fields]) => ({
    text,
    settings: Object.entries(fields).flatMap(([field, value]) => {
      const writtenAt = [...at, text, field];
      const path = fieldPath(field, writtenAt, data, place, problems);
      return path === undefined ? [] : [{ path, value, writtenAt }];
    }),
  }));
}

/** What the study says itself. */
const OWN_FIELDS = ["replications", "policies", "seed"];

/** The steps of a field's path in the base; undefined with a problem where the format has no such field. */
function fieldPath(
  text: string,
  at: YamlPath,
  data: unknown,
  place: Place,
  problems: Problems,
): YamlPath | undefined {
  const wrong = (message: string, suggestion?: string): undefined =>
    addProblem(place, at, { message, value: text, suggestion }, problems) as undefined;
  const path = pathIn(text, data);
  if (typeof path === "string") return wrong(path);
  if (path[0] !== "spec" || path.length < 2) {
    const { isThere } = findPlace(scenarioSchema, ["spec", ...path]);
    return wrong("expected the path of a field below spec", isThere ? `spec.${text}` : undefined);
  }
  if (path.length === 2 && OWN_FIELDS.includes(String(path[1]))) {
    return wrong(`expected a field of the simulated world: the study has its own ${path[1]}`);
  }
  const { isThere, depth, known } = findPlace(scenarioSchema, path);
  if (isThere) return path;
  const nearest = closestOf(String(path[depth]), known);
  const meant = nearest === undefined ? undefined : formatPath(path.with(depth, nearest));
  return wrong("expected the path of a field of the scenario", meant);
}

/**
 * Steps of a path such as `spec.topology.sites[0].centres[north].nodePools[web].count`, list items by place or name; what
 * was expected where it is none.
 */
function pathIn(text: string, data: unknown): YamlPath | string {
  const step = /(?:^|\.)([A-Za-z_][\w-]*)|\[([0-9]+)\]|\["([^"]*)"\]|\[([\w./-]+)\]/y;
  const path: (string | number)[] = [];
  let here = data;
  while (step.lastIndex < text.length) {
    const found = step.exec(text);
    if (found === null) return 'expected the path of a field, such as "spec.network.entryFailover"';
    let next: string | number = found[1] ?? found[3] ?? found[4] ?? Number(found[2]);
    if (Array.isArray(here) && typeof next === "string") {
      const names = here.map((item: unknown) => childOf(item, "name"));
      const index = names.indexOf(next);
      if (index < 0) return `expected ${formatPath(path)} to have "${next}", it has ${names.join(", ")}`;
      next = index;
    }
    path.push(next);
    here = childOf(here, pathAsWritten(here, [next])[0] ?? next);
  }
  return path;
}

function childOf(data: unknown, step: string | number): unknown {
  return typeof data === "object" && data !== null
    ? (data as Readonly<Record<string | number, unknown>>)[step]
    : undefined;
}

/** The last step of each path; more of it where that is taken. */
function columnNames(keys: readonly string[]): string[] {
  const steps = keys.map((key) => key.split("."));
  return steps.map((own, index) => {
    for (let length = 1; length <= own.length; length++) {
      const name = own.slice(-length).join(".");
      const isTaken = steps.some((other, at) => at !== index && other.slice(-length).join(".") === name);
      if (!isTaken && !COLUMNS.includes(name)) return name;
    }
    return own.join(".");
  });
}

function textOf(value: unknown): string {
  return typeof value === "object" && value !== null ? showValue(value) : String(value);
}
