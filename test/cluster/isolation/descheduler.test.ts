import { describe, expect, it } from "vitest";
import { fromWhole } from "../../../src/base/units/quantity.ts";
import type { BoundPod, ReadyNode } from "../../../src/cluster/isolation/rules/descheduler/cluster-view.ts";
import { deschedule } from "../../../src/cluster/isolation/rules/descheduler/deschedule.ts";
import {
  DEFAULT_EVICTOR,
  type DeschedulerPlugin,
  type DeschedulerPolicy,
  type EvictorArgs,
  REQUIRED_AFFINITY,
} from "../../../src/cluster/isolation/rules/descheduler/policy.ts";
import type { TopologySpreadConstraint } from "../../../src/kube/api/affinity.ts";
import { emptyPodSpec, type PodSpec } from "../../../src/kube/api/pods.ts";

const ZONE = "topology.kubernetes.io/zone";
const ZONES = ["a", "a", "b", "b", "c", "c"];

/** Six nodes with 10 CPUs each. Node 0 has an SSD, and node 1 is tainted. */
function nodesWith(all: readonly BoundPod[]): ReadyNode[] {
  return ZONES.map((zone, id) => ({
    id,
    name: `n${id}`,
    labels: { [ZONE]: zone, disk: id === 0 ? "ssd" : "hdd" },
    taints: id === 1 ? [{ key: "old", value: "", effect: "NoSchedule" as const }] : [],
    unschedulable: false,
    images: [],
    allocatable: { cpu: fromWhole(10), memory: fromWhole(1e9), pods: fromWhole(110) },
    pods: all.filter(({ node }) => node === id),
  }));
}

function sized(cpus: number): PodSpec {
  const resources = { requests: { cpu: fromWhole(cpus) }, limits: {} };
  return emptyPodSpec([{ name: "main", image: "", resources, ports: [] }]);
}

const SMALL = sized(1);

function spread(more: Partial<TopologySpreadConstraint> = {}): PodSpec {
  const constraint: TopologySpreadConstraint = {
    maxSkew: 1,
    topologyKey: ZONE,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: { matchLabels: { app: "web" }, matchExpressions: [] },
    nodeAffinityPolicy: "Honor",
    nodeTaintsPolicy: "Ignore",
    matchLabelKeys: [],
    ...more,
  };
  return { ...SMALL, topologySpreadConstraints: [constraint] };
}

/** Creates one pod of the same ReplicaSet on each listed node. */
function pods(
  nodeIds: readonly number[],
  spec: PodSpec,
  more: Partial<BoundPod> = {},
): Omit<BoundPod, "id">[] {
  return nodeIds.map((node) => ({
    namespace: "shop",
    owner: { kind: "ReplicaSet", id: 0, podCount: nodeIds.length },
    labels: { app: "web" },
    annotations: {},
    spec,
    node,
    isTerminating: false,
    hasBudget: false,
    ageUs: 0,
    ...more,
  }));
}

const bare = (nodeIds: readonly number[], cpus: number) => pods(nodeIds, sized(cpus), { owner: undefined });

interface Options extends Partial<DeschedulerPolicy> {
  readonly evictor?: Partial<EvictorArgs>;
  /** The pods whose eviction the API server refuses. */
  readonly refused?: readonly number[];
}

/** Returns the positions of the evicted pods in `running`. */
function evicted(
  plugin: DeschedulerPlugin,
  running: readonly Omit<BoundPod, "id">[],
  options: Options = {},
): number[] {
  const any = Number.POSITIVE_INFINITY;
  const profile = { evictor: { ...DEFAULT_EVICTOR, ...options.evictor }, deschedule: [], balance: [plugin] };
  const policy = { profiles: [profile], perNodeMax: any, perNamespaceMax: any, totalMax: any, ...options };
  const nodes = nodesWith(running.map((pod, id) => ({ ...pod, id })));
  const round = deschedule({ nodes, namespaceLabels: new Map() }, policy);
  const granted: number[] = [];
  for (let next = round.next(); next.done !== true;) {
    const isGranted = !options.refused?.includes(next.value.pod);
    if (isGranted) granted.push(next.value.pod);
    next = round.next(isGranted);
  }
  return granted;
}

describe("RemovePodsViolatingTopologySpreadConstraint", () => {
  const plugin = { name: "RemovePodsViolatingTopologySpreadConstraint" } as const;
  // The three zones have 4, 2 and 0 pods. Evicting two pods from the first zone allows two in each.
  const skewed = [0, 0, 1, 1, 2, 3];

  it("evicts just enough pods to balance the zones, and none if the skew is within maxSkew", () => {
    expect(evicted(plugin, pods(skewed, spread()))).toHaveLength(2);
    expect(evicted(plugin, pods([0, 1, 2, 3, 4], spread()))).toEqual([]);
  });

  it("balances a soft constraint only on request", () => {
    const soft = pods(skewed, spread({ whenUnsatisfiable: "ScheduleAnyway" }));
    expect(evicted(plugin, soft)).toEqual([]);
    expect(evicted({ ...plugin, constraints: ["ScheduleAnyway"] }, soft)).toHaveLength(2);
  });

  it("evicts nothing if the emptier zone has no free capacity", () => {
    const all = [...pods(skewed, spread()), ...bare([4, 5], 10)];
    expect(evicted(plugin, all)).toEqual([]);
    expect(evicted({ ...plugin, topologyBalanceNodeFit: false }, all)).toHaveLength(2);
  });

  it("counts each value of matchLabelKeys separately", () => {
    const spec = spread({ matchLabelKeys: ["version"] });
    const versions = ["1", "2", "3"].flatMap((version) =>
      pods([0], spec, { labels: { app: "web", version } }),
    );
    expect(evicted(plugin, versions)).toEqual([]);
  });
});

