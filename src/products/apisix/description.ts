import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Apache APISIX",
  category: "load balancer",
  summary: "An ingress controller whose classes are recognised, but not its pods",
  names: /apisix/i,
  sources: ["https://github.com/apache/apisix-helm-chart: charts/apisix/values.yaml"],
};
