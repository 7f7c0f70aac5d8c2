import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { TopologySpreadConstraint } from "../../src/kube/api/affinity.ts";
import type { LabelSelector } from "../../src/kube/api/metadata.ts";
import { compileLabelSelector } from "../../src/kube/api/selectors.ts";
import { isTolerated, type Taint } from "../../src/kube/api/tolerations.ts";
import type { PodTopologySpreadArgs } from "../../src/policies/args.ts";
import { podTopologySpread } from "../../src/policies/kubernetes/pod-topology-spread.ts";
import { DomainCounts } from "../../src/policies/kubernetes/spread-filter.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { checkIncremental } from "./incremental.ts";
import { NAMESPACES, nodes, pods, spreadConstraints } from "./random-clusters.ts";
import {
  filterAll,
  SmallCluster,
  scoreAll,
  selector,
  spreadOver,
  type TestNode,
  type TestPod,
} from "./small-cluster.ts";

const OK = "ok";
// Verbatim from kube-scheduler.
const SKEW = "U node(s) didn't match pod topology spread constraints";
const MISSING = "UaU node(s) didn't match pod topology spread constraints (missing required label)";

const A: TestPod = { labels: { app: "a" } };
const B: TestPod = { labels: { app: "b" } };

function node(
  name: string,
  zone: string | undefined,
  existing: readonly TestPod[],
  rest: Partial<TestNode> = {},
) {
  const labels = {
    [LABEL_HOSTNAME]: name,
    ...(zone !== undefined && { [LABEL_ZONE]: zone }),
    ...rest.labels,
  };
  return { name, pods: existing, ...rest, labels };
}

function filtered(testNodes: readonly TestNode[], pod: TestPod, args?: PodTopologySpreadArgs): string[] {
  const cluster = new SmallCluster(testNodes);
  return filterAll(cluster.plugin(podTopologySpread, args), cluster.cache, cluster.pod(pod));
}

function scored(
  testNodes: readonly TestNode[],
  pod: TestPod,
  feasible?: readonly number[],
  args?: PodTopologySpreadArgs,
) {
  const cluster = new SmallCluster(testNodes);
  const nodes = feasible === undefined ? cluster.nodes : Int32Array.from(feasible);
  return scoreAll(cluster.plugin(podTopologySpread, args), cluster.cache, cluster.pod(pod), nodes);
}

