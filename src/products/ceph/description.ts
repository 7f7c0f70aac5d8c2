import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Ceph",
  category: "storage system",
  summary: "Volumes that work in every zone, and the sizes and failure domains of Rook's pools",
  // The in-tree volume source `cephfs` is part of the Kubernetes API.
  names: /ceph(?!fs)|\brook\b/i,
  details: [
    "A volume can be attached in every zone, unless its class has `topologyConstrainedPools`. Declare the centres of its copies in [`spec.storage`](../concepts/outside-the-cluster.md#replicated-storage).",
    "If the `min_size` of a Rook pool needs a copy in every centre, `replication` defaults to `sync`. A pool with `failureDomain: zone` that must use every zone with workers needs no entry for that.",
    "Nothing says which nodes have the OSDs and the monitors, so their loss is not simulated. A pool or a CephCluster that the loss of one node or zone can block counts as a setting that is not simulated.",
  ],
  sources: [
    "https://github.com/rook/rook: Documentation/CRDs/Block-Storage/ceph-block-pool-crd.md",
    "https://github.com/ceph/ceph: OSDMonitor::prepare_pool_size",
  ],
};
