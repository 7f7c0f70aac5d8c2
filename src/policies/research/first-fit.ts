import { keepOnlyBest } from "../framework/normalize.ts";
import { defineResearchPolicy } from "./define.ts";

/** First fit selects the first feasible node in the scheduler's node order. */
export const firstFit = defineResearchPolicy({
  name: "FirstFit",
  description: "Selects the first feasible node in the scheduler's node order.",
  // Adding or removing a node shifts the positions of the others.
  dependsOn: "cluster",
  score: (view, _pod, node) => -view.nodePosition(node),
  scoreAll(cache, _pod, nodes, scores) {
    for (let i = 0; i < nodes.length; i++) scores[i] = -cache.nodePosition(nodes[i] as number);
  },
  normalizeScore: (_view, _pod, _nodes, scores) => keepOnlyBest(scores),
});
