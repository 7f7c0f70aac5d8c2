import type { ProductObjects } from "../../kube/read/products.ts";
import { MARIADB_CONNECTION, secretsOfConnection, secretsOfDatabase } from "./connections.ts";
import { GROUP } from "./names.ts";
import { MARIADB } from "./operator.ts";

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
      kinds: [
        "User",
        "Grant",
        "Database",
        "SqlJob",
        "Backup",
        "PhysicalBackup",
        "PointInTimeRecovery",
        "ExternalMariaDB",
      ],
      isHarmless: true,
    },
  ],
  createdSecrets: { MariaDB: secretsOfDatabase, Connection: secretsOfConnection },
};
