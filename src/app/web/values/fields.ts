/** Finds the values of the table of placeholders in a scenario, as the fields of a form. */

import { present } from "../../../base/assert.ts";
import type { DisplayNames } from "../../../base/display-names.ts";
import { isMapping, mappingAt, valueAt } from "../../../base/units/plain-data.ts";
import { listText } from "../../../base/words.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { inventedPaths, matchingPaths } from "../../../scenario/assumptions.ts";
import { INHERIT } from "../../../scenario/extends/inherited-times.ts";
import { PLACEHOLDERS, type Placeholder } from "../../../scenario/init/study/placeholder-table.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { ownerOf, type Row, rowOf } from "./subjects.ts";
import { shownText } from "./units.ts";

/** The values of the scenarios that extend the study have the last three. */
export type Section = Placeholder["group"] | "Damage" | "Slowness" | "Layouts";

export interface ValueField extends Row, Pick<Placeholder, "group" | "label" | "unit" | "help"> {
  /** It has no index, so an entry still finds its field in a study that was generated again with other services. */
  readonly id: string;
  readonly section: Section;
  /** Tells apart the fields of one subject and label. It is "" if there is only one. */
  readonly owner: string;
  /** The value, as a plain number if the unit allows that. */
  readonly text: string;
  readonly isPlaceholder: boolean;
  /** An empty text then removes the value. */
  readonly isOptional: boolean;
  /** The identifier of a field whose text, unless it is empty, is also this one's. */
  readonly follows?: string;
  readonly places: readonly Place[];
}

export interface Place {
  readonly file: string;
  /** It is below `spec`. */
  readonly path: YamlPath;
}

export interface FieldSource {
  readonly file: string;
  readonly spec: ScenarioSpec;
  /** Without it, each field is in the section of its group. */
  readonly section?: Section;
}

export interface StudyFacts {
  readonly stores: readonly ApplicationModel[];
  readonly names: DisplayNames;
}

/** Equal values of one subject share a field, such as the times of all promotions. `sources` have the same section. */
export function valueFields(sources: readonly FieldSource[], { stores, names }: StudyFacts): ValueField[] {
  const invented = new Map(
    sources.map(({ file, spec }) => [
      file,
      (spec.assumptions ?? []).flatMap((one) => inventedPaths(spec, one)),
    ]),
  );
  return Object.entries<Placeholder>(PLACEHOLDERS).flatMap(([key, row]) => {
    const { group, label, unit, help, hint = help } = row;
    const section = sources[0]?.section ?? group;
    const found = sources.flatMap(({ file, spec }) =>
      pathsOf(row, spec, stores).map((path) => ({
        ...{ file, spec, path, ...rowOf(spec, path, names) },
        text: shownText(String(valueAt(spec, path) ?? ""), unit),
      })),
    );
    return [...Map.groupBy(found, ({ subject }) => subject)].flatMap(([subject, own]) => {
      const byValue = Map.groupBy(own, ({ text }) => text);
      const isOneFile = own.every(({ file }) => file === own[0]?.file);
      const ids = new Set<string>();
      return [...byValue].map(([text, values]): ValueField => {
        const owners = values.map(({ file, spec, path }) => (isOneFile ? ownerOf(spec, path, names) : file));
        const owner = byValue.size > 1 ? listText([...new Set(owners)]) : "";
        const name = [section, key, subject, owner].filter(Boolean).join("/");
        const id = ids.has(name) ? `${name}/${ids.size}` : name;
        ids.add(id);
        return {
          ...{ id, section, group, label, unit, help: hint, subject, owner, text },
          table: present(values[0], "a group has a value").table,
          isPlaceholder: values.some(({ file, path }) =>
            invented.get(file)?.some((one) => isWithin(path, one)),
          ),
          isOptional: row.isOptional === true && values.every(({ spec }) => !isExtending(spec)),
          places: values.map(({ file, path }) => ({ file, path })),
        };
      });
    });
  });
}

export function isWithin(path: YamlPath, outer: YamlPath): boolean {
  return outer.every((step, index) => step === path[index]);
}

function pathsOf(row: Placeholder, spec: ScenarioSpec, stores: readonly ApplicationModel[]): YamlPath[] {
  // What a file that extends another leaves out may be inherited.
  const mayBeAbsent = row.isOptional === true && !isExtending(spec);
  const isShown = (value: unknown): boolean =>
    value === undefined
      ? mayBeAbsent
      : ["string", "number", "boolean"].includes(typeof value) && value !== INHERIT;
  return row.fields
    .flatMap((field) => matchingPaths(spec, field).filter((path) => isSpelledAs(field, path)))
    .flatMap((path) => {
      const value = valueAt(spec, path);
      return row === PLACEHOLDERS.requests && isMapping(value)
        ? Object.keys(value).map((key) => [...path, key])
        : [path];
    })
    .filter((path) => isShown(valueAt(spec, path)))
    .filter((path) => row.isIn?.(mappingAt(valueAt(spec, path.slice(0, -1)))) ?? true)
    .filter((path) => row !== PLACEHOLDERS.mode || mayChooseMode(spec, path, stores));
}

export function isExtending(spec: ScenarioSpec): boolean {
  return valueAt(spec, ["extends"]) !== undefined;
}

/** Only a file that extends another can have another spelling here, such as `zones`. */
function isSpelledAs(field: string, path: YamlPath): boolean {
  return path.every((step) => typeof step === "number" || field.includes(step));
}

/** A form that offered synchronous replication for Redis would promise an RPO that it cannot have. */
function mayChooseMode(spec: ScenarioSpec, path: YamlPath, stores: readonly ApplicationModel[]): boolean {
  const names = [valueAt(spec, [...path.slice(0, 3), "of"])].flat().map((of) => fullReference(String(of)));
  return stores.every(
    ({ name, isAsyncOnly, replication }) =>
      !names.includes(name) || !(isAsyncOnly || replication.confirmations === "majority"),
  );
}
