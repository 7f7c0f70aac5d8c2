import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const MIRROR_MAKER =
  "https://github.com/strimzi/strimzi-kafka-operator: documentation/modules/configuring/con-mm2-recovery.adoc";

const KAFKA = "https://github.com/apache/kafka";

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
