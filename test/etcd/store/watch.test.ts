/**
 * Checks that a watch receives every change in its key range once and in order, and that the changes of one
 * revision arrive together.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { validateRequest } from "../../../src/etcd/member/request-checks.ts";
import type { LoggedRequest, WatchEvent, WatchRequest } from "../../../src/etcd/requests.ts";
import { Store } from "../../../src/etcd/store/store.ts";
import { type WatchDelivery, WatchHub } from "../../../src/etcd/store/watch.ts";
import { anyRequest, NaiveStore } from "./naive-store.ts";

const MODEL = { electionUs: SECOND, heartbeatUs: 100 * MILLISECOND, quotaBytes: 0 };

/** Returns whether the request is invalid. etcd rejects such a request before it reaches the Raft log. */
function isRefused(request: LoggedRequest): boolean {
  return request.type !== "publish" && validateRequest(request) !== undefined;
}

/** One member's store and watches, with a record of the responses that the watches received. */
class Process {
  store = new Store(MODEL);
  readonly hub = new WatchHub(this.store);
  readonly deliveries: WatchDelivery[] = [];

  apply(...requests: LoggedRequest[]): void {
    for (const request of requests)
      this.deliveries.push(
        ...this.hub.notify(this.store.apply(request, this.store.appliedIndex + 1, 0).events),
      );
  }

  put(...keys: string[]): void {
    this.apply(...keys.map((key) => ({ type: "put" as const, key, value: "" })));
  }

  watch(number: number, request: Omit<WatchRequest, "type">): void {
    expect(this.hub.create(number, { type: "watch", ...request })).toEqual({ type: "watchCreated" });
  }

  sync(): void {
    this.deliveries.push(...this.hub.sync());
  }

  /** Drains the recorded deliveries and formats each as "watch: key@revision key@revision ...". */
  received(): string[] {
    const describeEvents = (events: readonly WatchEvent[]) =>
      events.map(({ type, kv }) => `${type === "delete" ? "-" : ""}${kv.key}@${kv.modRevision}`);
    return this.deliveries.splice(0).map(({ watch, events, compactRevision }) => {
      const end = compactRevision > 0 ? [`compacted ${compactRevision}`] : [];
      return `${watch}: ${[...describeEvents(events), ...end].join(" ")}`;
    });
  }
}

describe("watches and the reference implementation", () => {
  const key = fc.constantFrom("", "a", "b", "c");
  const rangeEnd = fc.constantFrom(undefined, undefined, "", "c", "\0");
  const action = fc.oneof(
    { arbitrary: fc.record({ type: fc.constant("apply" as const), request: anyRequest }), weight: 8 },
    {
      arbitrary: fc.record({ type: fc.constant("watch" as const), key, rangeEnd, startRevision: fc.nat(12) }),
      weight: 2,
    },
    { arbitrary: fc.record({ type: fc.constant("sync" as const) }), weight: 2 },
    { arbitrary: fc.record({ type: fc.constant("cancel" as const), watch: fc.nat(5) }), weight: 1 },
    {
      arbitrary: fc.record({
        type: fc.constant("snapshot" as const),
        missed: fc.array(anyRequest, { maxLength: 5 }),
      }),
      weight: 1,
    },
  );

  it("agree under any sequence of requests, compactions, cancellations and snapshots", async () => {
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 80 }), (actions) => {
        const local = new Process();
        const reference = new NaiveStore();
        const log: LoggedRequest[] = [];
        const watches = new Map<
          number,
          { key: string; rangeEnd: string | undefined; from: number; received: WatchEvent[] }
        >();
        let nextWatch = 0;
        const checkDeliveries = () => {
          for (const { watch, events, revision, compactRevision } of local.deliveries.splice(0)) {
            const found = watches.get(watch);
            if (found === undefined) throw new Error(`watch ${watch} is over`);
            expect(revision).toBe(reference.revision);
            if (compactRevision > 0) {
              expect(compactRevision).toBe(reference.compactRevision);
              const next = (found.received.at(-1)?.kv.modRevision ?? found.from - 1) + 1;
              expect(next).toBeLessThan(compactRevision);
              watches.delete(watch);
            } else expect(events.length).toBeGreaterThan(0);
            found.received.push(...events);
            expect(found.received).toEqual(
              reference.events(found.key, found.rangeEnd, found.from).slice(0, found.received.length),
            );
          }
        };
        for (const step of actions) {
          if (step.type === "apply") {
            const { request } = step;
            if (isRefused(request)) continue;
            log.push(request);
            reference.apply(request);
            local.apply(request);
          } else if (step.type === "watch") {
            const { key: requestedKey, rangeEnd: end, startRevision } = step;
            const own = requestedKey === "" ? "\0" : requestedKey;
            const isRange = end !== undefined && end !== "";
            if (isRange && end !== "\0" && own >= end) continue;
            local.watch(nextWatch, {
              key: requestedKey,
              startRevision,
              ...(end === undefined ? {} : { rangeEnd: end }),
            });
            watches.set(nextWatch++, {
              key: own,
              rangeEnd: end,
              from: startRevision || reference.revision + 1,
              received: [],
            });
          } else if (step.type === "cancel") {
            expect(local.hub.cancel(step.watch)).toBe(watches.delete(step.watch));
          } else if (step.type === "snapshot") {
            // Simulate a member that fell behind. It does not apply the missed requests itself, but receives
            // their result as a snapshot.
            for (const request of step.missed) {
              if (isRefused(request)) continue;
              log.push(request);
              reference.apply(request);
            }
            const other = new Store(MODEL);
            log.forEach((request, i) => void other.apply(request, i + 1, 0));
            local.store = Store.restore(other.snapshot(), MODEL);
            local.hub.switchHistory(local.store);
          } else local.sync();
          checkDeliveries();
          expect(local.hub.count).toBe(watches.size);
        }
        local.sync();
        checkDeliveries();
        expect(local.hub.unsyncedCount).toBe(0);
        for (const { key: own, rangeEnd: end, from, received } of watches.values())
          expect(received).toEqual(reference.events(own, end, from));
      }),
      { numRuns: 300 },
    );
  });
});

