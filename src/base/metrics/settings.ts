/** The settings that a diagnosis can blame, and where each of them is in a manifest. */

import type { CopySource } from "./damage-facts.ts";

/** What a path starts from. A `service` setting belongs to the Service, even if the cause lies with its pods. */
type Parent = "object" | "service" | "pod" | "container";

type FieldPlace = readonly [Parent, ...string[]];

/** The value is undefined for a flag, a field of the scenario, or an object whose place the diagnosis does not know. */
export const SETTINGS = {
  "spec.replicas": ["object", "spec", "replicas"],
  minReplicas: ["object", "spec", "minReplicas"],
  maxReplicas: ["object", "spec", "maxReplicas"],
  strategy: ["object", "spec", "strategy"],
  updateStrategy: ["object", "spec", "updateStrategy"],
  podManagementPolicy: ["object", "spec", "podManagementPolicy"],
  minAvailable: ["object", "spec", "minAvailable"],
  maxUnavailable: ["object", "spec", "maxUnavailable"],
  concurrencyPolicy: ["object", "spec", "concurrencyPolicy"],
  scaleTargetRef: ["object", "spec", "scaleTargetRef"],
  volumeBindingMode: ["object", "volumeBindingMode"],
  "spec.hard": ["object", "spec", "hard"],
  "karpenter.sh/do-not-disrupt": [
    "object",
    "spec",
    "template",
    "metadata",
    "annotations",
    "karpenter.sh/do-not-disrupt",
  ],
  expireAfter: ["object", "spec", "template", "spec", "expireAfter"],
  terminationGracePeriod: ["object", "spec", "template", "spec", "terminationGracePeriod"],

  "spec.selector": ["service", "spec", "selector"],
  trafficDistribution: ["service", "spec", "trafficDistribution"],
  externalTrafficPolicy: ["service", "spec", "externalTrafficPolicy"],
  publishNotReadyAddresses: ["service", "spec", "publishNotReadyAddresses"],

  nodeName: ["pod", "nodeName"],
  securityContext: ["pod", "securityContext"],
  nodeSelector: ["pod", "nodeSelector"],
  nodeAffinity: ["pod", "affinity", "nodeAffinity"],
  podAffinity: ["pod", "affinity", "podAffinity"],
  podAntiAffinity: ["pod", "affinity", "podAntiAffinity"],
  topologySpreadConstraints: ["pod", "topologySpreadConstraints"],
  tolerations: ["pod", "tolerations"],
  tolerationSeconds: ["pod", "tolerations"],
  volumes: ["pod", "volumes"],
  "emptyDir.sizeLimit": ["pod", "volumes"],
  priorityClassName: ["pod", "priorityClassName"],
  terminationGracePeriodSeconds: ["pod", "terminationGracePeriodSeconds"],
  readinessGates: ["pod", "readinessGates"],

  "resources.requests": ["container", "resources", "requests"],
  "resources.requests.memory": ["container", "resources", "requests", "memory"],
  "resources.limits.cpu": ["container", "resources", "limits", "cpu"],
  "resources.limits.memory": ["container", "resources", "limits", "memory"],
  "resources.limits.ephemeral-storage": ["container", "resources", "limits", "ephemeral-storage"],
  startupProbe: ["container", "startupProbe"],
  readinessProbe: ["container", "readinessProbe"],
  livenessProbe: ["container", "livenessProbe"],
  "lifecycle.preStop": ["container", "lifecycle", "preStop"],
  containerPort: ["container", "ports"],
  hostPort: ["container", "ports"],
  image: ["container", "image"],
  imagePullPolicy: ["container", "imagePullPolicy"],
  dnsPolicy: ["pod", "dnsPolicy"],
  enableServiceLinks: ["pod", "enableServiceLinks"],

  PodDisruptionBudget: undefined,
  NetworkPolicy: undefined,
  accessModes: undefined,
  targetPort: undefined,
  backendRefs: undefined,
  podCIDR: undefined,
  failurePolicy: undefined,
  targetThresholds: undefined,
  DeschedulerPolicy: undefined,
  "node-monitor-grace-period": undefined,
  "max-node-provision-time": undefined,
  "initial-node-group-backoff-duration": undefined,
  "quota-backend-bytes": undefined,
  "auto-compaction-retention": undefined,
  "node.kubernetes.io/out-of-service": undefined,
  "network.entryFailover": undefined,
  whenAllUnhealthy: undefined,
  failback: undefined,
  replication: undefined,
  primaryIn: undefined,
  failoverDelay: undefined,
  quorum: undefined,
  copies: undefined,
  acrossClusters: undefined,
  every: undefined,
  restore: undefined,
  retention: undefined,
  protected: undefined,
  delay: undefined,
  "check.service": undefined,
  "topology.routing": undefined,
  "workload.calls": undefined,
  external: undefined,
  "load_balancing.cross_zone.enabled": undefined,
} as const satisfies Record<string, FieldPlace | undefined>;

export type Setting = keyof typeof SETTINGS;

export function placeOfSetting(setting: Setting): FieldPlace | undefined {
  return SETTINGS[setting];
}

/** Where the settings of one object are written, or would be added. */
export interface SettingLines {
  readonly file: string;
  readonly lines: Partial<Record<Setting, number>>;
  /** The settings that are not in `file`, but in a scenario that it extends, or in values or an overlay. */
  readonly files?: Partial<Record<Setting, string>>;
  /** The name of the chart's value that decides a setting, such as `replicaCount`. */
  readonly values?: Partial<Record<Setting, string | undefined>>;
}

export function settingLinesOf(
  file: string,
  positions: readonly (readonly [Setting, { readonly file: string; readonly line?: number }])[],
  shownName: (file: string) => string,
): SettingLines {
  const last = [...new Map(positions)];
  const files = last.flatMap(([setting, at]) => (at.file === file ? [] : [[setting, shownName(at.file)]]));
  return {
    file: shownName(file),
    lines: Object.fromEntries(last.map(([setting, { line }]) => [setting, line])),
    ...(files.length > 0 && { files: Object.fromEntries(files) }),
  };
}

/** The key of a store's settings in the scenario, which is usually another file than its manifest. */
export function storeKey(subject: string): string {
  return `store:${subject}`;
}

/** The key of an inferred call in the scenario. Without `caller`, it stands for all calls to the Service. */
export function callKey(service: string, caller = "*"): string {
  return `call:${caller}:${service}`;
}

/** The key of an entry of `spec.external` whose single zone is still a guess of `init`. */
export function guessedZoneKey(subject: string): string {
  return `guessedZone:${subject}`;
}

/** Stands for the subject in the `storeKey` of one of a store's backups, or of its delayed replica. */
export function copyKey(store: string, source: CopySource): string {
  return `${store}/${"backup" in source ? source.backup : source.kind}`;
}

/** The key of an object in one of several clusters that have different manifests or values. */
export function clusterObjectKey(cluster: string, subject: string): string {
  return `cluster:${cluster}:${subject}`;
}

/** By the subject of each object, such as `deployment/shop/web`. */
export type ObjectLines = Readonly<Record<string, SettingLines>>;
