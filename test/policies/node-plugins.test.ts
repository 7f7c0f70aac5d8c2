/**
 * Table tests of the plugins that read one pod and one node, with expected values calculated from the rules.
 */
import { describe, expect, it } from "vitest";
import type { NodeAffinity, NodeSelectorRequirement } from "../../src/kube/api/affinity.ts";
import type { Taint, Toleration } from "../../src/kube/api/tolerations.ts";
import type { NodeResourcesFitArgs, ScoringStrategy } from "../../src/policies/args.ts";
import type { PluginFactory } from "../../src/policies/framework/plugin.ts";
import { leastAllocatedScore, shapeScore } from "../../src/policies/kubernetes/fit-scorers.ts";
import { imageLocality } from "../../src/policies/kubernetes/image-locality.ts";
import { nodeAffinity } from "../../src/policies/kubernetes/node-affinity.ts";
import { nodeName } from "../../src/policies/kubernetes/node-name.ts";
import { nodePorts } from "../../src/policies/kubernetes/node-ports.ts";
import { nodeResourcesBalancedAllocation } from "../../src/policies/kubernetes/node-resources-balanced-allocation.ts";
import { nodeResourcesFit } from "../../src/policies/kubernetes/node-resources-fit.ts";
import { nodeUnschedulable } from "../../src/policies/kubernetes/node-unschedulable.ts";
import { comparePriority } from "../../src/policies/kubernetes/priority-sort.ts";
import { schedulingGates } from "../../src/policies/kubernetes/scheduling-gates.ts";
import { taintToleration } from "../../src/policies/kubernetes/taint-toleration.ts";
import {
  type ContainerFixture,
  type NodeFixture,
  type PodFixture,
  SmallFramework,
  scoresOf,
  verdicts,
} from "./small-framework.ts";

const OK = "ok";

/** Returns each node's filter result for the pod. `running` are the pods on the first node. */
function filtered(
  factory: PluginFactory,
  nodes: Readonly<Record<string, string | NodeFixture>>,
  pod: PodFixture,
  running: readonly PodFixture[] = [],
  args?: unknown,
): string[] {
  const small = new SmallFramework(nodes);
  for (const fixture of running) small.on(0, fixture);
  return verdicts(small.plugin(factory, args), small.cache, small.pod(pod));
}

function scored(
  factory: PluginFactory,
  nodes: Readonly<Record<string, string | NodeFixture>>,
  pod: PodFixture,
  running: readonly PodFixture[] = [],
  args?: unknown,
) {
  const small = new SmallFramework(nodes);
  for (const fixture of running) small.on(0, fixture);
  return scoresOf(small.plugin(factory, args), small.cache, small.pod(pod), small.cache.nodeOrder);
}

const container = (requests: ContainerFixture["requests"] & object): PodFixture => ({
  containers: [{ requests }],
});
const tolerates = (change: Partial<Toleration>): PodFixture => ({
  tolerations: [{ key: "", operator: "Exists", value: "", effect: "", ...change }],
});

describe("SchedulingGates and PrioritySort", () => {
  it("a gated pod does not enter the queue", () => {
    const small = new SmallFramework();
    const plugin = small.plugin(schedulingGates);
    expect(plugin.preEnqueue?.(small.pod())).toBeUndefined();
    expect(plugin.preEnqueue?.(small.pod({ gates: ["a", "b"] }))?.reasons).toEqual([
      "waiting for scheduling gates: [a b]",
    ]);
  });

  it("pods are ordered by priority, then by waiting time, then by arrival", () => {
    const small = new SmallFramework();
    const queued = (name: string, priority: number, timestampUs: number, sequence: number) => ({
      pod: small.pod({ name, priority }),
      timestampUs,
      sequence,
    });
    const queue = [queued("d", 0, 9, 3), queued("c", 0, 5, 2), queued("b", 0, 5, 1), queued("a", 7, 9, 4)];
    expect(queue.sort(comparePriority).map(({ pod }) => pod.name)).toEqual(["a", "b", "c", "d"]);
  });
});

