import { demandTimesFreeOn } from "../fast/batch-view-helpers.ts";
import { demandTimesFree } from "../view-helpers.ts";
import { defineResearchPolicy } from "./define.ts";

/**
 * Prefers the node with the smallest dot product of the pod's requests and the node's free capacity, both as
 * fractions of its allocatable resources. This is like the DotProd baseline in the FGD paper (Weng et al.,
 * USENIX ATC'23, section 6.1). The raw scores have a resolution of one part in a million, and their range
 * over the feasible nodes is then scaled to 0..100.
 */
export const dotProduct = defineResearchPolicy({
  name: "DotProduct",
  description:
    "Prefers the node where the pod's request and the free capacity have the smallest dot product.",
  dependsOn: "node",
  score: (view, pod, node) => Math.floor(1_000_000 * (1 - demandTimesFree(view, pod, node))),
  scoreAll(cache, pod, nodes, scores) {
    demandTimesFreeOn(cache, pod, nodes, scores);
    for (let i = 0; i < nodes.length; i++) scores[i] = Math.floor(1_000_000 * (1 - (scores[i] as number)));
  },
  normalizer: "byMinMax",
});
