/** Tiny designs with one root each, by the fix that helps. root-fixes.slow.test.ts simulates them. */
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import type { FixName } from "../../src/remedies/list/remedy.ts";
import {
  apartFrom,
  autoscaler,
  DESIGNS,
  type Design,
  ofKind,
  pool,
  STORE,
  scenarioOf,
  selector,
  spreadOf,
  urgent,
  WEB,
  workload,
} from "./workload-scenarios.ts";

export interface RootDesign extends Partial<Design> {
  /** The bad state that it shortens. By default, it must save requests. */
  readonly condition?: ConditionRow["condition"];
  /** Set if the fix can be repeated, and then adds more. */
  readonly isAmount?: true;
}

export function scenarioOfRoot({ objects = [web()], zones, workload: more, spec }: RootDesign): string {
  const traffic = [{ service: "default/web", from: { eu: "20/s" } }];
  return scenarioOf({
    objects,
    ...(zones && { zones }),
    workload: { traffic, ...more },
    spec: { warmUp: "1m", horizon: "5m", ...spec },
  });
}

const ZONE = "topology.kubernetes.io/zone";
const web = (fields?: Parameters<typeof workload>[2], replicas = 2) => workload("web", replicas, fields);
const object = (apiVersion: string, kind: string, name: string, fields: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...fields,
});
const service = (name: string, selected: object) =>
  object("v1", "Service", name, { spec: { selector: selected, ports: [{ port: 80 }] } });
const lost = (scope: object, fields: object = {}) => ({
  failures: [{ kind: "power", scope, at: "70s", ...fields }],
});
const store = (replicas: number, fields: Parameters<typeof workload>[2] = {}) =>
  web(
    {
      kind: "StatefulSet",
      ...fields,
      spec: { serviceName: "web", podManagementPolicy: "Parallel", ...fields.spec },
    },
    replicas,
  );
const rule = (fields: object) => ({ applications: { rules: [{ of: STORE, ...fields }] } });
const placed = (of: string, ...nodes: readonly string[]) => ({ placement: [{ of, nodes }] });
const resources = (requests: object, limits?: object) => ({ container: { resources: { requests, limits } } });
const rollout = (kind: string, change: unknown = "template") => ({
  rollouts: [{ at: "70s", [kind]: "default/web", change }],
});
const scaledTo = (replicas: number) => rollout("deployment", { replicas });
const etcd = (fields: object, more: object = {}) => ({ controlPlane: { etcd: fields, ...more } });
const slow = (atMost: string) => ({
  objectives: [{ metric: "responseTimeP99", of: "service/default/web", atMost }],
});

