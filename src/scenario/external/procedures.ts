/**
 * The procedures of managed databases, each of which is a call of the provider's API. No provider lets its customers
 * change the quorum, so forceQuorum has no row.
 */
import type { ProcedureRow } from "../schema/procedures.ts";

const RDS = "https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide";
const AWS_API = "https://docs.aws.amazon.com/AmazonRDS/latest/APIReference";
const GCLOUD = "https://cloud.google.com/sdk/gcloud/reference/sql";
const AZURE = "https://learn.microsoft.com/en-us/cli/azure/postgres/flexible-server";

/** An assumption. The RDS User Guide says "several minutes or longer". */
const PROMOTION = "5m";

type Call = Required<Pick<ProcedureRow, "command" | "source">>;

interface Calls {
  /** Makes the replica in another zone the primary. */
  readonly failover: Call;
  readonly promote: Call;
  readonly switchOver: Call & Pick<ProcedureRow, "duration">;
  readonly restore: Call;
  readonly addReplica: Call;
  /** Removes the synchronous replica, and adds it again. */
  readonly availability?: readonly [Call, Call];
}

function tableOf({
  failover,
  promote,
  switchOver,
  restore,
  addReplica,
  availability,
}: Calls): ProcedureRow[] {
  const requires: ProcedureRow["requires"] = ["provider"];
  const elects: ProcedureRow["requires"] = ["quorum", "provider"];
  return [
    { step: "promoteReplica", ...failover, requires: elects, reachedPrimary: "handsOver" },
    { step: "switchover", ...failover, requires },
    { step: "restoreData", ...restore, requires, membership: "reset" },
    { step: "rebuildReplica", ...addReplica, requires, data: "copied" },
    {
      step: "promoteCluster",
      ...promote,
      requires: elects,
      reachedPrimary: "continues",
      duration: PROMOTION,
    },
    { step: "switchoverCluster", requires: elects, ...switchOver },
    ...(availability ?? []).map(
      (call, index): ProcedureRow => ({
        step: index === 0 ? "relaxReplication" : "restoreReplication",
        ...call,
        requires,
      }),
    ),
  ];
}

const READ_REPLICA = {
  promote: { command: "`aws rds promote-read-replica`", source: `${RDS}/USER_ReadRepl.Promote.html` },
  // The roles cannot be swapped, so a planned move is a promotion too.
  switchOver: {
    command: "Stop the clients, wait for the replica, then `aws rds promote-read-replica`",
    duration: PROMOTION,
    source: `${RDS}/USER_ReadRepl.Promote.html`,
  },
  addReplica: { command: "`aws rds create-db-instance-read-replica`", source: `${RDS}/USER_ReadRepl.html` },
};

const CLUSTER = {
  failover: { command: "`aws rds failover-db-cluster`", source: `${AWS_API}/API_FailoverDBCluster.html` },
  restore: {
    command: "`aws rds restore-db-cluster-from-snapshot`",
    source: `${AWS_API}/API_RestoreDBClusterFromSnapshot.html`,
  },
};

const modified = (flag: string): Call => ({
  command: `\`aws rds modify-db-instance ${flag} --apply-immediately\``,
  source: `${RDS}/Overview.DBInstance.Modifying.html`,
});

export const RDS_INSTANCE_PROCEDURES = tableOf({
  ...READ_REPLICA,
  failover: {
    command: "`aws rds reboot-db-instance --force-failover`",
    source: `${RDS}/USER_RebootInstance.html`,
  },
  restore: {
    command: "`aws rds restore-db-instance-from-db-snapshot`",
    source: `${RDS}/USER_RestoreFromSnapshot.html`,
  },
  availability: [modified("--no-multi-az"), modified("--multi-az")],
});

export const RDS_CLUSTER_PROCEDURES = tableOf({ ...READ_REPLICA, ...CLUSTER });

/** A standby is a secondary cluster of a global database. */
export const AURORA_PROCEDURES = tableOf({
  ...CLUSTER,
  restore: { ...CLUSTER.restore, command: `${CLUSTER.restore.command}, then \`create-db-instance\`` },
  promote: {
    command: "`aws rds failover-global-cluster --allow-data-loss`",
    source: `${AWS_API}/API_FailoverGlobalCluster.html`,
  },
  switchOver: {
    command: "`aws rds switchover-global-cluster`",
    source: `${AWS_API}/API_SwitchoverGlobalCluster.html`,
  },
  addReplica: {
    command: "`aws rds create-db-cluster --global-cluster-identifier`, then `create-db-instance`",
    source: `${AWS_API}/API_CreateDBCluster.html`,
  },
});

const gcloud = (group: string, verb: string, rest: string): Call => ({
  command: `\`gcloud sql ${group} ${verb} ${rest}\``,
  source: `${GCLOUD}/${group}/${verb}`,
});

export const CLOUD_SQL_PROCEDURES = tableOf({
  failover: gcloud("instances", "failover", "PRIMARY"),
  promote: gcloud("instances", "promote-replica", "REPLICA"),
  switchOver: {
    command: "`gcloud sql instances switchover REPLICA` (Enterprise Plus)",
    source: "https://cloud.google.com/sql/docs/postgres/use-advanced-disaster-recovery",
  },
  restore: gcloud("backups", "restore", "BACKUP_ID --restore-instance=INSTANCE"),
  addReplica: gcloud("instances", "create", "REPLICA --master-instance-name=PRIMARY"),
  availability: [
    gcloud("instances", "patch", "PRIMARY --availability-type=ZONAL"),
    gcloud("instances", "patch", "PRIMARY --availability-type=REGIONAL"),
  ],
});

const az = (rest: string): Call => ({
  command: `\`az postgres flexible-server ${rest}\``,
  source: rest.startsWith("replica") ? `${AZURE}/replica` : AZURE,
});

export const AZURE_POSTGRESQL_PROCEDURES = tableOf({
  failover: az("restart --failover Planned"),
  promote: az("replica promote --promote-mode standalone --promote-option forced"),
  switchOver: az("replica promote --promote-mode switchover --promote-option planned"),
  restore: { command: `${az("restore").command}, or \`geo-restore\` in another region`, source: AZURE },
  addReplica: az("replica create"),
  // This flag replaced --high-availability in Azure CLI 2.87.0.
  availability: [az("update --zonal-resiliency Disabled"), az("update --zonal-resiliency Enabled")],
});