describe("a watch", () => {
  it("receives the changes of a revision together, in order, and only for its own keys", () => {
    const local = new Process();
    local.watch(1, { key: "a", rangeEnd: "c", startRevision: 0 });
    local.watch(2, { key: "b", startRevision: 0 });
    local.watch(3, { key: "x", startRevision: 0 });
    local.apply({
      type: "txn",
      compare: [],
      success: ["b", "c", "a"].map((key) => ({ type: "put" as const, key, value: "" })),
      failure: [],
    });
    local.apply({ type: "deleteRange", key: "\0", rangeEnd: "\0" });
    expect(local.received()).toEqual(["1: b@2 a@2", "2: b@2", "1: -a@3 -b@3", "2: -b@3"]);
  });

  it("is served in creation order even if it became synced late", () => {
    const local = new Process();
    local.put("a");
    local.watch(7, { key: "a", startRevision: 1 });
    local.watch(3, { key: "a", startRevision: 0 });
    local.watch(5, { key: "a", rangeEnd: "\0", startRevision: 0 });
    local.sync();
    local.put("a");
    expect(local.received()).toEqual(["7: a@2", "7: a@3", "3: a@3", "5: a@3"]);
  });

  it("that starts in the past receives nothing until it is synced, and then one batch", () => {
    const local = new Process();
    local.put("a", "b", "a");
    local.watch(1, { key: "a", startRevision: 2 });
    local.put("a");
    expect(local.received()).toEqual([]);
    expect(local.hub.unsyncedCount).toBe(1);
    local.sync();
    local.put("a");
    expect(local.received()).toEqual(["1: a@2 a@4 a@5", "1: a@6"]);
  });

  it("that starts in the future receives nothing before that revision", () => {
    const local = new Process();
    local.watch(1, { key: "a", startRevision: 4 });
    local.put("a", "a", "a", "a");
    expect(local.received()).toEqual(["1: a@4", "1: a@5"]);
  });

  it("is cancelled if it starts below the compaction revision, but not if it starts at it", () => {
    const local = new Process();
    local.put("a", "a", "a", "a");
    local.apply({ type: "compact", revision: 4 });
    local.watch(1, { key: "a", startRevision: 3 });
    local.watch(2, { key: "a", startRevision: 4 });
    local.sync();
    expect(local.received()).toEqual(["1: compacted 4", "2: a@4 a@5"]);
    expect([local.hub.has(1), local.hub.has(2)]).toEqual([false, true]);
  });

  it("misses nothing when a snapshot replaces the store", () => {
    const [local, leader] = [new Process(), new Process()];
    for (const each of [local, leader]) each.put("a");
    local.watch(1, { key: "a", startRevision: 0 });
    local.watch(2, { key: "a", rangeEnd: "b", startRevision: 0 });
    local.watch(3, { key: "a", startRevision: 6 });
    leader.put("a", "a");
    local.store = Store.restore(leader.store.snapshot(), MODEL);
    local.hub.switchHistory(local.store);
    local.put("a");
    expect(local.received()).toEqual([]);
    local.sync();
    expect(local.received()).toEqual(["1: a@3 a@4 a@5", "2: a@3 a@4 a@5"]);
    local.put("a");
    expect(local.received()).toEqual(["1: a@6", "2: a@6", "3: a@6"]);
  });

  it("keeps a future start revision when the store is replaced", () => {
    const local = new Process();
    local.watch(1, { key: "a", startRevision: 4 });
    local.hub.switchHistory(local.store);
    local.sync();
    local.put("a", "a", "a");
    expect(local.received()).toEqual(["1: a@4"]);
  });

  it("with an empty range or a negative revision is rejected", () => {
    const { hub } = new Process();
    const over = { type: "watchCanceled", compactRevision: 0 };
    expect(hub.create(1, { type: "watch", key: "b", rangeEnd: "a", startRevision: 0 })).toEqual(over);
    expect(hub.create(1, { type: "watch", key: "b", rangeEnd: "b", startRevision: 0 })).toEqual(over);
    expect(hub.create(1, { type: "watch", key: "b", startRevision: -1 })).toEqual(over);
    expect(hub.count).toBe(0);
  });

  it("receives nothing after it is cancelled, whether or not it is synced", () => {
    const local = new Process();
    local.put("a");
    local.watch(1, { key: "a", startRevision: 0 });
    local.watch(2, { key: "a", rangeEnd: "c", startRevision: 0 });
    local.watch(3, { key: "a", startRevision: 1 });
    expect([1, 2, 3, 4, 1].map((watch) => local.hub.cancel(watch))).toEqual([true, true, true, false, false]);
    local.put("a");
    local.sync();
    expect(local.received()).toEqual([]);
  });

  it("that is far behind catches up by 1,000 revisions per sync", () => {
    const local = new Process();
    for (let i = 0; i < 2500; i++) local.put("a");
    local.watch(1, { key: "a", startRevision: 1 });
    local.watch(2, { key: "a", startRevision: 2500 });
    const sizes = [0, 1, 2, 3].map(() => {
      local.sync();
      return local.deliveries.splice(0).map(({ watch, events }) => [watch, events.length]);
    });
    expect(sizes).toEqual([
      [
        [1, 1000],
        [2, 2],
      ],
      [[1, 1000]],
      [[1, 500]],
      [],
    ]);
  });

  it("is synced in batches of at most 512 watches", () => {
    const local = new Process();
    local.put("a");
    for (let watch = 0; watch < 600; watch++) local.watch(watch, { key: "a", startRevision: 1 });
    local.sync();
    expect([local.deliveries.splice(0).length, local.hub.unsyncedCount]).toEqual([512, 88]);
    local.sync();
    expect([local.deliveries.splice(0).length, local.hub.unsyncedCount]).toEqual([88, 0]);
  });
});

describe("progress notifications", () => {
  it("go to idle, synced watches that requested them", () => {
    const local = new Process();
    local.put("a");
    local.watch(1, { key: "a", startRevision: 0, progressNotify: true });
    local.watch(2, { key: "b", startRevision: 0, progressNotify: true });
    local.watch(3, { key: "b", startRevision: 0 });
    local.watch(4, { key: "b", startRevision: 1, progressNotify: true });
    local.watch(5, { key: "b", startRevision: 9, progressNotify: true });
    local.put("a");
    const deliveries = () =>
      local.hub.progress().map(({ watch, revision, events }) => [watch, revision, events.length]);
    expect(deliveries()).toEqual([[2, 3, 0]]);
    local.sync();
    expect(deliveries()).toEqual([
      [1, 3, 0],
      [2, 3, 0],
      [4, 3, 0],
    ]);
    expect(local.hub.progress([2, 77]).map(({ watch }) => watch)).toEqual([2]);
  });
});
