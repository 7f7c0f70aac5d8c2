/**
 * The queueing hints of the default profile's plugins (the isSchedulableAfter functions of v1.34), with one
 * row per case.
 */
import { describe, expect, it } from "vitest";
import type { Taint } from "../../src/kube/api/tolerations.ts";
import type { ClusterEvent, QueueEvent } from "../../src/policies/framework/cluster-events.ts";
import { type CompiledNode, compileNode } from "../../src/policies/framework/node.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import { ResourceTable } from "../../src/policies/framework/resources.ts";
import { affinity, SmallCluster, selector, spreadOver, type TestPod, term } from "./small-cluster.ts";
import { SmallFramework } from "./small-framework.ts";

const small = new SmallFramework({ a: "1" });
const framework = small.framework();
const pods = new SmallCluster([]);
const resources = new ResourceTable();

interface EventNodeFixture {
  readonly cpu?: bigint;
  readonly pods?: bigint;
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: readonly Taint[];
  readonly unschedulable?: boolean;
}

/**
 * Builds the scheduler's representation of a node. The amounts are multiplied by 10^9, because quantities are
 * stored in nano-units.
 */
function node(fixture: EventNodeFixture = {}): CompiledNode {
  const { cpu = 8n, pods = 110n, labels = {}, taints = [], unschedulable = false } = fixture;
  const nano = 1_000_000_000n;
  return compileNode(
    {
      name: "n",
      labels,
      taints,
      unschedulable,
      images: [],
      allocatable: { cpu: cpu * nano, pods: pods * nano },
    },
    0,
    resources,
  );
}

const taint = (key: string, effect: Taint["effect"] = "NoSchedule"): Taint => ({ key, value: "", effect });
const added = (fixture: EventNodeFixture = {}): QueueEvent => ({ kind: "NodeAdd", node: node(fixture) });
const changed = (
  kind: "NodeAllocatableUpdate" | "NodeLabelUpdate" | "NodeTaintUpdate",
  before: EventNodeFixture,
  now: EventNodeFixture,
): QueueEvent => ({ kind, before: node(before), node: node(now) });
const gone = (testPod: TestPod = {}): QueueEvent => ({ kind: "AssignedPodDelete", pod: pods.pod(testPod) });
const bound = (testPod: TestPod = {}): QueueEvent => ({ kind: "AssignedPodAdd", pod: pods.pod(testPod) });
const zone = (value: string) => ({ labels: { zone: value } });
const tolerating: TestPod = { tolerations: [{ key: "gpu", operator: "Exists", value: "", effect: "" }] };
const spread: TestPod = { labels: { app: "a" }, spread: [spreadOver("zone")] };
const soft: TestPod = { spread: [spreadOver("zone", { whenUnsatisfiable: "ScheduleAnyway" })] };
const near: TestPod = { affinity: affinity({ required: [term("zone", selector({ app: "a" }))] }) };
const nearBoth: TestPod = {
  affinity: affinity({
    required: [term("zone", selector({ app: "a" })), term("zone", selector({ tier: "db" }))],
  }),
};
const away: TestPod = { affinity: affinity({ requiredAnti: [term("zone", selector({ app: "a" }))] }) };
const claiming = (claimName: string): TestPod => ({ volumes: [{ name: "v", claimName }] });
const onDisk: TestPod = {
  volumes: [{ name: "v", disk: { type: "gcePersistentDisk", pdName: "pd", readOnly: false } }],
};

type Row = readonly [string, TestPod, string, QueueEvent, boolean];

