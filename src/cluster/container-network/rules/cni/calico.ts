import { type ContainerNetwork, type Convergence, STATIC } from "./types.ts";

/** calico/node's bird.cfg.template sets an error wait of 5 s and a connect retry of 5 s, and keeps BIRD's hold time. */
const BIRD: Convergence = { kind: "bgp", holdMs: 240_000, errorWaitMs: 5000, retryMs: 5000 };

export const calico: ContainerNetwork = {
  name: "calico",
  description: "BGP routing or an overlay, address blocks of 64, NetworkPolicy and Calico policies",
  defaultMode: "ipip",
  modes: {
    ipip: { overheadBytes: 20, hopUs: 8, convergence: BIRD, encrypts: false },
    bgp: { overheadBytes: 0, hopUs: 5, convergence: BIRD, streamShare: 0.63, encrypts: false },
    vxlan: { overheadBytes: 50, hopUs: 15, convergence: STATIC, encrypts: false },
    ebpf: { overheadBytes: 50, hopUs: 4, convergence: STATIC, streamShare: 0.82, encrypts: false },
    wireguard: { overheadBytes: 60, hopUs: 40, convergence: STATIC, streamShare: 0.25, encrypts: true },
  },
  ipam: { kind: "blocks", prefix: 26, blocksPerNodeMax: 20 },
  policies: { delayMs: 500, podRange: "192.168.0.0/16" },
  // The limit of a full BGP mesh. Larger clusters need route reflectors.
  nodesMax: 100,
};
