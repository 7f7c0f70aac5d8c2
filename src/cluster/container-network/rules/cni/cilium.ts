import { type ContainerNetwork, type Convergence, STATIC } from "./types.ts";

/**
 * CiliumBGPPeerConfig defaults to hold time 90 s and connect retry 120 s. GoBGP stays idle for 30 s after a
 * reset.
 */
const GOBGP: Convergence = { kind: "bgp", holdMs: 90_000, errorWaitMs: 30_000, retryMs: 120_000 };

export const cilium: ContainerNetwork = {
  name: "cilium",
  description: "eBPF data path with an overlay or native routing; NetworkPolicy up to layer 7",
  defaultMode: "vxlan",
  modes: {
    vxlan: { overheadBytes: 50, hopUs: 15, convergence: STATIC, streamShare: 0.7, encrypts: false },
    geneve: { overheadBytes: 50, hopUs: 15, convergence: STATIC, encrypts: false },
    native: { overheadBytes: 0, hopUs: 4, convergence: STATIC, encrypts: false },
    bgp: { overheadBytes: 0, hopUs: 4, convergence: GOBGP, encrypts: false },
    // Encryption adds 80 or 77 bytes to the 50 of the default tunnel (pkg/mtu/mtu.go).
    wireguard: { overheadBytes: 130, hopUs: 40, convergence: STATIC, streamShare: 0.29, encrypts: true },
    ipsec: { overheadBytes: 127, hopUs: 40, convergence: STATIC, streamShare: 0.15, encrypts: true },
  },
  ipam: { kind: "podCIDR" },
  policies: { delayMs: 500 },
  nodesMax: 5000,
};
