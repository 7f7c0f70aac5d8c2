import { podNumber } from "../framework/pod-number.ts";
import { defineResearchPolicy } from "./define.ts";

/**
 * Selects a feasible node uniformly at random. The random number is determined by the pod, so scoring it
 * twice gives the same result.
 */
export const random = defineResearchPolicy({
  name: "Random",
  description: "Selects a feasible node uniformly at random.",
  dependsOn: "cluster",
  create: ({ streams }) => {
    const stream = streams.counted("policies/Random");
    let chosen = -1;
    return {
      preScore: (_view, pod, nodes) => {
        chosen = nodes[Math.floor(stream.uniform(podNumber(pod)) * nodes.length)] ?? -1;
      },
      score: (_view, _pod, node) => (node === chosen ? 100 : 0),
      scoreAll: (_cache, _pod, nodes, scores) => {
        scores.fill(0)[nodes.indexOf(chosen)] = 100;
      },
    };
  },
});
