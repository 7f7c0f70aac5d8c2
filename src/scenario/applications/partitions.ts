/** Reads how Kafka replicates its partitions, from variables, arguments and server.properties. */
import { sum } from "d3-array";
import { present } from "../../base/assert.ts";
import { listText } from "../../base/words.ts";
import {
  type PartitionModel,
  REPLICATION_FACTOR_MAX,
  ROLES,
  type TopicModel,
} from "../../cluster/applications/rules/model.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { ApplicationSettings } from "../schema/applications.ts";
import type { FoundApplication } from "./detect.ts";
import { type Derived, type Mechanism, mechanism } from "./mechanism.ts";

/** Kafka's own default is 1, but a cluster that leaves it unset usually gives each topic a factor of its own. */
const ASSUMED_FACTOR = 3;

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

export const PARTITION_MECHANISM: Mechanism = {
  ...BROKER_SETTINGS,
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

/** Returns undefined unless the application is a Kafka with brokers, whose rule has not been replaced. */
export function partitionsOf(
  { members }: FoundApplication,
  settings: ApplicationSettings,
  { partitions: stated }: Derived,
): PartitionModel | undefined {
  const { serves, sharded, rackLabel, configuration = {}, topics = [] } = settings;
  const brokers = sum(members, ({ role, workload }) => (ROLES[role].holdsData ? workload.replicas : 0));
  if (stated === undefined || serves !== "majority" || !sharded || brokers === 0) return undefined;
  const hasOnlyDefaults = topics.every(isInternal);
  const alike = Map.groupBy(
    topicsIn(settings, brokers),
    (one) => `${one.factor}/${one.statedMinInSync ?? one.minInSync}`,
  );
  const all = Array.from(alike.values(), (equal): TopicModel => {
    const one = present(equal[0], "a group is not empty");
    return one.topic === undefined
      ? { ...one, ...(!hasOnlyDefaults && equal.length === 1 && { isAutoCreated: true }) }
      : {
          ...one,
          topic: listText(
            equal.flatMap(({ topic }) => topic ?? []),
            2,
          ),
        };
  });
  const first = present(all[0], "there is a topic");
  const { factor } = first;
  const isFactorUnknown = stated.factor === 0 && hasOnlyDefaults;
  // If not even the factor is known, the absence of racks says nothing.
  const hasRacks = configuration["broker.rack"] ?? (rackLabel !== undefined || isFactorUnknown);
  const isSpread = all.some((one) => one.factor < brokers);
  const assumed = [
    isFactorUnknown && factor > 1 && ("default.replication.factor" as const),
    stated.minInSync === 0 && hasOnlyDefaults && factor > 1 && ("min.insync.replicas" as const),
    hasRacks === true && rackLabel === undefined && isSpread && ("rackLabel" as const),
  ];
  return {
    ...first,
    ...(all.length > 1 && { others: all.slice(1) }),
    lagTimeUs: stated.lagTimeUs,
    ...(hasRacks === true && { rackLabel: rackLabel ?? LABEL_ZONE }),
    assumed: assumed.filter((name) => name !== false),
  };
}

type Topic = NonNullable<ApplicationSettings["topics"]>[number];

/** Returns the topics that a rule simulates, beginning with the one that has the brokers' defaults, if that counts. */
export function topicsIn(
  { configuration = {}, topics = [] }: ApplicationSettings,
  brokers: number,
): TopicModel[] {
  const replicas = Number(configuration["default.replication.factor"] ?? 0);
  const usual = replicas > 0 || topics.every(isInternal) ? [{ replicas: replicas || ASSUMED_FACTOR }] : [];
  return [...usual, ...topics].map((one: Omit<Topic, "name"> & { name?: string }) => {
    const factor = Math.min(one.replicas, brokers, REPLICATION_FACTOR_MAX);
    const stated = one.minInSync ?? (Number(configuration["min.insync.replicas"]) || 1);
    return {
      ...(one.name !== undefined && { topic: one.name }),
      factor,
      // Kafka's effectiveMinIsr has the same bound.
      minInSync: Math.min(stated, factor),
      ...(stated > factor && { statedMinInSync: stated }),
    };
  });
}

function isInternal({ name }: Topic): boolean {
  return name.startsWith("__");
}
