/** The settings of Kafka, RabbitMQ and NATS. */
import { present } from "../../../base/assert.ts";
import type { Field } from "../../../kube/read/field.ts";
import { namespaceOf } from "../../../kube/read/operators/custom-resources.ts";
import { podSpecOf } from "../../../kube/rules/workload-kinds.ts";
import { topicsIn } from "../partitions.ts";
import { ON } from "./reader.ts";
import {
  countAt,
  type Finding,
  ifSet,
  inClients,
  loses,
  mayStop,
  minorityOf,
  nameOf,
  type SettingRow,
  type Store,
  stops,
  unreplicated,
} from "./row.ts";

const KAFKA = ["kafka", "kafka-zookeeper"];
const BROKER_CONFIGS = "https://kafka.apache.org/documentation/#brokerconfigs";

export const KAFKA_ROWS: readonly SettingRow[] = [
  {
    profiles: KAFKA,
    source: BROKER_CONFIGS,
    find(store) {
      const factor = store.own.count("offsets_topic_replication_factor");
      const setting = `offsets.topic.replication.factor=${factor}`;
      return (
        factor !== undefined &&
        certain(weakerTopic(store, setting, "consumer groups", "__consumer_offsets", factor))
      );
    },
  },
  {
    profiles: KAFKA,
    source: BROKER_CONFIGS,
    find(store) {
      const factor = store.own.count("transaction_state_log_replication_factor");
      const inSync = store.own.count("transaction_state_log_min_isr");
      if ((factor ?? inSync) === undefined) return undefined;
      const setting = `transaction.state.log.replication.factor=${factor ?? 3} and min.isr=${inSync ?? 2}`;
      return certain(
        weakerTopic(store, setting, "transactions", "__transaction_state", factor ?? 3, inSync ?? 2),
      );
    },
  },
  {
    profiles: KAFKA,
    source: "https://kafka.apache.org/documentation/#basic_ops_add_topic",
    find: createdTopics,
  },
  {
    profiles: KAFKA,
    source: "https://kafka.apache.org/documentation/#producerconfigs_acks",
    find: (store) =>
      inClients(store, ({ text }) =>
        ifSet(text, ["acks"], ["0", "1"], (setting) => ({
          ...loses(setting, "acknowledged records are lost with their leader", "podLoss"),
          fact: store.holders > 1 ? unreplicated(store) : undefined,
        })),
      ),
  },
  {
    profiles: KAFKA,
    source: "https://kafka.apache.org/documentation/#design_uncleanleader",
    find(store) {
      const name = "unclean.leader.election.enable";
      const cluster = store.resource?.in("metadata", "name").value;
      const isInTopic = store
        .resources("kafka.strimzi.io", "KafkaTopic")
        .filter((topic) => topic.in("metadata", "labels", "strimzi.io/cluster").value === cluster)
        .some((topic) => String(topic.in("spec", "config", name).value) === "true");
      if (!isInTopic && !store.all.word("unclean_leader_election_enable", ON)) return undefined;
      const effect = "a replica that lacks acknowledged records can become the leader";
      return loses(`${name}=true`, effect, "podLoss", minInSync(store) - 1);
    },
  },
];

