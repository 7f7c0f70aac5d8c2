/**
 * Checks on random clusters the contract that every built-in scheduling plugin must satisfy. A new plugin is
 * covered as soon as it is added to the registry.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { fromWhole } from "../../src/base/units/quantity.ts";
import type { PodAffinityTerm, WeightedPodAffinityTerm } from "../../src/kube/api/affinity.ts";
import type { Volume } from "../../src/kube/api/pods.ts";
import type { Taint } from "../../src/kube/api/tolerations.ts";
import { type CompiledNode, compileNode } from "../../src/policies/framework/node.ts";
import { Overlay } from "../../src/policies/framework/overlay.ts";
import {
  type DependsOn,
  MAX_NODE_SCORE,
  type Plugin,
  type PluginFactory,
} from "../../src/policies/framework/plugin.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import type { SchedulerView } from "../../src/policies/framework/view.ts";
import { POLICY_REGISTRY } from "../../src/policies/registry.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.ts";
import { checkIncremental } from "./incremental.ts";
import { NAMESPACES, nodes, pods as podsWith } from "./random-clusters.ts";
import { affinity, SmallCluster, type TestNode, type TestPod } from "./small-cluster.ts";
import { SmallFramework, scoresOf, verdicts } from "./small-framework.ts";
import { claim, csiNode, storageClass, tableOf, volume, within } from "./small-volumes.ts";

/**
 * Generates pods with random spread constraints, affinity terms, CPU requests, host ports, priorities and
 * volumes.
 */
const pods: fc.Arbitrary<TestPod> = podsWith({
  spread: true,
  affinity: true,
  extra: fc.record({
    cpu: fc.constantFrom("0", "1", "30", "70"),
    hostPort: fc.constantFrom(0, 0, 80, 81),
    priority: fc.constantFrom(0, 5),
    volumes: fc.constantFrom<readonly Volume[]>(
      [],
      [],
      [{ name: "v", claimName: "single" }],
      [{ name: "v", claimName: "in-a" }],
      [{ name: "v", claimName: "waits" }],
      [{ name: "v", disk: { type: "gcePersistentDisk", pdName: "pd", readOnly: false } }],
    ),
  }),
})
  // Only pods in the default namespace keep their volumes. Like upstream, VolumeRestrictions compares claim
  // names without their namespace, so claims in several namespaces could be confused.
  .map((testPod) => (testPod.namespace === "default" ? testPod : { ...testPod, volumes: [] }));

const VOLUMES = [
  claim("single", { accessModes: ["ReadWriteOncePod"], volumeName: "pv" }),
  claim("in-a", { volumeName: "pv-a" }),
  claim("waits", { storageClassName: "wait" }),
  storageClass("wait", { allowedTopologies: [[{ key: LABEL_ZONE, values: ["a", "b"] }]] }),
  volume("pv", { csi: { driver: "csi.example.com", volumeHandle: "pv" } }),
  volume("pv-a", {
    metadata: { labels: { [LABEL_ZONE]: "a" } },
    nodeAffinity: within(LABEL_ZONE, "a"),
    csi: { driver: "csi.example.com", volumeHandle: "pv-a" },
  }),
  csiNode("n0", 1),
  csiNode("n1", 2),
];

/** Builds a cluster from the nodes, and adds the storage objects in `VOLUMES`. */
function clusterOf(testNodes: readonly TestNode[]): SmallCluster {
  const cluster = new SmallCluster(testNodes, NAMESPACES);
  cluster.cache.setVolumes(tableOf(...VOLUMES));
  return cluster;
}

/** A plugin that breaks one of the general rules does so on most clusters. A wrong `dependsOn` shows more rarely. */
const [RUNS, DEPENDENCY_RUNS] = [15, 40];
const SEED = 20_250_603;

/** Returns a plugin's filter results and scores for a pod on all nodes of a view. */
function resultsOf(plugin: Plugin, view: SchedulerView, pod: PodInfo) {
  const feasible = view.nodeOrder;
  return { verdicts: verdicts(plugin, view, pod), scores: scoresOf(plugin, view, pod, feasible) };
}

/**
 * Returns a snapshot of the view's nodes, pods and requests, to check that running a plugin does not modify
 * them.
 */
function contents(view: SchedulerView): unknown {
  return {
    version: view.version,
    nodes: Array.from(view.nodeOrder, (node) => [
      view.node(node),
      view.podsOn(node).map(({ shape, ...rest }) => ({ ...rest, shape: shape.id })),
      Array.from({ length: view.resources.count }, (_, resource) => view.requested(node, resource)),
    ]),
  };
}

/**
 * A kind of cluster change that must not affect a plugin's result for the node under test. Such changes
 * happen on other nodes. If the plugin declares `dependsOn: "facts"` (it reads only the Node object), pods
 * may also join or leave the node under test.
 */
type Step = (typeof STEPS)[number];
const STEPS = ["podJoins", "podLeaves", "nodeChanges", "nodeJoins", "nodeLeaves"] as const;

