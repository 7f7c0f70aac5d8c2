/**
 * Overrides fields of a document by path. A study uses this to derive its variants from the base document.
 */
import type { z } from "zod";
import type { YamlDocument, YamlPath } from "../kube/read/yaml-document.ts";
import { pathInData } from "./aliases.ts";
import { isSameStep } from "./spellings.ts";

/** A new value for one field. */
export interface Setting {
  /** The path of the field in the data that is changed. */
  readonly path: YamlPath;
  readonly value: unknown;
  /** The path, from the document's root, at which the user wrote the value. */
  readonly writtenAt: YamlPath;
  /** Set if the value is the whole content of this file. */
  readonly document?: YamlDocument;
}

/**
 * Returns a copy of the data with the settings applied. If a setting's path does not fit the data, the
 * setting is skipped and passed to `onInvalidPath`.
 */
export function withSettings(
  schema: z.ZodType,
  spec: unknown,
  settings: readonly Setting[],
  onInvalidPath: (setting: Setting) => void,
): unknown {
  return settings.reduce((data, setting) => {
    const changed = withValue(data, pathInData(schema, data, setting.path), setting.value);
    if (changed === undefined) onInvalidPath(setting);
    return changed ?? data;
  }, spec);
}

/**
 * Returns a function that finds where the user wrote the value at a given path, for error messages. If
 * settings override that path, the result points into the last of those settings. Otherwise the path is
 * returned unchanged.
 */
export function writtenAt(settings: readonly Setting[]): (path: YamlPath) => YamlPath {
  return (path) => {
    const setting = settings.findLast(({ path: set }) =>
      set.every((step, index) => isSameStep(path[index + 1], step)),
    );
    return setting === undefined ? path : [...setting.writtenAt, ...path.slice(setting.path.length + 1)];
  };
}

/** Splits a path such as `network.links[0].oneWay` into steps. Returns undefined if the syntax is invalid. */
export function parsePath(text: string): YamlPath | undefined {
  const step = /(?:^|\.)([A-Za-z_][\w-]*)|\[([0-9]+)\]|\["([^"]*)"\]/y;
  const path: (string | number)[] = [];
  while (step.lastIndex < text.length) {
    const found = step.exec(text);
    if (found === null) return undefined;
    path.push(found[1] ?? found[3] ?? Number(found[2]));
  }
  return path.length === 0 ? undefined : path;
}

/**
 * Returns a copy with `value` at `path`. Missing mappings are created, and a list can grow by one item. Returns undefined if the path leads
 * through a missing list item or a value of the wrong type.
 */
function withValue(data: unknown, path: YamlPath, value: unknown): unknown {
  const [step, ...rest] = path;
  if (step === undefined) return value;
  if (typeof step === "number") {
    if (Array.isArray(data) && step === data.length && rest.length === 0) return [...data, value];
    if (!Array.isArray(data) || step >= data.length) return undefined;
    const inner = withValue(data[step], rest, value);
    return inner === undefined
      ? undefined
      : data.map((item: unknown, index) => (index === step ? inner : item));
  }
  if (data !== undefined && data !== null && (typeof data !== "object" || Array.isArray(data)))
    return undefined;
  const mapping = (data ?? {}) as Readonly<Record<string, unknown>>;
  const inner = withValue(mapping[step], rest, value);
  return inner === undefined ? undefined : { ...mapping, [step]: inner };
}
