/** Small designs with one ordinary mistake each. */
import type { CauseFacts } from "../../src/base/metrics/cause-facts.ts";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";

const HOSTNAME = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";
export const WEB = "deployment/default/web";

export const STORE = "statefulset/default/web";
const ARBITER = "statefulset/default/arbiter";

export function pool(name: string, count: number, fields: object = {}): object {
  return { name, count, allocatable: { cpu: "4", memory: "16Gi" }, ...fields };
}

export function selector(app: string): object {
  return { matchLabels: { app } };
}

export function apartFrom(labelSelector: object, topologyKey = HOSTNAME): object {
  const terms = [{ topologyKey, labelSelector }];
  return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } };
}

export function spreadOf(app: string, whenUnsatisfiable = "DoNotSchedule", fields: object = {}): object {
  const constraint = { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable, labelSelector: selector(app) };
  return { topologySpreadConstraints: [{ ...constraint, ...fields }] };
}

interface Fields {
  readonly kind?: string;
  readonly cpu?: string;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

export function workload(name: string, replicas: number, fields: Fields = {}): object {
  const container = {
    name,
    image: name,
    resources: { requests: { cpu: fields.cpu ?? "1" } },
    readinessProbe: { tcpSocket: { port: 80 } },
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
    ...fields.container,
  };
  const template = { metadata: { labels: { app: name } }, spec: { containers: [container], ...fields.pod } };
  const spec = { replicas, selector: selector(name), template, ...fields.spec };
  return { apiVersion: "apps/v1", kind: fields.kind ?? "Deployment", metadata: { name }, spec };
}

/** The workload `web`, with the fields that its kind has. */
export function ofKind(kind: string, { spec, pod, ...fields }: Fields = {}): object {
  if (kind === "Job") {
    const job = { replicas: undefined, selector: undefined, parallelism: 2, ...spec };
    const own = workload("web", 2, { ...fields, kind, spec: job, pod: { restartPolicy: "Never", ...pod } });
    return { ...own, apiVersion: "batch/v1" };
  }
  const own = { DaemonSet: { replicas: undefined }, StatefulSet: { serviceName: "web" } }[kind];
  return workload("web", 2, { ...fields, kind, spec: { ...own, ...spec }, pod: { ...pod } });
}

export function budget(limit: object): object {
  const spec = { selector: selector("web"), ...limit };
  return { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "web" }, spec };
}

export function autoscaler(minReplicas: number, maxReplicas: number): object {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const spec = { scaleTargetRef, minReplicas, maxReplicas };
  return { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "web" }, spec };
}

export interface Design {
  readonly objects: readonly object[];
  /** The node pools of each zone. */
  readonly zones?: Readonly<Record<string, readonly object[]>>;
  readonly workload?: object;
  readonly spec?: object;
}

export function scenarioOf({ objects, zones, workload: more, spec }: Design): string {
  const pools = zones ?? { a: [pool("w", 1)], b: [pool("w", 1)], c: [pool("w", 1)] };
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web" },
    spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
  };
  const all = {
    replications: 1,
    warmUp: "2m",
    horizon: "16m",
    controlPlane: { managed: true },
    topology: {
      regions: [
        { name: "eu", zones: Object.entries(pools).map(([name, nodePools]) => ({ name, nodePools })) },
      ],
    },
    workload: {
      objects: [service, ...objects],
      traffic: [{ service: "default/web", from: { eu: "150/s" } }],
      ...more,
    },
    ...spec,
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "shop" },
    spec: all,
  };
  return JSON.stringify(scenario, null, 1);
}

const rto = (atMost: string) => [{ metric: "rto", of: WEB, atMost, over: "worst" }];
const lost = (scope: object) => [{ kind: "power", scope, at: "3m" }];
const objectives = [{ metric: "availability", of: "service/default/web", atLeast: "99.999%" }];
const rollouts = [{ at: "3m", deployment: "default/web", change: "template" }];
const timings = [{ of: WEB, listen: "30s" }];
const upgrade = [
  { name: "upgrade", at: "3m", do: [{ upgrade: { nodes: { region: "eu" }, duration: "30s" } }] },
];
const limited = { resources: { requests: { cpu: "1" }, limits: { cpu: "1" } } };
const load = [{ of: WEB, cpu: "30ms", queue: 100 }];
const twoZones = (count: number, fields?: object) => ({
  a: [pool("w", count, fields)],
  b: [pool("w", count, fields)],
});

const member = (name: string, replicas: number) =>
  workload(name, replicas, {
    kind: "StatefulSet",
    spec: { serviceName: name },
    pod: apartFrom(selector(name)),
    container: { image: "mongo:7" },
  });

const gate = {
  name: "pods.gate.example.com",
  admissionReviewVersions: ["v1"],
  sideEffects: "None",
  clientConfig: { service: { namespace: "gate", name: "gate" } },
  rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
};
const inGate = { metadata: { name: "gate", namespace: "gate" } };
const WEBHOOK = [
  { ...workload("gate", 1), ...inGate },
  {
    apiVersion: "v1",
    kind: "Service",
    ...inGate,
    spec: { selector: { app: "gate" }, ports: [{ port: 443 }] },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "gate" },
    webhooks: [gate],
  },
];

