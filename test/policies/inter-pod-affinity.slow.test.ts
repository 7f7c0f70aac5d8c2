import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { PodAffinityTerm } from "../../src/kube/api/affinity.ts";
import type { Labels } from "../../src/kube/api/metadata.ts";
import { compileLabelSelector } from "../../src/kube/api/selectors.ts";
import type { InterPodAffinityArgs } from "../../src/policies/args.ts";
import { interPodAffinity } from "../../src/policies/kubernetes/inter-pod-affinity.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { checkIncremental } from "./incremental.ts";
import { affinities, NAMESPACES, nodes, pods } from "./random-clusters.ts";
import {
  affinity,
  filterAll,
  SmallCluster,
  scoreAll,
  selector,
  type TestNode,
  type TestPod,
  term,
} from "./small-cluster.ts";

const OK = "ok";
// Verbatim from kube-scheduler.
const OWN_AFFINITY = "UaU node(s) didn't match pod affinity rules";
const OWN_ANTI_AFFINITY = "U node(s) didn't match pod anti-affinity rules";
const EXISTING = "U node(s) didn't satisfy existing pods anti-affinity rules";

const A: TestPod = { labels: { app: "a" } };
const B: TestPod = { labels: { app: "b" } };
const toA = term(LABEL_ZONE, selector({ app: "a" }));
const toB = term(LABEL_ZONE, selector({ app: "b" }));

function node(name: string, zone: string | undefined, existing: readonly TestPod[]): TestNode {
  const labels = { [LABEL_HOSTNAME]: name, ...(zone !== undefined && { [LABEL_ZONE]: zone }) };
  return { name, labels, pods: existing };
}

function filtered(testNodes: readonly TestNode[], pod: TestPod): string[] {
  const cluster = new SmallCluster(testNodes, NAMESPACES);
  return filterAll(cluster.plugin(interPodAffinity), cluster.cache, cluster.pod(pod));
}

function scored(
  testNodes: readonly TestNode[],
  pod: TestPod,
  args?: InterPodAffinityArgs,
  feasible?: readonly number[],
) {
  const cluster = new SmallCluster(testNodes, NAMESPACES);
  const chosen = feasible === undefined ? cluster.nodes : Int32Array.from(feasible);
  return scoreAll(cluster.plugin(interPodAffinity, args), cluster.cache, cluster.pod(pod), chosen);
}

const required = (...terms: PodAffinityTerm[]) => ({ affinity: affinity({ required: terms }) });
const requiredAnti = (...terms: PodAffinityTerm[]) => ({ affinity: affinity({ requiredAnti: terms }) });

