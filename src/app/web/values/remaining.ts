/** Narrows an assumption to the values that the user has not entered, because its pattern would still match a confirmed one. */

import { isDeepEqual, listAt, textAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { type DeclaredAssumption, inventedPaths } from "../../../scenario/assumptions.ts";
import { ABOUT_ENTRIES, ABOUT_REQUESTS, WRITES } from "../../../scenario/invented-rates.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { isExtending, isWithin } from "./fields.ts";

export function remainingAssumptions(
  assumption: DeclaredAssumption,
  spec: ScenarioSpec,
  entered: readonly YamlPath[],
): DeclaredAssumption[] {
  const paths = inventedPaths(spec, assumption);
  const left = paths.filter((outer) => !entered.some((path) => isWithin(path, outer)));
  if (left.length === paths.length) return [assumption];
  if (assumption.text === ABOUT_REQUESTS) return [{ ...assumption, text: ABOUT_ENTRIES }];
  if (left.length === 0) return [];
  const hasIndex = (path: YamlPath): boolean =>
    path.some((step, depth) => typeof step === "number" && itemName(spec, path, depth) === undefined);
  // The merge with the extended file would give an index to another item, and the placeholder would pass as the user's value.
  if (isExtending(spec) && left.some(hasIndex)) return [assumption];

  const entry =
    assumption.placeholder === undefined ? { text: `writes at ${WRITES}`, placeholder: WRITES } : assumption;
  // An entry that was narrowed before ends with its items.
  const subject = assumption.field?.includes("|") ? entry.text.replace(/ \([^()]*\)$/, "") : entry.text;
  const narrowed = (some: readonly YamlPath[]): DeclaredAssumption => ({
    ...entry,
    // Assumptions merge by their text, so a file that extends this one could not repeat a text that two of them have.
    text: `${subject} (${distinctItems(spec, some, paths).join(", ")})`,
    field: fieldText(spec, ...some),
  });
  // One entry keeps the count of the placeholders from rising, but its pattern can match more than its paths.
  const joined = narrowed(left);
  return isDeepEqual(inventedPaths(spec, joined), left) ? [joined] : left.map((path) => narrowed([path]));
}

/** Names the items that tell `some` apart from the rest of `all`. */
function distinctItems(spec: ScenarioSpec, some: readonly YamlPath[], all: readonly YamlPath[]): string[] {
  const names = some.flatMap((path) =>
    path.flatMap((step, depth) => {
      if (typeof step === "string" || all.every((other) => other[depth] === step)) return [];
      const name = itemName(spec, path, depth);
      return name === undefined ? `entry ${step + 1}` : nameText(name);
    }),
  );
  return [...new Set(names)];
}

/** The paths have the same keys. It selects an item by its name where it can, which also finds it in a scenario that extends this one. */
export function fieldText(spec: ScenarioSpec, ...paths: readonly YamlPath[]): string {
  const selectorAt = (depth: number): string =>
    [...new Set(paths.map((path) => itemName(spec, path, depth) ?? path[depth]))].join("|");
  return (paths[0] ?? [])
    .map((step, depth) =>
      typeof step === "number" ? `[${selectorAt(depth)}]` : depth > 0 ? `.${step}` : step,
    )
    .join("");
}

/** Returns the name of the item at that depth of the path, unless another item has it too. */
function itemName(spec: ScenarioSpec, path: YamlPath, depth: number): string | undefined {
  const names = listAt(spec, ...path.slice(0, depth)).map(
    (item) => textAt(item, "name") || textAt(item, "of"),
  );
  const name = names[Number(path[depth])];
  return name && names.indexOf(name) === names.lastIndexOf(name) ? name : undefined;
}
