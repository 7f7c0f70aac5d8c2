import { describe, expect, it } from "vitest";
import {
  type DeschedulerPlugin,
  type DeschedulerSettings,
  deschedule,
  type RunningPod,
} from "../../../src/cluster/isolation/rules/descheduler.js";
import type { PodSpec } from "../../../src/kube/api/objects.js";
import { emptyPodSpec } from "../../../src/kube/api/pods.js";

const ZONE = "topology.kubernetes.io/zone";
const ZONES = ["a", "a", "b", "b", "c", "c"];
const nodes = ZONES.map((zone, id) => ({
  id,
  name: `n${id}`,
  labels: { [ZONE]: zone, disk: id === 0 ? "ssd" : "hdd" },
  taints: id === 1 ? [{ key: "old", value: "", effect: "NoSchedule" as const }] : [],
  unschedulable: false,
  images: [],
}));

const SPREAD: PodSpec = {
  ...emptyPodSpec(),
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: { matchLabels: { app: "web" }, matchExpressions: [] },
      nodeAffinityPolicy: "Honor",
      nodeTaintsPolicy: "Ignore",
      matchLabelKeys: [],
    },
  ],
};

/** Creates one pod of the same ReplicaSet on each listed node. */
function pods(nodeIds: readonly number[], spec: PodSpec, more: Partial<RunningPod> = {}): RunningPod[] {
  return nodeIds.map((node, id) => ({
    id,
    namespace: "shop",
    owner: "ReplicaSet/0",
    labels: { app: "web" },
    spec,
    node,
    daemon: false,
    ...more,
  }));
}

function evicted(
  plugin: DeschedulerPlugin,
  running: readonly RunningPod[],
  limits: Partial<DeschedulerSettings> = {},
): number[] {
  const any = Number.POSITIVE_INFINITY;
  const settings = { plugins: [plugin], perNodeMax: any, perNamespaceMax: any, totalMax: any, ...limits };
  return deschedule(nodes, running, settings);
}

describe("the descheduler", () => {
  it("evicts just enough pods to balance the zones, and none if the skew is within maxSkew", () => {
    const plugin = "RemovePodsViolatingTopologySpreadConstraint";
    // The three zones have 4, 2 and 0 pods. Evicting two pods from the first zone allows two in each.
    expect(evicted(plugin, pods([0, 0, 1, 1, 2, 3], SPREAD))).toHaveLength(2);
    expect(evicted(plugin, pods([0, 1, 2, 3, 4], SPREAD))).toEqual([]);
    const soft = SPREAD.topologySpreadConstraints.map((one) => ({
      ...one,
      whenUnsatisfiable: "ScheduleAnyway" as const,
    }));
    expect(evicted(plugin, pods([0, 0, 1, 1], { ...SPREAD, topologySpreadConstraints: soft }))).toEqual([]);
  });

  it("evicts pods that violate a taint, or that violate node affinity if another node matches", () => {
    expect(evicted("RemovePodsViolatingNodeTaints", pods([0, 1, 2], emptyPodSpec()))).toEqual([1]);
    const ssd = { ...emptyPodSpec(), nodeSelector: { disk: "ssd" } };
    expect(evicted("RemovePodsViolatingNodeAffinity", pods([0, 2], ssd))).toEqual([1]);
    const tape = { ...emptyPodSpec(), nodeSelector: { disk: "tape" } };
    expect(evicted("RemovePodsViolatingNodeAffinity", pods([0, 2], tape))).toEqual([]);
  });

  it("evicts a controller's pods that exceed an even count per node", () => {
    expect(evicted("RemoveDuplicates", pods([0, 0, 0, 2], emptyPodSpec()))).toEqual([1, 2]);
    // The limit per node is the number of pods divided by the number of nodes that can run them, rounded up.
    // Seven pods on five untainted nodes give a limit of two, which no node exceeds.
    expect(evicted("RemoveDuplicates", pods([0, 0, 2, 2, 3, 4, 5], emptyPodSpec()))).toEqual([]);
  });

  it("skips DaemonSet, bare and critical pods, and respects its eviction limits", () => {
    const plugin = "RemovePodsViolatingNodeTaints";
    const spec = emptyPodSpec();
    expect(evicted(plugin, pods([1], spec, { daemon: true }))).toEqual([]);
    expect(evicted(plugin, pods([1], spec, { owner: "" }))).toEqual([]);
    expect(evicted(plugin, pods([1], { ...spec, priority: 2_000_000_000 }))).toEqual([]);
    const four = pods([1, 1, 1, 1], spec);
    expect(evicted(plugin, four, { totalMax: 2 })).toEqual([0, 1]);
    expect(evicted(plugin, four, { perNodeMax: 3, perNamespaceMax: 1 })).toEqual([0]);
  });
});