describe("InterPodAffinity filters nodes", () => {
  // Zone a has a pod labelled app=a, and zone b has a pod labelled app=b. Node n4 has no zone label and runs
  // another app=a pod.
  const testNodes = [
    node("n1", "a", [A]),
    node("n2", "a", []),
    node("n3", "b", [B]),
    node("n4", undefined, [A]),
  ];

  it.each<[string, readonly TestNode[], TestPod, string[]]>([
    [
      "required affinity needs the topology key and a matching pod in the node's domain",
      testNodes,
      required(toA),
      [OK, OK, OWN_AFFINITY, OWN_AFFINITY],
    ],
    [
      "only a pod that matches all affinity terms counts",
      testNodes,
      required(toA, toB),
      [OWN_AFFINITY, OWN_AFFINITY, OWN_AFFINITY, OWN_AFFINITY],
    ],
    [
      "the first pod with affinity to its own labels may go to any node with the key",
      testNodes.slice(2, 4),
      { ...A, ...required(toA) },
      [OK, OWN_AFFINITY],
    ],
    [
      "the first-pod exception ends once a matching pod is counted",
      testNodes,
      { ...A, ...required(toA) },
      [OK, OK, OWN_AFFINITY, OWN_AFFINITY],
    ],
    [
      "the first-pod exception requires the pod to match its own terms",
      testNodes.slice(2, 3),
      { ...B, ...required(toA) },
      [OWN_AFFINITY],
    ],
    [
      "required anti-affinity rejects the domain of a matching pod, and accepts nodes without the key",
      testNodes,
      requiredAnti(toA),
      [OWN_ANTI_AFFINITY, OWN_ANTI_AFFINITY, OK, OK],
    ],
    [
      "any anti-affinity term is enough",
      testNodes,
      requiredAnti(toA, toB),
      [OWN_ANTI_AFFINITY, OWN_ANTI_AFFINITY, OWN_ANTI_AFFINITY, OK],
    ],
    [
      "terminating pods still count",
      [node("n1", "a", [{ ...A, terminating: true }])],
      requiredAnti(toA),
      [OWN_ANTI_AFFINITY],
    ],
    [
      "an absent selector matches no pod",
      testNodes,
      requiredAnti(term(LABEL_ZONE, undefined)),
      [OK, OK, OK, OK],
    ],
    [
      "an empty selector matches every pod",
      testNodes,
      requiredAnti(term(LABEL_ZONE, selector({}))),
      [OWN_ANTI_AFFINITY, OWN_ANTI_AFFINITY, OWN_ANTI_AFFINITY, OK],
    ],
    [
      "an existing pod's anti-affinity keeps others out of its domain",
      [node("n1", "a", [{ ...B, ...requiredAnti(toA) }]), node("n2", "a", []), node("n3", "b", [])],
      A,
      [EXISTING, EXISTING, OK],
    ],
    [
      "an existing pod's anti-affinity does not affect pods that it does not select",
      [node("n1", "a", [{ ...B, ...requiredAnti(toA) }])],
      B,
      [OK],
    ],
    [
      "own affinity is checked before own anti-affinity",
      [node("n1", "a", [B])],
      { affinity: affinity({ required: [toA], requiredAnti: [toB] }) },
      [OWN_AFFINITY],
    ],
    [
      "own anti-affinity is checked before that of existing pods",
      [node("n1", "a", [{ ...B, ...requiredAnti(toA) }])],
      { ...A, ...requiredAnti(toB) },
      [OWN_ANTI_AFFINITY],
    ],
    [
      "preferred terms reject no node",
      testNodes,
      { affinity: affinity({ preferredAnti: [{ weight: 100, podAffinityTerm: toA }] }) },
      [OK, OK, OK, OK],
    ],
  ])("%s", (_, cluster, pod, expected) => {
    expect(filtered(cluster, pod)).toEqual(expected);
  });

  it("counts a pod twice for two terms with one key, and removes both counts with the pod", () => {
    const cluster = new SmallCluster([node("n1", "a", [A])]);
    const plugin = cluster.plugin(interPodAffinity);
    const pod = cluster.pod(requiredAnti(toA, toA));
    const fresh = plugin.preFilter?.(cluster.cache, pod);
    if (fresh?.kind !== "state") throw new Error("PreFilter has a state");
    const [existing] = cluster.cache.podsOn(0);
    if (existing === undefined) throw new Error("the node has a pod");
    plugin.removePod?.(fresh.state, cluster.cache, pod, existing, 0);
    expect(plugin.filter?.(cluster.cache, pod, 0, fresh.state)).toBeUndefined();
  });

  it.each<[string, Partial<PodAffinityTerm>, readonly string[]]>([
    ["an empty list means the pod's own namespace", {}, ["default"]],
    ["a list means the listed namespaces", { namespaces: ["other", "bare"] }, ["other", "bare"]],
    [
      "an empty selector means all namespaces",
      { namespaceSelector: selector({}) },
      ["default", "other", "bare"],
    ],
    [
      "a selector means the namespaces with these labels",
      { namespaceSelector: selector({ team: "blue" }) },
      ["other"],
    ],
    [
      "a list and a selector are combined",
      { namespaces: ["bare"], namespaceSelector: selector({ team: "blue" }) },
      ["other", "bare"],
    ],
  ])("namespaces of a term: %s", (_, rest, reached) => {
    for (const namespace of ["default", "other", "bare"]) {
      const own = { ...requiredAnti(term(LABEL_ZONE, selector({ app: "a" }), rest)) };
      const expected = reached.includes(namespace);
      expect(filtered([node("n1", "a", [{ ...A, namespace }])], own), `${namespace}, own term`).toEqual([
        expected ? OWN_ANTI_AFFINITY : OK,
      ]);
      // Now swap the roles. An existing pod in "default" has the term, and the incoming pod is in
      // `namespace`.
      expect(filtered([node("n1", "a", [own])], { ...A, namespace }), `${namespace}, existing term`).toEqual([
        expected ? EXISTING : OK,
      ]);
    }
  });

  it("treats a namespace selector that accepts empty labels as matching all namespaces, as v1.34.1 does for incoming pods", () => {
    const notBlue = {
      matchLabels: {},
      matchExpressions: [{ key: "team", operator: "NotIn" as const, values: ["blue"] }],
    };
    const own = requiredAnti(term(LABEL_ZONE, selector({ app: "a" }), { namespaceSelector: notBlue }));
    const inOther = { ...A, namespace: "other" };
    expect(filtered([node("n1", "a", [inOther])], own)).toEqual([OWN_ANTI_AFFINITY]);
    expect(filtered([node("n1", "a", [own])], inOther), "existing pods' terms are not affected").toEqual([
      OK,
    ]);
  });
});

