/** Small resources of the MariaDB operator. */
export const ZONE = "topology.kubernetes.io/zone";
export const SELECTOR = { "app.kubernetes.io/name": "mariadb", "app.kubernetes.io/instance": "db" };
export const OPERATOR_IMAGE = "ghcr.io/mariadb-operator/mariadb-operator:26.10.2";

export function resource(kind: string, spec: object, name = "db") {
  return { apiVersion: "k8s.mariadb.com/v1alpha1", kind, metadata: { name }, spec };
}

export function standalone(spec: object = {}) {
  return resource("MariaDB", { storage: { size: "1Gi" }, ...spec });
}

/** A cluster with a pod in each of three zones. */
export function cluster(topology: "replication" | "galera", section: object = {}, spec: object = {}) {
  const term = { topologyKey: ZONE, labelSelector: { matchLabels: SELECTOR } };
  return standalone({
    replicas: 3,
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    [topology]: { enabled: true, ...section },
    ...spec,
  });
}

/** One of the chart's Deployments, such as `mariadb-operator-webhook`, with a pod in a zone. */
export function chartPart(name: string, zone: string) {
  const labels = { "app.kubernetes.io/name": name };
  const spec = {
    nodeSelector: { "topology.kubernetes.io/zone": zone },
    containers: [{ name: "main", image: OPERATOR_IMAGE }],
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}
