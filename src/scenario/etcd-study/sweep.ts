/** The sweep of a study: fields by path, their values, and the cells that every combination of them makes. */

import { closestOf, type Problems, showValue } from "../../kube/read/problems.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { parsePath, type Setting } from "../settings.js";
import { addProblem, findPlace, type Place } from "../shape.js";
import { type EtcdAxisWritten, etcdCellSchema } from "./schema.js";

/** More would be a mistake of the file rather than a study. */
const CELLS_MAX = 1_000;

/** Columns of the tables that have one for each axis. */
const COLUMNS: readonly string[] = [
  "cell",
  "replication",
  "metric",
  "of",
  "unit",
  "value",
  "censored",
  "mean",
];

export interface SweepValue {
  /** In the cell's name. */
  readonly label: string;
  /** Without the axis' name, for tables that have a column for it. */
  readonly text: string;
  readonly settings: readonly Setting[];
}

export interface SweepAxis {
  readonly name: string;
  readonly values: readonly SweepValue[];
}

export interface SweepCell {
  readonly name: string;
  /** Texts of its values, one for each axis. */
  readonly labels: readonly string[];
  readonly settings: readonly Setting[];
}

/** The axes as written; undefined with every mistake in `problems`. `place` is the document at `spec`. */
export function readAxes(
  written: readonly EtcdAxisWritten[],
  place: Place,
  problems: Problems,
): SweepAxis[] | undefined {
  const before = problems.errorCount;
  const axes = written.map((axis, index) => readAxis(axis, ["sweep", index], place, problems));
  const names = new Set<string>();
  for (const [index, { name }] of axes.entries()) {
    if (names.has(name)) {
      const message = "expected each axis to have a name of its own";
      addProblem(place, ["sweep", index], { message, value: name }, problems);
    }
    if (COLUMNS.includes(name)) {
      const message = `expected a name that is no column of the results (${COLUMNS.join(", ")})`;
      addProblem(place, ["sweep", index], { message, value: name }, problems);
    }
    names.add(name);
  }
  const cells = axes.reduce((product, { values }) => product * values.length, 1);
  if (cells > CELLS_MAX) {
    const message = `expected at most ${CELLS_MAX} combinations, got ${cells}`;
    addProblem(place, ["sweep"], { message }, problems);
  }
  return problems.errorCount > before ? undefined : axes;
}

/** Every combination, the last axis varying fastest; one cell, called "base", where nothing is varied. */
export function cellsOf(axes: readonly SweepAxis[]): SweepCell[] {
  let cells: SweepCell[] = [{ name: "", labels: [], settings: [] }];
  for (const { values } of axes) {
    cells = cells.flatMap(({ name, labels, settings }) =>
      values.map((value) => ({
        name: name === "" ? value.label : `${name}, ${value.label}`,
        labels: [...labels, value.text],
        settings: [...settings, ...value.settings],
      })),
    );
  }
  return axes.length === 0 ? cells.map((cell) => ({ ...cell, name: "base" })) : cells;
}

function readAxis(axis: EtcdAxisWritten, at: YamlPath, place: Place, problems: Problems): SweepAxis {
  const from = (below: YamlPath): YamlPath => [...place.at, ...at, ...below];
  if (axis.path !== undefined) {
    const path = knownPath(axis.path, [...at, "path"], place, problems);
    const short = String(path.at(-1) ?? axis.path);
    const name = axis.name ?? short;
    const values = (axis.values ?? []).map((value, index) => ({
      label: `${name}=${textOf(value)}`,
      text: textOf(value),
      settings: [{ path, value, writtenAt: from(["values", index]) }],
    }));
    uniqueLabels(values, [...at, "values"], place, problems);
    return { name, values };
  }
  const values = (axis.variants ?? []).map(({ name, set = {} }, index) => ({
    label: name,
    text: name,
    settings: Object.entries(set).map(([key, value]) => {
      const below = ["variants", index, "set", key];
      return { path: knownPath(key, [...at, ...below], place, problems), value, writtenAt: from(below) };
    }),
  }));
  uniqueLabels(values, [...at, "variants"], place, problems);
  return { name: axis.name ?? "variant", values };
}

/** The steps of a path below spec; a problem where the format has no such field. */
function knownPath(text: string, at: YamlPath, place: Place, problems: Problems): YamlPath {
  const path = parsePath(text);
  if (path === undefined || path[0] === "sweep") {
    const message = 'expected the path of a field below spec, such as "etcd.electionTimeout"';
    addProblem(place, at, { message, value: text }, problems);
    return [];
  }
  const { isThere, depth, known } = findPlace(etcdCellSchema, path);
  if (isThere) return path;
  const nearest = closestOf(String(path[depth]), known);
  const suggestion =
    nearest === undefined || !path.slice(0, depth).every((step) => typeof step === "string")
      ? undefined
      : [...path.slice(0, depth), nearest, ...path.slice(depth + 1)].join(".");
  addProblem(
    place,
    at,
    { message: "expected the path of a field below spec", value: text, suggestion },
    problems,
  );
  return [];
}

function uniqueLabels(values: readonly SweepValue[], at: YamlPath, place: Place, problems: Problems): void {
  const seen = new Set<string>();
  for (const [index, { label }] of values.entries()) {
    if (seen.has(label)) {
      const message = "expected each value to be another one";
      addProblem(place, [...at, index], { message, value: label }, problems);
    }
    seen.add(label);
  }
}

function textOf(value: unknown): string {
  return typeof value === "object" && value !== null ? showValue(value) : String(value);
}
