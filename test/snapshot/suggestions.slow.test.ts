/**
 * A property test: each fix that `explain` suggests for a Pending pod must be enough to make that pod
 * schedulable.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { pendingPods } from "../../src/placement/schedule.ts";
import { applyChanges, type Change } from "../../src/snapshot/changes.ts";
import { Explainer } from "../../src/snapshot/explain.ts";
import { clusterOf, type Json, nodeJson, objectsOf, podJson } from "./support.ts";

const ZONE = "topology.kubernetes.io/zone";
const HOSTNAME = "kubernetes.io/hostname";
const GPU = "example.com/gpu";

const taints = fc.subarray([
  { key: "dedicated", value: "gpu", effect: "NoSchedule" },
  { key: "maintenance", value: "", effect: "NoExecute" },
  { key: "slow", value: "true", effect: "PreferNoSchedule" },
]);

const nodes = fc
  .array(
    fc.record({
      cpu: fc.constantFrom("1", "2", "4"),
      memory: fc.constantFrom("2Gi", "4Gi"),
      pods: fc.constantFrom("2", "4", "8"),
      zone: fc.constantFrom("a", "b", "c", undefined),
      disk: fc.constantFrom("ssd", "hdd", undefined),
      taints: fc.oneof({ weight: 3, arbitrary: fc.constant([]) }, { weight: 1, arbitrary: taints }),
      unschedulable: fc.oneof({ weight: 5, arbitrary: fc.constant(false) }, fc.constant(true)),
      gpus: fc.constantFrom("0", "0", "2"),
    }),
    { minLength: 1, maxLength: 5 },
  )
  .map((list) =>
    list.map(({ disk, gpus, zone, ...node }, index) =>
      nodeJson(`n${index}`, {
        ...node,
        ...(zone === undefined ? {} : { zone }),
        labels: { ...(disk === undefined ? {} : { disk }), rank: String(index) },
        more: gpus === "0" ? {} : { [GPU]: gpus },
      }),
    ),
  );

const labels = fc.constantFrom({ app: "a" }, { app: "b" }, {});
const selector = fc.constantFrom({ matchLabels: { app: "a" } }, { matchLabels: { app: "b" } }, {});
const topologyKey = fc.constantFrom(ZONE, HOSTNAME, "rack");

const requirement = fc.constantFrom<Json>(
  { key: "disk", operator: "In", values: ["ssd", "nvme"] },
  { key: "disk", operator: "Exists" },
  { key: "disk", operator: "DoesNotExist" },
  { key: "disk", operator: "NotIn", values: ["hdd"] },
  { key: "rank", operator: "Gt", values: ["2"] },
  { key: "rank", operator: "Lt", values: ["2"] },
);

/** Random scheduling constraints of a pod, each of which is optional. */
const specs = fc
  .record(
    {
      nodeSelector: fc.constantFrom({ disk: "ssd" }, { disk: "nvme" }),
      nodeAffinity: fc.oneof(
        fc
          .array(requirement, { minLength: 1, maxLength: 2 })
          .map((matchExpressions) => [{ matchExpressions }]),
        fc.constant([{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n0"] }] }]),
      ),
      podAffinity: fc.array(fc.record({ topologyKey, labelSelector: selector }), {
        minLength: 1,
        maxLength: 2,
      }),
      podAntiAffinity: fc.array(fc.record({ topologyKey, labelSelector: selector }), {
        minLength: 1,
        maxLength: 2,
      }),
      spread: fc.uniqueArray(
        fc.record({
          topologyKey,
          labelSelector: selector,
          maxSkew: fc.constantFrom(1, 2),
          whenUnsatisfiable: fc.constant("DoNotSchedule"),
          minDomains: fc.constantFrom(1, 3),
        }),
        { minLength: 1, maxLength: 2, selector: (constraint) => constraint.topologyKey },
      ),
      port: fc.constantFrom(80, 443),
      gates: fc.constant([{ name: "example.com/quota" }]),
      hostNetwork: fc.constant(true),
    },
    { requiredKeys: [] },
  )
  .map(({ nodeAffinity, podAffinity, podAntiAffinity, spread, port, gates, hostNetwork, ...spec }) => {
    const required = "requiredDuringSchedulingIgnoredDuringExecution";
    const affinity = {
      ...(nodeAffinity && { nodeAffinity: { [required]: { nodeSelectorTerms: nodeAffinity } } }),
      ...(podAffinity && { podAffinity: { [required]: podAffinity } }),
      ...(podAntiAffinity && { podAntiAffinity: { [required]: podAntiAffinity } }),
    };
    return {
      port,
      spec: {
        ...spec,
        affinity,
        ...(spread && { topologySpreadConstraints: spread }),
        ...(gates && { schedulingGates: gates }),
        ...(hostNetwork && { hostNetwork }),
      },
    };
  });

const pods = fc.record({
  cpu: fc.constantFrom("100m", "500m", "900m", "1500m", "3"),
  memory: fc.constantFrom("128Mi", "1Gi", "3Gi"),
  gpus: fc.constantFrom("0", "0", "0", "1"),
  labels,
  priority: fc.constantFrom(0, 0, 10),
  spec: specs,
  /**
   * Selects the node for a pod that is already bound, modulo the number of nodes. The node need not satisfy
   * the pod's constraints.
   */
  at: fc.nat(),
  daemon: fc.oneof({ weight: 5, arbitrary: fc.constant(false) }, fc.constant(true)),
});
type RandomPod = typeof pods extends fc.Arbitrary<infer Pod> ? Pod : never;

function podOf(name: string, pod: RandomPod, node?: string): Json {
  const { cpu, memory, gpus, priority, spec, daemon } = pod;
  const ports =
    spec.port === undefined ? [] : [{ containerPort: spec.port, hostPort: spec.port, protocol: "TCP" }];
  const requests = { cpu, memory, ...(gpus === "0" ? {} : { [GPU]: gpus }) };
  const limits = gpus === "0" ? {} : { [GPU]: gpus };
  const { schedulingGates, ...bound } = spec.spec;
  return podJson(name, {
    labels: pod.labels,
    priority,
    ...(node === undefined ? {} : { node }),
    ...(daemon && node !== undefined ? { owner: { kind: "DaemonSet", name: "agent" } } : {}),
    spec: {
      ...(node === undefined ? spec.spec : bound),
      containers: [{ name: "main", image: "app:1", ports, resources: { requests, limits } }],
    },
  });
}

const snapshots = fc.record({
  nodes,
  bound: fc.array(pods, { maxLength: 8 }),
  pending: fc.array(pods, { minLength: 1, maxLength: 3 }),
});

const SEED = 7;
/** Among the first 40 snapshots, these are cheap and together need every kind of change. */
const COVERING_SNAPSHOTS = [3, 14, 15, 16, 17, 18, 19, 24, 25, 27, 33, 34, 38];

/** `npm run nightly` sets SEATRIAL_CASES, and then runs all of that many snapshots. */
async function selectedCases() {
  const { SEATRIAL_CASES } = process.env;
  if (SEATRIAL_CASES !== undefined) return { seed: SEED, numRuns: Number(SEATRIAL_CASES) };
  const sampled = await fc.sample(fc.tuple(snapshots), { seed: SEED, numRuns: 40 });
  const examples = sampled.filter((_, index) => COVERING_SNAPSHOTS.includes(index));
  return { examples, numRuns: examples.length };
}

function gone(pod: string): Change {
  return { kind: "removePod", pod, node: "" };
}

describe("a suggestion", () => {
  it("makes the pod schedulable by itself, and needs each of its changes", async () => {
    const kinds = new Map<string, number>();
    const cases = await selectedCases();
    let unschedulable = 0;
    let helped = 0;
    await fc.assert(
      fc.property(snapshots, (snapshot) => {
        const objects = objectsOf([
          ...snapshot.nodes,
          ...snapshot.bound.map((pod, index) =>
            podOf(`bound-${index}`, pod, `n${pod.at % snapshot.nodes.length}`),
          ),
          ...snapshot.pending.map((pod, index) => podOf(`pending-${index}`, pod)),
        ]);
        const cluster = clusterOf(objects);
        const explainer = new Explainer(cluster);
        for (const { key } of pendingPods(cluster)) {
          const { verdict, suggestions } = explainer.explain(key);
          if (verdict.kind === "schedulable") {
            expect(suggestions).toEqual([]);
            continue;
          }
          unschedulable++;
          if (suggestions.length > 0) helped++;
          for (const { changes, nodes: opened, evicts } of suggestions) {
            for (const { kind } of changes) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
            if (evicts !== undefined) {
              // This suggestion raises the pod's priority, so the pods that it would preempt are removed
              // before the check.
              const after = applyChanges(applyChanges(objects, changes), evicts.map(gone));
              expect(feasibleAfter(after, [], key)).toEqual(expect.arrayContaining([...opened]));
              continue;
            }
            expect(opened.length).toBeGreaterThan(0);
            expect(feasibleAfter(objects, changes, key)).toEqual(expect.arrayContaining([...opened]));
            for (const change of changes) {
              const others = changes.filter((other) => other !== change);
              // Each change must be necessary: without it, the pod must not fit on at least one of the
              // suggested nodes.
              expect(feasibleAfter(objects, others, key)).not.toEqual(expect.arrayContaining([...opened]));
            }
          }
        }
      }),
      cases,
    );
    // More than 95 % of the unschedulable pods must get a suggestion, and each kind of change listed below
    // must occur.
    expect(unschedulable).toBeGreaterThan(cases.numRuns);
    expect(helped / unschedulable).toBeGreaterThan(0.95);
    expect([...kinds.keys()].sort()).toEqual([
      "addNode",
      "addToleration",
      "changeHostPort",
      "honorNodeTaints",
      "increaseAllocatable",
      "labelNodes",
      "reduceRequest",
      "removeAffinityTerm",
      "removeNodeLabel",
      "removeNodeSelector",
      "removePod",
      "removeRequiredNodeAffinity",
      "removeSchedulingGates",
      "removeTaint",
      "setMaxSkew",
      "setNodeLabel",
      "setPriority",
      "softenSpreadConstraint",
      "uncordon",
    ]);
  });
});

/**
 * Applies the changes and returns the sorted names of the nodes on which the pod `key` fits. The list is
 * empty if the pod has scheduling gates.
 */
function feasibleAfter(
  objects: ReturnType<typeof objectsOf>,
  changes: Parameters<typeof applyChanges>[1],
  key: string,
): string[] {
  const cluster = clusterOf(applyChanges(objects, changes));
  const { info } = cluster.pod(key);
  const framework = cluster.framework(info);
  if (framework?.preEnqueue(info) !== undefined) return [];
  const { nodes: answers } = framework?.diagnose(info) ?? { nodes: [] };
  return answers
    .flatMap(({ kind, node }) => (kind === "feasible" ? [cluster.cache.node(node).name] : []))
    .sort();
}
