import type { Balancer } from "../../scenario/balancers/balancer.ts";
import { L2_ANNOUNCER } from "./l2-announcements.ts";

export const BALANCER: Balancer = {
  announcer: L2_ANNOUNCER,
  ingressController: { classWord: "cilium" },
};
