/** Elastic Cloud on Kubernetes. Source: pkg/controller/elasticsearch (nodespec, pdb, label) and pkg/controller/kibana. */

import type { Field } from "../../kube/read/field.ts";
import { inItem, placementAt } from "../../kube/read/operators/field-paths.ts";
import {
  antiAffinity,
  budget,
  COUNT,
  claim,
  claimFrom,
  deployment,
  HOSTNAME,
  type Labels,
  type Manifest,
  or,
  pick,
  service,
  spread,
  statefulSet,
  timerVariables,
  ZONE,
} from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";

const PREFIX = "elasticsearch.k8s.elastic.co";
const DATA_VOLUME = "elasticsearch-data";
const DEFAULT_RESOURCES = { requests: { memory: "2Gi" }, limits: { memory: "2Gi" } };
/** The hook waits for PRE_STOP_ADDITIONAL_WAIT_SECONDS, which is 50 by default (nodespec/lifecycle_hook.go). */
const DEFAULT_LIFECYCLE = { preStop: { exec: { command: ["sleep", "50"] } } };

export const ELASTIC_TIMERS = /fault_detection|publish\.timeout/;

export const ECK_ELASTICSEARCH: Operator = {
  group: PREFIX,
  kind: "Elasticsearch",
  rank: 60,
  fields: {
    other: ["nodeSets zoneAwareness"],
    closed: {
      config: "node node.roles node.master node.data node.ingest node.ml",
      "config.node": "roles master data ingest ml",
    },
  },
  paths: (workload, name, resource) =>
    inItem(
      resource,
      "nodeSets",
      "count",
      (set) => placementAt([...set, "podTemplate", "spec"]),
      (item) => workload === `${name}-es-${item.name}`,
    ),
  expand({ name, spec }) {
    const sets = spec.at("nodeSets").list();
    if (sets.length === 0) spec.at("nodeSets").reportMissing("at least one node set");
    const count = (role?: string): number =>
      sets.reduce((sum, set) => sum + (role === undefined || hasRole(set, role) ? countOf(set) : 0), 0);
    const cluster = { [`${PREFIX}/cluster-name`]: name };
    const isCluster = count() > 1 && count("master") > 0;
    // A green cluster may lose one pod, unless that could be its only master, data or ingest node.
    const isFragile = count() > 1 && ["master", "data", "ingest"].some((role) => count(role) === 1);
    const ownBudget = spec.at("podDisruptionBudget");
    const limit = or(ownBudget.at("spec"), { minAvailable: Math.max(0, count() - (isFragile ? 0 : 1)) });
    const hasBudget = !ownBudget.present || ownBudget.entries().length > 0;
    const http = spec.in("http", "service", "spec");
    const selector = http.at("selector").present ? http.at("selector").stringMap() : cluster;
    return [
      ...sets.map((set) => nodeSet(name, set, cluster, isCluster)),
      service(`${name}-es-http`, selector, 9200, pick(http, "type")),
      ...(hasBudget ? [budget(`${name}-es-default`, cluster, limit)] : []),
    ];
  },
};

export const ECK_KIBANA: Operator = {
  group: "kibana.k8s.elastic.co",
  kind: "Kibana",
  rank: 70,
  fields: { other: ["elasticsearchRef"] },
  paths: () => ({ replicas: ["spec", "count"], ...placementAt(["spec", "podTemplate", "spec"]) }),
  expand({ name, namespace, spec }) {
    const selector = { "kibana.k8s.elastic.co/name": name };
    const reference = spec.at("elasticsearchRef");
    const host = reference.at("serviceName").stringOr(`${reference.at("name").stringOr("")}-es-http`);
    const value = `https://${host}.${reference.at("namespace").stringOr(namespace)}.svc:9200`;
    const container = {
      name: "kibana",
      image: "docker.elastic.co/kibana/kibana",
      env: [{ name: "ELASTICSEARCH_HOSTS", value }],
      resources: defaultResources(spec, "kibana"),
    };
    return [
      deployment({
        name: `${name}-kb`,
        replicas: spec.at("count").integerOr(0, COUNT),
        selector,
        pod: { containers: [container] },
        template: spec.at("podTemplate"),
      }),
      service(`${name}-kb-http`, selector, 5601, pick(spec.in("http", "service", "spec"), "type")),
    ];
  },
};

