/** Reads Gateways and ReferenceGrants (gateway.networking.k8s.io). */
import type { Gateway, Listener, ReferenceGrant } from "../../api/gateways.ts";
import type { Field } from "../field.ts";
import { readLabelSelector, readMetadata } from "./metadata.ts";

export function readGateway(object: Field): Gateway {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  return {
    kind: "Gateway",
    metadata: readMetadata(object, "namespaced"),
    className: spec.at("gatewayClassName").string(),
    listeners: spec.at("listeners").list().map(readListener),
  };
}

function readListener(listener: Field): Listener {
  const allowed = listener.in("allowedRoutes", "namespaces");
  const from = allowed.at("from").oneOf(["Same", "All", "Selector"], "Same");
  return {
    name: listener.at("name").string(),
    port: listener.at("port").integer({ min: 1, max: 65_535 }),
    protocol: listener.at("protocol").string(),
    hostname: listener.at("hostname").stringOr(""),
    namespaces: from === "Selector" ? (readLabelSelector(allowed.at("selector")) ?? "Same") : from,
  };
}

export function readReferenceGrant(object: Field): ReferenceGrant {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const entries = (key: string, group: string, kind: string): Field[] =>
    spec
      .at(key)
      .list()
      .filter((entry) => entry.at("group").stringOr("") === group && entry.at("kind").string() === kind);
  return {
    kind: "ReferenceGrant",
    metadata: readMetadata(object, "namespaced"),
    routeNamespaces: entries("from", "gateway.networking.k8s.io", "HTTPRoute").map((entry) =>
      entry.at("namespace").string(),
    ),
    services: entries("to", "", "Service").map((entry) => entry.at("name").stringOr("")),
  };
}
