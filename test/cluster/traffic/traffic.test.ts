/**
 * Tests which endpoints kube-proxy knows in each centre, at which centre user requests enter the cluster, and
 * the resulting success rate.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { EndpointIndex } from "../../../src/cluster/controllers/endpoint-index.ts";
import type { TrafficModel } from "../../../src/cluster/model/network.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import { Proxies } from "../../../src/cluster/traffic/proxies.ts";
import { Traffic } from "../../../src/cluster/traffic/traffic.ts";
import type { Service, ServiceRouting } from "../../../src/kube/api/services.ts";
import { constant, deployment, Harness, type HarnessOptions, service } from "../workload-harness.ts";

/**
 * Creates a Service with two pods in each of three centres. Users send 3 requests per second from the centre
 * `production`, and 1 from `remote`.
 */
function setUp(options: HarnessOptions = {}) {
  const harness = new Harness({
    objects: [service("web"), deployment("web", 6)],
    nodes: [1, 1, 1],
    traffic: [{ namespace: "shop", service: "web", ratePerSecond: [3, 0, 1] }],
    ...options,
  });
  const proxies = new Proxies(harness);
  const traffic = new Traffic(harness, harness, proxies);
  const successRates: [number, number][] = [];
  traffic.onSuccessRate((_, atUs, successRate) => successRates.push([atUs, successRate]));
  harness.start([proxies.handlers, traffic.handlers]);
  proxies.start();
  traffic.start();
  const podsIn = (centre: number): PodRecord[] =>
    [...harness.store.livePods].filter(({ node }) => harness.model.topology.nodes[node]?.centre === centre);
  const powerOff = (centre: number): void => {
    harness.downCentres.add(centre);
    traffic.networkChanged();
  };
  const powerOn = (centre: number): void => {
    harness.downCentres.delete(centre);
    traffic.networkChanged();
  };
  return { harness, proxies, traffic, successRates, podsIn, powerOff, powerOn };
}

describe("the proxies of a centre", () => {
  it("sync the first change after an idle second immediately, and batch later changes for one second", () => {
    const { harness, proxies } = setUp({ proxySyncUs: constant(50 * MILLISECOND) });
    harness.runFor(20 * SECOND);
    const before = proxies.endpoints(0, 1);
    expect(before).toHaveLength(6);
    let changes = 0;
    proxies.onChange((_, centre) => (changes += centre === 1 ? 1 : 0));
    harness.write({ type: "endpoints", service: 0, pods: before.slice(1) });
    harness.runFor(40 * MILLISECOND);
    expect(proxies.endpoints(0, 1)).toEqual(before);
    harness.runFor(20 * MILLISECOND);
    expect(proxies.endpoints(0, 1)).toEqual(before.slice(1));
    for (const gone of [2, 3]) {
      harness.write({ type: "endpoints", service: 0, pods: before.slice(gone) });
      harness.runFor(200 * MILLISECOND);
    }
    expect(proxies.endpoints(0, 1)).toEqual(before.slice(1));
    harness.runFor(700 * MILLISECOND);
    expect(proxies.endpoints(0, 1)).toEqual(before.slice(3));
    expect(changes).toBe(2);
  });

  it("keep their stale endpoints while their centre receives no updates", () => {
    const { harness, proxies } = setUp();
    harness.runFor(20 * SECOND);
    harness.cutLinks.add("0-2");
    const before = proxies.endpoints(0, 2);
    harness.write({ type: "endpoints", service: 0, pods: [] });
    harness.runFor(20 * SECOND);
    expect(proxies.endpoints(0, 0)).toEqual([]);
    expect(proxies.endpoints(0, 2)).toEqual(before);
  });
});

