/** The causes that need a load model, a longer run or the blame of a failure. causes.test.ts has the others. */
import { describe, expect, it } from "vitest";
import { rankCauses } from "../../../src/report/causes.ts";
import {
  type CauseCase,
  DISK,
  expectMainCause,
  fail,
  LIVENESS,
  MANAGED,
  ON_DISK,
  PUBLISHING,
  SLOW_START,
  WEB,
  WEB_NODE,
} from "./cause-cases.ts";
import { app, READINESS, run } from "./runs.ts";

const LOAD = "load: [{ of: deployment/default/web, cpu: 10ms, queue: 20 }]";
const UNBOUNDED_LOAD = "load: [{ of: deployment/default/web, cpu: 10ms }]";
const PEAK = "from: { a: 150/s }, timeout: 3s, shape: { steps: [{ at: 2m, times: 3 }] }";
const ROLLOUT = "rollouts: [{ at: 2m, deployment: default/web, change: template }]";
const CALLS_DB = "calls: [{ from: deployment/default/web, to: default/db }]";
const DB = "deployment/default/db";

it("blames no failure for a broken version whose image it delayed", () => {
  const { causes = [] } = run({
    objects: app("web", { deployment: "strategy: { type: Recreate }" }),
    nodes: [2, 0],
    workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { ready: false, image: 'c:2' } }]"],
    spec: [MANAGED, "kubelet: { registry: b }", fail("power", "centre: b", "at: 90s, for: 90s")],
  });
  const lasting = causes.filter(({ ongoing }) => ongoing);
  expect(lasting.map(({ kind, failure }) => [kind, failure])).toEqual([["brokenVersion", undefined]]);
});

it("blames a failure that replaces a healthy pod with one of a broken version", () => {
  const template = `{ metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: "c:1", ${READINESS} }] } }`;
  const spec = "replicas: 1, serviceName: web, updateStrategy: { type: OnDelete }";
  const { causes = [], failures } = run({
    objects: [
      `{ apiVersion: apps/v1, kind: StatefulSet, metadata: { name: web }, spec: { ${spec}, selector: { matchLabels: { app: web } }, template: ${template} } }`,
      ...app("web").slice(1),
    ],
    workload: ["rollouts: [{ at: 90s, statefulSet: default/web, change: { ready: false } }]"],
    spec: [MANAGED, fail("drain", "nodeOf: statefulset/default/web", "name: drain, at: 2m")],
  });
  const lasting = causes.filter(({ ongoing }) => ongoing);
  expect(lasting.map(({ kind, failure }) => [kind, failure])).toEqual([["brokenVersion", "drain"]]);
  expect(failures).toMatchObject([{ rtoUs: null, censored: true }]);
});

it.each([
  { when: "was broken already", drain: "4m", rollout: "2m" },
  { when: "was broken, but Ready without a probe", drain: "4m", rollout: "2m", container: "" },
  { when: "had a replacement that the rollout deleted", drain: "2m", rollout: "140s" },
])(
  "blames no failure for a broken version if the pod that it took $when",
  ({ drain, rollout, container = READINESS }) => {
    const { causes = [] } = run({
      objects: app("web", { replicas: 1, container, deployment: "strategy: { type: Recreate }" }),
      workload: [`rollouts: [{ at: ${rollout}, deployment: default/web, change: { ready: false } }]`],
      spec: [MANAGED, SLOW_START, fail("drain", WEB_NODE, `at: ${drain}`)],
    });
    const lasting = causes.filter(({ ongoing }) => ongoing);
    expect(lasting.map(({ kind, failure }) => [kind, failure])).toEqual([["brokenVersion", undefined]]);
  },
);

