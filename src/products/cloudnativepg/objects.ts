import type { Field } from "../../kube/read/field.ts";
import type { ProductObjects } from "../../kube/read/products.ts";
import { ANNOTATION_CLASSES, FIELD_CLASSES } from "./fields.ts";
import { CLOUDNATIVEPG_CLUSTER, CLOUDNATIVEPG_POOLER, GROUP } from "./operator.ts";
import { STORE_SECRETS } from "./secrets.ts";

/** The kept paths are those that show a store's backups and its standbys. */
export const OBJECTS: ProductObjects = {
  operators: [CLOUDNATIVEPG_CLUSTER, CLOUDNATIVEPG_POOLER],
  kinds: [
    {
      group: GROUP,
      kinds: ["Cluster"],
      keptPaths: [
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
    },
    {
      group: GROUP,
      kinds: ["ScheduledBackup"],
      harmless: "it only takes backups, which count if the scenario damages data",
      keptPaths: ["schedule", "suspend", "method", "cluster.name", "pluginConfiguration.name"],
    },
    {
      group: GROUP,
      kinds: ["Backup", "Database", "DatabaseRole", "ImageCatalog", "ClusterImageCatalog"],
      harmless: "it only describes one backup, images, users or databases",
    },
    {
      group: "barmancloud.cnpg.io",
      kinds: ["ObjectStore"],
      effectOf: backupSidecarEffect,
      keptPaths: [
        "retentionPolicy",
        // These decide whether the object gets a warning.
        "instanceSidecarConfiguration.resources.requests",
        "instanceSidecarConfiguration.resources.limits",
      ],
    },
  ],
  annotations: [{ keys: ["cnpg.io/(hibernation|reconciliationLoop|skipWalArchiving)"] }],
  annotationClasses: ANNOTATION_CLASSES,
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  storeReferences: [
    {
      group: GROUP,
      kinds: ["ScheduledBackup", "Backup", "Database", "Pooler"],
      proxyKinds: ["Pooler"],
      field: "cluster",
      storeKind: "Cluster",
      serviceSuffix: "-rw",
    },
  ],
  createdSecrets: {
    // The names are in "Connecting from an application" and "Certificates" of its manual.
    Cluster: (_, name) =>
      ["app", "superuser", "ca", "server", "replication"].map((suffix) => `${name}-${suffix}`),
  },
};

/** An ObjectStore creates no pods, but sizes the sidecar that the Barman Cloud plugin adds to those of a Cluster. */
function backupSidecarEffect(store: Field): string | undefined {
  const resources = store.in("spec", "instanceSidecarConfiguration", "resources");
  return resources.at("requests").present || resources.at("limits").present
    ? "the pods of its Clusters lack the resources of the plugin's sidecar"
    : undefined;
}
