/**
 * Differential tests of the plugins that read only one node. Each is compared on random clusters with a slow,
 * direct implementation of its rule in kube-scheduler v1.34.1. The reference implementations work on the
 * fixtures and compute with big integers.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseQuantity } from "../../src/base/units/quantity.ts";
import type { NodeAffinity, NodeSelectorRequirement, NodeSelectorTerm } from "../../src/kube/api/affinity.ts";
import type { Taint, Toleration } from "../../src/kube/api/tolerations.ts";
import type { ScoringStrategy } from "../../src/policies/args.ts";
import type { PluginFactory } from "../../src/policies/framework/plugin.ts";
import { imageLocality } from "../../src/policies/kubernetes/image-locality.ts";
import { nodeAffinity } from "../../src/policies/kubernetes/node-affinity.ts";
import { nodeName } from "../../src/policies/kubernetes/node-name.ts";
import { nodePorts } from "../../src/policies/kubernetes/node-ports.ts";
import { nodeResourcesBalancedAllocation } from "../../src/policies/kubernetes/node-resources-balanced-allocation.ts";
import { nodeResourcesFit } from "../../src/policies/kubernetes/node-resources-fit.ts";
import { nodeUnschedulable } from "../../src/policies/kubernetes/node-unschedulable.ts";
import { schedulingGates } from "../../src/policies/kubernetes/scheduling-gates.ts";
import { taintToleration } from "../../src/policies/kubernetes/taint-toleration.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import {
  type Amounts,
  type ContainerFixture,
  type NodeFixture,
  type PodFixture,
  SmallFramework,
  scoresOf,
  verdicts,
} from "./small-framework.ts";

const SEED = 20_250_612;
const RUNS = gateOrNightly(80, 200);

/** The nodes with their pods, and the incoming pod. */
interface World {
  readonly nodes: readonly { readonly fixture: NodeFixture; readonly pods: readonly PodFixture[] }[];
  readonly pod: PodFixture;
}

// ---- Generators of random clusters. They choose from only a few labels, ports and amounts, so that matches
// and conflicts are frequent.

const quantities = {
  cpu: fc.constantFrom("0", "1m", "100m", "0.1005", "1500m", "3"),
  memory: fc.constantFrom("0", "1", "128Mi", "1500M", "2.5Gi"),
  gpu: fc.constantFrom("1", "2"),
  ephemeral: fc.constantFrom("1Gi", "20Gi"),
};

const requests: fc.Arbitrary<Amounts> = fc
  .record(
    {
      cpu: quantities.cpu,
      memory: quantities.memory,
      "example.com/gpu": quantities.gpu,
      "ephemeral-storage": quantities.ephemeral,
    },
    { requiredKeys: [] },
  )
  .map((record) => ({ ...record }));

const ports = fc.array(
  fc.record({
    hostPort: fc.constantFrom(0, 80, 81),
    hostIP: fc.constantFrom("", "0.0.0.0", "10.0.0.1", "10.0.0.2"),
    protocol: fc.constantFrom("TCP", "UDP"),
  }),
  { maxLength: 2 },
);

const containers: fc.Arbitrary<ContainerFixture> = fc.record({
  requests,
  image: fc.constantFrom("big", "big:latest", "reg:5000/small", "other:1"),
  hostPorts: ports,
});

const inits: fc.Arbitrary<ContainerFixture> = fc
  .tuple(containers, fc.boolean())
  .map(([fixture, sidecar]) => ({ ...fixture, sidecar }));

const tolerations: fc.Arbitrary<Toleration> = fc
  .record({
    key: fc.constantFrom("", "a", "b", "node.kubernetes.io/unschedulable"),
    operator: fc.constantFrom("Exists" as const, "Equal" as const),
    value: fc.constantFrom("", "x"),
    effect: fc.constantFrom(
      "" as const,
      "NoSchedule" as const,
      "PreferNoSchedule" as const,
      "NoExecute" as const,
    ),
  })
  // Make the toleration valid. The API server requires the operator Exists if the key is empty, and an empty
  // value if the operator is Exists.
  .map((given) => {
    const operator = given.key === "" ? ("Exists" as const) : given.operator;
    return { ...given, operator, value: operator === "Exists" ? "" : given.value };
  });

