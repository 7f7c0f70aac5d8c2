/** Tests the linearizability checker with small explicit histories, and bounds its work on large ones. */
import { describe, expect, it } from "vitest";
import type { KeyValue, KvAnswer, KvRequest, Operation, Put } from "../../../tools/consistency/history.ts";
import { checkLinearizability } from "../../../tools/consistency/linearizability.ts";
import { randomHistory } from "./random-history.ts";

const put = (key: string, value: string): Put => ({ type: "put", key, value });
const get = (key: string): KvRequest => ({ type: "range", key });
const done = (revision: number): KvAnswer => ({ header: { revision }, outcome: { type: "put" } });
const saw = (revision: number, ...kvs: KeyValue[]): KvAnswer => ({
  header: { revision },
  outcome: { type: "range", kvs, count: kvs.length },
});
const kv = (
  key: string,
  value: string,
  modRevision: number,
  version = 1,
  createRevision = modRevision,
): KeyValue => ({
  key,
  value,
  createRevision,
  modRevision,
  version,
  lease: 0,
});

let number = 0;
function op(
  client: string,
  callUs: number,
  returnUs: number | undefined,
  request: KvRequest,
  answer?: KvAnswer,
): Operation {
  number += 1;
  return { client, number, callUs, returnUs, request, answer };
}

function verdict(history: readonly Operation[], revisions = true): string {
  return checkLinearizability(history, { revisions }).verdict;
}

