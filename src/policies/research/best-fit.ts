import { freeFractionsAfter } from "../fast/batch-view-helpers.ts";
import { freeFractionAfter } from "../view-helpers.ts";
import { defineResearchPolicy } from "./define.ts";

/**
 * Best fit prefers the node that would have the least free capacity left, measured as the mean free fraction
 * of its resources. The resolution is one percent of a node.
 */
export const bestFit = defineResearchPolicy({
  name: "BestFit",
  description: "Prefers the node that would have the least free capacity left, averaged over its resources.",
  dependsOn: "node",
  score: (view, pod, node) => 100 - Math.floor(100 * freeFractionAfter(view, pod, node)),
  scoreAll(cache, pod, nodes, scores) {
    freeFractionsAfter(cache, pod, nodes, scores);
    for (let i = 0; i < nodes.length; i++) scores[i] = 100 - Math.floor(100 * (scores[i] as number));
  },
});
