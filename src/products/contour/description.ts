import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Contour",
  category: "load balancer",
  summary: "An ingress controller that is recognised in the manifests",
  names: /contour/i,
  details: ["Its proxies are the Envoy workloads that have `contour` in their name or namespace."],
  sources: ["https://github.com/projectcontour/contour: examples/contour/03-envoy.yaml"],
};
