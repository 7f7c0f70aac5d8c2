/** The rules of front doors, with the figures that were measured on the real ones. */
import { describe, expect, it } from "vitest";
import {
  answerOf,
  type ConditionChange,
  conditionAt,
  idleClosedMs,
  pickWeightedRoundRobin,
} from "../../../src/cluster/entry-points/rules/backend.js";
import {
  bfdExpiresMs,
  closingMs,
  errorWaitMs,
  holdExpiresMs,
  reconnectMs,
  routeRecoveryMs,
} from "../../../src/cluster/entry-points/rules/bgp.js";
import { pickEndpoint, staleConntrackProbability } from "../../../src/cluster/entry-points/rules/dnat.js";
import { lookUp, readResolvConf, recordCachedMs } from "../../../src/cluster/entry-points/rules/dns.js";
import { fillBuckets, nextHop, rebalance } from "../../../src/cluster/entry-points/rules/ecmp.js";
import {
  HAPROXY_DEFAULTS,
  type HaproxySettings,
  markDownAfterMs,
  markUpAfterMs,
  serveByHaproxy,
  slowStartFraction,
} from "../../../src/cluster/entry-points/rules/haproxy.js";
import {
  attempt,
  freshPeer,
  mayTryNextUpstream,
  NGINX_DEFAULTS,
  pickPeer,
  recordFailure,
} from "../../../src/cluster/entry-points/rules/nginx.js";
import { fullAllowance, maySendIcmp } from "../../../src/cluster/entry-points/rules/refusals.js";
import {
  masterDownMs,
  skewMs,
  staleNeighbourMs,
  stepsDownSilently,
} from "../../../src/cluster/entry-points/rules/vrrp.js";

const ALMOST_ONE = 1 - 2 ** -32;

describe("a server behind a door", () => {
  it("cuts off what is in flight when killed, and finishes it when stopped", () => {
    expect(answerOf([{ fromMs: 5, condition: "killed" }], 0, 10)).toEqual({ kind: "closed", atMs: 5 });
    expect(answerOf([{ fromMs: 5, condition: "stopped" }], 0, 10)).toEqual({ kind: "answer", atMs: 10 });
    expect(answerOf([{ fromMs: 5, condition: "silent" }], 0, 10).kind).toBe("nothing");
  });

  it("closes idle connections when its process ends, not when its host falls silent", () => {
    expect(idleClosedMs([{ fromMs: 5, condition: "killed" }], 0)).toBe(5);
    expect(idleClosedMs([{ fromMs: 5, condition: "silent" }], 0)).toBe(Infinity);
    expect(conditionAt([{ fromMs: 5, condition: "silent" }], 4)).toBe("well");
  });

  it("gets its weight's share of the turns", () => {
    const credits: number[] = [];
    const turns = Array.from({ length: 10 }, () => pickWeightedRoundRobin(credits, [0.5, 1, 1]));
    expect([0, 1, 2].map((server) => turns.filter((turn) => turn === server).length)).toEqual([2, 4, 4]);
    expect(pickWeightedRoundRobin(credits, [0, 0])).toBeUndefined();
  });
});

describe("HAProxy", () => {
  const dead = (condition: ConditionChange["condition"]) => [{ fromMs: 0, condition }];
  const serve = (settings: Partial<HaproxySettings>, condition: ConditionChange["condition"]) =>
    serveByHaproxy(
      { ...HAPROXY_DEFAULTS, ...settings },
      {
        history: (server) => (server === 0 ? dead(condition) : []),
        pick: (_, but) => (but === 0 ? 1 : 0),
        markedDownMs: () => Infinity,
        answered: () => undefined,
      },
      0,
      10,
    );

  it("notices a refusing server after 4 s from its first check and a silent one after 10 s, at 2 s and fall 3", () => {
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "killed")).toBe(4000);
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "silent")).toBe(10_000);
    expect(markUpAfterMs(HAPROXY_DEFAULTS)).toBe(2000);
  });

  it("never notices with a check of the connection alone that a server hangs or errs", () => {
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "hanging")).toBeUndefined();
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "erring")).toBeUndefined();
    expect(markDownAfterMs({ ...HAPROXY_DEFAULTS, httpCheck: true }, "hanging")).toBe(10_000);
    expect(markDownAfterMs({ ...HAPROXY_DEFAULTS, httpCheck: true }, "unready")).toBe(4000);
  });

  it("tries the same server 3 times more, a second apart, and then says 503", () => {
    expect(serve({ mode: "http" }, "killed")).toEqual({ kind: 503, atMs: 3000, server: 0 });
    expect(serve({}, "killed").kind).toBe("closed");
  });

  it("goes to another server at once with redispatch 1, and after the connection's time-out where the host is silent", () => {
    expect(serve({ redispatch: 1 }, "killed")).toEqual({ kind: "answer", atMs: 10, server: 1 });
    expect(serve({ redispatch: 1, connectTimeoutMs: 400 }, "silent").atMs).toBe(410);
  });

  it("makes 504 of an answer that does not come, unless it may ask again", () => {
    const settings = { mode: "http", serverTimeoutMs: 500, redispatch: 1 } as const;
    expect(serve(settings, "hanging")).toEqual({ kind: 504, atMs: 500, server: 0 });
    expect(serve({ ...settings, retryAnswers: true }, "hanging")).toEqual({
      kind: "answer",
      atMs: 510,
      server: 1,
    });
  });

  it("gives a returned server half its weight after half of slowstart", () => {
    expect(slowStartFraction({ ...HAPROXY_DEFAULTS, slowStartMs: 10_000 }, 5000)).toBe(0.5);
  });
});