describe("NodeUnschedulable and NodeName", () => {
  const cordoned = { n: { unschedulable: true }, m: {} };
  const CORDONED = "UaU node(s) were unschedulable";

  it.each<[string, PodFixture, string[]]>([
    ["rejects a cordoned node", {}, [CORDONED, OK]],
    [
      "accepts it if the pod tolerates the taint",
      tolerates({ key: "node.kubernetes.io/unschedulable" }),
      [OK, OK],
    ],
    [
      "rejects it if the toleration is for another effect",
      tolerates({ effect: "NoExecute" }),
      [CORDONED, OK],
    ],
  ])("%s", (_, pod, expected) => {
    expect(filtered(nodeUnschedulable, cordoned, pod)).toEqual(expected);
  });

  it("a pod that names a node is rejected on all others", () => {
    // Verbatim from kube-scheduler.
    expect(filtered(nodeName, cordoned, { nodeName: "m" })).toEqual([
      "UaU node(s) didn't match the requested node name",
      OK,
    ]);
    expect(filtered(nodeName, cordoned, {})).toEqual([OK, OK]);
  });
});

describe("TaintToleration", () => {
  const taint = (key: string, effect: Taint["effect"], value = "") => ({ key, value, effect });
  const nodes = {
    soft: { taints: [taint("a", "PreferNoSchedule"), taint("b", "PreferNoSchedule")] },
    hard: {
      taints: [taint("a", "PreferNoSchedule"), taint("x", "NoExecute", "v"), taint("y", "NoSchedule")],
    },
    none: {},
  };

  it("names the first taint that is not tolerated", () => {
    expect(filtered(taintToleration, nodes, {})).toEqual([
      OK,
      "UaU node(s) had untolerated taint {x: v}",
      OK,
    ]);
    expect(filtered(taintToleration, nodes, tolerates({ key: "x" }))).toEqual([
      OK,
      "UaU node(s) had untolerated taint {y: }",
      OK,
    ]);
    expect(filtered(taintToleration, nodes, tolerates({}))).toEqual([OK, OK, OK]);
  });

  it("prefers nodes with fewer untolerated PreferNoSchedule taints", () => {
    // The nodes have 2, 1 and 0 untolerated PreferNoSchedule taints. The normalised score is 100 - 100 ×
    // count / highest count, which gives 0, 50 and 100.
    expect(scored(taintToleration, nodes, {})).toEqual({ raw: [2, 1, 0], normalized: [0, 50, 100] });
    // A toleration for NoSchedule does not cover PreferNoSchedule taints.
    expect(scored(taintToleration, nodes, tolerates({ effect: "NoSchedule" }))?.raw).toEqual([2, 1, 0]);
    expect(scored(taintToleration, nodes, tolerates({ key: "a" }))?.raw).toEqual([1, 0, 0]);
    expect(scored(taintToleration, { x: {}, y: {} }, {})).toEqual({ raw: [0, 0], normalized: [100, 100] });
  });
});

