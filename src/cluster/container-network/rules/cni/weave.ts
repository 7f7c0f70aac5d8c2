import type { ContainerNetwork, Convergence } from "./types.js";

/** A connection without six heartbeats of 10 s is closed (router: SlowHeartbeat, MaxMissedHeartbeats). */
const MESH: Convergence = { kind: "mesh", heartbeatMs: 10_000, missed: 6 };

export const weave: ContainerNetwork = {
  name: "weave",
  says: "a mesh that sends around broken lines; one range for all nodes; unmaintained",
  defaultMode: "fastdp",
  modes: {
    // It sets pods to 1376 bytes on any network.
    fastdp: { overheadBytes: 124, hopUs: 15, convergence: MESH, encrypts: false },
    sleeve: { overheadBytes: 124, hopUs: 200, convergence: MESH, encrypts: true },
  },
  ipam: { kind: "shared" },
  policies: { delayMs: 500 },
  // --conn-limit.
  nodesMax: 200,
};
