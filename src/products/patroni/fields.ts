/**
 * The classes of the fields of the operators that run Patroni. Sources: docs/reference/cluster_manifest.md of Zalando's,
 * pkg/apis and internal/patroni/config.go of Crunchy's, and docs/dynamic_configuration.rst of Patroni.
 */
import { below, HARMLESS, SIDECAR } from "../../kube/read/field-class-parts.ts";
import { combinedClasses, type FieldClasses } from "../../kube/read/field-classes.ts";
import type { KindFieldClasses } from "../../kube/read/products.ts";
import { PGBOUNCER_PARAMETERS, POSTGRESQL_PARAMETERS } from "../postgresql/fields.ts";
import { CRUNCHY_POSTGRES_CLUSTER } from "./crunchy.ts";
import { ZALANDO_POSTGRESQL } from "./zalando.ts";

const AS_PRIMARY = "it is treated as a cluster that accepts writes";

/** The settings that dynamic-configuration.ts reads. */
export const PATRONI_SETTINGS =
  "(ttl|loop_wait|retry_timeout|failsafe_mode|maximum_lag_on_failover|synchronous_(mode|mode_strict|node_count))";

const PARAMETERS = combinedClasses(POSTGRESQL_PARAMETERS, {
  harmless: {
    [HARMLESS.backup]: ["archive_(mode|command|timeout) restore_command"],
    [HARMLESS.default]: ["wal_(sender|receiver)_timeout=(60s|1min|60000|60000ms)"],
  },
});

const ZALANDO: FieldClasses = {
  simulated: [
    "numberOfInstances resources nodeAffinity tolerations topologySpreadConstraints schedulerName podPriorityClassName",
    "teamId dockerImage volume.(size|storageClass) enable(Master|Replica)LoadBalancer",
    "enableConnectionPooler enableReplicaConnectionPooler connectionPooler.(numberOfInstances|resources)",
    `patroni.${PATRONI_SETTINGS}`,
  ],
  harmless: {
    [HARMLESS.access]: [
      "users* databases preparedDatabases tls patroni.pg_hba connectionPooler.(schema|user)",
    ],
    [HARMLESS.address]: ["allowedSourceRanges *NodePort enable*PoolerLoadBalancer"],
    [HARMLESS.backup]: ["enableLogicalBackup logicalBackup*"],
    [HARMLESS.creation]: ["clone patroni.initdb"],
    [HARMLESS.process]: [
      "postgresql.version spilo* env envFrom enableShmVolume volume.(subPath|isSubPathExpr) connectionPooler.dockerImage",
      "additionalVolumes.(name|mountPath|subPath|isSubPathExpr|targetContainers)",
      "additionalVolumes.volumeSource.(configMap|secret|emptyDir|projected|downwardAPI)",
    ],
    [HARMLESS.tuning]: ["volume.(iops|throughput|type) connectionPooler.(mode|maxDBConnections)"],
    [HARMLESS.update]: ["maintenanceWindows"],
    "it only keeps the log for a consumer outside the cluster": ["patroni.slots streams"],
  },
  gaps: {
    [AS_PRIMARY]: ["standby"],
    "Patroni has only the settings in the resource's other fields": [
      "env.name=(SPILO_CONFIGURATION|PATRONI_*|STANDBY_*|ETCD*|ZOOKEEPER_*|CONSUL_*|DCS_*)",
    ],
    "the pods lack this volume": ["additionalVolumes.volumeSource"],
    "the claims can bind to any volume of their class": ["volume.selector"],
    "no instance is restarted by this probe": ["livenessProbe"],
    "the pods of its streams are missing": ["streams.(cpu|memory)"],
  },
};

