import type { ContainerNetwork, Convergence } from "./types.ts";

/**
 * A connection is closed after six missed heartbeats, sent 10 s apart (router: SlowHeartbeat,
 * MaxMissedHeartbeats).
 */
const MESH: Convergence = { kind: "mesh", heartbeatMs: 10_000, missed: 6 };

export const weave: ContainerNetwork = {
  name: "weave",
  description: "a mesh that routes around failed links; one address range for all nodes; unmaintained",
  defaultMode: "fastdp",
  modes: {
    // Weave sets the pod MTU to 1376 bytes, whatever the underlying network.
    fastdp: { overheadBytes: 124, hopUs: 15, convergence: MESH, encrypts: false },
    sleeve: { overheadBytes: 124, hopUs: 200, convergence: MESH, encrypts: true },
  },
  ipam: { kind: "shared" },
  policies: { delayMs: 500, podRange: "10.32.0.0/12" },
  // The default of --conn-limit.
  nodesMax: 200,
};
