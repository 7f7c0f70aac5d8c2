/**
 * The operators that run PostgreSQL under Patroni. Sources: pkg/cluster/k8sres.go and pkg/util/config of
 * zalando/postgres-operator; internal/controller/postgrescluster and internal/naming of CrunchyData/postgres-operator.
 */

import type { Field } from "../field.ts";
import { inItem, placementAt } from "./field-paths.ts";
import {
  addressSecret,
  antiAffinity,
  budget,
  COUNT,
  claim,
  claimFrom,
  deployment,
  HOSTNAME,
  type Manifest,
  type Mapping,
  or,
  patched,
  pick,
  placementIn,
  service,
  spread,
  statefulSet,
  ZONE,
} from "./manifest.ts";
import type { CustomResource, ExpansionContext, Operator } from "./operator.ts";

const PORT = 5432;

export const ZALANDO_POSTGRESQL: Operator = {
  group: "acid.zalan.do",
  kind: "postgresql",
  reads: ["OperatorConfiguration"],
  assumes: "Zalando's operator has no pod anti-affinity, unless its configuration is in the manifests",
  fields: {
    text: ["dockerImage teamId podPriorityClassName"],
    other: [
      "numberOfInstances sidecars volume patroni enableMasterLoadBalancer enableReplicaLoadBalancer",
      "connectionPooler enableConnectionPooler enableReplicaConnectionPooler configuration kubernetes",
      "postgres_pod_resources data ttl loop_wait retry_timeout failsafe_mode synchronous_mode",
      "synchronous_mode_strict synchronous_node_count maximum_lag_on_failover",
    ],
    closed: {
      ".data configuration.kubernetes configuration.postgres_pod_resources configuration.patroni":
        "enable_pod_disruption_budget enable_pod_antiaffinity pod_antiaffinity_preferred_during_scheduling pod_antiaffinity_topology_key enable_patroni_failsafe_mode default_cpu_request default_memory_request",
    },
  },
  paths: (workload, name) => (workload === name ? { replicas: ["spec", "numberOfInstances"] } : {}),
  expand(resource, context) {
    const { name, metadata, spec } = resource;
    const setting = operatorSettings(context);
    const instances = spec.at("numberOfInstances").integer(COUNT);
    const selector = { application: "spilo", "cluster-name": name };
    const weight = isOn(setting("pod_antiaffinity_preferred_during_scheduling")) ? 1 : "required";
    const topologyKey = setting("pod_antiaffinity_topology_key") ?? HOSTNAME;
    const requests = {
      cpu: setting("default_cpu_request") ?? "100m",
      memory: setting("default_memory_request") ?? "100Mi",
    };
    const pods = statefulSet({
      name,
      replicas: instances,
      selector,
      labels: [metadata.at("labels"), { team: spec.at("teamId") }],
      pod: {
        ...pick(spec, "tolerations", "topologySpreadConstraints", "schedulerName"),
        priorityClassName: spec.at("podPriorityClassName"),
        terminationGracePeriodSeconds: 300,
        affinity: {
          nodeAffinity: spec.at("nodeAffinity"),
          ...(isOn(setting("enable_pod_antiaffinity")) && {
            podAntiAffinity: antiAffinity(selector, topologyKey, weight),
          }),
        },
        containers: [
          {
            name: "postgres",
            image: or(spec.at("dockerImage"), "ghcr.io/zalando/spilo"),
            resources: patched({ requests }, spec.at("resources")),
          },
          ...spec
            .at("sidecars")
            .list()
            .map((sidecar) => pick(sidecar, "name", "image", "resources")),
        ],
      },
      claims: [claim("pgdata", spec.in("volume", "size"), spec.in("volume", "storageClass"))],
      isOrdered: true,
      application: patroniRule(spec.at("patroni"), instances, isOn(setting("enable_patroni_failsafe_mode"))),
    });
    // With the setting off, the operator still creates the budget, but it protects nothing.
    const hasBudget = String(setting("enable_pod_disruption_budget")?.value) !== "false";
    const serviceFor = (suffix: string, role: string, balancer: string): Manifest =>
      service(`${name}${suffix}`, { ...selector, "spilo-role": role }, PORT, {
        type: spec.at(balancer).booleanOr(false) ? "LoadBalancer" : "ClusterIP",
      });
    return [
      pods,
      serviceFor("", "master", "enableMasterLoadBalancer"),
      ...(instances > 1 ? [serviceFor("-repl", "replica", "enableReplicaLoadBalancer")] : []),
      // The real budget selects only the primary, which the operator switches over before a drain.
      budget(`postgres-${name}-pdb`, selector, { minAvailable: hasBudget ? Math.min(1, instances) : 0 }),
      ...zalandoPoolers(resource),
    ];
  },
};

