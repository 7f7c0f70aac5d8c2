/**
 * Reads what CloudNativePG's resources show of a store's backups and of its delayed replica.
 *
 * The facts are spread over several objects: a ScheduledBackup has the interval, the Cluster has the archive of the log (WAL),
 * and the Cluster or the Barman Cloud plugin's ObjectStore has the retention. None shows where a copy is kept, how long a
 * restore takes, or whether the copy is protected.
 *
 * For example, the schedule "0 0 2 * * *" and a Cluster with `backup.barmanObjectStore` and `retentionPolicy: 2w` give a backup
 * every 24h that is kept for 14d, and whose log is archived every 5m.
 *
 * Sources: api/v1 and docs/src (backup.md, wal_archiving.md, replica_cluster.md) of cloudnative-pg/cloudnative-pg, and
 * api/v1/objectstore_types.go of cloudnative-pg/plugin-barman-cloud.
 */

import { max, pairs } from "d3-array";
import {
  DAY,
  HOUR,
  MILLISECOND,
  MINUTE,
  type Micros,
  parseGoDuration,
  SECOND,
} from "../../base/units/time.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import { type CronInterval, type CronSchedule, parseCron } from "../../kube/read/cron.ts";
import { cronMinutes } from "../../kube/read/cron-times.ts";
import type { Field } from "../../kube/read/field.ts";
import { namespaceOf } from "../../kube/read/operators/custom-resources.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { nameIn, textIn } from "../../scenario/evidence/manifests.ts";
import type { ShownBackup, ShownCopies, ShownSetting } from "../../scenario/evidence/shown-copies.ts";
import type { Timer } from "../../scenario/evidence/timers.ts";
import { GROUP, isReplicaCluster } from "./operator.ts";

export const PLUGIN_GROUP = "barmancloud.cnpg.io";
export const BARMAN_PLUGIN = "barman-cloud.cloudnative-pg.io";
export const SKIP_ARCHIVING = "cnpg.io/skipWalArchiving";
/** The operator's default (pkg/postgres/configuration.go). */
const ARCHIVE_TIMEOUT = "5min";
/** Barman counts 31 days for a month (barman/retention_policies.py). */
const RETENTION_UNITS: Readonly<Record<string, Micros>> = { d: DAY, w: 7 * DAY, m: 31 * DAY };
const POSTGRESQL_UNITS: Readonly<Record<string, Micros>> = {
  "": SECOND,
  ms: MILLISECOND,
  s: SECOND,
  min: MINUTE,
  h: HOUR,
  d: DAY,
};
/** A schedule is followed for two years, or for this many backups. That is more than a week of one each minute. */
const SCHEDULE = { minutes: (2 * 366 * DAY) / MINUTE, countMax: 12_000 };

export function copiesOf(cluster: Field, configuration: PodConfiguration): ShownCopies {
  const schedules = neighboursOf(cluster, configuration.resources(GROUP, "ScheduledBackup")).filter(
    (schedule) => textIn(schedule, "spec", "cluster", "name") === nameIn(cluster),
  );
  const active = schedules.filter((schedule) => whyIdle(schedule, cluster) === undefined);
  const backups = [...Map.groupBy(active, methodOf)].flatMap(([method, ofMethod]): ShownBackup[] => {
    const every = intervalOf(ofMethod);
    if (every === undefined) return [];
    const retention = retentionOf(method, cluster, configuration);
    const archiveEvery = archiveIntervalOf(cluster, every);
    return [{ every, ...(retention && { retention }), ...(archiveEvery && { archiveEvery }) }];
  });
  const [delay] = configuration
    .resources(GROUP, "Cluster")
    .flatMap((replica) => (follows(replica, cluster) && delayOf(replica)) || [])
    .sort((a, b) => b.us - a.us);
  return {
    resource: cluster,
    archivesLog: archivesLog(cluster),
    backups: backups.sort((a, b) => a.every.us - b.every.us),
    idleSchedules: [
      ...schedules.flatMap((schedule) => whyIdle(schedule, cluster) ?? []),
      ...straySchedules(cluster, configuration),
    ],
    ...(delay && { delay }),
  };
}

