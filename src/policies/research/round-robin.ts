import { keepOnlyBest } from "../framework/normalize.ts";
import { defineResearchPolicy } from "./define.ts";

/**
 * Round robin selects the next feasible node in the scheduler's node order after the one that it used last.
 */
export const roundRobin = defineResearchPolicy({
  name: "RoundRobin",
  description: "Selects the next feasible node after the one used last, in the scheduler's node order.",
  dependsOn: "cluster",
  create: () => {
    let last = -1;
    return {
      reserve: (view, _pod, node) => {
        last = view.nodePosition(node);
      },
      /**
       * The score is minus the node's distance, in node order, from the node after the one used last. So the
       * node used last scores lowest.
       */
      score: (view, _pod, node) => {
        const count = view.nodeOrder.length;
        return -((view.nodePosition(node) - last - 1 + 2 * count) % count);
      },
      scoreAll: (cache, _pod, nodes, scores) => {
        const count = cache.nodeOrder.length;
        for (let i = 0; i < nodes.length; i++)
          scores[i] = -((cache.nodePosition(nodes[i] as number) - last - 1 + 2 * count) % count);
      },
      normalizeScore: (_view, _pod, _nodes, scores) => keepOnlyBest(scores),
    };
  },
});
