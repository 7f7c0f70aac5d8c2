import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { StoreHistory, tombstone } from "../../../tools/consistency/changes.ts";
import type { KeyValue } from "../../../tools/consistency/history.ts";
import { checkSerializableReads, type SerializableRead } from "../../../tools/consistency/serializable.ts";
import { randomStore, staleReads } from "./stale-store.ts";

const one: KeyValue = { key: "x", value: "1", createRevision: 2, modRevision: 2, version: 1, lease: 0 };
const two: KeyValue = { ...one, value: "2", modRevision: 3, version: 2 };
const store = new StoreHistory([
  { revision: 2, events: [{ type: "put", kv: one }], calledUs: 100 },
  { revision: 3, events: [{ type: "put", kv: two }], calledUs: 200 },
  { revision: 4, events: [{ type: "delete", kv: tombstone("x", 4) }], calledUs: 300 },
]);

let number = 0;
function read(
  callUs: number,
  revision: number,
  kvs: readonly KeyValue[],
  process = "m1/1",
): SerializableRead {
  number += 1;
  return {
    client: "c",
    number,
    callUs,
    returnUs: callUs + 10,
    process,
    request: { type: "range", key: "x", serializable: true },
    answer: { header: { revision }, outcome: { type: "range", kvs, count: kvs.length } },
  };
}

const rules = (reads: readonly SerializableRead[]) =>
  checkSerializableReads(reads, store).map((one) => one.rule);

describe("serializable reads", () => {
  it("may be stale", () => {
    expect(rules([read(1000, 1, []), read(1020, 2, [one]), read(1040, 3, [two]), read(1060, 4, [])])).toEqual(
      [],
    );
  });

  it("must return the state at their revision, and a violation reports the expected state", () => {
    const [violation] = checkSerializableReads([read(1000, 3, [one])], store);
    expect(violation?.rule).toBe("serializable-state");
    expect(violation?.text).toMatch(
      /^client c #\d+ serializable get x at m1\/1 -> x=1 .* revision 3 .*: at revision 3 the store held x=2 /,
    );
    expect(rules([read(1000, 4, [two])])).toEqual(["serializable-state"]);
    expect(rules([read(1000, 2, [{ ...one, version: 2 }])])).toEqual(["serializable-state"]);
  });

  it("must not reflect a write that has not been issued yet", () => {
    expect(rules([read(195, 3, [two])])).toEqual([]);
    expect(rules([read(180, 3, [two])])).toEqual(["serializable-future"]);
    expect(rules([read(1000, 5, [])])).toEqual(["serializable-future"]);
  });

  it("never go back in revision within a process, but may on another member or after a restart", () => {
    const later = read(1000, 3, [two]);
    expect(rules([later, read(1020, 2, [one])])).toEqual(["serializable-monotonic"]);
    expect(rules([later, read(1020, 2, [one], "m2/1"), read(1030, 2, [one], "m1/2")])).toEqual([]);
    // Two concurrent reads may have been served in either order.
    expect(rules([later, read(1005, 2, [one])])).toEqual([]);
  });

  it("of a past revision are checked against that revision", () => {
    const old = (revision: number, kvs: readonly KeyValue[]): SerializableRead => {
      const now = read(1000, 3, kvs);
      return { ...now, request: { ...now.request, revision } };
    };
    expect(rules([old(2, [one]), old(1, [])])).toEqual([]);
    expect(rules([old(2, [two])])).toEqual(["serializable-state"]);
    expect(rules([old(4, [])])).toEqual(["serializable-future"]);
  });

  it("from a lagging member are accepted, and rejected if one of them is corrupted", async () => {
    await fc.assert(
      fc.property(fc.nat(1_000_000), fc.nat(29), fc.integer({ min: 1, max: 3 }), (seed, at, by) => {
        const { store } = randomStore(seed);
        const reads = staleReads(store, new RandomStreams(`reads/${seed}`).stream("all"), 30);
        expect(checkSerializableReads(reads, store)).toEqual([]);
        const original = reads[at] as SerializableRead;
        const [kv] = original.answer.outcome.kvs;
        if (kv !== undefined) {
          const kvs = original.answer.outcome.kvs.with(0, { ...kv, modRevision: kv.modRevision + by });
          const corrupted = {
            ...original,
            answer: { ...original.answer, outcome: { ...original.answer.outcome, kvs } },
          };
          expect(checkSerializableReads(reads.with(at, corrupted), store)).toHaveLength(1);
        }
      }),
      { numRuns: 60 },
    );
  });
});
