/**
 * Measures scheduling decisions per CPU second with the default profile, on 100 to 5,000 nodes in three
 * zones. It uses basic pods, pods spread over zones and hosts (DoNotSchedule), and pods with required
 * anti-affinity by host. Each pod is added to the scheduler cache before the next decision. A second part
 * measures filling empty clusters with up to 150,000 pods.
 *
 * Two baselines run in the same process. One is the same profile on 100 nodes. The other, for basic pods
 * only, is a plain loop over node objects that computes resource fit and the two default resource scores. For
 * context, the results are also compared with the rates of the real kube-scheduler v1.34.1 framework on a
 * comparable machine. Those rates exclude the scheduling queue and the API server, and may be off by about a
 * third.
 */

import { parseQuantity } from "../src/base/units/quantity.ts";
import { RandomStreams } from "../src/engine/random.ts";
import type { Affinity, TopologySpreadConstraint } from "../src/kube/api/affinity.ts";
import { emptyPodSpec, type PodSpec } from "../src/kube/api/pods.ts";
import { SchedulerCache } from "../src/policies/framework/cache.ts";
import { SchedulingFramework } from "../src/policies/framework/framework.ts";
import { compileNode } from "../src/policies/framework/node.ts";
import { Nominator } from "../src/policies/framework/nominator.ts";
import type { PodInfo } from "../src/policies/framework/pod-info.ts";
import { ResourceTable } from "../src/policies/framework/resources.ts";
import { compileShape } from "../src/policies/framework/shape.ts";
import { defaultProfile } from "../src/policies/profiles.ts";
import { registryWith } from "../src/policies/registry.ts";
import { fill } from "./filling.ts";
import { cpuSeconds, formatNumber } from "./measure.ts";
import { interleaved, measurements } from "./report.ts";

const SIZES = [100, 500, 1_000, 5_000];
const KINDS = ["basic", "spread", "anti-affinity"] as const;
type Kind = (typeof KINDS)[number];

/**
 * Decisions per CPU second of kube-scheduler's framework for each of `SIZES`, as [adaptive sampling, all
 * nodes].
 */
const KUBE_SCHEDULER: Readonly<Record<Kind, readonly (readonly [number, number])[]>> = {
  basic: [
    [2_144, 2_434],
    [1_427, 754],
    [802, 473],
    [730, 100],
  ],
  spread: [
    [1_595, 1_573],
    [932, 619],
    [663, 360],
    [302, 59],
  ],
  "anti-affinity": [
    [1_685, 1_846],
    [515, 382],
    [362, 211],
    [266, 49],
  ],
};

/** Number of decisions measured, after the same number for warm-up. */
const DECISIONS = 1_000;
/** Size of a group of pods that must not share a host. */
const GROUP = 50;
const ZONES = 3;

function quantity(text: string): bigint {
  const parsed = parseQuantity(text);
  if (parsed === undefined) throw new Error(`${text} is not a quantity`);
  return parsed;
}

function emptySpec(): PodSpec {
  const requests = { cpu: quantity("100m"), memory: quantity("500Mi") };
  return emptyPodSpec([{ name: "main", image: "app", resources: { requests, limits: {} }, ports: [] }]);
}

function specOf(kind: Kind, group: string): PodSpec {
  const labelSelector = { matchLabels: { group }, matchExpressions: [] };
  if (kind === "basic") return emptySpec();
  if (kind === "spread") {
    const constraint = (topologyKey: string, maxSkew: number): TopologySpreadConstraint => ({
      topologyKey,
      maxSkew,
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector,
      nodeAffinityPolicy: "Honor",
      nodeTaintsPolicy: "Ignore",
      matchLabelKeys: [],
    });
    const topologySpreadConstraints = [
      constraint("topology.kubernetes.io/zone", 5),
      constraint("kubernetes.io/hostname", 5),
    ];
    return { ...emptySpec(), topologySpreadConstraints };
  }
  const term = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector,
    namespaces: [],
    matchLabelKeys: [],
    mismatchLabelKeys: [],
  };
  const affinity: Affinity = { podAntiAffinity: { required: [term], preferred: [] } };
  return { ...emptySpec(), affinity };
}

/** Returns the CPU seconds per decision. */
function framework(kind: Kind, nodes: number, percentageOfNodesToScore: number): number {
  const resources = new ResourceTable();
  const cache = new SchedulerCache(resources);
  const allocatable = { cpu: quantity("64"), memory: quantity("256Gi"), pods: quantity("500") };
  for (let id = 0; id < nodes; id++) {
    const name = `node-${id}`;
    const zone = `zone-${id % ZONES}`;
    const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone };
    const facts = { name, labels, taints: [], unschedulable: false, allocatable, images: [] };
    cache.addNode(compileNode(facts, id, resources));
  }
  const profile = { ...defaultProfile(), percentageOfNodesToScore };
  const scheduler = new SchedulingFramework(profile, registryWith(), {
    cache,
    nominator: new Nominator(),
    streams: new RandomStreams("bench"),
    podDisruptionBudgets: () => [],
  });
  const groups = Math.ceil((2 * DECISIONS) / GROUP);
  const shapes = Array.from({ length: groups }, (_, group) => {
    const name = kind === "anti-affinity" ? `g${group}` : "g";
    return compileShape(
      { namespace: "default", labels: { group: name }, spec: specOf(kind, name) },
      resources,
      group,
    );
  });
  let created = 0;
  const decide = (): void => {
    const shape = shapes[Math.floor(created / GROUP)];
    if (shape === undefined) throw new Error("the pod has no group");
    const id = created++;
    const pod: PodInfo = {
      id,
      name: `pod-${id}`,
      shape,
      startTimeUs: 0,
      terminating: false,
      terminatingByPreemption: false,
      nominatedNode: -1,
    };
    const decision = scheduler.schedule(pod);
    if (decision.kind !== "scheduled") throw new Error(decision.message);
    cache.addPod(pod, decision.node);
  };
  return perDecision(decide);
}

