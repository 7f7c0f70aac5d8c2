import type { ProductObjects } from "../../kube/read/products.ts";

export const OBJECTS: ProductObjects = {
  mesh: {
    rank: 30,
    domain: "consul.hashicorp.com",
    unsimulated: {
      name: "the Consul mesh",
      key: "consul.hashicorp.com/connect-inject",
      proxy: "consul-dataplane",
    },
  },
};
