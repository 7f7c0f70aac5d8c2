/**
 * The fast scan builds PreFilter states from counts of pods with the same namespace and labels.
 * These states must equal those that the plugins build by iterating over all pods.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ClusterGroups } from "../../../src/policies/fast/cluster-groups.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { interPodAffinity } from "../../../src/policies/kubernetes/inter-pod-affinity.ts";
import { podTopologySpread } from "../../../src/policies/kubernetes/pod-topology-spread.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { NAMESPACES, nodes, pods } from "../random-clusters.ts";
import { SmallCluster } from "../small-cluster.ts";

const RUNS = gateOrNightly(45, 150);
const RULES = { spread: true, affinity: true };

describe.each([interPodAffinity, podTopologySpread])("$name", (factory) => {
  it("builds the same state from class counts as from all pods, before and after nodes change", async () => {
    let states = 0;
    const property = fc.property(
      nodes(pods(RULES)),
      fc.array(pods(RULES), { maxLength: 4 }),
      (testNodes, incoming) => {
        const cluster = new SmallCluster(testNodes, NAMESPACES);
        const { cache, resources } = cluster;
        const plugin = cluster.plugin(factory);
        const incomingPods = incoming.map((testPod) => cluster.pod(testPod));
        const compare = (): void => {
          for (const pod of incomingPods) {
            const expected = plugin.preFilter?.(cache, pod);
            expect(plugin.grouped?.preFilter?.(ClusterGroups.of(cache), pod)).toEqual(expected);
            if (expected?.kind === "state") states++;
          }
        };
        compare();
        for (const node of cache.nodeOrder.slice(0, 1)) cache.removeNode(node);
        compare();
        const labels = testNodes.at(-1)?.labels ?? {};
        const facts = { name: "new", labels, taints: [], unschedulable: false, allocatable: {}, images: [] };
        cache.addNode(compileNode(facts, 0, resources));
        compare();
      },
    );
    await fc.assert(property, { seed: 20_261_225, numRuns: RUNS });
    expect(states).toBeGreaterThan((2 * RUNS) / 3);
  });
});