describe("NodeAffinity", () => {
  const nodes = {
    n1: { labels: { disk: "ssd", gen: "7" } },
    n2: { labels: { disk: "hdd", gen: "9223372036854775808" } },
    n3: {},
  };
  // Verbatim from kube-scheduler.
  const REJECTED = "UaU node(s) didn't match Pod's node affinity/selector";
  const expression = (key: string, operator: NodeSelectorRequirement["operator"], ...values: string[]) => ({
    matchExpressions: [{ key, operator, values }],
    matchFields: [],
  });
  const field = (operator: "In" | "NotIn", ...values: string[]) => ({
    matchExpressions: [],
    matchFields: [{ key: "metadata.name", operator, values }],
  });
  const required = (...terms: NonNullable<NodeAffinity["required"]>): PodFixture => ({
    affinity: { nodeAffinity: { required: terms, preferred: [] } },
  });

  it.each<[string, PodFixture, boolean[]]>([
    ["nodeSelector", { nodeSelector: { disk: "ssd" } }, [true, false, false]],
    ["In", required(expression("disk", "In", "ssd", "nvme")), [true, false, false]],
    ["NotIn matches a missing label", required(expression("disk", "NotIn", "ssd")), [false, true, true]],
    [
      "DoesNotExist matches a missing label",
      required(expression("disk", "DoesNotExist")),
      [false, false, true],
    ],
    ["Exists", required(expression("disk", "Exists")), [true, true, false]],
    // The `gen` label of n2 is 2^63, which overflows a signed 64-bit integer, so n2 matches neither Gt nor
    // Lt.
    ["Gt reads 64-bit integers", required(expression("gen", "Gt", "6")), [true, false, false]],
    ["Lt does not match a missing label", required(expression("gen", "Lt", "8")), [true, false, false]],
    ["Gt with a bound that is not an integer", required(expression("gen", "Gt", "x")), [false, false, false]],
    [
      "an empty term matches nothing",
      required({ matchExpressions: [], matchFields: [] }),
      [false, false, false],
    ],
    ["no terms at all match nothing", required(), [false, false, false]],
    [
      "terms are ORed",
      required(expression("disk", "In", "ssd"), expression("disk", "In", "hdd")),
      [true, true, false],
    ],
    ["a field excludes by name", required(field("NotIn", "n1")), [false, true, true]],
    [
      "selector and terms are ANDed",
      { nodeSelector: { gen: "7" }, ...required(expression("disk", "In", "hdd", "ssd")) },
      [true, false, false],
    ],
  ])("%s", (_, pod, expected) => {
    expect(filtered(nodeAffinity, nodes, pod)).toEqual(expected.map((fits) => (fits ? OK : REJECTED)));
  });

  it("restricts the nodes if all terms name nodes, and rejects the pod if they contradict each other", () => {
    const small = new SmallFramework(nodes);
    const plugin = small.plugin(nodeAffinity);
    const preFilter = (pod: PodFixture) => plugin.preFilter?.(small.cache, small.pod(pod));
    const both = { ...field("In", "n1"), matchExpressions: [] };
    expect(preFilter(required(both, field("In", "gone")))).toMatchObject({ nodeNames: ["gone", "n1"] });
    expect(preFilter(required(field("In", "n1"), expression("disk", "Exists")))).not.toHaveProperty(
      "nodeNames",
    );
    const contradiction = {
      matchExpressions: [],
      matchFields: [...field("In", "n1").matchFields, ...field("In", "n2").matchFields],
    };
    expect(preFilter(required(contradiction))).toMatchObject({
      kind: "reject",
      rejection: { reasons: ["pod affinity terms conflict"] },
    });
    expect(preFilter({})).toEqual({ kind: "skip" });
  });

  it("sums the weights of the matching preferred terms, including those of addedAffinity", () => {
    const preferred = [
      { weight: 30, preference: expression("disk", "Exists") },
      { weight: 10, preference: expression("disk", "In", "ssd") },
      { weight: 0, preference: expression("disk", "In", "ssd") },
      { weight: 50, preference: { matchExpressions: [], matchFields: [] } },
    ];
    const pod: PodFixture = { affinity: { nodeAffinity: { preferred } } };
    // Node n1 matches the terms with weights 30 and 10, n2 only the one with weight 30, and n3 none.
    // Normalisation scales the highest sum (40) to 100, so 30 becomes 75.
    expect(scored(nodeAffinity, nodes, pod)).toEqual({ raw: [40, 30, 0], normalized: [100, 75, 0] });
    const addedAffinity = { preferred: [{ weight: 5, preference: expression("disk", "DoesNotExist") }] };
    expect(scored(nodeAffinity, nodes, pod, [], { addedAffinity })?.raw).toEqual([40, 30, 5]);
    expect(scored(nodeAffinity, nodes, {})).toBeUndefined();
  });

  it("checks the required addedAffinity first, with its own reason", () => {
    const args = { addedAffinity: { required: [expression("disk", "Exists")], preferred: [] } };
    const ADDED = "UaU node(s) didn't match scheduler-enforced node affinity";
    expect(filtered(nodeAffinity, nodes, {}, [], args)).toEqual([OK, OK, ADDED]);
    expect(filtered(nodeAffinity, nodes, { nodeSelector: { disk: "ssd" } }, [], args)).toEqual([
      OK,
      REJECTED,
      ADDED,
    ]);
  });
});

