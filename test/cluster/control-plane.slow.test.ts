/**
 * Compares the control plane's rate limits and failovers with measurements of a real one
 * (docs/validation/control-plane.md).
 */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { clusterOf, compiledOf, threeCentresScenario } from "./scenarios.ts";

const AT = 180 * SECOND;

/**
 * Returns a scenario with one centre, `nodes` large nodes and one etcd member. `workload` is YAML that is
 * appended to its spec.
 */
function oneCentre(nodes: number, workload: string, horizon = "5m"): string {
  return `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one-centre }
spec:
  seed: "rates"
  warmUp: 10s
  horizon: ${horizon}
  topology:
    sites:
      - name: metro
        centres:
          - { name: alpha, racks: 1, nodePools: [{ name: web, count: ${nodes}, allocatable: { cpu: "8", memory: 32Gi, pods: 110 } }] }
  controlPlane: { etcd: { members: { alpha: 1 } }, apiServers: { alpha: 1 } }
${workload}
`;
}

function podYaml(cpu: string, more = ""): string {
  return `
apiVersion: v1
kind: Pod
metadata: { name: small, namespace: test }
spec:
  ${more}
  containers: [{ name: small, image: small, resources: { requests: { cpu: ${cpu} } } }]
`;
}

function burst(count: number, file = "pod.yaml", name = "burst", at = 60): string {
  const times = Array.from({ length: count }, () => `${at}s`).join(", ");
  return `      - { name: ${name}, pods: ${file}, process: { times: [${times}] } }`;
}

describe("the scheduler's client rate limit", () => {
  it("binds a burst of 500 in (500 − 100)/50 s (measured: 8.1 to 8.3 s)", () => {
    const compiled = compiledOf(oneCentre(100, `  workload:\n    arrivals:\n${burst(500)}`), {
      "pod.yaml": podYaml("10m"),
    });
    const { cluster } = clusterOf(compiled);
    cluster.sim.run(compiled.model.horizonUs);
    const bound = cluster.store.pods.map((pod) => pod.boundUs).sort((a, b) => a - b);
    expect(bound).toHaveLength(500);
    const seconds = ((bound[499] ?? 0) - 60 * SECOND) / SECOND;
    expect(seconds).toBeGreaterThan(7.9);
    expect(seconds).toBeLessThan(8.6);
    const hundredth = ((bound[99] ?? 0) - 60 * SECOND) / SECOND;
    expect(hundredth).toBeLessThan(1);
  });

  it("stalls scheduling while an unschedulable pod's status patch waits behind queued bindings", () => {
    const workload = `  workload:\n    arrivals:\n${burst(400)}\n${burst(1, "big.yaml", "big")}\n${burst(1, "pod.yaml", "late", 61)}`;
    const compiled = compiledOf(oneCentre(100, workload), {
      "pod.yaml": podYaml("10m"),
      "big.yaml": podYaml("64"),
    });
    const { cluster } = clusterOf(compiled);
    cluster.sim.run(compiled.model.horizonUs);
    const late = cluster.store.pods.find((pod) => pod.workload.includes("late"));
    // The status patch of the unschedulable pod waits in the client's rate limiter behind about 300 bindings,
    // which are sent at 50 per second. The scheduler is blocked meanwhile, so the `late` pod waits too.
    const waited = ((late?.boundUs ?? 0) - 61 * SECOND) / SECOND;
    expect(waited).toBeGreaterThan(3.5);
    expect(waited).toBeLessThan(8);
    const big = cluster.store.pods.find((pod) => pod.workload.includes("big"));
    expect(big?.boundUs).toBe(-1);
    // Verbatim from kube-scheduler.
    expect(big?.message).toBe(
      "0/100 nodes are available: 100 Insufficient cpu. no new claims to deallocate, preemption: 0/100 nodes are available: 100 Preemption is not helpful for scheduling.",
    );
  });

  it("binds a preemptor to its nominated node after the victims have terminated", () => {
    const manifests = `
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: high }
value: 1000
`;
    const workload = `  workload:\n    manifests: [classes.yaml]\n    arrivals:\n${burst(8)}\n${burst(1, "high.yaml", "high", 90)}`;
    const compiled = compiledOf(oneCentre(1, workload), {
      "classes.yaml": manifests,
      "pod.yaml": podYaml("1", "terminationGracePeriodSeconds: 30"),
      "high.yaml": podYaml("2", "priorityClassName: high"),
    });
    const { cluster } = clusterOf(compiled);
    cluster.sim.run(compiled.model.horizonUs);
    const high = cluster.store.pods.find((pod) => pod.workload.includes("high"));
    const victims = cluster.store.pods.filter((pod) => pod.disruptionReason === "PreemptionByScheduler");
    expect(victims).toHaveLength(2);
    expect(high?.node).toBe(0);
    for (const victim of victims) expect(high?.boundUs).toBeGreaterThan(victim.endedUs);
    expect((high?.boundUs ?? 0) - Math.max(...victims.map((pod) => pod.endedUs))).toBeLessThan(SECOND);
  });
});

describe("leader election", () => {
  it("fails over 13 to 24 s after a crash, with a median of about 17 s", () => {
    const compiled = threeCentresScenario(
      "    - { kind: crash, scope: { controllerManager: production }, at: 3m }",
      {
        horizon: "4m",
      },
    );
    const waits: number[] = [];
    for (let replication = 0; replication < 30; replication++) {
      const { cluster } = clusterOf(compiled, replication, false);
      cluster.sim.run(AT + 60 * SECOND);
      const { events } = cluster.recorder.finish("default", replication, "test", 0, []);
      const next = events.find(
        (event) => event.atUs > AT && event.kind === "Leader" && event.subject === "kube-controller-manager",
      );
      waits.push(((next?.atUs ?? 0) - AT) / SECOND);
    }
    waits.sort((a, b) => a - b);
    expect(waits[0]).toBeGreaterThan(13);
    expect(waits[29]).toBeLessThan(24);
    expect(waits[15]).toBeGreaterThan(15.5);
    expect(waits[15]).toBeLessThan(18.7);
  });

  it("makes a leader whose writes fail give up 10 to 12 s after its last renewal", () => {
    const compiled = threeCentresScenario("    - { kind: isolate, scope: { centre: production }, at: 3m }", {
      horizon: "4m",
    });
    const { cluster } = clusterOf(compiled);
    cluster.sim.run(AT + 9 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([0]);
    cluster.sim.run(AT + 12.5 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([]);
  });
});