describe("PodTopologySpread filters nodes", () => {
  // Zone a has 2 matching pods on two nodes, and zone b has 1. Some cases add an empty zone c.
  const zones = [node("n1", "a", [A, B]), node("n2", "a", [A]), node("n3", "b", [A])];
  const hard = (rest: Partial<TopologySpreadConstraint> = {}, pod: TestPod = A) => ({
    ...pod,
    spread: [spreadOver(LABEL_ZONE, rest)],
  });

  it.each<[string, readonly TestNode[], TestPod, string[]]>([
    ["count 2 + self 1 - min 1 = 2 is more than maxSkew 1", zones, hard(), [SKEW, SKEW, OK]],
    ["maxSkew 2 allows a skew of 2", zones, hard({ maxSkew: 2 }), [OK, OK, OK]],
    ["a pod outside its own selector adds nothing", zones, hard({}, B), [OK, OK, OK]],
    [
      "an empty third zone lowers the minimum to 0",
      [...zones, node("n4", "c", [])],
      hard(),
      [SKEW, SKEW, SKEW, OK],
    ],
    ["fewer domains than minDomains make the minimum 0", zones, hard({ minDomains: 3 }), [SKEW, SKEW, SKEW]],
    ["exactly minDomains domains keep the real minimum", zones, hard({ minDomains: 2 }), [SKEW, SKEW, OK]],
    [
      "a node without the key is rejected as unresolvable",
      [...zones, node("n4", undefined, [])],
      hard(),
      [SKEW, SKEW, OK, MISSING],
    ],
    [
      "pods on a node without the key are not counted",
      [node("n1", "a", []), node("n2", undefined, [A])],
      hard(),
      [OK, MISSING],
    ],
    [
      "terminating pods are not counted",
      [node("n1", "a", [{ ...A, terminating: true }]), node("n2", "b", [])],
      hard(),
      [OK, OK],
    ],
    [
      "only its own namespace counts",
      [node("n1", "a", [{ ...A, namespace: "other" }]), node("n2", "b", [])],
      hard(),
      [OK, OK],
    ],
    [
      "an empty selector counts no existing pod but matches the incoming pod",
      zones,
      hard({ labelSelector: selector({}) }),
      [OK, OK, OK],
    ],
    ["soft constraints reject no node", zones, hard({ whenUnsatisfiable: "ScheduleAnyway" }), [OK, OK, OK]],
  ])("%s", (_, testNodes, pod, expected) => {
    expect(filtered(testNodes, pod)).toEqual(expected);
  });

  it("counts no pod for an absent selector, not even the incoming pod", () => {
    const { labelSelector, ...without } = spreadOver(LABEL_ZONE);
    expect(labelSelector).toBeDefined();
    // Every domain counts 0 and the pod does not match itself, so the skew is 0 everywhere.
    expect(filtered(zones, { ...A, spread: [without] })).toEqual([OK, OK, OK]);
  });

  it("narrows the selector to the pod's own values for the matchLabelKeys that it has", () => {
    const old = { labels: { app: "a", rev: "1" } };
    const testNodes = [node("n1", "a", [old, old]), node("n2", "b", [])];
    const fresh = { labels: { app: "a", rev: "2" } };
    expect(filtered(testNodes, hard({ matchLabelKeys: ["rev"] }, fresh))).toEqual([OK, OK]);
    expect(filtered(testNodes, hard({ matchLabelKeys: ["rev"] }, old))).toEqual([SKEW, OK]);
    expect(filtered(testNodes, hard({ matchLabelKeys: ["rev"] }, A))).toEqual([SKEW, OK]);
  });

  it("does not count nodes outside the pod's node selector, unless nodeAffinityPolicy is Ignore", () => {
    const big = { labels: { size: "big" } };
    const testNodes = [node("n1", "a", [A], big), node("n2", "b", [A, A], big), node("n3", "c", [])];
    const pod = { ...A, nodeSelector: { size: "big" } };
    // With the default policy Honor, only zones a (1 pod) and b (2 pods) are eligible, so the minimum is 1.
    // Zone c is left out of the minimum, and its node passes this filter with a count of 0.
    expect(filtered(testNodes, hard({}, pod))).toEqual([OK, SKEW, OK]);
    // With the policy Ignore, the empty zone c is eligible too. The minimum is then 0, so zones a and b
    // exceed maxSkew.
    expect(filtered(testNodes, hard({ nodeAffinityPolicy: "Ignore" }, pod))).toEqual([SKEW, SKEW, OK]);
  });

  it("counts tainted nodes, unless nodeTaintsPolicy is Honor and the pod does not tolerate them", () => {
    const gpu: Taint = { key: "gpu", value: "", effect: "NoSchedule" };
    const testNodes = [node("n1", "a", [A]), node("n2", "b", [], { taints: [gpu] })];
    const tolerant = {
      ...A,
      tolerations: [{ key: "gpu", operator: "Exists" as const, value: "", effect: "" as const }],
    };
    expect(filtered(testNodes, hard())).toEqual([SKEW, OK]);
    expect(filtered(testNodes, hard({ nodeTaintsPolicy: "Honor" }))).toEqual([OK, OK]);
    expect(filtered(testNodes, hard({ nodeTaintsPolicy: "Honor" }, tolerant))).toEqual([SKEW, OK]);
    const preferred = [
      node("n1", "a", [A]),
      node("n2", "b", [], { taints: [{ ...gpu, effect: "PreferNoSchedule" }] }),
    ];
    expect(filtered(preferred, hard({ nodeTaintsPolicy: "Honor" }))).toEqual([SKEW, OK]);
  });

  it("counts only nodes with the keys of all hard constraints, and reports the first violated constraint", () => {
    const testNodes = [
      node("n1", "a", [A, A]),
      node("n2", "b", []),
      { name: "n3", labels: { [LABEL_ZONE]: "c" } },
    ];
    const zone = spreadOver(LABEL_ZONE);
    const host = spreadOver(LABEL_HOSTNAME);
    expect(filtered(testNodes, { ...A, spread: [zone, host] })).toEqual([SKEW, OK, MISSING]);
    // Node n3 has no hostname label, so its zone c does not count as a domain. With one pod in zone b, the
    // minimum over zones a and b is 1.
    const more = [
      node("n1", "a", [A, A]),
      node("n2", "b", [A]),
      { name: "n3", labels: { [LABEL_ZONE]: "c" } },
    ];
    expect(filtered(more, { ...A, spread: [{ ...zone, maxSkew: 2 }, host] })).toEqual([SKEW, OK, MISSING]);
    expect(
      filtered([node("n1", undefined, [A, A]), node("n2", "b", [])], { ...A, spread: [host, zone] }),
    ).toEqual([
      // Node n1 has no zone label, so its pods are not counted for the hostname constraint either. It passes
      // that constraint, and the zone constraint then rejects it for the missing label.
      MISSING,
      OK,
    ]);
  });

  it("uses the configured default constraints with the owners' selector if the pod has none", () => {
    const args: PodTopologySpreadArgs = {
      defaultingType: "List",
      defaultConstraints: [spreadOver(LABEL_ZONE)],
    };
    const owned = { ...A, defaultSpreadSelector: compileLabelSelector(selector({ app: "a" })) };
    expect(filtered(zones, owned, args)).toEqual([SKEW, SKEW, OK]);
    expect(filtered(zones, A, args)).toEqual([OK, OK, OK]);
    const soft = {
      ...owned,
      spread: [spreadOver(LABEL_ZONE, { whenUnsatisfiable: "ScheduleAnyway" as const })],
    };
    expect(filtered(zones, soft, args), "any explicit constraint replaces the defaults").toEqual([
      OK,
      OK,
      OK,
    ]);
  });
});

