/** Writes the changes made on the page into the files, so that the command line can reproduce them. */

import { valueAt } from "../../base/units/plain-data.ts";
import { parseDuration, SECOND } from "../../base/units/time.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../kube/read/texts.ts";
import { changedYaml, readFullYaml, writeYaml, type YamlChange } from "../../kube/read/yaml.ts";
import { patchedFiles } from "../../remedies/patch/unified-diff.ts";
import { DIRECTIVE } from "../../scenario/extends/merge.ts";
import { parseScenario } from "../../scenario/scenario.ts";
import { type Change, TIMERS } from "./changes.ts";
import { withProposals } from "./dossier/proposals.ts";
import type { Folder } from "./messages.ts";
import { scenariosFollowing } from "./values/consequences.ts";

type Edit = Extract<Change, { readonly kind: "edit" }>;
export type ScenarioChange = Exclude<Change, { readonly kind: "edit" | "patch" }>;

/** Applies the changes in order. Each one sees the files as the earlier ones left them. */
export function changedFolder(folder: Folder, changes: readonly Change[]): Folder {
  const texts = new Map(folder.files.map(({ path, text }) => [path, text]));
  const originals = new Map(folder.files.map((file) => [file.path, file]));
  const files = () =>
    [...texts].map(([path, text]) => {
      const original = originals.get(path);
      return original?.text === text ? original : { path, text };
    });
  for (const change of changes) {
    if (change.kind === "patch") {
      const patched = patchedFiles(change.diff, texts);
      if (patched === undefined) throw new BadInput(["expected the files for which the change was made"]);
      const before = files();
      for (const { path, text } of patched) texts.set(path, text);
      if (change.source === "fixes") {
        const applied = { path: folder.path, before, after: files(), items: change.items };
        for (const { path, text } of withProposals(applied)) texts.set(path, text);
        const following = scenariosFollowing({ ...folder, files: before }, { ...folder, files: files() });
        for (const { path, text } of following) texts.set(path, text);
      }
      continue;
    }
    const path = change.kind === "edit" ? change.path : folder.path;
    const text = texts.get(path);
    if (text === undefined) throw new BadInput([`expected a file to change, got "${path}"`]);
    texts.set(
      path,
      change.kind === "edit"
        ? editedText(text, change)
        : changedScenario(text, change, mergedData(path, files())),
    );
  }
  return { ...folder, files: files() };
}

/** Returns the scenario with all that it inherits, or undefined if it extends no other. */
function mergedData(path: string, files: Folder["files"]): unknown {
  const { document } = parseScenario(path, withTexts(NO_FILES, "", files));
  return document?.baseFiles && document.data;
}

/** Returns the scenario's text with the change applied. Everything else is preserved, including comments. */
export function changedScenario(text: string, change: ScenarioChange, merged?: unknown): string {
  const whole = merged === undefined ? text : writeYaml(merged);
  const taken = new Set([...whole.matchAll(/\bmanual-(\d+)\b/g)].map(([, number]) => Number(number)));
  let number = 1;
  while (taken.has(number)) number++;
  const changes = [yamlChanges(change, `manual-${number}`, settingsPath(whole, change))].flat();
  return changedYaml(text, [...changes.flatMap((one) => inheritedList(one, merged)), ...changes]);
}

/** A change refers to the items of a merged list, so the file first gets its own copy. Its base may serve other layouts. */
function inheritedList(change: YamlChange, merged: unknown): YamlChange[] {
  const depth = change.path.findIndex((step) => typeof step === "number");
  const path = depth < 0 ? change.path : change.path.slice(0, depth);
  const items = valueAt(merged, path);
  return Array.isArray(items) ? [{ path, value: [...items, { [DIRECTIVE]: "replace" }] }] : [];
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
