import { nameText } from "../base/words.ts";
import type { Simplification } from "./shared/definition.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { podsDuring } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "emptyVolume",
  rank: 20,
  help: {
    description:
      "A pod whose claim was deleted serves from its empty volume, unless its application has a primary or one leader.",
    when: "Such a pod became Ready.",
  },
  metrics: REQUESTS,
  reliedOn: (run, { facts: { stores } }) => {
    // The model handles the empty volume of a store with a leader, and a cache needs no data.
    const isExempt = (workload: string): boolean =>
      stores.some(
        ({ hasLeader, isCache, workloads }) => (hasLeader || isCache) && workloads.includes(workload),
      );
    return podsDuring(run, 0, null)
      .filter(({ claims }) => claims.some(({ volume }) => volume === "replaced"))
      .filter(({ workload }) => !isExempt(workload))
      .map(({ workload: of }) => ({
        id: of,
        of,
        text: `${nameText(of)} can serve from a new, empty volume`,
      }));
  },
};
