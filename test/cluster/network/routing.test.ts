import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import {
  carrierLossUs,
  longestReroutingUs,
  reconnectionUs,
  silentFailureUs,
} from "../../../src/cluster/network/convergence.ts";
import { linkDown, routed, TRIANGLE } from "./support.ts";

const IN_5S = { convergence: "5s" };
// On a-b, TCP retransmits after 0.208 s × 2^k: 3.328 s, 6.656 s and so on.
const REROUTED = [
  [100, "cut"],
  [105, "waits"],
  [106.656, "30ms"],
];

describe("the timers of the routers", () => {
  const timers = (interval: number, timeout: number) => ({
    intervalUs: interval * SECOND,
    timeoutUs: timeout * SECOND,
  });
  const ospf = { kind: "ospf", hello: timers(10, 40) } as const;
  const bgp = { kind: "bgp", keepalive: timers(60, 180), connectRetryUs: 120 * SECOND } as const;
  const random =
    (...numbers: number[]) =>
    () =>
      numbers.shift() ?? 0;

  it("find a silent failure after the timeout, less the time since the last message", () => {
    expect(silentFailureUs(ospf, random(0, 0.1, 0.5))).toEqual([39_030_000, 35_030_000]);
    expect(silentFailureUs(bgp, random(0.5))).toEqual([150_080_000, 150_080_000]);
    expect(silentFailureUs({ ...bgp, bfd: timers(1, 3) }, random(0.5, 0, 0.5))).toEqual([
      3_080_000, 2_580_000,
    ]);
    expect(longestReroutingUs(bgp)).toBe(180_080_000 + 26_880_000);
  });

  it("do not delay the loss of the carrier, except for a plain convergence time", () => {
    const plain = { kind: "convergence", timeUs: { kind: "constant", value: 1 } } as const;
    expect([ospf, bgp, plain].map(carrierLossUs)).toEqual([30_000, 80_000, Infinity]);
  });

  it("take a repaired link back after a hello from each end, or at the first attempt to connect", () => {
    expect(reconnectionUs(ospf, 0, random(0.2, 0.5))).toBe(5 * SECOND);
    expect(reconnectionUs(bgp, 10 * SECOND, random(0.2, 0.5))).toBe(3.3 * SECOND);
    expect(reconnectionUs(bgp, 3600 * SECOND, random(0.75, 0.5))).toBe(61.3 * SECOND);
  });
});

describe("a failed link", () => {
  it("is bypassed from the first retransmission after the rerouting, and its repair loses nothing", () => {
    const { course } = routed(IN_5S, [linkDown("ab", "100s", { for: "100s" })]);
    expect(course(300)).toEqual([...REROUTED, [205, "1ms"]]);
  });

  it("is not bypassed without routing, or if the third centre forbids transit", () => {
    const sites = [{ name: "site", centres: [{ name: "a" }, { name: "b" }, { name: "c", transit: false }] }];
    expect(routed(undefined, [linkDown("ab", "100s")]).course(400)).toEqual([[100, "cut"]]);
    expect(routed(IN_5S, [linkDown("ab", "100s")], { ...TRIANGLE, sites }).course(400)).toEqual([
      [100, "cut"],
    ]);
    expect(
      routed(IN_5S, [linkDown("ac", "100s")], { ...TRIANGLE, sites })
        .at(200)
        .latencyUs(0, 2),
    ).toBe(21_000);
  });

  it("is never given up if it is repaired in time, however often it fails", () => {
    const { course } = routed(IN_5S, [
      linkDown("ab", "100s", { for: "3s" }),
      linkDown("ab", "104s", { for: "3s" }),
    ]);
    const once = (at: number) => [
      [at, "cut"],
      [at + 3, "waits"],
      [at + 3.328, "1ms"],
    ];
    expect(course(200)).toEqual([...once(100), ...once(104)]);
  });

  it("is given up if it works too briefly for a hello packet, and otherwise gets the whole dead time again", () => {
    const isBypassedAt141s = (upSeconds: number, replication: number): boolean => {
      const failures = [linkDown("ab", "100s", { for: "15s" }), linkDown("ab", `${115 + upSeconds}s`)];
      return !routed({ protocol: "ospf" }, failures).start(replication).at(141).isCut(0, 1);
    };
    for (let replication = 0; replication < 5; replication++)
      expect(
        [0.001, 10].map((up) => isBypassedAt141s(up, replication)),
        `${replication}`,
      ).toEqual([true, false]);
  });

  it("does no further harm if it flaps while it is bypassed", () => {
    const { course } = routed(IN_5S, [
      linkDown("ab", "100s", { for: "20s" }),
      linkDown("ab", "123s", { for: "20s" }),
    ]);
    expect(course(200)).toEqual([...REROUTED, [148, "1ms"]]);
  });

  it("is given up in both directions if one fails, which the other survives", () => {
    const failures = [{ kind: "linkDown", scope: { link: { from: "a", to: "b" } }, at: "100s" }];
    expect(routed(IN_5S, failures).course(200)).toEqual(REROUTED);
    expect(routed(IN_5S, failures).course(200, [1, 0])).toEqual([[105, "30ms"]]);
  });

  it.each([
    ["ospf", "lost", [false, false]],
    ["ospf", "lostAtOneEnd", [false, false]],
    ["ospf", "kept", [true, true]],
    ["bgp", "lost", [false, false]],
    ["bgp", "lostAtOneEnd", [true, false]],
  ])(
    "is, with %s and the carrier %s, still cut in these directions after a second: %j",
    (protocol, carrier, cut) => {
      const { at } = routed({ protocol }, [linkDown("ba", "100s", { carrier })]);
      expect([at(101).isCut(0, 1), at(101).isCut(1, 0)]).toEqual(cut);
      expect(at(310).connected(0, 1)).toBe(true);
    },
  );

  it("keeps its delay for TCP until both directions are rerouted", () => {
    const { at } = routed({ protocol: "bgp" }, [linkDown("ab", "100s", { carrier: "lostAtOneEnd" })]);
    expect([at(101).latencyUs(0, 1), at(310).latencyUs(0, 1)]).toEqual([1000, 30_000]);
  });
});

