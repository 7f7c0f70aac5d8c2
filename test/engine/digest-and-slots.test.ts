import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RunDigest } from "../../src/engine/digest.ts";
import { SlotTable } from "../../src/engine/slots.ts";

const PINNED_EMPTY = "41fe70851ae4b3e5";
const PINNED_MIXED = "abca85489982c3b0";

const digestOf = (...items: (number | string)[]): string => {
  const digest = new RunDigest();
  for (const item of items) typeof item === "number" ? digest.add(item) : digest.addText(item);
  return digest.hex();
};

describe("RunDigest", () => {
  it("matches pinned values, so that digests of published runs stay comparable", () => {
    expect(digestOf()).toBe(PINNED_EMPTY);
    expect(digestOf(1, 2.5, -3e300, "node/a")).toBe(PINNED_MIXED);
  });

  it("distinguishes order, adjacent numbers and string boundaries", () => {
    expect(digestOf(1, 2)).not.toBe(digestOf(2, 1));
    expect(digestOf(1)).not.toBe(digestOf(1 + Number.EPSILON));
    expect(digestOf("ab", "c")).not.toBe(digestOf("a", "bc"));
    expect(digestOf("")).not.toBe(digestOf());
    expect(digestOf(Number.NaN)).not.toBe(digestOf(0x7fffffff));
    expect(digestOf(0)).toBe(digestOf(-0));
    expect(digestOf(Number.NaN)).toBe(digestOf(0 / 0));
  });

  it("changes when one number in a sequence changes", async () => {
    await fc.assert(
      fc.property(fc.array(fc.double(), { minLength: 1 }), fc.nat(), fc.double(), (numbers, at, other) => {
        const index = at % numbers.length;
        fc.pre(!Object.is(numbers[index], other) && numbers[index] !== other);
        expect(digestOf(...numbers)).not.toBe(digestOf(...numbers.with(index, other)));
      }),
    );
  });

  it("gives 100,000 similar runs distinct 16-digit hex values", () => {
    const seen = new Set<string>();
    for (let i = 0; i < 100_000; i++) seen.add(digestOf(i));
    expect(seen.size).toBe(100_000);
    expect([...seen].every((hex) => /^[0-9a-f]{16}$/.test(hex))).toBe(true);
  });

  it("can be read at any time without affecting later values", () => {
    const digest = new RunDigest();
    digest.add(1);
    digest.hex();
    digest.add(2);
    expect(digest.hex()).toBe(digestOf(1, 2));
  });
});

describe("SlotTable", () => {
  it("returns each value once for its handle, in any order", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 20 })), (steps) => {
        const table = new SlotTable<string>();
        const held = new Map<number, string>();
        for (const [turn, step] of steps.entries()) {
          const handles = [...held.keys()];
          const victim = handles[step % Math.max(1, handles.length)];
          if (step % 3 === 0 && victim !== undefined) {
            expect(table.get(victim)).toBe(held.get(victim));
            expect(table.take(victim)).toBe(held.get(victim));
            held.delete(victim);
          } else {
            const handle = table.put(`value ${turn}`);
            expect(held.has(handle)).toBe(false);
            expect(Number.isSafeInteger(handle)).toBe(true);
            held.set(handle, `value ${turn}`);
          }
          expect(table.size).toBe(held.size);
        }
      }),
    );
  });

  it("rejects a stale handle even after its slot is reused", () => {
    const table = new SlotTable<{ name: string }>();
    const old = table.put({ name: "first" });
    table.take(old);
    const next = table.put({ name: "second" });
    expect(next % 2 ** 32).toBe(old % 2 ** 32);
    expect(() => table.take(old)).toThrow("after its value was taken");
    expect(() => table.get(old)).toThrow("after its value was taken");
    expect(() => table.take(12_345)).toThrow();
    expect(table.take(next).name).toBe("second");
  });

  it("returns valid handles after a slot's generation wraps around", () => {
    const table = new SlotTable<number>();
    let [largest, wrong] = [0, 0];
    for (let i = 0; i < 2 ** 20 + 5; i++) {
      const handle = table.put(i);
      largest = Math.max(largest, handle);
      if (table.take(handle) !== i) wrong++;
    }
    expect(wrong).toBe(0);
    expect(largest).toBeGreaterThan(2 ** 51);
    expect(Number.isSafeInteger(largest)).toBe(true);
  });
});
