/** Each principle of the pods' network is caught when it is broken on purpose. */

import { describe, expect, it } from "vitest";
import {
  brokenPrinciples,
  type PacketFact,
  type PodFact,
  PRINCIPLES,
  type Principle,
} from "../../../src/cluster/container-network/rules/principles.js";
import { givenUpBy } from "../../../src/cluster/traffic/rules/given-up.js";
import type { Container, ContainerPort, Deployment } from "../../../src/kube/api/objects.js";
import { deployment, podTemplate } from "../workload-harness.js";

const pod = (name: string, address: string, more: Partial<PodFact> = {}): PodFact => ({
  name,
  hostNetwork: false,
  addresses: [address],
  ownAddresses: [address],
  allocations: 1,
  portClash: false,
  ...more,
});
const [WEB, DB] = [pod("web", "10.244.1.2"), pod("db", "10.244.2.2")];
const packet = (more: Partial<PacketFact> = {}): PacketFact => ({
  from: { kind: "pod", address: "10.244.1.2" },
  to: DB,
  mayPass: true,
  passes: true,
  seenSource: "10.244.1.2",
  target: "10.244.2.2",
  throughHostPort: false,
  ...more,
});

const BROKEN: Readonly<Record<Principle, readonly [readonly PodFact[], readonly PacketFact[]]>> = {
  ownAddress: [[WEB, pod("other", "10.244.1.2")], []],
  flat: [[], [packet({ passes: false })]],
  sameAccess: [[], [packet({ target: "10.96.0.9" })]],
  noMapping: [[], [packet({ throughHostPort: true, target: "192.168.0.4" })]],
  podsWithoutNat: [[], [packet({ seenSource: "192.168.0.3" })]],
  nodesWithoutNat: [[], [packet({ from: { kind: "node", address: "192.168.0.3" } })]],
  oneView: [[pod("web", "10.244.1.2", { ownAddresses: ["172.17.0.2"] })], []],
  oneStack: [[pod("web", "10.244.1.2", { portClash: true })], []],
  perPod: [[pod("web", "10.244.1.2", { allocations: 2 })], []],
};

describe("the principles of the pods' network", () => {
  it.each(
    Object.keys(PRINCIPLES) as Principle[],
  )("%s is caught when it is broken, and it alone", (principle) => {
    expect(brokenPrinciples(...BROKEN[principle]).map((one) => one.principle)).toEqual([principle]);
  });

  it("are kept by pods that reach each other as they are, and ask nothing of pods on the host's network", () => {
    const agent = pod("agent", "192.168.0.4", {
      hostNetwork: true,
      addresses: [],
      ownAddresses: ["192.168.0.4"],
    });
    expect(
      brokenPrinciples([WEB, DB, agent], [packet(), packet({ to: agent, target: "192.168.0.4" })]),
    ).toEqual([]);
  });
});

describe("what a configuration gives up", () => {
  it("is said by the promise, with the workloads and peers that do it", () => {
    const [agent, proxy, web] = ["agent", "proxy", "web"].map((name) => {
      const ports =
        name === "proxy" ? [{ containerPort: 80, hostPort: 80, hostIP: "", protocol: "TCP", name: "" }] : [];
      const template = podTemplate(name, { hostNetwork: name === "agent", containers: [container(ports)] });
      return { ...deployment(name, 1), template } as Deployment;
    });
    const objects = [agent, proxy, web].filter((object) => object !== undefined);
    expect(givenUpBy({ objects, hasPolicies: true, unrouted: ["old"] })).toEqual([
      "gives up that every pod has an address of its own: deployment/shop/agent (hostNetwork)",
      "gives up that no pod needs a port of its node to be reached: deployment/shop/proxy (hostPort)",
      "gives up that pods see each other's own addresses: peer old (not routed: addresses are translated)",
    ]);
  });
});

function container(ports: ContainerPort[]): Container {
  return { name: "main", image: "app", resources: { requests: {}, limits: {} }, ports };
}
