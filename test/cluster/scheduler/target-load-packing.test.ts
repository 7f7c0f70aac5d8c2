/** Packing by actual usage, tested in a whole cluster with a metrics-server. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.js";
import { clusterOf, studyOf } from "../scenarios.js";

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

/** Returns whether a later pod lands on the same node as a pod that requests 4 of 8 cores and uses one. */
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
  const { cluster } = clusterOf(studyOf(text, { "web.yaml": manifests }));
  cluster.sim.run(6 * MINUTE);
  const [web, late] = cluster.store.pods;
  expect([web?.node, late?.node].every((node) => node !== undefined && node >= 0)).toBe(true);
  return web?.node === late?.node;
}

describe("TargetLoadPacking", () => {
  // The later pod is predicted to use 1.5 cores. That makes 19 % on an empty node, and 31 % together with one
  // measured core.
  const measured = "load: [{ of: deployment/default/web, cpu: 10ms, concurrency: 8 }]";

  it("fills a node whose capacity is requested but hardly used", () => {
    expect(together("TargetLoadPacking", measured)).toBe(true);
    expect(together("default", measured)).toBe(false);
  });

  it("assumes 1.5 times the request if there are no metrics", () => {
    // 6 + 1.5 of 8 cores is 94 %.
    expect(together("TargetLoadPacking", "")).toBe(false);
  });
});
