/** Builds manifests of stores with a setting that is simulated by default, and the fields that state the same. */
import { present } from "../../../src/base/assert.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { app } from "../../outages/company.ts";

export const DB = "statefulset/default/db";
const ZONE = "topology.kubernetes.io/zone";

/** Returns a StatefulSet that is spread over the zones, and its Service. */
export function store(
  image: string,
  args: readonly string[],
  replicas = 3,
  name = "db",
  container = {},
): object[] {
  const labelSelector = { matchLabels: { app: name } };
  const pod = {
    containers: [{ name: "db", image, args, ...container }],
    volumes: [{ name: "data", hostPath: { path: "/data" } }],
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable: "DoNotSchedule", labelSelector },
    ],
  };
  return app(name, replicas, { kind: "StatefulSet", pod });
}

export function client(name: string, settings: Readonly<Record<string, string>>): object[] {
  const env = Object.entries({ DB_HOST: "db:80", ...settings }).map(([name, value]) => ({ name, value }));
  return app(name, 3, { pod: { containers: [{ name, image: "app:1", env }] } });
}

/** Returns a pod in zone a whose volume is in a CephBlockPool. */
export function onCeph(spec: object): object[] {
  const claim = {
    storageClassName: "block",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  const pod = {
    nodeSelector: { [ZONE]: "a" },
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
  };
  return [
    { apiVersion: "ceph.rook.io/v1", kind: "CephBlockPool", metadata: { name: "pool" }, spec },
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "block" },
      provisioner: "rook-ceph.rbd.csi.ceph.com",
      parameters: { pool: "pool" },
    },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec: claim },
    ...app("db", 1, { kind: "StatefulSet", pod }),
  ];
}

export const kafka = (...args: string[]) =>
  store("apache/kafka:4.0.0", [
    "process.roles=broker,controller",
    "default.replication.factor=3",
    "min.insync.replicas=2",
    ...args,
  ]);

/** Returns a Kafka `k` with a pool `p` of three brokers, and its KafkaTopics. */
export function strimzi(config: object, topics: readonly { name: string; replicas: number }[]): object[] {
  const resource = (kind: string, name: string, spec: object) => ({
    apiVersion: "kafka.strimzi.io/v1",
    kind,
    metadata: { name, labels: { "strimzi.io/cluster": "k" } },
    spec,
  });
  return [
    resource("Kafka", "k", { kafka: { rack: { topologyKey: ZONE }, config } }),
    resource("KafkaNodePool", "p", { replicas: 3, roles: ["broker", "controller"] }),
    ...topics.map(({ name, replicas }) => resource("KafkaTopic", name, { replicas })),
  ];
}

/** Returns a store whose readiness probe runs a command. Its StatefulSet is OrderedReady. */
export function probed(image: string, args: readonly string[], command: string): object[] {
  return store(image, args, 3, "db", { readinessProbe: { exec: { command: command.split(" ") } } });
}

const STRICT_POOL = { failureDomain: "zone", replicated: { size: 3 }, parameters: { min_size: "3" } };
const BLOCK = { class: "block", centres: ["a", "b", "c"] };
const rule = (settings: object) => ({ applications: { rules: [{ of: DB, ...settings }] } });
const WRITES = { data: [{ of: DB, writes: "30/s" }] };

interface StoreFact {
  readonly objects: readonly object[];
  /** What every scenario for these objects has. */
  readonly spec?: object;
  /** The field that the assumption names, the fields that state the fact, and those that deny it. */
  readonly field: string;
  readonly stated: object;
  readonly denied: object;
  /** The simplification that applies without the fact. */
  readonly accepts: string;
  /** The metric that the fact raises when a zone is lost. */
  readonly harms: "rpo" | "requestsLost";
}

const UNREPLICATED = {
  spec: WRITES,
  field: "applications.rules[].unreplicatedWrites",
  stated: rule({ unreplicatedWrites: "1s" }),
  denied: rule({ unreplicatedWrites: "0s" }),
  accepts: "storeSetting",
  harms: "rpo",
} as const;

const CEPH = {
  objects: onCeph(STRICT_POOL),
  field: "storage[].replication",
  stated: { storage: [{ ...BLOCK, replication: { mode: "sync" } }] },
  denied: { storage: [{ ...BLOCK, replication: { mode: "semiSync" } }] },
  accepts: "storeSetting",
  harms: "requestsLost",
} as const;

