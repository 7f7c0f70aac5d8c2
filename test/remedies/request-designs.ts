/** Tiny designs whose requests fail for one cause each, by the fix that helps. request-fixes.test.ts simulates them. */
import type { FixName } from "../../src/remedies/list/remedy.ts";
import type { FixCase } from "./fix-cases.ts";
import { type Design, pool, scenarioOf, selector, WEB, workload } from "./workload-scenarios.ts";

const API = "deployment/default/api";
const WEB_SERVICE = "service/default/web";
const LB = "entryPoint/lb";

interface FlawedDesign extends Partial<Design> {
  /** The object that the diagnosis names. The default is `web`. */
  readonly subject?: string;
  /** Further fields of the one entry of the traffic. */
  readonly users?: object;
}

const web = (fields?: Parameters<typeof workload>[2], replicas = 2) => workload("web", replicas, fields);
const object = (apiVersion: string, kind: string, name: string, fields: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...fields,
});
const service = (name: string, app: string, spec: object = {}) =>
  object("v1", "Service", name, { spec: { selector: { app }, ports: [{ port: 80 }], ...spec } });
const api = (replicas = 1, fields?: Parameters<typeof workload>[2]) => [
  workload("api", replicas, fields),
  service("api", "api"),
];
const front = (spec: object, objects: readonly object[] = [web()], app = "web"): FlawedDesign => ({
  objects: [...objects, service("front", app, spec)],
  users: { service: "default/front" },
  subject: "service/default/front",
});
const call = (fields: object) => ({ calls: [{ from: WEB, to: "default/api", ...fields }] });
const lost = (scope: object, fields: object = {}) => ({
  failures: [{ kind: "power", scope, at: "70s", ...fields }],
});
const entries = (...entryPoints: readonly object[]) => ({ network: { entryPoints } });
const nodes = (...counts: readonly number[]) =>
  Object.fromEntries(
    counts.map((count, index) => ["abc".charAt(index), count > 0 ? [pool("w", count)] : []]),
  );