const CASES: readonly CauseCase[] = [
  [
    "an overloaded callee",
    "overloaded",
    { objects: [DB], via: "service/default/db" },
    {
      objects: [...app("web"), ...app("db", { container: "" })],
      workload: [CALLS_DB, "load: [{ of: deployment/default/db, cpu: 100ms, queue: 5 }]"],
    },
  ],
  [
    "threads that wait for a callee",
    "slowDependency",
    { objects: [WEB], has: ["default/db"] },
    {
      objects: [...app("web", { container: "" }), ...app("db")],
      workload: [
        "calls: [{ from: deployment/default/web, to: default/db, blocking: true }]",
        "load: [{ of: deployment/default/web, cpu: 1ms, concurrency: 4, queue: 10 }, { of: deployment/default/db, cpu: 1ms, serviceTime: 400ms }]",
      ],
    },
  ],
  [
    "a slow zone",
    "slowNetwork",
    { has: ["timeout", "from 2m"] },
    {
      traffic: "from: { a: 50/s }, timeout: 100ms",
      spec: [fail("slow", "centre: a", "latency: 1000, at: 2m")],
    },
  ],
  [
    "keep-alive connections to a vanished node",
    "deadConnection",
    { objects: [WEB], has: ["keepalive"] },
    { traffic: "from: { a: 50/s }, keepAliveFraction: 100%", spec: [fail("power", WEB_NODE)] },
  ],
  [
    "a rollout of a Deployment with its own disk",
    "rollout",
    { has: ["failover"] },
    {
      objects: [
        ...DISK,
        ...app("web", { replicas: 1, pod: ON_DISK, deployment: "strategy: { type: Recreate }" }),
      ],
      workload: [ROLLOUT],
    },
  ],
  [
    "the loss of an ingress controller",
    "allReplicasLost",
    { objects: ["deployment/default/edge"], via: "service/default/edge" },
    {
      objects: [...app("web"), ...app("edge", { replicas: 1, resources: 'requests: { cpu: "2" }' })],
      nodes: [4],
      spec: [
        fail("power", "nodeOf: deployment/default/edge"),
        "network: { entryPoints: [{ name: lb, kind: loadBalancer }, { name: in, kind: ingress, workload: deployment/default/edge }] }",
      ],
    },
  ],
  [
    "a liveness cascade",
    "livenessKill",
    { isOngoing: true, has: ["livenessProbe", / 2m \d+s /] },
    {
      objects: app("web", { container: `${READINESS}, ${LIVENESS}` }),
      traffic: PEAK,
      workload: [UNBOUNDED_LOAD],
    },
  ],
  [
    "unready overloaded pods",
    "readinessFailed",
    { has: ["readinessProbe"] },
    { traffic: PEAK, workload: [UNBOUNDED_LOAD] },
  ],
  [
    "a peak in demand",
    "overloaded",
    { isOngoing: true, has: [/maxReplicas \D*2\b/, "from 2m to"] },
    {
      objects: [
        ...app("web", { container: "" }),
        "{ apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: { name: web }, spec: { scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }, maxReplicas: 2 } }",
      ],
      traffic: PEAK,
      workload: [LOAD],
    },
  ],
  [
    "OOM kills",
    "oomKill",
    { has: ["memory limit"] },
    {
      objects: app("web", { resources: 'limits: { cpu: "1", memory: 100Mi }' }),
      traffic: PEAK,
      workload: ["load: [{ of: deployment/default/web, cpu: 10ms, memory: 50Mi, memoryPerRequest: 1Mi }]"],
    },
  ],
  [
    "zone-local routing",
    "hotZone",
    { has: ["in a:", "trafficDistribution"] },
    {
      objects: app("web", {
        resources: 'requests: { cpu: "2" }',
        service: "trafficDistribution: PreferClose",
      }),
      nodes: [1, 1],
      traffic: "from: { a: 260/s, b: 10/s }",
      workload: [LOAD],
    },
  ],
  [
    "a scale-down that overloads the rest",
    "scaledDown",
    { isOverload: true, has: ["4 to 1", "at 2m"] },
    {
      objects: app("web", { replicas: 4, container: "" }),
      traffic: "from: { a: 150/s }",
      workload: [LOAD, "rollouts: [{ at: 2m, deployment: default/web, change: { replicas: 1 } }]"],
    },
  ],
  [
    "a callee that is scaled to zero",
    "scaledDown",
    { objects: [DB], via: "service/default/db", has: ["2 to 0"] },
    {
      objects: [...app("web"), ...app("db")],
      workload: [CALLS_DB, "rollouts: [{ at: 2m, deployment: default/db, change: { replicas: 0 } }]"],
    },
  ],
  [
    "a Recreate rollout",
    "rollout",
    { has: ["maxUnavailable: 0"] },
    { objects: app("web", { deployment: "strategy: { type: Recreate }" }), workload: [ROLLOUT] },
  ],
  ["a rollout without preStop", "exitedEarly", { has: ["preStop"] }, { workload: [ROLLOUT] }],
  [
    "a rollout without a readiness probe",
    "noReadinessProbe",
    { has: ["readinessProbe"] },
    { objects: app("web", { container: "" }), workload: [ROLLOUT], spec: [SLOW_START] },
  ],
  [
    "consolidation",
    "consolidation",
    { has: ["Karpenter"] },
    {
      objects: ["web", "db"].flatMap((name) =>
        app(name, { replicas: 1, resources: "requests: { cpu: 500m }" }),
      ),
      nodes: [2],
      pool: "min: 0, max: 2, price: 1",
      workload: [CALLS_DB],
      spec: [SLOW_START, "autoscaling: { nodes: { by: karpenter, disruption: { consolidateAfter: 2m } } }"],
    },
  ],
  [
    "a lossy link",
    "packetLoss",
    { has: ["packets"] },
    {
      nodes: [3, 0],
      traffic: "from: { b: 50/s }",
      spec: [MANAGED, fail("slow", "between: [a, b]", "at: 2m, loss: 0.6")],
    },
  ],
  [
    "the loss of cluster DNS",
    "noReplicas",
    { via: "service/kube-system/kube-dns" },
    {
      objects: [
        ...app("web"),
        ...app("db"),
        ...app("kube-dns", { replicas: 0 }).map((text) =>
          text.replace("name: kube-dns", "name: kube-dns, namespace: kube-system"),
        ),
      ],
      workload: [CALLS_DB],
    },
  ],
  [
    "a NetworkPolicy",
    "networkPolicy",
    { objects: [DB] },
    {
      objects: [
        ...app("web"),
        ...app("db"),
        "{ apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: { name: deny }, spec: { podSelector: { matchLabels: { app: db } }, policyTypes: [Ingress] } }",
      ],
      workload: [CALLS_DB],
      spec: ["network: { container: { plugin: calico } }"],
    },
  ],
  [
    "a broken version",
    "brokenVersion",
    { has: ["(c:2)"] },
    {
      objects: app("web", { deployment: "strategy: { type: Recreate }" }),
      workload: ['rollouts: [{ at: 2m, deployment: default/web, change: { crashes: true, image: "c:2" } }]'],
    },
  ],
  [
    "a version that never responds and has no readiness probe",
    "brokenVersion",
    { isOngoing: true },
    {
      objects: app("web", { container: "" }),
      workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { ready: false } }]"],
    },
  ],
  [
    "a primary that is scaled to zero",
    "scaledDown",
    { has: ["2 to 0"] },
    {
      spec: ["applications: { rules: [{ of: deployment/default/web, serves: primary, clients: direct }] }"],
      workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { replicas: 0 } }]"],
    },
  ],
  [
    "a pod CIDR that is too small",
    "noAddress",
    { has: ["IP address"] },
    {
      objects: [...app("filler", { replicas: 8, resources: "" }), ...app("web", { replicas: 0 })],
      nodes: [1],
      horizon: "12m",
      workload: ["rollouts: [{ at: 70s, deployment: default/web, change: { replicas: 1 } }]"],
      spec: ["network: { addresses: { pods: 10.244.0.0/16, nodeMask: 29 } }"],
    },
  ],
  [
    "a registry that is down",
    "imagePull",
    { has: ["registry"] },
    {
      objects: app("web", { deployment: "strategy: { type: Recreate }" }),
      nodes: [3, 0],
      workload: ['rollouts: [{ at: 2m, deployment: default/web, change: { image: "c:2" } }]'],
      spec: [MANAGED, "kubelet: { registry: b }", fail("power", "centre: b", "at: 90s")],
    },
  ],
  [
    "a volume that a lost node still holds",
    "volume",
    { has: ["out-of-service"] },
    {
      objects: [
        ...app("web", {
          replicas: 1,
          pod: "volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }], tolerations: [{ key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5 }]",
        }),
        "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: ebs.csi.aws.com, volumeBindingMode: WaitForFirstConsumer }",
        "{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: { storageClassName: disk, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }",
      ],
      spec: [MANAGED, fail("power", WEB_NODE)],
      horizon: "8m",
    },
  ],
  [
    "a node that is short of memory",
    "memoryEviction",
    { objects: [WEB], has: ["8250Mi"] },
    {
      objects: app("web", { replicas: 1, resources: "requests: { memory: 1Gi }" }),
      nodes: [12],
      horizon: "100s",
      workload: ["load: [{ of: deployment/default/web, cpu: 1ms, memory: 8250Mi }]"],
    },
  ],
  [
    "the descheduler",
    "descheduled",
    { objects: [WEB], has: ["PodDisruptionBudget"] },
    {
      objects: [
        ...app("web", { replicas: 1, resources: "requests: { cpu: 100m }" }),
        ...app("filler", { replicas: 1 }),
      ],
      nodes: [2],
      spec: [
        SLOW_START,
        "descheduler: { every: 2m, policy: { apiVersion: descheduler/v1alpha2, kind: DeschedulerPolicy, profiles: [{ name: pack, pluginConfig: [{ name: HighNodeUtilization, args: { thresholds: { cpu: 20 } } }], plugins: { balance: { enabled: [HighNodeUtilization] } } }] } }",
      ],
    },
  ],
  [
    "preemption",
    "preempted",
    { has: ["Insufficient cpu", /vip .*\b10\b/, "at least 10"] },
    {
      objects: [
        ...app("web"),
        ...app("vip", { replicas: 0, pod: "priorityClassName: high" }),
        "{ apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 10 }",
      ],
      nodes: [1],
      workload: ["rollouts: [{ at: 2m, deployment: default/vip, change: { replicas: 2 } }]"],
    },
  ],
];

