import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MILLISECOND, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { scaledSizes, shrinkOld } from "../../../src/cluster/controllers/deployment-sizes.ts";
import { isActive } from "../../../src/cluster/controllers/pods.ts";
import type { DeploymentRecord, ReplicaSetRecord } from "../../../src/cluster/store/records.ts";
import type { IntOrPercent } from "../../../src/kube/api/int-or-percent.ts";
import { deployment, Harness, metadata, podTemplate, replicaSet } from "../workload-harness.ts";

function record(change: Partial<DeploymentRecord>): DeploymentRecord {
  return {
    id: 0,
    namespace: "shop",
    name: "web",
    workload: "deployment/shop/web",
    template: podTemplate("web"),
    revision: 2,
    replicas: 10,
    recreate: false,
    maxSurge: { absolute: 3 },
    maxUnavailable: { absolute: 2 },
    minReadySeconds: 0,
    paused: false,
    previousRevision: 0,
    progressDeadlineUs: Number.POSITIVE_INFINITY,
    progress: undefined,
    replicaSets: [],
    ...change,
  };
}

function sized(revision: number, replicas: number, available: number, desired: number): ReplicaSetRecord {
  return {
    id: revision,
    namespace: "shop",
    name: `web-${revision}`,
    workload: "deployment/shop/web",
    deployment: 0,
    template: podTemplate("web"),
    revision,
    minReadySeconds: 0,
    replicas,
    desiredReplicas: desired,
    status: { replicas, readyReplicas: available, availableReplicas: available, observedReplicas: replicas },
    pods: new Set(),
  };
}

describe("a Deployment's ReplicaSet sizes", () => {
  it("grow proportionally when it is scaled during a rollout (the example in the Kubernetes documentation)", () => {
    // From "Proportional scaling" in the Deployments page of kubernetes.io: 10 replicas, maxSurge 3 and
    // maxUnavailable 2, with 8 old and 5 new pods. After scaling to 15, 3 of the 5 added replicas go to the
    // old ReplicaSet and 2 to the new one.
    const sizes = scaledSizes(record({ replicas: 15 }), sized(2, 5, 0, 10), [sized(1, 8, 8, 10)]);
    expect(sizes.map(({ replicaSet, replicas }) => [replicaSet.revision, replicas])).toEqual([
      [1, 11],
      [2, 7],
    ]);
  });

  it("give all replicas to the active ReplicaSet if there is only one", () => {
    const sizes = scaledSizes(record({ replicas: 4 }), sized(2, 0, 0, 10), [sized(1, 10, 10, 10)]);
    expect(sizes.map(({ replicaSet, replicas }) => [replicaSet.revision, replicas])).toEqual([[1, 4]]);
  });

  it("drop unhealthy old pods first, however few new pods are available", () => {
    // 10 replicas, of which at least 8 must be available. 4 of the 10 old pods are unhealthy, and none of the
    // 3 new pods is available.
    const sizes = shrinkOld(record({}), sized(2, 3, 0, 10), [sized(1, 10, 6, 10)]);
    // The controller may remove (all pods) − (minimum available) − (unavailable new pods) = 13 − 8 − 3 = 2
    // unhealthy old pods. It removes no healthy ones, because only 6 pods are available and 8 are required.
    expect(sizes === "stale" ? sizes : sizes.map(({ replicas }) => replicas)).toEqual([8]);
  });

  it("do not change while an old ReplicaSet reports more available pods than its size", () => {
    expect(shrinkOld(record({}), sized(2, 5, 5, 10), [sized(1, 5, 8, 10)])).toBe("stale");
  });
});

describe("a paused Deployment", () => {
  it("has no pods if it was created paused", () => {
    const harness = new Harness({ objects: [deployment("web", 3, { paused: true })] }).start();
    harness.runFor(MINUTE);
    expect(harness.store.pods).toHaveLength(0);
  });

  it("is scaled, but keeps its old template", () => {
    const owner = { apiVersion: "apps/v1", kind: "Deployment", name: "web", uid: "", controller: true };
    const objects = [
      deployment("web", 3, { paused: true }),
      replicaSet("web-1", 3, { metadata: metadata("web-1", { ownerReferences: [owner] }) }),
    ];
    const harness = new Harness({ objects }).start();
    harness.runFor(MINUTE);
    harness.write({ type: "newRevision", kind: "Deployment", id: 0 });
    harness.write({ type: "scale", kind: "Deployment", id: 0, replicas: 5 });
    harness.runFor(MINUTE);
    expect([...harness.store.livePods].map(({ revision }) => revision)).toEqual([1, 1, 1, 1, 1]);
  });
});

