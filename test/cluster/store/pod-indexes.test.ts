/**
 * Compares the incrementally updated pod indexes with a scan of all pods, in a cluster with node failures.
 */
import { describe, expect, it } from "vitest";
import { EndpointIndex } from "../../../src/cluster/controllers/endpoint-index.ts";
import { isActive, isTerminating } from "../../../src/cluster/controllers/pods.ts";
import { ReplicaCounts } from "../../../src/cluster/controllers/replica-counts.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import { isTerminal } from "../../../src/kube/api/pods.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";

const FAILURES = `
    - { name: node, kind: power, scope: { eachNode: true }, timeToFailure: { exponential: { mean: 8m } }, for: 2m }
`;

function endpointsByScan(store: ClusterStore, service: number): { ready: number[]; all: string } {
  const pods = [...store.livePods].filter(
    (pod) => pod.services.includes(service) && pod.node >= 0 && !isTerminal(pod) && pod.phase !== "Pending",
  );
  const ready = pods.filter((pod) => pod.ready && !isTerminating(pod)).map(({ id }) => id);
  const all = pods.map((pod) => `${pod.id} ${pod.ready} ${isTerminating(pod)}`).join();
  return { ready, all };
}

describe("the pod indexes", () => {
  it("equal a scan of all pods after every change", () => {
    const { cluster } = clusterOf(
      threeCentresScenario(FAILURES, { nodes: 3, replicas: 7, tolerationSeconds: 5 }),
      0,
      false,
    );
    const { store } = cluster;
    const endpoints = new EndpointIndex(store);
    const counts = new ReplicaCounts(store);
    const fingerprints = new Map<string, string>();
    let revision = 0;
    cluster.sim.observe(() => {
      if (store.revision === revision) return;
      revision = store.revision;
      const { ready, all } = endpointsByScan(store, 0);
      expect(endpoints.ready(0)).toEqual(ready);
      // Each pod is listed as "id ready terminating". A terminating pod is not a ready endpoint even if the
      // pod is Ready, so treat both cases as the same state.
      const known = all.replaceAll("true true", "false true");
      expect(fingerprints.get(known) ?? endpoints.fingerprint(0)).toBe(endpoints.fingerprint(0));
      fingerprints.set(known, endpoints.fingerprint(0));
      for (const replicaSet of store.replicaSets) {
        const active = [...replicaSet.pods].filter(isActive);
        const readyReplicas = active.filter((pod) => pod.ready).length;
        expect(counts.settledStatus(replicaSet, cluster.sim.now, true)).toMatchObject({
          replicas: active.length,
          readyReplicas,
        });
        const settled = counts.settledStatus(replicaSet, cluster.sim.now);
        if (active.length !== replicaSet.replicas) expect(settled).toBeUndefined();
        else expect(settled).toMatchObject({ replicas: active.length, readyReplicas });
      }
    });
    cluster.sim.run(600_000_000);
    expect(store.pods.length, "pods were replaced").toBeGreaterThan(12);
    expect(new Set(fingerprints.values()).size, "different endpoints have different fingerprints").toBe(
      fingerprints.size,
    );
  });
});
