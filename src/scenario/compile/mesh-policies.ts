/** Finds what the products say about their meshes, and the protocol that a proxy sees. */
import { present } from "../../base/assert.ts";
import type { Service, ServicePort } from "../../kube/api/services.ts";
import { isMetricsPort } from "../../kube/rules/service-clients.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { MESH_BY_PRODUCT } from "../../products/lists/mesh.ts";
import type { MeshFacet, Protocol, ProxyBehaviour } from "./mesh-facet.ts";

export const MESH_FACETS: readonly MeshFacet[] = Object.values(MESH_BY_PRODUCT);

const DECLARED = MESH_FACETS.flatMap(({ portProtocols = [] }) => portProtocols);

/**
 * Proxies detect the protocol of any other port, which is assumed to be HTTP unless it is one of these: Istio's
 * wellKnownPorts, Linkerd's opaquePorts, and the ports of TLS, ZooKeeper, NATS, AMQP, Cassandra and Kafka.
 */
export const TCP_PORTS: ReadonlySet<number> = new Set([
  25, 53, 3306, 27_017, 587, 4444, 5432, 6379, 9300, 11_211, 443, 8443, 2181, 4222, 5672, 9042, 9092,
]);

/** `mesh` is the name in a pod's `meshProxy`. */
export function proxyOf(mesh: string): ProxyBehaviour {
  const proxy = MESH_FACETS.find(({ name }) => name === mesh)?.proxy;
  return present(proxy, "the mesh.ts of a simulated mesh has a proxy");
}

/** Returns the name of the mesh whose proxies route by VirtualServices and DestinationRules. */
export function routingMesh(): string {
  const proxy = KNOWN_PRODUCTS.meshes.all.find(({ routing }) => routing)?.proxy;
  return present(proxy, "a mesh routes by VirtualServices").name;
}

/** The simulation has no ports, so the first one that is not for metrics stands for all. */
export function protocolOf({ ports }: Service): Protocol {
  const port = ports.find((one) => !isMetricsPort(one)) ?? ports[0];
  return port === undefined ? "tcp" : protocolOfPort(port);
}

function protocolOfPort({ port, protocol, name = "", appProtocol = name }: ServicePort): Protocol {
  if (protocol !== "TCP") return "tcp";
  return (
    DECLARED.find(([pattern]) => pattern.test(appProtocol))?.[1] ?? (TCP_PORTS.has(port) ? "tcp" : "http")
  );
}