const taints: fc.Arbitrary<Taint> = fc.record({
  key: fc.constantFrom("a", "b"),
  value: fc.constantFrom("", "x"),
  effect: fc.constantFrom("NoSchedule" as const, "PreferNoSchedule" as const, "NoExecute" as const),
});

const requirements: fc.Arbitrary<NodeSelectorRequirement> = fc
  .record({
    key: fc.constantFrom("disk", "gen"),
    operator: fc.constantFrom(
      "In" as const,
      "NotIn" as const,
      "Exists" as const,
      "DoesNotExist" as const,
      "Gt" as const,
      "Lt" as const,
    ),
    values: fc.uniqueArray(fc.constantFrom("ssd", "hdd", "2", "10"), { minLength: 1, maxLength: 2 }),
    bound: fc.constantFrom("2", "3", "10"),
  })
  .map(({ key, operator, values, bound }) => {
    if (operator === "Gt" || operator === "Lt") return { key, operator, values: [bound] };
    return { key, operator, values: operator === "In" || operator === "NotIn" ? values : [] };
  });

const terms: fc.Arbitrary<NodeSelectorTerm> = fc.record({
  matchExpressions: fc.array(requirements, { maxLength: 2 }),
  matchFields: fc.constantFrom<NodeSelectorTerm["matchFields"]>(
    [],
    [],
    [{ key: "metadata.name", operator: "In", values: ["n1"] }],
    [{ key: "metadata.name", operator: "NotIn", values: ["n0"] }],
  ),
});

const nodeAffinities: fc.Arbitrary<NodeAffinity> = fc
  .record({
    required: fc.option(fc.array(terms, { minLength: 1, maxLength: 2 }), { nil: undefined }),
    preferred: fc.array(fc.record({ weight: fc.integer({ min: 1, max: 100 }), preference: terms }), {
      maxLength: 2,
    }),
  })
  .map(({ required, preferred }) => ({ preferred, ...(required && { required }) }));

const pods: fc.Arbitrary<PodFixture> = fc
  .record({
    containers: fc.array(containers, { minLength: 1, maxLength: 2 }),
    init: fc.array(inits, { maxLength: 2 }),
    overhead: fc.constantFrom<Amounts>({}, {}, { cpu: "10m" }, { memory: "1Mi" }),
    podLevel: fc.constantFrom<Amounts | undefined>(undefined, undefined, { cpu: "2" }, { memory: "1Gi" }),
    tolerations: fc.array(tolerations, { maxLength: 2 }),
    nodeSelector: fc.constantFrom<Record<string, string>>({}, {}, { disk: "ssd" }),
    affinity: fc.option(
      nodeAffinities.map((given) => ({ nodeAffinity: given })),
      { nil: undefined },
    ),
    nodeName: fc.constantFrom(undefined, undefined, "n0", "nowhere"),
    gates: fc.constantFrom<readonly string[]>([], [], ["a"], ["b", "a"]),
  })
  .map(({ podLevel, affinity, nodeName: name, ...rest }) => ({
    ...rest,
    ...(podLevel && { podLevel }),
    ...(affinity && { affinity }),
    ...(name && { nodeName: name }),
  }));

const nodeFixtures: fc.Arbitrary<NodeFixture> = fc.record({
  allocatable: fc
    .record(
      {
        cpu: fc.constantFrom("0", "2", "3500m", "64"),
        memory: fc.constantFrom("1Gi", "7.5Gi", "200000Gi"),
        pods: fc.constantFrom("1", "2", "110"),
        "example.com/gpu": quantities.gpu,
        "ephemeral-storage": quantities.ephemeral,
      },
      { requiredKeys: ["cpu", "memory", "pods"] },
    )
    .map((record) => ({ ...record })),
  labels: fc
    .record(
      { disk: fc.constantFrom("ssd", "hdd"), gen: fc.constantFrom("2", "10", "old") },
      { requiredKeys: [] },
    )
    .map((record) => ({ ...record })),
  taints: fc.array(taints, { maxLength: 2 }),
  unschedulable: fc.constantFrom(false, false, true),
  images: fc.constantFrom<NonNullable<NodeFixture["images"]>>(
    [],
    [{ names: ["big:latest"], sizeBytes: 700 * 1024 * 1024 }],
    [
      { names: ["big:latest", "big:1"], sizeBytes: 900 * 1024 * 1024 + 7 },
      { names: ["reg:5000/small:latest"], sizeBytes: 24 * 1024 * 1024 },
    ],
    [{ names: ["other:1"], sizeBytes: 2_000_000_000 }],
  ),
});

