/** Generates applications for the tests and the benchmark of `seatrial check`: well-built ones, and ones with one weakness. */

import type { Severity } from "../../src/base/check/result.ts";
import type { Setting } from "../../src/base/metrics/settings.ts";
import type { RuleName } from "../../src/check/rules/list.ts";
import { type RandomStream, RandomStreams } from "../../src/engine/random.ts";
import { TAINT_UNREACHABLE } from "../../src/kube/api/well-known.ts";

type Manifest = Record<string, unknown>;

const ZONE = "topology.kubernetes.io/zone";
const HOST = "kubernetes.io/hostname";

/** What distinguishes one generated application from a well-built one. */
interface Design {
  readonly kind: "Deployment" | "StatefulSet";
  readonly replicas: number;
  readonly image: string;
  /** Fields of the workload's spec, of its pod spec and of its container. */
  readonly workload: Manifest;
  readonly pod: Manifest;
  readonly container: Manifest;
  /** The limit of the PodDisruptionBudget, if there is one. */
  readonly budget: Manifest | undefined;
  readonly annotations?: Manifest;
  readonly others?: readonly Manifest[];
}

interface Context {
  readonly name: string;
  readonly random: RandomStream;
  readonly sound: Design;
}

export interface Weakness {
  readonly rule: RuleName;
  /** The finding must be at least this severe. */
  readonly severity: Severity;
  /** The setting that `change` plants, and the key on the line that holds it or at which it is missing. */
  readonly planted: readonly [setting: Setting | undefined, key: string];
  change(context: Context): Partial<Design>;
}

const selector = (name: string) => ({ matchLabels: { app: name } });
const spread = (name: string, topologyKey: string, more: Manifest = {}) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: "DoNotSchedule",
      nodeTaintsPolicy: "Honor",
      labelSelector: selector(name),
      ...more,
    },
  ],
});
const required = (name: string, topologyKey: string) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: selector(name) }],
});
export const requiredNodes = (key: string, value: string) => ({
  requiredDuringSchedulingIgnoredDuringExecution: {
    nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }],
  },
});
const CLAIM = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "8Gi" } } };
const stateful = (name: string, replicas: number, image: string): Partial<Design> => ({
  kind: "StatefulSet",
  replicas,
  image,
  workload: { serviceName: name, volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM }] },
});
const rolling = (maxUnavailable: number | string) => ({
  strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable, maxSurge: 1 } },
});
const QUORUM_IMAGES = ["zookeeper:3.9", "quay.io/coreos/etcd:v3.5.17"];

