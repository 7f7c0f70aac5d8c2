/** Decides which item of a base's list an item of an extending file refers to. */
import { isMapping, mappingAt } from "../../base/units/plain-data.ts";
import { fullReference, workloadReference } from "../scalars.ts";

/** The fields that serve as an item's name, by the key of its list. Any other list uses `name`. */
const NAME_FIELDS = new Map<unknown, readonly string[]>([
  ...["rules", "data", "load", "timings", "overrides", "placement", "stores"].map(
    (list) => [list, ["of"]] as const,
  ),
  ["storage", ["class"]],
  ["assumptions", ["text"]],
  ["profiles", ["schedulerName", "name"]],
  // The `patchMergeKey` tags in k8s.io/api/core/v1.
  ["ports", ["containerPort", "port"]],
  ["volumeMounts", ["mountPath"]],
  ["topologySpreadConstraints", ["topologyKey"]],
]);

/** The fields that identify an item without a name. They apply only if a `$patch` directive asks for a merge. */
const OTHER_FIELDS = new Map<unknown, readonly string[]>([
  ["links", ["between", "from", "to"]],
  ["calls", ["from", "to"]],
  ["copies", ["from", "to"]],
  ["traffic", ["service", "host", "path", "method"]],
  ["objectives", ["metric", "of", "under"]],
]);

export function hasOtherKeys(list: unknown): boolean {
  return OTHER_FIELDS.has(list);
}

/** Returns the name of a mapping in the list with the key `list`, if it has one. */
export function nameOf(item: unknown, list: unknown): string | undefined {
  if (!isMapping(item)) return undefined;
  const { name, namespace } = mappingAt(item, "metadata");
  if (list === "objects" && name !== undefined) return `${item.kind} ${namespace ?? "default"}/${name}`;
  return fieldsText(item, NAME_FIELDS.get(list) ?? ["name"]);
}

/** Items with equal keys are the same item. One that no field identifies is compared as a whole. */
export function keyOf(item: unknown, list: unknown): string {
  if (!isMapping(item)) return textOf(item);
  const { $patch: _, ...fields } = item;
  return nameOf(item, list) ?? fieldsText(item, OTHER_FIELDS.get(list) ?? []) ?? textOf(fields);
}

/** Returns the fields by which an extending file refers to an item. */
export function keyFields(item: unknown, list: unknown): Readonly<Record<string, unknown>> {
  const only = (data: unknown, fields: readonly string[]) =>
    Object.fromEntries(Object.entries(mappingAt(data)).filter(([field]) => fields.includes(field)));
  if (list === "objects")
    return {
      ...only(item, ["apiVersion", "kind"]),
      metadata: only(mappingAt(item, "metadata"), ["name", "namespace"]),
    };
  return only(
    item,
    nameOf(item, list) === undefined ? (OTHER_FIELDS.get(list) ?? []) : (NAME_FIELDS.get(list) ?? ["name"]),
  );
}

function fieldsText(item: Readonly<Record<string, unknown>>, fields: readonly string[]): string | undefined {
  const texts = fields.flatMap((field) => {
    const values = [item[field] ?? []].flat().map((value) => {
      const workload = field === "of" ? workloadReference.safeParse(value).data : undefined;
      return workload === undefined ? textOf(value) : fullReference(workload);
    });
    return values.length === 0 ? [] : [values.sort().join(" and ")];
  });
  return texts.length === 0 ? undefined : texts.join(" ");
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(textOf).join(", ")}]`;
  if (!isMapping(value)) return String(value);
  const members = Object.entries(value).map(([key, member]) => `${key}: ${textOf(member)}`);
  return `{${members.sort().join(", ")}}`;
}
