/**
 * Kafka in KRaft mode. A silent broker is fenced when its session expires, 9 s after its last heartbeat, and
 * heartbeats are 2 s apart. The same time is used for a lost controller, whose election is faster, because its
 * partitions wait for the fencing.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { CHART_NAME, starts } from "../../scenario/applications/patterns.ts";
import { PARTITION_MECHANISM, RACKS_ARE_ZONES } from "./partitions.ts";
import { KAFKA_PROCEDURES } from "./procedures.ts";
import { KAFKA_ROWS } from "./settings.ts";

const SIGNS = [
  starts("kafka-server-start\\S*|kafka\\.Kafka"),
  "^port (9092|9093)$",
  "controller[._]quorum[._](voters|bootstrap)",
];

export const KAFKA: BuiltInProfile = {
  name: "kafka",
  title: "Kafka",
  rank: 70,
  hasPartitionedData: true,
  sources: [
    "https://kafka.apache.org/documentation/: broker.session.timeout.ms, broker.heartbeat.interval.ms, controller.quorum.election.timeout.ms",
    "https://github.com/strimzi/strimzi-kafka-operator: Labels.java",
  ],
  assumes:
    "writes wait for all in-sync replicas, in many even partitions; every request needs the controllers, although only a change of leader does",
  procedures: KAFKA_PROCEDURES,
  settingRows: KAFKA_ROWS,
  workloads: [
    {
      image: "kafka$|cp-server$",
      signs: SIGNS,
      when: ["^label strimzi.io/broker-role=false|process[._]roles\\W+controller"],
      unless: ["process[._]roles\\W+(controller\\W+)?broker\\b(?![._])"],
      role: "controller",
    },
    {
      image: "kafka$|cp-server$",
      signs: SIGNS,
      when: ["^label strimzi.io/controller-role=true|process[._]roles\\W+(broker,\\s*)?controller"],
    },
    {
      image: "kafka$|cp-server$",
      signs: SIGNS,
      when: ["^label strimzi.io/broker-role=true|process[._]roles\\W+broker"],
      role: "replica",
    },
  ],
  groupBy: ["^label (?:strimzi.io/cluster|app.kubernetes.io/instance)=(.*)", CHART_NAME],
  rule: {
    serves: "majority",
    sharded: true,
    clients: "direct",
    detection: { uniform: { min: "7s", max: "9s" } },
    promotion: { uniform: { min: "1s", max: "3s" } },
  },
  mechanism: PARTITION_MECHANISM,
  overrides: [RACKS_ARE_ZONES],
  detectionScales: [{ setting: "broker[._]session[._]timeout[._]ms\\W+(\\d+)", default: 9000 }],
};
