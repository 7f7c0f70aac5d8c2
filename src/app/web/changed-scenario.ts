/** Writes the changes made on the page into the files, so that the command line can reproduce them. */

import { parseDuration, SECOND } from "../../base/units/time.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import { changedYaml, readFullYaml, type YamlChange } from "../../kube/read/yaml.js";
import { type Change, TIMERS } from "./changes.js";
import type { Folder } from "./messages.js";

type Edit = Extract<Change, { readonly kind: "edit" }>;
export type ScenarioChange = Exclude<Change, Edit>;

/** Applies the changes in order. Each one sees the files as the earlier ones left them. */
export function changedFolder(folder: Folder, changes: readonly Change[]): Folder {
  const texts = new Map(folder.files.map(({ path, text }) => [path, text]));
  for (const change of changes) {
    const path = change.kind === "edit" ? change.path : folder.path;
    const text = texts.get(path);
    if (text === undefined) throw new BadInput([`expected a file to change, got "${path}"`]);
    texts.set(path, change.kind === "edit" ? editedText(text, change) : changedScenario(text, change));
  }
  return { ...folder, files: [...texts].map(([path, text]) => ({ path, text })) };
}

/** Returns the scenario's text with the change applied. Everything else is preserved, including comments. */
export function changedScenario(text: string, change: ScenarioChange): string {
  const taken = new Set([...text.matchAll(/\bmanual-(\d+)\b/g)].map(([, number]) => Number(number)));
  let number = 1;
  while (taken.has(number)) number++;
  return changedYaml(text, [yamlChanges(change, `manual-${number}`, settingsPath(text, change))].flat());
}

/** Returns where the workload and the control plane of the change's cluster are set. */
function settingsPath(text: string, { cluster }: Change): (string | number)[] {
  if (cluster === undefined) return ["spec"];
  const data = readFullYaml(text).data as { spec?: { clusters?: unknown } } | null | undefined;
  const clusters = [data?.spec?.clusters].flat() as ({ name?: unknown } | null | undefined)[];
  const index = clusters.findIndex((one) => one?.name === cluster);
  if (index < 0) throw new BadInput([`expected a cluster of spec.clusters to change, got "${cluster}"`]);
  return ["spec", "clusters", index];
}

/** The key by which an entry of `workload.rollouts` names a workload of this kind, such as `statefulSet`. */
function rolloutKeyOf(kind: string): string {
  return kind.slice(0, 1).toLowerCase() + kind.slice(1);
}

function editedText(text: string, { line, removed, added }: Edit): string {
  const lines = text.split(/\r?\n/);
  const edited = [...lines.slice(0, line - 1), ...added, ...lines.slice(line - 1 + removed)];
  return edited.join(text.includes("\r\n") ? "\r\n" : "\n");
}

function yamlChanges(
  change: ScenarioChange,
  newName: string,
  settings: readonly (string | number)[],
): YamlChange | YamlChange[] {
  const cluster = change.cluster === undefined ? {} : { cluster: change.cluster };
  switch (change.kind) {
    case "restore":
      return { path: ["spec", "failures", change.entry, change.field], value: `${change.forSeconds}s` };
    case "fail": {
      const { failure, target, atSeconds, forSeconds, skipsLaterFailures } = change;
      const scope = { [change.scope]: target.length === 1 ? target[0] : target };
      const span = forSeconds === null ? {} : { for: `${forSeconds}s` };
      const value = { name: newName, kind: failure, scope, ...cluster, at: `${atSeconds}s`, ...span };
      const path = ["spec", "failures"];
      const added = { path, append: value };
      return skipsLaterFailures
        ? [{ path, without: (other) => startsAfter(other, atSeconds) }, added]
        : added;
    }
    case "scale": {
      const { workload, name, replicas, atSeconds } = change;
      const value = { at: `${atSeconds}s`, [rolloutKeyOf(workload)]: name, change: { replicas } };
      return { path: [...settings, "workload", "rollouts"], append: value };
    }
    case "nodes": {
      const { like, count, atSeconds } = change;
      return {
        path: ["spec", "topology", "joining"],
        append: { name: newName, at: `${atSeconds}s`, count, like },
      };
    }
    case "policy":
      return reconfiguring({ name: newName, ...cluster }, change.atSeconds, { policy: change.policy });
    case "timer": {
      if (change.atSeconds !== null)
        return reconfiguring({ name: newName, ...cluster }, change.atSeconds, {
          [change.timer]: `${change.seconds}s`,
        });
      const { path, isDuration } = TIMERS[change.timer];
      return { path: [...settings, ...path], value: isDuration ? `${change.seconds}s` : change.seconds };
    }
  }
}

/** Adds an actor that restarts a component with a new setting, as an operator would. */
function reconfiguring(actor: object, atSeconds: number, reconfigure: object): YamlChange {
  return { path: ["spec", "actors"], append: { ...actor, at: `${atSeconds}s`, do: [{ reconfigure }] } };
}

/**
 * Returns true if all scheduled times (`at`) of the failure are after `seconds`. Returns false for a failure
 * without `at`, such as one that occurs at random times.
 */
function startsAfter(failure: unknown, seconds: number): boolean {
  const { at } = failure as { readonly at?: unknown };
  const times = [at ?? []].flat().map((time) => parseDuration(String(time)) ?? 0);
  return times.length > 0 && times.every((us) => us > seconds * SECOND);
}
