/**
 * Expands the `vary` field of a Study or an EtcdStudy. Each entry of `vary` becomes an axis, which is one
 * varied parameter with its values. A variant is a combination of one value from each axis.
 */
import type { z } from "zod";
import { closestOf } from "../base/spelling.ts";
import { formatPath } from "../kube/read/field.ts";
import { type Problems, showValue } from "../kube/read/problems.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import type { AxisInput } from "./schema/vary.ts";
import type { Setting } from "./settings.ts";
import { addProblem, findField, type Place } from "./shape.ts";
import { pathAsWritten } from "./spellings.ts";
import { isTuningPath } from "./tuning-paths.ts";

/** More variants than this are almost certainly an error in the file. */
const VARIANTS_MAX = 10_000;

export type StudyDesign = "factorial" | "oneAtATime";

export interface Axis {
  /** The name of the varied parameter, which is used as a column header in the result tables. */
  readonly name: string;
  readonly values: readonly AxisValue[];
}

export interface AxisValue {
  /** The value as it is shown in the result tables. */
  readonly text: string;
  /** How the value appears in a variant's name: `timeout=5s`, or the label that the author chose. */
  readonly label: string;
  /** The fields to override for this value. Their paths start at the root of the document. */
  readonly settings: readonly Setting[];
}

/** One point of a parameter sweep, with one value for each varied parameter (axis). */
export interface Variant {
  /** The labels of the variant's values, joined by commas. The name is "base" if the study varies nothing. */
  readonly name: string;
  readonly texts: readonly string[];
  readonly settings: readonly Setting[];
}

/** The document whose fields are varied. */
export interface VariedDocument {
  readonly schema: z.ZodType;
  readonly data: unknown;
  /** What to call the document in messages. */
  readonly noun: string;
  readonly examplePath: string;
  /** Fields of `spec` that apply to the whole study and cannot be varied. */
  readonly fixedFields: readonly string[];
  /**
   * The fixed columns of the result tables. Each varied parameter gets its own column, so it must not have
   * one of these names.
   */
  readonly columns: readonly string[];
  /** Whether any field may follow this path. Names of list items then stay in the path, and are not checked here. */
  readonly isOpen?: (path: YamlPath) => boolean;
}

/**
 * Converts each entry of `vary` to an axis (a varied parameter with its values). `place` is the root of the
 * document that holds `vary`. Validation errors are added to `problems`.
 */
export function readAxes(
  vary: Readonly<Record<string, AxisInput>>,
  varied: VariedDocument,
  place: Place,
  problems: Problems,
): Axis[] {
  const names = columnNames(Object.keys(vary), varied.columns);
  const resolve = (text: string, at: YamlPath): YamlPath | undefined =>
    fieldPath(text, at, varied, place, problems);
  return Object.entries(vary).map(([key, written], index) => {
    const name = names[index] ?? key;
    const at = ["spec", "vary", key];
    if (Array.isArray(written)) return listAxis(name, resolve(key, at), written, at, place, problems);
    if (hasPath(written)) {
      const path = resolve(written.path, [...at, "path"]);
      return listAxis(name, path, written.values, [...at, "values"], place, problems);
    }
    const values = Object.entries(written).map(([label, fields]) => ({
      text: label,
      label,
      settings: Object.entries(fields).flatMap(([field, value]) => {
        const writtenAt = [...at, label, field];
        const path = resolve(field, writtenAt);
        return path === undefined ? [] : [{ path, value, writtenAt }];
      }),
    }));
    if (values.length === 0) addProblem(place, at, { message: "expected at least one value" }, problems);
    return { name, values };
  });
}

/**
 * Creates an axis that sets the field at `path` to each of the listed values in turn. `at` is the location of
 * the list in the file.
 */
export function listAxis(
  name: string,
  path: YamlPath | undefined,
  written: readonly unknown[],
  at: YamlPath,
  place: Place,
  problems: Problems,
): Axis {
  const summaries = written.map((value) =>
    typeof value === "object" && value !== null ? showValue(value) : String(value),
  );
  // Stored shards and users' CSV files have the summaries, such as "a list of 2", so they stay where they worked.
  const showsItems = new Set(summaries).size < written.length || (path !== undefined && isTuningPath(path));
  const values = written.map((value, index) => {
    const flow = flowText(value);
    const items = typeof value === "object" && flow.length > LABEL_LENGTH_MAX ? `#${index + 1}` : flow;
    const text = showsItems ? items : (summaries[index] ?? items);
    const settings = path === undefined ? [] : [{ path, value, writtenAt: [...at, index] }];
    return { text, label: `${name}=${text}`, settings };
  });
  checkDistinct(values, at, place, problems);
  return { name, values };
}

/** A longer list or mapping is labelled with its position. */
const LABEL_LENGTH_MAX = 32;

function flowText(value: unknown): string {
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  return `{${Object.entries(value)
    .map(([key, field]) => `${key}: ${flowText(field)}`)
    .join(", ")}}`;
}

export function checkDistinct(
  values: readonly AxisValue[],
  at: YamlPath,
  place: Place,
  problems: Problems,
): void {
  const seen = new Set<string>();
  for (const [index, { text }] of values.entries()) {
    if (seen.has(text))
      addProblem(place, [...at, index], { message: "expected each value once", value: text }, problems);
    seen.add(text);
  }
}