interface Change {
  readonly what: Step;
  readonly at: number;
  readonly pod: TestPod;
}

const changes: fc.Arbitrary<readonly Change[]> = fc.array(
  fc.record({ what: fc.constantFrom(...STEPS), at: fc.nat({ max: 99 }), pod: pods }),
  { minLength: 1, maxLength: 8 },
);

/**
 * Applies a cluster change that, according to the plugin's `dependsOn`, cannot affect its result for the node
 * `observed`.
 */
function change(
  cluster: SmallCluster,
  observed: number,
  dependsOn: DependsOn,
  { what, at, pod }: Change,
): void {
  const { cache } = cluster;
  const others = [...cache.nodeOrder].filter((node) => node !== observed);
  const hosts = dependsOn === "facts" ? [observed, ...others] : others;
  const host = hosts[at % Math.max(1, hosts.length)];
  const other = others[at % Math.max(1, others.length)];
  const present = host === undefined ? [] : cache.podsOn(host);
  const leaving = present[at % Math.max(1, present.length)];
  if (what === "nodeJoins")
    cache.addNode(outsider(cluster, cache.nodeIdsEnd, `joined-${cache.nodeIdsEnd}`, at));
  else if (what === "podJoins" && host !== undefined) cache.addPod(cluster.pod(pod), host);
  else if (what === "podLeaves" && host !== undefined && leaving !== undefined)
    cache.removePod(leaving, host);
  else if (what === "nodeChanges" && other !== undefined) {
    cache.updateNode(outsider(cluster, other, cache.node(other).name, at));
  } else if (what === "nodeLeaves" && other !== undefined && cache.podCount(other) === 0)
    cache.removeNode(other);
}

/**
 * Returns a node for a test to add or update. `variant` selects its labels, taints, size and whether it is
 * cordoned.
 */
function outsider(cluster: SmallCluster, id: number, name: string, variant: number): CompiledNode {
  const taints: Taint[] = variant % 2 === 0 ? [] : [{ key: "gpu", value: "", effect: "NoSchedule" }];
  const labels = variant % 3 === 0 ? {} : { [LABEL_ZONE]: "a", rack: "r9", [LABEL_HOSTNAME]: name };
  const allocatable = {
    cpu: fromWhole(1 + (variant % 7)),
    memory: fromWhole(1),
    pods: fromWhole(variant % 4),
  };
  const facts = { name, labels, taints, unschedulable: variant % 5 === 0, allocatable, images: [] };
  return compileNode(facts, id, cluster.resources);
}

/**
 * Returns one node's filter result and raw score. If the plugin returns Skip from PreFilter, the node passes.
 * If it returns Skip from PreScore, the score is undefined.
 */
function resultOn(plugin: Plugin, view: SchedulerView, pod: PodInfo, node: number) {
  const { verdicts: rejections, scores } = resultsOf(plugin, view, pod);
  const position = view.nodeOrder.indexOf(node);
  return { refusal: rejections[position], raw: scores?.raw[position] };
}

/** Moves the pod to the default namespace and restricts its affinity terms to that namespace. */
function withoutOtherNamespaces(testPod: TestPod): TestPod {
  const { affinity: terms, ...rest } = testPod;
  if (terms === undefined) return { ...rest, namespace: "default" };
  const own = ({ namespaceSelector: _, ...term }: PodAffinityTerm): PodAffinityTerm => ({
    ...term,
    namespaces: [],
  });
  const weighted = (term: WeightedPodAffinityTerm) => ({
    ...term,
    podAffinityTerm: own(term.podAffinityTerm),
  });
  return {
    ...rest,
    namespace: "default",
    affinity: affinity({
      required: terms.podAffinity?.required.map(own) ?? [],
      requiredAnti: terms.podAntiAffinity?.required.map(own) ?? [],
      preferred: terms.podAffinity?.preferred.map(weighted) ?? [],
      preferredAnti: terms.podAntiAffinity?.preferred.map(weighted) ?? [],
    }),
  };
}

const clusters = nodes(pods);
const sample = <Case>(cases: fc.Arbitrary<Case>, numRuns: number): Promise<Case[]> =>
  fc.sample(cases, { numRuns, seed: SEED });

/** Generating a cluster takes longer than checking a plugin on it, so all plugins share the cases. */
const CASES = {
  plain: await sample(fc.tuple(clusters, pods), RUNS),
  overlay: await sample(fc.tuple(clusters, pods, pods, fc.nat()), RUNS),
  changing: await sample(fc.tuple(clusters, pods, fc.nat(), changes), DEPENDENCY_RUNS),
  strangers: await sample(fc.tuple(clusters, pods, fc.array(fc.nat(), { maxLength: 6 })), DEPENDENCY_RUNS),
};

function forEachCase<Case extends unknown[]>(
  cases: readonly Case[],
  check: (...input: NoInfer<Case>) => void,
): void {
  for (const [index, input] of cases.entries()) {
    try {
      check(...input);
    } catch (cause) {
      throw new Error(`case ${index}: ${fc.stringify(input)}`, { cause });
    }
  }
}

