/** MySQL or MariaDB with asynchronous replicas. Nothing promotes a replica. */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { MYSQL_REPLICATION_PROCEDURES } from "./procedures.ts";
import { MYSQL_REPLICATION_ROWS } from "./settings.ts";

export const MYSQL_REPLICATION: BuiltInProfile = {
  name: "mysql-replication",
  title: "MySQL replication",
  rank: 60,
  sources: ["https://github.com/bitnami/charts: bitnami/mysql, bitnami/mariadb"],
  procedures: MYSQL_REPLICATION_PROCEDURES,
  settingRows: MYSQL_REPLICATION_ROWS,
  workloads: [
    { image: "(^|/)(mysql|mariadb)$", when: ["^(MYSQL|MARIADB)_REPLICATION_MODE=master"] },
    { image: "(^|/)(mysql|mariadb)$", when: ["^(MYSQL|MARIADB)_REPLICATION_MODE=slave"], role: "replica" },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release)=(.*)", "^label app.kubernetes.io/name=(.*)"],
  rule: { serves: "primary", election: "none" },
};

export const PROFILES = [MYSQL_REPLICATION];
