/** Fields of a document set by path: what a sweep or a study does to the file that it starts from. */
import type { z } from "zod";
import type { YamlPath } from "../kube/read/yaml-document.js";
import { pathInData } from "./aliases.js";
import { isSameStep } from "./spellings.js";

/** One field set. */
export interface Setting {
  /** Below spec. */
  readonly path: YamlPath;
  readonly value: unknown;
  /** Where it is written, from the document's root. */
  readonly writtenAt: YamlPath;
}

/** The data with fields set; a setting that finds no list or mapping on its way sets nothing and is told of. */
export function withSettings(
  schema: z.ZodType,
  spec: unknown,
  settings: readonly Setting[],
  missed: (setting: Setting) => void,
): unknown {
  return settings.reduce((data, setting) => {
    const changed = withValue(data, pathInData(schema, data, setting.path), setting.value);
    if (changed === undefined) missed(setting);
    return changed ?? data;
  }, spec);
}

/** Where the author wrote what stands at a path of a cell's document: the last setting that holds it, or the path itself. */
export function writtenAt(settings: readonly Setting[]): (path: YamlPath) => YamlPath {
  return (path) => {
    const setting = settings.findLast(({ path: set }) =>
      set.every((step, index) => isSameStep(path[index + 1], step)),
    );
    return setting === undefined ? path : [...setting.writtenAt, ...path.slice(setting.path.length + 1)];
  };
}

/** Steps of a path such as `network.links[0].oneWay`; undefined where it is none. */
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

/** A copy with the value at the path; mappings that are missed on the way are made, items of lists are not. */
function withValue(data: unknown, path: YamlPath, value: unknown): unknown {
  const [step, ...rest] = path;
  if (step === undefined) return value;
  if (typeof step === "number") {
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
