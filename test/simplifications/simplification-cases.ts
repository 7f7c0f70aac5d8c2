/** For each row of the table of simplifications, a scenario that relies on it and similar ones that do not. */

import type { SimplificationName } from "../../src/base/simplification-names.ts";
import { app } from "../outages/company.ts";
import {
  configMap,
  exposed,
  listening,
  metalLb,
  object,
  pod,
  sleeps,
  waiting,
  webhook,
  withProxy,
  withSubnets,
  workerOfWeb,
} from "../scenario/evidence/objects.ts";

export const [WEB, DB] = ["deployment/default/web", "statefulset/default/db"];
export const ZONE = "topology.kubernetes.io/zone";

/** Fields of `spec`, besides the objects of web and db, and the settings of every node pool. */
export interface Setup {
  readonly web?: readonly object[];
  readonly db?: readonly object[];
  readonly pool?: object;
  readonly workload?: object;
  readonly [field: string]: unknown;
}

const inZones = (...values: string[]) => ({ matchExpressions: [{ key: ZONE, operator: "In", values }] });
export const STARTS_IN_A = {
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: inZones("a") }],
    },
  },
};
export const spread = (name: string) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: "ScheduleAnyway",
      labelSelector: { matchLabels: { app: name } },
    },
  ],
});
export const web = (replicas: number, cpu: number, pod: object = spread("web")) =>
  app("web", replicas, { cpu, pod });
export const db = (replicas: number, pod: object = spread("db")) =>
  app("db", replicas, { kind: "StatefulSet", cpu: 0.1, pod });

export const jobSpec = (parallelism: number, cpu: number, fields = {}) => ({
  parallelism,
  template: {
    spec: {
      restartPolicy: "Never",
      containers: [{ name: "main", image: "report", resources: { requests: { cpu: String(cpu) } } }],
      ...fields,
    },
  },
});
export const nightlyJob = (parallelism: number, cpu: number, fields = {}) =>
  object("batch/v1", "CronJob", "report", {
    spec: { schedule: "0 3 * * *", jobTemplate: { spec: jobSpec(parallelism, cpu, fields) } },
  });

const autoscalerWith = (...args: string[]) =>
  app("autoscaler", 3, { pod: { containers: [{ name: "main", image: "cluster-autoscaler:1", args }] } });

const ALB_INGRESS = object("networking.k8s.io/v1", "Ingress", "web", {
  metadata: { name: "web", annotations: { "alb.ingress.kubernetes.io/target-type": "ip" } },
  spec: { ingressClassName: "alb", defaultBackend: { service: { name: "web", port: { number: 80 } } } },
});

