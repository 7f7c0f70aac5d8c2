/**
 * API server restarts and network partitions, compared with measurements of real clusters
 * (docs/validation/control-plane.md).
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf, threeCentresScenario } from "../scenarios.ts";

function oneServer(failures: string, arrivals = "98s") {
  return compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one-server }
spec:
  seed: "api"
  warmUp: 10s
  horizon: 5m
  topology:
    sites:
      - name: metro
        centres:
          - { name: alpha, nodePools: [{ name: web, count: 2, allocatable: { cpu: "8", memory: 32Gi, pods: 110 } }] }
  controlPlane: { etcd: { members: { alpha: 1 } }, apiServers: { alpha: 1 } }
  workload:
    arrivals: [{ name: late, pods: pod.yaml, process: { times: [${arrivals}] } }]
  failures:
${failures}
`,
    {
      "pod.yaml": `
apiVersion: v1
kind: Pod
metadata: { name: small, namespace: test }
spec: { containers: [{ name: small, image: small, resources: { requests: { cpu: 10m } } }] }
`,
    },
  );
}

describe("an API server that is killed and restarted", () => {
  it("accepts writes as soon as it runs, so both leaders keep their leases after 5 s of downtime, but watches resume later", () => {
    const compiled = oneServer(
      "    - { kind: crash, scope: { apiServer: kube-apiserver-alpha-0 }, at: 90s, for: 5s }",
    );
    const { cluster } = clusterOf(compiled);
    cluster.sim.run(90 * SECOND);
    expect(cluster.api.writable(0)).toBe(false);
    cluster.sim.run(97 * SECOND);
    expect(cluster.api.writable(0)).toBe(true);
    cluster.sim.run(compiled.model.horizonUs);
    const { events } = cluster.recorder.finish("default", 0, "test", 0, []);
    const leaders = events.filter((event) => event.kind === "Leader" && event.atUs > 90 * SECOND);
    expect(leaders).toEqual([]);
    // On a real cluster, the pod was bound 16.3 s after the API server restarted, because the scheduler's
    // watch was in reflector back-off until then.
    const pod = cluster.store.pods.find((one) => one.workload === "arrival/late");
    expect(pod?.createdUs).toBeLessThan(99 * SECOND);
    expect(pod?.boundUs).toBeGreaterThan(102 * SECOND);
    expect(pod?.boundUs).toBeLessThan(119 * SECOND);
  });

  it("resets its connections, so that no client waits for a timeout", () => {
    const compiled = oneServer(
      "    - { kind: crash, scope: { apiServer: kube-apiserver-alpha-0 }, at: 90s, for: 1s }",
      Array.from({ length: 40 }, (_, i) => `${89_990 + i}ms`).join(", "),
    );
    const { cluster } = clusterOf(compiled);
    cluster.sim.run(96 * SECOND);
    // Pod creation is retried every second and succeeds from about 92.4 s on. If the crash did not reset the
    // connections, some requests would wait for a 10 s timeout, and their pods would not exist yet.
    expect(cluster.store.pods.filter((one) => one.workload === "arrival/late")).toHaveLength(40);
  });

  it("stays down if it is killed again during start-up", () => {
    const compiled = oneServer(`
    - { name: first, kind: crash, scope: { apiServer: kube-apiserver-alpha-0 }, at: 90s, for: 10s }
    - { name: second, kind: crash, scope: { apiServer: kube-apiserver-alpha-0 }, at: 100500ms, for: 1m }`);
    const { cluster } = clusterOf(compiled);
    for (let at = 90; at < 160; at += 5) {
      cluster.sim.run(at * SECOND);
      expect(cluster.api.attached(0), `at ${at} s`).toBe(-1);
    }
    cluster.sim.run(3 * MINUTE);
    expect(cluster.api.writable(0)).toBe(true);
  });
});

describe("an API server whose etcd member is partitioned from the leader", () => {
  const failure = "    - { kind: linkDown, scope: { between: [production, local-dr] }, at: 3m, for: 5m }";
  const lostNodes = (etcdMembers: "all" | "ownCentre"): number => {
    const compiled = threeCentresScenario(failure, { horizon: "10m" });
    const { controlPlane } = compiled.model;
    const apiServers = { ...controlPlane.apiServers, etcdMembers };
    const { cluster } = clusterOf({
      ...compiled,
      model: { ...compiled.model, controlPlane: { ...controlPlane, apiServers } },
    });
    cluster.sim.run(3 * MINUTE + 5 * SECOND);
    expect(cluster.etcd.leader()).toBe(0);
    expect(cluster.api.writable(1)).toBe(false);
    cluster.sim.run(5 * MINUTE);
    expect(cluster.api.writable(1)).toBe(etcdMembers === "all");
    return cluster.store.nodes.filter(({ ready }) => ready !== "True").length;
  };

  it("switches to a member that has a leader after its requests time out, so that its nodes stay Ready", () => {
    expect(lostNodes("all")).toBe(0);
  });

  it("cannot switch if it is configured with only its local member", () => {
    expect(lostNodes("ownCentre")).toBe(4);
  });
});