const worlds: fc.Arbitrary<World> = fc.record({
  nodes: fc.array(fc.record({ fixture: nodeFixtures, pods: fc.array(pods, { maxLength: 3 }) }), {
    minLength: 1,
    maxLength: 4,
  }),
  pod: pods,
});

// ---- The reference implementations.

const NANO = 1_000_000_000n;

function exact(text: string): bigint {
  const quantity = parseQuantity(text);
  if (quantity === undefined) throw new Error(`${text} is not a quantity`);
  return quantity;
}

/** Rounds up to millicores for CPU, and to whole units for everything else. */
function rounded(name: string, amount: bigint): bigint {
  const unit = name === "cpu" ? NANO / 1000n : NANO;
  return (amount + unit - 1n) / unit;
}

const DEFAULTS: Amounts = { cpu: "100m", memory: "200Mi" };

/**
 * Returns the pod's effective request for a resource, which is the highest total of its running containers at
 * any moment, plus the overhead. Containers without a request count with the default in `assumed`. A
 * pod-level request replaces the containers' total unless `podLevel` is false.
 */
function request(pod: PodFixture, name: string, assumed: Amounts = {}, podLevel = true): bigint {
  const init = pod.init ?? [];
  const moments: (readonly ContainerFixture[])[] = init.map((container, i) => [
    ...init.slice(0, i).filter(({ sidecar }) => sidecar === true),
    container,
  ]);
  moments.push([...(pod.containers ?? []), ...init.filter(({ sidecar }) => sidecar === true)]);
  const sums = moments.map((running) =>
    running.reduce((sum, { requests: own = {} }) => sum + exact(own[name] ?? assumed[name] ?? "0"), 0n),
  );
  // biome-ignore lint/complexity/useMathMinMax: Math takes no bigint.
  let amount = sums.reduce((a, b) => (a > b ? a : b), 0n);
  const ofPod = podLevel ? pod.podLevel?.[name] : undefined;
  if (ofPod !== undefined) amount = exact(ofPod);
  return rounded(name, amount + exact(pod.overhead?.[name] ?? "0"));
}

/**
 * Returns the request that scoring uses for a pod that is already on a node. Containers without a request
 * count as 100m CPU or 200Mi memory. If the pod has pod-level requests, these defaults apply only to a
 * resource that appears nowhere in the pod's spec.
 */
function nonZeroRequest(pod: PodFixture, name: string): bigint {
  if (pod.podLevel === undefined) return request(pod, name, DEFAULTS);
  const named =
    [...(pod.containers ?? []), ...(pod.init ?? [])].some(({ requests: own = {} }) => name in own) ||
    name in pod.podLevel ||
    name in (pod.overhead ?? {});
  return request(pod, name, named ? {} : DEFAULTS);
}

function allocatable(node: NodeFixture, name: string): bigint {
  return rounded(name, exact(node.allocatable?.[name] ?? "0"));
}

function sumOf(pods_: readonly PodFixture[], of: (pod: PodFixture) => bigint): bigint {
  return pods_.reduce((sum, pod) => sum + of(pod), 0n);
}

function tolerated(list: readonly Toleration[], taint: Taint): boolean {
  return list.some(
    ({ key, operator, value, effect }) =>
      (effect === "" || effect === taint.effect) &&
      (key === "" || key === taint.key) &&
      (operator === "Exists" || value === taint.value),
  );
}

function requirementHolds({ key, operator, values }: NodeSelectorRequirement, node: NodeFixture): boolean {
  const value = node.labels?.[key];
  const whole = (text: string | undefined) => (/^-?\d+$/.test(text ?? "") ? Number(text) : Number.NaN);
  if (operator === "Exists") return value !== undefined;
  if (operator === "DoesNotExist") return value === undefined;
  if (operator === "In") return values.some((wanted) => wanted === value);
  if (operator === "NotIn") return !values.some((wanted) => wanted === value);
  return operator === "Gt" ? whole(value) > whole(values[0]) : whole(value) < whole(values[0]);
}