const CRUNCHY: FieldClasses = {
  simulated: [
    "instances.(name|replicas|resources|affinity|tolerations|topologySpreadConstraints|priorityClassName|minAvailable)",
    "instances.(dataVolumeClaimSpec|walVolumeClaimSpec|tablespaceVolumes|sidecars|metadata.labels) metadata.labels",
    "disableDefaultPodScheduling users.name patroni.(leaderLeaseDurationSeconds|syncPeriodSeconds)",
    "backups.pgbackrest.sidecars (monitoring.pgmonitor.exporter|instrumentation).resources",
    `patroni.dynamicConfiguration.(pause|${PATRONI_SETTINGS})`,
  ],
  harmless: {
    [HARMLESS.access]: [
      "users authentication custom*TLSSecret patroni.dynamicConfiguration.postgresql.(pg_hba|pg_ident)",
    ],
    [HARMLESS.address]: ["port patroni.port (service|replicaService).(type|nodePort|ipFamil*)"],
    [HARMLESS.backup]: ["backups"],
    [HARMLESS.creation]: ["dataSource databaseInitSQL"],
    [HARMLESS.label]: ["(service|replicaService).metadata.labels"],
    [HARMLESS.observability]: ["monitoring instrumentation patroni.logging"],
    [HARMLESS.process]: [
      "image* postgresVersion postGISVersion openshift supplementalGroups config.files",
      "instances.volumes.additional.(name|containers|image|readOnly)",
    ],
    "no request depends on pgAdmin": ["userInterface"],
    "it only allows a switchover that the user starts": ["patroni.switchover"],
    "it lets the replicas follow the primary": [
      "patroni.dynamicConfiguration.(slots|ignore_slots|member_slots_ttl|postgresql.(use_slots|use_pg_rewind))",
    ],
    [HARMLESS.dependent]: ["standby.(host|port|repoName)"],
    [HARMLESS.default]: [
      "(shutdown|paused|standby.enabled)=false (service|replicaService).*TrafficPolicy=Cluster",
      "patroni.dynamicConfiguration.(primary|master)_start_timeout=(0|300)",
    ],
  },
  gaps: {
    [AS_PRIMARY]: ["standby.enabled patroni.dynamicConfiguration.standby_cluster"],
    "the instances keep running": ["shutdown backups.pgbackrest.restore.enabled=true"],
    "its objects are taken to match the resource": ["paused"],
    "the Service sends requests to all its ready pods": ["(service|replicaService).*TrafficPolicy"],
    "the pods lack this volume": ["instances.volumes"],
    "the claims can bind to any volume of their class": ["dataSource.volumes"],
    "these pods take no capacity": ["(backups.pgbackrest.(repoHost|jobs)|userInterface.pgAdmin).resources"],
    "Patroni fails over as it does by default": [
      "patroni.dynamicConfiguration.((primary|master)_(start|stop)_timeout|check_timeline|maximum_lag_on_syncnode)",
    ],
  },
};

const CRUNCHY_POOL: FieldClasses = {
  simulated: [
    "replicas port resources affinity tolerations topologySpreadConstraints priorityClassName minAvailable",
    "sidecars metadata.labels",
  ],
  harmless: {
    [HARMLESS.access]: ["customTLSSecret"],
    [HARMLESS.address]: ["service.(type|nodePort|ipFamil*)"],
    [HARMLESS.label]: ["service.metadata.labels"],
    [HARMLESS.process]: ["image volumes.additional.(name|containers|image|readOnly)"],
    [HARMLESS.default]: ["service.*TrafficPolicy=Cluster"],
  },
  gaps: {
    "the pool passes every query to the primary, with its default settings": [
      "config.(databases|files|users)",
    ],
    "the Service sends requests to all its ready pods": ["service.*TrafficPolicy"],
    "the pods lack this volume": ["volumes"],
  },
};

export const FIELD_CLASSES: readonly KindFieldClasses[] = [
  {
    group: ZALANDO_POSTGRESQL.group,
    kinds: [ZALANDO_POSTGRESQL.kind],
    ...combinedClasses(
      below("spec", ZALANDO),
      below("spec.postgresql.parameters", PARAMETERS),
      below("spec.(sidecars|initContainers)", SIDECAR),
    ),
  },
  {
    group: CRUNCHY_POSTGRES_CLUSTER.group,
    kinds: [CRUNCHY_POSTGRES_CLUSTER.kind],
    ...combinedClasses(
      below("spec", CRUNCHY),
      below("spec.(config|patroni.dynamicConfiguration.postgresql).parameters", PARAMETERS),
      below("spec.proxy.pgBouncer", CRUNCHY_POOL),
      below("spec.proxy.pgBouncer.config.global", PGBOUNCER_PARAMETERS),
      below("spec.(instances|proxy.pgBouncer).containers", SIDECAR),
    ),
  },
];

const CRUNCHY_PREFIX = `${CRUNCHY_POSTGRES_CLUSTER.group}/`;

export const ANNOTATION_CLASSES: FieldClasses = {
  harmless: {
    [HARMLESS.state]: [
      "zalando-postgres-operator-rolling-update-required last-major-upgrade-(success|failure)",
      `${CRUNCHY_PREFIX}pgbackrest-(hash|config|backup-job-completion)`,
    ],
    [HARMLESS.access]: [`${CRUNCHY_PREFIX}autoCreateUserSchema`],
    [HARMLESS.backup]: [`${CRUNCHY_PREFIX}(authorizeBackupRemoval|pgbackrest-(backup|ip-version))`],
    [HARMLESS.observability]: [`${CRUNCHY_PREFIX}postgres-exporter-collectors`],
    [HARMLESS.update]: [`acid.zalan.do/controller ${CRUNCHY_PREFIX}(trigger-switchover|allow-upgrade)`],
    [HARMLESS.dependent]: [`${CRUNCHY_PREFIX}pgbackrest-restore`],
  },
  gaps: { "the pods lack this volume": [`${CRUNCHY_PREFIX}pgbackrest-cloud-log-volume`] },
};
