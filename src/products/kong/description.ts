import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Kong",
  category: "load balancer",
  summary: "An ingress controller that is recognised in the manifests",
  names: /(?<![a-z])kong(?![a-z])/i,
  sources: ["https://github.com/Kong/charts: charts/kong/values.yaml"],
};