const ROWS: readonly Row[] = [
  ["NodeResourcesFit", { cpu: "9" }, "a node that is large enough", added({ cpu: 9n }), true],
  ["NodeResourcesFit", { cpu: "9" }, "a node too small even when empty", added({ cpu: 8n }), false],
  ["NodeResourcesFit", { cpu: "9" }, "a node with a pod limit of 0", added({ cpu: 9n, pods: 0n }), false],
  [
    "NodeResourcesFit",
    { cpu: "2" },
    "more cpu on a node",
    changed("NodeAllocatableUpdate", { cpu: 4n }, { cpu: 5n }),
    true,
  ],
  [
    "NodeResourcesFit",
    { cpu: "2" },
    "less cpu on a node",
    changed("NodeAllocatableUpdate", { cpu: 5n }, { cpu: 4n }),
    false,
  ],
  [
    "NodeResourcesFit",
    {},
    "more cpu, which the pod does not request",
    changed("NodeAllocatableUpdate", { cpu: 4n }, { cpu: 5n }),
    false,
  ],
  [
    "NodeResourcesFit",
    {},
    "a higher pod limit",
    changed("NodeAllocatableUpdate", { pods: 10n }, { pods: 11n }),
    true,
  ],
  ["NodeResourcesFit", { cpu: "2" }, "any pod of a node deleted", gone(), true],
  ["NodeResourcesFit", { cpu: "2" }, "a pod bound", bound(), false],
  [
    "NodeResourcesFit",
    { cpu: "90" },
    "any change of taints (registered for NodeAdd, Kubernetes issue 109437)",
    changed("NodeTaintUpdate", {}, { taints: [taint("x")] }),
    true,
  ],
  ["TaintToleration", {}, "a node without taints", added(), true],
  ["TaintToleration", {}, "a tainted node", added({ taints: [taint("gpu")] }), false],
  ["TaintToleration", tolerating, "a node whose taint it tolerates", added({ taints: [taint("gpu")] }), true],
  [
    "TaintToleration",
    {},
    "a node with only a PreferNoSchedule taint",
    added({ taints: [taint("gpu", "PreferNoSchedule")] }),
    true,
  ],
  [
    "TaintToleration",
    {},
    "the last taint removed",
    changed("NodeTaintUpdate", { taints: [taint("x")] }, {}),
    true,
  ],
  [
    "TaintToleration",
    {},
    "one of two taints removed",
    changed("NodeTaintUpdate", { taints: [taint("x"), taint("y")] }, { taints: [taint("x")] }),
    false,
  ],
  [
    "TaintToleration",
    tolerating,
    "a tolerated taint removed",
    changed("NodeTaintUpdate", { taints: [taint("gpu")] }, {}),
    false,
  ],
  ["TaintToleration", {}, "a pod deleted", gone(), false],
  ["NodeUnschedulable", {}, "a node", added(), true],
  ["NodeUnschedulable", {}, "a cordoned node", added({ unschedulable: true }), false],
  ["NodeUnschedulable", {}, "uncordoned", changed("NodeTaintUpdate", { unschedulable: true }, {}), true],
  ["NodeUnschedulable", {}, "cordoned", changed("NodeTaintUpdate", {}, { unschedulable: true }), false],
  ["NodeAffinity", { nodeSelector: { zone: "z1" } }, "a node that it selects", added(zone("z1")), true],
  ["NodeAffinity", { nodeSelector: { zone: "z1" } }, "another node", added(zone("z2")), false],
  [
    "NodeAffinity",
    { nodeSelector: { zone: "z1" } },
    "labels that begin to match",
    changed("NodeLabelUpdate", zone("z2"), zone("z1")),
    true,
  ],
  [
    "NodeAffinity",
    { nodeSelector: { zone: "z1" } },
    "labels that matched already",
    changed("NodeLabelUpdate", zone("z1"), zone("z1")),
    false,
  ],
  ["NodeAffinity", {}, "a change of taints", changed("NodeTaintUpdate", {}, {}), true],
  ["NodeName", {}, "any node", added({ cpu: 0n }), true],
  ["NodeName", {}, "a pod deleted", gone(), false],
  ["NodePorts", { hostPort: 80 }, "a pod with that port deleted", gone({ hostPort: 80 }), true],
  ["NodePorts", { hostPort: 80 }, "a pod with another port deleted", gone({ hostPort: 81 }), false],
  ["NodePorts", { hostPort: 80 }, "a pod without ports deleted", gone(), false],
  ["NodePorts", { hostPort: 80 }, "any node", added(), true],
  ["PodTopologySpread", spread, "a counted pod deleted", gone({ labels: { app: "a" } }), true],
  ["PodTopologySpread", spread, "a counted pod bound", bound({ labels: { app: "a" } }), true],
  ["PodTopologySpread", spread, "another pod deleted", gone({ labels: { app: "b" } }), false],
  [
    "PodTopologySpread",
    spread,
    "a pod of another namespace",
    gone({ namespace: "other", labels: { app: "a" } }),
    false,
  ],
  [
    "PodTopologySpread",
    soft,
    "a pod that only soft constraints count",
    gone({ labels: { app: "a" } }),
    false,
  ],
  ["PodTopologySpread", spread, "a node with the key", added(zone("z1")), true],
  ["PodTopologySpread", spread, "a node without the key", added(), false],
  [
    "PodTopologySpread",
    spread,
    "a node with the key deleted",
    { kind: "NodeDelete", before: node(zone("z")) },
    true,
  ],
  ["PodTopologySpread", spread, "a node that gets the key", changed("NodeLabelUpdate", {}, zone("z1")), true],
  [
    "PodTopologySpread",
    spread,
    "other labels of a node",
    changed("NodeLabelUpdate", zone("z1"), { labels: { zone: "z1", x: "y" } }),
    false,
  ],
  [
    "PodTopologySpread",
    spread,
    "changed taints where the key is set",
    changed("NodeTaintUpdate", zone("z1"), { ...zone("z1"), taints: [taint("x")] }),
    true,
  ],
  [
    "PodTopologySpread",
    spread,
    "other taints on a node without the key",
    changed("NodeTaintUpdate", {}, { taints: [taint("x")] }),
    false,
  ],
  ["InterPodAffinity", near, "a pod bound that matches its affinity", bound({ labels: { app: "a" } }), true],
  ["InterPodAffinity", near, "another pod bound", bound({ labels: { app: "b" } }), false],
  ["InterPodAffinity", nearBoth, "a pod that meets one of two terms", bound({ labels: { app: "a" } }), false],
  ["InterPodAffinity", nearBoth, "a pod that meets both", bound({ labels: { app: "a", tier: "db" } }), true],
  [
    "InterPodAffinity",
    near,
    "a pod deleted that matches its affinity",
    gone({ labels: { app: "a" } }),
    false,
  ],
  [
    "InterPodAffinity",
    away,
    "a pod deleted that matches its anti-affinity",
    gone({ labels: { app: "a" } }),
    true,
  ],
  ["InterPodAffinity", away, "another pod deleted", gone({ labels: { app: "b" } }), false],
  ["InterPodAffinity", {}, "a pod deleted whose anti-affinity rejected it", gone(away), false],
  ["InterPodAffinity", near, "a node with the key", added(zone("z1")), true],
  ["InterPodAffinity", near, "a node without the key", added(), false],
  ["InterPodAffinity", away, "a node without the key", added(), true],
  ["InterPodAffinity", near, "a node that gets the key", changed("NodeLabelUpdate", {}, zone("z1")), true],
  ["InterPodAffinity", near, "a node that loses the key", changed("NodeLabelUpdate", zone("z1"), {}), false],
  ["InterPodAffinity", away, "a node that loses the key", changed("NodeLabelUpdate", zone("z1"), {}), true],
  ["InterPodAffinity", away, "a node that gets the key", changed("NodeLabelUpdate", {}, zone("z1")), false],
  ["VolumeRestrictions", claiming("c"), "a pod deleted that used its claim", gone(claiming("c")), true],
  ["VolumeRestrictions", claiming("c"), "a pod deleted that used another", gone(claiming("d")), false],
  ["VolumeRestrictions", onDisk, "a pod deleted that mounted its disk", gone(onDisk), true],
  ["NodeVolumeLimits", claiming("c"), "a pod deleted that had a volume", gone(claiming("d")), true],
  ["NodeVolumeLimits", claiming("c"), "a pod deleted that had none", gone(), false],
  ["SchedulingGates", {}, "a node", added(), false],
];

