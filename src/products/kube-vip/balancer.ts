import type { Balancer } from "../../scenario/balancers/balancer.ts";
import { kubeVipAnnouncements, kubeVipApiTimers, kubeVipLeases } from "./announcements.ts";

export const BALANCER: Balancer = {
  announcer: {
    name: "kube-vip",
    rank: 30,
    addresses: {
      className: /kube-vip/i,
      isInstalled: (written) => kubeVipAnnouncements(undefined, written, [], []).length > 0,
      announcements: kubeVipAnnouncements,
    },
    lease: (written) => kubeVipLeases(written).sort((a, b) => b.durationUs - a.durationUs)[0],
    apiAddressTimers: kubeVipApiTimers,
  },
};
