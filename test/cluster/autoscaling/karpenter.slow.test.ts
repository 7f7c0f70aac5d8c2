/** Tests Karpenter's provisioning and consolidation in a complete cluster. */
import { describe, expect, it } from "vitest";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { memorySource } from "../../kube/helpers.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const MINUTE = 60e6;

interface ScenarioOptions {
  readonly replicas: number;
  readonly large?: number;
  readonly disruption?: string;
  readonly more?: string;
  readonly annotations?: string;
  readonly nodes?: string;
}

/**
 * Returns a scenario with two instance types for Karpenter. A small instance has 2 cores and a price of 1,
 * and a large one has 8 cores and a price of 3. Each pod requests 1 core.
 */
function scenarioText({
  replicas,
  large = 0,
  disruption = "",
  more = "",
  annotations = "",
  nodes = "",
}: ScenarioOptions): string {
  return `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: karpenter }
spec:
  horizon: 40m
  topology:
    sites:
      - name: metro
        centres:
          - name: one
            nodePools:
              - { name: base, count: 1, allocatable: { cpu: "1", memory: 16Gi } }
              - { name: small, count: 0, max: 9, price: 1, allocatable: { cpu: "2", memory: 16Gi } }
              - { name: large, count: ${large}, min: 0, max: 9, price: 3, allocatable: { cpu: "8", memory: 16Gi } }
  autoscaling: { nodes: { by: karpenter, provisioning: 1m, disruption: { ${disruption} }${nodes} } }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web }, annotations: { ${annotations} } }
            spec: { containers: [{ name: web, image: web, resources: { requests: { cpu: "1" } } }] }
${more}`;
}

function budget(name: string, minAvailable: number): string {
  return `      - { apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: ${name} }, spec: { minAvailable: ${minAvailable}, selector: { matchLabels: { app: web } } } }\n`;
}

function run(scenario: ScenarioOptions) {
  const { cluster } = clusterOf(compiledOf(scenarioText(scenario)));
  const { nodes } = cluster.core.model.topology;
  return (minutes: number) => {
    cluster.sim.run(minutes * MINUTE);
    const pools = cluster.store.nodes.filter(({ exists }) => exists).map(({ id }) => nodes[id]?.pool);
    const count = (pool: string): number => pools.filter((one) => one === pool).length;
    const pending = [...cluster.store.livePods].filter(({ node }) => node < 0).length;
    return { small: count("small"), large: count("large"), pending };
  };
}

