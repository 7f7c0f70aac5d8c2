/** Plain data in which a string may hold more YAML, like an inline patch or the `values` of an Application. */
import { isDeepEqual, isMapping, valueAt, withValue } from "../../base/units/plain-data.ts";
import { Problems } from "../../kube/read/problems.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import { spliceYaml } from "../../kube/read/yaml-splice.ts";
import { withoutValue } from "../../remedies/manifests/edits.ts";

export function parsed(text: string, file = ""): YamlDocument[] {
  return readManifestYaml(text, file, new Problems());
}

/** The values of each Application are asked for many times in a row. */
const RECENT_TEXTS_MAX = 256;
const recent = new Map<string, unknown>();

/** Returns the data of the first document in a string. */
export function dataIn(text: string): unknown {
  if (recent.size >= RECENT_TEXTS_MAX) recent.clear();
  return recent.getOrInsertComputed(text, () => parsed(text)[0]?.data);
}

/** Returns the number of steps after which the path enters a string, or -1. */
export function stringDepth(data: unknown, path: YamlPath): number {
  return path.findIndex((_, depth) => typeof valueAt(data, path.slice(0, depth)) === "string");
}

export function deepValue(data: unknown, path: YamlPath): unknown {
  const depth = stringDepth(data, path);
  if (depth < 0) return valueAt(data, path);
  return valueAt(dataIn(String(valueAt(data, path.slice(0, depth)))), path.slice(depth));
}

/** Sets a field, or removes it if `value` is undefined. The YAML in a string keeps its comments. */
export function withDeepValue(data: unknown, path: YamlPath, value: unknown): unknown {
  const changed = (from: unknown, steps: YamlPath): unknown =>
    value === undefined ? (withoutValue(from, steps) ?? {}) : withValue(from, steps, value);
  const depth = stringDepth(data, path);
  if (depth < 0) return changed(data, path);
  const text = String(valueAt(data, path.slice(0, depth)));
  const ending = text === "" || text.endsWith("\n") ? "" : "\n";
  const before = dataIn(text);
  const after = changed(before, path.slice(depth));
  const edited =
    before === undefined
      ? text + ending + writeYaml(after)
      : spliceYaml(text + ending, before, after, "\n").text;
  return withValue(data, path.slice(0, depth), edited.slice(0, edited.length - ending.length));
}

/** An empty value of these fields differs from a missing one. */
const EMPTY_MATTERS = /^(?:emptyDir|selector|(?:label|namespace|pod)Selector)$/;

/** Returns the deepest paths at which two values differ. As in Kubernetes, null is the same as a missing value. */
export function differingPaths(a: unknown, b: unknown, path: YamlPath = []): YamlPath[] {
  if (isDeepEqual(a ?? null, b ?? null)) return [];
  if (isEmpty(a) && isEmpty(b) && !EMPTY_MATTERS.test(String(path.at(-1)))) return [];
  const below = (step: string | number): YamlPath[] =>
    differingPaths(valueAt(a, [step]), valueAt(b, [step]), [...path, step]);
  if (isMapping(a) && isMapping(b)) return Object.keys({ ...a, ...b }).flatMap(below);
  return Array.isArray(a) && Array.isArray(b) && a.length === b.length
    ? [...a.keys()].flatMap(below)
    : [path];
}

export function isEmpty(value: unknown): boolean {
  return value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
}

export function isScalar(value: unknown): boolean {
  return value !== undefined && typeof value !== "object";
}

export function startsWith(path: YamlPath, prefix: YamlPath): boolean {
  return prefix.every((step, depth) => path[depth] === step);
}

/** Returns every value below `data` with its path, each parent before its members. */
export function entriesBelow(data: unknown, path: YamlPath = []): { path: YamlPath; value: unknown }[] {
  if (typeof data !== "object" || data === null) return [];
  return Object.entries(data).flatMap(([key, value]) => {
    const own = [...path, Array.isArray(data) ? Number(key) : key];
    return [{ path: own, value }, ...entriesBelow(value, own)];
  });
}

/** A text that is equal for equal data. */
export function identityOf(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
}