export const WEAKNESSES = {
  oneReplica: {
    rule: "single-replica",
    severity: "critical",
    planted: ["spec.replicas", "replicas"],
    change: () => ({ replicas: 1, workload: {}, pod: {}, budget: undefined }),
  },
  oneSlowReplica: {
    rule: "single-replica",
    severity: "critical",
    planted: ["spec.replicas", "replicas"],
    change: ({ sound }) => ({
      replicas: 1,
      budget: undefined,
      workload: {},
      pod: {
        tolerations: [
          { key: TAINT_UNREACHABLE, operator: "Exists", tolerationSeconds: 10, effect: "NoExecute" },
        ],
      },
      container: {
        ...sound.container,
        readinessProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 300 },
      },
    }),
  },
  oneDatabase: {
    rule: "single-volume",
    severity: "critical",
    planted: ["spec.replicas", "replicas"],
    change: ({ name }) => ({ ...stateful(name, 1, "postgres:17"), pod: {}, budget: undefined }),
  },
  sharedClaim: {
    rule: "single-volume",
    severity: "critical",
    planted: ["spec.replicas", "replicas"],
    change: ({ name }) => ({
      replicas: 1,
      budget: undefined,
      workload: { strategy: { type: "Recreate" } },
      pod: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }] },
      others: [{ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec: CLAIM }],
    }),
  },
  oneZone: {
    rule: "pinned-placement",
    severity: "critical",
    planted: ["nodeSelector", "nodeSelector"],
    change: () => ({ pod: { nodeSelector: { [ZONE]: "zone-b" } } }),
  },
  oneZoneByAffinity: {
    rule: "pinned-placement",
    severity: "critical",
    planted: ["nodeAffinity", "nodeAffinity"],
    change: () => ({ pod: { affinity: { nodeAffinity: requiredNodes(ZONE, "zone-a") } } }),
  },
  oneNode: {
    rule: "pinned-placement",
    severity: "critical",
    planted: ["nodeSelector", "nodeSelector"],
    change: ({ name }) => ({ pod: { nodeSelector: { [HOST]: `host-${name}` } }, budget: undefined }),
  },
  selfAffinity: {
    rule: "replicas-not-spread",
    severity: "critical",
    planted: ["podAffinity", "podAffinity"],
    change: ({ name }) => ({ replicas: 3, pod: { affinity: { podAffinity: required(name, ZONE) } } }),
  },
  noSpread: {
    rule: "replicas-not-spread",
    severity: "warning",
    planted: ["topologySpreadConstraints", "spec"],
    change: ({ random }) => ({ replicas: pick(random, [2, 3]), pod: {} }),
  },
  onlyHostSpread: {
    rule: "replicas-not-spread",
    severity: "warning",
    planted: ["topologySpreadConstraints", "topologySpreadConstraints"],
    change: ({ name }) => ({ replicas: 2, pod: spread(name, HOST) }),
  },
  evenMembers: {
    rule: "quorum-size",
    severity: "critical",
    planted: ["spec.replicas", "replicas"],
    change: ({ name, random }) => stateful(name, pick(random, [2, 4]), pick(random, QUORUM_IMAGES)),
  },
  quorumNotSpread: {
    rule: "quorum-not-spread",
    severity: "warning",
    planted: ["topologySpreadConstraints", "topologySpreadConstraints"],
    change: ({ name, random }) => ({
      ...stateful(name, 3, pick(random, QUORUM_IMAGES)),
      pod: spread(name, HOST),
    }),
  },
  noFailover: {
    rule: "no-failover",
    severity: "critical",
    planted: [undefined, "name"],
    change: ({ name }) => ({
      ...stateful(name, 3, "registry.example/ledger:1"),
      annotations: { "seatrial.dev/application": "{ serves: primary, election: none }" },
    }),
  },
  strictBudget: {
    rule: "drain-blocked",
    severity: "warning",
    planted: ["minAvailable", "minAvailable"],
    change: ({ random, sound }) => ({ budget: { minAvailable: pick(random, [sound.replicas, "100%"]) } }),
  },
  noneUnavailable: {
    rule: "drain-blocked",
    severity: "warning",
    planted: ["maxUnavailable", "maxUnavailable"],
    change: () => ({ budget: { maxUnavailable: 0 } }),
  },
  slowStartWithoutBudget: {
    rule: "drain-outage",
    severity: "warning",
    planted: ["PodDisruptionBudget", "name"],
    change: ({ sound }) => ({
      replicas: 2,
      budget: undefined,
      container: {
        ...sound.container,
        readinessProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 480 },
      },
    }),
  },
  recreate: {
    rule: "rollout-outage",
    severity: "warning",
    planted: ["strategy", "strategy"],
    change: () => ({ workload: { strategy: { type: "Recreate" } } }),
  },
  allUnavailable: {
    rule: "rollout-outage",
    severity: "warning",
    planted: ["strategy", "maxUnavailable"],
    change: () => ({ workload: rolling("100%") }),
  },
  noZoneForSurge: {
    rule: "rollout-stuck",
    severity: "warning",
    planted: ["podAntiAffinity", "podAntiAffinity"],
    change: ({ name }) => ({
      replicas: 3,
      workload: rolling(0),
      pod: { affinity: { podAntiAffinity: required(name, ZONE) } },
    }),
  },
  tooManyForZones: {
    rule: "pods-pending",
    severity: "warning",
    planted: ["podAntiAffinity", "podAntiAffinity"],
    change: ({ name }) => ({
      replicas: 4,
      budget: undefined,
      pod: { affinity: { podAntiAffinity: required(name, ZONE) } },
    }),
  },
  neverEvicted: {
    rule: "replacement-blocked",
    severity: "info",
    planted: ["tolerations", "tolerations"],
    change: ({ sound }) => ({
      pod: { ...sound.pod, tolerations: [{ operator: "Exists", effect: "NoExecute" }] },
    }),
  },
  countsLostZone: {
    rule: "replacement-blocked",
    severity: "info",
    planted: ["topologySpreadConstraints", "topologySpreadConstraints"],
    change: ({ name }) => ({ replicas: 3, pod: spread(name, ZONE, { nodeTaintsPolicy: "Ignore" }) }),
  },
  noPreStop: {
    rule: "missing-prestop",
    severity: "info",
    planted: ["lifecycle.preStop", "{"],
    change: ({ sound }) => ({ container: { ...sound.container, lifecycle: undefined } }),
  },
  noProbe: {
    rule: "missing-readiness-probe",
    severity: "info",
    planted: ["readinessProbe", "{"],
    change: ({ sound }) => ({ container: { ...sound.container, readinessProbe: undefined } }),
  },
} as const satisfies Record<string, Weakness>;

