import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Cilium",
  category: "load balancer",
  summary: "Its L2 announcements and egress gateways, and the address at which its agents reach the API",
  names: /cilium/i,
  details: [
    "This page covers what is read from its manifests. As a CNI plugin, it is one of the [built-in models](../reference/built-in-models.md).",
    "A CiliumL2AnnouncementPolicy is simulated only if the scenario lists a `vrrp` [entry point](../concepts/traffic.md#entry-points) on `nodes`. The holder of the address then needs a Lease, and a third of `l2-announcements-lease-duration` is the default `advert`.",
    "An egress gateway is the first node by name that a CiliumEgressGatewayPolicy selects, and does not fail over. The `k8s-service-host` of its ConfigMap can name a single node too. A result that relies on such a node after its loss gets a `WARN`.",
    "ClusterMesh is not simulated from its annotations, and gets a warning. List the Service in `network.globalServices` instead.",
  ],
  sources: ["https://docs.cilium.io: L2 Announcements, Global Services"],
};
