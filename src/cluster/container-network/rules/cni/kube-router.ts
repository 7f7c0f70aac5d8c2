import type { ContainerNetwork, Convergence } from "./types.js";

/** GoBGP's defaults: hold time 90 s, connect retry 120 s, and 30 s idle after a reset. */
const GOBGP: Convergence = { kind: "bgp", holdMs: 90_000, errorWaitMs: 30_000, retryMs: 120_000 };

export const kubeRouter: ContainerNetwork = {
  name: "kube-router",
  says: "BGP routing, IPIP between subnets, NetworkPolicy",
  defaultMode: "bgp",
  modes: {
    bgp: { overheadBytes: 0, hopUs: 5, convergence: GOBGP, streamShare: 0.72, encrypts: false },
    ipip: { overheadBytes: 20, hopUs: 8, convergence: GOBGP, encrypts: false },
  },
  ipam: { kind: "podCIDR" },
  policies: { delayMs: 500 },
  nodesMax: 100,
};