describe("the success rate", () => {
  it("is 0 without endpoints, and 1 once all pods serve", () => {
    const { harness, successRates, traffic } = setUp();
    expect(traffic.successRate(0)).toBe(0);
    harness.runFor(20 * SECOND);
    expect(successRates[0]).toEqual([0, 0]);
    expect(traffic.successRate(0)).toBe(1);
  });

  it("drops by a dead pod's fraction until the proxies have removed it", () => {
    const { harness, podsIn, traffic, successRates } = setUp();
    harness.runFor(20 * SECOND);
    const [pod] = podsIn(1);
    if (pod === undefined) throw new Error("pods run in every centre");
    successRates.length = 0;
    const diedUs = harness.sim.now;
    harness.setServing(pod, false);
    expect(traffic.successRate(0)).toBeCloseTo(5 / 6, 12);
    harness.runFor(5 * SECOND);
    harness.write({ type: "podStatus", pod: pod.id, ready: false });
    harness.runFor(5 * SECOND);
    expect(traffic.successRate(0)).toBe(1);
    expect(successRates[0]).toEqual([diedUs, 5 / 6]);
    expect(successRates.at(-1)?.[0]).toBeGreaterThan(diedUs + 5 * SECOND + 100 * MILLISECOND);
  });

  it("reflects failed links, isolated nodes and packet loss between the entry centre and the pod", () => {
    const { harness, traffic } = setUp();
    harness.runFor(20 * SECOND);
    harness.cutLinks.add("0-2");
    traffic.networkChanged();
    // The link between the two centres with users is down, so each group of users reaches only 4 of the 6
    // pods.
    expect(traffic.successRate(0)).toBeCloseTo(4 / 6, 12);
    harness.cutLinks.clear();
    harness.isolatedNodes.add(0);
    traffic.networkChanged();
    expect(traffic.successRate(0)).toBeCloseTo(4 / 6, 12);
    harness.isolatedNodes.clear();
    harness.loss = 0.12;
    traffic.networkChanged();
    // A third of the pods are in the user's own centre. Requests to the other two thirds cross a link, where
    // 12 % of them are lost.
    expect(traffic.successRate(0)).toBeCloseTo(1 / 3 + (2 / 3) * 0.88, 12);
  });
});

describe("users whose centre loses power", () => {
  it("fail for entryFailoverUs, enter at the other centre of their site, and return with the same delay", () => {
    const { harness, traffic, powerOff, powerOn } = setUp();
    harness.runFor(20 * SECOND);
    powerOff(0);
    // The users of the powered-off centre send 3/4 of the requests, which all fail. The other 1/4 come from
    // the remote centre and reach 4 of the 6 endpoints.
    expect(traffic.successRate(0)).toBeCloseTo((1 / 4) * (4 / 6), 12);
    harness.runFor(60 * SECOND - 1);
    expect(traffic.successRate(0)).toBeCloseTo((1 / 4) * (4 / 6), 12);
    harness.runFor(1);
    expect(traffic.successRate(0)).toBeCloseTo(4 / 6, 12);
    // The users of centre 0 now enter at centre 1. With the link between centres 1 and 2 down, all users
    // reach only the 2 pods in the centre where they enter.
    harness.cutLinks.add("1-2");
    traffic.networkChanged();
    expect(traffic.successRate(0)).toBeCloseTo(2 / 6, 12);
    powerOn(0);
    harness.runFor(60 * SECOND - 1);
    expect(traffic.successRate(0)).toBeCloseTo((3 / 4) * (4 / 6) + (1 / 4) * (4 / 6), 12);
    harness.runFor(1);
    expect(traffic.successRate(0)).toBeCloseTo((3 / 4) * 1 + (1 / 4) * (4 / 6), 12);
  });

  it("do not move if the centre recovers before the failover completes", () => {
    const { harness, traffic, powerOff, powerOn } = setUp();
    harness.runFor(20 * SECOND);
    powerOff(0);
    harness.runFor(30 * SECOND);
    powerOn(0);
    expect(traffic.successRate(0)).toBe(1);
    harness.cutLinks.add("1-2");
    harness.runFor(60 * SECOND);
    traffic.networkChanged();
    // The users of centre 0 still enter there, so the failed link between centres 1 and 2 does not affect
    // them.
    expect(traffic.successRateAt(0, 0)).toBe(1);
    expect(traffic.successRate(0)).toBeCloseTo(3 / 4 + (1 / 4) * (4 / 6), 12);
  });

  it("fail over to the next centre if the first failover target also loses power", () => {
    const { harness, traffic, powerOff } = setUp();
    harness.runFor(20 * SECOND);
    powerOff(0);
    harness.runFor(30 * SECOND);
    powerOff(1);
    harness.runFor(60 * SECOND - 1);
    expect(traffic.successRate(0)).toBeCloseTo((1 / 4) * (2 / 6), 12);
    harness.runFor(1);
    expect(traffic.successRate(0)).toBeCloseTo(2 / 6, 12);
  });
});

