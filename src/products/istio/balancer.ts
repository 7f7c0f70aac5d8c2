import type { Balancer } from "../../scenario/balancers/balancer.ts";

export const BALANCER: Balancer = {
  ingressController: { classWord: "istio" },
};
