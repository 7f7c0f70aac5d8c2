/** Tests the store against a reference implementation and with individual cases. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import {
  isReadOnlyTxn,
  isSerializableTxn,
  validateRequest,
} from "../../../src/etcd/member/request-checks.ts";
import type { KeyValue, LoggedRequest, Request, ResponseBody } from "../../../src/etcd/requests.ts";
import { Store } from "../../../src/etcd/store/store.ts";
import { anyRange, anyRequest, anyTxn, COMPACTED, FUTURE, NaiveStore, NO_LEASE } from "./naive-store.ts";

const MODEL = { electionUs: SECOND, heartbeatUs: 100 * MILLISECOND, quotaBytes: 0 };

const log = fc.array(anyRequest, { minLength: 1, maxLength: 60 }).map((requests) =>
  // Drop invalid requests, because etcd rejects them before they reach the Raft log.
  requests.filter((request) => request.type === "publish" || validateRequest(request) === undefined),
);

function applied(requests: readonly LoggedRequest[], store = new Store(MODEL)): ResponseBody[] {
  return requests.map((request) => store.apply(request, store.appliedIndex + 1, 0).outcome);
}

function put(key: string, value = "v", lease = 0): LoggedRequest {
  return { type: "put", key, value, lease };
}

describe("the store and its reference implementation", () => {
  it("return the same outcomes, events and revisions", async () => {
    await fc.assert(
      fc.property(log, (requests) => {
        const store = new Store(MODEL);
        const reference = new NaiveStore();
        requests.forEach((request, i) => {
          const before = reference.revision;
          const outcome = reference.apply(request);
          const { outcome: actual, events } = store.apply(request, i + 1, 0);
          expect(actual).toEqual(outcome);
          expect(store.revision).toBe(reference.revision);
          expect(store.compactRevision).toBe(reference.compactRevision);
          expect(events).toEqual(reference.events("\0", "\0", before + 1));
        });
      }),
      { numRuns: 300 },
    );
  });

  it("return the same data or the same error at every revision", async () => {
    await fc.assert(
      fc.property(log, fc.array(anyRange, { minLength: 1, maxLength: 5 }), (requests, ranges) => {
        const store = new Store(MODEL);
        const reference = new NaiveStore();
        applied(requests, store);
        for (const request of requests) reference.apply(request);
        for (const range of ranges)
          for (let revision = 0; revision <= reference.revision + 1; revision++)
            expect(store.range({ ...range, revision })).toEqual(reference.range({ ...range, revision }));
      }),
      { numRuns: 100 },
    );
  });

  it("return the same changes from the compaction revision on", async () => {
    await fc.assert(
      fc.property(log, (requests) => {
        const store = new Store(MODEL);
        const reference = new NaiveStore();
        for (const request of requests) {
          applied([request], store);
          reference.apply(request);
          for (const from of [reference.compactRevision, reference.revision - 1, reference.revision])
            if (from >= reference.compactRevision)
              expect(store.eventsFrom(from)).toEqual(reference.events("\0", "\0", from));
        }
      }),
      { numRuns: 100 },
    );
  });

  it("return the same result for a read-only transaction, without a new revision", async () => {
    await fc.assert(
      fc.property(log, anyTxn, (requests, txn) => {
        const reading = {
          ...txn,
          success: txn.success.filter(({ type }) => type === "range"),
          failure: txn.failure.filter(({ type }) => type === "range"),
        };
        expect(isReadOnlyTxn(reading)).toBe(true);
        const store = new Store(MODEL);
        const reference = new NaiveStore();
        applied(requests, store);
        for (const request of requests) reference.apply(request);
        const { revision } = store;
        expect(store.readTxn(reading)).toEqual(reference.apply(reading));
        expect(store.revision).toBe(revision);
      }),
      { numRuns: 100 },
    );
  });
});

describe("members that applied the same log", () => {
  it("have the same digest and the same hash at every revision", async () => {
    await fc.assert(
      fc.property(log, (requests) => {
        const [one, other] = [new Store(MODEL), new Store({ ...MODEL, quotaBytes: -1 })];
        applied(requests, one);
        other.leases.promote(SECOND, 5);
        requests.forEach((request, i) => void other.apply(request, i + 1, 7 * i));
        other.defragment();
        expect(other.digest()).toBe(one.digest());
      }),
      { numRuns: 100 },
    );
  });

  it("have different digests once a key, lease, alarm or published member differs", () => {
    const common = [put("a"), { type: "leaseGrant", id: 7, ttl: 10 } as const];
    const last: LoggedRequest[] = [
      put("a"),
      put("b"),
      put("a", "w"),
      put("a", "v", 7),
      { type: "leaseGrant", id: 8, ttl: 10 },
      { type: "leaseGrant", id: 8, ttl: 11 },
      { type: "leaseRevoke", id: 7 },
      { type: "alarm", action: "activate", alarm: "nospace", member: 0 },
      { type: "publish", member: 0 },
      { type: "compact", revision: 1 },
      { type: "deleteRange", key: "a" },
    ];
    const digests = last.map((request) => {
      const store = new Store(MODEL);
      applied([...common, request], store);
      return store.digest();
    });
    expect(new Set(digests).size).toBe(last.length);
  });

  it("are equal even if one of them was restored from a snapshot on the way", async () => {
    await fc.assert(
      fc.property(log, fc.nat(), (requests, cut) => {
        const at = cut % (requests.length + 1);
        const original = new Store(MODEL);
        const outcomes = applied(requests.slice(0, at), original);
        const snapshot = original.snapshot();
        const frozen = JSON.stringify(snapshot);
        const copy = Store.restore(snapshot, MODEL);
        expect(copy.digest()).toBe(original.digest());
        expect(copy.backendBytes).toBe(original.backendBytes);
        outcomes.push(...applied(requests.slice(at), original));
        expect(applied(requests.slice(at), copy)).toEqual(outcomes.slice(at));
        expect(copy.digest()).toBe(original.digest());
        expect(copy.appliedIndex).toBe(original.appliedIndex);
        expect(JSON.stringify(snapshot)).toBe(frozen);
        expect(Store.restore(snapshot, MODEL).digest()).toBe(Store.restore(snapshot, MODEL).digest());
      }),
      { numRuns: 150 },
    );
  });
});

describe("the revision", () => {
  it("starts at 1 and increases only with requests that change something", () => {
    const store = new Store(MODEL);
    expect(store.revision).toBe(1);
    const revisions = [
      put("a"),
      { type: "deleteRange", key: "nothing" } as const,
      { type: "deleteRange", key: "a" } as const,
      { type: "leaseGrant", id: 1, ttl: 5 } as const,
      { type: "leaseRevoke", id: 1 } as const,
    ].map((request, i) => {
      store.apply(request, i + 1, 0);
      return store.revision;
    });
    expect(revisions).toEqual([2, 2, 3, 3, 3]);
  });

  it("is shared by all operations of a transaction, which see each other's writes", () => {
    const store = new Store(MODEL);
    applied([put("old")], store);
    const { outcome, events } = store.apply(
      {
        type: "txn",
        compare: [{ key: "new", target: "version", result: "equal", operand: 0 }],
        success: [
          { type: "range", key: "\0", rangeEnd: "\0" },
          { type: "put", key: "new", value: "1" },
          { type: "deleteRange", key: "old" },
          { type: "range", key: "\0", rangeEnd: "\0" },
        ],
        failure: [],
      },
      2,
      0,
    );
    const old: KeyValue = { key: "old", value: "v", createRevision: 2, modRevision: 2, version: 1, lease: 0 };
    const created: KeyValue = {
      key: "new",
      value: "1",
      createRevision: 3,
      modRevision: 3,
      version: 1,
      lease: 0,
    };
    expect(outcome).toEqual({
      type: "txn",
      succeeded: true,
      results: [
        { type: "range", kvs: [old], count: 1 },
        { type: "put" },
        { type: "deleteRange", deleted: 1 },
        { type: "range", kvs: [created], count: 1 },
      ],
    });
    expect(store.revision).toBe(3);
    expect(events.map(({ type, kv }) => [type, kv.key, kv.modRevision])).toEqual([
      ["put", "new", 3],
      ["delete", "old", 3],
    ]);
  });

  it("of creation and the version of a key are reset by its deletion", () => {
    const store = new Store(MODEL);
    applied([put("a"), put("a"), { type: "deleteRange", key: "a" }, put("a", "again")], store);
    expect(store.get("a")).toEqual({
      key: "a",
      value: "again",
      createRevision: 5,
      modRevision: 5,
      version: 1,
      lease: 0,
    });
  });
});

describe("a transaction", () => {
  it("writes nothing if one of its leases or revisions is invalid", () => {
    const store = new Store(MODEL);
    applied([put("a"), put("a"), { type: "compact", revision: 3 }], store);
    const { revision } = store;
    const refused: [LoggedRequest, ResponseBody][] = [
      [
        {
          type: "txn",
          compare: [],
          success: [
            { type: "put", key: "b", value: "" },
            { type: "put", key: "c", value: "", lease: 9 },
          ],
          failure: [],
        },
        NO_LEASE,
      ],
      [
        {
          type: "txn",
          compare: [],
          success: [
            { type: "put", key: "b", value: "" },
            { type: "range", key: "a", revision: 2 },
          ],
          failure: [],
        },
        COMPACTED,
      ],
      [
        {
          type: "txn",
          compare: [],
          success: [
            { type: "put", key: "b", value: "" },
            { type: "range", key: "a", revision: 4 },
          ],
          failure: [],
        },
        FUTURE,
      ],
    ];
    for (const [request, outcome] of refused) expect(applied([request], store)).toEqual([outcome]);
    expect(store.revision).toBe(revision);
    expect(store.get("b")).toBeUndefined();
  });

  it("ignores the leases in the branch that is not taken", () => {
    const store = new Store(MODEL);
    const outcomes = applied(
      [{ type: "txn", compare: [], success: [], failure: [{ type: "put", key: "a", value: "", lease: 9 }] }],
      store,
    );
    expect(outcomes).toEqual([{ type: "txn", succeeded: true, results: [] }]);
  });

  it("fails every comparison with the value of a missing key", () => {
    for (const result of ["equal", "notEqual", "greater", "less"] as const) {
      const [outcome] = applied([
        {
          type: "txn",
          compare: [{ key: "none", target: "value", result, operand: "" }],
          success: [],
          failure: [],
        },
      ]);
      expect(outcome).toEqual({ type: "txn", succeeded: false, results: [] });
    }
  });
});

describe("request validation", () => {
  // Verbatim from etcd.
  const EMPTY = "etcdserver: key is not provided";
  const DUPLICATE = "etcdserver: duplicate key given in txn request";
  const txn = (...success: [string, string, string?][]): Request => ({
    type: "txn",
    compare: [],
    success: success.map(([type, key, rangeEnd]) =>
      type === "put"
        ? { type, key, value: "" }
        : { type: "deleteRange", key, ...(rangeEnd === undefined ? {} : { rangeEnd }) },
    ),
    failure: [],
  });
  const manyPuts = Array.from({ length: 129 }, (_, i): [string, string] => ["put", `k${i}`]);
  const cases: [string, Request, string | undefined][] = [
    ["a put without a key is refused", { type: "put", key: "", value: "" }, EMPTY],
    ["a range without a key is refused", { type: "range", key: "", rangeEnd: "\0" }, EMPTY],
    ["a delete without a key is refused", { type: "deleteRange", key: "" }, EMPTY],
    ["a put without a key in a transaction is refused", txn(["put", ""]), EMPTY],
    [
      "a put without a key in the failure branch is refused",
      { type: "txn", compare: [], success: [], failure: [{ type: "put", key: "", value: "" }] },
      EMPTY,
    ],
    [
      "a compare without a key is refused",
      {
        type: "txn",
        compare: [{ key: "", target: "version", result: "equal", operand: 0 }],
        success: [],
        failure: [],
      },
      EMPTY,
    ],
    ["putting a key twice is refused", txn(["put", "a"], ["put", "a"]), DUPLICATE],
    ["putting and deleting the same key is refused", txn(["put", "a"], ["delete", "a"]), DUPLICATE],
    ["putting a key in a deleted range is refused", txn(["delete", "a", "c"], ["put", "b"]), DUPLICATE],
    [
      "putting a key in an open-ended deleted range is refused",
      txn(["delete", "a", "\0"], ["put", "b"]),
      DUPLICATE,
    ],
    ["a key at the end of a deleted range may be put", txn(["delete", "a", "c"], ["put", "c"]), undefined],
    ["deletes may overlap", txn(["delete", "a", "c"], ["delete", "b"]), undefined],
    ["128 operations are allowed", txn(...manyPuts.slice(1)), undefined],
    // Verbatim from etcd.
    ["129 operations are refused", txn(...manyPuts), "etcdserver: too many operations in txn request"],
  ];
  it.each(cases)("%s", (_, request, message) => {
    expect(validateRequest(request)?.message).toBe(message);
  });

  it("classifies transactions as serializable, read-only or writing", () => {
    const make = (serializable: boolean, writes: boolean) => ({
      type: "txn" as const,
      compare: [],
      success: [{ type: "range" as const, key: "a", serializable }],
      failure: writes ? [{ type: "put" as const, key: "a", value: "" }] : [],
    });
    expect([isReadOnlyTxn(make(true, false)), isSerializableTxn(make(true, false))]).toEqual([true, true]);
    expect([isReadOnlyTxn(make(false, false)), isSerializableTxn(make(false, false))]).toEqual([true, false]);
    expect([isReadOnlyTxn(make(true, true)), isSerializableTxn(make(true, true))]).toEqual([false, false]);
  });
});

describe("compaction", () => {
  it("is rejected at or below the last compaction and above the current revision", () => {
    const outcomes = applied([
      { type: "compact", revision: 0 },
      { type: "compact", revision: 0 },
      put("a"),
      { type: "compact", revision: 3 },
      { type: "compact", revision: 2 },
      { type: "compact", revision: 2 },
    ]);
    expect(outcomes).toEqual([
      { type: "compact" },
      COMPACTED,
      { type: "put" },
      FUTURE,
      { type: "compact" },
      COMPACTED,
    ]);
  });

  it("keeps a deletion at exactly its revision until the next compaction", () => {
    const store = new Store(MODEL);
    applied([put("a"), { type: "deleteRange", key: "a" }, { type: "compact", revision: 3 }], store);
    expect(store.eventsFrom(3).map(({ type, kv }) => [type, kv.key])).toEqual([["delete", "a"]]);
    applied([put("b"), { type: "compact", revision: 4 }], store);
    expect(store.eventsFrom(0).map(({ type, kv }) => [type, kv.key])).toEqual([["put", "b"]]);
  });

  it("discards an earlier deletion, even if the key was created again", () => {
    const store = new Store(MODEL);
    const gone = { type: "deleteRange", key: "a" } as const;
    applied([put("a"), gone, put("b"), put("a"), put("a"), { type: "compact", revision: 4 }], store);
    expect(store.eventsFrom(0).map(({ kv }) => [kv.key, kv.modRevision])).toEqual([
      ["b", 4],
      ["a", 5],
      ["a", 6],
    ]);
  });
});