describe("a Service's request totals", () => {
  const totalsAt = (traffic: Traffic, atUs: number) => {
    traffic.finishCounting(atUs);
    return traffic.requests.countsOf(0).totals;
  };

  it("are the exact integral of the success rate since the end of the warm-up", () => {
    const { harness, traffic, podsIn } = setUp({ warmUpUs: 30 * SECOND, horizonUs: 60 * SECOND });
    harness.runFor(25 * SECOND);
    const [pod] = podsIn(0);
    if (pod === undefined) throw new Error("pods run in every centre");
    harness.setServing(pod, false);
    harness.runFor(15 * SECOND);
    harness.setServing(pod, true);
    harness.runFor(20 * SECOND);
    expect(traffic.services).toEqual([0]);
    expect(traffic.ratePerSecond(0)).toBe(4);
    expect(totalsAt(traffic, 60 * SECOND).sent).toBeCloseTo(120, 9);
    // Users send 4 requests per second during the 30 s after the warm-up. One of the six pods was down for
    // the first 10 s, so only 5/6 of the requests succeeded in that time.
    expect(totalsAt(traffic, 60 * SECOND).answered).toBeCloseTo(4 * (20 + 10 * (5 / 6)), 9);
  });

  it("equal a step-by-step sum of the success rate under random failures", async () => {
    const step = fc.record({ kind: fc.constantFrom("serve", "power", "cut", "isolate"), which: fc.nat(20) });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 15 }), fc.nat(1_000), (steps, seed) => {
        const { harness, traffic, proxies, powerOff, powerOn } = setUp({
          seed: String(seed),
          entryFailoverUs: constant(3 * SECOND),
        });
        harness.runFor(20 * SECOND);
        const startUs = harness.sim.now;
        const before = totalsAt(traffic, startUs).answered;
        let sum = 0;
        for (const { kind, which } of steps) {
          const pods = [...harness.store.livePods];
          const pod = pods[which % pods.length];
          const toggle = <T>(set: Set<T>, item: T): unknown =>
            set.has(item) ? set.delete(item) : set.add(item);
          if (kind === "serve" && pod !== undefined) harness.setServing(pod, !harness.isServing(pod));
          else if (kind === "power") {
            const centre = which % 3;
            if (harness.downCentres.has(centre)) powerOn(centre);
            else powerOff(centre);
          } else if (kind === "cut") toggle(harness.cutLinks, ["0-1", "0-2", "1-2"][which % 3] ?? "");
          else toggle(harness.isolatedNodes, which % 3);
          traffic.networkChanged();
          for (let ms = 0; ms < 2_000; ms += 100) {
            // Compare the cached success rate of each entry centre with one computed from scratch, pod by
            // pod.
            const entering = [0, 1, 2].map((centre) => expectedSuccessRate(harness, proxies, centre));
            expect([0, 1, 2].map((centre) => traffic.successRateAt(0, centre))).toEqual(entering);
            sum += traffic.successRate(0) * 4 * 0.1;
            harness.runFor(100 * MILLISECOND);
          }
        }
        // Summing in 100 ms steps is exact, because the success rate changes only at multiples of 100 ms.
        // Failures and failovers happen at such times, and the endpoints never change.
        expect(totalsAt(traffic, harness.sim.now).answered - before).toBeCloseTo(sum, 6);
      }),
      { numRuns: 40 },
    );
  });
});

