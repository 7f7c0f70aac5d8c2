import type { Balancer } from "../../scenario/balancers/balancer.ts";
import { egressPolicies } from "./egress-policies.ts";
import { L2_ANNOUNCER } from "./l2-announcements.ts";

export const BALANCER: Balancer = {
  announcer: L2_ANNOUNCER,
  ingressController: { classWord: "cilium" },
  networkAgent: {
    title: "Cilium",
    image: /cilium/,
    apiAddress: { map: "cilium-config", key: "k8s-service-host" },
    egressPolicies,
  },
};
