/**
 * Tests unbounded distributions. A repair or a pod duration of centuries must behave like one that never
 * ends.
 */
import { describe, expect, it } from "vitest";
import { clusterOf, compiledOf } from "./scenarios.ts";

describe("a heavy-tailed distribution", () => {
  it("may yield repair times and durations beyond the range of the clock", () => {
    const heavy = "{ weibull: { scale: 100000h, shape: 0.15 } }";
    const compiled = compiledOf(
      `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: tails }
spec:
  seed: "tails"
  horizon: 5m
  topology:
    sites:
      - name: metro
        centres:
          - { name: alpha, nodePools: [{ name: web, count: 2, allocatable: { cpu: "8", memory: 32Gi, pods: 110 } }] }
  workload:
    arrivals: [{ name: long, pods: pod.yaml, process: { poisson: 30/min }, duration: ${heavy} }]
  failures:
    - { kind: power, scope: { node: alpha-web-0 }, at: 1m, for: ${heavy} }
`,
      {
        "pod.yaml": `
apiVersion: v1
kind: Pod
metadata: { name: small }
spec: { restartPolicy: Never, containers: [{ name: small, image: small, resources: { requests: { cpu: 10m } } }] }
`,
      },
    );
    let longest = 0;
    for (let replication = 0; replication < 8; replication++) {
      const { cluster } = clusterOf(compiled, replication, false);
      cluster.sim.run(compiled.model.horizonUs);
      const { failures } = cluster.recorder.finish("default", replication, "tails", 0, []);
      for (const row of failures) if (row.endedUs === null) longest++;
    }
    expect(longest).toBeGreaterThan(0);
  });
});
