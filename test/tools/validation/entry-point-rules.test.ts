/** Tests the rules of the request-by-request reference model against values measured on the real programs. */
import { describe, expect, it } from "vitest";
import {
  answerOf,
  type ConditionChange,
  conditionAt,
  idleClosedMs,
  pickWeightedRoundRobin,
} from "../../../tools/validation/entry-points/rules/backend.ts";
import {
  pickEndpoint,
  staleConntrackProbability,
} from "../../../tools/validation/entry-points/rules/dnat.ts";
import { lookUp, readResolvConf, recordCachedMs } from "../../../tools/validation/entry-points/rules/dns.ts";
import { fillBuckets, nextHop, rebalance } from "../../../tools/validation/entry-points/rules/ecmp.ts";
import {
  HAPROXY_DEFAULTS,
  type HaproxySettings,
  markDownAfterMs,
  markUpAfterMs,
  serveByHaproxy,
  slowStartFraction,
} from "../../../tools/validation/entry-points/rules/haproxy.ts";
import {
  attempt,
  freshPeer,
  mayTryNextUpstream,
  NGINX_DEFAULTS,
  pickPeer,
  recordFailure,
} from "../../../tools/validation/entry-points/rules/nginx.ts";
import { fullAllowance, maySendIcmp } from "../../../tools/validation/entry-points/rules/refusals.ts";

const ALMOST_ONE = 1 - 2 ** -32;

describe("a backend server", () => {
  it("aborts requests in flight when killed, and completes them when stopped", () => {
    expect(answerOf([{ fromMs: 5, condition: "killed" }], 0, 10)).toEqual({ kind: "closed", atMs: 5 });
    expect(answerOf([{ fromMs: 5, condition: "stopped" }], 0, 10)).toEqual({ kind: "answer", atMs: 10 });
    expect(answerOf([{ fromMs: 5, condition: "silent" }], 0, 10).kind).toBe("nothing");
  });

  it("closes idle connections when its process exits, but not when its host becomes unreachable", () => {
    expect(idleClosedMs([{ fromMs: 5, condition: "killed" }], 0)).toBe(5);
    expect(idleClosedMs([{ fromMs: 5, condition: "silent" }], 0)).toBe(Infinity);
    expect(conditionAt([{ fromMs: 5, condition: "silent" }], 4)).toBe("well");
  });

  it("is picked in proportion to its weight", () => {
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
        pick: (_, except) => (except === 0 ? 1 : 0),
        markedDownMs: () => Infinity,
        answered: () => undefined,
      },
      0,
      10,
    );

  it("marks a refusing server down 4 s after the first failed check and an unreachable one after 10 s, with inter 2s and fall 3", () => {
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "killed")).toBe(4000);
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "silent")).toBe(10_000);
    expect(markUpAfterMs(HAPROXY_DEFAULTS)).toBe(2000);
  });

  it("detects a hanging or failing server only with an HTTP check", () => {
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "hanging")).toBeUndefined();
    expect(markDownAfterMs(HAPROXY_DEFAULTS, "erring")).toBeUndefined();
    expect(markDownAfterMs({ ...HAPROXY_DEFAULTS, httpCheck: true }, "hanging")).toBe(10_000);
    expect(markDownAfterMs({ ...HAPROXY_DEFAULTS, httpCheck: true }, "unready")).toBe(4000);
  });

  it("retries the same server three times, a second apart, and then returns 503", () => {
    expect(serve({ mode: "http" }, "killed")).toEqual({ kind: 503, atMs: 3000, server: 0 });
    expect(serve({}, "killed").kind).toBe("closed");
  });

  it("with redispatch 1 switches servers immediately after a refusal, and after the connect timeout if the host is unreachable", () => {
    expect(serve({ redispatch: 1 }, "killed")).toEqual({ kind: "answer", atMs: 10, server: 1 });
    expect(serve({ redispatch: 1, connectTimeoutMs: 400 }, "silent").atMs).toBe(410);
  });

  it("returns 504 for a missing response unless retry-on allows a retry", () => {
    const settings = { mode: "http", serverTimeoutMs: 500, redispatch: 1 } as const;
    expect(serve(settings, "hanging")).toEqual({ kind: 504, atMs: 500, server: 0 });
    expect(serve({ ...settings, retryAnswers: true }, "hanging")).toEqual({
      kind: "answer",
      atMs: 510,
      server: 1,
    });
  });

  it("gives a recovered server half its weight halfway through slowstart", () => {
    expect(slowStartFraction({ ...HAPROXY_DEFAULTS, slowStartMs: 10_000 }, 5000)).toBe(0.5);
  });
});

