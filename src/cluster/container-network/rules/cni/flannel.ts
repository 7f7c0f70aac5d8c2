import { type ContainerNetwork, STATIC } from "./types.ts";

/** Flannel only sets up a tunnel or a route to each node's pod CIDR. */
export const flannel: ContainerNetwork = {
  name: "flannel",
  description: "an overlay between per-node pod CIDRs; no NetworkPolicy support",
  defaultMode: "vxlan",
  modes: {
    vxlan: { overheadBytes: 50, hopUs: 15, convergence: STATIC, streamShare: 0.64, encrypts: false },
    "host-gw": { overheadBytes: 0, hopUs: 5, convergence: STATIC, encrypts: false },
    wireguard: { overheadBytes: 80, hopUs: 40, convergence: STATIC, encrypts: true },
  },
  ipam: { kind: "podCIDR" },
  policies: undefined,
};
