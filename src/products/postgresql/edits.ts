/** How the fixes change the settings of PostgreSQL itself. */
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type {
  Acknowledgement,
  ProductEdits,
  Replication,
  ReplicationChange,
} from "../../remedies/fixes/product-edits.ts";
import { withVariables } from "../../remedies/fixes/setting-text.ts";
import type { Store } from "../../remedies/fixes/store.ts";

export const SYNCHRONOUS_COMMIT: Acknowledgement = {
  setting: "synchronous_commit",
  pattern: "synchronous_commit(?:_mode)?",
  weak: /^(off|local|false|no|0)$/i,
  strong: "on",
};

/**
 * A rule can name one of these products' profiles and override how it elects and replicates, and so describe PostgreSQL under
 * Patroni. Such a store gets their settings. The list is closed: a new product states the settings that it has in its own edits.ts.
 */
export const STAND_IN_PRODUCTS: readonly string[] = [
  "cassandra",
  "cloudnativepg",
  "cockroachdb",
  "consul",
  "elasticsearch",
  "etcd",
  "galera",
  "kafka",
  "loki",
  "minio",
  "mongodb",
  "mysql",
  "nats",
  "patroni",
  "postgresql",
  "rabbitmq",
  "redis",
  "repmgr",
  "vault",
  "zookeeper",
];

export const EDITS: ProductEdits = {
  profiles: { "postgresql-replication": { replication: synchronousStandbys } },
  // Many managers run PostgreSQL, and no other database has a setting of this name.
  otherStores: { acknowledgement: SYNCHRONOUS_COMMIT },
  otherProducts: STAND_IN_PRODUCTS,
  corrections: [
    {
      setting: /^synchronous_commit=/,
      summary: "set synchronous_commit to on",
      step: "Set synchronous_commit to on for the server, its roles and its clients.",
      cost: "Writes then wait for the disk and for any synchronous standby.",
      assumes: "no session overrides it",
    },
  ],
};

/** PostgreSQL itself has no timeout for a synchronous standby. */
export function synchronousStandbys(
  { application, targets }: Store,
  { mode, replicas }: Replication,
): ReplicationChange | undefined {
  if (mode === "semiSync") return undefined;
  const primary = targets.filter(({ workload }) => subjectOf(workload) === application.name);
  const edits = withVariables(primary, /bitnami.*postgresql/, {
    POSTGRESQL_SYNCHRONOUS_COMMIT_MODE: () => "on",
    POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS: () => String(replicas),
  });
  return { setting: "synchronous_standby_names", edits };
}
