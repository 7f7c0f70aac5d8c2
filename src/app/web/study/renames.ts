/** Finds the sites, centres and services that have another name in the new study, or are no longer in it. */

import { assert } from "../../../base/assert.ts";
import { isDeepEqual, isMapping, textAt, valueAt } from "../../../base/units/plain-data.ts";
import { centresOf, parseSites, type Site } from "../../../scenario/init/study/sites.ts";
import { isScenario, objectName, rowWorkloads } from "./documents.ts";
import type { GeneratedStudy } from "./messages.ts";

/** The mappings of a scenario whose keys are names. */
const KEYED_BY_NAME = ["members", "from", "weights", "displayNames"];
const PROSE = ["text", "displayName", "description"];

export class Renames {
  readonly #places: ReadonlyMap<string, string>;
  /** From `namespace/name` to `namespace/name`. */
  readonly #services: ReadonlyMap<string, string>;
  readonly #removedPlaces: readonly string[];
  readonly #removedServices: readonly string[];

  constructor(before: GeneratedStudy, after: GeneratedStudy) {
    const [oldSites, newSites] = [sitesOf(before), sitesOf(after)];
    const [oldRows, newRows] = [rowWorkloads(before.files), rowWorkloads(after.files)];
    this.#places = renamedPlaces(oldSites, newSites);
    this.#services = renamedRows(oldRows, newRows);
    this.#removedPlaces = missing(placesOf(oldSites), placesOf(newSites)).filter(
      (name) => !this.#places.has(name),
    );
    this.#removedServices = missing(oldRows.map(objectName), newRows.map(objectName)).filter(
      (name) => !this.#services.has(name),
    );
  }

  /** Returns a document of the old study with the new names. */
  applied(data: unknown): unknown {
    if (isScenario(data)) return mapTexts(data, (text, field) => this.#inScenario(text, field));
    const renamed = this.#services.get(objectName(data)) ?? this.#services.get(selectedRow(data));
    const old = [...this.#services].find(([, name]) => name === renamed)?.[0];
    return old === undefined || renamed === undefined ? data : withRowName(data, old, renamed);
  }

  /** Whether the value refers to something that the new study does not have. */
  isOrphan(value: unknown): boolean {
    let isFound = this.#removedServices.includes(selectedRow(value));
    // The record of a fix can be about several services, and counts only for the values that still exist.
    if (valueAt(value, ["proposed"]) !== undefined) return false;
    mapTexts(value, (text, field) => {
      if (!PROSE.includes(field))
        isFound ||=
          this.#removedPlaces.includes(text) || this.#removedServices.some((name) => refersTo(text, name));
      return text;
    });
    return isFound;
  }

  #inScenario(text: string, field: string): string {
    if (PROSE.includes(field)) return text;
    if (field === "field")
      return text.replace(/(?<=[[|])[^\]|]+(?=[\]|])/g, (name) => this.#inScenario(name, ""));
    const [, prefix = "", name = text] = /^((?:site|centre)\/)?(.*)$/s.exec(text) ?? [];
    if (!name.includes("/")) return prefix + this.#withPlaces(name);
    const [old, renamed] = [...this.#services].find(([one]) => refersTo(text, one)) ?? [];
    return old === undefined ? text : text.slice(0, -old.length) + renamed;
  }

  /** A place is also part of other names, such as `recover-city` and `etcd-far-0`. */
  #withPlaces(name: string): string {
    const longestFirst = [...this.#places.keys()].sort((a, b) => b.length - a.length);
    if (longestFirst.length === 0) return name;
    const pattern = new RegExp(`(?<=^|-)(?:${longestFirst.join("|").replaceAll(".", "\\.")})(?=$|-)`, "g");
    return name.replace(pattern, (old) => this.#places.get(old) ?? old);
  }
}

function sitesOf({ sites }: GeneratedStudy): Site[] {
  const parsed = parseSites(sites);
  assert(!("errors" in parsed), "a study was generated for these sites");
  return parsed;
}

function placesOf(sites: readonly Site[]): string[] {
  return [...sites.map(({ name }) => name), ...centresOf(sites)];
}

function missing(names: readonly string[], others: readonly string[]): string[] {
  return names.filter((name) => !others.includes(name));
}

/** A new name replaces one that has disappeared: that of a site with one of its centres, or else the next in order. */
function renamedPlaces(before: readonly Site[], after: readonly Site[]): Map<string, string> {
  const renames = new Map<string, string>();
  const isIn = (sites: readonly Site[], site: Site): boolean => sites.some(({ name }) => name === site.name);
  const shareCentre = (a: Site, b: Site): boolean => a.centres.some((centre) => b.centres.includes(centre));
  const added = after.filter((site) => !isIn(before, site));
  const unrelated = added.filter((site) => !before.some((old) => shareCentre(old, site)));
  for (const old of before) {
    const site =
      after.find(({ name }) => name === old.name) ??
      added.find((one) => shareCentre(old, one)) ??
      unrelated.shift();
    if (site === undefined) continue;
    if (site.name !== old.name) renames.set(old.name, site.name);
    const newCentres = missing(site.centres, centresOf(before));
    for (const centre of missing(old.centres, centresOf(after))) {
      const renamed = newCentres.shift();
      if (renamed !== undefined) renames.set(centre, renamed);
    }
  }
  return renames;
}

/** A row was renamed if a new one differs from it only in its name. Otherwise its values could be those of another service. */
function renamedRows(before: readonly unknown[], after: readonly unknown[]): Map<string, string> {
  const without = (rows: readonly unknown[], others: readonly unknown[]): unknown[] =>
    rows.filter((row) => !others.some((other) => objectName(other) === objectName(row)));
  const added = without(after, before);
  return new Map(
    without(before, after).flatMap((row) => {
      const old = objectName(row);
      const index = added.findIndex((one) => isDeepEqual(withRowName(row, old, objectName(one)), one));
      return index < 0 ? [] : [[old, objectName(added.splice(index, 1)[0])] as const];
    }),
  );
}

/** The fields of a row's manifests that have its name. */
const ROW_NAME_FIELDS = ["name", "app", "serviceName"];

function withRowName(manifest: unknown, old: string, renamed: string): unknown {
  const [[oldNamespace, oldName], [namespace = "", name = ""]] = [old.split("/"), renamed.split("/")];
  return mapTexts(manifest, (text, field) => {
    if (field === "namespace" && text === oldNamespace) return namespace;
    return ROW_NAME_FIELDS.includes(field) && text === oldName ? name : text;
  });
}

/** Returns the row that a manifest such as a PodDisruptionBudget selects, as `namespace/name`. */
function selectedRow(manifest: unknown): string {
  return `${textAt(manifest, "metadata", "namespace")}/${textAt(manifest, "spec", "selector", "matchLabels", "app")}`;
}

/** A scenario names a service as `namespace/name` or `kind/namespace/name`. */
function refersTo(text: string, service: string): boolean {
  return text === service || text.endsWith(`/${service}`);
}

/** Converts each string, and each key that is a name. `convert` also gets the field that has the string. */
function mapTexts(data: unknown, convert: (text: string, field: string) => string, field = ""): unknown {
  if (typeof data === "string") return convert(data, field);
  if (Array.isArray(data)) return data.map((item) => mapTexts(item, convert, field));
  if (!isMapping(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) =>
      KEYED_BY_NAME.includes(field)
        ? [convert(key, ""), field === "displayNames" ? value : mapTexts(value, convert, key)]
        : [key, mapTexts(value, convert, key)],
    ),
  );
}
