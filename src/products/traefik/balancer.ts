import type { Balancer } from "../../scenario/balancers/balancer.ts";

export const BALANCER: Balancer = {
  ingressController: {
    classWord: "traefik",
    pods: { rank: 30, image: /(?:^|\/|library-)traefik(?:[:@]|$)/ },
  },
  proxy: { imageName: /traefik/, nameWord: "traefik", inTables: "runtime" },
};
