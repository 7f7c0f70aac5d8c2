import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "CloudNativePG",
  category: "database",
  summary: "PostgreSQL whose operator promotes a replica, with its poolers, backups and replica clusters",
  names: /cloudnative-?pg|cnpg|barman/i,
  details: [
    "The operator starts a failover once the primary's pod is not Ready. The Cluster's `failoverDelay` and `primaryLease.leaseDurationSeconds` are read from the manifests, and add to that time.",
    "The operator promotes the best replica even if it lacks confirmed writes, unless `failoverQuorum` is set.",
    "An isolated primary fails its liveness probe after 30 s, but its open sessions write for another `smartShutdownTimeout`, even if the partition ends. Without `isolationCheck`, or before version 1.27, it writes for as long as it is isolated.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: those of [PostgreSQL](postgresql.md), and the annotation `cnpg.io/reconciliationLoop: disabled`.",
    "## Replica clusters",
    "A Cluster with `spec.replica` is a [standby cluster](../concepts/applications.md#in-several-clusters) if the primary cluster has a Cluster of the same name. If its source has no `connectionParameters`, it only reads the WAL archive. Its lag is then the time until the primary archives a segment. That is the primary's `archive_timeout`, 5m by default, or the time in which `writes` of `writeSize` fill 16 MiB, if that is shorter.",
    "Each of these gives a `WARN`:",
    [
      "- A standby only reads the archive, but the scenario states a shorter `lag` or `mode: sync`, or the primary writes no archive.",
      "- The `externalClusters` of a standby lack its source.",
      "- A standby's `spec.replica` is disabled, or names that Cluster as the primary.",
      "- A standby lacks `spec.replica`, so it copies its source only once, or is an empty database if it has no source.",
      "- A replica cluster has no Cluster of the same name in the primary cluster. It is then simulated as accepting writes.",
    ].join("\n"),
    "A Cluster with exactly the primary's `spec` is taken as a standby without a warning, because a shared manifest shows only how the primary was created.",
    "## Backups",
    "A ScheduledBackup [completes the backup](../reference/recovery-details.md#backups-in-the-manifests) that the scenario lists:",
    [
      "| Field | Is read from | If the scenario leaves it out |",
      "|---|---|---|",
      "| `backup.every` | The longest gap of the ScheduledBackup's `schedule`, whose first field is the seconds | Seatrial asks you to add the backup, with its place and its `restore`. |",
      "| `backup.retention` | The `retentionPolicy` of the Cluster, or of the Barman Cloud plugin's ObjectStore. Volume snapshots have none. | It is filled in. |",
      "| `backup.pointInTime` | The Cluster's WAL archive and its `archive_timeout` | It is filled in, and `restore` is taken to include the replay. |",
      "| `delayedReplica.delay` | The `replica.minApplyDelay` of a replica cluster | Seatrial asks you to add the replica. |",
    ].join("\n"),
    "Without a `retentionPolicy`, the operator deletes no backup. The retention is still a doubt, because the manifests do not show the bucket's lifecycle rules. State `retention` to decide it.",
    "A [fix](../reference/remedies.md) edits `retentionPolicy`, `archive_timeout`, `minApplyDelay` or the schedule of a ScheduledBackup, which keeps its time of day. For a newly archived log, the Cluster in `fixed.yaml` gets the Barman Cloud plugin as its WAL archiver. That is work by hand, and no part of the fix's patch.",
  ],
  sources: ["https://github.com/cloudnative-pg/cloudnative-pg: pkg/specs, api/v1"],
};
