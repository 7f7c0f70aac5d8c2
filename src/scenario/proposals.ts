/**
 * Finds the values that a fix has chosen, which `proposed` in `spec.assumptions` records.
 *
 * The real system may not have such a value yet, so a printed report must not call it stated. As with a placeholder, the
 * record has the value, and counts only while the field still has it. For example, `{ object: deployment/shop/web, field:
 * spec.replicas, value: 2 }` counts until the user gives web another number of replicas.
 *
 * One entry records all fixes that were applied together. If the user has changed some of its values, the names in the text
 * of each fix tell which fixes still hold. For example, "web: replicas 1 → 2" outlasts another number of nodes in centre b.
 */
import { isDeepEqual, listAt, textAt, valueAt } from "../base/units/plain-data.ts";
import { nameText } from "../base/words.ts";
import { Problems } from "../kube/read/problems.ts";
import type { TextFile } from "../kube/read/texts.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { readYaml } from "../kube/read/yaml-reader.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { matchingPaths } from "./assumptions.ts";
import type { ProposedValue, ScenarioSpec } from "./schema/scenario.ts";

export interface Proposal {
  /** Describes each fix that the files still have in full, with its questions. */
  readonly fixes: readonly string[];
  /** The values of the system that are still as the fixes left them. */
  readonly values: readonly CurrentValue[];
  /** Those of `values` that `fixes` does not describe. */
  readonly leftovers: readonly Leftover[];
  /** The values with which a fix has restated the load. They belong to the model, so nobody has to make such a change. */
  readonly restated: readonly CurrentValue[];
}

/** What remains of a fix after the user has changed a part of it. */
export interface Leftover {
  readonly value: CurrentValue;
  /** Those of the fixes that may have chosen the value. */
  readonly questions: readonly string[];
}

export interface CurrentValue extends ProposedValue {
  /** It starts at the manifest of `object`, or else at the scenario's `spec`. */
  readonly path: YamlPath;
}

/** `files` returns the scenario's input files. It is called only if a fix has changed a manifest. */
export function proposalsOf(spec: ScenarioSpec, files: () => readonly TextFile[]): Proposal[] {
  const entries = spec.assumptions ?? [];
  const needsManifests = entries.some(({ proposed = [] }) => proposed.some(({ object }) => object));
  const manifests = manifestsIn(needsManifests ? files() : []);
  const currentOf = (recorded: ProposedValue): CurrentValue | [] => {
    const data = recorded.object === undefined ? spec : manifests.get(recorded.object);
    const path =
      data &&
      matchingPaths(data, recorded.field).find((match) => isDeepEqual(valueAt(data, match), recorded.value));
    return path ? { ...recorded, path } : [];
  };
  return entries.flatMap(({ text, proposed = [] }): Proposal | [] => {
    const ofSystem = proposed.filter((recorded) => !isLoad(recorded));
    const values = ofSystem.flatMap(currentOf);
    const restated = proposed.filter(isLoad).flatMap(currentOf);
    if (values.length + restated.length === 0) return [];
    const changed = ofSystem.filter((recorded) => Array.isArray(currentOf(recorded)));
    return { ...remainingFixes(text.split("\n"), values, changed), values, restated };
  });
}

function isLoad({ object, field }: ProposedValue): boolean {
  return object === undefined && /(?:^|\.)workload\.load\b/.test(field);
}

function remainingFixes(
  all: readonly string[],
  values: readonly CurrentValue[],
  changed: readonly ProposedValue[],
): Pick<Proposal, "fixes" | "leftovers"> {
  if (changed.length === 0) return { fixes: all, leftovers: [] };
  // Any fix may have chosen a value that none names.
  const originsOf = (value: ProposedValue): readonly string[] => {
    const naming = all.filter((fix) => namesOwnerOf(fix, value));
    return naming.length > 0 ? naming : all;
  };
  const outdated = new Set(changed.flatMap(originsOf));
  const fixes = all.filter((fix) => !outdated.has(fix) && values.some((value) => namesOwnerOf(fix, value)));
  const leftovers = values.flatMap((value) => {
    const others = originsOf(value).filter((fix) => !fixes.includes(fix));
    return others.length === 0 ? [] : { value, questions: others.flatMap(questionsIn) };
  });
  return { fixes, leftovers };
}

/** The owner is the object, or an item on the way to the field. A pool's name is often a plain word, such as `nodes`. */
function namesOwnerOf(fix: string, { object, field }: ProposedValue): boolean {
  const items = Array.from(field.matchAll(/(?<!nodePools)\[(?!\d*\])([^\]]+)\]/g), ([, name = ""]) => name);
  const words = fix.split(/[\s/,:;()?]+|\.(?:\s|$)/);
  return (object === undefined ? items : [object]).some((owner) =>
    words.includes(nameText(owner).replace(/.*\//, "")),
  );
}

/** The questions follow the description of a fix. */
function questionsIn(fix: string): string[] {
  const sentences = fix.split(/(?<=[.?]) /);
  const first = sentences.findIndex((sentence) => sentence.endsWith("?"));
  return first < 0 ? [] : [sentences.slice(first).join(" ")];
}

/** Returns the Kubernetes objects as they are written, by names such as `deployment/shop/web`. */
export function manifestsIn(files: readonly TextFile[]): Map<string, object> {
  const objects = files
    .flatMap(({ path, text }) => readYaml(text, path, new Problems()))
    .flatMap(({ data }) => (textAt(data, "kind").endsWith("List") ? listAt(data, "items") : [data]));
  return new Map(
    objects.flatMap((object) => {
      const [kind, name] = [textAt(object, "kind"), textAt(object, "metadata", "name")];
      const namespace = textAt(object, "metadata", "namespace") || "default";
      if (kind === "" || kind === "Scenario" || name === "") return [];
      return [[subjectOf({ kind, metadata: { namespace, name } }), object as object]];
    }),
  );
}
