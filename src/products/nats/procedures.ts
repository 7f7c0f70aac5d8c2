import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const NATS = "https://github.com/nats-io/nats.docs: running-a-nats-service";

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