function nodeSet(cluster: string, set: Field, clusterLabels: Labels, isCluster: boolean): Manifest {
  const name = `${cluster}-es-${set.at("name").string()}`;
  const selector = { ...clusterLabels, [`${PREFIX}/statefulset-name`]: name };
  const pod = set.in("podTemplate", "spec");
  const roles = ["master", "data", "ingest", "ml"].map((role) => [
    `${PREFIX}/node-${role}`,
    String(hasRole(set, role)),
  ]);
  const awareness = set.at("zoneAwareness");
  const claims = set
    .at("volumeClaimTemplates")
    .list()
    .map((one) => claimFrom(DATA_VOLUME, one));
  const hasOwnVolume = pod
    .at("volumes")
    .list()
    .some((volume) => volume.at("name").value === DATA_VOLUME);
  const role = roleOf(set);
  return statefulSet({
    name,
    replicas: countOf(set),
    selector,
    labels: [{ "common.k8s.elastic.co/type": "elasticsearch" }, Object.fromEntries(roles)],
    pod: {
      terminationGracePeriodSeconds: 180,
      // Any affinity in the user's template replaces the default.
      ...(!pod.at("affinity").present && {
        affinity: { podAntiAffinity: antiAffinity(clusterLabels, HOSTNAME, 100) },
      }),
      ...(awareness.present && {
        topologySpreadConstraints: [spread(selector, or(awareness.at("topologyKey"), ZONE), "DoNotSchedule")],
      }),
      containers: [
        {
          name: "elasticsearch",
          image: "docker.elastic.co/elasticsearch/elasticsearch",
          resources: defaultResources(set, "elasticsearch"),
          ...timerVariables(ELASTIC_TIMERS, set.at("config")),
          ...(ownContainer(set, "elasticsearch")?.in("lifecycle", "preStop").present !== true && {
            lifecycle: DEFAULT_LIFECYCLE,
          }),
        },
      ],
    },
    template: set.at("podTemplate"),
    claims: claims.length > 0 || hasOwnVolume ? claims : [claim(DATA_VOLUME, "1Gi")],
    application: isCluster ? { profile: "elasticsearch", group: `${cluster}-es`, role } : undefined,
  });
}

function roleOf(set: Field): string {
  if (!hasRole(set, "master")) return hasRole(set, "data") ? "replica" : "proxy";
  if (listedRoles(set)?.includes("voting_only")) return "arbiter";
  return hasRole(set, "data") ? "member" : "controller";
}

function ownContainer(parent: Field, container: string): Field | undefined {
  return parent
    .in("podTemplate", "spec", "containers")
    .list()
    .find((one) => one.at("name").value === container);
}

/** The default applies only if the user's container has no resources at all. */
function defaultResources(parent: Field, container: string): unknown {
  const own = ownContainer(parent, container);
  return or(parent.at("resources"), own?.at("resources").present === true ? undefined : DEFAULT_RESOURCES);
}

function countOf(set: Field): number {
  return set.at("count").integerOr(0, COUNT);
}

/** A setting can be written as `node.roles`, or as `roles` below `node`. */
function nodeSetting(set: Field, key: string): Field {
  const flat = set.in("config", `node.${key}`);
  return flat.present ? flat : set.in("config", "node", key);
}

function listedRoles(set: Field): string[] | undefined {
  const { value } = nodeSetting(set, "roles");
  if (typeof value === "string") return value.split(/\s*,\s*/);
  return Array.isArray(value) ? value.map(String) : undefined;
}

/** A node without `node.roles` has every role that the older `node.master: false` and the like do not remove. */
function hasRole(set: Field, role: string): boolean {
  const listed = listedRoles(set);
  if (listed === undefined) return String(nodeSetting(set, role).value) !== "false";
  return listed.some((one) => one === role || one.startsWith(`${role}_`));
}
