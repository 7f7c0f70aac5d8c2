import type { ProductObjects } from "../../kube/read/products.ts";

export const OBJECTS: ProductObjects = {
  kinds: [{ group: "secrets.hashicorp.com", isHarmless: true }],
};
