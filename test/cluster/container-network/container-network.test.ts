/**
 * Runs the same link failure tests on every built-in container network, and tests the number of pod
 * addresses.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { addressingOf } from "../../../src/cluster/container-network/rules/cni/addresses.ts";
import { CONTAINER_NETWORKS } from "../../../src/cluster/container-network/rules/cni/registry.ts";
import type { ContainerNetwork } from "../../../src/cluster/container-network/rules/cni/types.ts";
import { Proxies } from "../../../src/cluster/traffic/proxies.ts";
import { Traffic } from "../../../src/cluster/traffic/traffic.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { compileAddresses } from "../../../src/scenario/addresses.ts";
import { deployment, Harness, service } from "../workload-harness.ts";

/** Creates a cluster with pods in all three centres, and users only in the centre named production. */
function setUp(network: ContainerNetwork, seed: string) {
  const mode = network.modes[network.defaultMode];
  if (mode === undefined) throw new Error(`${network.name} has its default mode`);
  const harness = new Harness({
    seed,
    objects: [service("web"), deployment("web", 3)],
    nodes: [1, 1, 1],
    container: { network, modeName: network.defaultMode, mode },
    traffic: [{ namespace: "shop", service: "web", ratePerSecond: [1, 0, 0] }],
  });
  const proxies = new Proxies(harness);
  const traffic = new Traffic(harness, harness, proxies);
  harness.start([proxies.handlers, traffic.handlers]);
  proxies.start();
  traffic.start();
  harness.runFor(MINUTE);
  const failLink = (forUs: number): void => {
    harness.cutLinks.add("0-1");
    traffic.networkChanged();
    harness.runFor(forUs);
  };
  const restoreLink = (): void => {
    harness.cutLinks.clear();
    traffic.networkChanged();
  };
  return { harness, traffic, cut: failLink, heal: restoreLink };
}

describe.each(CONTAINER_NETWORKS)("$name", (network) => {
  const kind = network.modes[network.defaultMode]?.convergence.kind;

  it("reaches all pods again immediately after a link failure of 20 s", () => {
    const { harness, traffic, cut: failLink, heal: restoreLink } = setUp(network, "short");
    expect(traffic.successRate(0)).toBe(1);
    failLink(20 * SECOND);
    expect(traffic.successRate(0)).toBeCloseTo(2 / 3, 12);
    restoreLink();
    expect(traffic.successRate(0)).toBe(1);
    harness.runFor(10 * MINUTE);
    expect(traffic.successRate(0)).toBe(1);
  });

  it("reroutes or reconverges after a ten-minute link failure, depending on its routing", () => {
    const { harness, traffic, cut: failLink, heal: restoreLink } = setUp(network, "long");
    failLink(10 * MINUTE);
    // A mesh network relays the traffic through the third centre, which still reaches both ends of the failed
    // link. The other networks cannot reach one of the three pods.
    expect(traffic.successRate(0)).toBeCloseTo(kind === "mesh" ? 1 : 2 / 3, 12);
    restoreLink();
    expect(traffic.successRate(0)).toBeCloseTo(kind === "bgp" ? 2 / 3 : 1, 12);
    harness.runFor(2 * MINUTE);
    expect(traffic.successRate(0)).toBe(1);
  });

  it("has a description and a default mode with less than 200 bytes of overhead", () => {
    const mode = network.modes[network.defaultMode];
    expect(mode?.overheadBytes).toBeLessThan(200);
    expect(network.description).not.toBe("");
  });
});

describe("pod addresses", () => {
  const plan = (pods: string, nodeMask: number) => {
    const problems = new Problems();
    const document = { file: "scenario.yaml", positionOf: () => ({ line: 1, column: 1 }) };
    const compiled = compileAddresses({ pods, nodeMask }, { document, at: [] }, problems);
    expect(problems.hasErrors).toBe(false);
    return compiled;
  };

  it("in a /16 are 256 node ranges of /24, or blocks of 64 that any node can claim", () => {
    expect(addressingOf(plan("10.244.0.0/16", 24), { kind: "podCIDR" })).toEqual({
      nodes: 256,
      podsPerNode: 253,
      pods: Infinity,
    });
    const blocks = { kind: "blocks", prefix: 26, blocksPerNodeMax: 20 } as const;
    expect(addressingOf(plan("10.244.0.0/16", 24), blocks)).toEqual({
      nodes: Infinity,
      podsPerNode: 1280,
      pods: 65_534,
    });
  });
});