/** Users in a call web, which calls db. Centres a and b are in the city, and far is 30 ms away. */
export function specOf({ web: front = web(3, 0.1), db: back = db(3), pool, workload, ...spec }: Setup) {
  const nodePools = [
    { name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi", pods: "2000" }, ...pool },
  ];
  const [a, b, far] = ["a", "b", "far"].map((name) => ({
    name,
    nodePools: name === "far" && "standby" in Object(spec.network) ? [] : nodePools,
  }));
  const topology = {
    sites: [
      { name: "city", centres: [a, b] },
      { name: "remote", centres: [far] },
    ],
    links: [
      { between: ["a", "b"], oneWay: "5ms" },
      ...["a", "b"].map((one) => ({ between: [one, "far"], oneWay: "30ms" })),
    ],
  };
  const requests = {
    ...users(),
    calls: [{ from: WEB, to: "default/db" }],
    ...workload,
  };
  return {
    warmUp: "1m",
    horizon: "10m",
    topology,
    controlPlane: { managed: true },
    workload: { objects: [...front, ...back], ...requests },
    ...spec,
  };
}

export const users = (fields = {}) => ({
  traffic: [{ service: "default/web", from: { a: "10/s" }, ...fields }],
});
export const fail = (kind: string, scope: object, fields = {}) => ({
  failures: [{ kind, scope, at: "2m", ...fields }],
});
export const lose = (centre: string) => fail("power", { centre });
export const loseCity = (fields = {}) => fail("power", { site: "city" }, fields);
export const slow = (latency: number, between = ["a", "b"]) => fail("slow", { between }, { latency });
export const steps = (...list: object[]) => ({ actors: [{ name: "on-call", at: "4m", do: list }] });
const behindName = (fields: object, ...inner: object[]) => ({
  network: { entryPoints: [{ name: "gslb", kind: "dns", ...fields }, ...inner] },
});
export const rule = (profile: string, fields = {}) => ({
  applications: { rules: [{ of: DB, profile, ...fields }] },
});
export const primary = (profile: string, replication: object) =>
  rule(profile, { primaryIn: ["a"], replication });
export const risky = (after: string, tolerates = 0) =>
  rule("patroni", { primaryIn: ["a"], risks: [{ setting: "x=1", effect: "it stops", after, tolerates }] });
export const data = (fields = {}) => ({ data: [{ of: DB, writes: "100/s", ...fields }] });
export const copies = (mode: string) => ({
  db: db(1, STARTS_IN_A),
  ...data({ copies: { from: "a", to: "b", mode } }),
});
export const bound = (metric: string, atMost: string) => ({
  objectives: [{ metric, of: "service/default/web", atMost }],
});
export const LOAD = { workload: { load: [WEB, DB].map((of) => ({ of, cpu: "1ms" })) } };
export const PATRONI = { db: db(3), ...primary("patroni", { mode: "sync" }), ...data() };
export const backups = (...list: object[]) =>
  data({ backup: list.map((fields) => ({ every: "1h", in: "far", restore: "1m", ...fields })) });
const damaged = (fields = {}) => ({
  ...primary("patroni", { mode: "async" }),
  ...fail("dataDamage", { data: DB }, { unnoticedFor: "20m", ...fields }),
  ...steps({ restoreData: { of: DB, in: "city" } }),
});
const FENCE = { fence: { of: DB, in: "city" } };
const FORCE = { forceQuorum: { of: DB, in: "far" } };
const PROMOTE = { promoteReplica: { of: DB, in: "far" } };
export const CLUSTERS = {
  clusters: [
    { name: "main", centres: ["city"] },
    { name: "dr", centres: ["far"] },
  ],
};
export const A_REPLACED = { ...lose("a"), ...steps({ outOfService: { centre: "a" } }) };

export function withVolume(provisioner: string, ...others: object[]): Setup {
  const [set, service] = db(1, STARTS_IN_A) as [{ spec: object }, object];
  const spec = {
    storageClassName: "disk",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  const storageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "disk" },
    provisioner,
  };
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec }];
  return { db: [{ ...set, spec: { ...set.spec, volumeClaimTemplates } }, service, storageClass, ...others] };
}

const PLACED_VOLUME = {
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name: "placed" },
  spec: {
    storageClassName: "disk",
    accessModes: ["ReadWriteOnce"],
    csi: { driver: "pxd.portworx.com", volumeHandle: "1" },
    capacity: { storage: "1Gi" },
    nodeAffinity: { required: { nodeSelectorTerms: [inZones("a", "far")] } },
  },
};

const REBUILD = { rebuildReplica: { of: DB, in: "city" } };
export const loseNodes = (...nodes: string[]) => ({
  failures: nodes.flatMap((node) => fail("power", { node }).failures),
});
const withAutoscaler = (replicas: number, pod: object) => ({
  web: [...web(3, 5), ...app("cluster-autoscaler", replicas, { cpu: 0.1, pod })],
});

export const together = (...all: { failures: object[] }[]) => ({
  failures: all.flatMap((one) => one.failures),
});
export const cut = (...between: string[]) => fail("linkDown", { between });
export const FAR_CUT_OFF = together(cut("a", "far"), cut("b", "far"));
export const running = (image: string, replicas = 3) => ({
  db: db(replicas, { ...spread("db"), containers: [{ name: "main", image }] }),
});

