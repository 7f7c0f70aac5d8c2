import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Traefik",
  category: "load balancer",
  summary: "An ingress controller that is recognised in the manifests",
  names: /traefik/i,
  sources: ["https://github.com/traefik/traefik-helm-chart: traefik/values.yaml"],
};
