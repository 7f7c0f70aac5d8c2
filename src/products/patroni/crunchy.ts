/** Crunchy's operator. Source: internal/controller/postgrescluster and internal/naming of CrunchyData/postgres-operator. */

import type { Field } from "../../kube/read/field.ts";
import { inItem, placementAt, section } from "../../kube/read/operators/field-paths.ts";
import {
  addressSecret,
  budget,
  COUNT,
  claimFrom,
  deployment,
  HOSTNAME,
  type Labels,
  type Manifest,
  type Mapping,
  or,
  patched,
  placementIn,
  service,
  spread,
  statefulSet,
  ZONE,
} from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";
import { containersIn, sidecarWith } from "../../kube/read/operators/sidecars.ts";
import { patroniRule } from "./dynamic-configuration.ts";

const PORT = 5432;
const CRUNCHY = "postgres-operator.crunchydata.com";

export const CRUNCHY_POSTGRES_CLUSTER: Operator = {
  group: CRUNCHY,
  kind: "PostgresCluster",
  rank: 40,
  fields: {
    other: [
      "dynamicConfiguration leaderLeaseDurationSeconds syncPeriodSeconds disableDefaultPodScheduling",
      "proxy dataVolumeClaimSpec walVolumeClaimSpec tablespaceVolumes sidecars replicaCertCopy backups pgbackrest",
      "pgBouncer pgbouncerConfig pgbackrestConfig monitoring pgmonitor exporter instrumentation",
    ],
    closed: {
      backups: "pgbackrest",
      "backups.pgbackrest": "sidecars",
      monitoring: "pgmonitor",
      "proxy.pgBouncer":
        "replicas port minAvailable metadata resources sidecars containers affinity tolerations topologySpreadConstraints priorityClassName",
      instrumentation: "resources",
      "patroni.dynamicConfiguration":
        "ttl loop_wait retry_timeout failsafe_mode synchronous_mode synchronous_mode_strict synchronous_node_count maximum_lag_on_failover",
    },
  },
  paths: (workload, name, resource) =>
    workload === `${name}-pgbouncer`
      ? section(["spec", "proxy", "pgBouncer"])
      : inItem(resource, "instances", "replicas", placementAt, (item, index) =>
          workload.endsWith(`${name}-${item.name || String(index).padStart(2, "0")}`),
        ),
  expand({ name, spec }) {
    const cluster = { [`${CRUNCHY}/cluster`]: name };
    const sets = spec
      .at("instances")
      .list()
      .map((set, index) => ({
        set,
        setName: set.at("name").stringOr("") || String(index).padStart(2, "0"),
        replicas: set.at("replicas").integerOr(1, COUNT),
      }));
    const instances = sets.reduce((sum, { replicas }) => sum + replicas, 0);
    const patroni = spec.at("patroni");
    // The operator overwrites these two settings, also with its defaults.
    const settings = spec.derive(
      patched(patroni.at("dynamicConfiguration"), {
        ttl: or(patroni.at("leaderLeaseDurationSeconds"), 30),
        loop_wait: or(patroni.at("syncPeriodSeconds"), 10),
      }),
    );
    const application = { ...patroniRule(settings, instances, false), group: `${name}-postgres` };
    const defaults = defaultSpreadOf(spec, cluster);
    const workloads = sets.flatMap(({ set, setName, replicas }) => {
      const selector = { ...cluster, [`${CRUNCHY}/instance-set`]: setName };
      const pods = statefulSet({
        name: `${name}-${setName}`,
        replicas,
        selector,
        labels: [
          spec.in("metadata", "labels"),
          set.in("metadata", "labels"),
          { [`${CRUNCHY}/data`]: "postgres" },
        ],
        pod: {
          ...placementIn(set),
          topologySpreadConstraints: [...set.at("topologySpreadConstraints").list(), ...defaults],
          containers: containersOf(set, spec),
        },
        template: {
          metadata: {
            annotations: patched(spec.in("metadata", "annotations"), set.in("metadata", "annotations")),
          },
        },
        claims: claimsOf(set),
        application,
      });
      const limit = { minAvailable: or(set.at("minAvailable"), 1) };
      return replicas > 1 ? [pods, budget(`${name}-set-${setName}`, selector, limit)] : [pods];
    });
    const serviceFor = (suffix: string, role: string): Manifest =>
      service(`${name}-${suffix}`, { ...cluster, [`${CRUNCHY}/role`]: role }, PORT);
    const users = spec.at("users").present
      ? spec
          .at("users")
          .list()
          .map((user) => user.at("name").string())
      : [name];
    return [
      ...workloads,
      serviceFor("primary", "master"),
      ...(instances > 1 ? [serviceFor("replicas", "replica")] : []),
      ...poolOf(name, spec),
      ...users.map((user) =>
        addressSecret(`${name}-pguser-${user}`, `${name}-primary`, ["host", "uri", "jdbc-uri"]),
      ),
    ];
  },
};

