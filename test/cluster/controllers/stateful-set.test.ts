import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MILLISECOND, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { Harness, statefulSet } from "../workload-harness.ts";

function alive(harness: Harness) {
  return [...harness.store.statefulSet(0).pods];
}

describe("the StatefulSet controller", () => {
  it("starts each pod when the previous one is Ready", () => {
    const harness = new Harness({ objects: [statefulSet("db", 3)] }).start();
    harness.runFor(20 * SECOND);
    const [first, second, third] = harness.store.pods;
    expect([first?.name, second?.name, third?.name]).toEqual(["db-0", "db-1", "db-2"]);
    expect(second?.createdUs).toBeGreaterThan(first?.readyUs ?? Number.POSITIVE_INFINITY);
    expect(third?.createdUs).toBeGreaterThan(second?.readyUs ?? Number.POSITIVE_INFINITY);
  });

  it("starts all pods together with podManagementPolicy Parallel", () => {
    const harness = new Harness({
      objects: [statefulSet("db", 3, { podManagementPolicy: "Parallel" })],
    }).start();
    harness.runFor(SECOND);
    expect(alive(harness)).toHaveLength(3);
  });

  it("creates no replacement while the old pod object exists, and creates it within 100 ms after that is gone", () => {
    const harness = new Harness({ objects: [statefulSet("db", 2)] }).start();
    harness.runFor(20 * SECOND);
    const pod = harness.store.pod(1);
    harness.silentNodes.add(pod.node);
    harness.write({ type: "deletePod", pod: 1, gracePeriodUs: 30 * SECOND });
    harness.runFor(10 * MINUTE);
    expect(harness.store.pods).toHaveLength(2);
    const goneUs = harness.sim.now;
    harness.write({ type: "removePod", pod: 1 });
    harness.runFor(SECOND);
    expect(harness.store.pods[2]).toMatchObject({ name: "db-1", incarnation: 1 });
    expect(harness.store.pods[2]?.createdUs).toBeLessThan(goneUs + 100 * MILLISECOND);
  });

  it("updates the pods at or above the partition, and recreates the others from the old template", () => {
    const harness = new Harness({ objects: [statefulSet("db", 4, { partition: 2 })] }).start();
    harness.runFor(MINUTE);
    harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
    harness.runFor(MINUTE);
    const revisions = () => alive(harness).map(({ ordinal, revision }) => [ordinal, revision]);
    expect(revisions().sort()).toEqual([
      [0, 1],
      [1, 1],
      [2, 2],
      [3, 2],
    ]);
    harness.write({ type: "deletePod", pod: 1, gracePeriodUs: 30 * SECOND });
    harness.runFor(MINUTE);
    expect(revisions().at(-1)).toEqual([1, 1]);
  });

  it.each([
    ["the old template if the strategy has no rollingUpdate settings", undefined, 1],
    ["the new template with the default partition of 0", 0, 2],
  ] as const)(
    "recreates a pod that is lost before the update has reached it from %s",
    (_, partition, revision) => {
      const { partition: _without, ...object } = statefulSet("db", 3, { minReadySeconds: 30 });
      const given = partition === undefined ? object : { ...object, partition };
      const harness = new Harness({ objects: [given] }).start();
      harness.runFor(5 * MINUTE);
      harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
      harness.runFor(10 * SECOND);
      harness.write({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND });
      harness.runFor(10 * SECOND);
      expect(alive(harness).at(-1)).toMatchObject({ ordinal: 0, incarnation: 1, revision });
    },
  );

  it("waits until each pod has been Ready for minReadySeconds, both at creation and in an update", () => {
    const harness = new Harness({ objects: [statefulSet("db", 3, { minReadySeconds: 60 })] }).start();
    harness.runFor(10 * MINUTE);
    const startedUs = harness.store.pods.map(({ createdUs }) => createdUs);
    harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
    harness.runFor(10 * MINUTE);
    const updatedUs = harness.store.pods.slice(3).map(({ createdUs }) => createdUs);
    for (const times of [startedUs, updatedUs]) {
      expect(times).toHaveLength(3);
      for (const nth of [1, 2]) {
        const gap = ((times[nth] ?? 0) - (times[nth - 1] ?? 0)) / SECOND;
        // A pod takes 2 s to become Ready and 60 s more to become available. In the update, the old pod also
        // takes 1 s to terminate.
        expect(gap).toBeGreaterThan(62);
        expect(gap).toBeLessThan(64);
      }
    }
  });

  it("updates from the highest ordinal down, one at a time, and scales down the same way", () => {
    const harness = new Harness({ objects: [statefulSet("db", 3)] }).start();
    harness.runFor(20 * SECOND);
    const deleted: number[] = [];
    harness.store.listen((change) => {
      if (change.type !== "podDeleting") return;
      deleted.push(change.pod.ordinal);
      expect(alive(harness).filter((pod) => !pod.ready || pod.deletingUs >= 0)).toHaveLength(1);
    });
    harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
    harness.runFor(MINUTE);
    expect(alive(harness).every(({ revision, ready }) => revision === 2 && ready)).toBe(true);
    harness.write({ type: "scale", kind: "StatefulSet", id: 0, replicas: 1 });
    harness.runFor(MINUTE);
    expect(deleted).toEqual([2, 1, 0, 2, 1]);
    expect(alive(harness).map(({ ordinal }) => ordinal)).toEqual([0]);
  });

  const available = (harness: Harness): number =>
    alive(harness).filter((pod) => pod.ready && pod.deletingUs < 0).length;

  it.each([
    // The third column is the effective maxUnavailable for 6 replicas. 50 % gives 3. 10 % rounds down to 0,
    // and is raised to the minimum of 1.
    ["OrderedReady", { absolute: 2 }, 2, [5, 4, 3, 2, 1, 0]],
    ["OrderedReady", { percent: 50 }, 3, [5, 4, 3, 2, 1, 0]],
    ["OrderedReady", { percent: 10 }, 1, [5, 4, 3, 2, 1, 0]],
    ["Parallel", { absolute: 2 }, 2, [5, 4, 3, 2, 1, 0]],
  ] as const)(
    "updates up to maxUnavailable pods at a time with the feature gate: %s, %j",
    (podManagementPolicy, maxUnavailable, limit, order) => {
      const object = statefulSet("db", 6, { podManagementPolicy, maxUnavailable });
      const harness = new Harness({ objects: [object], maxUnavailableStatefulSet: true }).start();
      harness.runFor(MINUTE);
      const deleted: number[] = [];
      let fewest = 6;
      harness.store.listen((change) => {
        if (change.type === "podDeleting") deleted.push(change.pod.ordinal);
        fewest = Math.min(fewest, available(harness));
      });
      harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
      harness.runFor(2 * MINUTE);
      expect(alive(harness).every(({ revision, ready }) => revision === 2 && ready)).toBe(true);
      expect(deleted).toEqual(order);
      expect(fewest).toBe(6 - limit);
    },
  );

  it("counts an already unavailable pod against maxUnavailable, and does not update pods below the partition", () => {
    const object = statefulSet("db", 5, {
      podManagementPolicy: "Parallel",
      maxUnavailable: { absolute: 2 },
      partition: 2,
    });
    const harness = new Harness({
      objects: [object],
      nodes: [8, 0, 0],
      maxUnavailableStatefulSet: true,
    }).start();
    harness.runFor(MINUTE);
    // db-0 gets stuck terminating on an unresponsive node. It counts against the maxUnavailable of 2, so only
    // one other pod can be updated at a time.
    harness.silentNodes.add(harness.store.pod(0).node);
    harness.write({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND });
    harness.runFor(SECOND);
    const deleted: number[] = [];
    harness.store.listen((change) => {
      if (change.type !== "podDeleting") return;
      deleted.push(change.pod.ordinal);
      expect(available(harness)).toBe(3);
    });
    harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
    harness.runFor(MINUTE);
    expect(deleted).toEqual([4, 3, 2]);
  });

  it("updates one pod at a time without the feature gate, regardless of maxUnavailable", () => {
    const harness = new Harness({ objects: [statefulSet("db", 4, { maxUnavailable: { absolute: 3 } })] });
    harness.start().runFor(MINUTE);
    let fewest = 4;
    harness.store.listen(() => {
      fewest = Math.min(fewest, available(harness));
    });
    harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
    harness.runFor(MINUTE);
    expect(fewest).toBe(3);
  });

  it("updates a pod only when it is deleted with the OnDelete strategy", () => {
    const harness = new Harness({ objects: [statefulSet("db", 2, { updateStrategy: "OnDelete" })] }).start();
    harness.runFor(20 * SECOND);
    harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
    harness.runFor(MINUTE);
    expect(alive(harness).map(({ revision }) => revision)).toEqual([1, 1]);
    harness.write({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND });
    harness.runFor(MINUTE);
    expect(new Set(alive(harness).map(({ ordinal, revision }) => `${ordinal}:${revision}`))).toEqual(
      new Set(["0:2", "1:1"]),
    );
  });

  it("never has two pods of one ordinal and eventually fills every ordinal, under random operations", async () => {
    const step = fc.record({
      kind: fc.constantFrom("scale", "delete", "fail", "update", "leader"),
      number: fc.nat(6),
      pause: fc.nat(4_000),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 8 }), fc.boolean(), fc.nat(1_000), (steps, parallel, seed) => {
        const harness = new Harness({
          objects: [statefulSet("db", 3, { podManagementPolicy: parallel ? "Parallel" : "OrderedReady" })],
          seed: String(seed),
          errorShare: 0.1,
        }).start();
        harness.store.listen(() => {
          const ordinals = alive(harness).map(({ ordinal }) => ordinal);
          expect(new Set(ordinals).size).toBe(ordinals.length);
        });
        let wanted = 3;
        for (const { kind, number, pause } of steps) {
          const pods = alive(harness);
          const pod = pods[number % Math.max(1, pods.length)];
          if (kind === "scale") {
            wanted = number;
            harness.write({ type: "scale", kind: "StatefulSet", id: 0, replicas: number });
          } else if (kind === "update") harness.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
          else if (kind === "leader") harness.lead(0);
          else if (pod !== undefined && kind === "delete") {
            harness.write({ type: "deletePod", pod: pod.id, gracePeriodUs: 30 * SECOND });
          } else if (pod !== undefined) harness.write({ type: "podStatus", pod: pod.id, phase: "Failed" });
          harness.runFor(pause * MILLISECOND);
        }
        harness.runFor(6 * MINUTE);
        const { revision } = harness.store.statefulSet(0);
        const left = alive(harness).sort((a, b) => a.ordinal - b.ordinal);
        // As in Kubernetes (processCondemned), an ordered scale-down waits if a lower pod is unhealthy too.
        fc.pre(
          parallel || left.filter(({ ordinal, phase }) => ordinal >= wanted && phase === "Failed").length < 2,
        );
        expect(left.map(({ ordinal }) => ordinal)).toEqual(Array.from({ length: wanted }, (_, i) => i));
        expect(left.every((pod) => pod.ready && pod.revision === revision)).toBe(true);
      }),
      { numRuns: 60 },
    );
  });
});