/** Returns `barmanObjectStore`, `volumeSnapshot`, or the name of a plugin. */
function methodOf(schedule: Field): string {
  const method = textIn(schedule, "spec", "method") || "barmanObjectStore";
  return method === "plugin" ? textIn(schedule, "spec", "pluginConfiguration", "name") : method;
}

/** A schedule without a Cluster may be meant for this one, if only the name or only the namespace differs. */
function straySchedules(cluster: Field, configuration: PodConfiguration): string[] {
  const clusters = configuration.resources(GROUP, "Cluster");
  return configuration.resources(GROUP, "ScheduledBackup").flatMap((schedule) => {
    const [namespace, name] = [namespaceOf(schedule), textIn(schedule, "spec", "cluster", "name")];
    const isNear = namespace === namespaceOf(cluster) || name === nameIn(cluster);
    return isNear && !neighboursOf(schedule, clusters).some((other) => nameIn(other) === name)
      ? `ScheduledBackup ${nameIn(schedule)} names Cluster ${namespace}/${name}, which is not in the manifests`
      : [];
  });
}

function whyIdle(schedule: Field, cluster: Field): string | undefined {
  const subject = `ScheduledBackup ${nameIn(schedule)}`;
  if (schedule.in("spec", "suspend").value === true) return `${subject} is suspended`;
  if (parseSchedule(schedule) === undefined) return `${subject} has no valid schedule`;
  const method = methodOf(schedule);
  const isConfigured =
    cluster.in("spec", "backup", method).present || pluginOf(cluster, method) !== undefined;
  return isConfigured ? undefined : `Cluster ${nameIn(cluster)} does not configure the method of ${subject}`;
}

/**
 * The operator uses robfig/cron v1.2.0, whose first field has the seconds and whose last one is optional. A CronJob's daily
 * "0 2 * * *" therefore fires each hour. The seconds are left out here, since they shift a backup by less than a minute.
 */
export function parseSchedule(resource: Field): CronSchedule | CronInterval | undefined {
  const text = textIn(resource, "spec", "schedule").trim();
  if (text.startsWith("@")) return parseCron(text);
  const [seconds, ...fields] = text.split(/\s+/);
  if (fields.length === 4) fields.push("*");
  const schedule = parseCron(`${seconds} * * * *`) && parseCron(fields.join(" "));
  // Unlike later versions, this one takes a `*` with a step for unrestricted, so that a day must match both fields.
  const hasStar = [fields[2], fields[4]].some((field) => /[*?]/.test(field ?? ""));
  return schedule && hasStar ? { ...schedule, eitherDay: false } : schedule;
}

/** Returns undefined if the schedules do not fire twice in two years. */
function intervalOf(resources: readonly Field[]): ShownSetting | undefined {
  const series = resources
    .flatMap((resource) => parseSchedule(resource) ?? [])
    .map((schedule) => cronMinutes(schedule, 0, SCHEDULE.minutes, undefined, SCHEDULE.countMax));
  // Beyond the end of a series that was cut short, the gaps would be those of the other schedules alone.
  const end = Math.min(...series.map((minutes) => minutes[SCHEDULE.countMax - 1] ?? SCHEDULE.minutes));
  const minutes = series.flat().filter((minute) => minute <= end);
  const gap = max(pairs(minutes.sort((a, b) => a - b)), ([earlier, later]) => later - earlier);
  const source = `ScheduledBackup ${resources.map(nameIn).join(" and ")}`;
  const field = resources.length === 1 ? resources[0]?.in("spec", "schedule") : undefined;
  return gap ? { us: Math.round(gap * MINUTE), source, ...(field && { field }) } : undefined;
}