describe("nginx", () => {
  it("keeps a server out for 10 to 11 s after one failure, then lets one request try it", () => {
    const peers = [freshPeer(), freshPeer()] as const;
    recordFailure(NGINX_DEFAULTS, peers[0], 100);
    const only = new Set([peers[1]]);
    expect(pickPeer(NGINX_DEFAULTS, peers, only, 110)).toBeUndefined();
    expect(pickPeer(NGINX_DEFAULTS, peers, only, 111)).toBe(peers[0]);
    expect(pickPeer(NGINX_DEFAULTS, peers, only, 111)).toBeUndefined();
  });

  it("passes a refused POST on, but not one that was sent", () => {
    const refused = attempt(NGINX_DEFAULTS, [{ fromMs: 0, condition: "killed" }], 0, 10);
    const cut = attempt(NGINX_DEFAULTS, [{ fromMs: 5, condition: "killed" }], 0, 10);
    expect([
      mayTryNextUpstream(NGINX_DEFAULTS, refused, true),
      mayTryNextUpstream(NGINX_DEFAULTS, cut, true),
    ]).toEqual([true, false]);
    expect(mayTryNextUpstream(NGINX_DEFAULTS, cut, false)).toBe(true);
  });
});

describe("kernel DNAT", () => {
  it("picks any endpoint that is in the rules, dead or not, and none where there is none", () => {
    expect([0, 0.4, ALMOST_ONE].map((draw) => pickEndpoint(["b1", "b2", "b3"], draw))).toEqual([
      "b1",
      "b2",
      "b3",
    ]);
    expect(pickEndpoint([], 0.5)).toBeUndefined();
  });

  it("leads one in some 340 new connections to a dead endpoint after 83 attempts timed out", () => {
    expect(1 / staleConntrackProbability(83)).toBeCloseTo(340, 0);
  });

  it("refuses one attempt a second after a burst of six", () => {
    const allowance = fullAllowance(0);
    const told = Array.from({ length: 200 }, (_, slot) => maySendIcmp(allowance, slot * 20));
    expect(told.filter((refused) => refused)).toHaveLength(9);
    expect(told.slice(0, 7)).toEqual([true, true, true, true, true, true, false]);
  });
});

describe("keepalived", () => {
  const settings = { advertMs: 1000, version: 3 } as const;

  it("takes over 3.61 s after the last advert, and 0.61 s after an orderly stop, with priority 100", () => {
    expect(masterDownMs(settings, 100)).toBeCloseTo(3609, 0);
    expect(skewMs(settings, 100)).toBeCloseTo(609, 0);
  });

  it("has a skew of its own in version 2, whatever the advert interval", () => {
    expect(skewMs({ advertMs: 200, version: 2 }, 100)).toBeCloseTo(609, 0);
    expect(skewMs({ advertMs: 200, version: 3 }, 100)).toBeCloseTo(122, 0);
  });

  it("black-holes the address of a returning master in 39 % of all cases, for 23 s or more", () => {
    const draws = Array.from({ length: 1000 }, (_, index) => index / 1000);
    expect(draws.filter((draw) => stepsDownSilently(100, draw))).toHaveLength(391);
    expect(staleNeighbourMs(0, 0)).toBe(23_000);
  });
});

