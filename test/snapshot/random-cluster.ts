/**
 * Generates small random clusters with every workload kind. Tests use them to compare the what-if analysis of
 * a snapshot (`seatrial schedule`) with the simulation.
 */
import { type RandomStream, RandomStreams } from "../../src/engine/random.ts";
import { WORKLOAD_KINDS } from "../../src/kube/rules/workload-kinds.ts";
import type { Json } from "./support.ts";

export interface RandomCluster {
  /** Each pool has one node, which is large enough for all pods. */
  readonly nodePools: readonly Json[];
  /**
   * The objects that admission and the eviction API consult: a ResourceQuota, a LimitRange, a RuntimeClass
   * and PodDisruptionBudgets.
   */
  readonly policies: readonly Json[];
  /** Workloads and pods without a controller. Each entry gives its pods its own value of the label `app`. */
  readonly workloads: readonly Json[];
  readonly drainedPool: number;
}

const TAINT_EFFECTS = ["NoSchedule", "NoExecute", "PreferNoSchedule"];
const DISKS = ["ssd", "hdd"];

export function randomCluster(seed: number): RandomCluster {
  const random = new RandomStreams(String(seed)).stream("cluster");
  const nodePools = Array.from({ length: 3 + random.below(3) }, (_, index) => ({
    name: `p${index}`,
    count: 1,
    allocatable: { cpu: "64", memory: "256Gi", pods: 110 },
    labels: { disk: pick(random, DISKS) },
    // Two nodes have no taint, so that a pod without a selector fits even after the drain.
    taints: index < 2 ? [] : [{ key: "dedicated", value: "x", effect: pick(random, TAINT_EFFECTS) }],
  }));
  const kinds = [...Object.keys(WORKLOAD_KINDS), "Job", "Pod"];
  const limitedIndex = random.below(kinds.length);
  const policies: Json[] = [...randomAdmission(random)];
  const workloads: Json[] = [];
  for (let index = 0; kinds.length > 0; index++) {
    const [kind = ""] = kinds.splice(random.below(kinds.length), 1);
    const app = `w${index}`;
    // Only one workload is under the quota. Several controllers would race for it, and so would the pods of a
    // DaemonSet on different nodes, so the simulated outcome would depend on timing.
    const namespace = index === limitedIndex && kind !== "DaemonSet" ? "limited" : "free";
    workloads.push(randomWorkload(random, kind, app, namespace));
    for (let count = pick(random, [0, 1, 1, 1, 2]); count > 0; count--) {
      policies.push({
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name: `${app}-${count}`, namespace },
        spec: {
          selector: { matchLabels: { app } },
          [pick(random, ["minAvailable", "maxUnavailable"])]: pick(random, [0, 1, 2, "34%", "50%", "100%"]),
        },
      });
    }
  }
  return { nodePools, policies, workloads, drainedPool: random.below(nodePools.length) };
}

function randomAdmission(random: RandomStream): Json[] {
  const metadata = { name: "bounds", namespace: "limited" };
  const hard = pick(random, [
    { pods: 2 + random.below(8) },
    { "requests.cpu": `${2 + random.below(12)}00m` },
  ]);
  return [
    { apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard } },
    {
      apiVersion: "v1",
      kind: "LimitRange",
      metadata,
      spec: { limits: [{ type: "Container", defaultRequest: { cpu: `${1 + random.below(3)}00m` } }] },
    },
    {
      apiVersion: "node.k8s.io/v1",
      kind: "RuntimeClass",
      metadata: { name: "sandbox" },
      handler: "runsc",
      overhead: { podFixed: { cpu: "50m" } },
    },
  ];
}

function randomWorkload(random: RandomStream, kind: string, app: string, namespace: string): Json {
  const labels = { app };
  const metadata = { name: app, namespace };
  const hasSelector = random.below(3) === 0;
  const podSpec = {
    containers: [
      { name: "main", image: "app:1", resources: pick(random, [{}, { requests: { cpu: "150m" } }]) },
    ],
    nodeSelector: hasSelector ? { disk: pick(random, [...DISKS, "tape"]) } : {},
    tolerations: pick(random, [
      [],
      [{ key: "dedicated", operator: "Exists" }],
      [
        {
          key: "node.kubernetes.io/not-ready",
          operator: "Exists",
          effect: "NoExecute",
          tolerationSeconds: 9,
        },
      ],
    ]),
    hostNetwork: random.below(4) === 0,
    ...pick(random, [{}, {}, { runtimeClassName: "sandbox" }]),
  };
  const entry = Object.entries(WORKLOAD_KINDS).find(([name]) => name === kind)?.[1];
  if (entry === undefined)
    return { apiVersion: "v1", kind, metadata: { ...metadata, labels }, spec: podSpec };
  const head = { apiVersion: entry.apiVersion, kind, metadata };
  const template = { metadata: { labels }, spec: podSpec };
  const selector = kind === "ReplicationController" ? labels : { matchLabels: labels };
  const replicated = { selector, template, replicas: random.below(6) };
  switch (entry.controller) {
    case "Deployment":
      return { ...head, spec: { ...replicated, paused: random.below(6) === 0 } };
    case "ReplicaSet":
      return { ...head, spec: replicated };
    case "StatefulSet": {
      // A node selector can make pods unschedulable, so it requires Parallel. With OrderedReady, the
      // simulation would stop at the first Pending pod, whereas the what-if analysis creates all pods.
      const podManagementPolicy = hasSelector ? "Parallel" : pick(random, ["Parallel", "OrderedReady"]);
      return { ...head, spec: { ...replicated, serviceName: app, podManagementPolicy } };
    }
    case "DaemonSet":
      return { ...head, spec: { selector, template } };
    case "Job":
      return { ...head, ...randomJob(random, { ...template, spec: { ...podSpec, restartPolicy: "Never" } }) };
  }
}

function randomJob(random: RandomStream, template: Json): Json {
  const completions = 2 + random.below(3);
  const mode = pick(random, [{}, { completions }, { completions, completionMode: "Indexed" }]);
  const oneDone = { succeeded: 1, ...("completionMode" in mode ? { completedIndexes: "0" } : {}) };
  return {
    spec: { template, parallelism: 1 + random.below(3), suspend: random.below(4) === 0, ...mode },
    status: pick(random, [{}, {}, oneDone, { conditions: [{ type: "Failed", status: "True" }] }]),
  };
}

function pick<const Choices extends readonly unknown[]>(
  random: RandomStream,
  choices: Choices,
): Choices[number] {
  return choices[random.below(choices.length)];
}