interface PlainNode {
  cpuMilli: number;
  memoryBytes: number;
  pods: number;
  readonly cpuMilliMax: number;
  readonly memoryBytesMax: number;
  readonly podsMax: number;
}

/**
 * The baseline: one loop that checks free resources and keeps the node with the best default resource score.
 */
function plainLoop(count: number): number {
  const nodes = Array.from(
    { length: count },
    (): PlainNode => ({
      cpuMilli: 0,
      memoryBytes: 0,
      pods: 0,
      cpuMilliMax: 64_000,
      memoryBytesMax: 256 * 2 ** 30,
      podsMax: 500,
    }),
  );
  const [cpuMilli, memoryBytes] = [100, 500 * 2 ** 20];
  return perDecision(() => {
    let best: PlainNode | undefined;
    let bestScore = -1;
    for (const node of nodes) {
      const cpu = node.cpuMilli + cpuMilli;
      const memory = node.memoryBytes + memoryBytes;
      if (node.pods + 1 > node.podsMax || cpu > node.cpuMilliMax || memory > node.memoryBytesMax) continue;
      const cpuFree = Math.floor(((node.cpuMilliMax - cpu) * 100) / node.cpuMilliMax);
      const memoryFree = Math.floor(((node.memoryBytesMax - memory) * 100) / node.memoryBytesMax);
      const unbalance = Math.abs(cpu / node.cpuMilliMax - memory / node.memoryBytesMax) / 2;
      const score = Math.floor((cpuFree + memoryFree) / 2) + Math.floor((1 - unbalance) * 100);
      if (score <= bestScore) continue;
      best = node;
      bestScore = score;
    }
    if (best === undefined) throw new Error("no node fits");
    best.cpuMilli += cpuMilli;
    best.memoryBytes += memoryBytes;
    best.pods++;
  });
}

function perDecision(decide: () => void): number {
  for (let i = 0; i < DECISIONS; i++) decide();
  const seconds = cpuSeconds(() => {
    for (let i = 0; i < DECISIONS; i++) decide();
  });
  return seconds / DECISIONS;
}

console.log(
  "decisions per CPU second (x: relative to kube-scheduler's framework; cost: relative to 100 nodes)",
);
for (const kind of KINDS) {
  let smallest: readonly [number, number] | undefined;
  for (const [index, nodes] of SIZES.entries()) {
    const costs = [framework(kind, nodes, 0), framework(kind, nodes, 100)] as const;
    smallest ??= costs;
    const context = KUBE_SCHEDULER[kind][index] as readonly [number, number];
    const words = (["sampled", "all nodes"] as const).map((name, i) => {
      const rate = 1 / (costs[i] as number);
      const growth = (costs[i] as number) / (smallest?.[i] ?? Number.NaN);
      return `${name} ${formatNumber(rate).padStart(7)} (${formatNumber(rate / (context[i] as number))}x, cost ${formatNumber(growth)})`;
    });
    const plain = kind === "basic" ? `; plain loop ${formatNumber(1 / plainLoop(nodes))}` : "";
    console.log(`${kind.padEnd(13)} ${String(nodes).padStart(5)} nodes: ${words.join("; ")}${plain}`);
  }
}

console.log(
  "filling an empty cluster, including its creation (growth: for ten times the nodes and pods; 10 is linear)",
);
const FILLS = 3;
const FILLED = [
  [500, 5_000, 0],
  [5_000, 50_000, 0],
  [5_000, 150_000, 100],
] as const;
const secondsByPods = await interleaved(
  FILLS,
  Object.fromEntries(FILLED.map(([nodes, pods, percentage]) => [pods, () => fill(nodes, pods, percentage)])),
);
let before = Number.NaN;
for (const [nodes, pods, percentage] of FILLED) {
  const seconds = secondsByPods[pods] ?? Number.NaN;
  const growth = percentage === 0 && before > 0 ? `, growth ${formatNumber(seconds / before)}` : "";
  const mode = percentage === 0 ? "sampled" : "all nodes";
  console.log(
    `${formatNumber(pods).padStart(7)} pods on ${formatNumber(nodes)} nodes, ${mode}: ${formatNumber(seconds)} CPU s${growth}`,
  );
  measurements.push({
    bench: "filling",
    of: { nodes, pods, percentage },
    medianUs: { pod: (seconds * 1e6) / pods },
    rounds: FILLS,
    counters: {},
    agrees: true,
  });
  before = seconds;
}
