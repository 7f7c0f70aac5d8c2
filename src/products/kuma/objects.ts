import type { ProductObjects } from "../../kube/read/products.ts";

export const OBJECTS: ProductObjects = {
  mesh: {
    rank: 40,
    domain: "kuma.io",
    unsimulated: { name: "the Kuma mesh", key: "kuma.io/sidecar-injection", proxy: "kuma-sidecar" },
  },
};
