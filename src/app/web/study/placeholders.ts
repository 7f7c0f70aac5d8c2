/**
 * Moves the marks of a scenario's placeholders from `spec.assumptions` onto the values, and back. An entry there has a pattern
 * such as `data[].size`, which would match other values after a store was added. A marked value needs no pattern, and
 * differs from the same value that the user has confirmed.
 */

import {
  isDeepEqual,
  isMapping,
  listAt,
  mappingAt,
  textAt,
  valueAt,
  withValue,
} from "../../../base/units/plain-data.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { type DeclaredAssumption, inventedPaths } from "../../../scenario/assumptions.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { fieldText, remainingAssumptions } from "../values/remaining.ts";

export class Placeholder {
  /** The entry of `spec.assumptions`. */
  readonly assumption: Readonly<Record<string, unknown>>;
  readonly value: unknown;

  constructor(assumption: Readonly<Record<string, unknown>>, value: unknown) {
    this.assumption = assumption;
    this.value = value;
  }
}

const ASSUMPTIONS = ["spec", "assumptions"];

/** Replaces each value that is still a placeholder with a {@link Placeholder}. */
export function withMarkedValues(data: unknown): unknown {
  const all = listAt(data, ...ASSUMPTIONS);
  if (all.length === 0) return data;
  const others = all.filter((entry) => !isPlaceholderEntry(data, entry));
  let marked = withValue(data, ASSUMPTIONS, others);
  for (const entry of all.filter((one) => isPlaceholderEntry(data, one)))
    for (const path of placeholderPaths(data, entry))
      marked = withValue(marked, path, new Placeholder(mappingAt(entry), valueAt(data, path)));
  return marked;
}

/** Reverses {@link withMarkedValues}. The entries get the order that they have in `like`. */
export function withAssumptions(marked: unknown, like: unknown): unknown {
  const data = plainData(marked);
  const byEntry = Map.groupBy(placeholdersIn(marked, []), ({ assumption }) => JSON.stringify(assumption));
  const entries = [...byEntry.values()].flatMap((found): unknown[] => {
    const { assumption = {} } = found[0] ?? {};
    const paths = found.map(({ path }) => path);
    const matched = placeholderPaths(data, assumption);
    if ("placeholder" in assumption) {
      // The pattern must not match a value of the user that happens to be the same.
      const entered = matched.filter((path) => !paths.some((one) => isDeepEqual(one, path)));
      return remainingAssumptions(
        assumption as DeclaredAssumption,
        specOf(data),
        entered.map((path) => path.slice(1)),
      );
    }
    // Any other entry states one rate for all stores or all sites.
    const isTrue = [matched, placeholderPaths(like, assumption)].every((all) => isDeepEqual(all, paths));
    return isTrue ? [assumption] : paths.map((path) => entryFor(data, path));
  });
  const order = listAt(like, ...ASSUMPTIONS).map((entry) => textAt(entry, "text"));
  const rank = (entry: unknown): number => order.indexOf(textAt(entry, "text"));
  const assumptions = [...entries.sort((a, b) => rank(a) - rank(b)), ...listAt(data, ...ASSUMPTIONS)];
  if (assumptions.length > 0) return withValue(data, ASSUMPTIONS, assumptions);
  if (valueAt(data, ASSUMPTIONS) === undefined) return data;
  // In a file that extends another, an empty list would remove the inherited assumptions.
  const { assumptions: _, ...spec } = mappingAt(data, "spec");
  return withValue(data, ["spec"], spec);
}

/** Returns the paths of all values of a scenario that are still placeholders. */
export function allPlaceholderPaths(data: unknown): YamlPath[] {
  return placeholdersIn(withMarkedValues(data), []).map(({ path }) => path);
}

export function plainData(marked: unknown): unknown {
  if (marked instanceof Placeholder) return marked.value;
  if (Array.isArray(marked)) return marked.map(plainData);
  if (!isMapping(marked)) return marked;
  return Object.fromEntries(Object.entries(marked).map(([key, value]) => [key, plainData(value)]));
}

function isPlaceholderEntry(data: unknown, entry: unknown): boolean {
  return valueAt(entry, ["placeholder"]) !== undefined || placeholderPaths(data, entry).length > 0;
}

function placeholderPaths(data: unknown, entry: unknown): YamlPath[] {
  return inventedPaths(specOf(data), entry as DeclaredAssumption).map((path) => ["spec", ...path]);
}

/** Returns an entry that matches only this path. */
function entryFor(data: unknown, path: YamlPath): object {
  const field = fieldText(specOf(data), path.slice(1));
  const placeholder = valueAt(data, path);
  return { text: `${field} is ${placeholder}`, field, placeholder };
}

function specOf(data: unknown): ScenarioSpec {
  return mappingAt(data, "spec") as ScenarioSpec;
}

function placeholdersIn(
  marked: unknown,
  path: YamlPath,
): (Pick<Placeholder, "assumption"> & { readonly path: YamlPath })[] {
  if (marked instanceof Placeholder) return [{ path, assumption: marked.assumption }];
  if (Array.isArray(marked)) return marked.flatMap((item, index) => placeholdersIn(item, [...path, index]));
  return Object.entries(mappingAt(marked)).flatMap(([key, value]) => placeholdersIn(value, [...path, key]));
}
