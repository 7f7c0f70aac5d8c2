/** Writes the changes made on the page into the files, so that the command line can reproduce them. */

import { parseDuration, SECOND } from "../../base/units/time.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import { changedYaml, type YamlChange } from "../../kube/read/yaml.js";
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
  return changedYaml(text, [yamlChanges(change, `manual-${number}`)].flat());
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

function yamlChanges(change: ScenarioChange, newName: string): YamlChange | YamlChange[] {
  switch (change.kind) {
    case "restore":
      return { path: ["spec", "failures", change.entry, change.field], value: `${change.forSeconds}s` };
    case "fail": {
      const { failure, target, atSeconds, forSeconds, skipsLaterFailures } = change;
      const scope = { [change.scope]: target.length === 1 ? target[0] : target };
      const span = forSeconds === null ? {} : { for: `${forSeconds}s` };
      const value = { name: newName, kind: failure, scope, at: `${atSeconds}s`, ...span };
      const path = ["spec", "failures"];
      const added = { path, append: value };
      return skipsLaterFailures
        ? [{ path, without: (other) => startsAfter(other, atSeconds) }, added]
        : added;
    }
    case "scale": {
      const { workload, name, replicas, atSeconds } = change;
      const value = { at: `${atSeconds}s`, [rolloutKeyOf(workload)]: name, change: { replicas } };
      return { path: ["spec", "workload", "rollouts"], append: value };
    }
    case "nodes": {
      const { like, count, atSeconds } = change;
      return {
        path: ["spec", "topology", "joining"],
        append: { name: newName, at: `${atSeconds}s`, count, like },
      };
    }
    case "policy":
      return reconfiguring(newName, change.atSeconds, { policy: change.policy });
    case "timer": {
      if (change.atSeconds !== null)
        return reconfiguring(newName, change.atSeconds, { [change.timer]: `${change.seconds}s` });
      const { path, isDuration } = TIMERS[change.timer];
      return { path, value: isDuration ? `${change.seconds}s` : change.seconds };
    }
  }
}

/** Adds an actor that restarts a component with a new setting, as an operator would. */
function reconfiguring(name: string, atSeconds: number, reconfigure: object): YamlChange {
  return { path: ["spec", "actors"], append: { name, at: `${atSeconds}s`, do: [{ reconfigure }] } };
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
