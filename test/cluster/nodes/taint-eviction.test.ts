import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import type { Taint, Toleration } from "../../../src/kube/api/tolerations.ts";
import { toleratedUs } from "../../../src/kube/rules/taint-eviction.ts";
import { NodeHarness, tolerations } from "../node-harness.ts";

const MAINTENANCE: Taint = { key: "maintenance", value: "", effect: "NoExecute" };

function toleration(key: string, tolerationSeconds?: number): Toleration {
  return {
    key,
    operator: "Exists",
    value: "",
    effect: "",
    ...(tolerationSeconds === undefined ? {} : { tolerationSeconds }),
  };
}

function taint(harness: NodeHarness, node: number, add: Taint[], remove: Taint[] = []): void {
  harness.apply({ type: "nodeTaints", node, add, remove });
}

describe("the time for which a pod tolerates its node's taints", () => {
  const a: Taint = { key: "a", value: "", effect: "NoExecute" };
  const b: Taint = { key: "b", value: "", effect: "NoExecute" };

  it.each([
    ["is unlimited without taints", [], [], Number.POSITIVE_INFINITY],
    ["is zero if one taint is not tolerated", [toleration("a")], [a, b], 0],
    [
      "is unlimited if all tolerations are",
      [toleration("a"), toleration("b")],
      [a, b],
      Number.POSITIVE_INFINITY,
    ],
    [
      "is that of the shortest matching toleration",
      [toleration("a", 60), toleration("b", 20), toleration("c", 1)],
      [a, b],
      20 * SECOND,
    ],
    ["is zero for a negative tolerationSeconds", [toleration("a", -5)], [a], 0],
    [
      "comes from the first toleration that matches a taint",
      [toleration("a", 60), toleration("a", 5)],
      [a],
      60 * SECOND,
    ],
  ] as const)("%s", (_, podTolerations, taints, expected) => {
    expect(toleratedUs(podTolerations, taints)).toBe(expected);
  });
});

// These cases were recorded with kube-controller-manager 1.34.3. The first column is the time, in whole
// seconds, from adding the taint a=v:NoExecute until the pod's deletion. NEVER means that the pod was not
// deleted within 13 s.
describe("a real taint eviction controller", () => {
  const of = (key: string, tolerationSeconds?: number, more: Partial<Toleration> = {}): Toleration => ({
    key,
    operator: "Exists",
    value: "",
    effect: "NoExecute",
    ...(tolerationSeconds === undefined ? {} : { tolerationSeconds }),
    ...more,
  });
  const NEVER = Number.POSITIVE_INFINITY;
  it.each<[after: number, podTolerations: Toleration[]]>([
    [0, []],
    [0, [of("other", 5)]],
    [0, [of("a", 0)]],
    [0, [of("a", -5)]],
    [5, [of("a", 5)]],
    [3, [of("a", 3, { operator: "Equal", value: "v" })]],
    // The first matching toleration counts, not the shortest.
    [10, [of("a", 10), of("a", 4)]],
    [6, [of("", 6), of("a")]],
    [NEVER, [of("a"), of("a", 4)]],
    [NEVER, [of("", undefined, { effect: "" })]],
  ])("deletes after %d s a pod that tolerates %j", (after, podTolerations) => {
    expect(toleratedUs(podTolerations, [{ key: "a", value: "v", effect: "NoExecute" }])).toBe(after * SECOND);
  });
});

describe("the taint eviction controller", () => {
  it("deletes a pod without a toleration immediately and others when theirs expires, after setting DisruptionTarget", () => {
    const harness = new NodeHarness({ zones: [3] });
    const now = harness.pod(1, { tolerations: [] }, { name: "now" });
    harness.pod(1, { tolerations: [toleration("maintenance", 20)] }, { name: "later" });
    const stays = harness.pod(1, { tolerations: [toleration("maintenance")] }, { name: "stays" });
    harness.lead();
    harness.at(10, () => taint(harness, 1, [MAINTENANCE]));
    harness.run(60);
    expect(harness.when("podDeleting now")[0]).toBeCloseTo(10.027, 3);
    expect(harness.when("podDeleting later")[0]).toBeCloseTo(30.027, 3);
    expect(now.disruptionReason).toBe("DeletionByTaintManager");
    expect(stays.deletingUs).toBe(-1);
  });

  it("cancels evictions when the taint is removed, and restarts the timer when it returns", () => {
    const harness = new NodeHarness({ zones: [3] });
    harness.pod(1, { tolerations: [toleration("maintenance", 20)] });
    harness.lead();
    harness.at(10, () => taint(harness, 1, [MAINTENANCE]));
    harness.at(25, () => taint(harness, 1, [], [MAINTENANCE]));
    harness.at(100, () => taint(harness, 1, [MAINTENANCE]));
    harness.run(200);
    expect(harness.when("podDeleting")).toHaveLength(1);
    expect(harness.when("podDeleting")[0]).toBeCloseTo(120.027, 3);
  });

  it("keeps the deadline of a pending eviction when another taint is added", () => {
    const harness = new NodeHarness({ zones: [3] });
    harness.pod(1, { tolerations: [toleration("maintenance", 40), toleration("other", 10)] });
    harness.lead();
    harness.at(10, () => taint(harness, 1, [MAINTENANCE]));
    harness.at(20, () => taint(harness, 1, [{ ...MAINTENANCE, key: "other" }]));
    harness.run(100);
    expect(harness.when("podDeleting")[0]).toBeCloseTo(50.027, 3);
  });

  it("evicts a pod that is bound to an already tainted node", () => {
    const harness = new NodeHarness({ zones: [3], taints: [MAINTENANCE] });
    harness.lead();
    harness.at(10, () => harness.pod(2, { tolerations: [] }));
    harness.run(20);
    expect(harness.when("podDeleting")[0]).toBeCloseTo(10.027, 3);
  });

  it("restarts toleration timers under a new leader", () => {
    const harness = new NodeHarness({ zones: [3] });
    harness.pod(1, { tolerations: [toleration("maintenance", 30)] });
    harness.lead();
    harness.at(10, () => taint(harness, 1, [MAINTENANCE]));
    harness.at(25, () => harness.stopLeading());
    harness.at(42, () => harness.lead());
    harness.run(100);
    expect(harness.when("podDeleting")[0]).toBeCloseTo(72.024, 3);
  });
});

describe("the pod garbage collector", () => {
  it("removes terminating pods within its 20 s period, but only from nodes that are out of service", () => {
    const harness = new NodeHarness({ zones: [4] });
    const stuck = harness.pod(1, { tolerations: tolerations(10) }, { name: "stuck" });
    const elsewhere = harness.pod(2, { tolerations: tolerations(10) }, { name: "elsewhere" });
    harness.lead();
    harness.at(20, () => {
      harness.powerOff(1);
      harness.powerOff(2);
    });
    harness.run(150);
    expect([stuck, elsewhere].map((pod) => pod.deletingUs > 0)).toEqual([true, true]);
    expect(harness.when("podRemoved")).toEqual([]);
    harness.at(150, () =>
      taint(harness, 1, [{ key: "node.kubernetes.io/out-of-service", value: "", effect: "NoExecute" }]),
    );
    harness.run(200);
    const [gone] = harness.when("podRemoved stuck");
    expect(gone).toBeGreaterThan(150);
    expect(gone).toBeLessThan(170.1);
    expect(stuck.phase).toBe("Failed");
    expect(harness.when("podRemoved elsewhere")).toEqual([]);
  });
});
