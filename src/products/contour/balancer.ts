import type { Balancer } from "../../scenario/balancers/balancer.ts";

export const BALANCER: Balancer = {
  ingressController: {
    classWord: "contour",
    // Its proxies are plain Envoy, which also runs as a sidecar.
    pods: { rank: 10, image: /(?:^|\/)envoy(?:[:@]|$)/, workloadName: /contour/ },
  },
};
