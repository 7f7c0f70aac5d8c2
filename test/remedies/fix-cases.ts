/**
 * The inputs of every fix, with the need that a run would give. every-fix.slow.test.ts checks that together they reach
 * each proposal, and updates.slow.test.ts applies their edits to a real API server.
 */

import type { CauseFacts } from "../../src/base/metrics/cause-facts.ts";
import type { FixName } from "../../src/remedies/list/remedy.ts";
import { type Company, PG, scenarioOfCompany } from "../capacity/designs/support.ts";
import type { Partly } from "../hand-made.ts";
import { DAMAGE_CASES } from "./damage-designs.ts";
import * as entry from "./entry-designs.ts";
import { ONE_POD_CASES } from "./one-pod-cases.ts";
import { zonesOf } from "./operated-clusters.ts";
import { REQUEST_FIX_CASES } from "./request-designs.ts";
import type { ROOT_DESIGNS } from "./root-designs.ts";
import * as setting from "./setting-designs.ts";
import type { Asked } from "./situations.ts";
import * as store from "./store-designs.ts";
import {
  apartFrom,
  autoscaler,
  budget,
  DESIGNS,
  type Design,
  ofKind,
  overload,
  pending,
  STORE,
  scenarioOf,
  selector,
  spreadOf,
  urgent,
  WEB,
  workload,
  ZONE_LOST,
} from "./workload-scenarios.ts";

export interface FixCase extends Omit<Asked, "fix"> {
  readonly scenario: string;
}

/** By their titles. */
type Cases = Readonly<Record<string, FixCase>>;
type Diagnosis = Partial<Omit<Asked, "fix">>;
type Fields = Record<string, unknown>;

const { DB } = store;
const ZONE = "topology.kubernetes.io/zone";
const EXTERNAL = "external/db";
const CLASS = "storageclass/data";

const design = (one: Design, diagnosis?: Diagnosis): FixCase => ({
  scenario: scenarioOf(one),
  subject: WEB,
  ...diagnosis,
});
const web = (objects: readonly object[], diagnosis?: Diagnosis) =>
  design({ objects, spec: ZONE_LOST }, diagnosis);
const inScenario = (scenario: string, subject = DB, facts: Partly<CauseFacts> = {}): FixCase => ({
  scenario,
  subject,
  cause: { failure: "lost", facts },
});
const db = (objects: readonly Fields[], spec?: Fields) => inScenario(store.scenario(objects, spec));
const external = (fields: object, spec?: object) => inScenario(store.external(fields, spec), EXTERNAL);
const company = (one: Company, diagnosis?: Diagnosis): FixCase => ({
  scenario: scenarioOfCompany(one),
  subject: "entryPoint/lb",
  cause: { of: "service/shop/front" },
  ...diagnosis,
});

/** The same pods under each of these kinds of workload. */
function ofKinds(
  kinds: readonly string[],
  fields: Parameters<typeof ofKind>[1],
  others: readonly object[] = [],
  diagnosis?: Diagnosis,
): Cases {
  return Object.fromEntries(
    kinds.map((kind) => [
      `a ${kind}`,
      web([ofKind(kind, fields), ...others], { ...diagnosis, subject: `${kind.toLowerCase()}/default/web` }),
    ]),
  );
}

const SCALABLE = ["Deployment", "StatefulSet"];
const ALL_KINDS = [...SCALABLE, "DaemonSet", "Job"];
const NO_PROBE = { readinessProbe: undefined, ports: [{ containerPort: 80 }] };
const IN_ZONE_A = { nodeSelector: { [ZONE]: "a" } };
const SHORTAGE = { cause: overload({ cpuShortage: { limitedBy: "pods", workCores: 9, cores: 6 } }) };
const CLAIMED = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const CLAIM = store.object("v1", "PersistentVolumeClaim", "data", {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
});

const BLOCKED: Cases = {
  ...ofKinds(ALL_KINDS, { pod: spreadOf("web", "DoNotSchedule", { minDomains: 4 }) }),
  "a pin": web([workload("web", 2, { pod: IN_ZONE_A })]),
  "an anti-affinity": web([workload("web", 2, { pod: apartFrom(selector("web")) })]),
};

