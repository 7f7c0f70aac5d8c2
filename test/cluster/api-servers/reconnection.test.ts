/** Clients that try again: pure arithmetic, held to what was measured. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.js";
import { RelistBackoff, reconnectedUs, relistedUs } from "../../../src/cluster/api-servers/reconnection.js";

/** Waits as long as their mean. */
const middle = (): number => 0.5;

describe("an API server's connection to etcd", () => {
  it.each([
    [0.5, 1],
    [2, 2.6],
    [20, 26.27],
    [60, 69.72],
    [120, 181.48],
  ])("etcd killed and back after %d s: tried next at %d s (1 s × 1.6ⁿ)", (back, next) => {
    expect(reconnectedUs(0, back * SECOND, false, middle) / SECOND).toBeCloseTo(next, 0);
  });

  it("to an etcd that stood still for less than its pings take works at once", () => {
    expect(reconnectedUs(0, 9 * SECOND, true, middle)).toBe(9 * SECOND);
    expect(reconnectedUs(0, 20 * SECOND, true, middle)).toBe(20 * SECOND);
  });

  it("to one that stood still for long works at once, or after the wait between two tries", () => {
    const late = Array.from({ length: 200 }, (_, second) => {
      const back = (second + 30) * SECOND;
      return (reconnectedUs(0, back, true, middle) - back) / SECOND;
    });
    expect(late.filter((seconds) => seconds === 0).length).toBeGreaterThan(120);
    expect(Math.max(...late)).toBeGreaterThan(5);
    expect(Math.max(...late)).toBeLessThan(30);
  });
});

describe("a broken watch", () => {
  it("runs again at the next try, or one later where the API server is a new one", () => {
    const lost = (anew: boolean): number =>
      relistedUs(0, 5 * SECOND, anew, new RelistBackoff(), middle) / SECOND;
    // Tries at 1.2, 3.6, 8.4 and 18 s.
    expect(lost(false)).toBeCloseTo(8.4);
    expect(lost(true)).toBeCloseTo(18);
  });

  it("waits on from where it was when it breaks again within two minutes", () => {
    const backoff = new RelistBackoff();
    relistedUs(0, 5 * SECOND, true, backoff, middle);
    expect(relistedUs(60 * SECOND, 61 * SECOND, false, backoff, middle) / SECOND).toBeCloseTo(60 + 19.2);
    expect(relistedUs(300 * SECOND, 301 * SECOND, false, backoff, middle) / SECOND).toBeCloseTo(301.2);
  });
});
