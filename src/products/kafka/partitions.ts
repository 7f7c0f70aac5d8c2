/** Reads how Kafka replicates its partitions, from variables, arguments and server.properties. */
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import { type Mechanism, mechanism, type PartitionSettings } from "../../scenario/applications/mechanism.ts";

/** Confluent's and Apache's images prefix a variable with KAFKA_, and Bitnami's with KAFKA_CFG_. */
function named(setting: string): string {
  return `(?<![\\w.])(?:KAFKA_(?:CFG_)?)?${setting.replaceAll(".", "[._]")}`;
}

const RACK = `${named("broker.rack")}[=: "']+`;

/** A count of 0 means that it is not stated. One constant for all brokers is no rack awareness. */
const BROKER_SETTINGS = mechanism(
  {
    "default.replication.factor": { pattern: named("default.replication.factor"), default: 0 },
    "min.insync.replicas": { pattern: named("min.insync.replicas"), default: 0 },
    "broker.rack": {
      pattern: `${RACK}(?:\\S*\\$|([\\w.-]+)[^\\w.-][^]*${RACK}(?!\\1(?![\\w.-]))\\w)`,
      default: false,
    },
    "replica.lag.time.max.ms": { pattern: named("replica.lag.time.max.ms"), default: "30s", unit: "ms" },
  },
  (values) => ({
    partitions: {
      factor: values["default.replication.factor"],
      minInSync: values["min.insync.replicas"],
      lagTimeUs: values["replica.lag.time.max.ms"],
    },
  }),
);

export const PARTITION_SETTINGS: PartitionSettings = {
  factor: "default.replication.factor",
  minInSync: "min.insync.replicas",
  hasRacks: "broker.rack",
};

export const PARTITION_MECHANISM: Mechanism = {
  ...BROKER_SETTINGS,
  partitionSettings: PARTITION_SETTINGS,
  // The expansion of Strimzi's resources gives the brokers one such variable for each KafkaTopic.
  read(text) {
    const lines = new Map(
      Array.from(text.matchAll(/^KafkaTopic (\S+)=(\d+)(?:\/(\d+))?$/gm), (line) => [line[1], line]),
    );
    const topics = Array.from(lines.values(), ([, name = "", replicas, minInSync]) => ({
      name,
      replicas: Number(replicas),
      ...(minInSync && { minInSync: Number(minInSync) }),
    }));
    return topics.length === 0 ? {} : { topics };
  },
};

export const RACKS_ARE_ZONES = { when: `${RACK}\\S*\\$(?:\\([^)\\n]*|\\S*)zone`, rackLabel: LABEL_ZONE };