describe("the main cause of failed requests", () => {
  it.each(CASES)("is found for %s", (_, kind, expected, parts) => expectMainCause(kind, expected, parts));

  it("is a retry storm, and no recovery is claimed, if an overload outlasts the failure", () => {
    const result = run({
      objects: app("web", { container: "", resources: 'requests: { cpu: "2" }, limits: { cpu: "2" }' }),
      nodes: [2],
      horizon: "8m",
      traffic: "from: { a: 320/s }, timeout: 2s, retries: 3",
      workload: [UNBOUNDED_LOAD],
      spec: [fail("power", WEB_NODE, "name: outage, at: 2m, for: 1m")],
    });
    expect(rankCauses([result])[0]?.kind).toBe("retryStorm");
    expect(result.causes?.findLast(({ kind }) => kind === "retryStorm")?.failure).toBe("outage");
    expect(result.failures).toMatchObject([{ rtoUs: null, censored: true }]);
  });

  it("is known for the requests in flight when a callee fails exactly at the end of a load step", () => {
    const { causes = [] } = run({
      objects: [...app("web"), ...app("db")],
      workload: [CALLS_DB, UNBOUNDED_LOAD],
      spec: [fail("crash", "containersOf: deployment/default/db", "name: outage, at: 2m")],
      horizon: "3m",
    });
    expect(causes[0]).toMatchObject({ failure: "outage", via: "service/default/db", fromUs: 120_000_000 });
  });

  it("ends in every centre of a cycle of calls once the last proxies have removed a dead pod", () => {
    const { causes = [] } = run({
      objects: [...app("web", { replicas: 3 }), ...app("db", { replicas: 3 })],
      nodes: [2, 2, 2],
      traffic: "from: { a: 50/s, b: 50/s, c: 50/s }",
      workload: [
        "calls: [{ from: deployment/default/web, to: default/db }, { from: deployment/default/db, to: default/web, fraction: 0.2 }]",
      ],
      spec: [MANAGED, fail("power", WEB_NODE)],
      horizon: "4m",
    });
    expect(causes).not.toEqual([]);
    expect(Math.max(...causes.map(({ untilUs }) => untilUs))).toBeLessThan(190_000_000);
  });

  it.each([0, 1])("is not an ingress pod in a zone that traffic was shifted from (%i)", (zone) => {
    const { causes } = run({
      objects: [
        ...app("web", { replicas: 4, resources: "" }),
        ...app("edge", { resources: 'requests: { cpu: "2" }' }),
      ],
      nodes: [1, 1],
      traffic: "from: { a: 50/s, b: 50/s }",
      spec: [
        MANAGED,
        "network: { entryPoints: [{ name: in, kind: ingress, workload: deployment/default/edge }] }",
        `actors: [{ name: shift, at: 90s, do: [{ shiftTrafficFrom: ${"ab"[zone]} }] }]`,
        fail("power", `node: ${"ab"[zone]}-w-0`),
      ],
      horizon: "4m",
    });
    expect(causes).toEqual([]);
  });

  it("is still the lost quorum after the last member was deleted and replaced", () => {
    const { causes = [] } = run({
      objects: app("web", { replicas: 3, service: PUBLISHING }),
      workload: ["rollouts: [{ at: 90s, deployment: default/web, change: { replicas: 1 } }]"],
      spec: [
        "applications: { rules: [{ of: deployment/default/web, serves: majority, clients: direct }] }",
        "actors: [{ name: delete, at: 3m, do: [{ deletePods: { of: deployment/default/web } }] }]",
      ],
    });
    expect(causes.filter(({ ongoing }) => ongoing)).toMatchObject([{ kind: "noQuorum" }]);
  });

  it("is known for a second Service that reaches the fault only through a cycle of calls", () => {
    const { causes = [] } = run({
      objects: [
        ...app("web", { service: PUBLISHING, resources: "" }),
        ...app("db", { resources: "" }),
        "{ apiVersion: v1, kind: Service, metadata: { name: other }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }",
      ],
      traffic: "from: { a: 50/s } }, { service: default/other, from: { a: 0.001/s }",
      workload: [
        "calls: [{ from: deployment/default/web, to: default/db }, { from: deployment/default/db, to: default/web, fraction: 0.2 }]",
        "rollouts: [{ at: 2m, deployment: default/web, change: { ready: false } }]",
      ],
    });
    const other = causes.filter(({ of }) => of === "service/default/other");
    expect(other.at(-1)).toMatchObject({ kind: "notReadyPublished", via: "service/default/web" });
  });

  it("is imagePullPolicy: Always if a cached image needs a registry that is down", () => {
    const result = run({
      objects: app("web", { replicas: 3, container: `${READINESS}, imagePullPolicy: Always` }),
      nodes: [3, 0],
      spec: [
        "kubelet: { registry: b }",
        "controlPlane: { etcd: { members: { a: 3 } } }",
        "failures: [{ name: registry, kind: power, scope: { centre: b }, at: 90s, for: 2m }, { kind: crash, scope: { containersOf: deployment/default/web }, at: 2m }]",
      ],
    });
    expect(rankCauses([result])[0]?.kind).toBe("imagePullAlways");
    expect(result.outages?.at(-1)).toMatchObject({
      attribution: "together",
      failures: expect.arrayContaining(["registry"]),
    });
    expect(result.conditions?.find(({ condition }) => condition === "image")?.amount).toBe(3);
  });
});