describe("a detour", () => {
  it("has the narrowest bandwidth of its links", () => {
    const { at } = routed(IN_5S, [linkDown("ab", "100s")]);
    expect([at(1).bytesPerSecond(0, 1), at(200).bytesPerSecond(0, 1)]).toEqual([1250e6, 100e6]);
    expect(at(200).bytesPerSecond(0, 0)).toBeUndefined();
  });

  it("has the delay and the loss of its slow links", () => {
    const slow = (between: string) => ({
      kind: "slow",
      scope: { between: [...between] },
      latency: 2,
      loss: 0.5,
      at: "150s",
      for: "50s",
    });
    const { at } = routed(IN_5S, [linkDown("ab", "100s"), slow("ac"), slow("bc")]);
    expect(at(160).path(0, 1)).toEqual({ oneWayUs: { kind: "constant", value: 60_000 }, loss: 0.75 });
    expect(at(210).path(0, 1)).toEqual({ oneWayUs: { kind: "constant", value: 30_000 }, loss: 0 });
  });

  it.each([
    ["loses its power", { kind: "power", scope: { centre: "c" } }],
    ["is isolated", { kind: "isolate", scope: { centre: "c" } }],
    ["loses another link", { kind: "linkDown", scope: { between: ["b", "c"] } }],
  ])("ends while its centre %s, and returns when the routers use that again", (_, failure) => {
    const { course } = routed(IN_5S, [linkDown("ab", "100s"), { ...failure, at: "200s", for: "10s" }]);
    // The round trip is now 60 ms, so the seventh retransmission comes after 0.266 s × 64.
    expect(course(300)).toEqual([...REROUTED, [200, "cut"], [215, "waits"], [217.024, "30ms"]]);
  });

  it("moves to a fourth centre if its own fails", () => {
    const sites = [{ name: "site", centres: [..."abcd"].map((name) => ({ name })) }];
    const topology = { ...TRIANGLE, sites, latency: { sameSite: "25ms" } };
    const power = { kind: "power", scope: { centre: "c" }, at: "200s", for: "100s" };
    const { course } = routed(IN_5S, [linkDown("ab", "100s"), power], topology);
    expect(course(400)).toEqual([
      ...REROUTED,
      [200, "cut"],
      [205, "waits"],
      [208.512, "50ms"],
      [305, "30ms"],
    ]);
  });

  it("does not lead through a managed control plane, which stays reachable", () => {
    const { at } = routed(IN_5S, [linkDown("ab", "100s"), linkDown("ac", "100s")]);
    expect([1, 2, 3].map((to) => at(200).connected(0, to))).toEqual([false, false, true]);
  });

  it("is in the event log", () => {
    const { at, cluster } = routed(IN_5S, [linkDown("ab", "100s", { for: "100s" })]);
    at(3600);
    const { events = [] } = cluster.results(0);
    expect(
      events.filter(({ kind }) => kind === "Route").map(({ subject, detail }) => `${subject} ${detail}`),
    ).toEqual(["a-b through c", "a-b direct"]);
  });
});