/** Returns a function that looks up a setting in the operator's OperatorConfiguration or ConfigMap. */
function operatorSettings(context: ExpansionContext): (key: string) => Field | undefined {
  const sections = [
    ...context.all("OperatorConfiguration", "cluster").flatMap((one) =>
      one
        .at("configuration")
        .entries()
        .map(([, section]) => section),
    ),
    ...context
      .all("ConfigMap", "cluster")
      .filter((one) => String(one.in("metadata", "name").value).includes("postgres-operator"))
      .map((one) => one.at("data")),
  ];
  return (key) => sections.map((section) => section.at(key)).find(({ present }) => present);
}

function isOn(field: Field | undefined): boolean {
  return ["true", "on", "yes", "1", "quorum"].includes(String(field?.value).toLowerCase());
}

function zalandoPoolers({ name, spec }: CustomResource): Manifest[] {
  const pooler = spec.at("connectionPooler");
  const suffixes = [
    ...(spec.at("enableConnectionPooler").booleanOr(pooler.present) ? [""] : []),
    ...(spec.at("enableReplicaConnectionPooler").booleanOr(false) ? ["-repl"] : []),
  ];
  return suffixes.flatMap((suffix) => {
    const poolerName = `${name}-pooler${suffix}`;
    const selector = { "connection-pooler": poolerName };
    const container = {
      name: "connection-pooler",
      image: "pgbouncer",
      env: [{ name: "PGHOST", value: `${name}${suffix}` }],
      resources: or(pooler.at("resources"), { requests: { cpu: "500m", memory: "100Mi" } }),
    };
    return [
      deployment({
        name: poolerName,
        replicas: pooler.at("numberOfInstances").integerOr(2, COUNT),
        selector,
        labels: [{ application: "db-connection-pooler", "cluster-name": name }],
        pod: { containers: [container], tolerations: spec.at("tolerations") },
      }),
      service(poolerName, selector, PORT),
    ];
  });
}

const CRUNCHY = "postgres-operator.crunchydata.com";

export const CRUNCHY_POSTGRES_CLUSTER: Operator = {
  group: CRUNCHY,
  kind: "PostgresCluster",
  fields: {
    other: [
      "dynamicConfiguration leaderLeaseDurationSeconds syncPeriodSeconds disableDefaultPodScheduling",
      "proxy dataVolumeClaimSpec",
    ],
    closed: {
      "patroni.dynamicConfiguration":
        "ttl loop_wait retry_timeout failsafe_mode synchronous_mode synchronous_mode_strict synchronous_node_count maximum_lag_on_failover",
    },
  },
  paths: (workload, name, resource) =>
    inItem(resource, "instances", "replicas", placementAt, (item, index) =>
      workload.endsWith(`${name}-${item.name || String(index).padStart(2, "0")}`),
    ),
  expand({ name, spec }, context) {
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
    const settings = spec.derive(
      patched(patroni.at("dynamicConfiguration"), {
        ttl: patroni.at("leaderLeaseDurationSeconds"),
        loop_wait: patroni.at("syncPeriodSeconds"),
      }),
    );
    const application = { ...patroniRule(settings, instances, false), group: `${name}-postgres` };
    const defaults = spec.at("disableDefaultPodScheduling").booleanOr(false)
      ? []
      : [spread(cluster, HOSTNAME), spread(cluster, ZONE)];
    if (spec.at("proxy").present)
      context.warn(spec.at("proxy"), "proxy", "the PgBouncer pods and their Service are missing");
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
          containers: [{ name: "database", image: "crunchy-postgres", resources: set.at("resources") }],
        },
        claims: [claimFrom("pgdata", { spec: set.at("dataVolumeClaimSpec") })],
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
      ...users.map((user) =>
        addressSecret(`${name}-pguser-${user}`, `${name}-primary`, ["host", "uri", "jdbc-uri"]),
      ),
    ];
  },
};

/** Converts Patroni's dynamic configuration. The profile explains the timers. */
function patroniRule(patroni: Field, instances: number, isFailsafe: boolean): Mapping {
  const ttl = patroni.at("ttl").integerOr(30, { min: 1 });
  const loopWait = patroni.at("loop_wait").integerOr(10, { min: 1 });
  const retryTimeout = patroni.at("retry_timeout").integerOr(10, { min: 1 });
  const replicas = Math.min(
    instances - 1,
    patroni.at("synchronous_node_count").integerOr(1, { min: 0, max: 100 }),
  );
  const lag = patroni.at("maximum_lag_on_failover");
  const mode = isOn(patroni.at("synchronous_mode_strict")) ? { mode: "sync" } : { mode: "semiSync" };
  const isSynchronous = isOn(patroni.at("synchronous_mode")) && replicas > 0;
  return {
    profile: "patroni",
    configuration: {
      ttl: `${ttl}s`,
      loopWait: `${loopWait}s`,
      retryTimeout: `${retryTimeout}s`,
      ...(lag.present && { maximumLagOnFailover: `${Math.max(1, lag.integerOr(0))}B` }),
      ...(patroni.at("synchronous_mode").value === "quorum" && { quorumCommit: true }),
    },
    failsafe: patroni.at("failsafe_mode").booleanOr(isFailsafe),
    ...(isSynchronous && { replication: { ...mode, replicas, promoteAsync: false } }),
  };
}
