/** Compiles the partitions of a broker whose writes wait for the in-sync replicas, as in Kafka. */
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
import type { Derived, PartitionSettings } from "./mechanism.ts";

/** Kafka's own default is 1, but a cluster that leaves it unset usually gives each topic a factor of its own. */
const ASSUMED_FACTOR = 3;

/** Returns undefined unless the application has partitions and brokers, and its rule has not been replaced. */
export function partitionsOf(
  { members, profile }: FoundApplication,
  settings: ApplicationSettings,
  { partitions: stated }: Derived,
): PartitionModel | undefined {
  const { serves, sharded, rackLabel, configuration = {}, topics = [] } = settings;
  const brokers = sum(members, ({ role, workload }) => (ROLES[role].holdsData ? workload.replicas : 0));
  if (stated === undefined || serves !== "majority" || !sharded || brokers === 0) return undefined;
  const names = present(
    profile?.mechanism?.partitionSettings,
    "a mechanism with partitions names their settings",
  );
  const hasOnlyDefaults = topics.every(isInternal);
  const alike = Map.groupBy(
    topicsIn(settings, brokers, names),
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
  const hasRacks = configuration[names.hasRacks] ?? (rackLabel !== undefined || isFactorUnknown);
  const isSpread = all.some((one) => one.factor < brokers);
  const assumed = [
    isFactorUnknown && factor > 1 && ({ about: "factor", setting: names.factor } as const),
    stated.minInSync === 0 &&
      hasOnlyDefaults &&
      factor > 1 &&
      ({ about: "minInSync", setting: names.minInSync } as const),
    hasRacks === true &&
      rackLabel === undefined &&
      isSpread &&
      ({ about: "racks", setting: "rackLabel" } as const),
  ];
  return {
    ...first,
    ...(all.length > 1 && { others: all.slice(1) }),
    lagTimeUs: stated.lagTimeUs,
    ...(hasRacks === true && { rackLabel: rackLabel ?? LABEL_ZONE }),
    assumed: assumed.filter((assumption) => assumption !== false),
  };
}

type Topic = NonNullable<ApplicationSettings["topics"]>[number];

/** Returns the topics that a rule simulates, beginning with the one that has the brokers' defaults, if that counts. */
export function topicsIn(
  { configuration = {}, topics = [] }: ApplicationSettings,
  brokers: number,
  names: PartitionSettings,
): TopicModel[] {
  const replicas = Number(configuration[names.factor] ?? 0);
  const usual = replicas > 0 || topics.every(isInternal) ? [{ replicas: replicas || ASSUMED_FACTOR }] : [];
  return [...usual, ...topics].map((one: Omit<Topic, "name"> & { name?: string }) => {
    const factor = Math.min(one.replicas, brokers, REPLICATION_FACTOR_MAX);
    const stated = one.minInSync ?? (Number(configuration[names.minInSync]) || 1);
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
