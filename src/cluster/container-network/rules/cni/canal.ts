import { type ContainerNetwork, STATIC } from "./types.ts";

/** Canal combines flannel's networking with Calico's policy enforcement. */
export const canal: ContainerNetwork = {
  name: "canal",
  description: "flannel's overlay with Calico's NetworkPolicy enforcement",
  defaultMode: "vxlan",
  modes: {
    vxlan: { overheadBytes: 50, hopUs: 15, convergence: STATIC, streamShare: 0.52, encrypts: false },
  },
  ipam: { kind: "podCIDR" },
  policies: { delayMs: 500, podRange: "10.244.0.0/16" },
};
