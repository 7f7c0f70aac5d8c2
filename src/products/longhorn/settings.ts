/** Reads Longhorn's global settings. Source: "Customizing Default Settings" in Longhorn's documentation. */

import { valueAt } from "../../base/units/plain-data.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";

export const DELETION_POLICIES = [
  "do-nothing",
  "delete-statefulset-pod",
  "delete-deployment-pod",
  "delete-both-statefulset-and-deployment-pod",
] as const;
export type DeletionPolicy = (typeof DELETION_POLICIES)[number];

/** Longhorn's global settings, and a parameter of the class. */
export interface LonghornSettings {
  readonly nodeDownPodDeletionPolicy?: DeletionPolicy | undefined;
  readonly rwxVolumeFastFailover?: boolean | undefined;
  readonly shareManagerNodeSelector?: Labels | undefined;
}

/** The name of each setting, by its key in the `defaultSettings` of the Helm chart. */
export const LONGHORN_NAMES = {
  nodeDownPodDeletionPolicy: "node-down-pod-deletion-policy",
  rwxVolumeFastFailover: "rwx-volume-fast-failover",
} as const;
const KEYS = Object.keys(LONGHORN_NAMES) as (keyof typeof LONGHORN_NAMES)[];
const CONFIG_MAP = "longhorn-default-setting";
export const LONGHORN_FILE = "default-setting.yaml";

type Source = (manifest: unknown, key: keyof typeof LONGHORN_NAMES) => unknown;

/** The sources by `group/kind`. A later one overrides an earlier one, and a Setting has the value that is in force. */
const SOURCES: Readonly<Record<string, Source>> = {
  "helm.toolkit.fluxcd.io/HelmRelease": (one, key) =>
    valueAt(one, ["spec", "values", "defaultSettings", key]),
  "helm.cattle.io/HelmChart": chartValue,
  "helm.cattle.io/HelmChartConfig": chartValue,
  "/ConfigMap": (one, key) =>
    nameOf(one) === CONFIG_MAP
      ? valueAt(parsed(valueAt(one, ["data", LONGHORN_FILE])), [LONGHORN_NAMES[key]])
      : undefined,
  "longhorn.io/Setting": (one, key) =>
    nameOf(one) === LONGHORN_NAMES[key] ? valueAt(one, ["value"]) : undefined,
};

/** Returns the simulated settings among these manifests. Longhorn skips an invalid value too. */
export function longhornSettingsIn(manifests: readonly unknown[]): LonghornSettings {
  const valuesOf = (key: keyof typeof LONGHORN_NAMES): string[] =>
    Object.entries(SOURCES).flatMap(([source, read]) =>
      manifests.filter((one) => sourceOf(one) === source).map((one) => String(read(one, key))),
    );
  const policy = valuesOf("nodeDownPodDeletionPolicy")
    .flatMap((value) => DELETION_POLICIES.filter((known) => known === value))
    .at(-1);
  const isFast = valuesOf("rwxVolumeFastFailover").findLast((one) => one === "true" || one === "false");
  return {
    ...(policy && { nodeDownPodDeletionPolicy: policy }),
    ...(isFast && { rwxVolumeFastFailover: isFast === "true" }),
  };
}

/** Returns the manifest and the field in which a setting takes effect, if Longhorn is installed or configured by one of these. */
export function longhornPlaceIn<Source extends { readonly manifest: unknown }>(
  sources: readonly Source[],
  key: keyof typeof LONGHORN_NAMES,
): [Source, string[]] | undefined {
  const chart = ["spec", "chart", "spec", "chart"];
  const places: [source: string, name: string[], value: string, field: string[]][] = [
    ["longhorn.io/Setting", ["metadata", "name"], LONGHORN_NAMES[key], ["value"]],
    ["/ConfigMap", ["metadata", "name"], CONFIG_MAP, ["data", LONGHORN_FILE]],
    ["helm.toolkit.fluxcd.io/HelmRelease", chart, "longhorn", ["spec", "values", "defaultSettings", key]],
  ];
  for (const [source, name, value, field] of places) {
    const found = sources.find(
      ({ manifest }) => sourceOf(manifest) === source && valueAt(manifest, name) === value,
    );
    if (found !== undefined) return [found, field];
  }
  return undefined;
}

export function hasLonghornSettings(manifest: unknown): boolean {
  return sourceOf(manifest) in SOURCES && Object.keys(longhornSettingsIn([manifest])).length > 0;
}

/** Returns a manifest of the same source that has nothing but these settings, for a reduced copy. */
export function reducedLonghornSettings(manifest: unknown): Record<string, unknown> {
  const settings = longhornSettingsIn([manifest]);
  const named = KEYS.flatMap((key) =>
    key in settings ? [[LONGHORN_NAMES[key], String(settings[key])]] : [],
  );
  const source = sourceOf(manifest);
  if (source === "longhorn.io/Setting") return { value: named[0]?.[1] };
  if (source === "/ConfigMap")
    return { data: { [LONGHORN_FILE]: JSON.stringify(Object.fromEntries(named)) } };
  return { spec: { values: { defaultSettings: settings } } };
}

function chartValue(manifest: unknown, key: keyof typeof LONGHORN_NAMES): unknown {
  return (
    valueAt(manifest, ["spec", "set", `defaultSettings.${key}`]) ??
    valueAt(manifest, ["spec", "values", "defaultSettings", key]) ??
    valueAt(parsed(valueAt(manifest, ["spec", "valuesContent"])), ["defaultSettings", key])
  );
}

function sourceOf(manifest: unknown): string {
  const kind = valueAt(manifest, ["kind"]);
  return `${kind === "ConfigMap" ? "" : groupOf(valueAt(manifest, ["apiVersion"]))}/${kind}`;
}

function nameOf(manifest: unknown): unknown {
  return valueAt(manifest, ["metadata", "name"]);
}

function parsed(text: unknown): unknown {
  return typeof text === "string" ? readYaml(text, LONGHORN_FILE, new Problems())[0]?.data : undefined;
}
