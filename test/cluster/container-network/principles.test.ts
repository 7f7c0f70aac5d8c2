/**
 * Tests the invariant checks of the pod network. For each check, it injects a bug into a running cluster and
 * expects the check to fail.
 */

import { describe, expect, it, vi } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import { PRINCIPLES, type Principle } from "../../../src/cluster/container-network/rules/principles.ts";
import { principleExceptions } from "../../../src/cluster/traffic/rules/principle-exceptions.ts";
import type { Container, ContainerPort } from "../../../src/kube/api/containers.ts";
import type { Deployment } from "../../../src/kube/api/workloads.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";
import { deployment, podTemplate } from "../workload-harness.ts";

/**
 * Runs six pods on three nodes with an injected bug. At 70 s their sandboxes crash, and the pods get new IP
 * addresses.
 */
function run(injectBug: (cluster: Cluster) => void): void {
  const crash = "    - { kind: crash, scope: { sandboxesOf: deployment/shop/web }, at: 70s }";
  const { model, ...study } = threeCentresScenario(crash, { nodes: 1, replicas: 6 });
  const network = { ...model.network, podAddresses: { nodes: 256, podsPerNode: 253, pods: Infinity } };
  const { cluster } = clusterOf({ ...study, model: { ...model, network } });
  injectBug(cluster);
  cluster.sim.run(2 * MINUTE);
}

const BUGS: readonly (readonly [Principle, (cluster: Cluster) => void])[] = [
  [
    "ownAddress",
    ({ kubelets: { addresses } }) => {
      const offsetOf = addresses.offsetOf.bind(addresses);
      vi.spyOn(addresses, "offsetOf").mockImplementation((pod) =>
        offsetOf(pod) === undefined ? undefined : 0,
      );
    },
  ],
  [
    "perPod",
    ({ kubelets: { addresses } }) => {
      // This bug leaks the IP address of a crashed sandbox, so that the pod has both the old and the new
      // address.
      const allocationsOf = addresses.allocationsOf.bind(addresses);
      let leaked = 0;
      vi.spyOn(addresses, "release").mockImplementation(() => {
        leaked = 1;
        addresses.changes++;
      });
      vi.spyOn(addresses, "allocationsOf").mockImplementation((pod) => allocationsOf(pod) + leaked);
    },
  ],
  [
    "flat",
    ({ traffic }) => vi.spyOn(traffic.outcomes.routes, "connected").mockImplementation((a, b) => a <= b),
  ],
  [
    "oneStack",
    ({ sim, store }) => {
      sim.run(MINUTE);
      const port = { containerPort: 80, hostPort: 0, hostIP: "", protocol: "TCP", name: "" };
      for (const { template } of store.livePods)
        Object.assign(template.spec, {
          containers: template.spec.containers
            .slice(0, 1)
            .flatMap((one) => [{ ...one, ports: [port] }, container([port])]),
        });
    },
  ],
];

describe("the checks of the pod network", () => {
  it("pass in a correct run", () => {
    expect(() => run(() => undefined)).not.toThrow();
  });

  it.each(BUGS)("fail in a run that violates %s", (principle, injectBug) => {
    expect(() => run(injectBug)).toThrow(PRINCIPLES[principle]);
  });
});

describe("the principles that a configuration gives up", () => {
  it("are listed with the workloads and peers responsible", () => {
    const [agent, proxy, web] = ["agent", "proxy", "web"].map((name) => {
      const ports =
        name === "proxy" ? [{ containerPort: 80, hostPort: 80, hostIP: "", protocol: "TCP", name: "" }] : [];
      const template = podTemplate(name, { hostNetwork: name === "agent", containers: [container(ports)] });
      return { ...deployment(name, 1), template } as Deployment;
    });
    const objects = [agent, proxy, web].filter((object) => object !== undefined);
    const exceptions = principleExceptions({ objects, hasPolicies: true, unrouted: ["old"] });
    expect(exceptions).toEqual(
      ["deployment/shop/agent (hostNetwork)", "deployment/shop/proxy (hostPort)", "peer old"].map((name) =>
        expect.stringContaining(name),
      ),
    );
    expect(exceptions).toMatchSnapshot();
  });
});

function container(ports: ContainerPort[]): Container {
  return { name: "main", image: "app", resources: { requests: {}, limits: {} }, ports };
}