function termHolds(term: NodeSelectorTerm, node: NodeFixture, name: string): boolean {
  if (term.matchExpressions.length + term.matchFields.length === 0) return false;
  return (
    term.matchExpressions.every((expression) => requirementHolds(expression, node)) &&
    term.matchFields.every(({ operator, values }) => (values[0] === name) === (operator === "In"))
  );
}

function hostPorts(pod: PodFixture) {
  const sidecars = (pod.init ?? []).filter(({ sidecar }) => sidecar === true);
  return [...sidecars, ...(pod.containers ?? [])].flatMap(({ hostPorts: given = [] }) =>
    given.filter(({ hostPort = 0 }) => hostPort > 0),
  );
}

function portsClash(a: ReturnType<typeof hostPorts>[number], b: typeof a): boolean {
  const any = (ip: string | undefined) => ip === undefined || ip === "" || ip === "0.0.0.0";
  return (
    a.hostPort === b.hostPort &&
    a.protocol === b.protocol &&
    (any(a.hostIP) || any(b.hostIP) || a.hostIP === b.hostIP)
  );
}

type NodeIn = World["nodes"][number];
type ReferenceFilter = (node: NodeIn, pod: PodFixture, name: string) => string;

const FILTERS: readonly (readonly [factory: PluginFactory, reference: ReferenceFilter])[] = [
  [
    nodeUnschedulable,
    ({ fixture }, pod) => {
      const taint: Taint = { key: "node.kubernetes.io/unschedulable", value: "", effect: "NoSchedule" };
      const isRejected = fixture.unschedulable === true && !tolerated(pod.tolerations ?? [], taint);
      return isRejected ? "UaU node(s) were unschedulable" : "ok";
    },
  ],
  [
    // Verbatim from kube-scheduler.
    nodeName,
    (_, pod, name) =>
      pod.nodeName === undefined || pod.nodeName === name
        ? "ok"
        : "UaU node(s) didn't match the requested node name",
  ],
  [
    taintToleration,
    ({ fixture }, pod) => {
      const taint = fixture.taints?.find(
        (given) => given.effect !== "PreferNoSchedule" && !tolerated(pod.tolerations ?? [], given),
      );
      return taint === undefined ? "ok" : `UaU node(s) had untolerated taint {${taint.key}: ${taint.value}}`;
    },
  ],
  [
    nodeAffinity,
    ({ fixture }, pod, name) => {
      const required = pod.affinity?.nodeAffinity?.required;
      // The real plugin also narrows the nodes in PreFilter if every term selects by node name. This
      // reference needs no such step, because it checks the name together with the other requirements.
      const selected =
        Object.entries(pod.nodeSelector ?? {}).every(([key, value]) => fixture.labels?.[key] === value) &&
        (required === undefined || required.some((term) => termHolds(term, fixture, name)));
      // Verbatim from kube-scheduler.
      return selected ? "ok" : "UaU node(s) didn't match Pod's node affinity/selector";
    },
  ],
  [
    nodePorts,
    (node, pod) => {
      const used = node.pods.flatMap(hostPorts);
      const clash = hostPorts(pod).some((port) => used.some((other) => portsClash(port, other)));
      // Verbatim from kube-scheduler.
      return clash ? "U node(s) didn't have free ports for the requested pod ports" : "ok";
    },
  ],
  [
    nodeResourcesFit,
    (node, pod) => {
      const reasons: string[] = [];
      let isUnresolvable = false;
      if (BigInt(node.pods.length) + 1n > BigInt(node.fixture.allocatable?.pods ?? "0")) {
        reasons.push("Too many pods");
      }
      for (const name of ["cpu", "memory", "ephemeral-storage", "example.com/gpu"]) {
        const wanted = request(pod, name);
        const all = allocatable(node.fixture, name);
        if (wanted === 0n || wanted <= all - sumOf(node.pods, (other) => request(other, name))) continue;
        reasons.push(`Insufficient ${name}`);
        if (wanted > all) isUnresolvable = true;
      }
      return reasons.length === 0 ? "ok" : `${isUnresolvable ? "UaU" : "U"} ${reasons.join(", ")}`;
    },
  ],
];

/** Returns the raw scores by node, or undefined if the plugin skips the pod. */
type ReferenceScore = (world: World) => readonly number[] | undefined;

