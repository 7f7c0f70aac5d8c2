import { argsOr, DEFAULT_NODE_AFFINITY_ARGS } from "../args.ts";
import { unresolvable } from "../framework/decision.ts";
import {
  compileNodeSelectorTerms,
  compilePreferredNodeAffinity,
  labelKeysReadBy,
} from "../framework/node-selector.ts";
import type { PluginFactory } from "../framework/plugin.ts";
import { SKIP } from "../framework/skip.ts";
import type { NodeInfo } from "../framework/view.ts";

const NAME = "NodeAffinity";

const REJECTION = unresolvable(NAME, {
  code: "nodeSelector",
  reason: "node(s) didn't match Pod's node affinity/selector",
});
const ADDED_REJECTION = unresolvable(NAME, {
  code: "addedAffinity",
  reason: "node(s) didn't match scheduler-enforced node affinity",
});
const CONFLICT = unresolvable(NAME, { code: "nodeSelector", reason: "pod affinity terms conflict" });

/**
 * NodeAffinity rejects nodes that do not match the pod's nodeSelector or required node affinity. It prefers
 * the nodes with the highest total weight of matching preferred terms.
 */
export const nodeAffinity: PluginFactory = {
  name: NAME,
  description:
    "Rejects nodes that do not match nodeSelector or required node affinity, and scores preferred terms.",
  origin: "kubernetes",
  create: (args) => {
    const { addedAffinity } = argsOr(args, DEFAULT_NODE_AFFINITY_ARGS);
    const addedRequired =
      addedAffinity?.required === undefined ? undefined : compileNodeSelectorTerms(addedAffinity.required);
    const addedPreferred = compilePreferredNodeAffinity(addedAffinity);
    const addedLabels = addedAffinity === undefined ? [] : labelKeysReadBy(addedAffinity);
    return {
      name: NAME,
      dependsOn: "facts",
      nodeLabelsAsked: (shape) =>
        addedLabels === undefined || shape.nodeLabelsAsked === undefined
          ? undefined
          : [...addedLabels, ...shape.nodeLabelsAsked],
      podFactsAsked: ({ nodeAffinityKey }) => nodeAffinityKey,
      preFilter(_view, pod) {
        const { nodeAffinity: wanted, nodeAffinityNames: nodeNames } = pod.shape;
        if (wanted === undefined && addedRequired === undefined) return SKIP;
        if (nodeNames === undefined) return { kind: "state", state: undefined };
        if (nodeNames.length === 0) return { kind: "reject", rejection: CONFLICT };
        return { kind: "state", state: undefined, nodeNames };
      },
      filter(view, pod, node) {
        const info = view.node(node);
        if (addedRequired !== undefined && !addedRequired(info)) return ADDED_REJECTION;
        const wanted = pod.shape.nodeAffinity;
        return wanted === undefined || wanted(info) ? undefined : REJECTION;
      },
      preScore(_view, pod) {
        if (pod.shape.preferredNodeAffinity.length === 0 && addedPreferred.length === 0) return SKIP;
        return { kind: "state", state: undefined };
      },
      score(view, pod, node) {
        const info = view.node(node);
        let score = 0;
        for (const term of addedPreferred) if (term.matches(info)) score += term.weight;
        for (const term of pod.shape.preferredNodeAffinity) if (term.matches(info)) score += term.weight;
        return score;
      },
      normalizer: "byMax",
      requeueOn: ["NodeAdd", "NodeLabelUpdate"],
      queueingHint(pod, event) {
        const wanted = pod.shape.nodeAffinity;
        const selects = (info: NodeInfo): boolean => wanted === undefined || wanted(info);
        if (event.kind !== "NodeAdd" && event.kind !== "NodeLabelUpdate") return false;
        const { info } = event.node;
        if (addedRequired !== undefined && !addedRequired(info)) return false;
        return selects(info) && (event.kind === "NodeAdd" || !selects(event.before.info));
      },
    };
  },
};
