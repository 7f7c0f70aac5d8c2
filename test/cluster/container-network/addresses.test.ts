/** Tests which address ranges in a scenario are rejected, accepted with a warning, or accepted. */
import { describe, expect, it } from "vitest";
import { addressUse } from "../../../src/cluster/container-network/rules/addresses/needs.ts";
import { capacityOf } from "../../../src/cluster/container-network/rules/addresses/plan.ts";
import { readRange } from "../../../src/cluster/container-network/rules/addresses/range.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { type AddressesInput, compileAddresses } from "../../../src/scenario/addresses.ts";

function compilePlan(written: AddressesInput) {
  const problems = new Problems();
  const document = { file: "scenario.yaml", positionOf: () => ({ line: 1, column: 1 }) };
  const plan = compileAddresses(written, { document, at: [] }, problems);
  return { plan, problems: problems.list() };
}
const verdict = (written: AddressesInput) => {
  const severities = compilePlan(written).problems.map(({ severity }) => severity);
  return severities.includes("error") ? "refuse" : severities.length > 0 ? "warn" : "accept";
};

describe("a range for pods, Services and nodes", () => {
  // Each row has a CIDR, followed by the expected verdict when it is used as the pod, Service and node range.
  it.each([
    ["10.20.0.0/16", "accept", "accept", "accept"],
    ["172.20.0.0/16", "accept", "accept", "accept"],
    ["192.168.0.0/16", "accept", "accept", "accept"],
    ["100.64.0.0/12", "warn", "warn", "warn"],
    ["8.8.0.0/16", "warn", "warn", "accept"],
    ["130.10.0.0/16", "warn", "warn", "accept"],
    ["200.10.0.0/16", "warn", "warn", "accept"],
    ["0.0.0.0/12", "refuse", "refuse", "refuse"],
    ["127.0.0.0/16", "refuse", "refuse", "refuse"],
    ["169.254.0.0/16", "refuse", "refuse", "refuse"],
    ["192.0.2.0/24", "warn", "warn", "warn"],
    ["198.51.100.0/24", "warn", "warn", "warn"],
    ["203.0.113.0/24", "warn", "warn", "warn"],
    ["198.18.0.0/15", "warn", "warn", "warn"],
    ["224.0.0.0/16", "refuse", "refuse", "refuse"],
    ["239.255.0.0/16", "refuse", "refuse", "refuse"],
    ["240.0.0.0/16", "refuse", "refuse", "refuse"],
    ["255.255.255.0/24", "refuse", "refuse", "refuse"],
    ["fd00:10:244::/56", "accept", "refuse", "accept"], // Too large for Services, which need a prefix of at least /64.
    ["fd00:10:96::/112", "refuse", "accept", "accept"], // Too small for pods, because each node needs a /64.
    ["fe80::/64", "refuse", "refuse", "refuse"],
    ["ff00::/64", "refuse", "refuse", "refuse"],
    ["::1/128", "refuse", "refuse", "refuse"],
    ["::/128", "refuse", "refuse", "refuse"],
    ["2600:1f00::/64", "warn", "warn", "accept"],
  ] as const)("%s", (range, pods, services, nodes) => {
    expect([verdict({ pods: range }), verdict({ services: range }), verdict({ nodes: range })]).toEqual([
      pods,
      services,
      nodes,
    ]);
  });

  it("is reported by its most problematic part, which the message names", () => {
    const messagesOf = (ranges: Parameters<typeof compilePlan>[0]) =>
      compilePlan(ranges).problems.map(({ message }) => message);
    const [nodes, pods] = [messagesOf({ nodes: "192.0.0.0/4" }), messagesOf({ pods: "224.0.0.0/16" })];
    expect(nodes.join()).toContain("192.0.2.0/24");
    expect(pods[0]).toContain("224.0.0.0/4");
    expect({ nodes, pods }).toMatchSnapshot();
  });
});

describe("CIDR notation", () => {
  it.each(["10.244.3.0/16", "10.244.0.0", "10.244.0.0/33", "010.244.0.0/16", "10.244/16", "10.256.0.0/16"])(
    "%s is rejected",
    (text) => {
      expect(readRange(text)).toHaveProperty("problem");
      expect(readRange(text)).toMatchSnapshot();
    },
  );

  it("with host bits set gets a suggestion for the intended range", () => {
    expect(readRange("10.244.3.0/16")).toMatchObject({ suggestion: "10.244.0.0/16" });
    expect(readRange("fd00::1/64")).toMatchObject({ suggestion: "fd00::/64" });
  });
});