export const DESIGNS = {
  alwaysPulls: {
    objects: [
      workload("web", 1, { container: { image: "web:1", imagePullPolicy: "Always" } }),
      workload("puller", 3, {
        pod: apartFrom(selector("puller")),
        container: { image: "web:1", imagePullPolicy: "IfNotPresent" },
      }),
    ],
    workload: { placement: [{ of: WEB, nodes: ["a-w-0"] }] },
    spec: { kubelet: { registry: "a" }, failures: lost({ zone: "a" }), objectives: rto("10m") },
  },
  webhookBlocksItself: {
    objects: [workload("web", 1), ...WEBHOOK],
    workload: { placement: [WEB, "deployment/gate/gate"].map((of) => ({ of, nodes: ["a-w-0"] })) },
    spec: { failures: lost({ zone: "a" }), objectives: rto("10m") },
  },
  singleReplica: {
    objects: [workload("web", 1)],
    zones: twoZones(2),
    spec: { failures: lost({ zone: "a" }), objectives: rto("2m") },
  },
  wrongSelector: {
    objects: [workload("web", 2, { pod: spreadOf("www") })],
    zones: twoZones(2),
    workload: { placement: [{ of: WEB, nodes: ["a-w-0", "a-w-1"] }] },
    spec: { failures: lost({ zone: "a" }), objectives: rto("2m") },
  },
  poolInOneZone: {
    objects: [workload("web", 2, { pod: { nodeSelector: { role: "web" }, ...spreadOf("web") } })],
    zones: { a: [pool("w", 1), pool("web", 2, { labels: { role: "web" } })], b: [pool("w", 1)] },
    spec: { failures: lost({ zone: "a" }), objectives: rto("2m") },
  },
  autoscalerAtLimit: {
    objects: [workload("web", 6, { cpu: "2" })],
    zones: { a: [pool("w", 3, { max: 4 })] },
    workload: { rollouts: [{ at: "3m", deployment: "default/web", change: { replicas: 11 } }] },
    spec: { autoscaling: { nodes: {} }, objectives },
  },
  onePodForEachNode: {
    objects: [workload("web", 3, { pod: apartFrom(selector("web")) })],
    spec: { failures: lost({ node: "a-w-0" }), requirements: { recoverFrom: ["anyNode"] } },
  },
  batchHoldsTheNodes: {
    objects: [
      workload("web", 2, {
        cpu: "2",
        pod: spreadOf("web", "ScheduleAnyway"),
        container: { resources: { limits: { cpu: "2" } } },
      }),
      workload("batch", 4, { pod: spreadOf("batch", "ScheduleAnyway") }),
    ],
    zones: twoZones(1, { allocatable: { cpu: "5", memory: "16Gi" } }),
    workload: { load: [{ of: WEB, cpu: "18ms", queue: 100 }] },
    spec: { failures: lost({ zone: "a" }), objectives: rto("8m") },
  },
  lowMaxReplicas: {
    objects: [workload("web", 3, { container: limited }), autoscaler(3, 4)],
    workload: { load },
    spec: { objectives: [{ metric: "availability", of: "service/default/web", atLeast: "97%" }] },
  },
  recreate: {
    objects: [workload("web", 2, { spec: { strategy: { type: "Recreate" } } })],
    workload: { rollouts, timings },
    spec: { objectives },
  },
  noPreStop: {
    objects: [workload("web", 2, { container: { lifecycle: {} } })],
    workload: { rollouts },
    spec: { objectives },
  },
  noProbe: {
    objects: [
      workload("web", 2, { container: { readinessProbe: undefined, ports: [{ containerPort: 80 }] } }),
    ],
    workload: { rollouts, timings },
    spec: { objectives },
  },
  budgetAllowsAll: {
    objects: [workload("web", 3), budget({ maxUnavailable: "100%" })],
    workload: { timings, placement: [{ of: WEB, nodes: ["a-w-0", "a-w-1", "a-w-2"] }] },
    spec: { failures: [{ kind: "drain", scope: { zone: "a" }, at: "3m" }], objectives },
    zones: { a: [pool("w", 3)], b: [pool("w", 1)] },
  },
  upgradeOfOnePod: {
    objects: [workload("web", 1)],
    workload: { timings },
    spec: { actors: upgrade, objectives },
  },
  budgetBlocksUpgrade: {
    objects: [workload("web", 3), budget({ minAvailable: 3 })],
    spec: { actors: upgrade, objectives },
  },
  noHeadroom: {
    objects: [
      workload("web", 6, {
        container: limited,
        pod: spreadOf("web", "DoNotSchedule", { matchLabelKeys: ["pod-template-hash"] }),
      }),
    ],
    workload: { load: [{ of: WEB, cpu: "32ms", queue: 100 }] },
    spec: { failures: lost({ zone: "a" }), objectives: rto("3m") },
  },
  arbiterBesideAMember: {
    objects: [member("web", 2), member("arbiter", 1)],
    zones: { a: [pool("w", 3)] },
    workload: {
      placement: [
        { of: STORE, nodes: ["a-w-0", "a-w-1"] },
        { of: ARBITER, nodes: ["a-w-0"] },
      ],
    },
    spec: {
      applications: {
        rules: [{ of: [STORE, ARBITER], profile: "mongodb", roles: { [ARBITER]: "arbiter" } }],
      },
      failures: lost({ node: "a-w-0" }),
      objectives: [{ metric: "rto", of: STORE, atMost: "1m", over: "worst" }],
    },
  },
} as const satisfies Record<string, Design>;

export function pending(of: string, amount: number): ConditionRow {
  return {
    of,
    condition: "unscheduled",
    cause: null,
    amount,
    unit: "pods",
    fromUs: 0,
    untilUs: null,
    detail: "",
  };
}

export function overload(facts: CauseFacts): CauseRow {
  const period = { fromUs: 0, untilUs: 1, ongoing: true, failedRequests: 1 };
  return { kind: "overloaded", object: WEB, effect: "overload", of: "service/default/web", ...period, facts };
}

export const ZONE_LOST = { failures: [{ kind: "power", scope: { zone: "a" }, at: "3m" }] };

export const urgent = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: "urgent" },
  value: 5000,
};