const WEB_NODE_LOST = lost({ nodeOf: WEB });
const ROLLOUT = { rollouts: [{ at: "70s", deployment: "default/web", change: "template" }] };
const HTTP = { httpGet: { path: "/", port: 80 } };
const ONE_CORE = { resources: { requests: { cpu: "1" }, limits: { cpu: "1" } } };
const LOAD = { load: [{ of: WEB, cpu: "10ms" }] };
const burst = (times: number, until = "100s") => ({
  shape: {
    steps: [
      { at: "70s", times },
      { at: until, times: 1 },
    ],
  },
});
const QUICK_EVICTION = {
  tolerations: [
    { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute", tolerationSeconds: 5 },
  ],
};
const image = (name: string) => ({ container: { image: `${name}:1` }, pod: QUICK_EVICTION, cpu: "100m" });
const DISK = [
  object("storage.k8s.io/v1", "StorageClass", "disk", {
    provisioner: "ebs.csi.aws.com",
    volumeBindingMode: "WaitForFirstConsumer",
  }),
  object("v1", "PersistentVolumeClaim", "data", {
    spec: {
      storageClassName: "disk",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    },
  }),
];
const ON_DISK = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const NLB = {
  name: "lb",
  kind: "cloudLoadBalancer",
  provider: "aws",
  targets: "pods",
  deregistration: "1s",
  registration: "40s",
};
const BEHIND_NLB = { ...front({ type: "LoadBalancer" }), workload: ROLLOUT, spec: entries(NLB) };

const onEveryNode = (pods: object, more: object = {}): FlawedDesign => ({
  ...front({ type: "NodePort", externalTrafficPolicy: "Local" }, [pods]),
  workload: more,
  spec: entries({ name: "lb", kind: "nodePort" }),
});
const probeCalls = (kind: string, ...failures: readonly object[]): FlawedDesign => ({
  objects: [web({ container: { [`${kind}Probe`]: HTTP } }), ...api()],
  workload: call({ fraction: 0.1, probes: [kind] }),
  spec: { failures: [{ kind: "crash", scope: { containersOf: API }, at: "70s", for: "2m" }, ...failures] },
});
const SLOW_CALLEE: FlawedDesign = {
  objects: [
    web({ container: { readinessProbe: undefined } }),
    ...api(1, { container: { ...ONE_CORE, readinessProbe: undefined } }),
  ],
  workload: {
    ...call({ blocking: true, fraction: 0.2 }),
    load: [
      { of: WEB, cpu: "1ms", concurrency: 40, queue: 10 },
      { of: API, cpu: "150ms" },
    ],
  },
};
const RETRY_STORM: FlawedDesign = {
  objects: [web({ container: { ...ONE_CORE, readinessProbe: undefined } })],
  users: { from: { eu: "150/s" }, inCluster: true, timeout: "2s", retries: 3, ...burst(2) },
  workload: LOAD,
};
const PULLS: FlawedDesign = {
  objects: ["a1", "a2", "web"].map((name) => workload(name, 1, image(name))),
  zones: nodes(2),
  workload: {
    placement: ["a1", "a2", "web"].map((name) => ({ of: `deployment/default/${name}`, nodes: ["a-w-0"] })),
  },
  spec: {
    warmUp: "3m",
    horizon: "7m",
    kubelet: { registry: "a", imagePull: "40s", pullsAtFullSpeed: 3 },
    ...lost({ node: "a-w-0" }, { at: "190s" }),
  },
};
/** Zone a loses its power while the checks of b, which has just returned, have yet to succeed. */
const NONE_HEALTHY: FlawedDesign = {
  objects: [web({}, 3)],
  subject: LB,
  spec: {
    ...entries({
      name: "lb",
      kind: "dns",
      in: ["a", "b"],
      whenAllUnhealthy: "noAddress",
      check: { successes: 10 },
    }),
    failures: [
      { name: "first", kind: "power", scope: { zone: "b" }, at: "61s", for: "50s" },
      { name: "second", kind: "power", scope: { zone: "a" }, at: "90s" },
    ],
  },
};
const ejecting = (ejection: object): FlawedDesign => ({
  objects: [web({ container: { readinessProbe: undefined } }), workload("edge", 1), service("edge", "edge")],
  subject: WEB_SERVICE,
  spec: {
    ...entries({ name: "in", kind: "ingress", workload: "deployment/default/edge", ejection }),
    failures: [{ kind: "crash", scope: { containersOf: WEB }, at: "70s" }],
  },
});

const DESIGNS = {
  startupProbe: {
    "a slow start": {
      objects: [web({ container: { livenessProbe: HTTP }, spec: { strategy: { type: "Recreate" } } })],
      workload: { timings: [{ of: WEB, listen: "45s" }] },
    },
    "a short startupProbe": {
      objects: [web({ container: { startupProbe: HTTP } })],
      workload: { timings: [{ of: WEB, listen: "45s" }] },
    },
  },
  patientLiveness: {
    "a burst": {
      objects: [
        web({
          container: { ...ONE_CORE, readinessProbe: undefined, livenessProbe: { ...HTTP, periodSeconds: 3 } },
        }),
      ],
      users: { from: { eu: "150/s" }, ...burst(1.5) },
      workload: LOAD,
    },
  },
  patientReadiness: {
    "a burst": {
      objects: [web({ container: { ...ONE_CORE, readinessProbe: { ...HTTP, periodSeconds: 3 } } })],
      users: { from: { eu: "150/s" }, ...burst(1.5) },
      workload: LOAD,
    },
  },
  independentReadiness: { "a lost callee": probeCalls("readiness") },
  independentLiveness: { "a lost callee": probeCalls("liveness") },
  independentStartup: {
    "a lost callee": probeCalls("startup", { kind: "crash", scope: { containersOf: WEB }, at: "80s" }),
  },
  longerTermination: {
    "long requests": {
      objects: [web({ pod: { terminationGracePeriodSeconds: 10 } })],
      users: { from: { eu: "1/s" } },
      workload: {
        ...ROLLOUT,
        load: [{ of: WEB, cpu: "1ms", serviceTime: "20s" }],
        timings: [{ of: WEB, stop: "50s" }],
      },
    },
  },
  gracefulStop: {
    "long requests": {
      users: { from: { eu: "1/s" } },
      workload: { ...ROLLOUT, load: [{ of: WEB, cpu: "1ms", serviceTime: "15s" }] },
    },
  },
  minReady: { "a slow registration": BEHIND_NLB },
  readinessGate: { "a slow registration": BEHIND_NLB },
  firstReplica: { "no replica": { objects: [web({}, 0)] } },
  distinctPorts: {
    "two containers": {
      objects: [
        web({
          pod: {
            containers: ["app", "proxy"].map((name) => ({
              name,
              image: name,
              ports: [{ containerPort: 80 }],
            })),
          },
        }),
      ],
    },
  },
  registryMirror: {
    "a lost zone": {
      objects: [workload("web", 1, image("web"))],
      workload: { placement: [{ of: WEB, nodes: ["a-w-0"] }] },
      spec: { kubelet: { registry: "a" }, ...lost({ zone: "a" }) },
    },
  },
  prePull: { "a queue": PULLS },
  parallelPulls: { "a queue": PULLS },
  podAddresses: {
    "a small pod CIDR": {
      objects: [workload("filler", 8, { cpu: "10m" }), web({}, 0)],
      zones: nodes(1),
      workload: { rollouts: [{ at: "70s", deployment: "default/web", change: { replicas: 1 } }] },
      spec: { network: { addresses: { pods: "10.244.0.0/16", nodeMask: 29 } } },
    },
    "a small subnet": {
      objects: [workload("filler", 10, { cpu: "10m" }), web({}, 0)],
      zones: nodes(1),
      workload: { rollouts: [{ at: "70s", deployment: "default/web", change: { replicas: 1 } }] },
      spec: { network: { addresses: { subnets: { a: "10.0.0.0/28" }, warmPool: { warmIpTarget: 1 } } } },
    },
  },
  outOfService: {
    "a lost node": {
      objects: [...DISK, web({ pod: { ...ON_DISK, ...QUICK_EVICTION } }, 1)],
      zones: nodes(2),
      spec: { ...WEB_NODE_LOST, horizon: "6m" },
    },
  },
  sameNode: {
    "a shared claim": {
      objects: [...DISK, web({ pod: ON_DISK, container: { ...ONE_CORE, readinessProbe: undefined } })],
      zones: nodes(2),
      users: { from: { eu: "150/s" } },
      workload: { load: [{ of: WEB, cpu: "10ms", queue: 10 }] },
    },
  },
  onDemand: {
    "a spot pool": {
      objects: [web({}, 1)],
      zones: { a: [pool("spot", 1, { labels: { "karpenter.sh/capacity-type": "spot" } }), pool("w", 1)] },
      workload: { placement: [{ of: WEB, nodes: ["a-spot-0"] }] },
      spec: lost({ node: "a-spot-0" }, { kind: "spotInterruption", notice: "2s" }),
    },
  },

  connectionTimeout: {
    users: { users: { keepAliveFraction: 1 }, spec: WEB_NODE_LOST },
    "a caller": {
      objects: [web(), ...api(2)],
      subject: API,
      workload: call({ keepAliveFraction: 1 }),
      spec: lost({ nodeOf: API }),
    },
  },
  callTimeout: { "a slow callee": SLOW_CALLEE },
  calleeReplicas: { "a slow callee": SLOW_CALLEE },
  fewerRetries: { "a retry storm": RETRY_STORM },
  boundedQueue: { "a retry storm": RETRY_STORM },
  retries: { "a lost node": { users: { inCluster: true }, spec: WEB_NODE_LOST } },
  allZones: {
    "a busy zone": {
      ...front({ trafficDistribution: "PreferClose" }, [
        web({ container: { ...ONE_CORE, readinessProbe: undefined } }),
      ]),
      subject: WEB,
      zones: nodes(1, 1),
      users: { service: "default/front", from: { a: "140/s", b: "10/s" } },
      workload: { load: [{ of: WEB, cpu: "10ms", queue: 20 }] },
    },
  },
  spreadBackends: {
    "one pod": onEveryNode(web({}, 1)),
    "two pods in one zone": onEveryNode(web({}, 2), { placement: [{ of: WEB, nodes: ["a-w-0", "a-w-0"] }] }),
  },
  serviceSelector: { "a misspelt label": front({}, [workload("front", 1)], "fornt") },
  targetPort: {
    "an unknown name": front({ ports: [{ port: 80, targetPort: "http" }] }, [
      web({ container: { ports: [{ name: "web", containerPort: 8080 }] } }),
    ]),
  },
  readyEndpoints: { "a lost node": { ...front({ publishNotReadyAddresses: true }), spec: WEB_NODE_LOST } },
  allowTraffic: {
    "a default deny": {
      objects: [
        web(),
        ...api(),
        object("networking.k8s.io/v1", "NetworkPolicy", "deny", {
          spec: { podSelector: selector("api"), policyTypes: ["Ingress"] },
        }),
      ],
      subject: API,
      workload: call({}),
      spec: { network: { container: { plugin: "calico" } } },
    },
  },
  healthChecks: {
    "node ports": {
      subject: LB,
      spec: { ...entries({ name: "lb", kind: "nodePort" }), ...lost({ node: "c-w-0" }) },
    },
    nginx: {
      subject: LB,
      spec: { ...entries({ name: "lb", kind: "nginx", in: ["a"], to: ["eu"] }), ...lost({ node: "c-w-0" }) },
    },
  },
  allAnnouncers: {
    "one zone": {
      ...front({ type: "LoadBalancer" }, [
        web({}, 3),
        object("metallb.io/v1beta1", "IPAddressPool", "public", { spec: { addresses: ["192.0.2.0/28"] } }),
        object("metallb.io/v1beta1", "L2Advertisement", "public", {
          spec: { nodeSelectors: [{ matchLabels: { "topology.kubernetes.io/zone": "a" } }] },
        }),
      ]),
      subject: "entryPoint/metallb",
      spec: lost({ zone: "a" }),
    },
  },
  entryCapacity: {
    "a small host": {
      subject: LB,
      spec: entries({ name: "lb", kind: "vrrp", in: ["a"], hostCapacity: "40/s" }),
    },
  },
  fasterTakeover: {
    VRRP: {
      subject: LB,
      spec: {
        ...entries({ name: "lb", kind: "vrrp", nodes: ["a-w-0", "b-w-0"], advert: "20s" }),
        ...lost({ node: "a-w-0" }),
      },
    },
    BFD: {
      subject: LB,
      spec: {
        ...entries({ name: "lb", kind: "bgp", nodes: ["a-w-0", "b-w-0"], bfd: { interval: "20s" } }),
        ...lost({ node: "a-w-0" }),
      },
    },
  },
  dnsFallback: {
    "a checked Service that is lost": {
      objects: [web({}, 3), ...api(1, { pod: { nodeSelector: { "topology.kubernetes.io/zone": "a" } } })],
      subject: LB,
      spec: {
        ...entries({
          name: "lb",
          kind: "dns",
          whenAllUnhealthy: "noAddress",
          check: { service: "default/api" },
        }),
        ...lost({ zone: "a" }),
      },
    },
  },
  soonerHealthy: { "two outages": NONE_HEALTHY },
  otherServiceCheck: {
    "a partition": {
      objects: [web({ pod: { nodeSelector: { "topology.kubernetes.io/zone": "a" } } }), ...api(3)],
      subject: WEB_SERVICE,
      spec: {
        ...entries({ name: "lb", kind: "dns", check: { service: "default/api" } }),
        ...lost({ zone: "c" }, { kind: "isolate" }),
      },
    },
  },
  leaveSlowNetwork: {
    "a lossy link": {
      zones: nodes(2, 0),
      users: { from: { b: "50/s" } },
      spec: { horizon: "6m", ...lost({ between: ["a", "b"] }, { kind: "slow", loss: 0.6 }) },
    },
  },
  milderEjection: {
    "an ingress controller": ejecting({ for: "2m" }),
    "a mesh": {
      ...ejecting({ for: "2m" }),
      objects: [
        ...(ejecting({}).objects ?? []),
        object("networking.istio.io/v1", "DestinationRule", "web", {
          spec: { host: "web", trafficPolicy: { outlierDetection: { baseEjectionTime: "2m" } } },
        }),
      ],
    },
  },
} satisfies Partial<Record<FixName, Readonly<Record<string, FlawedDesign>>>>;

function caseOf({
  objects = [web()],
  zones,
  workload: more,
  spec,
  users,
  subject = WEB,
}: FlawedDesign): FixCase {
  const traffic = { service: "default/web", from: { eu: "50/s" }, ...users };
  const design = {
    objects,
    ...(zones && { zones }),
    workload: { traffic: [traffic], ...more },
    spec: { warmUp: "1m", horizon: "4m", ...spec },
  };
  const cause = { of: `service/${traffic.service}`, facts: { blockingCallee: "service/default/api" } };
  return { scenario: scenarioOf(design), subject, cause };
}

export const REQUEST_FIX_CASES = Object.fromEntries(
  Object.entries(DESIGNS).map(([fix, designs]) => [
    fix,
    Object.fromEntries(
      Object.entries<FlawedDesign>(designs).map(([title, design]) => [title, caseOf(design)]),
    ),
  ]),
) as Record<keyof typeof DESIGNS, Record<string, FixCase>>;