describe("BIRD", () => {
  it("ends a silent session of 240 s after 100 to 240 s, and one of BFD 300 ms x 3 after 630 to 900 ms", () => {
    expect(holdExpiresMs(240_000, 0, 1, 1)).toBe(100_000);
    expect(holdExpiresMs(240_000, 1, 1, 0)).toBe(240_000);
    expect([bfdExpiresMs(300, 3, 1, 1), bfdExpiresMs(300, 3, 0, 1), bfdExpiresMs(300, 3, 0, 0)]).toEqual([
      630, 675, 900,
    ]);
  });

  it("closes an expired session when its main loop wakes: after 3 s, or sooner where much goes on", () => {
    const quiet = { holdMs: 240_000, otherSessions: 0 };
    expect(closingMs(quiet, () => 0.5)).toBe(3000);
    // A scan of devices is due in 0.6 s of 60 s.
    expect(closingMs(quiet, () => 0.01)).toBe(600);
    // Keepalives of another session each 2.25 to 3 s.
    expect(closingMs({ holdMs: 9000, otherSessions: 1 }, () => 0.5)).toBe(0.5 * 3000 * 0.875);
  });

  it("connects again 45 to 65 s after the session was lost", () => {
    const side = (wait: number) => ({ lostMs: 0, wait });
    expect(reconnectMs(side(0), side(0), () => 0)).toBe(48_750);
    expect(reconnectMs(side(1), side(1), () => 1)).toBe(65_000);
  });

  it("waits 60 s after an error, twice as long after each further one within 5 minutes, and 5 minutes at the most", () => {
    expect(errorWaitMs(undefined, 0)).toBe(60_000);
    expect(errorWaitMs(60_000, 299_999)).toBe(120_000);
    expect(errorWaitMs(240_000, 1000)).toBe(300_000);
    expect(errorWaitMs(240_000, 300_000)).toBe(60_000);
    const side = (wait: number) => ({ lostMs: 0, wait, waitMs: 120_000 });
    expect(reconnectMs(side(0), side(0), () => 0)).toBe(90_000 + 3750);
  });

  it("asks again after each refusal, so that the first to wait out its error meets the other", () => {
    // Asks each 5 s from 45 s on; the other accepts from 57 s on, and would ask at 62 s.
    expect(reconnectMs({ lostMs: 0, wait: 0 }, { lostMs: 0, wait: 0.8 }, () => 1)).toBe(60_000);
  });

  it("is found within seconds after a long cut, as both sides go on asking", () => {
    const draws = (value: number) => routeRecoveryMs(600_000, "cut", () => value);
    expect([draws(0), draws(0.5)]).toEqual([3750, 687.5]);
    expect(routeRecoveryMs(600_000, "killed", () => 1)).toBe(5000);
  });
});

describe("flows among doors", () => {
  const doors = ["d1", "d2", "d3", "d4"];
  const flows = Array.from({ length: 3600 }, (_, index) => (index + 0.5) / 3600);
  const broken = (left: string) => {
    const after = doors.filter((door) => door !== left);
    const others = flows.filter((flow) => nextHop(doors, flow) !== left);
    return others.filter((flow) => nextHop(doors, flow) !== nextHop(after, flow)).length / others.length;
  };

  it("break by a third when the first or last of 4 doors leaves, by a ninth when a middle one does", () => {
    expect(doors.map((door) => Math.round(9 * broken(door)))).toEqual([3, 1, 1, 3]);
  });

  it("stay in a resilient group, where a door that comes gets idle buckets alone", () => {
    const three = fillBuckets(doors.slice(1), 128);
    expect(rebalance(three, doors, () => false)).toEqual(three);
    expect(rebalance(three, doors, () => true).filter((door) => door === "d1")).toHaveLength(32);
    const left = rebalance(fillBuckets(doors, 128), doors.slice(1), () => false);
    expect(left.filter((door, bucket) => door !== doors[bucket % 4])).toHaveLength(32);
  });
});

describe("names", () => {
  it("are stale for up to their TTL and the resolver's second", () => {
    expect([recordCachedMs(30_000, 0), recordCachedMs(30_000, 0.5)]).toEqual([31_000, 30_500]);
    expect([recordCachedMs(30_000, 0, "dnsmasq"), recordCachedMs(30_000, 0.5, "dnsmasq")]).toEqual([
      30_000, 29_500,
    ]);
  });

  it("take 5 s while the first resolver is silent, 1 s with timeout:1, and every other time with rotate", () => {
    const took = (options: string, turn = 0) =>
      lookUp(
        readResolvConf(`nameserver 10.0.0.51\nnameserver 10.0.0.52\n${options}`),
        (server) => (server === 0 ? "silent" : "well"),
        turn,
      ).tookMs;
    expect([took(""), took("options timeout:1 attempts:2")]).toEqual([5000, 1000]);
    expect([0, 1, 2, 3].map((turn) => took("options rotate", turn))).toEqual([5000, 0, 5000, 0]);
  });

  it("are given up after 10 s when the only resolver is silent", () => {
    expect(lookUp(readResolvConf("nameserver 10.0.0.51"), () => "silent", 0)).toEqual({
      found: false,
      tookMs: 10_000,
    });
  });
});
