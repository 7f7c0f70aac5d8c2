import type { Simplification } from "./shared/definition.ts";
import { REQUESTS, RESPONSE_TIMES } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification = {
  name: "standbyCentre",
  rank: 420,
  help: {
    description: "A centre of `network.standby` is not simulated, and serves any load at once.",
    when: "The users of another centre moved there.",
  },
  remedy: { field: "clusters", text: "simulate the standby cluster", page: "../concepts/clusters.md" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  reliedOn: ({ facts }) =>
    facts.usedStandby
      ? [
          {
            id: "standby",
            of: "cluster",
            text: "the standby cluster, which is not simulated, serves all its users at once",
          },
        ]
      : [],
};