describe("InterPodAffinity scores nodes", () => {
  const testNodes = [
    node("n1", "a", [A, A]),
    node("n2", "a", []),
    node("n3", "b", [A, B]),
    node("n4", undefined, []),
  ];
  const weighted = (weight: number, podAffinityTerm: PodAffinityTerm) => ({ weight, podAffinityTerm });

  it("adds the weight of a preferred term for each matching pod in the domain", () => {
    // The raw score is the weight 7 times the number of matching pods in the node's zone: 14 in zone a, 7 in
    // zone b, and 0 without a zone. Normalisation maps 0..14 to 0..100, so 7 becomes 50.
    const pod = { affinity: affinity({ preferred: [weighted(7, toA)] }) };
    expect(scored(testNodes, pod)).toEqual({ raw: [14, 14, 7, 0], normalised: [100, 100, 50, 0] });
  });

  it("subtracts the weight of preferred anti-affinity, and normalises from the lowest score", () => {
    // Each app=a pod in the node's zone subtracts 3, and each app=b pod subtracts 5. That gives -6 in zone a,
    // -8 in zone b, and 0 without a zone. Normalisation maps -8..0 to 0..100, so -6 becomes 25.
    const pod = { affinity: affinity({ preferredAnti: [weighted(3, toA), weighted(5, toB)] }) };
    expect(scored(testNodes, pod)).toEqual({ raw: [-6, -6, -8, 0], normalised: [25, 25, 0, 100] });
  });

  it("truncates in floating point, so that 29 of 100 becomes 28", () => {
    // Normalisation computes 100 * (29 / 100), which is 28.999999999999996 in floating point and is truncated
    // to 28.
    const terms = [weighted(100, toA), weighted(29, toB)];
    const three = [node("n1", "a", [A]), node("n2", "b", [B]), node("n3", "c", [])];
    expect(scored(three, { affinity: affinity({ preferred: terms }) })?.normalised).toEqual([100, 28, 0]);
  });

  it("counts the preferred terms of existing pods that match the incoming pod", () => {
    const fond = { ...B, affinity: affinity({ preferred: [weighted(10, toA)] }) };
    const averse = { ...B, affinity: affinity({ preferredAnti: [weighted(4, toA)] }) };
    const cluster = [node("n1", "a", [fond]), node("n2", "b", [averse]), node("n3", "c", [])];
    expect(scored(cluster, A)).toEqual({ raw: [10, -4, 0], normalised: [100, 0, 28] });
    expect(scored(cluster, B), "no term selects B").toBeUndefined();
  });

  it("counts existing pods' required affinity with hardPodAffinityWeight", () => {
    const bound = { ...A, ...required(toA) };
    const cluster = [node("n1", "a", [bound, bound]), node("n2", "b", [])];
    const args = (hardPodAffinityWeight: number) => ({
      hardPodAffinityWeight,
      ignorePreferredTermsOfExistingPods: false,
    });
    expect(scored(cluster, A)?.raw).toEqual([2, 0]);
    expect(scored(cluster, A, args(50))?.raw).toEqual([100, 0]);
    expect(scored(cluster, A, args(0))).toBeUndefined();
  });

  it("skips a pod without preferred terms, including the hard weight, when ignorePreferredTermsOfExistingPods is set", () => {
    const args = { hardPodAffinityWeight: 5, ignorePreferredTermsOfExistingPods: true };
    const cluster = [node("n1", "a", [{ ...A, ...required(toA) }]), node("n2", "b", [B])];
    expect(scored(cluster, A, args)).toBeUndefined();
    const own = { ...A, affinity: affinity({ preferred: [weighted(2, toB)] }) };
    expect(scored(cluster, own, args)?.raw, "with own terms everything counts").toEqual([5, 2]);
  });

  it("gives all nodes 0 when their raw scores are equal", () => {
    const pod = { affinity: affinity({ preferred: [weighted(7, toA)] }) };
    expect(scored(testNodes, pod, undefined, [0, 1])).toEqual({ raw: [14, 14], normalised: [0, 0] });
  });
});