/**
 * Returns the fraction of the Service's endpoints that are serving and reachable from the centre `entry`, by
 * checking each pod.
 */
function expectedSuccessRate(harness: Harness, proxies: Proxies, entry: number): number {
  const pods = proxies.endpoints(0, entry).map((id) => harness.store.pod(id));
  const centreOf = ({ node }: PodRecord): number => harness.model.topology.nodes[node]?.centre ?? -1;
  const answered = pods.filter(
    (pod) =>
      harness.isServing(pod) &&
      harness.network.nodeOnNetwork(pod.node) &&
      harness.network.connected(entry, centreOf(pod)),
  );
  return pods.length === 0 ? 0 : answered.length / pods.length;
}

describe("a Service's traffic settings", () => {
  const ruled = (routing: Partial<ServiceRouting>, traffic: Partial<TrafficModel> = {}) => {
    const rules = { externalLocal: false, internalLocal: false, prefersZone: false, ...routing };
    const one = setUp({
      objects: [{ ...service("web"), routing: rules } as Service, deployment("web", 6)],
      traffic: [{ namespace: "shop", service: "web", ratePerSecond: [1, 0, 0], ...traffic }],
    });
    one.harness.runFor(20 * SECOND);
    return one;
  };

  it("keep requests in their zone with trafficDistribution, unless the zone has no endpoints", () => {
    const { harness, traffic, podsIn, proxies } = ruled({ prefersZone: true });
    const [pod] = podsIn(1);
    harness.setServing(pod as PodRecord, false);
    expect(traffic.successRate(0)).toBe(1);
    const [own] = podsIn(0);
    harness.setServing(own as PodRecord, false);
    expect(traffic.successRate(0)).toBe(0.5);
    const others = proxies.endpoints(0, 0).filter((id) => !podsIn(0).some((one) => one.id === id));
    harness.write({ type: "endpoints", service: 0, pods: others });
    harness.runFor(5 * SECOND);
    expect(traffic.successRate(0)).toBe(0.75);
  });

  it("drop requests that enter a centre without pods under externalTrafficPolicy Local", () => {
    const { harness, traffic, podsIn, proxies } = ruled({ externalLocal: true });
    expect(traffic.successRate(0)).toBe(1);
    const others = proxies.endpoints(0, 0).filter((id) => !podsIn(0).some((one) => one.id === id));
    harness.write({ type: "endpoints", service: 0, pods: others });
    harness.runFor(5 * SECOND);
    expect(traffic.successRate(0)).toBe(0);
  });

  it("send only new connections to a dead endpoint, while keep-alive connections are unaffected", () => {
    const { harness, traffic, podsIn } = ruled({}, { keepAliveFraction: 0.6 });
    harness.setServing(podsIn(1)[0] as PodRecord, false);
    expect(traffic.successRate(0)).toBeCloseTo(0.6 + 0.4 * (5 / 6), 12);
  });
});

describe("endpoints", () => {
  it("are the ready pods or, if there are none, the terminating pods that are still serving", () => {
    const listeners: ((change: object) => void)[] = [];
    const store = {
      livePods: [],
      service: () => ({ publishNotReadyAddresses: false }),
      listen: (listener: (change: object) => void) => listeners.push(listener),
    };
    const index = new EndpointIndex(store as unknown as ClusterStore);
    const notify = (id: number, ready: boolean, deletingUs = -1): void => {
      const pod = { id, services: [0], removed: false, node: 0, phase: "Running", ready, deletingUs };
      for (const listener of listeners) listener({ type: "podStatus", pod });
    };
    notify(1, true);
    notify(2, true);
    notify(1, true, 5);
    expect(index.ready(0)).toEqual([2]);
    notify(2, true, 6);
    expect(index.ready(0)).toEqual([1, 2]);
    notify(1, false, 5);
    expect(index.ready(0)).toEqual([2]);
  });
});