describe("NodePorts", () => {
  const port = (hostPort: number, hostIP = "", protocol = "TCP"): PodFixture => ({
    containers: [{ hostPorts: [{ hostPort, hostIP, protocol }] }],
  });
  // Verbatim from kube-scheduler.
  const TAKEN = "U node(s) didn't have free ports for the requested pod ports";

  it.each<[string, PodFixture, PodFixture, string]>([
    ["the same port on all addresses", port(80), port(80), TAKEN],
    ["another port", port(80), port(81), OK],
    ["another protocol", port(80), port(80, "", "UDP"), OK],
    ["two different addresses", port(80, "10.0.0.1"), port(80, "10.0.0.2"), OK],
    ["one address while all are in use", port(80), port(80, "10.0.0.2"), TAKEN],
    ["all addresses while one is in use", port(80, "10.0.0.1"), port(80, "0.0.0.0"), TAKEN],
    ["no host port", port(80), port(0), OK],
  ])("%s", (_, running, pod, expected) => {
    expect(filtered(nodePorts, { n: {} }, pod, [running])).toEqual([expected]);
  });

  it("treats used ports as a set, so removing one of two pods that illegally share a port frees it", () => {
    const small = new SmallFramework({ n: {} });
    const first = small.on(0, port(80));
    small.on(0, port(80));
    small.cache.removePod(first, 0);
    expect(verdicts(small.plugin(nodePorts), small.cache, small.pod(port(80)))).toEqual([OK]);
  });
});

describe("NodeResourcesFit filters nodes", () => {
  const nodes = { n: { allocatable: { cpu: "2", memory: "1Gi", pods: "2", "x.io/gpu": "1" } } };
  const running = [container({ cpu: "1500m", memory: "512Mi" })];
  const gpus = (count: string) => container({ "x.io/gpu": count });
  const ignoring = (change: Partial<NodeResourcesFitArgs>) => ({
    ignoredResources: [],
    ignoredResourceGroups: [],
    scoringStrategy: { type: "LeastAllocated", resources: [] },
    ...change,
  });

  it.each<[string, PodFixture, string]>([
    ["accepts a pod that fits exactly", container({ cpu: "500m", memory: "512Mi" }), OK],
    ["rejects one millicore more", container({ cpu: "501m" }), "U Insufficient cpu"],
    [
      "names every insufficient resource",
      container({ memory: "513Mi", cpu: "501m" }),
      "U Insufficient cpu, Insufficient memory",
    ],
    [
      "a request above allocatable is unresolvable",
      container({ cpu: "2001m", memory: "1Mi" }),
      "UaU Insufficient cpu",
    ],
    [
      "one request above allocatable makes the rejection unresolvable",
      container({ cpu: "501m", memory: "2Gi" }),
      "UaU Insufficient cpu, Insufficient memory",
    ],
    ["extended resources count", gpus("2"), "UaU Insufficient x.io/gpu"],
    [
      "rejects a resource that the node does not have",
      container({ "y.io/fpga": "1" }),
      "UaU Insufficient y.io/fpga",
    ],
    ["accepts a pod without requests", {}, OK],
  ])("%s", (_, pod, expected) => {
    expect(filtered(nodeResourcesFit, nodes, pod, running)).toEqual([expected]);
  });

  it("rejects a node at its pod limit, whatever the pod requests", () => {
    const full = [...running, {}];
    expect(filtered(nodeResourcesFit, nodes, {}, full)).toEqual(["U Too many pods"]);
    expect(filtered(nodeResourcesFit, nodes, container({ cpu: "1" }), full)).toEqual([
      "U Too many pods, Insufficient cpu",
    ]);
  });

  it("ignores extended resources by name or group, but no others", () => {
    const byName = ignoring({ ignoredResources: ["x.io/gpu", "cpu"] });
    expect(filtered(nodeResourcesFit, nodes, gpus("5"), running, byName)).toEqual([OK]);
    expect(filtered(nodeResourcesFit, nodes, container({ cpu: "1" }), running, byName)).toEqual([
      "U Insufficient cpu",
    ]);
    expect(
      filtered(nodeResourcesFit, nodes, gpus("5"), running, ignoring({ ignoredResourceGroups: ["x.io"] })),
    ).toEqual([OK]);
    expect(
      filtered(nodeResourcesFit, nodes, gpus("5"), running, ignoring({ ignoredResourceGroups: ["x"] })),
    ).toEqual(["UaU Insufficient x.io/gpu"]);
  });
});

