import type { ProductObjects } from "../../kube/read/products.ts";

export const OBJECTS: ProductObjects = {
  storageDriver: {
    // Rook adds a prefix to the names of the drivers.
    provisioners: /\b(?:cephfs|rbd)\b/i,
    // The block driver restricts a volume only if its class has a pool for each failure domain.
    confiningParameters: { topologyConstrainedPools: /domainSegments/ },
  },
};
