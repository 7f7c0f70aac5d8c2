/** Tests settings and nodes that change during a run. */
import { describe, expect, it } from "vitest";
import { simulate } from "../../src/cluster/simulate.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";

const MINUTE = 60e6;

/**
 * Loads a scenario with three centres of three nodes each. `more` holds further YAML lines for its spec, and
 * `joining` lists the nodes that join during the run.
 */
function loaded(more: string, replicas = 9, joining = "") {
  const centre = (name: string) =>
    `          - { name: ${name}, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }\n`;
  const text = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: changing }
spec:
  horizon: 12m
${more}
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: web, image: web, resources: { requests: { cpu: "1" } } }] }
    rollouts: [{ at: 4m, deployment: default/web, change: { replicas: ${replicas + 6} } }]
  topology:
    sites:
      - name: here
        centres:
${["a", "b", "c"].map(centre).join("")}    joining: [${joining}]
`;
  return loadScenario("s.yaml", withTexts(NO_FILES, "", [{ path: "s.yaml", text }]));
}

function run(more: string, replicas?: number, joining?: string) {
  const { compiled, problems } = loaded(more, replicas, joining);
  const [policy] = compiled?.policies ?? [];
  if (compiled === undefined || policy === undefined) throw new Error(JSON.stringify(problems.list()));
  return simulate(compiled.model, policy, 0, { events: true, checkInvariants: true });
}

describe("during a run", () => {
  it("the scheduler switches to another policy for later pods", () => {
    const nodesOfLate = (policy: string): number => {
      const more = `  actors: [{ name: ops, at: 2m, do: [{ reconfigure: { policy: ${policy} } }] }]`;
      const late = run(more).pods.filter(({ createdUs }) => createdUs > 3 * MINUTE);
      expect(late).toHaveLength(6);
      return new Set(late.map(({ node }) => node)).size;
    };
    // Each node has three free cores, and the six new pods request one core each. BestFit packs them onto two
    // nodes, whereas WorstFit spreads them over six.
    expect(nodesOfLate("BestFit")).toBe(2);
    expect(nodesOfLate("WorstFit")).toBe(6);
  });

  it("the node controller uses a shorter grace period after it is reconfigured and restarted", () => {
    const lostAfter = (more: string): number => {
      const { events } = run(
        `  failures: [{ name: outage, kind: power, scope: { node: a-web-0 }, at: 5m }]\n${more}`,
      );
      const lost = events.find(({ kind, detail }) => kind === "Node/Ready" && detail === "Unknown");
      return ((lost?.atUs ?? 0) - 5 * MINUTE) / 1e6;
    };
    const before = lostAfter("");
    const after = lostAfter(
      "  actors: [{ name: ops, at: 2m, do: [{ reconfigure: { nodeMonitorGracePeriod: 20s } }] }]",
    );
    expect(before).toBeGreaterThan(40);
    expect(after).toBeGreaterThan(10);
    expect(after).toBeLessThan(26);
  });

  it("nodes join with the labels of their centre, and take the Pending pods", () => {
    const waiting = (pods: ReturnType<typeof run>["pods"]) =>
      pods.filter(({ scheduledUs }) => scheduledUs === null);
    // After the scale-up there are 38 pods of one core each, but the nine nodes have only 36 cores.
    expect(waiting(run("", 32).pods)).toHaveLength(2);
    const { pods } = run("", 32, "{ name: more, at: 6m, count: 2, like: a-web-0, centre: b }");
    expect(waiting(pods)).toEqual([]);
    const late = pods.filter(({ scheduledUs }) => (scheduledUs ?? 0) > 6 * MINUTE);
    expect(late).toHaveLength(2);
    for (const { node } of late) expect(node).toMatch(/^b-more-[01]$/);
    const { compiled } = loaded("", 32, "{ name: more, at: 6m, count: 2, like: a-web-0, centre: b }");
    expect(compiled?.model.topology.nodes.at(-1)?.labels).toMatchObject({
      "kubernetes.io/hostname": "b-more-1",
      "topology.kubernetes.io/zone": "b",
    });
  });

  it("unknown names are validation errors with line numbers", () => {
    const lines = (result: ReturnType<typeof loaded>): string[] => result.problems.list().map(formatProblem);
    const [policy] = lines(
      loaded("  actors: [{ name: ops, at: 2m, do: [{ reconfigure: { policy: BestFti } }] }]"),
    );
    expect(policy).toMatch(/^s\.yaml:6:.*BestFit/);
    const [node] = lines(loaded("", 9, "{ name: more, at: 6m, like: a-web-9 }"));
    expect(node).toMatch(/^s\.yaml:\d+:.*a node.*a-web-9/);
    const [name] = lines(loaded("", 9, "{ name: web, at: 6m, like: a-web-0 }"));
    expect(name).toMatch(/a-web-0 already/);
  });
});