describe("the pods of a Deployment", () => {
  it("carry their revision in the pod-template-hash label, which matchLabelKeys can use", () => {
    const harness = new Harness({ objects: [deployment("web", 1)] }).start();
    harness.runFor(MINUTE);
    harness.write({ type: "newRevision", kind: "Deployment", id: 0 });
    harness.runFor(MINUTE);
    const hashes = harness.store.pods.map(({ template }) => template.labels["pod-template-hash"]);
    expect(hashes).toEqual(["1", "2"]);
  });
});

describe("a Recreate Deployment", () => {
  it("starts the new pods when the last old one is gone", () => {
    const object = deployment("web", 3, { strategy: { type: "Recreate" } });
    const harness = new Harness({ objects: [object], terminationUs: 5 * SECOND }).start();
    harness.runFor(10 * SECOND);
    harness.write({ type: "newRevision", kind: "Deployment", id: 0 });
    harness.store.listen((change) => {
      if (change.type !== "podAdded") return;
      const old = [...harness.store.livePods].filter(({ revision }) => revision === 1);
      expect(old).toHaveLength(0);
    });
    harness.runFor(20 * SECOND);
    expect([...harness.store.livePods].map(({ revision, ready }) => [revision, ready])).toEqual(
      Array.from({ length: 3 }, () => [2, true]),
    );
  });
});

describe("a Deployment of 4 replicas with 25 % surge and unavailability whose new pods never become Ready", () => {
  it("stops with two new pods (one of them surge) and three old ones", () => {
    const harness = new Harness({ objects: [deployment("web", 4)] }).start();
    harness.runFor(10 * SECOND);
    for (const { id } of harness.store.nodes) harness.silentNodes.add(id);
    harness.write({ type: "newRevision", kind: "Deployment", id: 0 });
    harness.runFor(5 * MINUTE);
    const pods = [...harness.store.livePods].filter(isActive);
    expect(pods.filter(({ revision }) => revision === 1)).toHaveLength(3);
    expect(pods.filter(({ revision }) => revision === 2)).toHaveLength(2);
  });
});

describe("successive rolling updates of any size, with API errors and slow syncs", () => {
  const limit: fc.Arbitrary<IntOrPercent> = fc.oneof(
    fc.record({ absolute: fc.nat(4) }),
    fc.record({ percent: fc.nat(100) }),
  );

  it("never exceed replicas + maxSurge pods, and never have fewer than replicas − maxUnavailable Ready pods", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 12 }),
        limit,
        limit,
        fc.array(fc.nat(6_000), { minLength: 1, maxLength: 3 }),
        fc.nat(1_000),
        (replicas, maxSurge, maxUnavailable, pauses, seed) => {
          const harness = new Harness({
            objects: [
              deployment("web", replicas, { strategy: { type: "RollingUpdate", maxSurge, maxUnavailable } }),
            ],
            seed: String(seed),
            errorShare: 0.05,
            syncUs: { kind: "exponential", mean: 20 * MILLISECOND },
          }).start();
          harness.runFor(MINUTE);
          const scaled = (value: IntOrPercent, round: (x: number) => number): number =>
            "absolute" in value ? value.absolute : round((value.percent * replicas) / 100);
          const surge = scaled(maxSurge, Math.ceil);
          const down = scaled(maxUnavailable, Math.floor);
          const unavailable = surge === 0 && down === 0 ? 1 : Math.min(down, replicas);
          harness.store.listen(() => {
            const wanted = harness.store.replicaSets.reduce((sum, one) => sum + one.replicas, 0);
            expect(wanted).toBeLessThanOrEqual(replicas + surge);
            const ready = [...harness.store.livePods].filter((pod) => pod.ready && isActive(pod)).length;
            expect(ready).toBeGreaterThanOrEqual(replicas - unavailable);
          });
          for (const pause of pauses) {
            harness.write({ type: "newRevision", kind: "Deployment", id: 0 });
            harness.runFor(pause * MILLISECOND);
          }
          harness.runFor(6 * MINUTE);
          const pods = [...harness.store.livePods];
          expect(pods).toHaveLength(replicas);
          expect(pods.every(({ ready, revision }) => ready && revision === 1 + pauses.length)).toBe(true);
        },
      ),
      { numRuns: 100 },
    );
  });
});
