import type { ContainerNetwork, Convergence } from "./types.ts";

/** GoBGP's defaults: hold time 90 s, connect retry 120 s, and 30 s idle after a reset. */
const GOBGP: Convergence = { kind: "bgp", holdMs: 90_000, errorWaitMs: 30_000, retryMs: 120_000 };

export const kubeRouter: ContainerNetwork = {
  name: "kube-router",
  description: "BGP routing, IPIP between subnets, NetworkPolicy",
  // --enable-overlay is on by default (pkg/options/options.go).
  defaultMode: "ipip",
  modes: {
    bgp: { overheadBytes: 0, hopUs: 5, convergence: GOBGP, streamShare: 0.72, encrypts: false },
    ipip: { overheadBytes: 20, hopUs: 8, convergence: GOBGP, encrypts: false },
  },
  ipam: { kind: "podCIDR" },
  policies: { delayMs: 500, podRange: "10.244.0.0/16" },
  nodesMax: 100,
};
