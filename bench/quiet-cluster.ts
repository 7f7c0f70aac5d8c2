/** A mostly idle cluster of 1,002 nodes, 10,000 pods and five etcd members. */
import { deployment, threeCentres } from "./models.ts";

/** About 1.5 node failures a day. */
export const NODE_FAILURES = [
  {
    name: "node",
    kind: "power",
    scope: { eachNode: true },
    timeToFailure: { exponential: { mean: "668d" } },
    for: "1h",
  },
];

/** The objects belong in `apps.yaml`. */
export function quietCluster(horizon: string, failures: readonly object[] = []) {
  const spec = {
    horizon,
    topology: threeCentres(1_002, { allocatable: { cpu: "16", memory: "64Gi" } }),
    controlPlane: { etcd: { members: { a: 2, b: 2, c: 1 } } },
    workload: { manifests: ["apps.yaml"] },
    failures,
  };
  const requests = { cpuMilli: 250, mebibytes: 512 };
  return { spec, objects: Array.from({ length: 50 }, (_, nth) => deployment(`app-${nth}`, 200, requests)) };
}
