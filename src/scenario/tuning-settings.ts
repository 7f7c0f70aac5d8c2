/**
 * Lets a study set any field of a scheduler configuration or of a policy's arguments.
 *
 * The field may be in another file, or not be written at all, because kube-scheduler has a default for it. Before such a
 * setting, this module therefore inserts further ones, which put the file inline and create what is missing on the path.
 */
import type { FileSource } from "../kube/read/files.ts";
import { Problems } from "../kube/read/problems.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { readYaml } from "../kube/read/yaml-reader.ts";
import { DEFAULT_RESOURCES } from "../policies/args.ts";
import { DEFAULT_SCHEDULER_NAME } from "../policies/profiles.ts";
import { DEFAULT_POLICY } from "./compile/policies.ts";
import { pathBeside } from "./paths.ts";
import type { ScenarioFile } from "./scenario.ts";
import { scenarioSchema } from "./schema/scenario.ts";
import { EMPTY_CONFIGURATION } from "./schema/scheduler.ts";
import { type Setting, withSettings } from "./settings.ts";
import { CLUSTER_CONFIGURATION, isOpenPath, isTuningPath } from "./tuning-paths.ts";
import { childOf, itemName } from "./variants.ts";

/** What kube-scheduler assumes for a missing field. Otherwise, to set the weight of `cpu` would remove `memory`. */
const DEFAULTS = new Map<unknown, unknown>([
  ["profiles", [{ schedulerName: DEFAULT_SCHEDULER_NAME }]],
  ["scoringStrategy", { type: "LeastAllocated" }],
  ["resources", DEFAULT_RESOURCES],
  ["pluginConfig", []],
  ["enabled", []],
  ["disabled", []],
]);

/** Returns settings that have the same effect, and that select list items only by their index. */
export function preparedSettings(
  base: ScenarioFile,
  settings: readonly Setting[],
  from: FileSource,
): Setting[] {
  const prepared: Setting[] = [];
  const valueAt = (path: YamlPath): unknown =>
    path.reduce<unknown>(
      childOf,
      withSettings(scenarioSchema, base.document.data, prepared, () => {}),
    );
  // A whole file is set before a field in it, whatever the order of the axes.
  const depth = ({ path }: Setting): number => (isTuningPath(path) ? path.length : 0);
  for (const setting of settings.toSorted((a, b) => depth(a) - depth(b))) {
    const path: (string | number)[] = [];
    const set = (value: unknown, more?: Partial<Setting>): void => {
      if (value !== undefined) prepared.push({ ...setting, path: [...path], value, ...more });
    };
    for (const step of setting.path) {
      if (!isTuningPath(setting.path) || !isTuningPath(path)) {
        path.push(step);
        continue;
      }
      if (path.length === 4 && path[3] === "configuration") {
        const isDefault = valueAt(path) === undefined;
        const written = valueAt(path) ?? valueAt(CLUSTER_CONFIGURATION) ?? EMPTY_CONFIGURATION;
        const document = typeof written === "string" ? configurationFile(base, written, from) : undefined;
        if (document !== undefined) set(document.data, { document });
        else if (isDefault) set(written);
      } else set(filledIn(valueAt(path), path));
      const list = valueAt(path);
      const isByName = Array.isArray(list) && typeof step === "string";
      const index = isByName ? list.map(itemName).indexOf(step) : step;
      // A new profile would place no pods, so its name is an error.
      const isNew = isByName && index === -1 && DEFAULTS.has(path.at(-1)) && path.at(-1) !== "profiles";
      path.push(isNew ? list.length : index === -1 ? step : index);
      if (isNew) set({ name: step });
    }
    prepared.push({ ...setting, path });
  }
  return prepared;
}

/** Returns undefined if the file cannot be read. Compiling the scenario reports that. */
export function configurationFile(scenario: ScenarioFile, name: string, from: FileSource) {
  const path = pathBeside(scenario.file, name);
  return readYaml(from.readFile(path) ?? "", path, new Problems())[0];
}

/** Returns what must replace the value so that a field can be set in it, or undefined if it can stay. */
function filledIn(value: unknown, path: YamlPath): unknown {
  const isEmpty = value == null || (Array.isArray(value) && value.length === 0);
  if (isOpenPath(path)) return isEmpty ? DEFAULTS.get(path.at(-1)) : undefined;
  if (path.length === 2) return isEmpty ? [DEFAULT_POLICY] : undefined;
  if (path.length > 3 || typeof value !== "string") return undefined;
  return value === DEFAULT_POLICY ? { name: value } : { name: value, plugin: value };
}