const ROUTE_WITH_TIMEOUT = [
  {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: "default", labels: { "istio-injection": "enabled" } },
  },
  {
    apiVersion: "networking.istio.io/v1",
    kind: "VirtualService",
    metadata: { name: "db" },
    spec: { hosts: ["db"], http: [{ route: [{ destination: { host: "db" } }], timeout: "500ms" }] },
  },
];

function withTwoPools(annotations: object): object[] {
  const nodeSelectors = [{ matchLabels: { [ZONE]: "a" } }];
  return [
    ...exposed(web(3, 0.1), annotations),
    metalLb("L2Advertisement", "narrow", { ipAddressPools: ["narrow"], nodeSelectors }),
    metalLb("L2Advertisement", "wide", { ipAddressPools: ["wide"] }),
  ];
}

interface Case {
  readonly fires: Setup;
  /** A metric and a subject that it must then cover. */
  readonly flatters: readonly [string, string];
  /** These two replace fields of `fires`. `settled` follows the row's remedy, if it has one. */
  readonly nearMiss: Setup;
  readonly settled?: Setup;
}

const MOUNTS_SETTINGS = web(3, 0.1, { volumes: [{ name: "settings", configMap: { name: "settings" } }] });

/** The main cluster has the ConfigMap that web mounts. The standby has web, db and these objects. */
const withStandbyObjects = (...objects: object[]): Setup => ({
  web: [...MOUNTS_SETTINGS, configMap("settings", {})],
  workload: { calls: [] },
  network: { entryPoints: [{ name: "gslb", kind: "dns", ttl: "30s", prefer: ["main"] }] },
  clusters: [
    CLUSTERS.clusters[0],
    { ...CLUSTERS.clusters[1], workload: { objects: [...MOUNTS_SETTINGS, ...db(3), ...objects] } },
  ],
});

