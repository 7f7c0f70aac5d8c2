/**
 * A replica set. Each secondary calls an election after `electionTimeoutMillis` plus up to 15 % without the primary.
 * The winner accepts writes only when a heartbeat to every member has been answered or has failed (CatchupState). A
 * heartbeat to a silent member fails after `heartbeatTimeoutSecs`. If that has already happened at the election, the
 * winner sends another one and waits for the whole timeout again (prepareHeartbeatRequestV1).
 *
 * The default write concern is `majority`, except with an arbiter, where it is 1. The promotion time is an estimate.
 */

import { SECOND } from "../../base/units/time.ts";
import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { between, distributionOf, exactly, mechanism } from "../../scenario/applications/mechanism.ts";
import { CHART_NAME, starts } from "../../scenario/applications/patterns.ts";
import { MONGODB_PROCEDURES } from "./procedures.ts";
import { MONGODB_ROWS } from "./settings.ts";

/** The default of replElectionTimeoutOffsetLimitFraction. */
const ELECTION_OFFSET = 0.15;
/** The Node.js driver needed this much longer than the replica set (tools/recordings/failovers). */
const REDISCOVERY_US = between(SECOND, 8 * SECOND);

const SIGNS = [
  starts("mongod"),
  "^port 27017$",
  "--replSet[= ]|replSetName|^MONGODB_REPLICA_SET_MODE=|^MONGODB_INITIAL_PRIMARY_HOST=",
];

export const MONGODB: BuiltInProfile = {
  name: "mongodb",
  title: "MongoDB replica set",
  rank: 160,
  sources: [
    "https://www.mongodb.com/docs/manual/core/replica-set-elections/",
    "https://www.mongodb.com/docs/manual/reference/write-concern/",
    "https://github.com/mongodb/mongo: src/mongo/db/repl",
  ],
  // A former primary rolls back the writes that the new one lacks.
  rewinds: true,
  adjustable: { arbiter: true },
  procedures: MONGODB_PROCEDURES,
  settingRows: MONGODB_ROWS,
  workloads: [
    {
      image: "(^|/)(mongo|mongodb|mongodb-(community|enterprise)-server|percona-server-mongodb)$",
      signs: SIGNS,
      when: ["^MONGODB_REPLICA_SET_MODE=arbiter|^label app.kubernetes.io/component=arbiter"],
      role: "arbiter",
      onlyOne:
        "A MongoDB replica set should have only one arbiter. Replace it with a member that holds data.",
    },
    {
      image: "(^|/)(mongo|mongodb|mongodb-(community|enterprise)-server|percona-server-mongodb)$",
      signs: SIGNS,
      when: ["^MONGODB_REPLICA_SET_NAME=|--replSet|replSetName|^owner mongodbcommunity.mongodb.com/"],
      unless: ["^container .* mongos "],
    },
  ],
  groupBy: [
    "^label (?:app.kubernetes.io/instance|release)=(.*)",
    "(?:^MONGODB_REPLICA_SET_NAME=|--replSet[= ]|replSetName\\W+)([\\w-]+)",
    CHART_NAME,
  ],
  // A secondary usually has one replSetUpdatePosition in flight; recent releases allow a second (Reporter::trigger).
  commit: { transport: "serialStream" },
  rule: {
    serves: "primary",
    promotion: { uniform: { min: "200ms", max: "1s" } },
    replication: { mode: "majority" },
  },
  overrides: [
    {
      when: "^MONGODB_REPLICA_SET_MODE=arbiter|^label app.kubernetes.io/component=arbiter",
      replication: { mode: "async" },
    },
    { when: "defaultWriteConcern\\W+w\\W+1\\b", replication: { mode: "async" } },
  ],
  mechanism: mechanism(
    {
      electionTimeout: { pattern: "electionTimeoutMillis", default: "10s", unit: "ms" },
      heartbeatInterval: { pattern: "heartbeatIntervalMillis", default: "2s", unit: "ms" },
      heartbeatTimeout: { pattern: "heartbeatTimeoutSecs", default: "10s", unit: "s" },
      // The default is no limit.
      catchUpTimeout: { pattern: "catchUpTimeoutMillis", default: "1h", unit: "ms" },
    },
    ({ electionTimeout, heartbeatInterval, heartbeatTimeout, catchUpTimeout }, { voters }) => {
      const electionUs = (uniform: () => number): number =>
        electionTimeout *
        (1 + ELECTION_OFFSET * Math.min(uniform(), ...Array.from({ length: voters - 2 }, uniform)));
      const caughtUpUs = (uniform: () => number): number => {
        const electedUs = electionUs(uniform);
        const failedUs = heartbeatInterval * uniform() + heartbeatTimeout;
        return (
          electedUs + Math.min(catchUpTimeout, electedUs < failedUs ? failedUs - electedUs : heartbeatTimeout)
        );
      };
      return {
        detectionUs: distributionOf(caughtUpUs),
        crashDetectionUs: distributionOf(electionUs),
        heartbeat: { timeoutUs: electionTimeout },
        stepDownUs: exactly(electionTimeout),
        rediscoveryUs: REDISCOVERY_US,
      };
    },
  ),
};

export const PROFILES = [MONGODB];
