/** Small designs with one ordinary mistake in a store. Users call the Service `db` directly. */
import { stringify } from "yaml";
import type { CauseFacts } from "../../src/base/metrics/cause-facts.ts";

type Fields = Record<string, unknown>;

export const DB = "statefulset/shop/db";
const ZONE = "topology.kubernetes.io/zone";
const under = ["anyCentre"];
export const rto = (atMost: string, of = DB) => ({ metric: "rto", of, atMost, over: "worst", under });
export const rpo = (atMost: string, of = DB) => ({ metric: "rpo", of, atMost, over: "worst", under });

export function scenario(objects: readonly Fields[], { service = "db", ...spec }: Fields = {}): string {
  const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }];
  return stringify(
    {
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "store" },
      spec: {
        warmUp: "3m",
        horizon: "25m",
        controlPlane: { managed: true },
        topology: { sites: [{ name: "eu", centres: ["a", "b", "c"].map((name) => ({ name, nodePools })) }] },
        ...spec,
        workload: {
          traffic: [{ service: `shop/${service}`, from: { eu: "30/s" } }],
          objects: objects.some(({ kind }) => kind === "StorageClass")
            ? objects
            : [...objects, storageClass("ebs.csi.aws.com")],
          ...(spec.workload ?? {}),
        },
      },
    },
    { aliasDuplicateObjects: false },
  );
}

export function object(
  apiVersion: string,
  kind: string,
  name: string,
  fields: Fields,
  labels: Fields = {},
): Fields {
  return { apiVersion, kind, metadata: { name, namespace: "shop", labels }, ...fields };
}

export function container(image: string, env: Record<string, string> = {}, fields: Fields = {}): Fields {
  return {
    name: image.replace(/^.*\/|:.*$/g, ""),
    image,
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    volumeMounts: [{ name: "data", mountPath: "/data" }],
    ...fields,
  };
}

/** A StatefulSet with a pod in each zone, and its Service. With `volumes`, it has no claim. */
export function statefulSet(replicas: number, containers: Fields[], pod: Fields = {}, name = "db"): Fields[] {
  const labels = { app: name };
  const apart = [{ topologyKey: ZONE, labelSelector: { matchLabels: labels } }];
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return [
    object("apps/v1", "StatefulSet", name, {
      spec: {
        replicas,
        serviceName: name,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { affinity, containers, ...pod } },
        ...(!pod.volumes && { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }] }),
      },
    }),
    object("v1", "Service", name, { spec: { selector: labels, ports: [{ port: 5432 }] } }),
  ];
}

export function storageClass(provisioner: string, fields: Fields = {}): Fields {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "data", annotations },
    provisioner,
    volumeBindingMode: "WaitForFirstConsumer",
    ...fields,
  };
}

export function cloudNativePg(spec: Fields = {}): Fields[] {
  const affinity = { topologyKey: ZONE, podAntiAffinityType: "required" };
  return [
    object("postgresql.cnpg.io/v1", "Cluster", "db", {
      spec: { instances: 3, storage: { size: "1Gi" }, affinity, ...spec },
    }),
  ];
}

export function spilo(dcs?: string, replicas = 3): Fields[] {
  const env = dcs ? { SPILO_CONFIGURATION: `bootstrap:\n  dcs:\n    ${dcs}\n` } : {};
  return statefulSet(replicas, [container("ghcr.io/zalando/spilo-17:4.0", env)]);
}

export function redis(flags: string, sentinel: Record<string, string> = {}): Fields[] {
  return statefulSet(3, [
    container("bitnami/redis:7.4", { REDIS_EXTRA_FLAGS: flags }),
    container("bitnami/redis-sentinel:7.4", sentinel),
  ]);
}

export function kafka(env: Record<string, string>): Fields[] {
  const roles = { KAFKA_CFG_PROCESS_ROLES: "broker,controller" };
  return statefulSet(3, [container("bitnami/kafka:3.9", { ...roles, ...env })]);
}

export function strimzi(config: Fields, topic?: Fields, brokers = 3): Fields[] {
  const labels = { "strimzi.io/cluster": "db" };
  const pool = (name: string, replicas: number): Fields => {
    const labelSelector = { matchLabels: { "strimzi.io/pool-name": name } };
    const spread = { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable: "DoNotSchedule", labelSelector };
    const storage = { type: "persistent-claim", size: "1Gi" };
    const spec = {
      replicas,
      roles: [name],
      storage,
      template: { pod: { topologySpreadConstraints: [spread] } },
    };
    return object("kafka.strimzi.io/v1beta2", "KafkaNodePool", name, { spec }, labels);
  };
  return [
    object("kafka.strimzi.io/v1beta2", "Kafka", "db", { spec: { kafka: { config } } }),
    pool("controller", 3),
    pool("broker", brokers),
    ...(topic ? [object("kafka.strimzi.io/v1beta2", "KafkaTopic", "orders", { spec: topic }, labels)] : []),
  ];
}

