import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Envoy and Envoy Gateway",
  category: "load balancer",
  summary: "A proxy, and gateways that are recognised in the manifests",
  names: /envoy/i,
  details: [
    "Envoy also runs as a sidecar, so the pods of a gateway are known by their label and not by their image.",
  ],
  sources: ["https://github.com/envoyproxy/gateway: internal/gatewayapi/sort.go"],
};
