import { nameText } from "../base/words.ts";
import type { Simplification } from "./shared/definition.ts";
import { REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification = {
  name: "globalFailover",
  rank: 190,
  help: {
    description:
      "The callers of a global Service learn at once that another cluster is lost. By default, Cilium keeps its endpoints.",
    when: "They moved from one remote cluster to another.",
  },
  metrics: REQUESTS,
  reliedOn: ({ facts }) =>
    (facts.redirected ?? []).map((of) => ({
      id: of,
      of,
      text: `the callers of ${nameText(of)} change clusters at once`,
    })),
};
