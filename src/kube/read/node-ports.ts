/**
 * Checks the node ports of Services as the API server's allocator does
 * (pkg/registry/core/service/portallocator). The range is a setting of the API server, and the numbers decide nothing in
 * the simulation, so every problem is a warning.
 */
import type { Service } from "../api/services.ts";
import type { Field } from "./field.ts";

/** The default --service-node-port-range, which has 2,768 ports. */
const NODE_PORTS = { first: 30_000, last: 32_767 } as const;

const NODE_PORT_COUNT = NODE_PORTS.last - NODE_PORTS.first + 1;

/**
 * Reports node ports that are out of range or used twice. If the Services need more node ports than the range
 * has, it also reports the first port that cannot be allocated.
 */
export function checkNodePorts(
  services: readonly { readonly service: Service; readonly field: Field }[],
): void {
  const owners = new Map<string, string>();
  const numbers = new Set<number>();
  const autoAllocated: Field[] = [];
  for (const { service, field } of services) {
    if (service.type !== "NodePort" && service.type !== "LoadBalancer") continue;
    const { namespace, name, uid } = service.metadata;
    const ports = field.in("spec", "ports").tolerant().list();
    for (const [index, { nodePort, protocol }] of service.ports.entries()) {
      const at = ports[index];
      if (at === undefined) continue;
      if (nodePort === undefined) {
        autoAllocated.push(at);
        continue;
      }
      const owner = owners.get(`${protocol}/${nodePort}`);
      // Skip the range check for a Service that was exported from a cluster (it has a UID), because that
      // cluster's range may differ from the default.
      if (uid === "" && (nodePort < NODE_PORTS.first || nodePort > NODE_PORTS.last)) {
        at.at("nodePort").problem(
          `expected a port from ${NODE_PORTS.first} to ${NODE_PORTS.last}, unless --service-node-port-range of the API server allows others`,
        );
      } else if (owner !== undefined) {
        at.at("nodePort").problem(`expected an unused node port, but ${owner} already uses this one`);
      }
      owners.set(`${protocol}/${nodePort}`, `${namespace}/${name}`);
      numbers.add(nodePort);
    }
  }
  // Ports without an explicit nodePort get the remaining node ports in order. Find the first one for which
  // none is left.
  const first = autoAllocated[Math.max(0, NODE_PORT_COUNT - numbers.size)];
  first?.problem(
    `expected at most ${NODE_PORT_COUNT} node ports in the cluster: ${NODE_PORTS.first} to ${NODE_PORTS.last} are all allocated`,
    { hideValue: true },
  );
}
