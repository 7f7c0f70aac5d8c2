import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Dapr",
  category: "mesh",
  summary: "The resources of its sidecar, without the calls that it routes",
  names: /dapr/i,
  details: [
    "The sidecar is injected with the resources in its annotations. Without `dapr.io/sidecar-cpu-request` or a limit, it has no CPU request, so a HorizontalPodAutoscaler cannot scale the pod on its CPU utilisation.",
    "Unlike the proxy of a [service mesh](../concepts/meshes.md), it does not intercept the requests to a Service. The calls that Dapr routes are not simulated.",
  ],
  sources: ["https://github.com/dapr/dapr: pkg/injector"],
};
