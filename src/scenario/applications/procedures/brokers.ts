/** The procedures of Kafka, RabbitMQ and NATS JetStream. */
import type { ProcedureRow } from "../../schema/procedures.ts";

const MIRROR_MAKER =
  "https://github.com/strimzi/strimzi-kafka-operator: documentation/modules/configuring/con-mm2-recovery.adoc";
const KAFKA = "https://github.com/apache/kafka";
const RABBITMQ = "https://www.rabbitmq.com/docs";
const NATS = "https://github.com/nats-io/nats.docs: running-a-nats-service";

/** An unclean leader election needs a working controller, so it is no way to force a quorum. */
export const KAFKA_PROCEDURES: ProcedureRow[] = [
  {
    step: "switchover",
    command:
      "Reorder the replicas, then `kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type preferred --all-topic-partitions`",
    requires: ["quorum"],
    source: `${KAFKA}: docs/operations/basic-kafka-operations.md`,
  },
  {
    step: "rebuildReplica",
    command: "Start the broker without data; mirror into a former primary cluster from scratch",
    data: "copied",
    source: `${KAFKA}: docs/design/design.md`,
  },
  {
    step: "promoteCluster",
    command: "Move the clients, and remove MirrorMaker 2",
    requires: ["quorum"],
    reachedPrimary: "continues",
    source: MIRROR_MAKER,
  },
  {
    step: "switchoverCluster",
    command: "Stop the producers, wait for MirrorMaker 2, then move the clients",
    requires: ["quorum"],
    source: MIRROR_MAKER,
  },
];

/** The manual calls a queue without its quorum lost. Only an internal function shrinks one, so forceQuorum has no row. */
export const RABBITMQ_PROCEDURES: ProcedureRow[] = [
  {
    step: "switchover",
    command: "`rabbitmq-upgrade drain` on the other nodes, then `revive`",
    requires: ["quorum"],
    risk: "a drained node closes all of its client connections",
    source: `${RABBITMQ}/upgrade: Maintenance Mode`,
  },
  // Measured with 3.10.8: one restored broker of three confirms no message, even after `force_boot` and
  // `forget_cluster_node`, and two do. Imported definitions give a broker that serves alone, but has no messages.
  {
    step: "restoreData",
    command:
      "Restore the data directories of all nodes under the same node names, from a backup of the stopped cluster",
    membership: "kept",
    leftOut: "continue",
    source: `${RABBITMQ}/backup`,
  },
  {
    step: "rebuildReplica",
    command:
      "`rabbitmqctl forget_cluster_node NODE`, reset the node, `join_cluster RUNNING_NODE`, then `rabbitmq-queues grow NODE all`",
    data: "copied",
    source: "https://github.com/rabbitmq/rabbitmq-website: docs/clustering.md, docs/quorum-queues",
  },
];

/** The rescue request of version 2.15 lowers the quorum of the meta group, not of a stream, so forceQuorum has no row. */
export const NATS_PROCEDURES: ProcedureRow[] = [
  {
    step: "switchover",
    command: "`nats stream cluster step-down STREAM --preferred SERVER`",
    requires: ["quorum"],
    source: "https://github.com/nats-io/natscli: cli/stream_command.go",
  },
  {
    step: "restoreData",
    command: "`nats stream restore BACKUP_DIR` in a new cluster, with `--replicas` if that is smaller",
    membership: "reset",
    leftOut: "continue",
    source: `${NATS}/nats_admin/jetstream_admin/disaster_recovery.md`,
  },
  {
    step: "rebuildReplica",
    command: "`nats server cluster peer-remove SERVER`, then add an empty server with a new `server_name`",
    data: "copied",
    source: `${NATS}/configuration/clustering/jetstream_clustering/administration.md`,
  },
];