describe.each(POLICY_REGISTRY.map((factory) => [factory.name, factory] as const))(
  "%s",
  (_, factory: PluginFactory) => {
    const onClusters = (check: (cluster: SmallCluster, pod: PodInfo, again: () => SmallCluster) => void) =>
      forEachCase(CASES.plain, (testNodes, testPod) => {
        const cluster = clusterOf(testNodes);
        check(cluster, cluster.pod(testPod), () => clusterOf(testNodes));
      });

    it("has a valid name and a one-sentence description", () => {
      expect(factory.description).toMatch(/^[A-Z].*\.$/);
      expect(factory.name).toMatch(/^[A-Z][A-Za-z]+$/);
    });

    it("creates a plugin with the factory's name", () => {
      const cluster = new SmallFramework({ a: "1" });
      expect(cluster.plugin(factory).name).toBe(factory.name);
    });

    it("gives the same results for the same input, and has no side effects", () => {
      onClusters((cluster, pod, again) => {
        const plugin = cluster.plugin(factory);
        const before = contents(cluster.cache);
        const first = resultsOf(plugin, cluster.cache, pod);
        expect(resultsOf(plugin, cluster.cache, pod), "a second call").toEqual(first);
        expect(contents(cluster.cache), "the cache").toEqual(before);
        expect(resultsOf(cluster.plugin(factory), cluster.cache, pod), "a fresh instance").toEqual(first);
        expect(
          resultsOf(again().plugin(factory), cluster.cache, pod),
          "an instance created for another cluster",
        ).toEqual(first);
      });
    });

    it("gives integer scores from 0 to 100 after normalisation", () => {
      onClusters((cluster, pod) => {
        for (const score of resultsOf(cluster.plugin(factory), cluster.cache, pod).scores?.normalized ?? []) {
          expect(Number.isInteger(score)).toBe(true);
          expect(score).toBeGreaterThanOrEqual(0);
          expect(score).toBeLessThanOrEqual(MAX_NODE_SCORE);
        }
      });
    });

    it("gives the same results on an overlay as on a cache with the same changes", () => {
      forEachCase(CASES.overlay, (testNodes, testPod, added, where) => {
        const cluster = clusterOf(testNodes);
        const pod = cluster.pod(testPod);
        const joining = cluster.pod(added);
        const node = where % testNodes.length;
        const leaving = cluster.cache.podsOn(node)[0];
        const overlay = new Overlay(cluster.cache);
        const targets = [overlay, cluster.cache];
        const [shadow, real] = targets.map((target) => {
          target.addPod(joining, node);
          if (leaving !== undefined) target.removePod(leaving, node);
          const seen = resultsOf(cluster.plugin(factory), target, pod);
          if (target === overlay) overlay.reset();
          return seen;
        });
        expect(shadow).toEqual(real);
      });
    });

    const { dependsOn } = new SmallFramework({ a: "1" }).plugin(factory);

    if (dependsOn === "facts" || dependsOn === "node") {
      it(`gives the same result for a node whatever changes elsewhere, because it depends only on ${dependsOn}`, () => {
        forEachCase(CASES.changing, (testNodes, testPod, where, steps) => {
          const cluster = clusterOf(testNodes);
          const pod = cluster.pod(testPod);
          const plugin = cluster.plugin(factory);
          const observed = where % testNodes.length;
          const before = resultOn(plugin, cluster.cache, pod, observed);
          for (const step of steps) {
            change(cluster, observed, dependsOn, step);
            expect(resultOn(plugin, cluster.cache, pod, observed)).toEqual(before);
          }
        });
      });
    } else if (dependsOn === "domain") {
      it("gives the same results while pods that no rule selects are added and removed", () => {
        forEachCase(CASES.strangers, (testNodes, testPod, places) => {
          const cluster = clusterOf(testNodes);
          const pod = cluster.pod(withoutOtherNamespaces(testPod));
          const plugin = cluster.plugin(factory);
          const before = resultsOf(plugin, cluster.cache, pod);
          for (const place of places) {
            const outsider = cluster.pod({ namespace: "strangers", labels: { app: "a", tier: "x" } });
            cluster.cache.addPod(outsider, place % testNodes.length);
            expect(resultsOf(plugin, cluster.cache, pod)).toEqual(before);
            if (place % 2 === 0) cluster.cache.removePod(outsider, place % testNodes.length);
          }
        });
      });
    }
    // There is no such test for `dependsOn: "cluster"`, because any change may affect that plugin's results.

    it("keeps its PreFilter state equal to a fresh one while pods are added and removed", async () => {
      const plugin = new SmallFramework({ a: "1" }).plugin(factory);
      const incremental = plugin.cloneState !== undefined;
      expect(incremental).toBe(plugin.addPod !== undefined);
      expect(incremental).toBe(plugin.removePod !== undefined);
      if (incremental)
        expect(await checkIncremental(factory, pods, pods, RUNS, clusterOf)).toBeGreaterThan(0);
    });
  },
);
