/** Finds the settings that a diagnosis can blame in the user's manifests. */

import {
  clusterObjectKey,
  type ObjectLines,
  placeOfSetting,
  SETTINGS,
  type Setting,
  type SettingLines,
  settingLinesOf,
} from "../../base/metrics/settings.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { subjectOf } from "../rules/workload-kinds.ts";
import type { Field } from "./field.ts";
import type { YamlPath } from "./yaml-document.ts";

/** Returns the field at a path, or the nearest parent that is present, which is where the field would be added. */
export function nearestField(object: Field, path: YamlPath): Field {
  let field = object;
  for (const step of path) {
    const below = typeof step === "string" ? field.at(step) : field.list()[step];
    if (below?.present !== true) break;
    field = below;
  }
  return field;
}

/** Returns the path of a setting in an object, or undefined if the setting is no field of a manifest. */
export function pathOfSetting(object: Field, setting: Setting): YamlPath | undefined {
  const [parent, ...path] = placeOfSetting(setting) ?? [];
  if (parent !== "pod" && parent !== "container") return parent && path;
  const kind = object.at("kind").value;
  const template = kind === "CronJob" ? ["spec", "jobTemplate", "spec", "template"] : ["spec", "template"];
  const pod = kind === "Pod" ? ["spec"] : [...template, "spec"];
  if (setting === "volumes" && object.at("spec").at("volumeClaimTemplates").present)
    return ["spec", "volumeClaimTemplates"];
  if (parent === "pod") return [...pod, ...path];
  // The run does not say which of several containers is at fault.
  const containers = nearestField(object, [...pod, "containers"]).value;
  return [
    ...pod,
    "containers",
    ...(Array.isArray(containers) && containers.length === 1 ? [0, ...path] : []),
  ];
}

/** The kinds of which a diagnosis can blame a field. */
const BLAMED_KINDS = new Set([
  "Deployment",
  "StatefulSet",
  "DaemonSet",
  "Job",
  "CronJob",
  "Service",
  "PodDisruptionBudget",
  "ResourceQuota",
  "HorizontalPodAutoscaler",
  "NodePool",
]);

/**
 * Adds an object to `table`. Finding a line parses the document again, and few objects are ever blamed, so the entry is
 * a getter. A copy of the table, such as the one in a shard, has plain values.
 */
export function addSettingLines(
  table: ObjectLines,
  object: KubernetesObject,
  field: Field,
  shownName: (file: string) => string,
  cluster?: string,
): void {
  if (!BLAMED_KINDS.has(object.kind)) return;
  const get = (): SettingLines => {
    const lines = (Object.keys(SETTINGS) as Setting[]).flatMap((setting) => {
      const path = pathInObject(object.kind, field, setting);
      return path ? [[setting, nearestField(field, path).position()] as const] : [];
    });
    return settingLinesOf(field.file, lines, shownName);
  };
  const subject = subjectOf(object);
  const objects = objectsByTable.getOrInsertComputed(table, () => new Map());
  for (const key of cluster === undefined ? [subject] : [subject, clusterObjectKey(cluster, subject)]) {
    Object.defineProperty(table, key, { get, enumerable: true, configurable: true });
    objects.set(key, { kind: object.kind, field });
  }
}

/** A table is plain data that a shard stores, so the manifests behind it are kept beside it. */
const objectsByTable = new WeakMap<ObjectLines, Map<string, { kind: string; field: Field }>>();

/** Returns the field of the user's documents that has a setting, or would have it, for each object in `table`. */
export function fieldsOfSetting(table: ObjectLines, setting: Setting) {
  return [...(objectsByTable.get(table) ?? [])].flatMap(([key, { kind, field }]) => {
    const path = pathInObject(kind, field, setting);
    return path ? [{ key, ...field.origin(path) }] : [];
  });
}

function pathInObject(kind: string, object: Field, setting: Setting): YamlPath | undefined {
  const applies = (kind === "Service") === (placeOfSetting(setting)?.[0] === "service");
  return applies ? pathOfSetting(object, setting) : undefined;
}
