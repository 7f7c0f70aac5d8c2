/**
 * The features that the property test combines. To add one, add an entry to `FEATURES`, below the features that it
 * builds on. Any combination of the entries must give a valid scenario.
 */

import { FAILURE_KIND_NAMES, FAILURE_KINDS } from "../../../../src/base/failures/failure-kinds.ts";
import { ANNOUNCING_NODES } from "./announcing-nodes.ts";
import { APPLICATION_FEATURES } from "./applications.ts";
import { addBrokenPods } from "./broken-pods.ts";
import { COMMIT_FEATURES } from "./commits.ts";
import { DAMAGED_DATA } from "./damaged-data.ts";
import { DATA_RUNBOOKS } from "./data-runbooks.ts";
import { DISKS_AND_CLASSES } from "./disks-and-classes.ts";
import { Draft, type DraftWorkload, type Mapping, WEB } from "./draft.ts";
import { ENTRY_CHAINS } from "./entry-chains.ts";
import { ETCD_SIZE } from "./etcd-size.ts";
import { EXTERNAL_FEATURES } from "./external.ts";
import { GROWTH } from "./growth.ts";
import { MESH_FEATURES } from "./meshes.ts";
import { NODE_POOL_FEATURES } from "./node-pools.ts";
import { PROVIDER_FAILURES } from "./provider-failures.ts";
import { PROVIDER_FEATURES } from "./providers.ts";
import { addRejectedPods } from "./rejected-pods.ts";
import { REPLICATED_STORAGE } from "./replicated-storage.ts";
import { SHUTDOWNS } from "./shutdowns.ts";

export interface Feature {
  /** The probability that a scenario has the feature, if it has all those in `needs`. */
  readonly chance: number;
  readonly needs?: readonly string[];
  /** The earlier features with which this one is impossible. */
  readonly excludes?: readonly string[];
  /** The smallest number of centres with which the feature is possible. */
  readonly centres?: number;
  /** The seeds that tests had stored before the feature was added. They get it only if it is forced. */
  readonly exceptSeeds?: readonly number[];
  apply(draft: Draft): void;
}

const JOB_POD = {
  restartPolicy: "Never",
  containers: [{ name: "main", image: "task:1", resources: { requests: { cpu: "500m", memory: "256Mi" } } }],
};
const HTTP = { httpGet: { path: "/", port: 80 } };

const runsFor = (duration: string): Mapping => ({ annotations: { "seatrial.dev/duration": duration } });
const replicated = (d: Draft): DraftWorkload =>
  d.pick(d.workloads.filter(({ kind }) => kind !== "DaemonSet"));

/** A feature that adds a manual action, which starts at a random time unless it has a trigger. */
function actor(
  name: string,
  fields: (d: Draft) => Mapping,
  excludes: readonly string[] = [],
): Record<string, Feature> {
  const apply = (d: Draft): void => {
    const own = fields(d);
    d.add("actors", { name, ...(own.when === undefined ? { at: d.time() } : {}), ...own });
  };
  return { [name]: { chance: 0.04, excludes, apply } };
}

/** Adds two queues in a cohort, each with a stream of Jobs. The queue named `default` also takes all other Jobs. */
function addKueue(d: Draft): void {
  const api = "kueue.x-k8s.io/v1beta2";
  const flavors = [
    {
      name: "any",
      resources: [
        { name: "cpu", nominalQuota: "1" },
        { name: "memory", nominalQuota: "8Gi" },
      ],
    },
  ];
  d.addObject(api, "ResourceFlavor", { name: "any" }, {});
  for (const name of ["default", "other"]) {
    const spec = {
      cohortName: "all",
      namespaceSelector: {},
      queueingStrategy: d.pick(["BestEffortFIFO", "StrictFIFO"]),
      preemption: { reclaimWithinCohort: d.pick(["Never", "Any"]) },
      resourceGroups: [{ coveredResources: ["cpu", "memory"], flavors }],
    };
    d.addObject(api, "ClusterQueue", { name }, { spec });
    d.addObject(api, "LocalQueue", { name, namespace: "batch" }, { spec: { clusterQueue: name } });
    d.files[`${name}-job.json`] = JSON.stringify({
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name, namespace: "batch", labels: { "kueue.x-k8s.io/queue-name": name } },
      spec: {
        parallelism: 2,
        completions: 2,
        ...d.sometimes({ scheduling: { schedulingPolicy: { gang: {} } } }),
        template: { spec: JOB_POD },
      },
    });
    d.add("workload.arrivals", {
      name,
      job: `${name}-job.json`,
      process: { poisson: "1/min" },
      duration: "50s",
    });
  }
  d.addObject(api, "LocalQueue", { name: "default" }, { spec: { clusterQueue: "default" } });
}

