/** Applies the settings with which no partition would have refused writes, to the brokers and to every topic that is replicated alike. */
import { valueAt } from "../../base/units/plain-data.ts";
import { listText, nameText } from "../../base/words.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import { operatorId } from "../../kube/read/operators/operator.ts";
import { defineFixes, RANK } from "../../remedies/fixes/fix.ts";
import { BEFORE, scenarioOnlyStep } from "../../remedies/fixes/manual-steps.ts";
import { rewritten, values } from "../../remedies/fixes/setting-text.ts";
import { resourceOf, type Store } from "../../remedies/fixes/store.ts";
import { ofStore } from "../../remedies/fixes/stores/proposal.ts";
import type { Edit, WrittenObject } from "../../remedies/manifests/edits.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";
import { STRIMZI_KAFKA } from "./strimzi.ts";

const KAFKA = operatorId(STRIMZI_KAFKA);
const DEFAULT_FACTOR = "default.replication.factor";
const MIN_IN_SYNC = "min.insync.replicas";
/** With fewer, an acknowledged write can be on one broker. */
const IN_SYNC_MIN = 2;
/** Kafka's documentation pairs it with two replicas in sync. */
const USUAL_FACTOR = 3;

/** The change of one kind of number, which the brokers and the topics have under their own names. */
interface Setting {
  readonly ofBrokers: readonly [string, ...string[]];
  /** Its key in a topic of a rule, and the mapping and key in a KafkaTopic. */
  readonly ofTopic: readonly [rule: "replicas" | "minInSync", path: readonly string[], key: string];
  readonly to: number;
  readonly isChanged: (old: number) => boolean;
}

/** With `factorMin`, a higher replication factor is at least that, if there are enough brokers. */
const numbers = (factorMin: number) =>
  ofStore((store, { cause }) => {
    const { remedy, factor = 0, minInSync = 0, topic } = cause?.facts?.partitions ?? {};
    if (remedy === undefined) return undefined;
    if (remedy.minInSync < Math.min(minInSync, IN_SYNC_MIN))
      return {
        obstacle:
          "A min.insync.replicas of 1 would risk acknowledged writes, so Kafka needs more brokers or zones.",
      };
    if (remedy.minInSync < minInSync)
      return {
        summary: `${MIN_IN_SYNC} ${minInSync} -> ${remedy.minInSync}`,
        cost: `An acknowledged write is then on at least ${remedy.minInSync} brokers, instead of ${minInSync}.`,
        stepsAfter: statedTopicSteps(store, (old) => old >= minInSync, remedy.minInSync),
        ...changed(store, false, {
          ofBrokers: [MIN_IN_SYNC, "transaction.state.log.min.isr"],
          ofTopic: ["minInSync", ["spec", "config"], MIN_IN_SYNC],
          to: remedy.minInSync,
          isChanged: (old) => old >= minInSync,
        }),
      };
    if (remedy.factor === factor) return undefined;
    const to = Math.max(remedy.factor, Math.min(factorMin, store.holders));
    const isAssumed = topic === undefined && !store.settings.configuration?.[DEFAULT_FACTOR];
    return {
      summary: `replication factor ${factor} -> ${to}`,
      cost: "More replicas take more storage and traffic.",
      // A higher min.insync.replicas, which can be part of the same patch, needs the replicas to be there.
      stepsBefore: [
        `${BEFORE} give ${to} replicas to each partition of ${nameText(store.application.name)} that has ${factor}, including those of the internal topics, and wait until they are in sync. Use kafka-reassign-partitions.sh, because a partition that exists keeps its replicas.`,
      ],
      ...changed(store, isAssumed, {
        ofBrokers: [
          DEFAULT_FACTOR,
          "offsets.topic.replication.factor",
          "transaction.state.log.replication.factor",
        ],
        ofTopic: ["replicas", ["spec"], "replicas"],
        to,
        isChanged: (old) => old === factor,
      }),
    };
  });

const racks = ofStore((store, { cause }) => {
  if (!cause?.facts?.partitions?.remedy?.byZone) return undefined;
  const kafka = resourceOf(store, KAFKA);
  return {
    summary: "rack awareness by zone",
    cost: "Replication then crosses zones.",
    stepsAfter: [
      `Once the brokers of ${nameText(store.application.name)} have restarted with their racks, reassign the existing partitions over the zones with kafka-reassign-partitions.sh. They do not move by themselves.`,
    ],
    edits: kafka && setMembers(kafka, ["spec", "kafka", "rack"], { topologyKey: LABEL_ZONE }),
    rule: {
      rackLabel: LABEL_ZONE,
      ...(store.settings.configuration?.["broker.rack"] === false && {
        configuration: { "broker.rack": true },
      }),
    },
    setting: "broker.rack",
  };
});