describe("the plugins for misplaced pods", () => {
  it("evict for required node affinity only if a matching node has capacity", () => {
    const plugin = {
      name: "RemovePodsViolatingNodeAffinity",
      nodeAffinityType: [REQUIRED_AFFINITY],
    } as const;
    const term = {
      matchExpressions: [{ key: "disk", operator: "In" as const, values: ["ssd"] }],
      matchFields: [],
    };
    const ssd = pods([0, 2], { ...SMALL, affinity: { nodeAffinity: { required: [term], preferred: [] } } });
    expect(evicted(plugin, ssd)).toEqual([1]);
    expect(evicted(plugin, [...ssd, ...bare([0], 9)])).toEqual([]);
    expect(evicted(plugin, pods([0, 2], { ...SMALL, nodeSelector: { disk: "ssd" } }))).toEqual([]);
  });

  it("evict a controller's pods that exceed an even count per node", () => {
    const plugin = { name: "RemoveDuplicates" } as const;
    expect(evicted(plugin, pods([0, 0, 0, 2], SMALL))).toEqual([1, 2]);
    // Seven pods on five untainted nodes give a limit of two, which no node exceeds.
    expect(evicted(plugin, pods([0, 0, 2, 2, 3, 4, 5], SMALL))).toEqual([]);
  });
});

describe("the utilisation plugins", () => {
  it("LowNodeUtilization evicts the lowest priorities until the node is within the target", () => {
    const plugin = {
      name: "LowNodeUtilization",
      thresholds: { cpu: 20 },
      targetThresholds: { cpu: 50 },
    } as const;
    const full = [...pods([0, 0, 0], { ...sized(2), priority: 5 }), ...pods([0], sized(2))];
    expect(evicted(plugin, full)).toEqual([3, 0]);
    expect(evicted({ ...plugin, evictionLimits: { node: 1 } }, full)).toEqual([3]);
    // The only underutilised node has a taint that the pods do not tolerate.
    expect(evicted(plugin, [...full, ...bare([2, 3, 4, 5], 3)])).toEqual([]);
  });

  it("LowNodeUtilization can measure its thresholds from the mean", () => {
    const distances = {
      thresholds: { cpu: 10 },
      targetThresholds: { cpu: 10 },
      useDeviationThresholds: true,
    };
    // The mean is 20 %, so the target is 30 %.
    const all = [...pods([0, 0, 0, 0, 0, 0], SMALL), ...bare([1, 2, 3], 2)];
    expect(evicted({ name: "LowNodeUtilization", ...distances }, all)).toHaveLength(3);
  });

  it("HighNodeUtilization empties nodes while the others have capacity", () => {
    const plugin = { name: "HighNodeUtilization", thresholds: { cpu: 20 } } as const;
    const scattered = pods([2, 3, 4], SMALL);
    expect(evicted(plugin, [...scattered, ...bare([0], 5)])).toEqual([0, 1, 2]);
    expect(evicted(plugin, [...scattered, ...bare([0], 8)])).toEqual([0, 1]);
    expect(evicted(plugin, scattered)).toEqual([]);
  });
});

describe("the evictor", () => {
  const plugin = { name: "RemovePodsViolatingNodeTaints" } as const;

  it("spares DaemonSet, bare and critical pods, and pods with any emptyDir", () => {
    const spared = [
      ...pods([1], SMALL, { owner: { kind: "DaemonSet", id: 0, podCount: 1 } }),
      ...bare([1], 1),
      ...pods([1], { ...SMALL, priority: 2_000_000_000 }),
      ...pods([1], { ...SMALL, volumes: [{ name: "tmp", inMemory: true }] }),
    ];
    expect(evicted(plugin, [...spared, ...pods([0, 1], SMALL)])).toEqual([5]);
    expect(evicted(plugin, spared, { evictor: { protections: [] } })).toEqual([0, 2, 3]);
  });

  it("counts only granted evictions against its limits", () => {
    const four = pods([1, 1, 1, 1], SMALL);
    expect(evicted(plugin, four, { totalMax: 2 })).toEqual([0, 1]);
    expect(evicted(plugin, four, { totalMax: 2, refused: [0] })).toEqual([1, 2]);
    expect(evicted(plugin, four, { perNodeMax: 3, perNamespaceMax: 1 })).toEqual([0]);
  });

  it("applies nodeFit and minReplicas", () => {
    const all = [...pods([1], SMALL), ...bare([0, 2, 3, 4, 5], 10)];
    expect(evicted(plugin, all)).toEqual([0]);
    expect(evicted(plugin, all, { evictor: { nodeFit: true } })).toEqual([]);
    expect(evicted(plugin, all, { evictor: { minReplicas: 2 } })).toEqual([]);
  });
});