function defaultSpreadOf(spec: Field, selector: Labels): unknown[] {
  const isDisabled = spec.at("disableDefaultPodScheduling").booleanOr(false);
  return isDisabled ? [] : [spread(selector, HOSTNAME), spread(selector, ZONE)];
}

/** secrets.ts leads its clients to it. */
function poolOf(cluster: string, spec: Field): Manifest[] {
  const pool = spec.in("proxy", "pgBouncer");
  if (!pool.present) return [];
  const name = `${cluster}-pgbouncer`;
  const selector = { [`${CRUNCHY}/cluster`]: cluster, [`${CRUNCHY}/role`]: "pgbouncer" };
  const replicas = pool.at("replicas").integerOr(1, COUNT);
  const env = [{ name: "PGHOST", value: `${cluster}-primary` }];
  const pods = deployment({
    name,
    replicas,
    selector,
    labels: [spec.in("metadata", "labels"), pool.in("metadata", "labels")],
    pod: {
      ...placementIn(pool),
      topologySpreadConstraints: [
        ...pool.at("topologySpreadConstraints").list(),
        ...defaultSpreadOf(spec, selector),
      ],
      containers: [
        { name: "pgbouncer", image: "crunchy-pgbouncer", resources: pool.at("resources"), env },
        ...sidecarWith("pgbouncer-config", pool.in("sidecars", "pgbouncerConfig", "resources")),
        ...containersIn(pool.at("containers")),
      ],
    },
    template: {
      metadata: {
        annotations: patched(spec.in("metadata", "annotations"), pool.in("metadata", "annotations")),
      },
    },
  });
  const minAvailable = pool.at("minAvailable");
  const hasBudget = minAvailable.present || replicas > 1;
  return [
    { ...pods, spec: patched(pods.spec, { strategy: { rollingUpdate: { maxUnavailable: 0 } } }) },
    service(name, selector, or(pool.at("port"), PORT)),
    ...(hasBudget ? [budget(name, selector, { minAvailable: or(minAvailable, 1) })] : []),
  ];
}

function containersOf(set: Field, spec: Field): Mapping[] {
  const backupSidecars = spec.in("backups", "pgbackrest", "sidecars");
  return [
    { name: "database", image: "crunchy-postgres", resources: set.at("resources") },
    ...sidecarWith("replication-cert-copy", set.in("sidecars", "replicaCertCopy", "resources")),
    ...sidecarWith("pgbackrest", backupSidecars.in("pgbackrest", "resources")),
    ...sidecarWith("pgbackrest-config", backupSidecars.in("pgbackrestConfig", "resources")),
    ...sidecarWith("exporter", spec.in("monitoring", "pgmonitor", "exporter", "resources")),
    ...sidecarWith("collector", spec.in("instrumentation", "resources")),
    ...containersIn(set.at("containers")),
  ];
}

function claimsOf(set: Field): unknown[] {
  const log = set.at("walVolumeClaimSpec");
  return [
    claimFrom("pgdata", { spec: set.at("dataVolumeClaimSpec") }),
    ...(log.present ? [claimFrom("pgwal", { spec: log })] : []),
    ...set
      .at("tablespaceVolumes")
      .list()
      .map((volume, index) => claimFrom(`tablespace-${index}`, { spec: volume.at("dataVolumeClaimSpec") })),
  ];
}
