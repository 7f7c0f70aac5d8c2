/**
 * Tests how failures propagate along calls between Services, and how DNS, caches and environment variables
 * affect discovery.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type {
  CallModel,
  ClusterDnsModel,
  DiscoveryModel,
} from "../../../src/cluster/discovery/rules/model.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { Proxies } from "../../../src/cluster/traffic/proxies.ts";
import { Traffic } from "../../../src/cluster/traffic/traffic.ts";
import type { Service } from "../../../src/kube/api/services.ts";
import { deployment, Harness, service } from "../workload-harness.ts";

const DNS: ClusterDnsModel = {
  server: { namespace: "shop", service: "dns" },
  nodeLocal: false,
  cacheUs: 30 * SECOND,
  lookups: 1,
};
const call = (from: string, to: string, more: Partial<CallModel> = {}): CallModel => ({
  from: `deployment/shop/${from}`,
  namespace: "shop",
  service: to,
  fraction: 1,
  by: "dns",
  retries: 0,
  ...more,
});

/**
 * Builds a cluster with four Services. Users send requests to `front`, and the pods of `dns` act as CoreDNS.
 */
function setUp(
  calls: readonly CallModel[],
  more: Partial<DiscoveryModel> = {},
  services: Readonly<Record<string, Partial<Service>>> = {},
  replicas: Readonly<Record<string, number>> = {},
) {
  const names = ["front", "middle", "back", "dns"];
  const harness = new Harness({
    discovery: { calls, dns: DNS, later: [], denied: [], usersFrom: "", ...more },
    objects: names.flatMap((name) => [
      { ...service(name), ...services[name] } as Service,
      deployment(name, replicas[name] ?? 2),
    ]),
    traffic: [{ namespace: "shop", service: "front", ratePerSecond: [1] }],
  });
  const proxies = new Proxies(harness);
  const traffic = new Traffic(harness, harness, proxies);
  harness.start([proxies.handlers, traffic.handlers]);
  proxies.start();
  traffic.start();
  harness.runFor(MINUTE);
  const podsOf = (name: string): PodRecord[] =>
    [...harness.store.livePods].filter(({ workload }) => workload === `deployment/shop/${name}`);
  const stop = (name: string, count: number): void => {
    for (const pod of podsOf(name).slice(0, count)) harness.setServing(pod, false);
  };
  return { harness, traffic, podsOf, stop };
}

describe("calls between Services", () => {
  it("propagate a failure anywhere in the call chain to the users", () => {
    const { traffic, stop } = setUp([call("front", "middle"), call("middle", "back", { fraction: 0.4 })]);
    expect(traffic.successRate(0)).toBe(1);
    stop("back", 1);
    expect(traffic.successRate(0)).toBeCloseTo(1 - 0.4 / 2, 12);
    stop("middle", 1);
    expect(traffic.successRate(0)).toBeCloseTo((1 - 0.4 / 2) / 2, 12);
  });

  it("are retried on an independently chosen pod", () => {
    const { traffic, stop } = setUp([call("front", "middle", { retries: 2 })]);
    stop("middle", 1);
    expect(traffic.successRate(0)).toBeCloseTo(1 - 1 / 8, 12);
  });
});

describe("a Service with session affinity", () => {
  it("sends retries to the same pod that failed", () => {
    const routing = { externalLocal: false, internalLocal: false, prefersZone: false, sticky: true } as const;
    const { traffic, stop } = setUp([call("front", "middle", { retries: 2 })], {}, { middle: { routing } });
    stop("middle", 1);
    expect(traffic.successRate(0)).toBe(0.5);
  });
});

describe("a Service with internalTrafficPolicy Local", () => {
  it("serves only callers that have one of its pods on their own node", () => {
    const routing = { externalLocal: false, internalLocal: true, prefersZone: false } as const;
    const localCall = call("front", "middle", { by: "address", retries: 3 });
    const { traffic, podsOf, stop } = setUp(
      [localCall],
      {},
      { middle: { routing } },
      { front: 8, middle: 3 },
    );
    const answered = (): number => {
      const own = new Set(podsOf("middle").map(({ node }) => node));
      return podsOf("front").filter(({ node }) => own.has(node)).length / 8;
    };
    expect(answered()).toBe(5 / 8);
    expect(traffic.successRate(0)).toBe(5 / 8);
    // Two `front` pods share a node with the `middle` pod that is stopped here. Their calls fail, because
    // retries cannot leave the node either.
    stop("middle", 1);
    expect(traffic.successRate(0)).toBe(3 / 8);
  });
});