describe("NodeResourcesFit scores nodes", () => {
  const nodes = { n: { allocatable: { cpu: "4", memory: "1000", "x.io/gpu": "8" } } };
  const running = [container({ cpu: "1", memory: "100", "x.io/gpu": "3" })];
  const pod = container({ cpu: "1500m", memory: "400" });
  const strategy = (scoringStrategy: ScoringStrategy) => ({
    ignoredResources: [],
    ignoredResourceGroups: [],
    scoringStrategy,
  });
  const resources = [
    { name: "cpu", weight: 3 },
    { name: "memory", weight: 1 },
  ];
  const withGpu = [...resources, { name: "x.io/gpu", weight: 4 }];
  const score = (fixture: PodFixture, args?: unknown) =>
    scored(nodeResourcesFit, nodes, fixture, running, args)?.raw[0];

  it("scores by free capacity with LeastAllocated, using integer division at both stages", () => {
    // Each resource scores the percentage that is free once the pod is placed, rounded down. CPU has 1500m of
    // 4000m free (37), and memory 500 of 1000 bytes (50). The score is their mean, rounded down to 43.
    expect(score(pod)).toBe(43);
    // CPU scores 37 with weight 3, and memory scores 50 with weight 1. The weighted mean is 40.25, rounded
    // down to 40.
    expect(score(pod, strategy({ type: "LeastAllocated", resources }))).toBe(40);
    // The GPU counts only if the pod requests one. In that case 4 of the 8 GPUs stay free, which scores 50
    // with weight 4. Together with CPU (37, weight 3) and memory (50, weight 1), the weighted mean is 45.
    expect(score(pod, strategy({ type: "LeastAllocated", resources: withGpu }))).toBe(40);
    const asking = container({ cpu: "1500m", memory: "400", "x.io/gpu": "1" });
    expect(score(asking, strategy({ type: "LeastAllocated", resources: withGpu }))).toBe(45);
  });

  it("counts a container without requests as 100m and 200 MiB", () => {
    // With the default of 100m, 2900m of 4000m CPU stay free, which scores 72. The default of 200 MiB exceeds
    // the node's 1000 bytes, so memory scores 0. The mean is 36.
    expect(score({})).toBe(36);
  });

  it("scores by used capacity with MostAllocated", () => {
    // Each resource scores the percentage that is used once the pod is placed. CPU uses 2500m of 4000m (62),
    // and memory 500 of 1000 bytes (50). With weights 3 and 1, the mean is (3 × 62 + 50) / 4 = 59.
    expect(score(pod, strategy({ type: "MostAllocated", resources }))).toBe(59);
    // A pod without requests counts as 100m and 200 MiB. CPU then uses 1100m of 4000m (27), and memory is
    // capped at 100. With weights 3 and 1, the mean is 45.25, rounded down to 45.
    expect(score({}, strategy({ type: "MostAllocated", resources }))).toBe(45);
  });

  it("scores by a custom function with RequestedToCapacityRatio", () => {
    const shape = [
      { utilization: 0, score: 0 },
      { utilization: 70, score: 10 },
      { utilization: 100, score: 5 },
    ];
    // The shape rises linearly to a score of 100 at 70 % utilisation. CPU at 62 % scores 88, and memory at 50
    // % scores 71. With weights 3 and 1, the mean is 83.75, which is rounded to 84.
    expect(score(pod, strategy({ type: "RequestedToCapacityRatio", resources, shape }))).toBe(84);
    // With this shape, memory at 50 % utilisation scores 0 and is left out of the mean. Only CPU counts, and
    // at 62 % it scores 80.
    const late = [
      { utilization: 50, score: 0 },
      { utilization: 62, score: 8 },
    ];
    expect(score(pod, strategy({ type: "RequestedToCapacityRatio", resources, shape: late }))).toBe(80);
  });

  it.each([
    [0, 20],
    [10, 20],
    // Scores are scaled by 10 and interpolated. 15 is a sixth of the way from utilisation 10 (score 20) to 40
    // (score 70), which gives 28.33, truncated to 28.
    [15, 28],
    [40, 70],
    // From utilisation 40 to 100, the score falls from 70 to 0, or by 1.17 per step. The decrease is
    // truncated to 1, which gives 69.
    [41, 69],
    [100, 0],
    [200, 0],
  ])("the shape function at %i is %i", (utilization, expected) => {
    const shape = [
      { utilization: 10, score: 2 },
      { utilization: 40, score: 7 },
      { utilization: 100, score: 0 },
    ];
    expect(shapeScore(shape, utilization)).toBe(expected);
  });

  it("stays exact when the bytes times 100 exceed 2^53", () => {
    // With 1 of 2^53 - 1 bytes in use, the exact score is just below 100 and is truncated to 99.
    // Floating-point arithmetic could round it up to 100.
    const allocatable = 2 ** 53 - 1;
    expect(leastAllocatedScore(1, allocatable)).toBe(99);
    expect(leastAllocatedScore(0, allocatable)).toBe(100);
    expect(leastAllocatedScore(allocatable + 1, allocatable)).toBe(0);
  });
});