describe("PodTopologySpread scores nodes", () => {
  const soft = (topologyKey: string, rest: Partial<TopologySpreadConstraint> = {}) =>
    spreadOver(topologyKey, { whenUnsatisfiable: "ScheduleAnyway", ...rest });
  const three = [node("n1", "a", [A]), node("n2", "a", []), node("n3", "b", [])];

  it("weights the pods of a zone by ln(zones + 2)", () => {
    // The raw score is the zone's matching pods times ln(zones + 2), rounded. Zone a has one pod and scores
    // round(ln 4) = 1, and zone b scores 0. Normalisation reverses the order, so zone b gets 100.
    expect(scored(three, { ...A, spread: [soft(LABEL_ZONE)] })).toEqual({
      raw: [1, 1, 0],
      normalised: [0, 0, 100],
    });
  });

  it("counts a hostname constraint on the node itself, and weights it by the number of feasible nodes", () => {
    // The matching pod on n1 has the weight ln(feasible nodes + 2). With three feasible nodes, ln 5 = 1.609
    // rounds to 2. With two, ln 4 = 1.386 rounds to 1.
    const pod = { ...A, spread: [soft(LABEL_HOSTNAME)] };
    expect(scored(three, pod)).toEqual({ raw: [2, 0, 0], normalised: [0, 100, 100] });
    expect(scored(three, pod, [0, 1])).toEqual({ raw: [1, 0], normalised: [0, 100] });
  });

  it("adds maxSkew - 1 for each constraint", () => {
    // The raw score is the zone's matching pods × ln 4, plus maxSkew - 1 = 3. That rounds to 4 in zone a and
    // 3 in zone b. Normalisation computes 100 × (max + min - raw) / max, which gives 75 and 100.
    const pod = { ...A, spread: [soft(LABEL_ZONE, { maxSkew: 4 })] };
    expect(scored(three, pod)).toEqual({ raw: [4, 4, 3], normalised: [75, 75, 100] });
  });

  it("also counts pods on infeasible nodes, in domains that contain a feasible node", () => {
    // Only n2 (zone a) and n3 (zone b) are feasible, but the pod on n1 still counts for zone a.
    expect(scored(three, { ...A, spread: [soft(LABEL_ZONE)] }, [1, 2])?.raw).toEqual([1, 0]);
    // With only n3 feasible, there is one zone and it is empty. The raw score is 0, which normalises to 100.
    expect(scored(three, { ...A, spread: [soft(LABEL_ZONE)] }, [2])).toEqual({ raw: [0], normalised: [100] });
  });

  it("gives 0 to nodes that lack a key of the pod's own constraints, and does not count their pods", () => {
    const testNodes = [...three, node("n4", undefined, [A, A, A])];
    const pod = { ...A, spread: [soft(LABEL_ZONE), soft(LABEL_HOSTNAME)] };
    // Node n4 has no zone and is ignored, which leaves two zones and three hosts. A matching pod therefore
    // adds ln 4 to its zone and ln 5 to its host. Node n1 gets both (2.996, rounded to 3), n2 only the zone's
    // part (1.386, rounded to 1), and n3 nothing.
    expect(scored(testNodes, pod)).toEqual({ raw: [3, 1, 0, 0], normalised: [0, 66, 100, 0] });
    expect(scored(testNodes, pod, [3]), "all ignored").toEqual({ raw: [0], normalised: [0] });
  });

  it("spreads the pods of a Service by the system defaults, with maxSkew 3 for hostnames and 5 for zones", () => {
    const owned = { ...A, defaultSpreadSelector: compileLabelSelector(selector({ app: "a" })) };
    // Every node starts at 6, the sum of maxSkew - 1 for hostnames (2) and zones (4). The pod on n1 adds ln 5
    // to its host and ln 4 to its zone. After rounding, n1 scores 9, n2 scores 7 and n3 scores 6.
    // Normalisation computes 100 × (max + min - raw) / max, which gives 66, 88 and 100.
    expect(scored(three, owned)).toEqual({ raw: [9, 7, 6], normalised: [66, 88, 100] });
    expect(scored(three, A), "no selector, no constraints").toBeUndefined();
  });

  it("counts a missing zone as an extra domain under the system defaults, but adds no zone score for it", () => {
    const owned = { ...A, defaultSpreadSelector: compileLabelSelector(selector({ app: "a" })) };
    const testNodes = [node("n1", "a", [A, A]), node("n2", "b", []), node("n3", undefined, [A])];
    // There are three hosts and three zones (a, b and the missing one), so a matching pod adds ln 5 = 1.609
    // per constraint. Each constraint also adds maxSkew - 1, which is 2 for hostnames and 4 for zones. Node
    // n1 scores 4 × 1.609 + 6, rounded to 12, and n2 scores 6. Node n3 gets only the hostname part, 1.609 +
    // 2, rounded to 4. Normalisation computes 100 × (max + min - raw) / max.
    expect(scored(testNodes, owned)).toEqual({ raw: [12, 6, 4], normalised: [33, 83, 100] });
  });

  it("applies the inclusion policies to zone counts, but not to hostname counts", () => {
    const big = { labels: { size: "big" } };
    const testNodes = [node("n1", "a", [A, A]), node("n2", "a", [], big), node("n3", "b", [], big)];
    const pod = { ...A, nodeSelector: { size: "big" }, spread: [soft(LABEL_ZONE)] };
    expect(scored(testNodes, pod, [1, 2])?.raw).toEqual([0, 0]);
    const ignore = { ...pod, spread: [soft(LABEL_ZONE, { nodeAffinityPolicy: "Ignore" })] };
    // With the policy Ignore, the two pods on n1 count for zone a. Each has the weight ln 4, and 2.773 rounds
    // to 3.
    expect(scored(testNodes, ignore, [1, 2])?.raw).toEqual([3, 0]);
    expect(scored(testNodes, { ...pod, spread: [soft(LABEL_HOSTNAME)] })?.raw).toEqual([3, 0, 0]);
  });
});