/** As a snapshot shows it. */
const CRASHING = [
  { ...ofKind("StatefulSet"), metadata: { name: "web", uid: "web" } },
  budget({ maxUnavailable: 1 }),
  {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: "web-0",
      uid: "web-0",
      labels: { app: "web" },
      ownerReferences: [
        { apiVersion: "apps/v1", kind: "StatefulSet", name: "web", uid: "web", controller: true },
      ],
    },
    spec: { nodeName: "a-w-0", containers: [{ name: "web", image: "web" }] },
    status: {
      phase: "Running",
      conditions: [{ type: "Ready", status: "False" }],
      containerStatuses: [
        { name: "web", ready: false, restartCount: 9, state: { waiting: { reason: "CrashLoopBackOff" } } },
      ],
    },
  },
];

const front = (spec: object): FixCase =>
  web(
    [
      workload("web", 2),
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "front" },
        spec: { selector: { app: "web" }, ports: [{ port: 80 }], ...spec },
      },
    ],
    { subject: "service/default/front" },
  );

const postgres = (spec?: Fields) => db(store.cloudNativePg(spec), { service: "db-rw" });
const LOCAL_COMMIT = postgres({
  postgresql: { synchronous: { method: "any", number: 1 }, parameters: { synchronous_commit: "local" } },
});
const ONE_INSTANCE = postgres({ instances: 1, affinity: undefined });
const RESTORED_INSTANCE = inScenario(
  setting.restoredStore(store.cloudNativePg({ instances: 1 }), { service: "db-rw" }),
);
const PATRONI: Cases = {
  "Spilo's configuration": db(store.spilo("synchronous_mode: false")),
  "a Spilo without a configuration": db(store.spilo()),
  "Crunchy's resource": inScenario(store.scenario([store.crunchy], { service: "db-primary" }), `${DB}-a`),
  "a rule": company({}, { subject: PG }),
};
const ZALANDO: Cases = { "Zalando's resource": db([store.zalando]) };

const PRODUCER = { BOOTSTRAP_SERVERS: "db:5432", PRODUCER: "acks=1\n" };
/** A client that has its settings in its own pod, or takes them from a ConfigMap with these fields. */
function producer(kind: string, configMap?: Fields): FixCase {
  const container = configMap
    ? { envFrom: [{ configMapRef: { name: "producer" } }] }
    : { env: Object.entries(PRODUCER).map(([name, value]) => ({ name, value })) };
  return db([
    ...store.kafka({}),
    { ...ofKind(kind, { container }), metadata: { name: "web", namespace: "shop" } },
    ...(configMap ? [store.object("v1", "ConfigMap", "producer", { data: PRODUCER, ...configMap })] : []),
  ]);
}

const brokers = (objects: readonly Fields[], facts: CauseFacts) =>
  inScenario(store.scenario(objects, store.BOOTSTRAP), `${DB}-broker`, facts);

const MIRROR = { centres: ["a", "b"], failover: "30s" };
const longhorn = (replicas: string, spec?: Fields) => db(store.longhorn(replicas), spec);

const LOSS = { name: "lost", kind: "power", scope: { site: "city" }, at: "2m" };
const RECOVERY = { name: "dr", when: { unreachable: { location: "city", for: "1m" } }, after: "7m" };
const PROMOTE = { promoteReplica: { of: PG, in: "far" }, duration: "2m" };
const FORCE = { forceNewCluster: "etcd-far-0" };
const REPAIR = { waitUntil: { reachable: "city" } };
const disaster = (subject: string, steps: readonly object[], spec?: object): FixCase =>
  company(
    {
      remoteNodes: 1,
      spec: {
        failures: [LOSS],
        controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } },
        actors: steps.length > 0 ? [{ ...RECOVERY, do: steps }] : [],
        ...spec,
      },
    },
    { subject, cause: { failure: "lost" } },
  );

const SLOW_CHECK = { check: { every: "30s" } };

/** root-fixes.slow.test.ts simulates the others, whose proposals read the root of a real diagnosis. */
export type ListedFix = Exclude<FixName, keyof typeof ROOT_DESIGNS | "adviceOnly" | "damageLimits">;

