/**
 * Keeps what CloudNativePG's resources show of a store's backups (scenario/evidence/cloudnativepg-copies.ts).
 *
 * These settings stand beside the addresses and credentials of object stores, and have common names such as `host` and
 * `parameters`. They are therefore listed by their whole paths instead of their names.
 */
import { isMapping } from "../../../base/units/plain-data.ts";
import { groupOf } from "../api-groups.ts";
import type { Mapping } from "../operators/manifest.ts";

/** The paths below `spec`, for each group and kind. A path passes through lists. Of a mapping at its end, only the presence is kept. */
const PATHS: Readonly<Record<string, readonly string[]>> = {
  "postgresql.cnpg.io/Cluster": [
    "backup.barmanObjectStore",
    "backup.volumeSnapshot",
    "backup.retentionPolicy",
    "plugins.name",
    "plugins.enabled",
    "plugins.isWALArchiver",
    "plugins.parameters.barmanObjectName",
    "postgresql.parameters.archive_timeout",
    "bootstrap.recovery",
    "bootstrap.pg_basebackup",
    "replica.source",
    "replica.self",
    "replica.primary",
    "externalClusters.name",
    "externalClusters.connectionParameters.host",
    "externalClusters.barmanObjectStore.serverName",
    "externalClusters.plugin.parameters.serverName",
  ],
  "postgresql.cnpg.io/ScheduledBackup": [
    "schedule",
    "suspend",
    "method",
    "cluster.name",
    "pluginConfiguration.name",
  ],
  "barmancloud.cnpg.io/ObjectStore": [
    "retentionPolicy",
    // These decide whether the object gets a warning (unmodelled.ts).
    "instanceSidecarConfiguration.resources.requests",
    "instanceSidecarConfiguration.resources.limits",
  ],
};

/** A name, a duration or a schedule. A URL or a connection string has other characters. */
const PLAIN_TEXT = /^@?[\w .*?,/-]*$/;

/** Returns the part of the `spec` to keep, or undefined if the manifest has no such settings. */
export function backupSettings({ apiVersion, kind, spec }: Mapping): Mapping | undefined {
  const paths = PATHS[`${groupOf(apiVersion)}/${String(kind)}`]?.map((path) => path.split("."));
  const kept = paths && keptPart(spec, paths);
  return isMapping(kept) ? kept : undefined;
}

function keptPart(value: unknown, paths: readonly (readonly string[])[]): unknown {
  if (Array.isArray(value)) return value.flatMap((item) => keptPart(item, paths) ?? []);
  const endsHere = paths.some((path) => path.length === 0);
  if (!isMapping(value))
    return endsHere && (typeof value !== "string" || PLAIN_TEXT.test(value)) ? value : undefined;
  if (endsHere) return {};
  const members = [...Map.groupBy(paths, ([key = ""]) => key)].flatMap(([key, ofKey]) => {
    const rests = ofKey.map((path) => path.slice(1));
    const kept = keptPart(value[key], rests);
    return kept === undefined ? [] : [[key, kept]];
  });
  return members.length === 0 ? undefined : Object.fromEntries(members);
}
