/** Services that need others: a fault travels up the calls, and names, caches and variables decide who is found. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.js";
import type {
  CallModel,
  ClusterDnsModel,
  DiscoveryModel,
} from "../../../src/cluster/discovery/rules/model.js";
import type { PodRecord } from "../../../src/cluster/store/records.js";
import { Proxies } from "../../../src/cluster/traffic/proxies.js";
import { Traffic } from "../../../src/cluster/traffic/traffic.js";
import type { Service } from "../../../src/kube/api/objects.js";
import { deployment, Harness, service } from "../workload-harness.js";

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
  share: 1,
  by: "dns",
  retries: 0,
  ...more,
});

/** Users ask `front`; pods of `dns` are CoreDNS. */
function estate(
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

describe("calls between services", () => {
  it("carry a fault up the chain: users lose what any service on the way loses", () => {
    const { traffic, stop } = estate([call("front", "middle"), call("middle", "back", { share: 0.4 })]);
    expect(traffic.share(0)).toBe(1);
    stop("back", 1);
    expect(traffic.share(0)).toBeCloseTo(1 - 0.4 / 2, 12);
    stop("middle", 1);
    expect(traffic.share(0)).toBeCloseTo((1 - 0.4 / 2) / 2, 12);
  });

  it("are tried again, each time at another pod", () => {
    const { traffic, stop } = estate([call("front", "middle", { retries: 2 })]);
    stop("middle", 1);
    expect(traffic.share(0)).toBeCloseTo(1 - 1 / 8, 12);
  });
});

describe("a Service with session affinity", () => {
  it("sends a caller who tries again to the pod that failed him", () => {
    const routing = { externalLocal: false, internalLocal: false, prefersZone: false, sticky: true } as const;
    const { traffic, stop } = estate([call("front", "middle", { retries: 2 })], {}, { middle: { routing } });
    stop("middle", 1);
    expect(traffic.share(0)).toBe(0.5);
  });
});

describe("a Service with internalTrafficPolicy Local", () => {
  it("answers callers on whose own node it has a pod, and nobody else", () => {
    const routing = { externalLocal: false, internalLocal: true, prefersZone: false } as const;
    const asks = call("front", "middle", { by: "address", retries: 3 });
    const { traffic, podsOf, stop } = estate([asks], {}, { middle: { routing } }, { front: 8, middle: 3 });
    const answered = (): number => {
      const own = new Set(podsOf("middle").map(({ node }) => node));
      return podsOf("front").filter(({ node }) => own.has(node)).length / 8;
    };
    expect(answered()).toBe(5 / 8);
    expect(traffic.share(0)).toBe(5 / 8);
    // Two of the callers are on its node; no try of theirs goes elsewhere.
    stop("middle", 1);
    expect(traffic.share(0)).toBe(3 / 8);
  });
});

describe("the cluster's DNS", () => {
  it("takes callers by name with it, and leaves those who know the address", () => {
    const byName = estate([call("front", "middle")]);
    byName.stop("dns", 2);
    expect(byName.traffic.share(0)).toBe(0);
    const byAddress = estate([call("front", "middle", { by: "address" })]);
    byAddress.stop("dns", 2);
    expect(byAddress.traffic.share(0)).toBe(1);
  });

  it("is missed by new connections alone", () => {
    const { traffic, stop } = estate([call("front", "middle")], { dns: { ...DNS, lookups: 0.2 } });
    stop("dns", 1);
    expect(traffic.share(0)).toBeCloseTo(0.9, 12);
  });

  it("is outlived by the nodes' caches for the 30 s that they keep an answer", () => {
    const { harness, traffic, stop } = estate([call("front", "middle")], {
      dns: { ...DNS, nodeLocal: true },
    });
    stop("dns", 1);
    expect(traffic.share(0)).toBe(1);
    stop("dns", 2);
    expect(traffic.share(0)).toBe(1);
    harness.runFor(15 * SECOND);
    expect(traffic.share(0)).toBeCloseTo(0.5, 12);
    harness.runFor(15 * SECOND);
    expect(traffic.share(0)).toBe(0);
  });
});

describe("a Service that is made after its callers", () => {
  const later = [{ namespace: "shop", service: "middle", atUs: 2 * MINUTE }];

  it("is found by name within 30 s, as long as its absence was cached", () => {
    const { harness, traffic } = estate([call("front", "middle")], { later });
    expect(traffic.share(0)).toBe(0);
    harness.runFor(MINUTE);
    expect(traffic.share(0)).toBe(0);
    harness.runFor(30 * SECOND);
    expect(traffic.share(0)).toBe(1);
  });

  it("is never found by variables, until the callers' containers are started anew", () => {
    const { harness, traffic, podsOf } = estate([call("front", "middle", { by: "environment" })], { later });
    harness.runFor(10 * MINUTE);
    expect(traffic.share(0)).toBe(0);
    const [pod] = podsOf("front");
    harness.write({ type: "removePod", pod: pod?.id ?? 0 });
    harness.runFor(MINUTE);
    expect(traffic.share(0)).toBe(0.5);
  });
});

describe("NetworkPolicies", () => {
  it("drop what they forbid, from the moment at which they are in force", () => {
    const denied = [
      { from: "deployment/shop/front", to: "deployment/shop/dns", fromUs: 2 * MINUTE, untilUs: 4 * MINUTE },
    ];
    const { harness, traffic } = estate([call("front", "middle")], { denied });
    expect(traffic.share(0)).toBe(1);
    harness.runFor(MINUTE);
    expect(traffic.share(0)).toBe(0);
    harness.runFor(2 * MINUTE);
    expect(traffic.share(0)).toBe(1);
  });
});

describe("a headless Service", () => {
  /** The share that is lost when one of two pods has died and left the EndpointSlices, so long after. */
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
    return 1 - traffic.share(0);
  };

  it("is asked for its dead pods for up to 30 s, and for 30 more where nodes have caches", () => {
    expect(lostAfter(false, 0)).toBeCloseTo(0.5, 1);
    expect(lostAfter(false, 15)).toBeCloseTo(0.25, 1);
    expect(lostAfter(false, 32)).toBe(0);
    expect(lostAfter(true, 30)).toBeCloseTo(0.25, 1);
    expect(lostAfter(true, 58)).toBeGreaterThan(0);
    expect(lostAfter(true, 64)).toBe(0);
  });
});
