/** Records where a scenario says how each store replicates, so that a diagnosis can point there. */

import {
  copyKey,
  guessedZoneKey,
  type Setting,
  type SettingLines,
  settingLinesOf,
  storeKey,
} from "../../base/metrics/settings.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { locationOf } from "../assumptions.ts";
import { shownPath } from "../paths.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { Place } from "../shape.ts";
import { damagedStores } from "./data-damage.ts";

/** `place` is the position of `spec`. */
export function storeLines(spec: ScenarioSpec, place: Place): Record<string, SettingLines> {
  const { applications, data = [] } = spec;
  const damaged = damagedStores(spec);
  const { file } = place.document;
  const table = new Map<string, Parameters<typeof settingLinesOf>[1]>();
  const add = (of: string, path: YamlPath, settings: readonly Setting[]): void => {
    const key = storeKey(of);
    const lines = settings.map((setting) => [setting, locationOf(place, [...path, setting])] as const);
    table.set(key, [...(table.get(key) ?? []), ...lines]);
  };
  for (const [index, { of }] of (applications?.rules ?? []).entries())
    for (const one of [of].flat())
      add(fullReference(one), ["applications", "rules", index], ["replication", "primaryIn"]);
  for (const [index, { of: written, backup = [], delayedReplica }] of data.entries()) {
    const of = fullReference(written);
    add(of, ["data", index], ["copies", "acrossClusters"]);
    if (!damaged.includes(of)) continue;
    for (const nth of [backup].flat().keys()) {
      const path = ["data", index, "backup", ...(Array.isArray(backup) ? [nth] : [])];
      add(copyKey(of, { kind: "backup", backup: nth }), path, ["every", "restore", "retention", "protected"]);
    }
    if (delayedReplica !== undefined)
      add(copyKey(of, { kind: "delayedReplica" }), ["data", index, "delayedReplica"], ["delay", "restore"]);
  }
  // `init` gives each entry one zone, and marks that as an assumption until the user has checked it.
  const areZonesGuessed = spec.assumptions?.some(({ field }) => field === "external") === true;
  for (const [index, { name, centres }] of (spec.external ?? []).entries())
    if (areZonesGuessed && centres?.length === 1)
      table.set(guessedZoneKey(`external/${name}`), [["external", locationOf(place, ["external", index])]]);
  return Object.fromEntries(
    [...table].map(([key, lines]) => [
      key,
      settingLinesOf(file, lines, (path) => shownPath(place.document, path)),
    ]),
  );
}