/** A higher replication factor alone would still acknowledge a write that is on one broker. */
const twoInSync = ofStore((store, { cause }) => {
  const { remedy, factor = 0, minInSync = IN_SYNC_MIN } = cause?.facts?.partitions ?? {};
  if (
    remedy === undefined ||
    remedy.factor === factor ||
    minInSync >= IN_SYNC_MIN ||
    store.holders < USUAL_FACTOR
  )
    return undefined;
  return {
    summary: `${MIN_IN_SYNC} ${minInSync} -> ${IN_SYNC_MIN}`,
    cost: "Writes stop while fewer than two replicas are in sync.",
    stepsBefore: [
      `Do not raise ${MIN_IN_SYNC} of ${nameText(store.application.name)} while a partition has only one replica in sync, because that partition can then refuse writes.`,
    ],
    stepsAfter: statedTopicSteps(store, (old) => old < IN_SYNC_MIN, IN_SYNC_MIN),
    ...changed(store, !store.settings.configuration?.[MIN_IN_SYNC], {
      ofBrokers: [MIN_IN_SYNC, "transaction.state.log.min.isr"],
      ofTopic: ["minInSync", ["spec", "config"], MIN_IN_SYNC],
      to: IN_SYNC_MIN,
      isChanged: (old) => old < IN_SYNC_MIN,
    }),
  };
});

export const FIXES = defineFixes({
  partitions: {
    rank: RANK.setting,
    alternatives: [[numbers(USUAL_FACTOR), twoInSync, racks], [numbers(1), racks], [racks]],
  },
});

/** `isAssumed` is true if nothing states the brokers' default. */
function changed(
  store: Store,
  isAssumed: boolean,
  { ofBrokers, ofTopic: [key, path, field], to, isChanged }: Setting,
) {
  const [usual] = ofBrokers;
  const { configuration = {}, topics = [] } = store.settings;
  const isOld = (value: unknown): boolean => value !== undefined && isChanged(Number(value));
  const rule = {
    ...((isAssumed || isOld(configuration[usual])) && { configuration: { [usual]: to } }),
    ...(topics.some((one) => isOld(one[key])) && {
      topics: topics.map((one) => (isOld(one[key]) ? { ...one, [key]: to } : one)),
    }),
  };
  const kafka = resourceOf(store, KAFKA);
  if (kafka === undefined) {
    const next = (old: string) => (isOld(old) ? to : old);
    const edits = rewritten(store.targets, values({ [ofBrokers.join("|").replaceAll(".", "_")]: next }));
    return { rule, setting: usual, edits: isAssumed ? undefined : edits };
  }
  const set = (source: WrittenObject, at: readonly string[], name: string): Edit[] =>
    isOld(valueAt(source.manifest, [...at, name])) || (isAssumed && name === usual)
      ? setMembers(source, at, { [name]: to })
      : [];
  const edits = [
    ...ofBrokers.flatMap((name) => set(kafka, ["spec", "kafka", "config"], name)),
    ...topicsOf(store, kafka).flatMap((topic) => set(topic, path, field)),
  ];
  return { rule, setting: usual, edits };
}

/** No manifest configures a topic that a rule lists, and its own setting overrides that of the brokers. */
function statedTopicSteps(
  { application, stated }: Store,
  isChanged: Setting["isChanged"],
  to: number,
): string[] {
  const names = (stated.topics ?? []).flatMap(({ name, minInSync }) =>
    minInSync !== undefined && isChanged(minInSync) ? name : [],
  );
  if (names.length === 0) return [];
  const topics = `${names.length === 1 ? "topic" : "topics"} ${listText(names, names.length)}`;
  return [scenarioOnlyStep(`Set ${MIN_IN_SYNC} to ${to} for the ${topics} of ${nameText(application.name)}`)];
}

function topicsOf({ targets }: Store, { manifest }: WrittenObject): WrittenObject[] {
  const [name, namespace] = ["name", "namespace"].map((key) => valueAt(manifest, ["metadata", key]));
  return (targets[0]?.manifests.written.all() ?? []).filter(
    (one) =>
      one.key.startsWith(`KafkaTopic.kafka.strimzi.io/${namespace ?? "default"}/`) &&
      valueAt(one.manifest, ["metadata", "labels", "strimzi.io/cluster"]) === name,
  );
}
