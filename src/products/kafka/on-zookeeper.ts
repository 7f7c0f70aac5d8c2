/**
 * Kafka before KRaft. The brokers need no majority of their own, because ZooKeeper elects their controller. A
 * silent broker is noticed when its session expires, 18 s after a heartbeat, and heartbeats are 6 s apart. The
 * promotion time is an estimate.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { CHART_NAME, starts } from "../../scenario/applications/patterns.ts";
import { PARTITION_MECHANISM, RACKS_ARE_ZONES } from "./partitions.ts";
import { KAFKA_PROCEDURES } from "./procedures.ts";
import { KAFKA_ROWS } from "./settings.ts";

const SIGNS = [
  starts("kafka-server-start\\S*|kafka\\.Kafka"),
  "^port 9092$",
  "^\\s*(KAFKA_(CFG_)?)?(broker[._]id|advertised[._]listeners)=",
];

export const KAFKA_ZOOKEEPER: BuiltInProfile = {
  name: "kafka-zookeeper",
  title: "Kafka on ZooKeeper",
  rank: 90,
  hasPartitionedData: true,
  // AdminUtils takes turns between brokers.
  assignsReplicasByMember: true,
  sources: ["https://github.com/apache/kafka: ZK_SESSION_TIMEOUT_MS, before version 4"],
  assumes: "writes wait for all in-sync replicas, in many even partitions",
  procedures: KAFKA_PROCEDURES,
  settingRows: KAFKA_ROWS,
  workloads: [
    {
      image: "kafka$|cp-server$",
      signs: SIGNS,
      when: ["zookeeper[._]connect\\W+\\w|^label strimzi.io/name=.*-kafka$"],
    },
  ],
  groupBy: ["^label (?:strimzi.io/cluster|app.kubernetes.io/instance|app)=(.*)", CHART_NAME],
  rule: {
    serves: "majority",
    sharded: true,
    quorum: 1,
    clients: "direct",
    detection: { uniform: { min: "12s", max: "18s" } },
    promotion: { uniform: { min: "1s", max: "3s" } },
  },
  mechanism: PARTITION_MECHANISM,
  overrides: [RACKS_ARE_ZONES],
  detectionScales: [{ setting: "zookeeper[._]session[._]timeout[._]ms\\W+(\\d+)", default: 18_000 }],
};
