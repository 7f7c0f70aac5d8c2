/**
 * Notices when a user edits a pod template in a saved snapshot. The saved pods still have the old template,
 * so the edit would otherwise have no effect until a pod is replaced. Each saved workload therefore carries a
 * hash of its template, and the pods of a workload whose hash no longer matches are created anew.
 */
import { isMapping } from "../../base/units/plain-data.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { ANNOTATION_SNAPSHOT_TEMPLATE, TEMPLATE_EDITED } from "../api/well-known.ts";
import type { Field } from "./field.ts";

type Mapping = Readonly<Record<string, unknown>>;

/** Hashes a template as it is written in a file, with FNV-1a. The order of keys does not matter. */
export function templateStamp(template: unknown): string {
  const text = JSON.stringify(template ?? null, (_, value: unknown) => {
    if (typeof value === "bigint") return String(value);
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return `fnv-${(hash >>> 0).toString(16)}`;
}

/** Replaces a stamp that does not match the object's template with `TEMPLATE_EDITED`. */
export function withCheckedStamp(object: KubernetesObject, field: Field): KubernetesObject {
  const { annotations } = object.metadata;
  const stamp = annotations[ANNOTATION_SNAPSHOT_TEMPLATE];
  if (stamp === undefined || stamp === templateStamp(field.in("spec", "template").value)) return object;
  const marked = { ...annotations, [ANNOTATION_SNAPSHOT_TEMPLATE]: TEMPLATE_EDITED };
  return { ...object, metadata: { ...object.metadata, annotations: marked } };
}

/** Keeps a change that Seatrial makes to a manifest from looking like an edit of its template. */
export function withRenewedStamp(changed: Mapping, original: Mapping): Mapping {
  const stampOf = ({ spec }: Mapping): string => templateStamp(isMapping(spec) ? spec.template : undefined);
  const { metadata } = changed;
  if (!isMapping(metadata) || !isMapping(metadata.annotations)) return changed;
  const stamp = metadata.annotations[ANNOTATION_SNAPSHOT_TEMPLATE];
  if (stamp === undefined || stamp !== stampOf(original)) return changed;
  const annotations = { ...metadata.annotations, [ANNOTATION_SNAPSHOT_TEMPLATE]: stampOf(changed) };
  return { ...changed, metadata: { ...metadata, annotations } };
}
