/** Builds CloudNativePG's resources. */
import { object } from "../../scenario/evidence/objects.ts";

const VERSION = "postgresql.cnpg.io/v1";
const PLUGIN = "barman-cloud.cloudnative-pg.io";

export const cluster = (spec: object = {}, name = "db") =>
  object(VERSION, "Cluster", name, { spec: { instances: 1, storage: { size: "1Gi" }, ...spec } });

export const scheduled = (schedule: string, spec: object = {}, name = "nightly") =>
  object(VERSION, "ScheduledBackup", name, { spec: { schedule, cluster: { name: "db" }, ...spec } });

export const barman = (retentionPolicy?: string) => ({
  backup: {
    barmanObjectStore: { destinationPath: "s3://backups" },
    ...(retentionPolicy && { retentionPolicy }),
  },
});

export const BY_PLUGIN = { method: "plugin", pluginConfiguration: { name: PLUGIN } };

export const plugin = (fields: object = {}) => ({
  plugins: [{ name: PLUGIN, isWALArchiver: true, parameters: { barmanObjectName: "bucket" }, ...fields }],
});

export const objectStore = (retentionPolicy: string, spec: object = {}) =>
  object("barmancloud.cnpg.io/v1", "ObjectStore", "bucket", { spec: { retentionPolicy, ...spec } });

export const delayed = (minApplyDelay: string, source: object, replica: object = { enabled: true }) =>
  cluster(
    {
      replica: { source: "origin", minApplyDelay, ...replica },
      externalClusters: [{ name: "origin", ...source }],
    },
    "late",
  );

export const streams = (host: string) => ({ connectionParameters: { host } });
