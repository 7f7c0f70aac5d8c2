import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MariaDB operator",
  category: "operator",
  summary:
    "A standalone MariaDB server, or a replication or Galera cluster whose primary the operator chooses",
  names: /mariadb-?operator|k8s\.mariadb\.com|maxscale/i,
  details: [
    "A MariaDB becomes a StatefulSet with the Services `NAME` and `NAME-internal`. A cluster also gets `NAME-primary`, `NAME-secondary` and, by default, a PodDisruptionBudget that keeps half of its pods. The pods have no anti-affinity unless the resource asks for it. A Connection tells Seatrial which Service its clients use.",
    "In both kinds of cluster, the operator moves `NAME-primary` once the primary's pod is not Ready. That needs a running operator and the API. With `autoFailover: false` or `suspend: true`, the Service stays with its pod. The first primary is a random member, and not that of `podIndex`, except in a snapshot.",
    "## Replication",
    "Writes wait for a replica for up to `semiSyncAckTimeout`, unless `semiSyncEnabled` is off. A timeout of a week or more counts as synchronous replication. A client that uses only the Service `NAME` qualifies the result, because its writes can reach a replica. A failover waits for `autoFailoverDelay`, also in a drain. Nothing stops an isolated primary, so the writes that it accepts alone are lost.",
    "The replicas are taken to stay Ready during a failover. Real ones fail their readiness probe while they lag or have no primary, so a delay that outlasts the probe qualifies the result.",
    "## Galera",
    "A write needs a majority of the members, and a member without a majority fails its readiness probe. Unlike in the [Galera](galera.md) profile, writes do not pause for `evs.suspect_timeout` when a member other than the primary is lost. A longer timeout than the default therefore qualifies the result. So does a restart after the loss of the majority, because the operator's recovery is not simulated. A runbook cannot force a quorum.",
    "## Limits",
    "A failover needs the operator's controller and its webhook, which are found by their image and by the labels of the chart. The scenario's own runs wait only for the controller, and the challenge repeats them with the webhook in its place. If the manifests have neither, both are taken to run.",
    "These give a warning: MaxScale, a Restore, `suspend`, `maintenance`, `multiCluster`, and Galera's `minClusterSize` and `forceClusterBootstrapInPod`.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: those of [MySQL](mysql.md) and [Galera](galera.md), `syncBinlog`, `semiSyncWaitNoSlave`, `semiSyncBootAsReplica`, and semi-synchronous settings in `myCnf`. A snapshot lacks `myCnf`, which can hold credentials.",
    "Backup schedules are not read, so state backups in `spec.data`. An update replaces the pods in the order of a StatefulSet, whereas the operator updates the primary last.",
  ],
  sources: [
    "https://github.com/mariadb-operator/mariadb-operator at v26.10.2: api/v1alpha1, pkg/builder, pkg/controller/endpoints, internal/controller/mariadb_controller.go, internal/webhook, docs/high_availability.md",
  ],
};
