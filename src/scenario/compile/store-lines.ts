/** Records where a scenario says how each store replicates, so that a diagnosis can point there. */
import { type Setting, type SettingLines, settingLinesOf, storeKey } from "../../base/metrics/settings.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { locationOf } from "../assumptions.js";
import { shownPath } from "../paths.js";
import { fullReference } from "../scalars.js";
import type { ScenarioSpec } from "../schema/scenario.js";
import type { Place } from "../shape.js";

/** `place` is the position of `spec`. */
export function storeLines(
  { applications, data = [] }: ScenarioSpec,
  place: Place,
): Record<string, SettingLines> {
  const { file } = place.document;
  const table = new Map<string, Parameters<typeof settingLinesOf>[1]>();
  const add = (of: string, path: YamlPath, settings: readonly Setting[]): void => {
    const key = storeKey(fullReference(of));
    const lines = settings.map((setting) => [setting, locationOf(place, [...path, setting])] as const);
    table.set(key, [...(table.get(key) ?? []), ...lines]);
  };
  for (const [index, { of }] of (applications?.rules ?? []).entries())
    for (const one of [of].flat()) add(one, ["applications", "rules", index], ["replication", "primaryIn"]);
  for (const [index, { of }] of data.entries()) add(of, ["data", index], ["copies", "acrossClusters"]);
  return Object.fromEntries(
    [...table].map(([key, lines]) => [
      key,
      settingLinesOf(file, lines, (path) => shownPath(place.document, path)),
    ]),
  );
}
