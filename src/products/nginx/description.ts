import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "nginx and ingress-nginx",
  category: "load balancer",
  summary:
    "A load balancer with passive health checks, and an ingress controller with its retries and canaries",
  names: /nginx/i,
  details: [
    "An [entry point](../concepts/traffic.md#entry-points) of kind `nginx` is open-source nginx, which has no active health checks. It excludes a node for 10 s after one failed request. Unless `externalTrafficPolicy` is `Local`, every node forwards to every pod, so one dead pod can make it exclude all nodes. Near the request rate at which that happens, [too few requests fail](../validation/entry-points.md#nginx-in-front-of-kube-proxy).",
    "An entry point of kind `ingress` has the defaults of ingress-nginx. The annotations `proxy-connect-timeout`, `proxy-next-upstream` and `proxy-next-upstream-tries`, and the same keys in the controller's ConfigMap, change its retries. The annotations for canaries and regular expressions change its routes. Annotations are read on every Ingress, whatever its class.",
    "A workload that has `proxy_pass` without a `resolver` resolves a headless Service only when it starts. A result that relies on new addresses gets a `WARN`.",
  ],
  sources: ["https://github.com/kubernetes/ingress-nginx: template.go, balancer.lua"],
};
