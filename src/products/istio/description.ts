import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Istio",
  category: "mesh",
  summary: "A service mesh with its sidecar proxy, gateways, routes, retries and outlier detection",
  names: /istio/i,
  details: [
    "The values are the defaults of Istio 1.32. They were read from the source, and are not validated against recordings. [Service meshes](../concepts/meshes.md) describes what all meshes share, and how VirtualServices and DestinationRules are simulated.",
    "If a pod has exited, Istio retries on up to two others by default. It retries a request to a dead node only if `connectTimeout` or `perTryTimeout` ends before the client gives up. Its rules apply to outside traffic only if that passes Istio's gateway.",
    "Ambient mode is not simulated, and gets a warning.",
  ],
  sources: [
    "https://github.com/istio/istio: the chart istio-discovery, pkg/kube/inject, pkg/config, pkg/envoy/agent.go, pilot/pkg/networking/core",
    "https://github.com/envoyproxy/envoy: retry_state_impl.cc",
  ],
};