describe("linearizability", () => {
  it("accepts an empty history and a sequential history", () => {
    expect(verdict([])).toBe("linearizable");
    const history = [
      op("a", 0, 10, put("x", "1"), done(2)),
      op("a", 20, 30, get("x"), saw(2, kv("x", "1", 2))),
      op(
        "a",
        40,
        50,
        { type: "deleteRange", key: "x" },
        { header: { revision: 3 }, outcome: { type: "deleteRange", deleted: 1 } },
      ),
      op("a", 60, 70, get("x"), saw(3)),
    ];
    expect(verdict(history)).toBe("linearizable");
    expect(verdict(history, false)).toBe("linearizable");
  });

  it.each([true, false])(
    "rejects a read of a value that was overwritten before the read began (revisions: %s)",
    (revisions) => {
      const history = [
        op("a", 0, 10, put("x", "1"), done(2)),
        op("a", 20, 30, put("x", "2"), done(3)),
        op("b", 31, 40, get("x"), saw(2, kv("x", "1", 2))),
      ];
      expect(verdict(history, revisions)).toBe("violation");
      // A call at the same time as another operation's return counts as concurrent with it.
      const overlapping = history.with(2, { ...(history[2] as Operation), callUs: 30 });
      expect(verdict(overlapping, revisions)).toBe("linearizable");
    },
  );

  it("rejects two successive reads of which only the first sees a concurrent write", () => {
    const history = [
      op("w", 0, 100, put("x", "1"), done(2)),
      op("a", 10, 20, get("x"), saw(2, kv("x", "1", 2))),
      op("b", 30, 40, get("x"), saw(1)),
    ];
    expect(verdict(history)).toBe("violation");
    expect(verdict(history, false)).toBe("violation");
  });

  it("lets a write without a response take effect later or never, but not before its call", () => {
    const lost = op("w", 50, undefined, put("x", "1"));
    const before = op("a", 10, 20, get("x"), saw(1));
    const early = op("a", 10, 20, get("x"), saw(2, kv("x", "1", 2)));
    const late = op("a", 1_000_000, 1_000_010, get("x"), saw(2, kv("x", "1", 2)));
    for (const revisions of [true, false]) {
      expect(verdict([lost, before], revisions)).toBe("linearizable");
      expect(verdict([lost, before, late], revisions)).toBe("linearizable");
      expect(verdict([lost, early], revisions)).toBe("violation");
      expect(verdict([lost, late, op("a", 1_000_020, 1_000_030, get("x"), saw(1))], revisions)).toBe(
        "violation",
      );
    }
  });

  it("requires a write for every revision, and lets a write of unknown outcome fill only one gap", () => {
    const history = [op("w", 0, undefined, put("y", "?")), op("a", 10, 20, put("x", "1"), done(3))];
    expect(verdict(history)).toBe("linearizable");
    expect(verdict(history.slice(1))).toBe("violation");
    expect(verdict([...history, op("a", 30, 40, put("x", "1"), done(5))])).toBe("violation");
  });

  it("reports the offending operation, the valid prefix and the operations that do not fit", () => {
    const history = [
      op("a", 0, 10_000, put("x", "1"), done(2)),
      op("b", 11_000, 20_000, get("x"), saw(2, kv("x", "1", 2))),
      op("b", 21_000, 30_000, get("x"), saw(2, { ...kv("x", "1", 2), lease: 4 })),
      op("a", 31_000, 40_000, put("x", "2"), done(3)),
    ];
    const result = checkLinearizability(history);
    if (result.verdict !== "violation") throw new Error("expected a violation");
    const { culprit, prefix, unplaced, text } = result.counterexample;
    expect(culprit).toBe(history[2]);
    expect(prefix).toEqual(history.slice(0, 2));
    expect(unplaced).toEqual([history[2]]);
    expect(text.split("\n")[0]).toMatch(
      /^The history stops being linearizable at 30.000 ms, with the response to client b #\d+:$/,
    );
    expect(text).toContain("get x -> x=1 (created at 2, modified at 2, version 1, lease 4)");
    expect(text).toContain("leads to revision 2 with x=1 (created at 2, modified at 2, version 1)");
  });

  it("names the two conflicting responses when the revision decreases", () => {
    const history = [op("a", 0, 10, put("x", "1"), done(2)), op("b", 20, 30, get("x"), saw(1))];
    const result = checkLinearizability(history);
    if (result.verdict !== "violation") throw new Error("expected a violation");
    expect(result.counterexample.text).toMatch(
      /get x -> nothing .* called after revision 2 had been returned to client a/,
    );
  });

  it("without revisions, names the write that a stale read missed and a value that was never written", () => {
    const text = (history: readonly Operation[]) => {
      const result = checkLinearizability(history, { revisions: false });
      return result.verdict === "violation" ? result.counterexample.text : result.verdict;
    };
    // The first write has no response, but a read returned its value before the second write began.
    const lost = op("v", 0, undefined, put("x", "1"));
    const seen = op("a", 5, 10, get("x"), saw(2, kv("x", "1", 2)));
    const over = op("w", 20, 30, put("x", "2"), done(3));
    const stale = op("b", 31, 40, get("x"), saw(2, kv("x", "1", 2)));
    expect(text([lost, seen, over, stale])).toMatch(
      /x=1 was written by client v #\d+, at the latest at 0.010 ms, and was overwritten .*: client w #\d+ put x=2/,
    );
    expect(text([lost, over, stale])).toBe("linearizable");
    expect(text([seen])).toMatch(/returns x=1, which no client had put by then/);
    expect(text([seen, op("w", 11, 30, put("x", "1"), done(2))])).toMatch(
      /returns x=1, which no client had put/,
    );
  });

  it("starts from the given initial state", () => {
    const initial = { revision: 7, kvs: [kv("x", "old", 5)] };
    const history = [
      op("a", 0, 10, get("x"), saw(7, kv("x", "old", 5))),
      op("a", 20, 30, put("x", "new"), done(8)),
    ];
    expect(checkLinearizability(history, { initial }).verdict).toBe("linearizable");
    expect(checkLinearizability(history, { initial, revisions: false }).verdict).toBe("linearizable");
    expect(checkLinearizability(history).verdict).toBe("violation");
  });

  it("treats a lease expiry as one operation without a response that deletes its keys in one revision", () => {
    const history = [
      op("a", 0, 10, { type: "put", key: "x", value: "1", lease: 9 }, done(2)),
      op("a", 20, 30, { type: "put", key: "y", value: "1", lease: 9 }, done(3)),
      op("server", 0, undefined, { type: "leaseRevoke", id: 9 }),
      op("a", 40, 50, get("x"), saw(4)),
    ];
    const other = { ...kv("y", "1", 3), lease: 9 };
    expect(verdict([...history, op("a", 60, 70, get("y"), saw(4))])).toBe("linearizable");
    expect(verdict([...history, op("a", 60, 70, get("y"), saw(4, other))])).toBe("violation");
    const between = op("a", 32, 38, get("x"), saw(3, { ...kv("x", "1", 2), lease: 9 }));
    expect(verdict([...history, op("a", 60, 70, get("y"), saw(4, other))], false)).toBe("linearizable");
    expect(verdict([...history, between, op("a", 60, 70, get("y"), saw(4, other))], false)).toBe("violation");
  });

  it.each([
    { operations: 200, clients: 2, keys: 1, unknown: 0, steps: 1_000 },
    { operations: 2000, clients: 10, keys: 1, unknown: 20, steps: 20_000 },
    { operations: 2000, clients: 10, keys: 5, unknown: 20, steps: 20_000 },
    { operations: 2000, clients: 10, keys: 5, unknown: 100, steps: 100_000 },
  ])(
    "needs at most $steps steps for $operations operations, $clients clients, $keys keys and $unknown unknown outcomes",
    ({ steps, ...shape }) => {
      for (const seed of [1, 2, 3]) {
        const result = checkLinearizability(randomHistory({ seed, ...shape }));
        expect(result.verdict).toBe("linearizable");
        expect(result.steps).toBeLessThanOrEqual(steps);
      }
    },
  );

  it("distinguishes states by lease even without revisions, because a put of the same value can detach a key", () => {
    const again: KvRequest = {
      type: "txn",
      compare: [{ key: "x", target: "modRevision", result: "equal", operand: 2 }],
      success: [put("x", "1")],
      failure: [],
    };
    const history = [
      op("a", 0, 10, { type: "put", key: "x", value: "1", lease: 1 }, done(2)),
      op("b", 20, undefined, again),
      op(
        "a",
        30,
        40,
        { type: "leaseRevoke", id: 1 },
        { header: { revision: 3 }, outcome: { type: "lease" } },
      ),
      op("a", 50, 60, get("x"), saw(3, kv("x", "1", 3, 2, 2))),
    ];
    expect(verdict(history)).toBe("linearizable");
    expect(verdict(history, false)).toBe("linearizable");
    expect(verdict(history.toSpliced(1, 1), false)).toBe("violation");
  });

  it("returns undecided when the step budget is exhausted", () => {
    const history = randomHistory({ seed: 1, clients: 5, operations: 200, keys: 1 });
    expect(checkLinearizability(history, { maxSteps: 50 }).verdict).toBe("undecided");
  });
});
