/** Where the custom resources of operators keep the settings of the workloads that they stand for. */
import { valueAt } from "../../../base/units/plain-data.js";
import type { Mapping } from "../../../kube/read/operators/manifest.js";
import type { YamlPath } from "../../../kube/read/yaml-document.js";

/** The paths of a workload's settings in the object that the user wrote. A setting without a path cannot be edited. */
export interface FieldPaths {
  readonly replicas?: YamlPath;
  /** A complete pod spec, with its containers. */
  readonly pod?: YamlPath;
  /** The mapping that has `topologySpreadConstraints`. */
  readonly spread?: YamlPath;
  /** The mapping that has `nodeSelector`. */
  readonly nodeSelector?: YamlPath;
  /** The mapping that has `nodeAffinity`. */
  readonly affinity?: YamlPath;
}

const TEMPLATE = ["spec", "template", "spec"];
export const WORKLOAD_PATHS: FieldPaths = {
  replicas: ["spec", "replicas"],
  pod: TEMPLATE,
  ...placementAt(TEMPLATE),
};

/** `workload` is the name of the workload, and `name` that of the resource. */
type PathFinder = (workload: string, name: string, resource: Mapping) => FieldPaths;

/**
 * By `operatorId`. Kafka and MinIO are missing on purpose: the number of KRaft controllers and the size of a MinIO pool
 * cannot be changed by editing a field.
 */
export const OPERATOR_PATHS: Readonly<Record<string, PathFinder>> = {
  "Cluster.postgresql.cnpg.io": () => ({
    replicas: ["spec", "instances"],
    spread: ["spec"],
    nodeSelector: ["spec", "affinity"],
    affinity: ["spec", "affinity"],
  }),
  "Pooler.postgresql.cnpg.io": () => ({ replicas: ["spec", "instances"] }),
  "postgresql.acid.zalan.do": (workload, name) =>
    workload === name ? { replicas: ["spec", "numberOfInstances"] } : {},
  "PostgresCluster.postgres-operator.crunchydata.com": (workload, name, resource) =>
    inItem(resource, "instances", "replicas", placementAt, (item, index) =>
      workload.endsWith(`${name}-${item.name || String(index).padStart(2, "0")}`),
    ),
  "Elasticsearch.elasticsearch.k8s.elastic.co": (workload, name, resource) =>
    inItem(
      resource,
      "nodeSets",
      "count",
      (set) => placementAt([...set, "podTemplate", "spec"]),
      (item) => workload === `${name}-es-${item.name}`,
    ),
  "Kibana.kibana.k8s.elastic.co": () => ({
    replicas: ["spec", "count"],
    ...placementAt(["spec", "podTemplate", "spec"]),
  }),
  "RabbitmqCluster.rabbitmq.com": () => ({ replicas: ["spec", "replicas"] }),
  "MongoDBCommunity.mongodbcommunity.mongodb.com": (workload, name) =>
    workload === name
      ? { replicas: ["spec", "members"], ...placementAt(["spec", "statefulSet", ...TEMPLATE]) }
      : {},
  "RedisFailover.databases.spotahome.com": (workload) =>
    section(["spec", workload.startsWith("rfs-") ? "sentinel" : "redis"]),
  "ZookeeperCluster.zookeeper.pravega.io": () => ({
    replicas: ["spec", "replicas"],
    ...placementAt(["spec", "pod"]),
  }),
  "CrdbCluster.crdb.cockroachlabs.com": () => ({ replicas: ["spec", "nodes"] }),
  "Prometheus.monitoring.coreos.com": () => section(["spec"]),
  "Alertmanager.monitoring.coreos.com": () => section(["spec"]),
  "Rollout.argoproj.io": (_workload, _name, resource) =>
    valueAt(resource, TEMPLATE) === undefined ? {} : WORKLOAD_PATHS,
};

function placementAt(path: YamlPath): FieldPaths {
  return { spread: path, nodeSelector: path, affinity: [...path, "affinity"] };
}

function section(path: YamlPath): FieldPaths {
  return { replicas: [...path, "replicas"], ...placementAt(path) };
}

function inItem(
  resource: Mapping,
  list: string,
  count: string,
  placement: (item: YamlPath) => FieldPaths,
  isWanted: (item: Mapping, index: number) => boolean,
): FieldPaths {
  const items = valueAt(resource, ["spec", list]);
  const index = Array.isArray(items) ? items.findIndex(isWanted) : -1;
  return index < 0 ? {} : { replicas: ["spec", list, index, count], ...placement(["spec", list, index]) };
}
