/** Finds the values of the table of placeholders in a scenario, as the fields of a form. */

import { present } from "../../../base/assert.js";
import { selectorsText } from "../../../base/failures/failure-selectors.js";
import { groupedBy } from "../../../base/units/lists.js";
import { isDeepEqual, mappingAt, valueAt } from "../../../base/units/plain-data.js";
import { listText, nameText } from "../../../base/words.js";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.js";
import type { YamlPath } from "../../../kube/read/yaml-document.js";
import { matchingPaths } from "../../../scenario/assumptions.js";
import { INHERIT } from "../../../scenario/extends/inherited-times.js";
import { PLACEHOLDERS, type Placeholder } from "../../../scenario/init/study/placeholder-table.js";
import { selectorsOf } from "../../../scenario/objectives.js";
import { fullReference } from "../../../scenario/scalars.js";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.js";
import { shownText } from "./units.js";

export interface ValueField extends Pick<Placeholder, "group" | "label" | "unit" | "help"> {
  readonly id: string;
  /** What the value belongs to, such as a node pool or a store. */
  readonly subject: string;
  /** The value, as a plain number if the unit allows that. */
  readonly text: string;
  readonly isPlaceholder: boolean;
  /** The places below `spec` that have the value. */
  readonly paths: readonly YamlPath[];
}

type Assumption = NonNullable<ScenarioSpec["assumptions"]>[number];

/** Equal values of one subject share a field, such as the times of all promotions. */
export function valueFields(spec: ScenarioSpec, stores: readonly ApplicationModel[]): ValueField[] {
  const unchanged = (spec.assumptions ?? []).flatMap((one) => unchangedPaths(spec, one));
  return Object.entries<Placeholder>(PLACEHOLDERS).flatMap(([key, row]) => {
    const { group, label, unit, help, fields, isIn } = row;
    const found = fields
      .flatMap((field) => matchingPaths(spec, field).filter((path) => isSpelledAs(field, path)))
      .filter((path) => ["string", "number", "boolean"].includes(typeof valueAt(spec, path)))
      .filter((path) => valueAt(spec, path) !== INHERIT)
      .filter((path) => isIn?.(mappingAt(valueAt(spec, path.slice(0, -1)))) ?? true)
      .filter((path) => row !== PLACEHOLDERS.mode || mayChooseMode(spec, path, stores));
    return [...groupedBy(found, (path) => subjectOf(spec, path))].flatMap(([subject, own]) => {
      const byValue = groupedBy(own, (path) => shownText(String(valueAt(spec, path)), unit));
      return [...byValue].map(([text, paths]) => ({
        id: [key, ...present(paths[0], "a group has a path").filter(Number.isInteger)].join("-"),
        label:
          byValue.size > 1
            ? `${label}: ${listText([...new Set(paths.map((one) => ownerOf(spec, one)))])}`
            : label,
        isPlaceholder: paths.some((path) => unchanged.some((one) => isWithin(path, one))),
        ...{ group, subject, unit, help, text, paths },
      }));
    });
  });
}

/** Returns the paths that still have the assumption's placeholder. */
export function unchangedPaths(spec: object, { field = "", placeholder }: Assumption): YamlPath[] {
  if (placeholder === undefined) return [];
  return matchingPaths(spec, field).filter((path) => isDeepEqual(valueAt(spec, path), placeholder));
}

export function isWithin(path: YamlPath, outer: YamlPath): boolean {
  return outer.every((step, index) => step === path[index]);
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

function subjectOf(spec: ScenarioSpec, path: YamlPath): string {
  const [first = 0, second = 0, third = 0] = path.filter((step) => typeof step === "number");
  switch (path[0]) {
    case "objectives": {
      const objective = present(spec.objectives?.[first], "the path leads to an objective");
      const { of = "*" } = objective;
      const failures = selectorsText(present(selectorsOf(objective), "it names failures"), undefined, true);
      return `For ${failures}${of === "*" ? "" : `: ${nameText(of)}`}`;
    }
    case "topology":
      if (path[1] === "sites") return poolText(spec, first, second, third);
      return path[1] === "links" ? linkText(spec, first) : "Routing";
    case "network":
      return `Entry point ${spec.network?.entryPoints?.[first]?.name}`;
    case "applications":
      return storeText(spec.applications?.rules?.[first]?.of);
    case "data":
      return storeText(spec.data?.[first]?.of);
    case "actors":
      return "Runbooks";
    case "failures":
      return `Failure ${spec.failures?.[first]?.name ?? first + 1}`;
    default:
      return path[1] === "traffic" ? "Users" : "Cluster";
  }
}

/** The centres of a site share their fields for as long as they have the same pool. */
function poolText({ topology }: ScenarioSpec, site: number, centre: number, index: number): string {
  const { name, centres = [] } = present(topology?.sites?.[site], "the path leads to a site");
  const pool = centres[centre]?.nodePools?.[index];
  const isShared = centres.length > 1 && centres.every((one) => isDeepEqual(one.nodePools?.[index], pool));
  return `Pool "${pool?.name}" in ${isShared ? `each centre of ${name}` : `centre ${centres[centre]?.name}`}`;
}

function linkText({ topology }: ScenarioSpec, index: number): string {
  const siteOf = (end: string): string =>
    topology?.sites?.find(({ centres }) => centres?.some(({ name }) => name === end))?.name ?? end;
  const sites = [...new Set(topology?.links?.[index]?.between?.map(siteOf))];
  return `Links ${sites.length > 1 ? "between" : "within"} ${listText(sites)}`;
}

function storeText(of: string | readonly string[] = []): string {
  return `Store ${listText([of].flat().map((one) => nameText(one)))}`;
}

/** Tells apart the places of one subject that have different values. */
function ownerOf(spec: ScenarioSpec, path: YamlPath): string {
  const parent = mappingAt(valueAt(spec, path.slice(0, -1)));
  if (Array.isArray(parent.between)) return parent.between.join("–");
  const store = Object.values(parent).flatMap((step) => valueAt(step, ["of"]) ?? [])[0];
  const item =
    valueAt(spec, [...path.slice(0, 2), "name"]) ?? `entry ${Number(path.find(Number.isInteger)) + 1}`;
  return nameText(String(store ?? parent.service ?? item));
}
