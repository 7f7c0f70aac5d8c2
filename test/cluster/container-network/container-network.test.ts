/** Container networks while lines are cut and addresses run out: one set of properties for all on the shelf. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.js";
import { addressingOf } from "../../../src/cluster/container-network/rules/cni/addresses.js";
import { CONTAINER_NETWORKS } from "../../../src/cluster/container-network/rules/cni/registry.js";
import type { ContainerNetwork } from "../../../src/cluster/container-network/rules/cni/types.js";
import { Proxies } from "../../../src/cluster/traffic/proxies.js";
import { Traffic } from "../../../src/cluster/traffic/traffic.js";
import { Problems } from "../../../src/kube/read/problems.js";
import { compileAddresses } from "../../../src/scenario/addresses.js";
import { deployment, Harness, service } from "../workload-harness.js";

/** Users of production, whose pods stand in all three centres. */
function estate(network: ContainerNetwork, seed: string) {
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
  const cut = (forUs: number): void => {
    harness.cutLinks.add("0-1");
    traffic.networkChanged();
    harness.runFor(forUs);
  };
  const heal = (): void => {
    harness.cutLinks.clear();
    traffic.networkChanged();
  };
  return { harness, traffic, cut, heal };
}

describe.each(CONTAINER_NETWORKS)("$name", (network) => {
  const kind = network.modes[network.defaultMode]?.convergence.kind;

  it("reaches all pods, and again at once after a cut of seconds", () => {
    const { harness, traffic, cut, heal } = estate(network, "short");
    expect(traffic.share(0)).toBe(1);
    cut(20 * SECOND);
    expect(traffic.share(0)).toBeCloseTo(2 / 3, 12);
    heal();
    expect(traffic.share(0)).toBe(1);
    harness.runFor(10 * MINUTE);
    expect(traffic.share(0)).toBe(1);
  });

  it("does after ten minutes of a cut what its nodes make of it", () => {
    const { harness, traffic, cut, heal } = estate(network, "long");
    cut(10 * MINUTE);
    // A mesh sends around by the third centre, which hears both.
    expect(traffic.share(0)).toBeCloseTo(kind === "mesh" ? 1 : 2 / 3, 12);
    heal();
    expect(traffic.share(0)).toBeCloseTo(kind === "bgp" ? 2 / 3 : 1, 12);
    harness.runFor(2 * MINUTE);
    expect(traffic.share(0)).toBe(1);
  });

  it("has a default mode that leaves room in a packet", () => {
    const mode = network.modes[network.defaultMode];
    expect(mode?.overheadBytes).toBeLessThan(200);
    expect(network.says).not.toBe("");
  });
});

describe("addresses for pods", () => {
  const plan = (pods: string, nodeMask: number) => {
    const problems = new Problems();
    const document = { file: "scenario.yaml", positionOf: () => ({ line: 1, column: 1 }) };
    const compiled = compileAddresses({ pods, nodeMask }, { document, at: [] }, problems);
    expect(problems.hasErrors).toBe(false);
    return compiled;
  };

  it("make 256 ranges of /24 in a /16, and blocks of 64 that any node may take", () => {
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