describe("InterPodAffinity on random clusters", () => {
  const numRuns = gateOrNightly(100, 400);
  const existing = pods({ affinity: true });
  const incoming = fc
    .tuple(pods({}), fc.option(affinities, { nil: undefined, freq: 4 }))
    .map(([pod, terms]) => ({ ...pod, ...(terms && { affinity: terms }) }));

  it("rejects exactly the nodes that the reference implementation rejects", async () => {
    const seen = new Map<string, number>();
    await fc.assert(
      fc.property(nodes(existing, 3), incoming, (testNodes, pod) => {
        const real = filtered(testNodes, pod);
        for (const answer of real) seen.set(answer, (seen.get(answer) ?? 0) + 1);
        expect(real).toEqual(referenceFilter(testNodes, pod));
      }),
      { numRuns, seed: 11 },
    );
    for (const answer of [OK, OWN_AFFINITY, OWN_ANTI_AFFINITY, EXISTING]) {
      expect(seen.get(answer), answer).toBeGreaterThan(numRuns / 8);
    }
  });

  it("scores nodes like the reference implementation", async () => {
    const settings = fc.record({
      hardPodAffinityWeight: fc.constantFrom(0, 1, 40),
      ignorePreferredTermsOfExistingPods: fc.boolean(),
    });
    let compared = 0;
    await fc.assert(
      fc.property(nodes(existing), incoming, settings, (testNodes, pod, args) => {
        const real = scored(testNodes, pod, args);
        if (real !== undefined) compared++;
        expect(real?.normalised).toEqual(referenceScore(testNodes, pod, args));
      }),
      { numRuns, seed: 12 },
    );
    expect(compared).toBeGreaterThan(numRuns / 2);
  });

  it("keeps its state equal to a fresh one while pods are added and removed", async () => {
    const runs = gateOrNightly(60, 300);
    expect(await checkIncremental(interPodAffinity, incoming, existing, runs)).toBeGreaterThan(runs / 2);
  });
});

// ---- A slow reference implementation of InterPodAffinity in kube-scheduler v1.34.1. It reads the `TestNode`
// and `TestPod` fixtures directly.

type Pair = `${string}=${string}`;

function referenceFilter(testNodes: readonly TestNode[], pod: TestPod): string[] {
  const affinityTerms = pod.affinity?.podAffinity?.required ?? [];
  const antiAffinityTerms = pod.affinity?.podAntiAffinity?.required ?? [];
  const [a, b, c] = [new Map<Pair, number>(), new Map<Pair, number>(), new Map<Pair, number>()];
  for (const { labels, existing } of placed(testNodes)) {
    if (matchesAll(affinityTerms, pod, existing)) for (const t of affinityTerms) count(a, labels, t);
    for (const t of antiAffinityTerms) if (selects(t, pod, existing, true)) count(b, labels, t);
    for (const t of existing.affinity?.podAntiAffinity?.required ?? []) {
      if (selects(t, existing, pod, false)) count(c, labels, t);
    }
  }
  return testNodes.map(({ labels = {} }) => {
    const has = (counts: Map<Pair, number>, t: PodAffinityTerm) =>
      (counts.get(`${t.topologyKey}=${labels[t.topologyKey] ?? ""}`) ?? 0) > 0;
    const keys = affinityTerms.every((t) => labels[t.topologyKey] !== undefined);
    const first = a.size === 0 && matchesAll(affinityTerms, pod, pod);
    if (affinityTerms.length > 0 && !(keys && (first || affinityTerms.every((t) => has(a, t)))))
      return OWN_AFFINITY;
    if (antiAffinityTerms.some((t) => labels[t.topologyKey] !== undefined && has(b, t)))
      return OWN_ANTI_AFFINITY;
    return Object.entries(labels).some(([key, value]) => (c.get(`${key}=${value}`) ?? 0) > 0) ? EXISTING : OK;
  });
}