describe("PodTopologySpread on random clusters", () => {
  const numRuns = gateOrNightly(100, 400);
  const existing = pods({});
  const incoming = pods({ spread: true });
  const hard = spreadConstraints.map((c) => ({ ...c, whenUnsatisfiable: "DoNotSchedule" as const }));
  const constrained = fc
    .tuple(incoming, fc.array(hard, { minLength: 1, maxLength: 3 }))
    .map(([pod, spread]) => ({ ...pod, spread }));

  it("rejects exactly the nodes that the reference implementation rejects", async () => {
    const seen = new Map<string, number>();
    await fc.assert(
      fc.property(nodes(existing), fc.oneof(incoming, constrained), (testNodes, pod) => {
        const cluster = new SmallCluster(testNodes, NAMESPACES);
        const plugin = cluster.plugin(podTopologySpread);
        const real = filterAll(plugin, cluster.cache, cluster.pod(pod));
        for (const answer of real) seen.set(answer, (seen.get(answer) ?? 0) + 1);
        expect(real).toEqual(referenceFilter(testNodes, pod));
      }),
      { numRuns, seed: 1 },
    );
    for (const answer of [OK, SKEW, MISSING]) expect(seen.get(answer), answer).toBeGreaterThan(numRuns / 8);
  });

  it("scores nodes like the reference implementation", async () => {
    const withDefaults = fc.tuple(incoming, fc.boolean()).map(([pod, owned]) => ({
      ...pod,
      ...(owned && { spread: [], defaultSpreadSelector: compileLabelSelector(selector({ app: "a" })) }),
    }));
    let compared = 0;
    await fc.assert(
      fc.property(nodes(existing), withDefaults, fc.nat({ max: 63 }), (testNodes, pod, mask) => {
        const feasible = [...testNodes.keys()].filter((i) => (mask >> i) % 2 === 0);
        if (feasible.length === 0) return;
        const cluster = new SmallCluster(testNodes, NAMESPACES);
        const plugin = cluster.plugin(podTopologySpread);
        const real = scoreAll(plugin, cluster.cache, cluster.pod(pod), Int32Array.from(feasible));
        if (real !== undefined) compared++;
        expect(real?.normalised).toEqual(referenceScore(testNodes, pod, feasible));
      }),
      { numRuns, seed: 2 },
    );
    expect(compared).toBeGreaterThan(numRuns / 4);
  });

  it("keeps its state equal to a fresh one while pods are added and removed", async () => {
    const runs = gateOrNightly(60, 250);
    expect(await checkIncremental(podTopologySpread, constrained, existing, runs)).toBeGreaterThan(
      0.8 * runs,
    );
  });

  it("tracks the minimum count through increments and decrements, and a clone does not affect its original", async () => {
    const steps = fc.array(fc.tuple(fc.nat({ max: 4 }), fc.boolean()), { maxLength: 30 });
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: -1, max: 3 }), { minLength: 5, maxLength: 5 }),
        steps,
        (counts, list) => {
          const original = DomainCounts.of(Int32Array.from(counts));
          const copy = original.clone();
          const plain = [...counts];
          for (const [domain, up] of list) {
            const count = plain[domain] as number;
            if (count === -1 || (!up && count === 0)) continue;
            plain[domain] = count + (up ? 1 : -1);
            copy.add(domain, up ? 1 : -1);
          }
          const registered = plain.filter((count) => count >= 0);
          expect(copy.minimum).toBe(registered.length === 0 ? 0 : Math.min(...registered));
          expect(copy).toEqual(DomainCounts.of(Int32Array.from(plain)));
          expect(original).toEqual(DomainCounts.of(Int32Array.from(counts)));
        },
      ),
      { numRuns: numRuns / 2, seed: 3 },
    );
  });
});