/**
 * Combines the values of the axes (varied parameters) into variants. The first variant has the first value of
 * every axis. If there would be more than `VARIANTS_MAX` variants, this reports an error at `place` and
 * returns an empty list.
 */
export function variantsOf(
  axes: readonly Axis[],
  design: StudyDesign,
  place: Place,
  problems: Problems,
): Variant[] {
  const sizes = axes.map(({ values }) => values.length);
  const count =
    design === "oneAtATime"
      ? sizes.reduce((sum, size) => sum + size - 1, 1)
      : sizes.reduce((product, size) => product * size, 1);
  if (count > VARIANTS_MAX) {
    addProblem(place, [], { message: `expected at most ${VARIANTS_MAX} variants, got ${count}` }, problems);
    return [];
  }
  return valueIndices(sizes, design).map((indices) => {
    const values = indices.flatMap((index, axis) => axes[axis]?.values[index] ?? []);
    return {
      name: axes.length === 0 ? "base" : values.map(({ label }) => label).join(", "),
      texts: values.map(({ text }) => text),
      settings: values.flatMap(({ settings }) => settings),
    };
  });
}

/** For each variant, the index of its value on each axis. In a factorial design the last axis varies fastest. */
export function valueIndices(sizes: readonly number[], design: StudyDesign): number[][] {
  const first = sizes.map(() => 0);
  const others = (axis: number): number[] => [...Array(sizes[axis]).keys()].slice(1);
  if (design === "oneAtATime") {
    return [first, ...sizes.flatMap((_, axis) => others(axis).map((value) => first.with(axis, value)))];
  }
  return sizes.reduce(
    (variants, _, axis) =>
      variants.flatMap((indices) => [indices, ...others(axis).map((value) => indices.with(axis, value))]),
    [first],
  );
}

function hasPath(axis: AxisInput): axis is Extract<AxisInput, { path: string }> {
  return "path" in axis && typeof axis.path === "string";
}

/**
 * Parses the path of a varied field. If the field does not exist or cannot be varied, this reports an error
 * and returns undefined.
 */
function fieldPath(
  text: string,
  at: YamlPath,
  { schema, data, noun, examplePath, fixedFields, isOpen = () => false }: VariedDocument,
  place: Place,
  problems: Problems,
): YamlPath | undefined {
  const refuse = (message: string, suggestion?: string): undefined => {
    addProblem(place, at, { message, value: text, suggestion }, problems);
    return undefined;
  };
  const path = resolvePath(text, data, examplePath, isOpen);
  if (typeof path === "string") return refuse(path);
  if (path[0] !== "spec" || path.length < 2) {
    const { exists } = findField(schema, ["spec", ...path]);
    return refuse("expected the path of a field below spec", exists ? `spec.${text}` : undefined);
  }
  if (path.length === 2 && fixedFields.includes(String(path[1]))) {
    return refuse(`expected a field of the simulated system: the study has its own ${path[1]}`);
  }
  const { exists, depth, known } = findField(schema, path);
  if (exists || isOpen(path)) return path;
  const nearest = closestOf(String(path[depth]), known);
  const meant = nearest === undefined ? undefined : formatPath(path.with(depth, nearest));
  return refuse(`expected the path of a field of the ${noun}`, meant);
}

/**
 * Splits a path such as `spec.topology.sites[0].centres[north].nodePools[web].count` into steps. A list item is selected
 * by its index or its name. Returns an error message if the path is invalid.
 */
function resolvePath(
  text: string,
  data: unknown,
  example: string,
  isOpen: (path: YamlPath) => boolean,
): YamlPath | string {
  const step = /(?:^|\.)([A-Za-z_][\w-]*)|\[([0-9]+)\]|\["([^"]*)"\]|\[([\w./-]+)\]/y;
  const path: (string | number)[] = [];
  let here = data;
  while (step.lastIndex < text.length) {
    const found = step.exec(text);
    if (found === null) return `expected the path of a field, such as "${example}"`;
    let next: string | number = found[1] ?? found[3] ?? found[4] ?? Number(found[2]);
    if (Array.isArray(here) && typeof next === "string" && !isOpen(path)) {
      const names = here.map(itemName);
      const index = names.indexOf(next);
      if (index < 0) return `expected ${formatPath(path)} to have "${next}", it has ${names.join(", ")}`;
      next = index;
    }
    path.push(next);
    here = childOf(here, pathAsWritten(here, [next])[0] ?? next);
  }
  return path;
}

/** A policy can be a plain name, and a scheduler's profile has a `schedulerName`. */
export function itemName(item: unknown): unknown {
  return typeof item === "string" ? item : (childOf(item, "name") ?? childOf(item, "schedulerName"));
}

export function childOf(data: unknown, step: string | number): unknown {
  return typeof data === "object" && data !== null
    ? (data as Readonly<Record<string | number, unknown>>)[step]
    : undefined;
}

/**
 * Chooses a result column name for each varied field. The name is the last segment of the field's path.
 * Earlier segments are added until the name is unique and not reserved.
 */
function columnNames(keys: readonly string[], reserved: readonly string[]): string[] {
  const steps = keys.map((key) => key.split("."));
  return steps.map((own, index) => {
    for (let length = 1; length <= own.length; length++) {
      const name = own.slice(-length).join(".");
      const isTaken = steps.some((other, at) => at !== index && other.slice(-length).join(".") === name);
      if (!isTaken && !reserved.includes(name)) return name;
    }
    return own.join(".");
  });
}
