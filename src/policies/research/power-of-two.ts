import { podNumber } from "../framework/pod-number.ts";
import { freeFractionAfter } from "../view-helpers.ts";
import { defineResearchPolicy } from "./define.ts";

/**
 * Power of two choices samples two feasible nodes and selects the emptier one (Mitzenmacher, IEEE TPDS 12,
 * 2001). This spreads load almost as evenly as comparing all nodes. The random numbers are determined by the
 * pod, so scoring it twice gives the same result.
 */
export const powerOfTwo = defineResearchPolicy({
  name: "PowerOfTwo",
  description: "Samples two feasible nodes and selects the one that would have more free capacity left.",
  dependsOn: "cluster",
  create: ({ streams }) => {
    const stream = streams.counted("policies/PowerOfTwo");
    let chosen = -1;
    return {
      preScore: (view, pod, nodes) => {
        const number = podNumber(pod);
        const first = Math.floor(stream.uniform(number, 0) * nodes.length);
        // The second node is chosen among the others, so that the two are never the same.
        const step = 1 + Math.floor(stream.uniform(number, 1) * (nodes.length - 1));
        const [a = -1, b = -1] = [nodes[first], nodes[(first + step) % nodes.length]];
        chosen = freeFractionAfter(view, pod, b) > freeFractionAfter(view, pod, a) ? b : a;
      },
      score: (_view, _pod, node) => (node === chosen ? 100 : 0),
    };
  },
});
