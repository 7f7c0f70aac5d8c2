/** Tests the rules for what is on a disk, which limits cover it, and which workload is held responsible. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { FailedPodsBackoff } from "../../../src/cluster/controllers/failed-pods-backoff.ts";
import type { DiskWrite } from "../../../src/cluster/load/rules/disk-model.ts";
import { holderOf, largestHolder, type ResourceUser } from "../../../src/cluster/load/rules/eviction.ts";
import { diskHolder, storageLimitsOf, writtenBy } from "../../../src/cluster/load/rules/node-disk.ts";
import { quantityOf } from "../../../src/scenario/scalars.ts";

const write = (to: DiskWrite["to"], bytesMax = Number.POSITIVE_INFINITY): DiskWrite => ({
  to,
  bytesPerSecond: 2,
  bytesMax,
  ...(to === "emptyDir" && { volume: "scratch" }),
});

const user = (
  of: string,
  usedBytes: number,
  requestBytes: number,
  more: Partial<ResourceUser> = {},
): ResourceUser => ({
  of,
  usedBytes,
  requestBytes,
  ageBytes: 0,
  queueBytes: 0,
  priority: 0,
  isCritical: false,
  ...more,
});

describe("the data of a pod whose earlier containers ran for 100 s", () => {
  it.each([
    ["container", 10, 1_000, 20, 2],
    ["container", undefined, 1_000, 0, 0],
    ["container", 10, 20, 20, 0],
    ["emptyDir", 10, 1_000, 220, 2],
    ["emptyDir", undefined, 1_000, 200, 0],
    ["host", 10, 150, 150, 0],
  ] as const)(
    "in %s after %s more seconds, up to %i bytes, is %i bytes and grows by %i",
    (to, seconds, max, bytes, bytesPerSecond) => {
      const time = { currentUs: seconds && seconds * SECOND, earlierUs: 100 * SECOND };
      expect(writtenBy([write(to, max)], time)).toEqual({ bytes, bytesPerSecond });
    },
  );
});

describe("the storage limits of a pod", () => {
  it("cover an emptyDir, the whole pod and the writing container, but never the host", () => {
    const limitOf = (bytes: number) => ({ "ephemeral-storage": quantityOf(bytes) });
    const volumes = [
      { name: "scratch", emptyDir: { sizeLimit: quantityOf(50) } },
      { name: "other", emptyDir: { sizeLimit: quantityOf(5) } },
    ];
    const all = [write("container"), write("emptyDir"), write("host")];
    const limits = storageLimitsOf(volumes, { pod: limitOf(130), container: limitOf(100) }, all);
    expect(limits.map(({ limit, writes }) => [limit.bytes, writes.map(({ to }) => to)])).toEqual([
      [50, ["emptyDir"]],
      [130, ["container", "emptyDir"]],
      [100, ["container"]],
    ]);
  });
});

describe("the holder of a resource", () => {
  it("is the workload with the largest excess in all, with the amounts of its largest pod", () => {
    const users = [user("large", 90, 80), user("many", 6, 0), user("many", 7, 0), user("modest", 100, 200)];
    expect(largestHolder(users)).toEqual({
      holder: { of: "many", usedBytes: 7, requestBytes: 0 },
      excessBytes: 13,
    });
    expect(largestHolder([user("exact", 5, 5)])).toBeUndefined();
  });

  it.each([
    [{ ageBytes: 31 }, undefined, "age"],
    [{ ageBytes: 30 }, undefined, undefined],
    [{ ageBytes: 10, queueBytes: 35 }, undefined, "queue"],
    [{ ageBytes: 5 }, 99, "age"],
  ])(
    "that uses 100 bytes, requests 40 and has %j under the limit %s grows with %s",
    (parts, limit, growsWith) => {
      expect(holderOf(user("web", 100, 40, parts), limit).growsWith).toBe(growsWith);
    },
  );

  it.each([
    [10, 10, "web"],
    [30, 10, "backup"],
    [30, 30, undefined],
  ])("on a disk with an excess of 20, %i on the host and %i of the node's own is %s", (onHost, own, of) => {
    expect(diskHolder([user("web", 25, 5)], new Map([["backup", onHost]]), own)?.of).toBe(of);
  });
});

describe("the back-off for the failed pods of a DaemonSet", () => {
  it("doubles on each node, and starts again after half an hour", () => {
    const backoff = new FailedPodsBackoff();
    const delays = [0, 0.5, 1, 2, 3, 6, 1_804, 1_804].map(
      (seconds) => backoff.next(0, 0, seconds * SECOND) / SECOND,
    );
    expect(delays).toEqual([0, 1, 0, 2, 0, 4, 0, 1]);
    expect(backoff.next(0, 1, 1_804 * SECOND)).toBe(0);
  });
});