export const FIX_CASES: Readonly<Record<ListedFix, Cases>> = {
  // Workloads
  replicas: {
    "one pod": design(DESIGNS.singleReplica),
    "an autoscaler": web([workload("web", 1), autoscaler(1, 1)]),
    CloudNativePG: ONE_INSTANCE,
    "a runbook with a restore": RESTORED_INSTANCE,
  },
  spareReplicas: {
    "a Deployment": web([workload("web", 9)], SHORTAGE),
    "an autoscaler": web(
      [workload("web", 1, { spec: { replicas: undefined } }), autoscaler(4, 10)],
      SHORTAGE,
    ),
  },
  maxReplicas: { "an autoscaler": design(DESIGNS.lowMaxReplicas) },
  spread: {
    ...ofKinds(SCALABLE, {}),
    "a tainted zone": design({
      objects: [workload("web", 2)],
      spec: { ...ZONE_LOST, topology: zonesOf([2, 2, 0], "eu") },
    }),
    "a wrong selector": design(DESIGNS.wrongSelector),
    "an arbiter": design(DESIGNS.arbiterBesideAMember, { subject: STORE }),
  },
  keepAway: ofKinds(["Deployment", "DaemonSet", "Job"], {}, [workload("api", 2)], {
    risk: { history: "new", topologyKeys: [ZONE], others: ["deployment/default/api"] },
  }),
  priority: {
    ...ofKinds(ALL_KINDS, {}, [workload("batch", 2)]),
    "a preemptor": web(
      [urgent, workload("web", 2), workload("batch", 2, { pod: { priorityClassName: "urgent" } })],
      {
        root: { kind: "evicted", by: "scheduler", preemptor: "deployment/default/batch" },
      },
    ),
  },
  daemonPriority: {
    "a DaemonSet below a preemptor": web(
      [urgent, workload("web", 2, { pod: { priorityClassName: "urgent" } }), ofKind("DaemonSet")],
      { subject: "daemonset/default/web" },
    ),
  },
  gapPriority: {
    ...ofKinds(SCALABLE, {}),
    "a class of its own": web([urgent, workload("web", 2, { pod: { priorityClassName: "urgent" } })]),
  },
  milderSpread: {
    "a strict spread": web([
      workload("web", 3, { pod: spreadOf("web", "DoNotSchedule", { minDomains: 3 }) }),
    ]),
  },
  tenantPool: {
    "two tenants and a DaemonSet": web([
      workload("web", 2, { pod: apartFrom(selector("api")) }),
      workload("api", 2),
      ofKind("DaemonSet"),
    ]),
  },
  packing: { "the default scheduler": web([workload("web", 2)]) },
  budget: {
    "one pod without a probe": web([workload("web", 1, { container: NO_PROBE })]),
    "a budget that allows all": design(DESIGNS.budgetAllowsAll),
    ...ofKinds(["StatefulSet"], {}),
  },
  unblockDrain: {
    ...BLOCKED,
    "one pod": web([workload("web", 1), budget({ minAvailable: 1 })]),
    "a crashing pod": web(CRASHING, { subject: STORE }),
  },
  rollout: {
    Recreate: design(DESIGNS.recreate),
    "one pod without a probe": web([workload("web", 1, { container: NO_PROBE })]),
    "all pods at once": web([
      workload("web", 2, { spec: { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 2 } } } }),
    ]),
  },
  unblockRollout: {
    "an exclusive volume": web([
      workload("web", 1, { pod: CLAIMED }),
      CLAIM,
      store.storageClass("ebs.csi.aws.com"),
    ]),
    "two pods": web([workload("web", 2)]),
  },
  preStop: {
    ...ofKinds(ALL_KINDS, { container: { lifecycle: {} } }),
    "a StatefulSet with OnDelete": web(
      [
        ofKind("StatefulSet", {
          container: { lifecycle: {} },
          spec: { updateStrategy: { type: "OnDelete" } },
        }),
      ],
      { subject: STORE },
    ),
  },
  readinessProbe: ofKinds(ALL_KINDS, { container: NO_PROBE }),
  pullPolicy: ofKinds(ALL_KINDS, { container: { imagePullPolicy: "Always" } }),
  clusterDns: ofKinds(ALL_KINDS, { pod: { hostNetwork: true } }),
  serviceLinks: ofKinds(ALL_KINDS, { pod: { enableServiceLinks: false } }),
  exemptWebhook: {
    "a webhook": design(DESIGNS.webhookBlocksItself, {
      root: { kind: "webhook", webhook: "pods.gate.example.com" },
    }),
  },
  dataMember: {
    "an arbiter's StatefulSet": design(DESIGNS.arbiterBesideAMember, { subject: STORE }),
    "MongoDB's resource": db([store.mongoDb], { service: "db-svc" }),
  },
  unpin: {
    ...ofKinds(ALL_KINDS, { pod: IN_ZONE_A }),
    "a region": web([
      workload("web", 2, { pod: { nodeSelector: { "topology.kubernetes.io/region": "eu" } } }),
    ]),
  },
  unblock: BLOCKED,
  localTraffic: { "a Service": front({}) },
  clusterTraffic: {
    "a NodePort": front({ type: "NodePort", externalTrafficPolicy: "Local" }),
    "a LoadBalancer": front({ type: "LoadBalancer", externalTrafficPolicy: "Local" }),
    "a healthCheckNodePort": front({
      type: "LoadBalancer",
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 30010,
    }),
    "internal traffic": front({ internalTrafficPolicy: "Local" }),
  },

  ...REQUEST_FIX_CASES,
  allowTraffic: {
    ...REQUEST_FIX_CASES.allowTraffic,
    "DNS without a protocol": inScenario(setting.guardedDns([{ port: 53 }]), setting.COREDNS),
  },
  narrowSelector: {
    "a shared label": inScenario(setting.sharedLabel({ tier: "front" }, { app: "web", tier: "index" }), WEB),
  },

  // Stores
  etcdLayout: {
    "a majority in one centre": company({ spec: store.lost({ centre: "a" }) }, { subject: "etcd" }),
  },
  members: {
    "a StatefulSet": db(
      store.statefulSet(2, [store.container("ghcr.io/zalando/spilo-17:4.0")], { affinity: {} }),
    ),
    CloudNativePG: ONE_INSTANCE,
    "a runbook with a restore": RESTORED_INSTANCE,
    "CloudNativePG with a required affinity": postgres({ instances: 2 }),
  },
  syncReplication: {
    ...PATRONI,
    ...ZALANDO,
    CloudNativePG: postgres({ maxSyncReplicas: 0 }),
    "Bitnami's PostgreSQL": db(store.pair("bitnami/postgresql:17", "POSTGRESQL_REPLICATION_MODE")),
    MySQL: db(store.pair("bitnami/mysql:8.4", "MYSQL_REPLICATION_MODE")),
    copies: db(store.statefulSet(1, [store.container("example/app:1")]), {
      data: [{ of: DB, writes: "1/s", copies: ["b", "c"].map((to) => ({ from: "a", to, mode: "async" })) }],
    }),
    "an asynchronous mirror": external({ ...MIRROR, replication: { mode: "async" } }),
    "a semi-synchronous mirror": external({ ...MIRROR, replication: { mode: "semiSync" } }),
  },
  // It only says why it is not tried.
  weakerReplication: {},
  quorumCommit: PATRONI,
  failsafe: { ...PATRONI, ...ZALANDO },
  fewerConfirmations: {
    CloudNativePG: postgres({ postgresql: { synchronous: { method: "any", number: 2 } } }),
  },
  confirmedWrites: {
    ...Object.fromEntries([...SCALABLE, "Job"].map((kind) => [`a ${kind}`, producer(kind)])),
    "a ConfigMap": producer("Deployment", {}),
    "an immutable ConfigMap": producer("Deployment", { immutable: true }),
    "Patroni's parameters": db(store.spilo("postgresql: { parameters: { synchronous_commit: off } }")),
    CloudNativePG: LOCAL_COMMIT,
  },
  syncStandby: {
    "two clusters": db(store.spilo(), {
      topology: store.TWO_SITES,
      controlPlane: undefined,
      clusters: ["eu", "us"].map((name) => ({ name, centres: [name], controlPlane: { managed: true } })),
      data: [{ of: DB, writes: "1/s", acrossClusters: { primary: "eu", mode: "async" } }],
    }),
  },
  smartShutdown: { CloudNativePG: postgres() },
  minReplicasToWrite: {
    "no flag": db(store.redis("--appendonly yes")),
    "a flag": db(store.redis("--min-replicas-to-write 0")),
  },
  redisQuorum: {
    "a quorum of all": db(store.redis("--min-replicas-to-write 2", { REDIS_SENTINEL_QUORUM: "3" })),
  },
  storeSetting: {
    "a local commit": LOCAL_COMMIT,
    "a classic queue": db(store.classicQueues, {
      applications: { rules: [{ of: DB, profile: "rabbitmq" }] },
    }),
    "MongoDB's priorities": {
      ...db([store.onePriority], { service: "db-svc" }),
      root: { kind: "noFailover" },
    },
  },
  partitions: {
    "one replica without racks": brokers(
      store.strimzi({ "default.replication.factor": 1 }, { replicas: 1 }),
      store.partitionFacts(1, 1, { factor: 2, byZone: true }),
    ),
    "all replicas in sync": brokers(
      store.strimzi({ "min.insync.replicas": 3 }, { replicas: 3, config: { "min.insync.replicas": "3" } }),
      store.partitionFacts(3, 3, { minInSync: 2 }),
    ),
    variables: inScenario(
      store.scenario(store.kafka({ KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: "1" })),
      DB,
      store.partitionFacts(1, 1, { factor: 2 }),
    ),
    "a topic of a rule": inScenario(
      store.scenario(store.kafka({ KAFKA_CFG_MIN_INSYNC_REPLICAS: "3" }), {
        applications: { rules: [{ of: DB, topics: [{ name: "orders", replicas: 3, minInSync: 3 }] }] },
      }),
      DB,
      store.partitionFacts(3, 3, { minInSync: 2 }),
    ),
  },
  parallelStart: { "a StatefulSet": db(store.spilo()) },
  backupInterval: { "a daily backup": inScenario(store.backedUp("90m", { site: "eu" })) },
  backupPlace: { "a backup in the lost site": inScenario(store.backedUp("1h", { site: "eu" })) },
  placedReplicas: {
    "one instance": external({ ...store.RDS, price: 0.35 }),
    "a mirror without a witness": external({ ...MIRROR, election: "quorum" }),
  },
  standby: { "a lost region": external(store.RDS, store.lost({ site: "eu" })) },
  semiSync: { "a mirror": external({ ...MIRROR, replication: { mode: "sync" } }) },
  dnsTtl: { "a long TTL": external({ ...MIRROR, dnsTtl: "5m" }) },
  primaryEndpoint: { "an instance of Aurora": inScenario(store.AT_AN_INSTANCE, EXTERNAL) },
  connectionLifetime: {
    users: external(MIRROR, {
      workload: { traffic: [{ service: "shop/db", from: { eu: "1/s" }, connectionLifetime: "30m" }] },
    }),
    "a caller": external(MIRROR, {
      workload: {
        objects: [store.client({})],
        calls: [{ from: "deployment/shop/app", to: "shop/db", connectionLifetime: "30m" }],
      },
    }),
  },
  longhornRelease: {
    ...Object.fromEntries(
      store.LONGHORN_PLACES.map(([place, objects, spec]) => [
        place,
        db([...store.longhorn("3"), ...objects], spec),
      ]),
    ),
    "one replica": longhorn("1"),
  },
  longhornReplicas: {
    "one replica": longhorn("1"),
    "strict-local": db(store.longhorn("1", { dataLocality: "strict-local" })),
  },
  longhornFailover: { "a new Setting": longhorn("3") },
  lateBinding: {
    Immediate: {
      ...db([store.storageClass("ebs.csi.aws.com", { volumeBindingMode: "Immediate" }), ...store.spilo()]),
      subject: CLASS,
    },
  },
  claim: {
    "an emptyDir": db(
      store.statefulSet(1, [store.container("postgres:17")], { volumes: [{ name: "data", emptyDir: {} }] }),
    ),
  },

  ...ONE_POD_CASES,

  // Damaged data
  ...DAMAGE_CASES,

  // Runbooks
  runbookStep: {
    "no runbook": disaster("etcd", []),
    "no shift": disaster("traffic", [PROMOTE]),
    "three successors": inScenario(
      store.scenario(store.spilo(), { topology: store.TWO_SITES, ...store.lost({ centre: "a" }) }),
      DB,
      { outage: "noCandidate" },
    ),
  },
  restart: {
    "no way back": web([workload("web", 2)], {
      risk: { history: "siteLoss", topologyKeys: [ZONE], repair: { site: "eu", place: "region eu" } },
    }),
  },
  rebuildBeforeSwitchover: {
    "no rebuild": disaster("dr", [PROMOTE, REPAIR, { switchover: { of: PG, to: "city" } }]),
  },
  addMemberAfterRepair: {
    "no wait": disaster("dr", [FORCE, { addMember: "all" }], { failures: [{ ...LOSS, for: "5m" }] }),
  },
  returnMembers: { etcd: disaster("etcd", [FORCE, REPAIR]), "a store": disaster(PG, [PROMOTE, REPAIR]) },
  returnToSyncReplication: {
    "a relaxed store": disaster(PG, [PROMOTE, { relaxReplication: { of: PG } }, REPAIR], {
      applications: { rules: [{ of: PG, profile: "patroni", replication: { mode: "sync" } }] },
    }),
  },
  parallelSteps: {
    "two stores": disaster("dr", [PROMOTE, { promoteReplica: { of: EXTERNAL, in: "far" }, duration: "2m" }], {
      external: [{ name: "db", ...MIRROR, standby: { centres: ["far"], lag: "1s" } }],
    }),
  },
  leaveSlowCentre: {
    "a slow primary": company(
      {},
      {
        run: {
          causes: [
            {
              of: "service/shop/portal",
              object: PG,
              facts: { commit: { delayedBy: "primary", centre: "a", successor: "b", namesStandby: true } },
            },
          ],
        },
      },
    ),
  },

  // The network
  rerouting: {
    "no routing": company({}),
    "no BFD": db(store.spilo(), { topology: { ...store.TWO_SITES, routing: { protocol: "bgp" } } }),
  },
  serviceCheck: {
    "a DNS name": company(entry.entries(entry.DNS), { subject: "service/shop/portal" }),
    "no DNS name": company({ spec: { network: undefined } }, { subject: "service/shop/portal" }),
  },
  crossZone: {
    "an annotation": company(entry.exposed({}, entry.CLOUD)),
    attributes: company(
      entry.exposed({ [`${entry.NLB}attributes`]: "load_balancing.cross_zone.enabled=false" }, entry.CLOUD),
    ),
  },
  entryPlaces: {
    "a host": company(entry.entries({ name: "lb", kind: "vrrp", nodes: ["a-app-0"] })),
    "a cloud load balancer": company(entry.exposed({}, { ...entry.CLOUD, in: ["b"] })),
    "a proxy behind a virtual IP": company(entry.PROXY_BEHIND_VRRP),
  },
  automaticFailback: { "a DNS name": company(entry.entries({ ...entry.DNS, failback: "manual" })) },
  apiLoadBalancer: { "one address": company(entry.ONE_API_ADDRESS) },

  // Timers
  shorterTtl: {
    "a DNS name": company(entry.entries({ ...entry.DNS, ttl: "1h" })),
    "external-dns": company(entry.exposed({ [entry.TTL]: "300" }, entry.DNS)),
    "no entry points": company({ spec: { network: { entryFailover: "5m" } } }),
  },
  fasterChecks: {
    "three entry points": company(
      entry.entries(
        ...[entry.DNS, entry.HAPROXY, { ...entry.HAPROXY, name: "proxy" }].map((one) => ({
          ...one,
          ...SLOW_CHECK,
        })),
      ),
    ),
    annotations: company(entry.exposed({ [`${entry.NLB}healthcheck-interval`]: "30" }, entry.CLOUD)),
    MetalLB: company(entry.METALLB),
  },
  failoverDelay: { CloudNativePG: postgres({ failoverDelay: 300 }) },
  fasterFailover: {
    ...PATRONI,
    ...ZALANDO,
    Sentinel: db(store.redis("", { REDIS_SENTINEL_DOWN_AFTER_MILLISECONDS: "60000" })),
  },
  gracePeriod: {
    "a long one": company({
      spec: {
        controlPlane: { etcd: { members: { a: 1 } }, controllerManager: { nodeMonitorGracePeriod: "5m" } },
      },
    }),
  },
  tolerations: {
    ...ofKinds(["Deployment", "DaemonSet", "Job"], {}),
    "a toleration of every taint": web([
      workload("web", 2, { pod: { tolerations: [{ operator: "Exists" }] } }),
    ]),
    "a cluster's own manifests": company(entry.OWN_MANIFESTS),
  },

  nodes: {
    "Pending pods": web([workload("web", 6, { cpu: "2" })], { run: { conditions: [pending(WEB, 5)] } }),
    "a pool in one zone": design(DESIGNS.poolInOneZone),
    "an autoscaler": design(DESIGNS.autoscalerAtLimit, {
      run: { conditions: [pending(WEB, 3), { ...pending(WEB, 3), condition: "noNewNode" }] },
    }),
  },
  sharedDomain: ofKinds(ALL_KINDS, { pod: apartFrom(selector("web")) }),
};

export const FIX_NAMES = Object.keys(FIX_CASES) as ListedFix[];
