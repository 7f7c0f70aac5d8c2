/** The workloads of a MariaDB. Source: statefulset_builder.go, pod_builder.go and container_builder.go in pkg/builder. */
import type { Field } from "../../kube/read/field.ts";
import {
  claim,
  deployment,
  HOSTNAME,
  type Manifest,
  type Mapping,
  or,
  patched,
  pick,
  service,
} from "../../kube/read/operators/manifest.ts";
import { INSTANCE_LABEL, selectorOf, type Topology } from "./names.ts";

const AGENT_PROBE_PORT = 5566;
const EXPORTER_PORT = 9104;
export const DEFAULT_PROBE = {
  initialDelaySeconds: 20,
  timeoutSeconds: 5,
  periodSeconds: 10,
  successThreshold: 1,
  failureThreshold: 3,
} as const;

export function portOf(spec: Field): unknown {
  return or(spec.at("port"), 3306);
}

export function podOf(name: string, spec: Field, topology: Topology): Mapping {
  const server = {
    name: "mariadb",
    image: or(spec.at("image"), "mariadb"),
    ...pick(spec, "imagePullPolicy", "resources", "lifecycle"),
    ports: [{ name: "mariadb", containerPort: portOf(spec) }],
    volumeMounts: [{ name: "storage", mountPath: "/var/lib/mysql" }],
    startupProbe: probeOf(spec.at("startupProbe"), topology),
    livenessProbe: probeOf(spec.at("livenessProbe"), topology),
    readinessProbe: probeOf(spec.at("readinessProbe"), topology),
  };
  // The real images of these two are the operator's, which would make the database count as its own operator.
  const helper = (container: string, section: string): Mapping[] =>
    topology === "standalone"
      ? []
      : [{ name: container, image: container, resources: spec.at(topology).at(section).at("resources") }];
  return {
    ...placementOf(name, spec),
    ...pick(spec, "topologySpreadConstraints", "terminationGracePeriodSeconds"),
    initContainers: [...containersOf(spec.at("initContainers"), "init"), ...helper("init", "initContainer")],
    containers: [
      server,
      ...helper("agent", "agent"),
      ...containersOf(spec.at("sidecarContainers"), "sidecar"),
    ],
    volumes: volumesOf(spec),
  };
}

export function claimsOf(spec: Field, topology: Topology): unknown[] {
  const config = spec.in("galera", "config");
  const hasConfigVolume = topology === "galera" && !config.at("reuseStorageVolume").booleanOr(false);
  return [
    ...(isEphemeral(spec) ? [] : [dataClaimOf(spec.at("storage"))]),
    ...(hasConfigVolume ? [patched(claim("galera", "100Mi"), { spec: claimSpecIn(config) })] : []),
  ];
}

/** The operator replaces the pods itself by default, one at a time as a rolling update does. */
export function updateStrategyOf(strategy: Field): Mapping {
  const usual = "ReplicasFirstPrimaryLast";
  const type = strategy.at("type").unlessEmpty().oneOf([usual, "RollingUpdate", "OnDelete", "Never"], usual);
  if (type === usual) return {};
  return type === "RollingUpdate" ? { type, ...pick(strategy, "rollingUpdate") } : { type: "OnDelete" };
}

export function exporterOf(database: string, metrics: Field): Manifest[] {
  if (!metrics.at("enabled").booleanOr(false)) return [];
  const exporter = metrics.at("exporter");
  const name = `${database}-metrics`;
  const selector = selectorOf(name, "exporter");
  const image = or(exporter.at("image"), "prom/mysqld-exporter");
  const containers = [{ name: "exporter", image, resources: exporter.at("resources") }];
  return [
    deployment({ name, replicas: 1, selector, pod: { ...placementOf(database, exporter), containers } }),
    service(name, selector, or(exporter.at("port"), EXPORTER_PORT)),
  ];
}

/** `antiAffinityEnabled` keeps a pod off the nodes of the database, unless the user has written a `podAntiAffinity`. */
function placementOf(database: string, parent: Field): Mapping {
  const affinity = parent.at("affinity");
  const labelSelector = { matchExpressions: [{ key: INSTANCE_LABEL, operator: "In", values: [database] }] };
  const apart = affinity.at("antiAffinityEnabled").booleanOr(false)
    ? { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, topologyKey: HOSTNAME }] }
    : undefined;
  return {
    ...pick(parent, "nodeSelector", "tolerations", "priorityClassName"),
    affinity: {
      nodeAffinity: affinity.at("nodeAffinity"),
      podAntiAffinity: or(affinity.at("podAntiAffinity"), apart),
    },
  };
}

function probeOf(probe: Field, topology: Topology): Mapping {
  const thresholds = Object.entries(DEFAULT_PROBE).map(([key, usual]) => [
    key,
    probe.at(key).integerOr(0, { min: 0 }) || usual,
  ]);
  const handler =
    topology === "standalone" ? { exec: { command: ["mariadb"] } } : { httpGet: { port: AGENT_PROBE_PORT } };
  return { ...handler, ...Object.fromEntries(thresholds) };
}

function containersOf(list: Field, prefix: string): Mapping[] {
  return list.list().map((container, index) => ({
    name: or(container.at("name"), `${prefix}-${index}`),
    ...pick(container, "image", "imagePullPolicy", "resources"),
  }));
}

function volumesOf(spec: Field): unknown[] {
  const file = spec.at("myCnfConfigMapKeyRef");
  const configMap = { name: file.at("name"), items: [{ key: file.at("key"), path: file.at("key") }] };
  return [
    ...(isEphemeral(spec) ? [{ name: "storage", emptyDir: {} }] : []),
    ...(file.present ? [{ name: "config", configMap }] : []),
    ...spec.at("volumes").list(),
  ];
}

function isEphemeral(spec: Field): boolean {
  return spec.in("storage", "ephemeral").booleanOr(false);
}

/** If `size` or `storageClassName` contradicts the template, the operator discards the whole template (Storage.SetDefaults). */
function dataClaimOf(storage: Field): unknown {
  const [size, className] = [storage.at("size"), storage.at("storageClassName").unlessEmpty()];
  const template = storage.at("volumeClaimTemplate");
  const requested = template.in("resources", "requests", "storage");
  const agrees =
    size.present &&
    requested.present &&
    size.quantity() === requested.quantity() &&
    (!className.present || className.value === template.at("storageClassName").value);
  if (template.present && (!size.present || agrees))
    return patched(claim("storage", "1Gi"), { spec: claimSpecIn(storage) });
  return claim("storage", or(size, "1Gi"), className);
}

function claimSpecIn(parent: Field): Mapping {
  return pick(parent.at("volumeClaimTemplate"), "accessModes", "storageClassName", "resources", "selector");
}