const SCORES: readonly (readonly [factory: PluginFactory, args: unknown, reference: ReferenceScore])[] = [
  [
    taintToleration,
    undefined,
    ({ nodes, pod }) => {
      const list = (pod.tolerations ?? []).filter(
        ({ effect }) => effect === "" || effect === "PreferNoSchedule",
      );
      return nodes.map(
        ({ fixture }) =>
          (fixture.taints ?? []).filter(
            (taint) => taint.effect === "PreferNoSchedule" && !tolerated(list, taint),
          ).length,
      );
    },
  ],
  [
    nodeAffinity,
    undefined,
    ({ nodes, pod }) => {
      const preferred = pod.affinity?.nodeAffinity?.preferred ?? [];
      const usable = preferred.filter(
        ({ preference }) => preference.matchExpressions.length + preference.matchFields.length > 0,
      );
      if (usable.length === 0) return undefined;
      return nodes.map(({ fixture }, i) =>
        usable.reduce(
          (sum, { weight, preference }) => sum + (termHolds(preference, fixture, `n${i}`) ? weight : 0),
          0,
        ),
      );
    },
  ],
  ...(["LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"] as const).map(
    (type): (typeof SCORES)[number] => [
      nodeResourcesFit,
      { ignoredResources: [], ignoredResourceGroups: [], scoringStrategy: strategy(type) },
      referenceFitScore(type),
    ],
  ),
  [
    nodeResourcesBalancedAllocation,
    undefined,
    ({ nodes, pod }) => {
      if (request(pod, "cpu") === 0n && request(pod, "memory") === 0n) return undefined;
      return nodes.map((node) => {
        const fractions = ["cpu", "memory"].flatMap((name) => {
          const all = allocatable(node.fixture, name);
          if (all === 0n) return [];
          const wanted = sumOf([...node.pods, pod], (other) => request(other, name));
          return [Math.min(1, Number(wanted) / Number(all))];
        });
        const [first = 0, second = first] = fractions;
        const deviation = fractions.length < 2 ? 0 : Math.abs((first - second) / 2);
        return Math.trunc((1 - deviation) * 100);
      });
    },
  ],
  [
    imageLocality,
    undefined,
    ({ nodes, pod }) => {
      const all = [...(pod.init ?? []), ...(pod.containers ?? [])];
      const MIB = 1024 * 1024;
      return nodes.map((node) => {
        let sum = 0;
        for (const { image = "" } of all) {
          const name = image.lastIndexOf(":") <= image.lastIndexOf("/") ? `${image}:latest` : image;
          const has = ({ fixture }: NodeIn) => fixture.images?.find(({ names }) => names.includes(name));
          const holders = nodes.filter((other) => has(other) !== undefined);
          if (has(node) === undefined) continue;
          const size = has(holders[0] as NodeIn)?.sizeBytes ?? 0;
          sum += Math.trunc(size * (holders.length / nodes.length));
        }
        const [low, high] = [23 * MIB, 1000 * MIB * all.length];
        const clamped = Math.min(Math.max(sum, low), high);
        return Math.trunc((100 * (clamped - low)) / (high - low));
      });
    },
  ],
];

function strategy(type: ScoringStrategy["type"]): ScoringStrategy {
  const resources = [
    { name: "cpu", weight: 3 },
    { name: "memory", weight: 1 },
    { name: "example.com/gpu", weight: 5 },
  ];
  if (type !== "RequestedToCapacityRatio") return { type, resources };
  const shape = [
    { utilization: 10, score: 2 },
    { utilization: 43, score: 9 },
    { utilization: 100, score: 0 },
  ];
  return { type, resources, shape };
}

function referenceFitScore(type: ScoringStrategy["type"]): ReferenceScore {
  const configured = strategy(type);
  return ({ nodes, pod }) =>
    nodes.map((node) => {
      let sum = 0n;
      let weights = 0n;
      for (const { name, weight } of configured.resources) {
        const scalar = name === "example.com/gpu";
        const own = scalar ? request(pod, name, {}, false) : request(pod, name, DEFAULTS, false);
        const all = allocatable(node.fixture, name);
        if (all === 0n || (scalar && own === 0n)) continue;
        const wanted =
          own + sumOf(node.pods, (other) => (scalar ? request(other, name) : nonZeroRequest(other, name)));
        const score = resourceScore(configured, wanted, all);
        // RequestedToCapacityRatio leaves a resource that scores 0 out of the weighted mean.
        if (type === "RequestedToCapacityRatio" && score === 0n) continue;
        sum += score * BigInt(weight);
        weights += BigInt(weight);
      }
      if (weights === 0n) return 0;
      if (type === "RequestedToCapacityRatio") return Math.round(Number(sum) / Number(weights));
      return Number(sum / weights);
    });
}