/** Adds a failure of any kind in the table of failure kinds, with a scope that the kind accepts. */
function addAnyFailure(d: Draft): void {
  const instance = d.pick(d.instances);
  const { subject } = d.pick(d.workloads);
  const link =
    d.centres.length > 1 ? [{ between: ["east", "west"] }, { link: { from: "west", to: "east" } }] : [];
  const scopes: Mapping[] = [
    d.machines(),
    ...(d.etcdMembers.length === 0 ? [] : [{ etcdMember: d.pick(d.etcdMembers) }]),
    d.pick([{ apiServer: d.pick(d.apiServers) }, { controllerManager: instance }, { scheduler: instance }]),
    d.pick([{ containersOf: subject }, { sandboxesOf: subject }]),
    ...link,
  ];
  // provider-failures.ts adds those of the provider.
  const candidates = FAILURE_KIND_NAMES.filter((kind) => kind !== "provider").flatMap((kind) =>
    scopes
      .filter((scope) => FAILURE_KINDS[kind].scopes.some((key) => key in scope))
      .map((scope) => ({ kind, scope })),
  );
  const { kind, scope } = d.pick(candidates);
  const settings: Readonly<Record<string, Mapping>> = {
    slow: "etcdMember" in scope ? { latency: d.pick([10, 2000]) } : { latency: 50, loss: d.pick([0, 0.3]) },
    clock: d.pick([{ back: "2m" }, { rate: 0.1 }, { rate: 2 }]),
    spot: { notice: d.pick(["30s", "2m"]) },
  };
  d.addFailure({ kind, scope, ...settings[FAILURE_KINDS[kind].parameters ?? ""] });
}

