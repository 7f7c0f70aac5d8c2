/** Karpenter in a whole cluster: the cheapest machines that hold the pods, and nodes that go when others have room. */
import { describe, expect, it } from "vitest";
import { allowedDisruptions } from "../../../src/cluster/autoscaling/rules/karpenter/consolidate.js";
import { formatProblem } from "../../../src/kube/read/problems.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { memorySource } from "../../kube/helpers.js";
import { clusterOf, studyOf } from "../scenarios.js";

const MINUTE = 60e6;

interface Written {
  readonly replicas: number;
  readonly large?: number;
  readonly disruption?: string;
  readonly more?: string;
  readonly annotations?: string;
  readonly nodes?: string;
}

/** Small machines of 2 cores for 1, large ones of 8 cores for 3; pods of 1 core. */
function written({
  replicas,
  large = 0,
  disruption = "",
  more = "",
  annotations = "",
  nodes = "",
}: Written): string {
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

function run(scenario: Written) {
  const { cluster } = clusterOf(studyOf(written(scenario)));
  const { nodes } = cluster.core.model.topology;
  return (minutes: number) => {
    cluster.sim.run(minutes * MINUTE);
    const there = cluster.store.nodes.filter(({ exists }) => exists).map(({ id }) => nodes[id]?.pool);
    const count = (pool: string): number => there.filter((one) => one === pool).length;
    const pending = [...cluster.store.livePods].filter(({ node }) => node < 0).length;
    return { small: count("small"), large: count("large"), pending };
  };
}

describe("Karpenter", () => {
  it("puts pods together on one machine, the cheapest type that holds them", () => {
    expect(run({ replicas: 3 })(4)).toEqual({ small: 1, large: 0, pending: 0 });
    expect(run({ replicas: 7 })(4)).toEqual({ small: 0, large: 1, pending: 0 });
    expect(run({ replicas: 11 })(4)).toEqual({ small: 1, large: 1, pending: 0 });
  });

  const fewer = "    rollouts: [{ at: 5m, deployment: default/web, change: { replicas: 2 } }]\n";

  it("changes a node for a cheaper one when its pods are fewer, and moves them when that is Ready", () => {
    const look = run({ replicas: 7, more: fewer });
    expect(look(5)).toEqual({ small: 0, large: 1, pending: 0 });
    expect(look(12)).toEqual({ small: 1, large: 0, pending: 0 });
  });

  it("leaves nodes with pods alone with WhenEmpty, and where a pod may not be disrupted", () => {
    const kept = { small: 0, large: 1, pending: 0 };
    expect(run({ replicas: 7, more: fewer, disruption: "consolidationPolicy: WhenEmpty" })(20)).toEqual(kept);
    const annotations = 'karpenter.sh/do-not-disrupt: "true"';
    expect(run({ replicas: 7, more: fewer, annotations })(20)).toEqual(kept);
  });

  it("leaves a node alone whose pods have two budgets, whatever these allow", () => {
    const under = (budgets: string) => run({ replicas: 7, more: budgets + fewer })(20);
    expect(under(budget("one", 0))).toEqual({ small: 1, large: 0, pending: 0 });
    expect(under(budget("one", 0) + budget("two", 0))).toEqual({ small: 0, large: 1, pending: 0 });
  });

  it("takes empty nodes away, no more at a time than its budget", () => {
    expect(run({ replicas: 1, large: 3 })(10)).toMatchObject({ large: 0, pending: 0 });
    expect(run({ replicas: 1, large: 3, disruption: "budget: 0%" })(10)).toMatchObject({ large: 3 });
    expect([allowedDisruptions(0.1, 19, 0, 0), allowedDisruptions(0.1, 19, 1, 2)]).toEqual([2, 0]);
  });

  it("refuses what only the Cluster Autoscaler knows", () => {
    const text = written({ replicas: 1, nodes: ", expander: [random]" });
    const { problems } = loadScenario("s.yaml", memorySource({ "s.yaml": text }));
    expect(problems.list().map(formatProblem).join("\n")).toMatch(
      /autoscaling\.nodes\.expander: expected by: cluster-autoscaler beside it/,
    );
  });
});