function resourceScore(configured: ScoringStrategy, wanted: bigint, all: bigint): bigint {
  if (configured.type === "LeastAllocated") return wanted > all ? 0n : ((all - wanted) * 100n) / all;
  if (configured.type !== "RequestedToCapacityRatio") return ((wanted > all ? all : wanted) * 100n) / all;
  const u = wanted > all ? 100n : (wanted * 100n) / all;
  const points = configured.shape.map(
    ({ utilization, score }) => [BigInt(utilization), BigInt(score * 10)] as const,
  );
  const after = points.findIndex(([x]) => u <= x);
  if (after < 0) return points[points.length - 1]?.[1] ?? 0n;
  const [x1, y1] = points[after] as readonly [bigint, bigint];
  if (after === 0) return y1;
  const [x0, y0] = points[after - 1] as readonly [bigint, bigint];
  return y0 + ((y1 - y0) * (u - x0)) / (x1 - x0);
}

function small(world: World): SmallFramework {
  const cluster = new SmallFramework();
  for (const [i, { fixture, pods: on }] of world.nodes.entries()) {
    const id = cluster.node(`n${i}`, fixture);
    for (const pod of on) cluster.on(id, pod);
  }
  return cluster;
}

/** Generating a world takes longer than checking it, so all plugins share them. */
const WORLDS = await fc.sample(worlds, { numRuns: RUNS, seed: SEED });

describe.each(FILTERS.map(([factory, reference]) => [factory.name, factory, reference] as const))(
  "%s",
  (name, factory, reference) => {
    it("rejects the same nodes as the reference implementation, with the same reasons", () => {
      const seen = new Set<string>();
      for (const [index, world] of WORLDS.entries()) {
        const cluster = small(world);
        const pod = cluster.pod(world.pod);
        const plugin = cluster.plugin(factory);
        const expected = world.nodes.map((node, i) => reference(node, world.pod, `n${i}`));
        const answer = plugin.preFilter?.(cluster.cache, pod);
        if (answer?.kind === "reject") {
          // PreFilter rejects a pod whose node affinity requires contradictory node names. The reference
          // implementation must then reject every node.
          // Verbatim from kube-scheduler.
          expect(new Set(expected)).toEqual(
            new Set(["UaU node(s) didn't match Pod's node affinity/selector"]),
          );
          continue;
        }
        for (const fixture of expected) seen.add(fixture.slice(0, 12));
        expect(verdicts(plugin, cluster.cache, pod), `world ${index}`).toEqual(expected);
      }
      expect(seen.size, `${name} rejects some nodes and accepts others`).toBeGreaterThan(1);
    });
  },
);

describe.each(
  SCORES.map(
    ([factory, args, reference], i) => [`${factory.name} (${i})`, factory, args, reference] as const,
  ),
)("%s", (_name, factory, args, reference) => {
  it("scores nodes like the reference implementation", () => {
    const seen = new Set<number>();
    for (const [index, world] of WORLDS.entries()) {
      const cluster = small(world);
      const nodes = Int32Array.from(world.nodes.keys());
      const scores = scoresOf(cluster.plugin(factory, args), cluster.cache, cluster.pod(world.pod), nodes);
      const expected = reference(world);
      for (const score of expected ?? []) seen.add(score);
      expect(scores?.raw, `world ${index}`).toEqual(expected);
    }
    expect(seen.size).toBeGreaterThan(2);
  });
});

describe("SchedulingGates", () => {
  it("holds back a pod with any gate, and names all gates in order", async () => {
    await fc.assert(
      fc.property(pods, (fixture) => {
        const cluster = new SmallFramework({ a: "1" });
        const rejection = cluster.plugin(schedulingGates).preEnqueue?.(cluster.pod(fixture));
        const gates = fixture.gates ?? [];
        const expected =
          gates.length === 0 ? undefined : [`waiting for scheduling gates: [${gates.join(" ")}]`];
        expect(rejection?.reasons).toEqual(expected);
      }),
      { numRuns: 50, seed: SEED },
    );
  });
});