describe("a cluster DNS outage", () => {
  it("fails calls by name but not calls by address", () => {
    const byName = setUp([call("front", "middle")]);
    byName.stop("dns", 2);
    expect(byName.traffic.successRate(0)).toBe(0);
    const byAddress = setUp([call("front", "middle", { by: "address" })]);
    byAddress.stop("dns", 2);
    expect(byAddress.traffic.successRate(0)).toBe(1);
  });

  it("affects only new connections", () => {
    const { traffic, stop } = setUp([call("front", "middle")], { dns: { ...DNS, lookups: 0.2 } });
    stop("dns", 1);
    expect(traffic.successRate(0)).toBeCloseTo(0.9, 12);
  });

  it("is bridged by node-local caches until their records expire within 30 s", () => {
    const { harness, traffic, stop } = setUp([call("front", "middle")], {
      dns: { ...DNS, nodeLocal: true },
    });
    stop("dns", 1);
    expect(traffic.successRate(0)).toBe(1);
    stop("dns", 2);
    expect(traffic.successRate(0)).toBe(1);
    harness.runFor(15 * SECOND);
    expect(traffic.successRate(0)).toBeCloseTo(0.5, 12);
    harness.runFor(15 * SECOND);
    expect(traffic.successRate(0)).toBe(0);
  });
});

describe("a Service that is created after its callers", () => {
  const later = [{ namespace: "shop", service: "middle", atUs: 2 * MINUTE }];

  it("resolves within 30 s, once the cached NXDOMAIN has expired", () => {
    const { harness, traffic } = setUp([call("front", "middle")], { later });
    expect(traffic.successRate(0)).toBe(0);
    harness.runFor(MINUTE);
    expect(traffic.successRate(0)).toBe(0);
    harness.runFor(30 * SECOND);
    expect(traffic.successRate(0)).toBe(1);
  });

  it("is missing from the callers' environment variables until their containers are recreated", () => {
    const { harness, traffic, podsOf } = setUp([call("front", "middle", { by: "environment" })], { later });
    harness.runFor(10 * MINUTE);
    expect(traffic.successRate(0)).toBe(0);
    const [pod] = podsOf("front");
    harness.write({ type: "removePod", pod: pod?.id ?? 0 });
    harness.runFor(MINUTE);
    expect(traffic.successRate(0)).toBe(0.5);
  });
});

describe("NetworkPolicies", () => {
  it("block traffic only while they are in effect", () => {
    const denied = [
      { from: "deployment/shop/front", to: "deployment/shop/dns", fromUs: 2 * MINUTE, untilUs: 4 * MINUTE },
    ];
    const { harness, traffic } = setUp([call("front", "middle")], { denied });
    expect(traffic.successRate(0)).toBe(1);
    harness.runFor(MINUTE);
    expect(traffic.successRate(0)).toBe(0);
    harness.runFor(2 * MINUTE);
    expect(traffic.successRate(0)).toBe(1);
  });
});

describe("a headless Service", () => {
  /**
   * Kills one of the Service's two pods and removes it from the EndpointSlices. Returns the fraction of
   * requests that fail `seconds` later.
   */
  const lostAfter = (nodeLocal: boolean, seconds: number): number => {
    const harness = new Harness({
      objects: [{ ...service("db"), headless: true } as Service, deployment("db", 2)],
      discovery: {
        calls: [],
        later: [],
        denied: [],
        usersFrom: "",
        dns: { nodeLocal, cacheUs: 30 * SECOND, lookups: 1 },
      },
      traffic: [{ namespace: "shop", service: "db", ratePerSecond: [1] }],
    });
    const proxies = new Proxies(harness);
    const traffic = new Traffic(harness, harness, proxies);
    harness.start([proxies.handlers, traffic.handlers]);
    proxies.start();
    traffic.start();
    harness.runFor(5 * MINUTE);
    const [dead, alive] = proxies.endpoints(0, 0);
    harness.setServing(harness.store.pod(dead ?? -1), false);
    harness.write({ type: "endpoints", service: 0, pods: [alive ?? -1] });
    harness.runFor(seconds * SECOND + 100_000 + 10_000);
    return 1 - traffic.successRate(0);
  };

  it("has its dead pods in DNS for up to 30 s, and 5 s longer with node-local caches", () => {
    expect(lostAfter(false, 0)).toBeCloseTo(0.5, 1);
    expect(lostAfter(false, 15)).toBeCloseTo(0.25, 1);
    expect(lostAfter(false, 32)).toBe(0);
    expect(lostAfter(true, 18)).toBeCloseTo(0.25, 1);
    expect(lostAfter(true, 32)).toBeGreaterThan(0);
    expect(lostAfter(true, 37)).toBe(0);
  });
});