describe("Karpenter", () => {
  it("packs pods onto the cheapest instance type that fits them", () => {
    expect(run({ replicas: 3 })(4)).toEqual({ small: 1, large: 0, pending: 0 });
    expect(run({ replicas: 7 })(4)).toEqual({ small: 0, large: 1, pending: 0 });
    expect(run({ replicas: 11 })(4)).toEqual({ small: 1, large: 1, pending: 0 });
  });

  const fewer = "    rollouts: [{ at: 5m, deployment: default/web, change: { replicas: 2 } }]\n";

  it("replaces a node with a cheaper one after the workload is scaled down", () => {
    const countsAt = run({ replicas: 7, more: fewer });
    expect(countsAt(5)).toEqual({ small: 0, large: 1, pending: 0 });
    expect(countsAt(12)).toEqual({ small: 1, large: 0, pending: 0 });
  });

  it("keeps non-empty nodes with WhenEmpty or the do-not-disrupt annotation", () => {
    const kept = { small: 0, large: 1, pending: 0 };
    expect(run({ replicas: 7, more: fewer, disruption: "consolidationPolicy: WhenEmpty" })(20)).toEqual(kept);
    const annotations = 'karpenter.sh/do-not-disrupt: "true"';
    expect(run({ replicas: 7, more: fewer, annotations })(20)).toEqual(kept);
  });

  it("keeps a node whose pods match two disruption budgets, even if both allow eviction", () => {
    const under = (budgets: string) => run({ replicas: 7, more: budgets + fewer })(20);
    expect(under(budget("one", 0))).toEqual({ small: 1, large: 0, pending: 0 });
    expect(under(budget("one", 0) + budget("two", 0))).toEqual({ small: 0, large: 1, pending: 0 });
  });

  it("removes empty nodes within its disruption budget", () => {
    expect(run({ replicas: 1, large: 3 })(10)).toMatchObject({ large: 0, pending: 0 });
    expect(run({ replicas: 1, large: 3, disruption: "budget: 0%" })(10)).toMatchObject({ large: 3 });
  });

  const nodePool = (spec: string) =>
    `      - { apiVersion: karpenter.sh/v1, kind: NodePool, metadata: { name: main }, spec: { template: { spec: {} }, ${spec} } }\n`;

  it("stays within the limits of a NodePool, and says so", () => {
    const more = nodePool("limits: { cpu: 5 }");
    expect(run({ replicas: 9, more })(5)).toEqual({ small: 2, large: 0, pending: 4 });
    const { cluster } = clusterOf(compiledOf(scenarioText({ replicas: 9, more })));
    cluster.sim.run(40 * MINUTE);
    expect(cluster.nodeAutoscaler?.conditions()).toMatchObject([
      { condition: "nodesAdded", amount: 2, detail: "2 in one/small" },
      { condition: "noNewNode", amount: 4, detail: "NodePool main would exceed its limits (cpu 5)" },
      { condition: "nodesKept", amount: 2 },
    ]);
  });

  it("does not count the nodes that it requested in a zone without power as added", () => {
    const text = scenarioText({ replicas: 3 }).replace(
      "  workload:",
      "  controlPlane: { managed: true }\n  failures: [{ kind: power, scope: { centre: one }, at: 30s }]\n  workload:",
    );
    const launchesAt = (seconds: number) => {
      const { cluster } = clusterOf(compiledOf(text));
      cluster.sim.run(seconds * 1e6);
      return cluster.nodeAutoscaler?.conditions().flatMap(({ facts }) => facts?.launches ?? []);
    };
    expect(launchesAt(25)).toEqual([{ pool: "one/small", outcome: "provisioning", count: 1 }]);
    expect(launchesAt(100)?.[0]).toEqual({ pool: "one/small", outcome: "zoneDown", count: 1 });
    expect(launchesAt(1200)?.map(({ outcome }) => outcome)).not.toContain("joined");
  });

  it("waits for the end of a scheduled budget of zero", () => {
    const more = nodePool('disruption: { budgets: [{ nodes: "0", schedule: "@daily", duration: 15m }] }');
    const countsAt = run({ replicas: 1, large: 3, more });
    expect(countsAt(14.9).large).toBe(3);
    expect(countsAt(17).large).toBe(0);
  });

  it("counts consolidateAfter from the time at which pods left", () => {
    const countsAt = run({ replicas: 7, more: fewer, disruption: "consolidateAfter: 10m" });
    expect(countsAt(14.9)).toMatchObject({ small: 0, large: 1 });
    expect(countsAt(20)).toMatchObject({ small: 1, large: 0 });
  });

  it("consolidates while a pod is Pending that fits no instance type", () => {
    const more = `      - { apiVersion: v1, kind: Pod, metadata: { name: huge }, spec: { containers: [{ name: c, image: c, resources: { requests: { cpu: 99 } } }] } }\n`;
    expect(run({ replicas: 3, large: 2, more })(15)).toEqual({ small: 1, large: 0, pending: 1 });
  });

  it("reports every invalid field of a NodePool", () => {
    const more = nodePool(
      'weight: 0, limit: {}, disruption: { consolidateAfter: 1d, budgets: [{ nodes: "120%" }] }',
    );
    const { problems } = loadScenario(
      "s.yaml",
      memorySource({ "s.yaml": scenarioText({ replicas: 1, more }) }),
    );
    const text = problems.list().map(formatProblem).join("\n");
    for (const field of ["weight", "limit", "consolidateAfter", "nodes"])
      expect(text).toContain(`.${field}:`);
  });

  it("rejects settings that only apply to the Cluster Autoscaler", () => {
    const text = scenarioText({ replicas: 1, nodes: ", expander: [random]" });
    const { problems } = loadScenario("s.yaml", memorySource({ "s.yaml": text }));
    expect(problems.list().map(formatProblem).join("\n")).toMatch(
      /autoscaling\.nodes\.expander: expected by: cluster-autoscaler, because only that autoscaler/,
    );
  });
});