const ONE_ZONE = { a: [pool("w", 1)] };
const AB = { a: [pool("w", 2)], b: [pool("w", 2)] };
const CLAIMS = {
  volumeClaimTemplates: [
    {
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
  ],
};
const DISKS = {
  ...object("storage.k8s.io/v1", "StorageClass", "disk", {
    provisioner: "ebs.csi.aws.com",
    volumeBindingMode: "WaitForFirstConsumer",
  }),
  metadata: { name: "disk", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
};
const RESTRICTED = {
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name: "default", labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
};
const QUICK_EVICTION = {
  tolerations: [
    { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute", tolerationSeconds: 5 },
  ],
};
const CONTROL_PLANE = pool("cp", 2, {
  taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
});

export const TWO_ZONES = {
  objects: [store(3)],
  zones: AB,
  workload: placed(STORE, "a-w-0", "a-w-1", "b-w-0"),
  spec: { ...rule({ serves: "majority" }), ...lost({ zone: "a" }) },
} satisfies RootDesign;
const { workload: _, ...UNPLACED } = TWO_ZONES;

const standby = (fields: object, steps: readonly object[]) => ({
  horizon: "8m",
  clusters: [
    { name: "main", centres: ["a"] },
    { name: "dr", centres: ["b"], replicas: 0, ...fields },
  ],
  actors:
    steps.length > 0
      ? [{ name: "disaster", when: { unreachable: { location: "a", for: "10s" } }, after: "10s", do: steps }]
      : [],
  ...lost({ zone: "a" }),
});
const inStandby = (...objects: readonly object[]) =>
  standby({ workload: { objects: [service("web", { app: "web" }), ...objects] } }, [{ scaleUp: "dr" }]);

const CONFIGURED = web({ container: { envFrom: [{ configMapRef: { name: "settings" } }] } });

const GATE: Partial<RootDesign> = {
  objects: [
    web({ pod: QUICK_EVICTION }, 1),
    ...DESIGNS.webhookBlocksItself.objects.slice(1).map((manifest) =>
      "webhooks" in manifest && Array.isArray(manifest.webhooks)
        ? {
            ...manifest,
            webhooks: manifest.webhooks.map((hook) => ({ ...hook, objectSelector: selector("web") })),
          }
        : manifest,
    ),
  ],
  workload: DESIGNS.webhookBlocksItself.workload,
  spec: lost({ zone: "a" }),
};

const autoscaled = (nodes: object, fields: object = {}): Partial<RootDesign> => ({
  condition: "unscheduled",
  objects: [web({ cpu: "3" }, 1)],
  zones: { a: [pool("w", 1, { max: 3, ...fields })], b: [pool("w", 0, { max: 3, ...fields })] },
  workload: scaledTo(2),
  spec: { horizon: "25m", autoscaling: { nodes: { provisioning: "1m", ...nodes } } },
});
const outOfStock = (...zones: readonly string[]) => ({
  zones: Object.fromEntries(
    ["a", "b", "c"].map((zone) => [
      zone,
      [
        pool("w", Number(zone === "a"), {
          max: 3,
          ...(zones.includes(zone) && { stock: Number(zone === "a") }),
        }),
      ],
    ]),
  ),
});
const BY_PRIORITY = { expander: ["priority"], priorities: { 30: ["a/.*"], 20: ["b/.*"], 10: ["c/.*"] } };

const fullEtcd = (fields: object): Partial<RootDesign> => ({
  condition: "noSpace",
  spec: { horizon: "50m", ...etcd({ quota: "100Mi", rewrites: "4Mi/m", ...fields }) },
});
const usesMemory = (fields: object) => ({ load: [{ of: WEB, cpu: "1ms", ...fields }] });
const metricOf = (type: string) => ({
  type: "Resource",
  resource: { name: type, target: { type: "Utilization", averageUtilization: 50 } },
});
const scaler = (name: string, type: string) => ({
  ...autoscaler(1, 3),
  metadata: { name },
  spec: {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    maxReplicas: 3,
    metrics: [metricOf(type)],
  },
});
const BUSY = { load: [{ of: WEB, cpu: "60ms", queue: 5, concurrency: 1 }] };
const DNS: Partial<RootDesign> = {
  condition: "slowResponses",
  objects: [
    web(),
    workload("api", 1),
    service("api", { app: "api" }),
    workload("dns", 1, resources({ cpu: "100m" }, { cpu: "100m" })),
    service("dns", { app: "dns" }),
  ],
  workload: {
    calls: [{ from: WEB, to: "default/api" }],
    load: [{ of: "deployment/default/dns", cpu: "2ms" }],
  },
  spec: { network: { dns: { service: "default/dns" } }, ...slow("100ms") },
};

export const LACKS_CONFIG_MAP: RootDesign = {
  objects: [CONFIGURED, object("v1", "ConfigMap", "settings", { data: { mode: "live" } })],
  zones: AB,
  spec: { ...inStandby(CONFIGURED), objectives: [{ metric: "rto", of: WEB, atMost: "4m" }] },
};

export const ROOT_DESIGNS = {
  thirdPlace: [
    {
      ...UNPLACED,
      objects: [store(3, { pod: apartFrom(selector("web")) })],
      zones: { a: [pool("w", 2)], b: [pool("w", 1)] },
    },
    {
      ...UNPLACED,
      objects: [store(2, { pod: spreadOf("web") })],
      zones: { ...AB, c: [] },
    },
  ],
  thirdPlaceForEtcd: [
    {
      condition: "noLeader",
      zones: AB,
      spec: { ...etcd({ members: { a: 2, b: 1 } }), ...lost({ zone: "a" }) },
    },
    {
      condition: "noLeader",
      zones: { a: [pool("w", 1), CONTROL_PLANE], b: [pool("w", 1), CONTROL_PLANE], c: [] },
      spec: { controlPlane: { nodes: ["a-cp-0", "a-cp-1", "b-cp-0"] }, ...lost({ zone: "a" }) },
    },
  ],
  automaticFailover: [
    {
      objects: [store(2, { pod: spreadOf("web") })],
      zones: AB,
      spec: { ...rule({ serves: "primary", election: "none", primaryIn: ["a"] }), ...lost({ zone: "a" }) },
    },
    {
      objects: [store(2, { pod: spreadOf("web") })],
      zones: AB,
      spec: {
        data: [{ of: STORE, writes: "1/s", copies: { from: "a", to: "b", mode: "async" } }],
        ...lost({ zone: "a" }),
      },
    },
  ],
  backupAndRestore: [
    {
      objects: [store(2, { spec: CLAIMS }), DISKS],
      spec: {
        horizon: "90m",
        ...rule({ serves: "primary", election: "operator" }),
        actors: [{ name: "prune", at: "2m", do: [{ deletePods: { of: STORE, claims: true } }] }],
      },
    },
  ],

  podSecurity: [
    {
      zones: AB,
      spec: inStandby(web(), RESTRICTED),
    },
    {
      zones: AB,
      spec: inStandby(web({ pod: { hostNetwork: true } }), RESTRICTED),
    },
  ],
  noBarePriority: [
    {
      zones: AB,
      spec: inStandby(web({ pod: { priority: 7 } })),
    },
  ],
  higherQuota: [
    {
      zones: AB,
      spec: inStandby(
        web(),
        object("v1", "ResourceQuota", "compute", { spec: { hard: { pods: 0, "requests.cpu": 50 } } }),
      ),
    },
  ],
  // Only a challenge shows it, so root-fixes.slow.test.ts has a test of its own.
  missingObjects: [],
  webhookReplicas: [{ ...GATE }],
  ignoreWebhook: [{ ...GATE }],

  tolerateTaint: [
    {
      zones: { a: [pool("w", 1, { taints: [{ key: "team", value: "web", effect: "NoSchedule" }] })] },
    },
  ],
  preferNodes: [
    {
      objects: [web({ pod: { nodeSelector: { disk: "ssd" } } })],
    },
  ],
  preferPods: [
    {
      objects: [
        web({
          pod: {
            affinity: {
              podAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: [
                  { topologyKey: ZONE, labelSelector: selector("cache") },
                ],
              },
            },
          },
        }),
      ],
    },
  ],
  scheduleAnyway: [
    {
      objects: [web({ pod: spreadOf("web", "DoNotSchedule", { topologyKey: "room" }) })],
    },
  ],
  zonalGroups: [
    {
      condition: "unscheduled",
      objects: [web({ cpu: "3", pod: { nodeSelector: { [ZONE]: "b" } } }, 1)],
      zones: { a: [pool("w", 1)], b: [pool("w", 0)] },
      spec: {
        provider: "eks",
        horizon: "10m",
        autoscaling: { nodes: { groups: [{ name: "w", max: 4, zones: ["a", "b"] }] } },
      },
    },
  ],
  clusterLimit: [autoscaled({ maxNodesTotal: 1 })],
  longerProvisionTime: [
    {
      ...autoscaled({ provisioning: "3m", maxNodeProvisionTime: "2m" }),
    },
  ],
  shorterProvisionTime: [
    {
      ...autoscaled(BY_PRIORITY),
      condition: "scheduledLate",
      zones: { a: [pool("w", 0, { max: 3 })], b: [pool("w", 1, { max: 3 })] },
      spec: {
        horizon: "25m",
        autoscaling: { nodes: { ...BY_PRIORITY, avoidFailedZones: false } },
        ...lost({ zone: "a" }, { at: "65s" }),
      },
    },
  ],
  longerBackOff: [
    {
      ...autoscaled({ ...BY_PRIORITY, maxNodeProvisionTime: "6m", initialNodeGroupBackoffDuration: "1m" }),
      ...outOfStock("a", "b"),
    },
  ],
  largerNodes: [
    {
      objects: [web({ cpu: "6" }, 1)],
      zones: ONE_ZONE,
    },
  ],
  largerDisks: [
    {
      objects: [web({}, 1)],
      spec: {
        horizon: "8m",
        topology: {
          regions: [{ name: "eu", zones: [{ name: "a", nodePools: ONE_ZONE.a }] }],
          disks: [{ size: "10Gi", used: "5Gi", growth: "1Gi/m" }],
        },
      },
    },
  ],
  fullStandby: [{ zones: AB, spec: standby({}, []) }],
  dnsReplicas: [{ ...DNS }],
  nodeLocalDns: [{ ...DNS }],
  oneAutoscaler: [
    {
      objects: [
        web(resources({ cpu: "1", memory: "1Gi" }, { cpu: "1" }), 1),
        scaler("cpu", "cpu"),
        scaler("memory", "memory"),
      ],
      workload: BUSY,
    },
  ],
  missingRequests: [
    {
      objects: [web(resources({}), 1), scaler("cpu", "cpu")],
      workload: BUSY,
    },
  ],
  enoughResources: [
    {
      objects: [web(resources({ memory: "512Mi" }, { memory: "512Mi" }))],
      workload: usesMemory({ memory: "600Mi" }),
    },
  ],
  resourceLimit: [
    {
      objects: [
        web({}, 1),
        workload("leak", 1, {
          ...resources({ "ephemeral-storage": "1Gi" }),
          pod: { priorityClassName: "urgent" },
        }),
        urgent,
      ],
      zones: { a: [pool("w", 1, { allocatable: { cpu: "4", memory: "16Gi", "ephemeral-storage": "9Gi" } })] },
      workload: { diskWrites: [{ of: "deployment/default/leak", rate: "3Gi/m" }] },
    },
  ],
  cpuLimit: [
    {
      condition: "slowResponses",
      isAmount: true,
      objects: [web(resources({ cpu: "100m" }, { cpu: "100m" }))],
      workload: { load: [{ of: WEB, cpu: "8ms" }] },
      spec: slow("400ms"),
    },
  ],
  cpuRequest: [
    {
      condition: "slowResponses",
      isAmount: true,
      objects: [web({ cpu: "100m" }, 1), workload("api", 1, { cpu: "3" }), service("api", { app: "api" })],
      zones: ONE_ZONE,
      workload: {
        traffic: ["web", "api"].map((name) => ({ service: `default/${name}`, from: { eu: "20/s" } })),
        load: [
          { of: WEB, cpu: "4ms" },
          { of: "deployment/default/api", cpu: "190ms", queue: 5 },
        ],
      },
      spec: slow("400ms"),
    },
  ],
  longerTolerations: [
    {
      objects: [web({ pod: { ...QUICK_EVICTION, nodeSelector: { [ZONE]: "c" } }, spec: {} }, 1)],
      workload: {
        traffic: [{ service: "default/web", from: { c: "20/s" }, inCluster: true }],
        timings: [{ of: WEB, listen: "1m" }],
      },
      spec: {
        horizon: "7m",
        ...etcd({ members: { a: 1 } }),
        failures: [{ kind: "linkDown", scope: { between: ["a", "c"] }, at: "70s", for: "2m" }],
      },
    },
  ],
  forbidOverlap: [
    {
      condition: "unscheduled",
      zones: ONE_ZONE,
      objects: [
        web({}, 1),
        object("batch/v1", "CronJob", "report", {
          metadata: { name: "report", annotations: { "seatrial.dev/duration": "45m" } },
          spec: {
            schedule: "* * * * *",
            jobTemplate: {
              spec: {
                template: {
                  spec: {
                    restartPolicy: "Never",
                    containers: [{ name: "report", image: "report", resources: { requests: { cpu: "1" } } }],
                  },
                },
              },
            },
          },
        }),
      ],
      workload: { rollouts: [{ at: "5m", deployment: "default/web", change: { replicas: 2 } }] },
      spec: { horizon: "8m" },
    },
  ],
  daemonsWithoutSurge: [
    {
      condition: "rollOut",
      zones: ONE_ZONE,
      objects: [
        ofKind("DaemonSet", {
          cpu: "3",
          spec: {
            updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
          },
        }),
      ],
      workload: rollout("daemonSet"),
      spec: { horizon: "15m" },
    },
  ],
  rollingUpdate: [
    {
      condition: "rollOut",
      objects: [store(2, { spec: { updateStrategy: { type: "OnDelete" } } })],
      workload: rollout("statefulSet"),
      spec: { horizon: "15m" },
    },
  ],
  selectAllPods: [
    {
      objects: [
        store(2, { pod: spreadOf("web") }),
        service("first", { "statefulset.kubernetes.io/pod-name": "web-0" }),
      ],
      workload: { traffic: [{ service: "default/first", from: { eu: "20/s" } }] },
      spec: lost({ nodeOf: "pod/default/web-0" }),
    },
  ],
  exemptFromDescheduler: [
    {
      objects: [web({ cpu: "3" }, 1)],
      workload: { timings: [{ of: WEB, listen: "20s" }] },
      spec: {
        descheduler: {
          every: "1m",
          policy: {
            apiVersion: "descheduler/v1alpha2",
            kind: "DeschedulerPolicy",
            profiles: [
              {
                name: "default",
                pluginConfig: [
                  {
                    name: "LowNodeUtilization",
                    args: { thresholds: { cpu: 20 }, targetThresholds: { cpu: 50 } },
                  },
                ],
                plugins: { balance: { enabled: ["LowNodeUtilization"] } },
              },
            ],
          },
        },
      },
    },
  ],
  missingStorageClass: [
    {
      objects: [store(1, { spec: CLAIMS }), { ...DISKS, metadata: { name: "disk" } }],
    },
  ],

  stepOrder: [
    {
      objects: [store(2, { pod: spreadOf("web") })],
      zones: AB,
      spec: {
        horizon: "10m",
        ...rule({ serves: "primary", election: "none", primaryIn: ["a"] }),
        ...lost({ zone: "a" }),
        actors: [
          {
            name: "disaster",
            when: { unreachable: { location: "a", for: "10s" } },
            after: "10s",
            do: [{ cordon: { zone: "a" }, duration: "6m" }, { promoteReplica: { of: STORE, in: "b" } }],
          },
        ],
      },
    },
  ],
  restartAfterOutage: [
    {
      objects: [
        web({
          pod: {
            ...QUICK_EVICTION,
            ...spreadOf("web", "ScheduleAnyway", { matchLabelKeys: ["pod-template-hash"] }),
          },
        }),
      ],
      zones: AB,
      spec: {
        horizon: "12m",
        failures: [
          ...lost({ zone: "a" }, { for: "3m" }).failures,
          ...lost({ zone: "b" }, { at: "10m" }).failures,
        ],
      },
    },
  ],
  rollback: [
    {
      objects: [
        web({
          spec: { progressDeadlineSeconds: 60, strategy: { rollingUpdate: { maxUnavailable: "100%" } } },
        }),
      ],
      workload: rollout("deployment", { ready: false }),
      spec: { horizon: "40m" },
    },
  ],
  deleteLostNodes: [
    {
      condition: "rollOut",
      objects: [store(3, { pod: spreadOf("web", "ScheduleAnyway") })],
      workload: { rollouts: [{ at: "3m", statefulSet: "default/web", change: "template" }] },
      spec: { horizon: "45m", ...lost({ nodeOf: "pod/default/web-2" }) },
    },
  ],
  surgeUpgrade: [
    {
      objects: [web({}, 1)],
      zones: ONE_ZONE,
      spec: {
        horizon: "10m",
        actors: [{ name: "upgrade", at: "70s", do: [{ upgrade: { nodes: { zone: "a" }, duration: "3m" } }] }],
      },
    },
  ],

  recoverEtcdSpace: [
    {
      ...fullEtcd({ compactionInterval: "0s", rewrites: "10Mi/m" }),
    },
  ],
  etcdQuota: [{ ...fullEtcd({ compactionInterval: "0s" }) }],
  etcdCompaction: [{ ...fullEtcd({ compactionInterval: "0s" }) }],
  electionTimeout: [
    {
      condition: "noLeader",
      spec: {
        ...etcd({ members: { a: 3 }, fsync: "10ms", electionTimeout: "500ms" }),
        failures: [
          { kind: "slow", scope: { eachEtcdMember: true }, latency: 150, at: "70s" },
          { kind: "crash", scope: { etcdMember: "etcd-a-0" }, at: "80s", for: "5s" },
        ],
      },
    },
  ],
  inFlightLimits: [
    {
      condition: "tooManyRequests",
      objects: [web({ cpu: "10m" })],
      workload: scaledTo(60),
      spec: etcd({ members: { a: 1 }, fsync: "200ms" }, { apiServer: { maxMutatingRequestsInflight: 1 } }),
    },
  ],
  moreInstances: [
    {
      condition: "noLeader",
      spec: { ...etcd({}, { scheduler: { instances: ["a"] } }), ...lost({ zone: "a" }) },
    },
  ],
} satisfies Partial<Record<FixName, readonly RootDesign[]>>;

/** A database with one pod on `a-w-0`, whose volume is lost with `scope`. */
export function onePodStore(scope: object, provisioner: string): RootDesign {
  const container = {
    image: "postgres:17",
    volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql" }],
  };
  return {
    objects: [store(1, { spec: CLAIMS, container }), { ...DISKS, provisioner }],
    zones: AB,
    workload: { ...placed(STORE, "a-w-0"), traffic: [{ service: "default/web", from: { eu: "1/s" } }] },
    spec: { horizon: "90m", data: [{ of: STORE, writes: "1/s" }], ...lost(scope) },
  };
}