// ---- A slow reference implementation of PodTopologySpread in kube-scheduler v1.34.1. It reads the
// `TestNode` and `TestPod` fixtures directly.

function referenceFilter(testNodes: readonly TestNode[], pod: TestPod): string[] {
  const hard = (pod.spread ?? []).filter((c) => c.whenUnsatisfiable === "DoNotSchedule");
  return testNodes.map((candidate) => {
    for (const constraint of hard) {
      const value = candidate.labels?.[constraint.topologyKey];
      if (value === undefined) return MISSING;
      const counts = new Map<string, number>();
      for (const other of testNodes) {
        if (!hard.every((c) => other.labels?.[c.topologyKey] !== undefined)) continue;
        if (!isIncluded(constraint, pod, other)) continue;
        const domain = other.labels?.[constraint.topologyKey] ?? "";
        counts.set(domain, (counts.get(domain) ?? 0) + matching(constraint, pod, other));
      }
      const smallest = Math.min(...counts.values());
      const min = counts.size < (constraint.minDomains ?? 1) ? 0 : smallest;
      const self = compileLabelSelector(merged(constraint, pod))(pod.labels ?? {}) ? 1 : 0;
      if ((counts.get(value) ?? 0) + self - min > constraint.maxSkew) return SKEW;
    }
    return OK;
  });
}