export const FEATURES: Readonly<Record<string, Feature>> = {
  // Where the control plane runs
  managedControlPlane: { chance: 0.2, apply: (d) => d.placeControlPlane({ managed: true }, ["managed"], []) },
  stackedControlPlane: {
    chance: 0.25,
    excludes: ["managedControlPlane"],
    apply(d) {
      const nodes = d.nodes.filter((_, index) => index % 2 === 0).slice(0, d.pick([1, 3, 3]));
      d.placeControlPlane({ nodes }, nodes, nodes);
    },
  },

  // Workloads
  backend: { chance: 0.5, apply: (d) => d.addWorkload("Deployment", "api", d.integer(1, 3)) },
  statefulSet: {
    chance: 0.45,
    apply(d) {
      const { spec, service } = d.addWorkload("StatefulSet", "db", d.integer(1, 3));
      Object.assign(spec, { serviceName: "db" }, d.sometimes({ podManagementPolicy: "Parallel" }));
      Object.assign(service, d.sometimes({ clusterIP: "None" }));
      if (d.chance(0.5)) return;
      const storageClass = { provisioner: "ebs.csi.aws.com", volumeBindingMode: "WaitForFirstConsumer" };
      d.addObject("storage.k8s.io/v1", "StorageClass", { name: "disk", namespace: undefined }, storageClass);
      const claim = {
        storageClassName: "disk",
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
      };
      spec.volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claim }];
    },
  },
  ...DISKS_AND_CLASSES,
  ...SHUTDOWNS,
  ...PROVIDER_FAILURES,
  kubernetesVersion: {
    chance: 0.3,
    apply: (d) => d.set("", { kubernetesVersion: d.pick(["1.35", "1.36"]) }),
  },
  devices: {
    chance: 0.15,
    apply(d) {
      const driver = "gpu.example.com";
      const devices = [0, 1].map((numa) => ({ driver, count: d.integer(2, 3), attributes: { numa } }));
      for (const pool of d.pools) pool.devices = devices;
      const spec = {
        devices: {
          requests: [{ name: "gpu", exactly: { deviceClassName: driver, count: d.integer(1, 2) } }],
          ...d.sometimes({ constraints: [{ matchAttribute: `${driver}/numa` }] }),
        },
      };
      const isShared = d.chance(0.3);
      if (isShared) d.addObject("resource.k8s.io/v1", "ResourceClaim", { name: "gpu" }, { spec });
      else d.addObject("resource.k8s.io/v1", "ResourceClaimTemplate", { name: "gpu" }, { spec: { spec } });
      const { pod } = d.addWorkload("Deployment", "model", d.integer(1, 4));
      pod.resourceClaims = [
        { name: "gpu", [isShared ? "resourceClaimName" : "resourceClaimTemplateName"]: "gpu" },
      ];
    },
  },
  servingRule: {
    chance: 0.25,
    apply(d) {
      const { subject, service } = replicated(d);
      const mode = d.pick(["async", "semiSync", "majority"]);
      const election = d.pick(["members", "operator", "lease", "none"]);
      const led = { primaryLabel: ["role=primary"], ...d.sometimes({ clients: "direct" }) };
      const rule = d.pick<Mapping>([
        { serves: "quorum" },
        { serves: "majority", ...led },
        { serves: "primary", ...led, election, replication: { mode }, ...d.sometimes({ stepDown: "10s" }) },
      ]);
      if (rule.serves !== "quorum" && d.chance(0.5))
        service.selector = { ...(service.selector as Mapping), role: "primary" };
      d.add("applications.rules", { of: subject, ...rule });
    },
  },
  ...APPLICATION_FEATURES,
  ...DATA_RUNBOOKS,
  daemonSet: { chance: 0.25, apply: (d) => d.addWorkload("DaemonSet", "agent") },
  updatedDaemonSet: {
    chance: 0.05,
    apply(d) {
      d.addWorkload("DaemonSet", "logs");
      d.add("workload.placement", { of: "daemonset/shop/logs", updated: true });
    },
  },
  clusterDns: { chance: 0.25, apply: (d) => d.addWorkload("Deployment", "kube-dns", 2, "kube-system") },
  job: {
    chance: 0.15,
    apply: (d) =>
      d.addObject(
        "batch/v1",
        "Job",
        { name: "once", ...runsFor("100s") },
        { spec: { completions: 6, parallelism: 2, template: { spec: JOB_POD } } },
      ),
  },
  cronJob: {
    chance: 0.2,
    apply(d) {
      const concurrencyPolicy = d.pick(["Allow", "Forbid", "Replace"]);
      const spec = {
        schedule: "*/2 * * * *",
        concurrencyPolicy,
        jobTemplate: { spec: { template: { spec: JOB_POD } } },
      };
      d.addObject("batch/v1", "CronJob", { name: "cron", ...runsFor(d.pick(["20s", "150s"])) }, { spec });
    },
  },
  arrivals: {
    chance: 0.15,
    apply(d) {
      d.files["pod.json"] = JSON.stringify({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "task" },
        spec: JOB_POD,
      });
      d.add("workload.arrivals", { pods: "pod.json", process: { poisson: "2/min" }, duration: "60s" });
    },
  },
  gang: {
    chance: 0.12,
    apply(d) {
      const topology = d.sometimes({
        schedulingConstraints: { topology: [{ key: "topology.kubernetes.io/zone" }] },
      });
      const scheduling = { schedulingPolicy: { gang: {} }, ...topology };
      const spec = { completions: 4, parallelism: 3, scheduling, template: { spec: JOB_POD } };
      d.addObject("batch/v1", "Job", { name: "gang", ...runsFor("80s") }, { spec });
    },
  },
  volcanoJob: {
    chance: 0.06,
    apply(d) {
      const tasks = [1, 2].map((replicas) => ({
        name: `task-${replicas}`,
        replicas,
        template: { spec: JOB_POD },
      }));
      d.addObject(
        "batch.volcano.sh/v1alpha1",
        "Job",
        { name: "mpi", ...runsFor("80s") },
        { spec: { tasks } },
      );
    },
  },
  kueue: { chance: 0.15, apply: addKueue },

  // Pod and Service settings
  readinessProbes: {
    chance: 0.7,
    apply(d) {
      for (const { container } of d.workloads)
        container.readinessProbe = { ...HTTP, periodSeconds: d.pick([2, 10]) };
    },
  },
  livenessProbe: {
    chance: 0.2,
    apply: (d) =>
      Object.assign(d.pick(d.workloads).container, { livenessProbe: { ...HTTP, initialDelaySeconds: 15 } }),
  },
  preStop: {
    chance: 0.3,
    apply: (d) => Object.assign(d.web.container, { lifecycle: { preStop: { sleep: { seconds: 5 } } } }),
  },
  initContainer: {
    chance: 0.15,
    apply: (d) =>
      Object.assign(d.pick(d.workloads).pod, {
        initContainers: [{ name: "init", image: "init:1", ...d.sometimes({ restartPolicy: "Always" }) }],
      }),
  },
  topologySpread: {
    chance: 0.4,
    apply(d) {
      const { pod, selector } = replicated(d);
      const whenUnsatisfiable = d.pick(["ScheduleAnyway", "DoNotSchedule"]);
      pod.topologySpreadConstraints = [
        {
          maxSkew: 1,
          topologyKey: "topology.kubernetes.io/zone",
          whenUnsatisfiable,
          labelSelector: selector,
        },
      ];
    },
  },
  priority: {
    chance: 0.15,
    apply(d) {
      d.addObject(
        "scheduling.k8s.io/v1",
        "PriorityClass",
        { name: "high", namespace: undefined },
        { value: 1000 },
      );
      d.web.pod.priorityClassName = "high";
    },
  },
  strategy: {
    chance: 0.2,
    apply: (d) =>
      Object.assign(d.web.spec, {
        strategy: d.pick([{ type: "Recreate" }, { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }]),
      }),
  },
  disruptionBudget: {
    chance: 0.3,
    apply: (d) =>
      d.addObject(
        "policy/v1",
        "PodDisruptionBudget",
        { name: "budget" },
        { spec: { maxUnavailable: d.pick([0, 1, 1]), selector: replicated(d).selector } },
      ),
  },
  quota: {
    chance: 0.08,
    apply: (d) => d.addObject("v1", "ResourceQuota", { name: "pods" }, { spec: { hard: { pods: "12" } } }),
  },
  serviceRouting: {
    chance: 0.25,
    apply: (d) =>
      Object.assign(
        d.web.service,
        d.pick([
          { trafficDistribution: "PreferClose" },
          { trafficDistribution: "PreferSameNode" },
          { sessionAffinity: "ClientIP" },
          { type: "LoadBalancer", externalTrafficPolicy: "Local" },
        ]),
      ),
  },

  publishNotReady: {
    chance: 0.08,
    apply: (d) => Object.assign(d.web.service, { publishNotReadyAddresses: true }),
  },

  topologyHints: {
    chance: 0.15,
    apply(d) {
      const annotations = { "service.kubernetes.io/topology-mode": "Auto" };
      const spec = { selector: d.web.service.selector, ports: [{ port: 80 }] };
      d.addObject("v1", "Service", { name: "hinted", namespace: "shop", annotations }, { spec });
      d.add("workload.traffic", { service: "shop/hinted", from: { east: "5/s" } });
    },
  },

  // Traffic and load
  keepAlive: {
    chance: 0.15,
    apply: (d) => Object.assign(d.traffic, { keepAliveFraction: d.pick([0.5, 1]) }),
  },
  backendTraffic: {
    chance: 0.4,
    needs: ["backend"],
    apply: (d) => d.add("workload.traffic", { service: "shop/api", from: { east: "10/s" } }),
  },
  backendCall: {
    chance: 0.7,
    needs: ["backend"],
    apply: (d) =>
      d.add("workload.calls", {
        from: WEB,
        to: "shop/api",
        ...d.sometimes({ retries: 1 }),
        ...d.sometimes({ by: d.pick(["environment", "address"]) }),
        ...d.sometimes({ timeout: d.pick(["200ms", "2s"]) }),
        ...d.sometimes({ keepAliveFraction: d.pick([0.5, 1]), deadConnectionTimeout: "90s" }),
      }),
  },
  callCycle: {
    chance: 0.25,
    needs: ["backendCall"],
    apply: (d) => d.add("workload.calls", { from: "deployment/shop/api", to: "shop/web", fraction: 0.2 }),
  },
  probeWithCall: {
    chance: 0.4,
    needs: ["backendCall"],
    apply(d) {
      const probes = d.pick([["readiness"], ["liveness"], ["startup"], ["readiness", "liveness", "startup"]]);
      for (const kind of probes) d.web.container[`${kind}Probe`] ??= { ...HTTP, failureThreshold: 6 };
      d.add("workload.calls", { from: WEB, to: "shop/api", fraction: d.pick([0, 0.1]), probes });
    },
  },
  calleeLoad: {
    chance: 0.5,
    needs: ["backendCall"],
    apply: (d) =>
      d.add("workload.load", {
        of: "deployment/shop/api",
        cpu: d.pick(["2ms", "40ms"]),
        ...d.sometimes({ queue: 20 }),
      }),
  },
  dnsLoad: {
    chance: 0.5,
    needs: ["clusterDns", "backendCall"],
    apply: (d) =>
      d.add("workload.load", {
        of: "deployment/kube-system/kube-dns",
        cpu: d.pick(["1ms", "30ms"]),
        concurrency: 1,
      }),
  },
  databaseCall: {
    chance: 0.7,
    needs: ["statefulSet"],
    apply: (d) => d.add("workload.calls", { from: WEB, to: "shop/db", ...d.sometimes({ fraction: 0.5 }) }),
  },
  load: {
    chance: 0.45,
    apply: (d) =>
      d.add("workload.load", {
        of: WEB,
        cpu: d.pick(["2ms", "10ms", "25ms"]),
        ...d.sometimes({ queue: d.pick([0, 50]) }),
        ...d.sometimes({ memory: "200Mi", memoryPerRequest: "2Mi" }),
      }),
  },
  blockingCall: {
    chance: 0.4,
    needs: ["load", "statefulSet"],
    apply: (d) => d.add("workload.calls", { from: WEB, to: "shop/db", by: "address", blocking: true }),
  },
  limits: {
    chance: 0.3,
    apply: (d) =>
      Object.assign(d.web.container.resources as Mapping, { limits: { cpu: "1", memory: "512Mi" } }),
  },
  clientTimeout: { chance: 0.25, apply: (d) => Object.assign(d.traffic, { timeout: d.pick(["1s", "5s"]) }) },
  clientRetries: { chance: 0.2, apply: (d) => Object.assign(d.traffic, { retries: d.integer(1, 2) }) },
  trafficShape: {
    chance: 0.2,
    apply(d) {
      const steps = [{ at: d.time(), times: d.pick([0, 0.5, 3]) }];
      d.traffic.shape = d.pick([
        { steps },
        { bursts: { every: "3m", for: "30s", times: 3 } },
        { daily: { peak: 2, at: "10m" } },
      ]);
    },
  },
  "late-links": {
    chance: 0.05,
    centres: 2,
    apply: (d) => Object.assign(d.spec, { linksAfterPower: d.pick(["0s", "90s"]) }),
  },
  latency: { chance: 0.15, apply: (d) => d.set("metrics", { latency: true }) },

  // Autoscaling
  horizontalAutoscaler: {
    chance: 0.6,
    needs: ["load"],
    apply(d) {
      const metrics = [
        {
          type: "Resource",
          resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 60 } },
        },
      ];
      const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
      d.addObject(
        "autoscaling/v2",
        "HorizontalPodAutoscaler",
        { name: "web" },
        { spec: { scaleTargetRef, maxReplicas: 10, metrics } },
      );
    },
  },
  verticalAutoscaler: {
    chance: 0.15,
    needs: ["load"],
    apply: (d) => d.set("autoscaling", { vertical: true }),
  },
  nodeAutoscaler: {
    chance: 0.35,
    apply(d) {
      for (const pool of d.pools)
        Object.assign(pool, { min: 1, max: d.integer(3, 5), price: 0.1 }, d.sometimes({ stock: 4 }));
      const scaleDown = { unneededTime: "1m", delayAfterAdd: "1m", unreadyTime: d.pick(["2m", "20m"]) };
      d.set("autoscaling.nodes", { provisioning: "45s", ...d.pick([{ by: "karpenter" }, { scaleDown }]) });
    },
  },
  karpenterNodePool: {
    chance: 0.4,
    needs: ["nodeAutoscaler"],
    apply(d) {
      const settings = {
        preferencePolicy: d.pick(["Respect", "Ignore"]),
        spotToSpotConsolidation: d.chance(0.5),
      };
      d.set("autoscaling", { nodes: { by: "karpenter", provisioning: "45s", ...settings } });
      for (const pool of d.pools) {
        const capacityType = { "karpenter.sh/capacity-type": d.pick(["spot", "on-demand"]) };
        Object.assign(pool, {
          price: d.pick([0.1, 0.3]),
          labels: { ...(pool.labels as Mapping), ...capacityType },
        });
      }
      const frozen = { nodes: "0", schedule: "*/10 * * * *", duration: "4m" };
      const spec = {
        template: { spec: { requirements: [] } },
        ...d.sometimes({ limits: { nodes: d.integer(3, 12) } }),
        disruption: {
          consolidateAfter: d.pick(["0s", "2m"]),
          budgets: [{ nodes: d.pick(["1", "100%"]) }, frozen],
        },
      };
      d.addObject("karpenter.sh/v1", "NodePool", { name: "general" }, { spec });
    },
  },
  ...NODE_POOL_FEATURES,
  joiningNodes: {
    chance: 0.12,
    apply: (d) => d.add("topology.joining", { name: "late", at: d.time(), like: d.pick(d.nodes) }),
  },

  // Control plane and kubelets
  shortTolerations: {
    chance: 0.5,
    apply: (d) =>
      d.set("controlPlane.apiServer", {
        defaultUnreachableTolerationSeconds: 20,
        defaultNotReadyTolerationSeconds: 60,
      }),
  },
  localApiClients: {
    chance: 0.15,
    excludes: ["managedControlPlane", "stackedControlPlane"],
    apply: (d) =>
      d.set("controlPlane.apiServer", d.pick([{ clients: "ownCentre" }, { etcdMembers: "ownCentre" }])),
  },
  registry: { chance: 0.2, apply: (d) => d.set("kubelet", { registry: d.pick(d.centres) }) },
  gracefulShutdown: { chance: 0.25, apply: (d) => d.set("kubelet", { shutdownGracePeriod: "30s" }) },
  bootTime: { chance: 0.5, apply: (d) => d.set("kubelet", { boot: d.pick(["10s", "3m"]) }) },
  policy: { chance: 0.15, apply: (d) => d.add("policies", "BestFit") },
  descheduler: { chance: 0.2, apply: (d) => d.set("descheduler", { every: d.pick(["1m", "3m"]) }) },
  isolation: {
    chance: 0.25,
    apply(d) {
      const rules = [
        { of: WEB, over: "node" },
        { of: WEB, apart: "node", level: "preferred" },
        { of: WEB, only: { site: "metro" } },
        { of: "namespace/shop", atMost: { cpu: "60%" } },
      ];
      d.add("isolation", { name: "rule", ...d.pick(rules) });
    },
  },
  etcdData: {
    chance: 0.2,
    excludes: ["managedControlPlane"],
    apply: (d) => d.add("data", { of: "etcd", writes: "20/s" }),
  },
  replicatedData: {
    chance: 0.4,
    needs: ["statefulSet"],
    centres: 2,
    apply: (d) =>
      d.add("data", {
        of: "statefulset/shop/db",
        writes: "50/s",
        copies: { from: "east", to: "west", mode: d.pick(["sync", "semiSync", "async"]) },
      }),
  },

  // Network
  slowLink: {
    chance: 0.15,
    centres: 2,
    apply: (d) =>
      d.add("topology.links", { between: ["east", "west"], oneWay: "40ms", loss: d.pick([0, 0.01]) }),
  },
  dnsEntryPoint: { chance: 0.2, apply: (d) => d.add("network.entryPoints", { name: "name", kind: "dns" }) },
  dnsFailover: {
    chance: 0.2,
    centres: 2,
    excludes: ["dnsEntryPoint"],
    apply(d) {
      const [first, second] = [d.pick(d.centres), d.pick(d.centres)];
      d.add("network.entryPoints", {
        name: "name",
        kind: "dns",
        ...d.sometimes({ prefer: [first] }),
        ...(d.chance(0.8) && { check: { service: "shop/web", failures: d.pick([1, 3]) } }),
        whenAllUnhealthy: d.pick(["failOpen", "noAddress", { fallback: second }]),
        failback: d.pick(["automatic", "manual"]),
      });
      if (d.chance(0.5))
        d.add("actors", { name: "failback", at: d.time(), do: [{ restoreTrafficTo: first }] });
    },
  },
  loadBalancer: {
    chance: 0.35,
    apply(d) {
      const kind = d.pick(["vrrp", "bgp", "loadBalancer", "nginx", "nodePort"]);
      const nodes = kind !== "nodePort" && d.chance(0.3) ? d.nodes.slice(0, 2) : undefined;
      d.add("network.entryPoints", { name: "lb", kind, nodes });
      if (kind === "nodePort" || d.chance(0.7)) return;
      d.addFailure({ kind: "crash", scope: { entryPoint: `lb-${nodes?.[0] ?? "east-0"}` } });
    },
  },
  cloudLoadBalancer: {
    chance: 0.2,
    apply: (d) =>
      d.add("network.entryPoints", {
        name: "cloud",
        kind: "cloudLoadBalancer",
        provider: d.pick(["aws", "google", "azure"]),
        type: d.pick(["network", "application"]),
        ...d.sometimes({ targets: "pods", readinessGate: d.chance(0.5) }),
      }),
  },
  ...ANNOUNCING_NODES,
  ...ENTRY_CHAINS,
  ingress: {
    chance: 0.15,
    apply: (d) =>
      d.add("network.entryPoints", {
        name: "proxy",
        kind: "ingress",
        workload: d.addWorkload("Deployment", "proxy", 2).subject,
        ...d.sometimes({ ejection: { failures: 5, for: "30s" } }),
      }),
  },
  containerNetwork: {
    chance: 0.3,
    apply: (d) =>
      d.set("network.container", {
        plugin: d.pick(["flannel", "calico", "weave", "cilium", "kube-router", "canal"]),
      }),
  },
  dnsCache: {
    chance: 0.2,
    apply: (d) => d.set("network.dns", { nodeLocal: d.chance(0.5), lookups: d.pick([0.2, 1]) }),
  },
  podAddresses: {
    chance: 0.15,
    apply: (d) =>
      d.set(
        "network.addresses",
        d.pick([
          { pods: "10.244.0.0/16", services: "10.96.0.0/16", nodeMask: d.pick([24, 28]) },
          {
            subnets: { east: d.pick(["10.0.0.0/24", "10.0.0.0/27"]) },
            ...d.sometimes({ warmPool: { warmIpTarget: 1 } }),
          },
        ]),
      ),
  },
  proxyMode: { chance: 0.1, apply: (d) => d.set("network.proxy", { mode: d.pick(["ipvs", "nftables"]) }) },

  // Changes, failures and manual actions
  rollout: {
    chance: 0.25,
    apply(d) {
      const { kind, subject } = d.pick(d.workloads);
      const key = kind.charAt(0).toLowerCase() + kind.slice(1);
      d.add("workload.rollouts", { at: d.time(), [key]: subject.slice(kind.length + 1), change: "template" });
    },
  },
  brokenRollout: {
    chance: 0.12,
    apply: (d) =>
      d.add("workload.rollouts", {
        at: d.time(),
        deployment: "shop/web",
        change: d.pick([{ ready: false }, { crashes: true, image: "web:2" }]),
      }),
  },
  scaling: {
    chance: 0.2,
    apply: (d) =>
      d.add("workload.rollouts", {
        at: d.time(),
        deployment: "shop/web",
        change: { replicas: d.integer(1, 9) },
      }),
  },
  powerLoss: { chance: 0.4, apply: (d) => d.addFailure({ kind: "power", scope: d.machines() }) },
  cloudNodeLoss: {
    chance: 0.2,
    apply: (d) =>
      d.addFailure({
        scope: d.machines(),
        ...d.pick([
          { kind: "terminateInstance" },
          { kind: "spotInterruption", notice: d.pick(["30s", "2m"]) },
        ]),
      }),
  },
  failure: { chance: 0.7, apply: addAnyFailure },
  secondFailure: { chance: 0.3, apply: addAnyFailure },
  routing: {
    chance: 0.35,
    centres: 3,
    apply: (d) => {
      const bfd = d.sometimes({ bfd: { interval: "300ms", multiplier: 3 } });
      const routing = d.pick<Mapping>([
        { protocol: "ospf", ...bfd },
        { protocol: "bgp", ...d.sometimes({ hold: "9s" }), ...bfd },
        { convergence: { uniform: { min: "0s", max: "20s" } } },
      ]);
      d.set("topology", { routing });
    },
  },
  reroutedLinks: {
    chance: 0.8,
    needs: ["routing"],
    apply: (d) => {
      const { routing } = d.spec.topology as { routing: Mapping };
      for (let count = d.integer(1, 2); count > 0; count--) {
        const third = d.pick(d.centres);
        const between = d.centres.filter((centre) => centre !== third);
        const carrier = "protocol" in routing && { carrier: d.pick(["kept", "lost", "lostAtOneEnd"]) };
        d.addFailure({ kind: "linkDown", scope: { between }, ...carrier });
      }
    },
  },
  greyZone: {
    chance: 0.1,
    apply: (d) =>
      d.addFailure({
        kind: "slow",
        scope: { centre: d.pick(d.centres) },
        ...d.pick([{ loss: 0.3 }, { latency: 500 }]),
      }),
  },
  // The partition outlasts the toleration, so the pods stop when it ends.
  evictingPartition: {
    chance: 0.1,
    centres: 2,
    apply(d) {
      const tolerations = (d.web.pod.tolerations ?? []) as Mapping[];
      const unreachable = { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" };
      d.web.pod.tolerations = [...tolerations, { ...unreachable, tolerationSeconds: 60 }];
      d.web.pod.nodeSelector = { "topology.kubernetes.io/zone": "west" };
      Object.assign(d.traffic, { from: { west: "20/s" }, inCluster: true });
      for (const other of d.centres.filter((centre) => centre !== "west"))
        d.add("failures", { kind: "linkDown", scope: { between: [other, "west"] }, at: "200s", for: "240s" });
    },
  },
  randomFailures: {
    chance: 0.05,
    apply: (d) =>
      d.add("failures", {
        kind: "power",
        scope: { eachNode: true },
        notBefore: "2m",
        timeToFailure: { exponential: { mean: "30m" } },
        for: "1m",
      }),
  },
  ...actor("drain", (d) => {
    const nodes = d.machines();
    return { do: [{ drain: nodes }, { wait: "60s" }, { uncordon: nodes }] };
  }),
  ...actor("out-of-service", () => ({
    when: { nodeNotReadyFor: "30s" },
    do: [{ outOfService: "observed" }],
  })),
  ...actor("force-delete", () => ({
    when: { podTerminatingFor: "40s" },
    do: [{ deletePods: { force: true } }],
  })),
  ...actor("scale", (d) => ({ do: [{ scale: { of: replicated(d).subject, replicas: d.integer(0, 6) } }] })),
  ...actor("delete-pods", (d) => ({
    do: [{ deletePods: { of: d.pick(d.workloads).subject, force: d.chance(0.5) } }],
  })),
  ...PROVIDER_FEATURES,
  ...actor("upgrade", (d) => ({
    do: [{ upgrade: { nodes: d.machines(), duration: "30s", ...d.sometimes({ maxSurge: 1 }) } }],
  })),
  ...actor("delete-node", () => ({ when: { nodeNotReadyFor: "30s" }, do: [{ deleteNode: "observed" }] })),
  ...actor("reconfigure", (d) => ({
    do: [{ reconfigure: d.pick([{ nodeMonitorGracePeriod: "30s" }, { policy: "BestFit" }]) }],
  })),
  ...actor("shift-traffic", (d) => {
    const centre = d.pick(d.centres);
    return {
      do: [
        { shiftTrafficFrom: centre, ...d.sometimes({ duration: "40s" }) },
        { wait: "2m" },
        { restoreTrafficTo: centre },
      ],
    };
  }),
  brokenPods: { chance: 0.08, apply: addBrokenPods },
  ...actor("restart", () => ({ do: [{ rolloutRestart: WEB }] })),
  ...actor("undo", () => ({ do: [{ rolloutUndo: WEB }] })),
  ...actor(
    "force-new-cluster",
    (d) => ({
      when: { noEtcdLeaderFor: "30s" },
      do: [{ forceNewCluster: d.pick(d.etcdMembers) }],
    }),
    ["managedControlPlane"],
  ),
  ...actor(
    "restore",
    (d) => {
      const member = d.pick(d.etcdMembers);
      return { at: "100s", do: [{ backup: member }, { wait: d.time() }, { restore: [member] }] };
    },
    ["managedControlPlane"],
  ),
  ...actor(
    "fence-etcd",
    (d) => ({
      do: [
        { fence: { of: "etcd", in: d.pick(["east", "metro"]) } },
        ...(d.chance(0.5) ? [{ forceNewCluster: d.etcdMembers.at(-1) }] : []),
        { wait: d.time() },
        { addMember: d.etcdMembers[0] },
      ],
    }),
    ["managedControlPlane"],
  ),
  ...MESH_FEATURES,
  ...ETCD_SIZE,
  ...GROWTH,
  ...REPLICATED_STORAGE,
  ...COMMIT_FEATURES,
  ...EXTERNAL_FEATURES,
  busy: { chance: 0.1, apply: (d) => d.add("workload.load", { busy: d.pick(["20%", "60%", "90%"]) }) },
  rejectedPods: { chance: 0.06, apply: addRejectedPods },
  ...DAMAGED_DATA,
};

export interface Combination {
  readonly features: readonly string[];
  /** The scenario, as `scenario.yaml`, and the files that it refers to. */
  readonly files: Readonly<Record<string, string>>;
}

/** Returns the scenario of a seed. It lacks the features in `without` and has those in `forced`; the others stay. */
export function combinationOf(
  seed: number,
  without: readonly string[] = [],
  forced: readonly string[] = [],
): Combination {
  const draft = new Draft(seed);
  const features: string[] = [];
  const has = (name: string): boolean => features.includes(name);
  for (const [name, feature] of Object.entries(FEATURES)) {
    const { needs = [], excludes = [], centres = 1, exceptSeeds = [], apply } = feature;
    const chance = exceptSeeds.includes(seed) ? 0 : feature.chance;
    draft.useStream(name);
    const isPossible = draft.centres.length >= centres && needs.every(has) && !excludes.some(has);
    if (!(draft.chance(chance) || forced.includes(name)) || !isPossible || without.includes(name)) continue;
    apply(draft);
    features.push(name);
  }
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: `combination-${seed}` },
    spec: draft.spec,
  };
  return { features, files: { ...draft.files, "scenario.yaml": JSON.stringify(scenario, undefined, 1) } };
}
