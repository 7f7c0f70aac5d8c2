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

/** Pods of one ReplicaSet, one on each of these nodes. */
function pods(places: readonly number[], spec: PodSpec, more: Partial<RunningPod> = {}): RunningPod[] {
  return places.map((node, id) => ({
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
  it("evicts as many pods as make the zones even, and none where the skew is within bounds", () => {
    const plugin = "RemovePodsViolatingTopologySpreadConstraint";
    // 4, 2 and 0: two of the first must go.
    expect(evicted(plugin, pods([0, 0, 1, 1, 2, 3], SPREAD))).toHaveLength(2);
    expect(evicted(plugin, pods([0, 1, 2, 3, 4], SPREAD))).toEqual([]);
    const soft = SPREAD.topologySpreadConstraints.map((one) => ({
      ...one,
      whenUnsatisfiable: "ScheduleAnyway" as const,
    }));
    expect(evicted(plugin, pods([0, 0, 1, 1], { ...SPREAD, topologySpreadConstraints: soft }))).toEqual([]);
  });

  it("evicts pods from nodes that they no longer tolerate or select, where another node would do", () => {
    expect(evicted("RemovePodsViolatingNodeTaints", pods([0, 1, 2], emptyPodSpec()))).toEqual([1]);
    const ssd = { ...emptyPodSpec(), nodeSelector: { disk: "ssd" } };
    expect(evicted("RemovePodsViolatingNodeAffinity", pods([0, 2], ssd))).toEqual([1]);
    const tape = { ...emptyPodSpec(), nodeSelector: { disk: "tape" } };
    expect(evicted("RemovePodsViolatingNodeAffinity", pods([0, 2], tape))).toEqual([]);
  });

  it("evicts what one owner has on a node beyond its even share", () => {
    expect(evicted("RemoveDuplicates", pods([0, 0, 0, 2], emptyPodSpec()))).toEqual([1, 2]);
    // Seven pods over five nodes that take them: two on one are fair.
    expect(evicted("RemoveDuplicates", pods([0, 0, 2, 2, 3, 4, 5], emptyPodSpec()))).toEqual([]);
  });

  it("leaves alone agents, bare pods and the system's, and stops at its limits", () => {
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