export const CASES: Record<Exclude<SimplificationName, "wrongPort">, Case> = {
  survivingVolume: {
    fires: { ...withVolume("pxd.portworx.com"), ...loseCity(), ...steps({ outOfService: { site: "city" } }) },
    flatters: ["rto", WEB],
    nearMiss: A_REPLACED,
    settled: withVolume("pxd.portworx.com", PLACED_VOLUME),
  },
  emptyVolume: {
    fires: {
      ...withVolume("pxd.portworx.com"),
      ...lose("a"),
      ...steps({ deletePods: { of: DB, force: true, claims: true } }),
    },
    flatters: ["rto", WEB],
    nearMiss: A_REPLACED,
  },
  unpromotedCopy: {
    fires: { ...CLUSTERS, ...data({ copies: { from: "a", to: "far", mode: "async" } }), ...loseCity() },
    flatters: ["rto", WEB],
    nearMiss: { clusters: undefined, ...copies("async"), ...A_REPLACED },
    settled: PATRONI,
  },
  primaryWithoutPods: {
    fires: { ...copies("async"), ...fail("power", { nodeOf: DB }) },
    flatters: ["writesStopped", DB],
    nearMiss: lose("a"),
    settled: PATRONI,
  },
  undetectedStore: {
    // No profile applies to a Kafka that names neither its roles nor ZooKeeper.
    fires: { ...running("apache/kafka:3.8.0"), ...lose("b") },
    flatters: ["rto", WEB],
    nearMiss: { failures: [] },
    settled: rule("kafka"),
  },
  storeSetting: {
    fires: { ...risky("podLoss"), ...lose("b") },
    flatters: ["rto", WEB],
    nearMiss: risky("podLoss", 1),
  },
  lostPartitions: {
    fires: { db: db(6), ...rule("kafka"), ...lose("b") },
    flatters: ["availability", "service/default/web"],
    nearMiss: rule("kafka", { configuration: { "default.replication.factor": 6, "min.insync.replicas": 2 } }),
  },
  singleNode: {
    fires: {
      db: [
        ...db(3),
        configMap("kubeadm-config", { ClusterConfiguration: "controlPlaneEndpoint: a-w-0:6443" }),
      ],
      ...lose("a"),
    },
    flatters: ["rto", WEB],
    nearMiss: lose("b"),
  },
  serviceAddress: {
    fires: { web: withTwoPools({}), ...lose("a") },
    flatters: ["rto", WEB],
    nearMiss: lose("b"),
    settled: { web: withTwoPools({ "metallb.io/address-pool": "wide" }) },
  },
  earlyProxy: {
    fires: { web: web(3, 0.1, withProxy()), ...fail("drain", { nodeOf: WEB }) },
    flatters: ["requestsLost", "service/default/web"],
    nearMiss: { web: web(3, 0.1, withProxy(sleeps(15))) },
  },
  holdTimer: {
    fires: {
      network: { entryPoints: [{ name: "any", kind: "bgp", in: ["a", "b"], hold: "90s" }] },
      ...lose("b"),
    },
    flatters: ["rto", WEB],
    nearMiss: { network: { entryPoints: [{ name: "any", kind: "bgp", in: ["a", "b"], bfd: {} }] } },
  },
  singleZone: {
    fires: { web: withSubnets(web(3, 0.1), "one"), ...lose("b") },
    flatters: ["rto", WEB],
    nearMiss: fail("drain", { node: "b-w-0" }),
  },
  lostAddOn: {
    fires: {
      web: web(1, 0.1, { ...STARTS_IN_A, ...pod("db.default.svc:80/web") }),
      db: db(1, STARTS_IN_A),
      workload: { calls: [] },
      ...lose("a"),
    },
    flatters: ["rto", WEB],
    nearMiss: { db: db(3) },
  },
  waitingInitContainer: {
    fires: {
      web: web(3, 0.1, { ...spread("web"), ...waiting("until nc -z db 80; do sleep 2; done") }),
      db: db(1, STARTS_IN_A),
      workload: { calls: [] },
      ...lose("a"),
    },
    flatters: ["fullCapacity", WEB],
    nearMiss: { db: db(3) },
  },
  unlistedCall: {
    fires: {
      web: web(3, 0.1, pod("web", { DB_HOST: "db" })),
      db: db(1, STARTS_IN_A),
      workload: { calls: undefined },
      ...lose("a"),
    },
    flatters: ["rto", WEB],
    nearMiss: { db: db(3) },
    settled: { workload: { calls: [] } },
  },
  hiddenCall: {
    fires: {
      db: db(1, { ...STARTS_IN_A, ...pod("postgres:17", {}) }),
      workload: { calls: undefined },
      ...lose("a"),
    },
    flatters: ["rto", WEB],
    nearMiss: { db: db(1, { ...STARTS_IN_A, ...pod("redis:8", {}) }) },
    settled: { workload: { calls: [] } },
  },
  hungConnections: {
    fires: { db: app("db", 3, { service: { ports: [{ name: "grpc", port: 80 }] } }), ...lose("b") },
    flatters: ["rto", WEB],
    nearMiss: fail("drain", { node: "b-w-0" }),
    settled: { workload: { calls: [{ from: WEB, to: "default/db", keepAliveFraction: 1 }] } },
  },
  cachedAddress: {
    fires: {
      web: web(3, 0.1, pod("web", { JAVA_OPTS: "-Dsun.net.inetaddr.ttl=-1" })),
      db: app("db", 3, { service: { clusterIP: "None" } }),
      ...lose("b"),
    },
    flatters: ["rto", WEB],
    nearMiss: { db: db(3) },
  },
  strayEndpoints: {
    fires: { web: [...web(3, 0.1, listening({ containerPort: 80 })), workerOfWeb()], ...lose("b") },
    flatters: ["rto", WEB],
    nearMiss: { web: [...web(3, 0.1), workerOfWeb()] },
    settled: { web: [...web(3, 0.1, listening({ containerPort: 80 })), workerOfWeb({ containerPort: 80 })] },
  },
  unfoundService: {
    fires: {
      web: web(3, 0.1, { dnsConfig: { nameservers: ["10.0.0.2"] }, dnsPolicy: "Default" }),
      ...lose("b"),
    },
    flatters: ["rto", WEB],
    nearMiss: { web: web(3, 0.1, { dnsConfig: { nameservers: ["10.0.0.2"] }, dnsPolicy: "None" }) },
  },
  leaseWebhook: {
    fires: { db: [...db(1, STARTS_IN_A), webhook("db", { resources: ["leases"] })], ...lose("a") },
    flatters: ["rto", WEB],
    nearMiss: { db: [...db(3), webhook("db", { resources: ["leases"] })] },
  },
  keptLog: {
    fires: {
      ...primary("patroni", { mode: "async" }),
      ...data({ size: "1GB", copyRate: "1GB/s" }),
      ...loseCity({ for: "4m" }),
      ...steps(FENCE, PROMOTE, { ...REBUILD, duration: "35m" }),
      horizon: "45m",
    },
    flatters: ["singleCopy", DB],
    nearMiss: steps(FENCE, PROMOTE, { ...REBUILD, duration: "20m" }),
    settled: data({ size: "1GB", copyRate: "1GB/s", rewind: true }),
  },
  keptBackup: {
    fires: { ...damaged(), ...backups({}) },
    flatters: ["rto", WEB],
    nearMiss: backups({ every: "1d" }, { retention: "1d" }),
    settled: backups({ retention: "1d" }),
  },
  protectedBackup: {
    fires: { ...damaged({ destroysBackups: true }), ...backups({ retention: "1d" }) },
    flatters: ["rpo", DB],
    nearMiss: damaged(),
    settled: backups({ retention: "1d", protected: true }),
  },
  unrestoredCopy: {
    fires: { ...damaged(), ...backups({ retention: "2h" }), actors: [] },
    flatters: ["rpo", DB],
    nearMiss: backups({ retention: "7d" }),
    settled: damaged(),
  },
  assumedCopyTime: {
    fires: { ...damaged(), ...primary("patroni", { mode: "sync" }), ...backups({ retention: "1d" }) },
    flatters: ["rto", WEB],
    nearMiss: damaged(),
    settled: data({ size: "1GB", copyRate: "1GB/s", backup: { every: "1h", in: "far", restore: "1m" } }),
  },
  undocumentedStep: {
    fires: { ...rule("kafka"), ...loseCity(), ...steps(FORCE) },
    flatters: ["rto", WEB],
    nearMiss: lose("a"),
  },
  deletedPrimary: {
    fires: { ...rule("cloudnativepg", { primaryIn: ["a"] }), ...steps({ deletePods: { of: DB } }) },
    flatters: ["availability", "service/default/web"],
    nearMiss: steps({ drain: { centre: "a" } }),
    settled: rule("cloudnativepg", { configuration: { smartShutdownTimeout: "0s" } }),
  },
  laggingReplica: {
    fires: {
      ...primary("patroni", { mode: "async" }),
      ...data({ writes: "20000/s" }),
      ...lose("a"),
    },
    flatters: ["rto", WEB],
    nearMiss: lose("b"),
    settled: data({ writes: "20000/s", writeSize: "100B" }),
  },
  lockStore: {
    fires: {
      db: [
        ...db(3),
        ...app("dcs", 1, {
          cpu: 0.1,
          pod: { ...STARTS_IN_A, containers: [{ name: "main", image: "etcd:3" }] },
        }),
      ],
      ...rule("patroni", { configuration: { lockInEtcd: true } }),
      ...lose("a"),
    },
    flatters: ["rto", WEB],
    nearMiss: lose("b"),
  },
  globalFailover: {
    fires: {
      ...PATRONI,
      clusters: ["a", "b", "far"].map((centre) => ({ name: `in-${centre}`, centres: [centre] })),
      network: { globalServices: ["default/db"] },
      ...rule("patroni"),
      ...data({ acrossClusters: { primary: "in-b", mode: "async" } }),
      ...lose("b"),
      ...steps(PROMOTE),
    },
    flatters: ["rto", WEB],
    nearMiss: { ...lose("far"), actors: [] },
  },
  clientHop: {
    fires: { workload: { ...LOAD.workload, calls: [] }, ...bound("responseTime", "40ms") },
    flatters: ["responseTime", "service/default/web"],
    nearMiss: { web: web(1, 0.1, STARTS_IN_A) },
  },
  lostAutoscaler: {
    fires: {
      ...withAutoscaler(1, { nodeSelector: { [ZONE]: "a" } }),
      pool: { min: 1, max: 2 },
      autoscaling: { nodes: { provisioning: "1m" } },
      horizon: "30m",
      ...loseNodes("a-w-0"),
    },
    flatters: ["fullCapacity", WEB],
    nearMiss: loseNodes("b-w-0"),
    settled: withAutoscaler(3, spread("cluster-autoscaler")),
  },
  unfencedCluster: {
    fires: {
      applications: { rules: [{ of: DB, serves: "primary", election: "lease" }] },
      ...CLUSTERS,
      ...data({ acrossClusters: { primary: "main", mode: "async" } }),
      ...steps(PROMOTE),
    },
    flatters: ["rpo", DB],
    nearMiss: loseCity(),
    settled: steps(FENCE, PROMOTE),
  },
  unfencedReturn: {
    fires: {
      ...primary("redis-sentinel", { mode: "async" }),
      ...data(),
      ...loseCity({ for: "4m" }),
      ...steps(PROMOTE),
      horizon: "25m",
    },
    flatters: ["rpo", DB],
    nearMiss: loseCity(),
    settled: steps(FENCE, PROMOTE),
  },
  skippedEntryPoint: {
    fires: { ...behindName({}, { name: "lb", kind: "loadBalancer", in: ["a"] }), ...lose("a") },
    flatters: ["rto", WEB],
    nearMiss: lose("b"),
    settled: behindName({ in: ["a"] }, { name: "lb", kind: "loadBalancer", in: ["a"] }),
  },
  includedTtl: {
    fires: {
      ...behindName({ ttl: "2m" }),
      db: db(1, { nodeSelector: { [ZONE]: "b" } }),
      ...fail("isolate", { centre: "a" }),
      ...steps({ shiftTrafficFrom: "a", duration: "3m" }),
    },
    flatters: ["rto", WEB],
    nearMiss: steps({ shiftTrafficFrom: "a", duration: "1m" }),
    settled: behindName({ ttl: "2m", stepsIncludeTtl: true }),
  },
  slowRequests: {
    fires: slow(200),
    flatters: ["rto", WEB],
    nearMiss: slow(10),
    settled: { workload: users({ timeout: "3s" }) },
  },
  lossyCommits: {
    fires: { ...PATRONI, ...fail("slow", { between: ["a", "b"] }, { loss: "15%" }) },
    flatters: ["rto", WEB],
    nearMiss: fail("slow", { between: ["a", "far"] }, { loss: "15%" }),
  },
  killedRequests: {
    fires: { workload: { timings: [{ of: WEB, stop: "45s" }] }, ...fail("drain", { nodeOf: WEB }) },
    flatters: ["requestsLost", WEB],
    nearMiss: { workload: { timings: [{ of: WEB, stop: "25s" }] } },
    settled: { workload: { timings: [{ of: WEB, stop: "45s" }], load: [{ of: WEB, cpu: "1ms" }] } },
  },
  proxyTimeout: {
    fires: { ...copies("sync"), web: [...web(3, 0.1), ...ROUTE_WITH_TIMEOUT], ...slow(80) },
    flatters: ["rto", WEB],
    nearMiss: slow(2),
    settled: { workload: { calls: [{ from: WEB, to: "default/db", timeout: "500ms" }] } },
  },
  unlimitedPods: {
    fires: { web: web(3, 7), ...lose("b") },
    flatters: ["rto", WEB],
    nearMiss: { web: web(3, 3) },
    settled: LOAD,
  },
  unsimulatedPods: {
    fires: { web: [...web(1, 5, STARTS_IN_A), nightlyJob(2, 4)], ...lose("a") },
    flatters: ["rto", WEB],
    nearMiss: { web: [...web(1, 1, STARTS_IN_A), nightlyJob(1, 0.1)] },
  },
  standbyCentre: {
    fires: { network: { standby: ["far"] }, ...loseCity() },
    flatters: ["rto", WEB],
    nearMiss: lose("a"),
    settled: { network: undefined, ...CLUSTERS },
  },
  launchedNodes: {
    fires: {
      web: web(3, 5),
      pool: { min: 1, max: 2 },
      autoscaling: { nodes: { provisioning: "1m" } },
      horizon: "30m",
      ...A_REPLACED,
    },
    flatters: ["fullCapacity", WEB],
    nearMiss: { web: web(6, 5), pool: { count: 2, min: 2, max: 3 }, ...loseNodes("a-w-0"), actors: [] },
    settled: { providerOutage: { for: "5m" } },
  },
  autoscalerFlag: {
    fires: {
      web: web(3, 5),
      db: [...db(3), ...autoscalerWith("--new-pod-scale-up-delay=5m")],
      pool: { min: 1, max: 2 },
      autoscaling: { nodes: { provisioning: "1m" } },
      horizon: "15m",
      ...loseNodes("a-w-0"),
    },
    flatters: ["fullCapacity", WEB],
    nearMiss: { web: web(3, 0.1) },
  },
  formerControlPlane: {
    fires: {
      controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } },
      ...loseCity({ for: "4m" }),
      ...steps({ backup: "etcd-far-0" }, { restore: ["etcd-far-0"] }),
    },
    flatters: ["rto", "service/default/web"],
    nearMiss: steps({ forceNewCluster: "etcd-far-0" }),
    settled: steps(
      { fence: { of: "etcd", in: "city" } },
      { backup: "etcd-far-0" },
      { restore: ["etcd-far-0"] },
    ),
  },
  busyControlPlane: {
    fires: {
      web: web(1000, 0.001, { nodeSelector: { [ZONE]: "a" } }),
      ...fail("power", { centre: "a" }, { at: "4m", for: "1m" }),
    },
    flatters: ["fullCapacity", WEB],
    nearMiss: lose("b"),
  },
  missingObject: {
    fires: { ...withStandbyObjects(), ...loseCity() },
    flatters: ["rto", WEB],
    nearMiss: lose("b"),
    settled: withStandbyObjects(configMap("settings", {})),
  },
  missingLoadBalancer: {
    fires: { web: [...web(3, 0.1), ALB_INGRESS], ...lose("b") },
    flatters: ["rto", WEB],
    nearMiss: { web: web(3, 0.1) },
    settled: { network: { entryPoints: [{ name: "alb", kind: "cloudLoadBalancer", provider: "aws" }] } },
  },
  inputWarning: {
    fires: { network: { container: { plugin: "flannel", podMtu: 1500 } } },
    flatters: ["availability", "service/default/web"],
    nearMiss: { network: { container: { plugin: "flannel", podMtu: 1400 } } },
  },
  warmUpFailure: {
    fires: { warmUp: "3m", ...lose("b") },
    flatters: ["availability", "service/default/web"],
    nearMiss: slow(2),
    settled: { warmUp: "1m" },
  },
};
