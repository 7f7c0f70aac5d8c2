import type { Simplification } from "./shared/definition.ts";
import { LOST_WRITES, RESPONSE_TIMES, SERVING } from "./shared/metrics.ts";
import { conditionsOf } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "formerControlPlane",
  rank: 470,
  help: {
    description:
      "Nodes that reach a restored control plane join it. Real ones can stay with the old one, if its etcd members have a quorum.",
    when: "The old members had a quorum while they reached the restored ones.",
  },
  remedy: { field: "actors[].do[].fence", text: "fence etcd in the old site" },
  metrics: [...SERVING, ...RESPONSE_TIMES, ...LOST_WRITES],
  reliedOn: (run) =>
    conditionsOf(run, "etcd", "twoWriters")
      .filter(({ cause }) => cause === "otherClusterId")
      .map(({ detail: centre }) => ({
        id: centre,
        of: "cluster",
        text: `no node stays with the old control plane in ${centre}`,
      })),
};
