/**
 * Tests the TargetLoadPacking policy, which packs pods by measured CPU usage instead of requests, in a whole
 * cluster with a metrics-server.
 */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const deployment = (name: string, replicas: number, cpu: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: c, image: c, resources: { requests: { cpu: "${cpu}" } } }] }
`;

/**
 * Runs a pod that requests 4 of its node's 8 cores, and adds a second pod five minutes later. Returns whether
 * the policy puts both on the same node.
 */
function together(policy: string, load: string): boolean {
  const text = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: use }
spec:
  seed: use
  horizon: 10m
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: pool, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }] }] }
  workload:
    manifests: [web.yaml]
    traffic: [{ service: web, from: { a: 100/s } }]
    ${load}
  actors: [{ name: more, at: 5m, do: [{ scale: { of: deployment/default/late, replicas: 1 } }] }]
  policies: [${policy}]
`;
  const service = `---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
`;
  const manifests = `${deployment("web", 1, "4")}---${deployment("late", 0, "1")}${service}`;
  const { cluster } = clusterOf(compiledOf(text, { "web.yaml": manifests }));
  cluster.sim.run(6 * MINUTE);
  const [web, late] = cluster.store.pods;
  expect([web?.node, late?.node].every((node) => node !== undefined && node >= 0)).toBe(true);
  return web?.node === late?.node;
}

describe("TargetLoadPacking", () => {
  // The policy prefers the node that comes closest to 40 % CPU usage without exceeding it. It predicts 1.5
  // cores for the second pod (1.5 times its request). That is 19 % of an empty 8-core node, or 31 % together
  // with the first pod's measured usage of 1 core.
  const measured = "load: [{ of: deployment/default/web, cpu: 10ms, concurrency: 8 }]";

  it("fills a node whose capacity is requested but hardly used", () => {
    expect(together("TargetLoadPacking", measured)).toBe(true);
    expect(together("default", measured)).toBe(false);
  });

  it("assumes 1.5 times the request if there are no metrics", () => {
    // Without metrics, the two pods are predicted to use 6 and 1.5 cores. Together that is 94 % of an 8-core
    // node, far above the target of 40 %.
    expect(together("TargetLoadPacking", "")).toBe(false);
  });
});
