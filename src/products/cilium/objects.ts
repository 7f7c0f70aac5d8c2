import type { ProductObjects } from "../../kube/read/products.ts";

export const GROUP = "cilium.io";

export const OBJECTS: ProductObjects = {
  kinds: [
    { group: GROUP, kinds: ["CiliumEgressGatewayPolicy", "CiliumL2AnnouncementPolicy"], isEvidence: true },
  ],
  globalServices: {
    title: "Cilium ClusterMesh",
    // The second is the older name.
    annotations: ["service.cilium.io/global", "io.cilium/global-service"],
  },
};
