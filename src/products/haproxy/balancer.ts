import type { Balancer } from "../../scenario/balancers/balancer.ts";

export const BALANCER: Balancer = {
  reference: { of: "loadBalancer", title: "HAProxy" },
  ingressController: {
    classWord: "haproxy",
    pods: { rank: 50, image: /(?:^|\/)(?:haproxy-ingress|haproxytech\/kubernetes-ingress)(?:[:@]|$)/ },
  },
  proxy: { imageName: /haproxy/, nameWord: "haproxy", inTables: "stateless", abruptImageName: /haproxy/ },
};
