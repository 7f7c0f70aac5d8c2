/**
 * A replica set. Secondaries call an election after 10 s without the primary, and the documented median for the
 * whole failover is under 12 s. The default write concern is `majority`, except with an arbiter, where it is 1.
 */
import type { ApplicationProfile } from "../../schema/applications.js";
import { CHART_NAME } from "./labels.js";

export const MONGODB: ApplicationProfile = {
  name: "mongodb",
  title: "MongoDB replica set",
  sources: [
    "https://www.mongodb.com/docs/manual/core/replica-set-elections/",
    "https://www.mongodb.com/docs/manual/reference/write-concern/",
  ],
  workloads: [
    {
      image: "(^|/)(mongo|mongodb|mongodb-(community|enterprise)-server|percona-server-mongodb)$",
      when: ["^MONGODB_REPLICA_SET_MODE=arbiter|^label app.kubernetes.io/component=arbiter"],
      role: "arbiter",
      onlyOne:
        "A MongoDB replica set should have only one arbiter. Replace it with a member that holds data.",
    },
    {
      image: "(^|/)(mongo|mongodb|mongodb-(community|enterprise)-server|percona-server-mongodb)$",
      when: ["^MONGODB_REPLICA_SET_NAME=|--replSet|replSetName|^owner mongodbcommunity.mongodb.com/"],
      unless: ["^container .* mongos "],
    },
  ],
  groupBy: [
    "^label (?:app.kubernetes.io/instance|release)=(.*)",
    "(?:^MONGODB_REPLICA_SET_NAME=|--replSet[= ]|replSetName\\W+)([\\w-]+)",
    CHART_NAME,
  ],
  rule: {
    serves: "primary",
    detection: { uniform: { min: "8s", max: "11500ms" } },
    promotion: { uniform: { min: "500ms", max: "2s" } },
    stepDown: "10s",
    replication: { mode: "majority" },
  },
  overrides: [
    {
      when: "^MONGODB_REPLICA_SET_MODE=arbiter|^label app.kubernetes.io/component=arbiter",
      replication: { mode: "async" },
    },
  ],
};
