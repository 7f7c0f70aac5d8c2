import type { Balancer } from "../../scenario/balancers/balancer.ts";

export const BALANCER: Balancer = {
  ingressController: { classWord: "kong", pods: { rank: 40, image: /(?:^|\/)kong(?:-gateway)?(?:[:@]|$)/ } },
  proxy: { imageName: /kong/, nameWord: "kong" },
};
