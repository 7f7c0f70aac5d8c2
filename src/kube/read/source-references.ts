/** Lists the Secrets and ConfigMaps that a pod's containers read, by their names and keys. It looks at no value. */

import type { Field } from "./field.ts";
import { fieldsAt, textsAt } from "./store-secrets.ts";

export interface SourceReference {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
  /** It is absent if the container is given all entries. */
  readonly key?: string;
  readonly by: "variable" | "import" | "volume";
  /** The name of the variable or the volume. It is "" for an import with `envFrom`. */
  readonly givenAs: string;
  readonly isOptional: boolean;
  readonly field: Field;
}

const PREFIXES = [
  ["ConfigMap", "configMap"],
  ["Secret", "secret"],
] as const;

export function sourceReferencesOf(container: Field, podSpec: Field): SourceReference[] {
  const mounted = textsAt(container, "volumeMounts.name");
  return PREFIXES.flatMap(([kind, prefix]) => [
    ...fieldsAt(container, "env").flatMap((variable) =>
      referencesIn(variable.in("valueFrom", `${prefix}KeyRef`), kind, "variable", variable),
    ),
    ...fieldsAt(container, `envFrom.${prefix}Ref`).flatMap((source) => referencesIn(source, kind, "import")),
    ...fieldsAt(podSpec, "volumes")
      .filter((volume) => textsAt(volume, "name").some((name) => mounted.includes(name)))
      .flatMap((volume) =>
        [volume.at(prefix), ...fieldsAt(volume, `projected.sources.${prefix}`)].flatMap((source) =>
          referencesIn(source, kind, "volume", volume),
        ),
      ),
  ]);
}

function referencesIn(
  source: Field,
  kind: SourceReference["kind"],
  by: SourceReference["by"],
  variableOrVolume?: Field,
): SourceReference[] {
  const [name] = [...textsAt(source, "name"), ...textsAt(source, "secretName")];
  if (name === undefined) return [];
  const [givenAs = ""] = variableOrVolume ? textsAt(variableOrVolume, "name") : [];
  const isOptional = source.at("optional").value === true;
  const whole = { kind, name, by, givenAs, isOptional, field: variableOrVolume?.at("name") ?? source };
  const keys = [...textsAt(source, "key"), ...textsAt(source, "items.key")];
  return keys.length === 0 ? [whole] : keys.map((key) => ({ ...whole, key }));
}