describe("nginx", () => {
  it("ejects a server for 10 to 11 s after one failure, then lets one request probe it", () => {
    const peers = [freshPeer(), freshPeer()] as const;
    recordFailure(NGINX_DEFAULTS, peers[0], 100);
    const only = new Set([peers[1]]);
    expect(pickPeer(NGINX_DEFAULTS, peers, only, 110)).toBeUndefined();
    expect(pickPeer(NGINX_DEFAULTS, peers, only, 111)).toBe(peers[0]);
    expect(pickPeer(NGINX_DEFAULTS, peers, only, 111)).toBeUndefined();
  });

  it("retries a refused POST, but not one that was already sent", () => {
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
  it("picks any endpoint in the rules, dead or alive, and none if there are no endpoints", () => {
    expect([0, 0.4, ALMOST_ONE].map((random) => pickEndpoint(["b1", "b2", "b3"], random))).toEqual([
      "b1",
      "b2",
      "b3",
    ]);
    expect(pickEndpoint([], 0.5)).toBeUndefined();
  });

  it("sends about one in 340 new connections to a dead endpoint after 83 attempts have timed out", () => {
    expect(1 / staleConntrackProbability(83)).toBeCloseTo(340, 0);
  });

  it("sends one ICMP error per second after a burst of six", () => {
    const allowance = fullAllowance(0);
    const sent = Array.from({ length: 200 }, (_, slot) => maySendIcmp(allowance, slot * 20));
    expect(sent.filter((refused) => refused)).toHaveLength(9);
    expect(sent.slice(0, 7)).toEqual([true, true, true, true, true, true, false]);
  });
});

describe("ECMP flows", () => {
  const hops = ["d1", "d2", "d3", "d4"];
  const flows = Array.from({ length: 3600 }, (_, index) => (index + 0.5) / 3600);
  const broken = (removed: string) => {
    const after = hops.filter((hop) => hop !== removed);
    const others = flows.filter((flow) => nextHop(hops, flow) !== removed);
    return others.filter((flow) => nextHop(hops, flow) !== nextHop(after, flow)).length / others.length;
  };

  it("of the remaining hops move by a third when the first or last of 4 hops is removed, and by a ninth for a middle one", () => {
    expect(hops.map((hop) => Math.round(9 * broken(hop)))).toEqual([3, 1, 1, 3]);
  });

  it("keep their next hop in a resilient group, where a new hop gets only idle buckets", () => {
    const three = fillBuckets(hops.slice(1), 128);
    expect(rebalance(three, hops, () => false)).toEqual(three);
    expect(rebalance(three, hops, () => true).filter((hop) => hop === "d1")).toHaveLength(32);
    const removed = rebalance(fillBuckets(hops, 128), hops.slice(1), () => false);
    expect(removed.filter((hop, bucket) => hop !== hops[bucket % 4])).toHaveLength(32);
  });
});

describe("DNS lookups", () => {
  it("can be stale for the TTL plus the resolver's current second", () => {
    expect([recordCachedMs(30_000, 0), recordCachedMs(30_000, 0.5)]).toEqual([31_000, 30_500]);
    expect([recordCachedMs(30_000, 0, "dnsmasq"), recordCachedMs(30_000, 0.5, "dnsmasq")]).toEqual([
      30_000, 29_500,
    ]);
  });

  it("take 5 s while the first name server is unreachable, 1 s with timeout:1, and 5 s every other time with rotate", () => {
    const took = (options: string, turn = 0) =>
      lookUp(
        readResolvConf(`nameserver 10.0.0.51\nnameserver 10.0.0.52\n${options}`),
        (server) => (server === 0 ? "silent" : "well"),
        turn,
      ).tookMs;
    expect([took(""), took("options timeout:1 attempts:2")]).toEqual([5000, 1000]);
    expect([0, 1, 2, 3].map((turn) => took("options rotate", turn))).toEqual([5000, 0, 5000, 0]);
  });

  it("fail after 10 s when the only name server is unreachable", () => {
    expect(lookUp(readResolvConf("nameserver 10.0.0.51"), () => "silent", 0)).toEqual({
      found: false,
      tookMs: 10_000,
    });
  });
});
