/** Tests the Cluster Autoscaler's scale-up and scale-down in a complete cluster. */
import { describe, expect, it } from "vitest";
import { clusterOf, compiledOf } from "../scenarios.ts";

const MINUTE = 60e6;

const scenario = (nodes: string, autoscaling: string, more: string) => `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: nodes }
spec:
  seed: test
  horizon: 40m
  topology:
    sites: [{ name: metro, centres: [{ name: one, nodePools: [{ name: web, ${nodes}, allocatable: { cpu: "4", memory: 16Gi } }] }] }]
  autoscaling: { nodes: { provisioning: 2m, ${autoscaling} } }
  workload:
    manifests: [web.yaml]
${more}`;

const WEB = (replicas: number) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: web, resources: { requests: { cpu: "3" } } }] }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec: { containers: [{ name: agent, image: agent, resources: { requests: { cpu: 100m } } }] }
`;

function clusterWith(nodes: string, autoscaling: string, replicas: number, more = "") {
  const compiled = compiledOf(scenario(nodes, autoscaling, more), { "web.yaml": WEB(replicas) });
  const { cluster } = clusterOf(compiled);
  const count = () => cluster.store.nodes.filter(({ exists }) => exists).length;
  const pending = () =>
    [...cluster.store.livePods].filter(({ node, workload }) => node < 0 && workload.includes("web")).length;
  return { cluster, count, pending };
}

describe("the Cluster Autoscaler", () => {
  it("adds the nodes that Pending pods need after the provisioning delay, allowing for DaemonSet pods", () => {
    // Each node has 4 cores, of which the DaemonSet pod requests 100m. Only one web pod (3 cores) fits on a
    // node, so 5 replicas need 5 nodes.
    const { cluster, count, pending } = clusterWith("count: 1, max: 8", "", 5);
    cluster.sim.run(1.5 * MINUTE);
    expect([count(), pending()]).toEqual([1, 4]);
    cluster.sim.run(4 * MINUTE);
    expect([count(), pending()]).toEqual([5, 0]);
  });

  it("does not exceed the pool's maximum size", () => {
    const { cluster, count, pending } = clusterWith("count: 1, max: 3", "", 5);
    cluster.sim.run(10 * MINUTE);
    expect([count(), pending()]).toEqual([3, 2]);
  });

  it("removes nodes that have been unneeded for ten minutes, down to the pool's minimum size", () => {
    const less = "    rollouts: [{ at: 5m, deployment: default/web, change: { replicas: 1 } }]\n";
    const { cluster, count, pending } = clusterWith("count: 4, min: 2, max: 4", "", 4, less);
    cluster.sim.run(14 * MINUTE);
    expect(count()).toBe(4);
    cluster.sim.run(20 * MINUTE);
    expect([count(), pending()]).toEqual([2, 0]);
    // The DaemonSet pods of the removed nodes are gone too.
    expect([...cluster.store.livePods].filter(({ workload }) => workload.includes("agent"))).toHaveLength(2);
  });

  describe("drains through the Eviction API", () => {
    const budget = (name: string) => `---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ${name} }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: web } } }
`;
    /**
     * Simulates two nodes with one small pod each for 20 minutes. Returns the number of nodes left, the
     * disruption reasons of the removed pods, and how many seconds the first ToBeDeleted taint lasted.
     */
    function drained(budgets: string) {
      const files = { "web.yaml": WEB(2).replace('cpu: "3"', "cpu: 500m") + budgets };
      const { cluster } = clusterOf(compiledOf(scenario("count: 2, min: 1, max: 2", "", ""), files));
      const { nodes, pods } = cluster.store;
      const marked: number[] = [];
      for (let second = 0; second <= 20 * 60; second++) {
        cluster.sim.run(second * 1e6);
        const isMarked = nodes.some(({ taints }) => taints.some(({ key }) => key.startsWith("ToBeDeleted")));
        if (isMarked && (marked.length === 0 || marked.at(-1) === second - 1)) marked.push(second);
      }
      const gone = pods.filter(({ workload, removed }) => removed && workload.includes("web"));
      return {
        nodes: nodes.filter(({ exists }) => exists).length,
        reasons: gone.map(({ disruptionReason }) => disruptionReason),
        firstMarkSeconds: marked.length,
      };
    }

    it("which sets the disruption reason that a Job's podFailurePolicy matches on", () => {
      expect(drained(budget("one"))).toMatchObject({ nodes: 1, reasons: ["EvictionByEvictionAPI"] });
    });

    it("which refuses a pod with two budgets, so the node is untainted after two minutes", () => {
      // The autoscaler first tries to evict the pod 5 s after it taints the node, and retries every 10 s. It
      // abandons the drain when the retries have lasted more than 120 s, so the taint stays for 5 + 130 s.
      expect(drained(budget("one") + budget("two"))).toEqual({
        nodes: 2,
        reasons: [],
        firstMarkSeconds: 135,
      });
    });
  });

  it("leaves pods Pending if the provider is out of stock", () => {
    const { cluster, count, pending } = clusterWith("count: 1, max: 8, stock: 2", "", 4);
    cluster.sim.run(18 * MINUTE);
    expect([count(), pending()]).toEqual([2, 2]);
  });
});