describe("combinations of ranges", () => {
  const peer = (ranges: string, routed?: boolean) => ({
    peers: [{ name: "north", ranges, ...(routed === undefined ? {} : { routed }) }],
  });
  it.each([
    ["pods and Services", { pods: "10.96.0.0/14", services: "10.96.0.0/12" }, "refuse"],
    ["Services inside the pods' range", { pods: "10.0.0.0/8", services: "10.96.0.0/12" }, "refuse"],
    ["pods and nodes", { pods: "192.168.0.0/16", nodes: "192.168.10.0/24" }, "refuse"],
    ["Services and nodes", { services: "10.96.0.0/16", nodes: "10.0.0.0/8" }, "refuse"],
    ["virtual addresses and pods", { pods: "10.244.0.0/16", virtual: "10.244.7.0/24" }, "refuse"],
    [
      "adjacent ranges",
      { pods: "10.244.0.0/16", services: "10.245.0.0/16", nodes: "10.243.0.0/16" },
      "accept",
    ],
    ["a routed peer", { pods: "10.244.0.0/16", ...peer("10.244.0.0/16") }, "refuse"],
    ["an unrouted peer", { pods: "10.244.0.0/16", ...peer("10.244.0.0/16", false) }, "warn"],
    ["a peer with a separate range", { pods: "10.244.0.0/16", ...peer("10.245.0.0/16") }, "accept"],
    ["Docker's bridge", { nodes: "172.16.0.0/12" }, "warn"],
    ["two overlapping node ranges", { nodes: ["10.1.0.0/16", "10.1.2.0/24"] }, "accept"],
    ["two overlapping subnets", { subnets: { a: "10.1.0.0/24", b: "10.1.0.128/25" } }, "warn"],
    [
      "adjacent subnets within the nodes' range",
      { nodes: "10.1.0.0/16", subnets: { a: "10.1.0.0/24", b: "10.1.1.0/24" } },
      "accept",
    ],
    ["IPv6 pods and Services", { pods: "fd00:1::/48", services: "fd00:1::/112" }, "refuse"],
  ] as const)("%s: %#", (_, written, expected) => {
    expect(verdict(written as AddressesInput)).toBe(expected);
  });

  it("allow one range per IP family, in the same order for pods and Services", () => {
    const dual = { pods: ["10.244.0.0/16", "fd00:244::/56"] };
    expect(verdict({ ...dual, services: ["10.96.0.0/16", "fd00:96::/112"] })).toBe("accept");
    expect(verdict({ ...dual, services: "10.96.0.0/16" })).toBe("accept");
    expect(verdict({ ...dual, services: ["fd00:96::/112", "10.96.0.0/16"] })).toBe("refuse");
    expect(verdict({ pods: ["10.244.0.0/16", "10.245.0.0/16"] })).toBe("refuse");
    expect(verdict({ pods: "10.244.0.0/16", services: "fd00:96::/112" })).toBe("refuse");
  });
});

describe("the capacity of an address plan", () => {
  const nodesOf = (pods: string, nodeMask?: number) =>
    capacityOf(compilePlan({ pods, ...(nodeMask === undefined ? {} : { nodeMask }) }).plan).nodes;

  it("with a /24 per node is 256 nodes for a /16, 1024 for a /14 and 4096 for a /12", () => {
    expect([nodesOf("10.244.0.0/16"), nodesOf("10.244.0.0/14"), nodesOf("10.240.0.0/12")]).toEqual([
      256, 1024, 4096,
    ]);
    expect(nodesOf("10.244.0.0/16", 25)).toBe(512);
  });

  it("must be at least one node, and at most 2^16 nodes for IPv6", () => {
    expect(verdict({ pods: "10.244.0.0/24", nodeMask: 23 })).toBe("refuse");
    expect(verdict({ pods: "fd00:10::/47" })).toBe("refuse");
    expect(verdict({ pods: "fd00:10::/48" })).toBe("accept");
  });

  it("includes a static band for manually assigned Service addresses", () => {
    const bandOf = (services: string) => capacityOf(compilePlan({ services }).plan).servicesStatic;
    // Kubernetes reserves a sixteenth of the Service range for static addresses, but at least 16 and at most
    // 256. A /28 is too small to be split. The size excludes the network and broadcast addresses, so a /20
    // gives 255.
    expect([
      bandOf("10.96.0.0/28"),
      bandOf("10.96.0.0/24"),
      bandOf("10.96.0.0/20"),
      bandOf("10.96.0.0/16"),
    ]).toEqual([0, 16, 255, 256]);
  });

  it("is listed with the fullest resource first", () => {
    const capacity = capacityOf(compilePlan({ pods: "10.244.0.0/16", services: "10.96.0.0/24" }).plan);
    const rows = addressUse(capacity, { nodes: 200, podsPerNode: 110, services: 240 });
    expect(rows).toEqual([
      { what: "Services", fits: 254, used: 240 },
      { what: "nodes", fits: 256, used: 200 },
      { what: "pods a node", fits: 253, used: 110 },
    ]);
  });
});
