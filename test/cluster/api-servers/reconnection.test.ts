/** Compares the back-off delays of reconnecting clients with measurements. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { RelistBackoff, reconnectedUs, relistedUs } from "../../../src/cluster/api-servers/reconnection.ts";

/**
 * Replaces the random number generator with a constant, so that each jittered back-off delay equals its mean.
 */
const middle = (): number => 0.5;

describe("an API server's connection to etcd", () => {
  it.each([
    [0.5, 1],
    [2, 2.6],
    [20, 26.27],
    [60, 69.72],
    [120, 181.48],
  ])("reconnects to an etcd that is back after %d s with the attempt at %d s (1 s × 1.6ⁿ)", (back, next) => {
    expect(reconnectedUs(0, back * SECOND, false, middle) / SECOND).toBeCloseTo(next, 0);
  });

  it("works immediately if etcd was paused for less than the ping timeout", () => {
    expect(reconnectedUs(0, 9 * SECOND, true, middle)).toBe(9 * SECOND);
    expect(reconnectedUs(0, 20 * SECOND, true, middle)).toBe(20 * SECOND);
  });

  it("works immediately or after the current back-off if etcd was paused for longer", () => {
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
  it("resumes at the next attempt, or one attempt later if the API server has restarted", () => {
    const resumedAt = (serverRestarted: boolean): number =>
      relistedUs(0, 5 * SECOND, serverRestarted, new RelistBackoff(), middle) / SECOND;
    // The back-off delay starts at 1.2 s and doubles, so the client retries at 1.2, 3.6, 8.4 and 18 s. The
    // API server is back at 5 s.
    expect(resumedAt(false)).toBeCloseTo(8.4);
    expect(resumedAt(true)).toBeCloseTo(18);
  });

  it("continues its back-off if it breaks again within two minutes", () => {
    const backoff = new RelistBackoff();
    relistedUs(0, 5 * SECOND, true, backoff, middle);
    expect(relistedUs(60 * SECOND, 61 * SECOND, false, backoff, middle) / SECOND).toBeCloseTo(60 + 19.2);
    expect(relistedUs(300 * SECOND, 301 * SECOND, false, backoff, middle) / SECOND).toBeCloseTo(301.2);
  });
});
