/** Compares the simulated request latency with values calculated by hand, for links with constant delays. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type { CallModel } from "../../../src/cluster/discovery/rules/model.ts";
import type { TrafficModel } from "../../../src/cluster/model/network.ts";
import { Latency } from "../../../src/cluster/traffic/latency.ts";
import { Proxies } from "../../../src/cluster/traffic/proxies.ts";
import { Traffic } from "../../../src/cluster/traffic/traffic.ts";
import { deployment, Harness, service } from "../workload-harness.ts";

/**
 * The round-trip time within a centre: 2 × 100 µs on the wire, 10 µs for the container network and 5 µs for
 * kube-proxy. `FAR_US` is the same for the other site, which is 15 ms away.
 */
const NEAR_US = 200 + 10 + 5;
const FAR_US = 30_000 + 10 + 5;

function latencies(more: Partial<TrafficModel>, calls: readonly CallModel[] = []) {
  const harness = new Harness({
    objects: [service("web"), deployment("web", 1), service("back"), deployment("back", 1)],
    // The other nodes are unschedulable, so all pods run in the remote centre.
    nodes: [1, 1, 1],
    nodeSpec: (name) => ({ unschedulable: !name.startsWith("remote") }),
    traffic: [{ namespace: "shop", service: "web", ratePerSecond: [3, 0, 1], ...more }],
    ...(calls.length === 0
      ? {}
      : {
          discovery: {
            calls,
            later: [],
            denied: [],
            usersFrom: "",
            dns: { nodeLocal: false, cacheUs: 0, lookups: 1 },
          },
        }),
  });
  const proxies = new Proxies(harness);
  const traffic = new Traffic(harness, harness, proxies);
  const latency = new Latency(harness, traffic);
  harness.start([proxies.handlers, traffic.handlers]);
  proxies.start();
  traffic.start();
  latency.start();
  harness.runFor(MINUTE);
  return Object.fromEntries(
    latency
      .metrics()
      .map(({ metric, of, value }) => [`${metric} ${of.split("/")[3] ?? "all"}`, value * SECOND]),
  );
}

describe("latency", () => {
  it("is two round trips on a new connection and one with keep-alive, reported per home centre", () => {
    const opened = latencies({});
    expect(opened["latencyP50 production"]).toBeCloseTo(2 * FAR_US, 0);
    expect(opened["latencyP99 remote"]).toBeCloseTo(2 * NEAR_US, 0);
    // Three quarters of the requests come from `production`, which is in a different site from the pods. They
    // determine the overall median.
    expect(opened["latencyP50 all"]).toBeCloseTo(2 * FAR_US, 0);
    expect(latencies({ keepAliveFraction: 1 })["latencyP50 production"]).toBeCloseTo(FAR_US, 0);
  });

  it("includes a pod's calls to other Services, for the fraction of requests that make them", () => {
    const call: CallModel = {
      from: "deployment/shop/web",
      namespace: "shop",
      service: "back",
      fraction: 0.3,
      by: "address",
      retries: 0,
    };
    const found = latencies({ keepAliveFraction: 1 }, [call]);
    expect(found["latencyP50 remote"]).toBeCloseTo(NEAR_US, 0);
    expect(found["latencyP99 remote"]).toBeCloseTo(NEAR_US + 2 * NEAR_US, 0);
  });
});
