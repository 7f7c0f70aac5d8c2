import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "HAProxy",
  category: "load balancer",
  summary:
    "A load balancer with health checks, and an ingress controller that is recognised in the manifests",
  names: /haproxy/i,
  details: [
    "An [entry point](../concepts/traffic.md#entry-points) of kind `loadBalancer` checks its nodes as HAProxy does: each check starts one interval after the previous one ended. The [validation](../validation/entry-points.md) compares its failover times with the real program.",
  ],
  sources: ["https://github.com/haproxytech/kubernetes-ingress: deploy/haproxy-ingress.yaml"],
};
