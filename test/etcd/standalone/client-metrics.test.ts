import { describe, expect, it } from "vitest";
import { AcknowledgedWrites, Outages } from "../../../src/etcd/standalone/client-metrics.ts";

describe("Outages", () => {
  it("sums the gaps between successes that exceed the threshold", () => {
    const outages = new Outages(100, 10);
    // The warm-up ends at 100, so the successes at 40 and 90 are ignored. The gaps after it are 5, 30, 10 and
    // 11. Only 30 and 11 exceed the threshold of 10, which gives a total outage of 41.
    for (const atUs of [40, 90, 105, 135, 145, 156]) outages.success(atUs);
    expect(outages.end(160)).toBe(false);
    expect([outages.totalUs, outages.longestUs]).toEqual([41, 30]);
  });

  it("reports an outage that is still in progress at the horizon", () => {
    const outages = new Outages(0, 10);
    outages.success(5);
    expect(outages.end(50)).toBe(true);
    expect([outages.totalUs, outages.longestUs]).toEqual([45, 45]);
  });

  it("counts from the end of the warm-up if nothing succeeds, and tolerates successes out of order", () => {
    const never = new Outages(20, 10);
    expect(never.end(100)).toBe(true);
    expect(never.totalUs).toBe(80);
    const swapped = new Outages(0, 10);
    for (const atUs of [8, 6, 16]) swapped.success(atUs);
    swapped.end(20);
    expect(swapped.totalUs).toBe(0);
  });
});

describe("AcknowledgedWrites", () => {
  const writes = new AcknowledgedWrites();
  for (const [number, atUs] of [
    [0, 10],
    [2, 20],
    [1, 30],
    [4, 40],
  ] as const) {
    writes.add(number, atUs);
  }

  it("returns the time at which a value became stale", () => {
    expect(writes.supersededUs(-1)).toBe(10);
    expect(writes.supersededUs(0)).toBe(20);
    expect(writes.supersededUs(1)).toBe(20);
    expect(writes.supersededUs(2)).toBe(40);
    expect(writes.supersededUs(4)).toBeUndefined();
  });

  it("visits the writes acknowledged up to a given time", () => {
    const seen: number[] = [];
    writes.forEachUntil(30, (number) => seen.push(number));
    expect(seen).toEqual([0, 2, 1]);
  });
});
