import { unresolvable } from "../framework/decision.ts";
import type { PluginFactory } from "../framework/plugin.ts";

const REJECTION = unresolvable("NodeName", {
  code: "nodeSelector",
  reason: "node(s) didn't match the requested node name",
});

/** NodeName allows only the node named in spec.nodeName, if that is set. */
export const nodeName: PluginFactory = {
  name: "NodeName",
  description: "Rejects every node except the one named in spec.nodeName.",
  origin: "kubernetes",
  create: () => ({
    name: "NodeName",
    dependsOn: "facts",
    nodeLabelsAsked: ({ nodeName: wanted }) => (wanted === undefined ? [] : undefined),
    podFactsAsked: ({ nodeName: wanted }) => JSON.stringify([wanted]),
    filter(view, pod, node) {
      const wanted = pod.shape.nodeName;
      return wanted === undefined || wanted === view.node(node).name ? undefined : REJECTION;
    },
    requeueOn: ["NodeAdd"],
  }),
};
