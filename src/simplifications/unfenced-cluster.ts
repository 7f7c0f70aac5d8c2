import { nameText } from "../base/words.ts";
import type { Simplification } from "./shared/definition.ts";
import { LOST_WRITES } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification = {
  name: "unfencedCluster",
  rank: 170,
  help: {
    description:
      "Without a table of procedures, `promoteReplica` in a standby cluster demotes a primary that it reaches. With most products, both clusters then accept writes.",
    when: "The step did so.",
  },
  remedy: { field: "actors[].do[].fence", text: "fence the old cluster first" },
  metrics: LOST_WRITES,
  reliedOn: ({ conditions = [] }) =>
    conditions
      .filter(({ facts }) => facts?.demotedCluster)
      .map(({ of }) => ({
        id: of,
        of,
        subjects: [of],
        text: `the old primary of ${nameText(of)} stops when its standby cluster is promoted, although nothing fences it`,
      })),
};