describe("NodeResourcesBalancedAllocation", () => {
  const nodes = { n: { allocatable: { cpu: "4", memory: "1000", "x.io/gpu": "4" } } };
  const score = (pod: PodFixture, args?: unknown) =>
    scored(nodeResourcesBalancedAllocation, nodes, pod, [container({ cpu: "1" })], args)?.raw[0];

  it("scores 100 minus the standard deviation of the used fractions", () => {
    // With the pod, the node uses 0.5 of its CPU and 0.25 of its memory. The standard deviation of two
    // fractions is half their difference, 0.125, so the score is (1 - 0.125) × 100, truncated to 87.
    expect(score(container({ cpu: "1", memory: "250" }))).toBe(87);
    // The used fraction of CPU is capped at 1. Memory is also fully used, so the two are perfectly balanced.
    expect(score(container({ cpu: "9", memory: "1000" }))).toBe(100);
    // The used fractions of CPU, memory and GPU are 0.5, 0.25 and 0.75. Their standard deviation is 0.2041,
    // so the score is (1 - 0.2041) × 100, truncated to 79.
    const args = { resources: ["cpu", "memory", "x.io/gpu"].map((name) => ({ name, weight: 1 })) };
    expect(score(container({ cpu: "1", memory: "250", "x.io/gpu": "3" }), args)).toBe(79);
    // The pod requests no GPU, so only CPU and memory are compared.
    expect(score(container({ cpu: "1", memory: "250" }), args)).toBe(87);
  });

  it("uses plain requests, and skips a pod that requests none of the resources", () => {
    expect(score({})).toBeUndefined();
    // The node uses 1.25 of 4 CPUs (0.3125) and no memory, because this plugin does not apply the default of
    // 200 MiB. The score is (1 - 0.3125 / 2) × 100, truncated to 84.
    expect(score(container({ cpu: "250m" }))).toBe(84);
  });
});

describe("ImageLocality", () => {
  const MIB = 1024 * 1024;
  const image = (name: string, mebibytes: number) => ({ names: [name], sizeBytes: mebibytes * MIB });
  const nodes = {
    n1: { images: [image("app:latest", 500), image("db:1", 900)] },
    n2: { images: [image("app:latest", 480)] },
    n3: {},
    n4: {},
  };

  it("sums each image's size times its spread, clamped between 23 MiB and 1000 MiB per container", () => {
    // An image counts with its size times the fraction of nodes that have it. The size of "app" is the 500
    // MiB that n1 reported first, and 2 of 4 nodes have it, so it counts as 250 MiB. The range of 23 to 1000
    // MiB maps to scores of 0 to 100, so 250 MiB scores 23.
    const pod = { containers: [{ image: "app" }] };
    expect(scored(imageLocality, nodes, pod)?.raw).toEqual([23, 23, 0, 0]);
    // The pod uses "app" twice (250 MiB each) and "db" once (900 MiB on 1 of 4 nodes, so 225 MiB). With three
    // containers, the range of 23 to 3000 MiB maps to scores of 0 to 100. Node n1 has 725 MiB and scores 23.
    // Node n2 lacks "db", so it has 500 MiB and scores 16.
    const more = { containers: [{ image: "app" }, { image: "db:1" }], init: [{ image: "app" }] };
    expect(scored(imageLocality, nodes, more)?.raw).toEqual([23, 16, 0, 0]);
  });

  it("keeps an image's first reported size until its last node is removed", () => {
    const small = new SmallFramework(nodes);
    small.cache.removeNode(0);
    // The size stays at the 500 MiB that the removed node reported. Now 1 of 3 nodes has the image, so it
    // counts as 166.67 MiB. The score is 100 × (166.67 - 23) / (1000 - 23), truncated to 14.
    const pod = small.pod({ containers: [{ image: "app" }] });
    expect(small.plugin(imageLocality).score?.(small.cache, pod, 1, undefined)).toBe(14);
    small.cache.removeNode(1);
    expect(small.cache.image("app:latest")).toBeUndefined();
  });
});
