/**
 * Measures whole runs in which a centre loses power or is drained, and the remaining capacity is insufficient
 * or hard to use. Each case reports how the CPU time grows when the numbers of pods and nodes are multiplied
 * by four. A small version of each case also runs with the simulator's optimisations turned off, and must
 * give the same digest (a hash of the run's results).
 */

import { simulate } from "../src/cluster/simulate.ts";
import { cpuSeconds, formatNumber } from "./measure.ts";
import { deployment, modelOf, threeCentres } from "./models.ts";
import { interleaved, measurements } from "./report.ts";

const SIZES = [150, 600] as const;
const COMPARED_NODES = 30;
const ROUNDS = 5;
const REPLICAS = 20;

/** A test case. The cluster has one application for every two nodes. */
interface OutageCase {
  /** Returns the objects of the nth application. */
  readonly app: (name: string, nth: number) => readonly object[];
  readonly sharedObjects?: readonly object[];
  readonly failure?: "drain";
  readonly hasAutoscaler?: true;
}

const selectorOf = (app: string) => ({ matchLabels: { app } });
const small = (nth: number) => ({ cpuMilli: 1_000 + 250 * (nth % 9), mebibytes: 2_048 });
/** Large pod requests. With ten such pods per node, they add up to about 86 % of the cluster's CPU. */
const large = (nth: number) => ({ cpuMilli: 3_500 + 500 * (nth % 9), mebibytes: 8_192 });
const budget = (name: string) => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name },
  spec: { maxUnavailable: "10%", selector: selectorOf(name) },
});
const hostAntiAffinity = (name: string) => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: selectorOf(name) },
      ],
    },
  },
});
const zoneSpread = (name: string) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: selectorOf(name),
    },
  ],
});
const HIGH = { priorityClassName: "high" };
const PRIORITY = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: "high" },
  value: 1_000,
};
const CLAIM = {
  metadata: { name: "data" },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "block",
    resources: { requests: { storage: "1Gi" } },
  },
};
const STORAGE = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "block" },
  provisioner: "block.csi.example.com",
  volumeBindingMode: "WaitForFirstConsumer",
};

function statefulSet(name: string, nth: number): object {
  const base = deployment(name, REPLICAS, small(nth), hostAntiAffinity(name));
  return {
    ...base,
    kind: "StatefulSet",
    spec: { ...base.spec, serviceName: name, volumeClaimTemplates: [CLAIM] },
  };
}

function daemonSet(name: string): object {
  const base = deployment(name, 0, { cpuMilli: 100, mebibytes: 100 });
  return { ...base, kind: "DaemonSet", spec: { ...base.spec, replicas: undefined } };
}

const CASES: Readonly<Record<string, OutageCase>> = {
  "preemption under budgets": {
    app: (name, nth) => [
      deployment(name, REPLICAS, large(nth), nth % 2 === 0 ? { ...HIGH, ...hostAntiAffinity(name) } : {}),
      budget(name),
    ],
    sharedObjects: [PRIORITY],
  },
  "high-priority pods that wait for their zone": {
    app: (name, nth) => [
      deployment(name, REPLICAS, small(nth), nth % 4 === 0 ? { ...HIGH, ...zoneSpread(name) } : {}),
    ],
    sharedObjects: [PRIORITY],
  },
  "StatefulSets with claims, DaemonSets": {
    app: (name, nth) => [nth % 4 === 0 ? statefulSet(name, nth) : deployment(name, REPLICAS, small(nth))],
    sharedObjects: [STORAGE, daemonSet("logs"), daemonSet("metrics")],
  },
  "a drain under budgets": {
    app: (name, nth) => [deployment(name, REPLICAS, small(nth)), budget(name)],
    failure: "drain",
  },
  "the Cluster Autoscaler": {
    app: (name, nth) => [deployment(name, REPLICAS, large(nth)), budget(name)],
    hasAutoscaler: true,
  },
};

function scenarioOf({ app, sharedObjects = [], failure, hasAutoscaler }: OutageCase, nodes: number) {
  const pool = { allocatable: { cpu: "64", memory: "256Gi" }, ...(hasAutoscaler && { min: 1, max: nodes }) };
  const spec = {
    horizon: "90m",
    topology: threeCentres(nodes, pool),
    controlPlane: { etcd: { members: { a: 2, b: 2, c: 1 } }, scheduler: { instances: ["a", "b"] } },
    workload: { manifests: ["apps.yaml"] },
    failures: [{ name: "lost", kind: failure ?? "power", scope: { centre: "c" }, at: "30m", for: "30m" }],
    ...(hasAutoscaler && { autoscaling: { nodes: { provisioning: "2m" } } }),
  };
  const apps = Array.from({ length: nodes / 2 }, (_, nth) => app(`app-${nth}`, nth));
  return modelOf(spec, [...sharedObjects, ...apps.flat()]);
}

console.log(`CPU s of 90 minutes on ${SIZES.join(" and ")} nodes, with ten pods a node`);
for (const [title, outageCase] of Object.entries(CASES)) {
  const compared = scenarioOf(outageCase, COMPARED_NODES);
  const digests = [{}, { reference: true, referenceScan: true }].map(
    (options) => simulate(compared.model, compared.policy, 0, options).digest,
  );
  const agrees = new Set(digests).size === 1;
  const counters: Record<string, number> = {};
  const contenders = SIZES.map((nodes) => {
    const { model, policy } = scenarioOf(outageCase, nodes);
    const run = (): void => {
      counters[`events on ${nodes} nodes`] = simulate(model, policy, 0).steps;
    };
    return [`${nodes} nodes`, () => 1e6 * cpuSeconds(run)] as const;
  });
  const medianUs = await interleaved(ROUNDS, Object.fromEntries(contenders));
  measurements.push({
    bench: "outage",
    of: { estate: title, clock: "run" },
    medianUs,
    rounds: ROUNDS,
    counters,
    agrees,
  });
  const [few = 0, many = 0] = Object.values(medianUs);
  const [fewEvents = 0, manyEvents = 0] = Object.values(counters);
  console.log(
    `  ${title}: ${formatNumber(few / 1e6)} and ${formatNumber(many / 1e6)} (${formatNumber(many / few)}x, ` +
      `for ${formatNumber(manyEvents / fewEvents)}x the events)${agrees ? "" : "; RESULTS DIFFER"}`,
  );
  if (!agrees) process.exitCode = 1;
}
