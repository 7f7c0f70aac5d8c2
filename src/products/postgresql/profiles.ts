/** Streaming replication without a failover manager. */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { POSTGRESQL_REPLICATION_PROCEDURES } from "./procedures.ts";
import { POSTGRESQL_ROWS } from "./settings.ts";

const POSTGRESQL_REPLICATION: BuiltInProfile = {
  name: "postgresql-replication",
  title: "PostgreSQL replication",
  rank: 40,
  sources: ["https://github.com/bitnami/charts: bitnami/postgresql"],
  procedures: POSTGRESQL_REPLICATION_PROCEDURES,
  settingRows: POSTGRESQL_ROWS,
  workloads: [
    { image: "(^|/)postgres(ql)?$", when: ["^POSTGRES(QL)?_REPLICATION_MODE=master"] },
    { image: "(^|/)postgres(ql)?$", when: ["^POSTGRES(QL)?_REPLICATION_MODE=slave"], role: "replica" },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release)=(.*)", "^label app.kubernetes.io/name=(.*)"],
  // By default, Bitnami's image writes synchronous_standby_names without ANY, which means FIRST (libpostgresql.sh).
  commit: { awaits: "first" },
  rule: { serves: "primary", election: "none" },
  overrides: [1, 2, 3].map((replicas) => ({
    when: `^POSTGRES(QL)?_NUM_SYNCHRONOUS_REPLICAS=[${replicas}-9]`,
    replication: { mode: "sync", replicas },
  })),
};

export const PROFILES = [POSTGRESQL_REPLICATION];
