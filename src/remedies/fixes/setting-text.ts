/** Edits the variables, arguments and files from which a store's settings are read. Secrets stay as they are. */
import { isMapping, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import { type Edit, keyOfManifest, type WrittenObject } from "../manifests/edits.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";

/** It gets `NAME=text`, and returns undefined if that is not the place of the setting. */
export type Rewrite = (text: string) => string | undefined;

/** Returns undefined if no text that can be edited is the place of the setting. */
export function rewritten(targets: readonly FixTarget[], rewrite: Rewrite): Edit[] | undefined {
  const places = targets.flatMap(({ workload, manifests }) =>
    manifests.configuration.settingsOf(workload).flatMap(({ name, text, field }): Edit[][] => {
      const manifest = field.manifest().value;
      const source = isMapping(manifest) ? manifests.written.get(keyOfManifest(manifest)) : undefined;
      if (source === undefined || source.manifest.kind === "Secret") return [];
      const at = field.origin([]).path;
      // The field of a variable is its name.
      const path = at.at(-3) === "env" ? [...at.slice(0, -1), "value"] : at;
      const old = valueAt(source.manifest, path);
      if (typeof old !== "string" || !text.endsWith(old)) return [];
      const line = `${name}=${text}`;
      const value = rewrite(line)?.slice(line.length - old.length);
      if (value === undefined) return [];
      return [value === old ? [] : [{ op: "set", object: source.key, path, value }]];
    }),
  );
  return places.length === 0 ? undefined : places.flat();
}

/**
 * The same for the fields of an operator's resource that have the name of the setting, at any depth of its `spec`. A setting
 * within another text stays, because a statement of a bootstrap script has no effect on a store that exists.
 */
export function rewrittenFields(targets: readonly FixTarget[], name: string, rewrite: Rewrite): Edit[] {
  const editsAt = (source: WrittenObject, path: readonly string[]): Edit[] =>
    Object.entries(mappingAt(source.manifest, ...path)).flatMap(([key, old]) => {
      if (key !== name) return editsAt(source, [...path, key]);
      const value = rewrite(`${key}=${old}`)?.slice(key.length + 1);
      return value === undefined || value === String(old) ? [] : setMembers(source, path, { [key]: value });
    });
  const resources = targets.flatMap(({ source, manager }) => (source && manager !== undefined ? source : []));
  return [...new Set(resources)].flatMap((source) => editsAt(source, ["spec"]));
}

/** Replaces the values of settings outside comments. In each name, which is a pattern, `_` stands for any separator or none. */
export function values(changes: Readonly<Record<string, (old: string) => string | number>>): Rewrite {
  return (text) => {
    const found = Object.entries(changes)
      .map(([name, next]) => {
        const key = `(?<![a-z0-9])(?:${name.replaceAll("_", "[._-]{0,2}")})[ \\t"'\\\\=:]+`;
        return { next, pattern: new RegExp(`(?<!(?:^|[\\s=])#.*)(${key})(\\w+)`, "gim") };
      })
      .filter(({ pattern }) => text.search(pattern) >= 0);
    if (found.length === 0) return undefined;
    return found.reduce(
      (one, { next, pattern }) => one.replace(pattern, (_, key, old) => `${key}${next(old)}`),
      text,
    );
  };
}

/** Gives variables to the first container with such an image, or returns undefined. `value` gets the present one. */
export function withVariables(
  targets: readonly FixTarget[],
  image: RegExp,
  variables: Readonly<Record<string, (old: string | undefined) => string>>,
): Edit[] | undefined {
  for (const { source, paths } of targets) {
    const containers = [...(paths.pod ?? []), "containers"];
    const index = itemsAt(source?.manifest, containers).findIndex((one) => image.test(String(one.image)));
    if (source === undefined || index < 0) continue;
    const path = [...containers, index, "env"];
    const env = itemsAt(source.manifest, path);
    let { length } = env;
    if (env.some(({ name, valueFrom }) => String(name) in variables && valueFrom)) return undefined;
    return Object.entries(variables).flatMap(([name, value]): Edit[] => {
      const at = env.findIndex((one) => one.name === name);
      return at < 0
        ? [
            {
              op: "set",
              object: source.key,
              path: [...path, length++],
              value: { name, value: value(undefined) },
            },
          ]
        : setMembers(source, [...path, at], { value: value(String(env[at]?.value ?? "")) });
    });
  }
  return undefined;
}
