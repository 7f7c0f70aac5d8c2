import type { Field } from "../../kube/read/field.ts";
import type { ProductObjects } from "../../kube/read/products.ts";
import { MARIADB_CONNECTION, secretsOfConnection, secretsOfDatabase } from "./connections.ts";
import { ANNOTATION_CLASSES, FIELD_CLASSES } from "./fields.ts";
import { GROUP } from "./names.ts";
import { MARIADB } from "./operator.ts";
import { STORE_SECRETS } from "./secrets.ts";

/** The fields with which a backup or an SqlJob chooses nodes or volumes, or takes capacity. */
const JOB_PLACEMENT = [
  "nodeSelector",
  "affinity",
  "resources.requests",
  "resources.limits",
  "storage.persistentVolumeClaim",
  "storage.volume",
  "stagingStorage",
];

/** An operator's `fields` apply to the resources of all operators, so fields with common names are kept by their paths. */
export const OBJECTS: ProductObjects = {
  operators: [MARIADB, MARIADB_CONNECTION],
  kinds: [
    {
      group: GROUP,
      kinds: ["MariaDB"],
      keptPaths: ["agent", "initContainer"].flatMap((container) =>
        ["requests.cpu", "requests.memory", "limits.cpu", "limits.memory"].map(
          (amount) => `replication.${container}.resources.${amount}`,
        ),
      ),
    },
    { group: GROUP, kinds: ["Connection"], keptPaths: ["secretName"] },
    {
      group: GROUP,
      kinds: ["MaxScale"],
      isInSnapshot: true,
      effectOf: () => "its proxy pods, its Services and its failover are missing",
    },
    { group: GROUP, kinds: ["Restore"], effectOf: () => "the database keeps its data, and keeps serving" },
    {
      group: GROUP,
      kinds: ["SqlJob", "Backup", "PhysicalBackup"],
      effectOf: jobEffect,
      keptPaths: JOB_PLACEMENT,
    },
    {
      group: GROUP,
      kinds: ["User", "Grant", "Database", "PointInTimeRecovery", "ExternalMariaDB"],
      harmless: "it only describes users, databases or a backup's source",
    },
  ],
  annotationClasses: ANNOTATION_CLASSES,
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  createdSecrets: { MariaDB: secretsOfDatabase, Connection: secretsOfConnection },
};

function jobEffect(resource: Field): string | undefined {
  return JOB_PLACEMENT.some((path) => resource.in("spec", ...path.split(".")).present)
    ? "its Jobs and their volumes are missing"
    : undefined;
}