export type WeaknessName = keyof typeof WEAKNESSES;

export interface Application {
  readonly namespace: string;
  readonly name: string;
  readonly weakness: WeaknessName | undefined;
  readonly pods: number;
  readonly manifests: readonly Manifest[];
}

/** The same seed and name always give the same application. It has about `replicasMax / 2` replicas. */
export function generateApplication(
  seed: string,
  name: string,
  weakness?: WeaknessName,
  replicasMax = 6,
): Application {
  const random = new RandomStreams(seed).stream(name);
  const namespace = `team-${random.below(5)}`;
  const stateless = soundDesign(name, random, replicasMax);
  const design =
    weakness === undefined
      ? random.below(5) === 0
        ? { ...stateless, ...stateful(name, pick(random, [3, 5]), pick(random, QUORUM_IMAGES)) }
        : stateless
      : { ...stateless, ...(WEAKNESSES[weakness] as Weakness).change({ name, random, sound: stateless }) };
  return {
    namespace,
    name,
    weakness,
    pods: design.replicas,
    manifests: manifestsOf(namespace, name, design),
  };
}

/** Returns the manifests as one YAML stream, in which each document is JSON. */
export function manifestText(manifests: readonly Manifest[]): string {
  return manifests.map((manifest) => `---\n${JSON.stringify(manifest, null, 1)}\n`).join("");
}

function soundDesign(name: string, random: RandomStream, replicasMax: number): Design {
  const preferred = [{ weight: 100, podAffinityTerm: { topologyKey: ZONE, labelSelector: selector(name) } }];
  return {
    kind: "Deployment",
    replicas: 2 + random.below(replicasMax - 1),
    image: `registry.example/${name}:1`,
    workload: pick(random, [{}, rolling(0), rolling(1)]),
    pod: pick<Manifest>(random, [
      spread(name, ZONE),
      spread(name, ZONE, { whenUnsatisfiable: "ScheduleAnyway" }),
      { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } } },
    ]),
    container: {
      resources: {
        requests: {
          cpu: pick(random, ["100m", "250m", "500m", "1"]),
          memory: pick(random, ["128Mi", "512Mi", "2Gi"]),
        },
      },
      readinessProbe: {
        httpGet: { path: "/", port: 8080 },
        periodSeconds: pick(random, [2, 5, 10]),
        initialDelaySeconds: pick(random, [0, 5, 30]),
      },
      lifecycle: {
        preStop: pick<Manifest>(random, [{ sleep: { seconds: 5 } }, { exec: { command: ["sleep", "10"] } }]),
      },
    },
    budget: { maxUnavailable: 1 },
  };
}

function manifestsOf(namespace: string, name: string, design: Design): Manifest[] {
  const { kind, replicas, image, workload, pod, container, budget, annotations, others = [] } = design;
  const metadata = { name, namespace };
  const containers = [{ name: "main", image, ports: [{ containerPort: 8080 }], ...container }];
  const template = { metadata: { labels: { app: name } }, spec: { ...pod, containers } };
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { ...metadata, annotations },
      spec: { replicas, selector: selector(name), ...workload, template },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: { app: name }, ports: [{ port: 8080 }] },
    },
    ...(budget
      ? [
          {
            apiVersion: "policy/v1",
            kind: "PodDisruptionBudget",
            metadata,
            spec: { ...budget, selector: selector(name) },
          },
        ]
      : []),
    ...others.map((other) => ({ ...other, metadata })),
  ];
}

export function pick<Item>(random: RandomStream, items: readonly Item[]): Item {
  return items[random.below(items.length)] as Item;
}
