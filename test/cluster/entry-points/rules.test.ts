/** Tests the timers of keepalived and BIRD against values measured on the real programs. */
import { describe, expect, it } from "vitest";
import {
  bfdExpiresMs,
  closingMs,
  errorWaitMs,
  holdExpiresMs,
  reconnectMs,
  routeRecoveryMs,
} from "../../../src/cluster/entry-points/rules/bgp.ts";
import {
  masterDownMs,
  skewMs,
  staleNeighbourMs,
  stepsDownSilently,
} from "../../../src/cluster/entry-points/rules/vrrp.ts";

describe("keepalived", () => {
  const settings = { advertMs: 1000, version: 3 } as const;

  it("with priority 100 takes over 3.61 s after the last advertisement, or 0.61 s after a graceful shutdown", () => {
    expect(masterDownMs(settings, 100)).toBeCloseTo(3609, 0);
    expect(skewMs(settings, 100)).toBeCloseTo(609, 0);
  });

  it("has a skew time that depends on the advertisement interval only in VRRP version 3", () => {
    expect(skewMs({ advertMs: 200, version: 2 }, 100)).toBeCloseTo(609, 0);
    expect(skewMs({ advertMs: 200, version: 3 }, 100)).toBeCloseTo(122, 0);
  });

  it("black-holes the address in 39 % of cases when a master rejoins, for at least 23 s", () => {
    const samples = Array.from({ length: 1000 }, (_, index) => index / 1000);
    expect(samples.filter((random) => stepsDownSilently(100, random))).toHaveLength(391);
    expect(staleNeighbourMs(0, 0)).toBe(23_000);
  });
});

describe("BIRD", () => {
  it("ends a dead session after 100 to 240 s with hold time 240 s, and after 630 to 900 ms with BFD 300 ms x 3", () => {
    expect(holdExpiresMs(240_000, 0, 1, 1)).toBe(100_000);
    expect(holdExpiresMs(240_000, 1, 1, 0)).toBe(240_000);
    expect([bfdExpiresMs(300, 3, 1, 1), bfdExpiresMs(300, 3, 0, 1), bfdExpiresMs(300, 3, 0, 0)]).toEqual([
      630, 675, 900,
    ]);
  });

  it("closes an expired session when its main loop wakes up, after at most 3 s", () => {
    const quiet = { holdMs: 240_000, otherSessions: 0 };
    expect(closingMs(quiet, () => 0.5)).toBe(3000);
    // BIRD's periodic scan of the network devices also wakes the main loop. It runs every 60 s, and with a
    // random number of 0.01 the next scan is due in 0.6 s.
    expect(closingMs(quiet, () => 0.01)).toBe(600);
    // The keepalives of a second BGP session also wake the main loop. They are sent every 2.25 to 3 s, which
    // is a third of the hold time, reduced by jitter.
    expect(closingMs({ holdMs: 9000, otherSessions: 1 }, () => 0.5)).toBe(0.5 * 3000 * 0.875);
  });

  it("reconnects 45 to 65 s after the session was lost", () => {
    const peer = (wait: number) => ({ lostMs: 0, wait });
    expect(reconnectMs(peer(0), peer(0), () => 0)).toBe(48_750);
    expect(reconnectMs(peer(1), peer(1), () => 1)).toBe(65_000);
  });

  it("waits 60 s after an error, and doubles the wait for each further error within 5 minutes, up to 5 minutes", () => {
    expect(errorWaitMs(undefined, 0)).toBe(60_000);
    expect(errorWaitMs(60_000, 299_999)).toBe(120_000);
    expect(errorWaitMs(240_000, 1000)).toBe(300_000);
    expect(errorWaitMs(240_000, 300_000)).toBe(60_000);
    const peer = (wait: number) => ({ lostMs: 0, wait, waitMs: 120_000 });
    expect(reconnectMs(peer(0), peer(0), () => 0)).toBe(90_000 + 3750);
  });

  it("retries after each refusal until the other peer's error wait has ended", () => {
    // The first peer's error wait ends at 45 s, and it then tries to connect every 5 s. The second peer
    // accepts connections from 57 s on, and would not connect by itself until 62 s. The first peer's attempt
    // at 60 s therefore succeeds.
    expect(reconnectMs({ lostMs: 0, wait: 0 }, { lostMs: 0, wait: 0.8 }, () => 1)).toBe(60_000);
  });

  it("reconnects within seconds after a long partition, because both peers keep retrying", () => {
    const samples = (value: number) => routeRecoveryMs(600_000, "partitioned", () => value);
    expect([samples(0), samples(0.5)]).toEqual([3750, 687.5]);
    expect(routeRecoveryMs(600_000, "killed", () => 1)).toBe(5000);
  });
});
