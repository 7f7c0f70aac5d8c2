/** Redis or Valkey with replicas but without Sentinel. Nothing promotes a replica. */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { REDIS_REPLICATION_PROCEDURES } from "./procedures.ts";
import { REDIS_REPLICATION_ROWS } from "./settings.ts";

export const REDIS_REPLICATION: BuiltInProfile = {
  name: "redis-replication",
  title: "Redis replication",
  rank: 150,
  sources: ["https://github.com/bitnami/charts: bitnami/redis"],
  asyncOnly: true,
  procedures: REDIS_REPLICATION_PROCEDURES,
  settingRows: REDIS_REPLICATION_ROWS,
  workloads: [
    {
      image: "(^|/)(redis|valkey)$",
      when: ["^(REDIS|VALKEY)_REPLICATION_MODE=(master|primary)"],
      deployment: true,
    },
    {
      image: "(^|/)(redis|valkey)$",
      when: ["^(REDIS|VALKEY)_REPLICATION_MODE=(slave|replica)"],
      role: "replica",
    },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release)=(.*)", "^label app.kubernetes.io/name=(.*)"],
  rule: { serves: "primary", election: "none" },
};