export const RABBITMQ_ROWS: readonly SettingRow[] = [
  {
    profiles: ["rabbitmq"],
    source: "https://www.rabbitmq.com/docs/classic-queues",
    find(store) {
      const { all, members } = store;
      const policies = partsOf(store, "Policy");
      const hasPolicy =
        all.has(/\bha-mode\b/) || policies.some((one) => one.in("spec", "definition", "ha-mode").present);
      // Version 4 has removed mirroring.
      const canMirror = members.some(({ workload }) =>
        podSpecOf(workload.object)?.containers.some(({ image }) => /rabbitmq:3\b/.test(image)),
      );
      if (hasPolicy && canMirror) return undefined;
      const effect = `messages are kept on only one node${hasPolicy ? ", and RabbitMQ 4 ignores ha-mode" : ""}`;
      const classic = (setting: string): Finding => mayStop(store, { setting, effect, after: "podLoss" });
      const queues = partsOf(store, "Queue");
      if (queues.length > 0)
        return queues.flatMap((one) =>
          typeOf(one, store) === "classic" ? classic(`the classic ${nameOf(one)}`) : [],
        );
      const isImplied = hasPolicy || all.has(/queue[._-]?type\W+classic|"queues"\s*:\s*\[\s*\{/i);
      return (
        (all.has(/x-queue-type\W+classic/) || (isImplied && !all.has(REPLICATED_QUEUES))) &&
        classic("a classic queue")
      );
    },
  },
  {
    profiles: ["rabbitmq"],
    source: "https://www.rabbitmq.com/docs/quorum-queues#replication-factor",
    find(store) {
      const key = "x-quorum-initial-group-size";
      const stated = store.all.counts(`${key}|quorum_queue_initial_cluster_size|quorum_cluster_size`);
      const sizes = partsOf(store, "Queue")
        .filter((one) => typeOf(one, store) === "quorum")
        .map((one) => countAt(one.in("spec", "arguments", key)) ?? stated[0] ?? 3);
      const size = Math.min(...(sizes.length > 0 ? sizes : stated));
      return smallerGroup(store, `a quorum queue of group size ${size}`, size);
    },
  },
  {
    profiles: ["rabbitmq"],
    source: "https://www.rabbitmq.com/docs/partitions",
    find: (store) =>
      ifSet(store.own, ["cluster_partition_handling"], ["ignore"], (setting) => ({
        setting,
        effect: "it stays split after a partition until nodes are restarted",
        after: "partition",
      })) ??
      (!store.all.has(REPLICATED_QUEUES) &&
        partsOf(store, "Queue").every((one) => typeOf(one, store) === "classic") &&
        ifSet(store.own, ["cluster_partition_handling"], ["autoheal"], (setting) =>
          loses(setting, "the losing side of a partition discards its changes", "partition"),
        )),
  },
];

export const NATS_ROWS: readonly SettingRow[] = [
  {
    profiles: ["nats"],
    source: "https://github.com/nats-io/nack: deploy/crds.yml",
    find: (store) =>
      ["Stream", "KeyValue", "ObjectStore", "Consumer"].flatMap((kind) =>
        store.resources("jetstream.nats.io", kind).flatMap((one) => {
          // A consumer inherits the replicas of its stream.
          const size = countAt(one.in("spec", "replicas")) ?? (kind === "Consumer" ? Infinity : 1);
          const isInMemory =
            (one.in("spec", "storage").value ?? (kind === "Stream" && "memory")) === "memory";
          return [
            ...smallerGroup(store, `replicas=${size} in ${nameOf(one)}`, size),
            ...(isInMemory
              ? [
                  loses(
                    `storage=memory in ${nameOf(one)}`,
                    "its messages are lost if its servers stop together",
                    "jointRestart",
                    size - 1,
                  ),
                ]
              : []),
          ];
        }),
      ),
  },
  {
    profiles: ["nats"],
    source: "https://docs.nats.io/nats-concepts/jetstream/streams",
    find(store) {
      const size = Math.min(...store.all.counts("(?:--|num_|stream_)replicas"));
      return smallerGroup(store, `replicas=${size} in a stream`, size);
    },
  },
];

const REPLICATED_QUEUES = /type\W+(quorum|stream)/i;

function minInSync({ rule }: Store): number {
  return Number(rule.configuration?.["min.insync.replicas"]) || 1;
}

/** Each call of kafka-topics.sh has its own `--config`. */
function createdTopics(store: Store): Finding[] {
  const { factor: usual } = present(
    topicsIn({ ...store.rule, topics: [] }, store.holders)[0],
    "it has the defaults",
  );
  const found = store.all.split(/kafka-topics/).flatMap((command) => {
    const inSync = command.count("--config\\W+min_insync_replicas");
    const factors = command.counts("(?:--|streams_|storage_)replication_factor");
    return (factors.length === 0 && inSync ? [usual] : factors).flatMap((factor) => {
      const setting = `a topic of replication factor ${factor}${inSync ? ` and min.insync.replicas=${inSync}` : ""}`;
      return weakerTopic(store, setting, "that topic", `created-with-factor-${factor}`, factor, inSync) || [];
    });
  });
  return [...new Map(found.map((one) => [one.setting, one])).values()];
}

/** A simulated topic that has no more replicas and needs no fewer fails whenever this one does, so there is no finding. */
function weakerTopic(
  { rule, holders }: Store,
  setting: string,
  victims: string,
  name: string,
  replicas: number,
  inSync?: number,
): Finding | false {
  const own = { name, replicas: Math.max(1, replicas), ...(inSync && { minInSync: inSync }) };
  const topics = [...(rule.topics ?? []), own];
  const { factor, minInSync } = present(topicsIn({ ...rule, topics }, holders).at(-1), "it has been added");
  if (topicsIn(rule, holders).some((one) => one.factor <= factor && one.minInSync >= minInSync)) return false;
  const spare = factor - minInSync;
  return {
    ...stops(setting, `the loss of ${spare + 1} of its brokers can stop ${victims}`, spare),
    worse: { topics },
  };
}

/** The brokers create their internal topics themselves, whereas a script may never run. */
function certain(finding: Finding | false): Finding | false {
  return finding && { ...finding, fact: finding.worse };
}

/** Returns a finding if a Raft group tolerates fewer lost pods than the cluster. */
function smallerGroup(store: Store, setting: string, size: number): Finding[] {
  if (size < 1 || minorityOf(size) >= minorityOf(store.voters)) return [];
  const tolerates = minorityOf(size);
  const effect = `the loss of ${tolerates + 1} of the pods can stop it`;
  return [mayStop(store, { setting, effect, after: "podLoss", tolerates })];
}

/** Returns the topology operator's resources for a cluster. One that is reached through a Secret can be any. */
function partsOf(store: Store, kind: string): Field[] {
  return store.resources("rabbitmq.com", kind).filter((one) => {
    const reference = one.in("spec", "rabbitmqClusterReference");
    const namespace = reference.at("namespace").value ?? namespaceOf(one);
    const name = reference.at("name").value;
    return store.members.some(
      ({ workload }) =>
        name === undefined ||
        (workload.namespace === namespace && workload.labels["app.kubernetes.io/name"] === name),
    );
  });
}

function typeOf(queue: Field, store: Store): unknown {
  const spec = queue.at("spec");
  const host = partsOf(store, "Vhost").find(
    (one) => one.in("spec", "name").value === (spec.at("vhost").value ?? "/"),
  );
  return (
    spec.at("type").value ||
    spec.in("arguments", "x-queue-type").value ||
    host?.in("spec", "defaultQueueType").value ||
    (store.own.word("default_queue_type", ["quorum", "stream"]) ?? "classic")
  );
}
