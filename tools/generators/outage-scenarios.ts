/**
 * Generates small scenarios whose recovery is slow or depends on the placement: they have databases, zonal volumes,
 * a tainted pool, long tolerations and slow starts.
 */
import { type RandomStream, RandomStreams } from "../../src/engine/random.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import { LABEL_ZONE } from "../../src/topology/topology.ts";
import { pick } from "./applications.ts";

type Manifest = Record<string, unknown>;

export interface OutageScenario {
  /** The whole scenario file, without failures. */
  readonly scenario: Manifest & { readonly spec: Manifest };
  readonly manifests: readonly Manifest[];
  readonly survive: readonly Survival[];
  /** The Deployments that must get all their pods back after a loss. */
  readonly movable: readonly string[];
}

interface Workload {
  readonly kind: "Deployment" | "StatefulSet";
  readonly name: string;
  readonly replicas: number;
  readonly cpu: string;
  readonly hasVolume: boolean;
  readonly isOnDataPool: boolean;
  readonly whenUnsatisfiable: string | undefined;
  readonly application?: string | undefined;
}

/** A managed control plane never fails, so its leaders can renew their leases seldom, which makes the runs faster. */
const leaderElection = { leaseDuration: "15m", renewDeadline: "10m", retryPeriod: "2m" };
const CONTROL_PLANE = {
  managed: true,
  controllerManager: { leaderElection },
  scheduler: {
    configuration: {
      apiVersion: "kubescheduler.config.k8s.io/v1",
      kind: "KubeSchedulerConfiguration",
      leaderElection,
    },
  },
};

const SPREADS = [undefined, "ScheduleAnyway", "DoNotSchedule"];
const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk" },
  provisioner: "ebs.csi.aws.com",
  volumeBindingMode: "WaitForFirstConsumer",
};
const CLAIM = {
  accessModes: ["ReadWriteOnce"],
  storageClassName: "disk",
  resources: { requests: { storage: "1Gi" } },
};

export function generateOutageScenario(seed: string): OutageScenario {
  const random = new RandomStreams(seed).stream("scenario");
  const hasDataPool = random.below(2) === 0;
  const databases = Array.from({ length: 1 + random.below(2) }, (_, index): Workload => {
    const application = pick(random, ["patroni", "zookeeper", "redis-sentinel", "mongodb", undefined]);
    return {
      kind: "StatefulSet",
      name: `db-${index}`,
      replicas: application === undefined ? 2 + random.below(2) : pick(random, [3, 3, 3, 5]),
      cpu: pick(random, ["500m", "1"]),
      hasVolume: random.below(2) === 0,
      isOnDataPool: hasDataPool,
      whenUnsatisfiable: pick(random, SPREADS),
      application,
    };
  });
  const services = Array.from({ length: 1 + random.below(2) }, (_, index): Workload => {
    const replicas = pick(random, [1, 2, 4, 6]);
    const hasVolume = replicas === 1 && random.below(2) === 0;
    const cpu = pick(random, ["500m", "1", "1500m"]);
    const whenUnsatisfiable = pick(random, SPREADS);
    return {
      kind: "Deployment",
      name: `web-${index}`,
      replicas,
      cpu,
      hasVolume,
      isOnDataPool: false,
      whenUnsatisfiable,
    };
  });
  const survive = pick<Survival[]>(random, [
    ["anyCentre"],
    ["anyCentre"],
    ["anyNode"],
    ["anyNode", "anyCentre"],
  ]);
  // No number of nodes brings these pods back from a lost zone, so a plan asks the user to list them.
  const pinned = services.filter(
    (one) => survive.includes("anyCentre") && (one.hasVolume || one.whenUnsatisfiable === "DoNotSchedule"),
  );
  const manifests = [
    STORAGE_CLASS,
    ...[...databases, ...services].flatMap((one) => manifestsOf(one, random)),
  ];
  const appPool = {
    name: "app",
    count: 2 + random.below(2),
    price: 1,
    allocatable: { cpu: "6", memory: "32Gi" },
  };
  const dataPool = {
    name: "data",
    count: 1 + random.below(2),
    price: 3,
    allocatable: { cpu: "12", memory: "64Gi" },
    labels: { role: "data" },
    taints: [{ key: "data", effect: "NoSchedule" }],
  };
  const nodePools = hasDataPool ? [appPool, dataPool] : [appPool];
  const centres = pick(random, ["ab", "abc", "abc", "abc"])
    .split("")
    .map((name) => ({ name, nodePools }));
  const rto = {
    metric: "rto",
    of: "deployment/default/web-0",
    atMost: pick(random, ["2m", "20m"]),
    over: "worst",
  };
  const spec = {
    warmUp: "25m",
    horizon: "35m",
    replications: 1,
    controlPlane: CONTROL_PLANE,
    topology: { sites: [{ name: "region", centres }] },
    workload: {
      objects: manifests,
      defaultTraffic: { rate: "10/s" },
      ...(random.below(2) === 0 && { calls: [{ from: "deployment/default/web-0", to: "default/db-0" }] }),
    },
    ...(random.below(2) === 0 && { objectives: [rto] }),
    plan: { allowPending: pinned.map(({ name }) => `default/${name}-*`) },
  };
  return {
    scenario: {
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "generated" },
      spec,
    },
    manifests,
    survive,
    movable: services.filter((one) => !pinned.includes(one)).map(({ name }) => `deployment/default/${name}`),
  };
}

function manifestsOf(workload: Workload, random: RandomStream): Manifest[] {
  const { kind, name, replicas, hasVolume, application } = workload;
  const labels = { app: name };
  const isSet = kind === "StatefulSet";
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec: CLAIM };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: name } }];
  const pod = { ...podSpecOf(workload, random), ...(hasVolume && !isSet && { volumes }) };
  const selector = application === "patroni" ? { ...labels, "spilo-role": "master" } : labels;
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { name, ...(application && { annotations: { "seatrial.dev/application": application } }) },
      spec: {
        replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: pod },
        ...(isSet && { serviceName: name, podManagementPolicy: pick(random, ["OrderedReady", "Parallel"]) }),
        ...(isSet && hasVolume && { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM }] }),
      },
    },
    { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector, ports: [{ port: 80 }] } },
    ...(hasVolume && !isSet ? [claim] : []),
  ];
}

function podSpecOf(
  { kind, name, cpu, isOnDataPool, whenUnsatisfiable }: Workload,
  random: RandomStream,
): Manifest {
  const tolerationSeconds = pick(random, [300, 300, 30, 900, 2400]);
  const initialDelaySeconds = pick(random, kind === "StatefulSet" ? [0, 0, 200] : [0, 0, 200, 900]);
  const spread = {
    maxSkew: 1,
    topologyKey: LABEL_ZONE,
    whenUnsatisfiable,
    labelSelector: { matchLabels: { app: name } },
  };
  return {
    containers: [
      {
        name: "main",
        image: `registry.example/${name}:1`,
        resources: { requests: { cpu, memory: "1Gi" } },
        readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds },
      },
    ],
    tolerations: [
      { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute", tolerationSeconds },
      ...(isOnDataPool ? [{ key: "data", operator: "Exists" }] : []),
    ],
    ...(isOnDataPool && { nodeSelector: { role: "data" } }),
    ...(whenUnsatisfiable && { topologySpreadConstraints: [spread] }),
  };
}