function referenceScore(
  testNodes: readonly TestNode[],
  pod: TestPod,
  feasible: readonly number[],
): number[] | undefined {
  const explicit = (pod.spread ?? []).length > 0;
  const defaults = [spreadOver(LABEL_HOSTNAME, { maxSkew: 3 }), spreadOver(LABEL_ZONE, { maxSkew: 5 })];
  const constraints = explicit
    ? (pod.spread ?? []).filter((c) => c.whenUnsatisfiable === "ScheduleAnyway")
    : pod.defaultSpreadSelector === undefined
      ? []
      : defaults;
  if (constraints.length === 0) return undefined;
  const hasAll = (testNode: TestNode) =>
    constraints.every((c) => testNode.labels?.[c.topologyKey] !== undefined);
  const ignored = (testNode: TestNode) => explicit && !hasAll(testNode);
  const considered = feasible.map((i) => testNodes[i] as TestNode).filter((testNode) => !ignored(testNode));
  const raw = feasible.map((i) => {
    const testNode = testNodes[i] as TestNode;
    if (ignored(testNode)) return undefined;
    let sum = 0;
    for (const constraint of constraints) {
      const key = constraint.topologyKey;
      const value = testNode.labels?.[key];
      if (value === undefined) continue;
      const domains = new Set(considered.map((other) => other.labels?.[key] ?? ""));
      const size = key === LABEL_HOSTNAME ? considered.length : domains.size;
      const inDomain = testNodes.filter(
        (other) =>
          !ignored(other) && isIncluded(constraint, pod, other) && (other.labels?.[key] ?? "") === value,
      );
      const count =
        key === LABEL_HOSTNAME
          ? matching(constraint, pod, testNode)
          : inDomain.reduce((total, other) => total + matching(constraint, pod, other), 0);
      sum += count * Math.log(size + 2) + (constraint.maxSkew - 1);
    }
    return Math.floor(sum + 0.5);
  });
  const valid = raw.filter((score) => score !== undefined);
  const max = Math.max(...valid);
  const min = Math.min(...valid);
  return raw.map((score) => {
    if (score === undefined) return 0;
    return max === 0 ? 100 : Math.floor((100 * (max + min - score)) / max);
  });
}

function isIncluded(constraint: TopologySpreadConstraint, pod: TestPod, testNode: TestNode): boolean {
  const wanted = Object.entries(pod.nodeSelector ?? {});
  const fits = wanted.every(([key, value]) => testNode.labels?.[key] === value);
  if (constraint.nodeAffinityPolicy === "Honor" && !fits) return false;
  const repelling = (testNode.taints ?? []).filter((taint) => taint.effect !== "PreferNoSchedule");
  const tolerated = repelling.every((taint) => isTolerated(pod.tolerations ?? [], taint));
  return constraint.nodeTaintsPolicy !== "Honor" || tolerated;
}

/**
 * Counts the node's pods that match the constraint's selector, are in the namespace of `pod` and are not
 * terminating. An empty or absent selector counts no pods.
 */
function matching(constraint: TopologySpreadConstraint, pod: TestPod, testNode: TestNode): number {
  const labelSelector = merged(constraint, pod);
  if (labelSelector === undefined) return 0;
  const { matchLabels, matchExpressions } = labelSelector;
  if (Object.keys(matchLabels).length + matchExpressions.length === 0) return 0;
  const sameNamespace = (testNode.pods ?? []).filter(
    (other) => (other.namespace ?? "default") === (pod.namespace ?? "default") && !other.terminating,
  );
  return sameNamespace.filter((other) => compileLabelSelector(labelSelector)(other.labels ?? {})).length;
}

/**
 * Returns the constraint's label selector, extended to require the pod's own value for each of the
 * `matchLabelKeys` that the pod has.
 */
function merged(constraint: TopologySpreadConstraint, pod: TestPod): LabelSelector | undefined {
  const { labelSelector, matchLabelKeys } = constraint;
  if (labelSelector === undefined) return undefined;
  const added: Record<string, string> = {};
  for (const key of matchLabelKeys) {
    const value = pod.labels?.[key];
    if (value !== undefined) added[key] = value;
  }
  const own = Object.entries(labelSelector.matchLabels);
  const extra = Object.entries(added).map(([key, value]) => ({
    key,
    operator: "In" as const,
    values: [value],
  }));
  return {
    matchLabels: Object.fromEntries(own),
    matchExpressions: [...labelSelector.matchExpressions, ...extra],
  };
}
