import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { EvictionBucket, EvictionQueue } from "../../../src/cluster/nodes/eviction-queue.ts";
import { disruptionChange, type ZoneState, zoneState } from "../../../src/cluster/nodes/zone-disruption.ts";
import { run } from "../requests/runs.ts";

describe("the state of a zone", () => {
  it.each([
    [20, 0, "Normal"],
    [0, 20, "FullDisruption"],
    [0, 1, "FullDisruption"],
    [9, 11, "PartialDisruption"], // 11 of 20 is exactly the threshold of 0.55.
    [10, 10, "Normal"],
    [1, 2, "Normal"], // A partial disruption needs at least three unready nodes.
    [2, 3, "PartialDisruption"],
    [1, 11, "PartialDisruption"],
    [0, 0, "Empty"],
  ] as const)("with %i ready and %i unready nodes is %s", (ready, notReady, expected) => {
    expect(zoneState(ready, notReady, 0.55)).toBe(expected);
  });
});

describe("the disruption change at the end of a pass", () => {
  const N: ZoneState = "Normal";
  const P: ZoneState = "PartialDisruption";
  const F: ZoneState = "FullDisruption";
  it.each([
    ["no zone changes", [N, N], [N, N], { kind: "none" }],
    ["one zone changes", [N, N, N], [N, P, N], { kind: "zones", changed: [1] }],
    ["the last zone is lost", [F, P], [F, F], { kind: "enterMasterDisruption" }],
    ["all zones are lost at once", [N, N], [F, F], { kind: "enterMasterDisruption" }],
    ["all zones stay lost", [F, F], [F, F], { kind: "none" }],
    ["the first node returns", [F, F], [F, P], { kind: "leaveMasterDisruption" }],
    ["the only zone with nodes is lost", [N, "Empty"], [F, "Empty"], { kind: "enterMasterDisruption" }],
    ["a lost zone's last node is deleted", [F, F], [F, "Empty"], { kind: "none" }],
    ["a Ready node joins a new zone", [F, "Empty"], [F, N], { kind: "leaveMasterDisruption" }],
    ["the first pass", ["Initial", "Initial"], [N, F], { kind: "zones", changed: [0, 1] }],
  ] as const)("%s", (_, before, after, expected) => {
    expect(disruptionChange(before, after)).toEqual(expected);
  });
});

describe("a zone's token bucket", () => {
  it("gives its first token immediately and later ones at its rate, and stores at most one", () => {
    const bucket = new EvictionBucket(0.1);
    expect(bucket.tryAccept(0)).toBe(true);
    expect(bucket.tryAccept(10 * SECOND - 1)).toBe(false);
    expect(bucket.tryAccept(10 * SECOND)).toBe(true);
    expect(bucket.tryAccept(100 * SECOND)).toBe(true);
    expect(bucket.tryAccept(100 * SECOND)).toBe(false);
  });

  it("stays empty or full when its rate changes", () => {
    const empty = new EvictionBucket(0.1);
    empty.tryAccept(0);
    empty.swap(0.01, 4 * SECOND);
    expect(empty.readyUs).toBe(104 * SECOND);
    const full = new EvictionBucket(0.1);
    full.swap(0.01, 4 * SECOND);
    expect(full.tryAccept(4 * SECOND)).toBe(true);
    const stopped = new EvictionBucket(0.1);
    stopped.swap(0, SECOND);
    expect(stopped.tryAccept(1000 * SECOND)).toBe(false);
    stopped.swap(0.1, 1000 * SECOND);
    expect(stopped.readyUs).toBe(1010 * SECOND);
  });

  it("is unaffected by a change to the same rate", () => {
    const bucket = new EvictionBucket(0.1);
    bucket.tryAccept(0);
    bucket.swap(0.1, 5 * SECOND);
    expect(bucket.readyUs).toBe(10 * SECOND);
  });
});

describe("a zone's queue", () => {
  it("is FIFO, and accepts a node again only after it was removed", () => {
    const queue = new EvictionQueue(0.1);
    expect([3, 1, 2].map((node) => queue.add(node))).toEqual([true, true, true]);
    expect(queue.add(1)).toBe(false);
    expect(queue.head()).toBe(3);
    queue.done(3);
    expect(queue.add(3)).toBe(false);
    expect(queue.head()).toBe(1);
    queue.remove(1);
    expect(queue.add(1)).toBe(true);
    expect(queue.head()).toBe(2);
    queue.requeue(2);
    expect(queue.head()).toBe(1);
    expect(queue.size).toBe(2);
  });
});

it("evicts nothing when all nodes fail, although a runbook could add nodes to an empty zone", () => {
  const { metrics } = run({
    nodes: [2, 0],
    horizon: "10m",
    spec: [
      "controlPlane: { managed: true }",
      "failures: [{ kind: power, scope: { centre: a }, at: 90s }]",
      "actors: [{ name: idle, when: { podPendingFor: 1h }, do: [{ addNodes: { like: b/w, count: 1 }, duration: 5m }] }]",
    ],
  });
  expect(metrics.find(({ metric }) => metric === "evictions")?.value).toBe(0);
});