/** The operator deletes no volume snapshot, so the manifests do not show how long one is kept. */
function retentionOf(
  method: string,
  cluster: Field,
  configuration: PodConfiguration,
): Required<ShownSetting> | undefined {
  const policyIn = (resource: Field, ...path: string[]): Required<ShownSetting> | undefined => {
    const us = amountUs(textIn(resource, "spec", ...path, "retentionPolicy"), RETENTION_UNITS);
    return us
      ? {
          us,
          source: `the retentionPolicy of ${textIn(resource, "kind")} ${nameIn(resource)}`,
          field: resource.in("spec", ...path, "retentionPolicy"),
        }
      : undefined;
  };
  if (method === "barmanObjectStore") return policyIn(cluster, "backup");
  if (method !== BARMAN_PLUGIN) return undefined;
  const name = textIn(pluginOf(cluster, method), "parameters", "barmanObjectName");
  const stores = neighboursOf(cluster, configuration.resources(PLUGIN_GROUP, "ObjectStore"));
  const store = stores.find((candidate) => nameIn(candidate) === name);
  return store && policyIn(store);
}

export function archivesLog(cluster: Field): boolean {
  const hasArchive =
    cluster.in("spec", "backup", "barmanObjectStore").present ||
    enabledPlugins(cluster).some((plugin) => plugin.at("isWALArchiver").value === true);
  return hasArchive && textIn(cluster, "metadata", "annotations", SKIP_ARCHIVING) !== "enabled";
}

function archiveIntervalOf(cluster: Field, every: Timer): ShownSetting | undefined {
  if (!archivesLog(cluster)) return undefined;
  // With a timeout of 0, only a full segment is archived, and the one that a backup ends in.
  const us = Math.min(archiveTimeoutUs(cluster), every.us);
  return {
    us,
    source: `the archive_timeout of Cluster ${nameIn(cluster)}`,
    field: cluster.in("spec", "postgresql", "parameters", "archive_timeout"),
  };
}

/** It is infinite if only full segments are archived. */
export function archiveTimeoutUs(cluster: Field): Micros {
  const timeout = textIn(cluster, "spec", "postgresql", "parameters", "archive_timeout") || ARCHIVE_TIMEOUT;
  return amountUs(timeout, POSTGRESQL_UNITS) || Infinity;
}

/** A replica cluster streams from a Service of its source, or reads the archive that has the source's name. */
function follows(replica: Field, cluster: Field): boolean {
  const source = textIn(replica, "spec", "replica", "source");
  const external = sourceOf(replica);
  const host = textIn(external, "connectionParameters", "host");
  if (host !== "") {
    const [service = "", namespace = namespaceOf(replica)] = host.split(".");
    return service.replace(/-(rw|ro|r)$/, "") === nameIn(cluster) && namespace === namespaceOf(cluster);
  }
  const serverName =
    textIn(external, "barmanObjectStore", "serverName") ||
    textIn(external, "plugin", "parameters", "serverName");
  return (serverName || source) === nameIn(cluster);
}

/** Returns the item of `externalClusters` from which a replica cluster gets its log. */
export function sourceOf(replica: Field): Field | undefined {
  const source = textIn(replica, "spec", "replica", "source");
  return itemsOf(replica.in("spec", "externalClusters")).find((item) => textIn(item, "name") === source);
}

/** The delay applies only while the cluster is a replica. */
export function delayOf(cluster: Field): ShownSetting | undefined {
  const replica = cluster.in("spec", "replica");
  const us = parseGoDuration(textIn(replica, "minApplyDelay")) ?? 0;
  return isReplicaCluster(replica, nameIn(cluster)) && us > 0
    ? { us, source: `the minApplyDelay of Cluster ${nameIn(cluster)}`, field: replica.at("minApplyDelay") }
    : undefined;
}

function pluginOf(cluster: Field, name: string): Field | undefined {
  return enabledPlugins(cluster).find((plugin) => textIn(plugin, "name") === name);
}

function enabledPlugins(cluster: Field): Field[] {
  return itemsOf(cluster.in("spec", "plugins")).filter((plugin) => plugin.at("enabled").value !== false);
}

function amountUs(text: string, units: Readonly<Record<string, Micros>>): Micros | undefined {
  const [, amount, unit = ""] = /^(\d{1,6}(?:\.\d+)?) *([a-z]{0,3})$/.exec(text.trim()) ?? [];
  const unitUs = units[unit];
  return amount === undefined || unitUs === undefined ? undefined : Math.round(Number(amount) * unitUs);
}

function neighboursOf(cluster: Field, resources: readonly Field[]): Field[] {
  return resources.filter((resource) => namespaceOf(resource) === namespaceOf(cluster));
}