const ORDERED = {
  spec: { actors: [{ name: "restart", at: "130s", do: [{ deletePods: { of: DB } }] }] },
  field: "applications.rules[].readiness",
  denied: rule({ readiness: "alone" }),
  accepts: "storeSetting",
  harms: "requestsLost",
} as const;

const INTERNAL_TOPIC = {
  field: "applications.rules[].topics",
  denied: rule({ topics: [] }),
  accepts: "storeSetting",
  harms: "requestsLost",
} as const;

export const STORE_FACTS = {
  "acks=1 in one of two producers": {
    objects: [...kafka(), ...client("web", { ACKS: "1" }), ...client("api", { ACKS: "all" })],
    ...UNREPLICATED,
  },
  "a recognised store": {
    objects: store("zookeeper:3.9", [], 2),
    field: "applications.detect",
    stated: { applications: { detect: true } },
    denied: { applications: { detect: false } },
    accepts: "undetectedStore",
    harms: "requestsLost",
  },
  "w=1 in one of two clients": {
    objects: [
      ...store("mongo:8", ["--replSet", "rs"]),
      ...client("web", { DB_URL: "mongodb://db/?w=1" }),
      ...client("api", { DB_URL: "mongodb://db/?w=majority" }),
    ],
    ...UNREPLICATED,
  },
  "a local commit in one of two clients": {
    objects: [
      ...store("patroni:4", ["synchronous_mode: true"]),
      ...client("web", { PGOPTIONS: "-c synchronous_commit=local" }),
      ...client("api", {}),
    ],
    ...UNREPLICATED,
  },
  "consistency ALL": {
    objects: [...store("cassandra:5", []), ...client("web", { CONSISTENCY_LEVEL: "ALL" })],
    field: "applications.rules[].tolerates",
    stated: rule({ tolerates: 0 }),
    denied: rule({ tolerates: 1 }),
    accepts: "storeSetting",
    harms: "requestsLost",
  },
  "a Redis Cluster without failover": {
    objects: store("redis:7", ["--cluster-enabled yes", "--cluster-replica-no-failover yes"], 6),
    field: "applications.rules[].election",
    stated: rule({ election: "none" }),
    denied: rule({ election: "members" }),
    accepts: "storeSetting",
    harms: "requestsLost",
  },
  "one replica of the consumers' offsets": {
    objects: kafka("offsets.topic.replication.factor=1"),
    ...INTERNAL_TOPIC,
    stated: rule({ topics: [{ name: "__consumer_offsets", replicas: 1 }] }),
  },
  "a transaction log that needs every replica": {
    objects: kafka("transaction.state.log.min.isr=3"),
    ...INTERNAL_TOPIC,
    stated: rule({ topics: [{ name: "__transaction_state", replicas: 3, minInSync: 3 }] }),
  },
  "ordered pods that need a peer": {
    objects: probed("rabbitmq:3.13", ["cluster_formation.x"], "rabbitmq-diagnostics check_running"),
    ...ORDERED,
    stated: rule({ readiness: "peer" }),
  },
  "ordered pods that need a quorum": {
    objects: probed("etcd:3.6", [], "etcdctl endpoint health"),
    ...ORDERED,
    stated: rule({ readiness: "quorum" }),
  },
  "min_size in declared centres": { ...CEPH, spec: { storage: [BLOCK] } },
  "min_size in a class that is not declared": CEPH,
} satisfies Record<string, StoreFact> as Record<string, StoreFact>;

const SHORT = { horizon: "4m", controlPlane: { managed: true } };
export const lose = (centre: string, kind = "power") => ({
  ...SHORT,
  failures: [{ kind, scope: { centre }, at: "2m" }],
});
export const accepting = (accepts: string) => ({ assumptions: [{ accepts, text: "a drill has shown it" }] });

/** Returns the highest value of a metric of the store, or of its Service. */
export function measured({ model, policies }: ScenarioModel, name: string): number {
  const { metrics } = simulate(model, present(policies[0], "a policy"), 0, { audit: false });
  const own = metrics.filter(({ metric, of }) => metric === name && of.endsWith("/db"));
  return Math.max(...own.map(({ value }) => value));
}