function referenceScore(
  testNodes: readonly TestNode[],
  pod: TestPod,
  args: InterPodAffinityArgs,
): number[] | undefined {
  const preferred = pod.affinity?.podAffinity?.preferred ?? [];
  const preferredAnti = pod.affinity?.podAntiAffinity?.preferred ?? [];
  if (args.ignorePreferredTermsOfExistingPods && preferred.length + preferredAnti.length === 0)
    return undefined;
  const sums = new Map<Pair, number>();
  for (const { labels, existing } of placed(testNodes)) {
    const theirs = existing.affinity;
    for (const { weight, podAffinityTerm: t } of preferred) {
      if (selects(t, pod, existing, true)) count(sums, labels, t, weight);
    }
    for (const { weight, podAffinityTerm: t } of preferredAnti) {
      if (selects(t, pod, existing, true)) count(sums, labels, t, -weight);
    }
    for (const t of args.hardPodAffinityWeight > 0 ? (theirs?.podAffinity?.required ?? []) : []) {
      if (selects(t, existing, pod, false)) count(sums, labels, t, args.hardPodAffinityWeight);
    }
    for (const { weight, podAffinityTerm: t } of theirs?.podAffinity?.preferred ?? []) {
      if (selects(t, existing, pod, false)) count(sums, labels, t, weight);
    }
    for (const { weight, podAffinityTerm: t } of theirs?.podAntiAffinity?.preferred ?? []) {
      if (selects(t, existing, pod, false)) count(sums, labels, t, -weight);
    }
  }
  if (sums.size === 0) return undefined;
  const raw = testNodes.map(({ labels = {} }) =>
    Object.entries(labels).reduce((sum, [key, value]) => sum + (sums.get(`${key}=${value}`) ?? 0), 0),
  );
  const min = Math.min(...raw);
  const d = Math.max(...raw) - min;
  return raw.map((score) => (d === 0 ? 0 : Math.floor(100 * ((score - min) / d))));
}

function placed(testNodes: readonly TestNode[]): { readonly labels: Labels; readonly existing: TestPod }[] {
  return testNodes.flatMap(({ labels = {}, pods: list = [] }) =>
    list.map((existing) => ({ labels, existing })),
  );
}

function count(counts: Map<Pair, number>, labels: Labels, { topologyKey }: PodAffinityTerm, by = 1): void {
  const value = labels[topologyKey];
  if (value === undefined) return;
  const pair: Pair = `${topologyKey}=${value}`;
  counts.set(pair, (counts.get(pair) ?? 0) + by);
}

function matchesAll(terms: readonly PodAffinityTerm[], owner: TestPod, other: TestPod): boolean {
  return terms.length > 0 && terms.every((t) => selects(t, owner, other, true));
}

/**
 * Returns whether the term `t` of the pod `owner` selects the pod `other`. `incoming` is true if `owner` is
 * the pod being scheduled. In that case, as in v1.34.1, a namespace selector that matches empty labels
 * matches every namespace.
 */
function selects(t: PodAffinityTerm, owner: TestPod, other: TestPod, incoming: boolean): boolean {
  const namespace = other.namespace ?? "default";
  const ownOnly = t.namespaces.length === 0 && t.namespaceSelector === undefined;
  const listed = ownOnly ? [owner.namespace ?? "default"] : t.namespaces;
  const bySelector = compileLabelSelector(t.namespaceSelector);
  const reached =
    listed.includes(namespace) || bySelector(NAMESPACES[namespace] ?? {}) || (incoming && bySelector({}));
  return reached && compileLabelSelector(t.labelSelector)(other.labels ?? {});
}
