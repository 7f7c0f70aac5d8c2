import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Linkerd",
  category: "mesh",
  summary: "A service mesh with its sidecar proxy, its load balancer and failure accrual",
  names: /linkerd|l5d/i,
  details: [
    "The values are the defaults of Linkerd 2.20. They were read from the source, and are not validated against recordings. [Service meshes](../concepts/meshes.md) describes what all meshes share.",
    "For HTTP and gRPC, Linkerd avoids a pod that has exited or is on a dead node. A pod whose proxy answers with errors stays in use, unless the Service has `balancer.linkerd.io/failure-accrual`.",
    "The retries and timeouts in a Service's annotations are not simulated, and get a warning.",
  ],
  sources: [
    "https://github.com/linkerd/linkerd2: the chart linkerd-control-plane, pkg/inject, pkg/k8s/labels.go, the policy controller",
  ],
};