export function longhorn(numberOfReplicas: string, more: Fields = {}): Fields[] {
  const parameters = { numberOfReplicas, replicaZoneSoftAntiAffinity: "disabled", ...more };
  return [
    storageClass("driver.longhorn.io", { parameters }),
    ...statefulSet(1, [container("example/git:1")]),
  ];
}

export function client(env: Record<string, string>, image = "example/app:1"): Fields {
  const labels = { app: "app" };
  const template = {
    metadata: { labels },
    spec: { containers: [container(image, env, { volumeMounts: [] })] },
  };
  return object("apps/v1", "Deployment", "app", {
    spec: { replicas: 1, selector: { matchLabels: labels }, template },
  });
}

export const lost = (scope: object) => ({ failures: [{ name: "lost", kind: "power", scope, at: "1m" }] });

export const mongoDb = object("mongodbcommunity.mongodb.com/v1", "MongoDBCommunity", "db", {
  spec: { members: 2, arbiters: 1, type: "ReplicaSet", version: "7.0.0" },
});
export const onePriority = object("mongodbcommunity.mongodb.com/v1", "MongoDBCommunity", "db", {
  spec: {
    members: 3,
    type: "ReplicaSet",
    version: "7.0.0",
    memberConfig: ["2", "0", "0"].map((priority) => ({ priority })),
  },
});
export const classicQueues = statefulSet(3, [
  container("rabbitmq:4.1", { RABBITMQ_DEFAULT_QUEUE_TYPE: "classic" }),
]);
export const zalando = object("acid.zalan.do/v1", "postgresql", "db", {
  spec: { numberOfInstances: 3, volume: { size: "1Gi" } },
});
export const crunchy = object("postgres-operator.crunchydata.com/v1beta1", "PostgresCluster", "db", {
  spec: {
    instances: [
      {
        name: "a",
        replicas: 3,
        dataVolumeClaimSpec: {
          accessModes: ["ReadWriteOnce"],
          resources: { requests: { storage: "1Gi" } },
        },
      },
    ],
  },
});

export const pair = (image: string, variable: string) => [
  ...statefulSet(1, [container(image, { [variable]: "master" })]),
  ...statefulSet(2, [container(image, { [variable]: "slave" })], {}, "read"),
];

export const partitionFacts = (factor: number, minInSync: number, remedy: object): CauseFacts => ({
  partitions: { of: DB, factor, minInSync, remedy: { factor, minInSync, byZone: false, ...remedy } },
});
export const BOOTSTRAP = { service: "db-kafka-bootstrap" };

const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }];
export const site = (name: string, ...centres: string[]) => ({
  name,
  centres: centres.map((one) => ({ name: one, nodePools })),
});
export const TWO_SITES = { sites: [site("eu", "a", "b", "c"), site("us", "far")] };
export const external = (entry: object, spec: object = lost({ centre: "a" })) =>
  scenario([], { topology: TWO_SITES, external: [{ name: "db", service: "shop/db", ...entry }], ...spec });
export const AT_AN_INSTANCE = scenario(
  [
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "db", namespace: "shop" },
      spec: { type: "ExternalName", externalName: "db-1.abc.eu-west-1.rds.amazonaws.com" },
    },
  ],
  { external: [{ name: "db", service: "shop/db", preset: "aurora", centres: ["a", "b", "c"] }] },
);
export const RDS = { preset: "rds-multi-az", centres: ["a"] };

export const backedUp = (atMost: string, scope: object) =>
  scenario(spilo(), {
    topology: TWO_SITES,
    data: [{ of: DB, writes: "1/s", backup: { every: "24h", in: "a", restore: "5m" } }],
    objectives: [{ ...rpo(atMost), under: undefined }],
    ...lost(scope),
  });

const POLICY = "node-down-pod-deletion-policy";
export const LONGHORN_PLACES: readonly [place: string, objects: Fields[], spec: Fields][] = [
  ["a new Setting", [], {}],
  ["a Setting", [object("longhorn.io/v1beta2", "Setting", POLICY, { value: "do-nothing" })], {}],
  [
    "the ConfigMap",
    [
      object("v1", "ConfigMap", "longhorn-default-setting", {
        data: { "default-setting.yaml": `${POLICY}: do-nothing` },
      }),
    ],
    {},
  ],
  [
    "a HelmRelease",
    [
      object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "storage", {
        spec: { chart: { spec: { chart: "longhorn" } } },
      }),
    ],
    {},
  ],
  ["the scenario", [], { longhorn: { nodeDownPodDeletionPolicy: "do-nothing" } }],
];