describe("queueing hints of v1.34", () => {
  it.each(ROWS)("%s, pod %j: %s", (plugin, testPod, _, event, isRequeued) => {
    const pod: PodInfo = pods.pod(testPod);
    expect(framework.mayRequeue(pod, [plugin], event)).toBe(isRequeued);
    // If an event requeues the pod, the plugin must also be registered for that kind of event.
    if (isRequeued) expect(framework.listens([plugin], event.kind)).toBe(true);
  });

  it("requeues a pod if the hint of any one plugin says so", () => {
    const pod = pods.pod({ cpu: "9" });
    const event = added({ cpu: 9n, taints: [taint("x")] });
    expect(framework.mayRequeue(pod, ["TaintToleration"], event)).toBe(false);
    expect(framework.mayRequeue(pod, ["TaintToleration", "NodeResourcesFit"], event)).toBe(true);
  });

  it("does not requeue pods for an update of an assigned pod", () => {
    const kind: ClusterEvent = "AssignedPodUpdate";
    const names = framework.profile.plugins
      .map(({ name }) => name)
      .filter((name) => !name.includes("Volume"));
    for (const name of names.filter(
      (one) =>
        !["ImageLocality", "NodeResourcesBalancedAllocation", "PrioritySort", "DynamicResources"].includes(
          one,
        ),
    )) {
      expect([name, framework.listens([name], kind)]).toEqual([name, false]);
    }
  });
});
