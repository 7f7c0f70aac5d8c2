import { untoleratedTaintReason } from "../../base/metrics/pending-reasons.ts";
import { isTolerated, type Taint, type Toleration, toleratesAll } from "../../kube/api/tolerations.ts";
import { type Rejection, unresolvable } from "../framework/decision.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";

/**
 * TaintToleration rejects nodes with a NoSchedule or NoExecute taint that the pod does not tolerate. It
 * prefers nodes with fewer untolerated PreferNoSchedule taints.
 */
export const taintToleration: PluginFactory = {
  name: "TaintToleration",
  description:
    "Rejects nodes with untolerated taints, and prefers nodes with fewer untolerated PreferNoSchedule taints.",
  origin: "kubernetes",
  create: () => {
    // Rejections are cached per Taint object, which lives as long as its NodeInfo and is usually shared
    // within a node pool.
    const rejections = new WeakMap<Taint, Rejection>();
    const plugin: Plugin<unknown, readonly Toleration[]> = {
      name: "TaintToleration",
      dependsOn: "facts",
      nodeLabelsAsked: () => [],
      podFactsAsked: ({ tolerations }) => JSON.stringify(tolerations),
      filter(view, pod, node) {
        for (const taint of view.node(node).taints) {
          if (taint.effect === "PreferNoSchedule" || isTolerated(pod.shape.tolerations, taint)) continue;
          let rejection = rejections.get(taint);
          if (rejection === undefined) {
            rejection = unresolvable("TaintToleration", untoleratedTaintReason(taint.key, taint.value));
            rejections.set(taint, rejection);
          }
          return rejection;
        }
        return undefined;
      },
      preScore(_view, pod) {
        const { tolerations } = pod.shape;
        const state = tolerations.filter(({ effect }) => effect === "" || effect === "PreferNoSchedule");
        return { kind: "state", state };
      },
      score(view, _pod, node, tolerations) {
        let count = 0;
        for (const taint of view.node(node).taints) {
          if (taint.effect === "PreferNoSchedule" && !isTolerated(tolerations, taint)) count++;
        }
        return count;
      },
      normalizer: "byMaxReversed",
      requeueOn: ["NodeAdd", "NodeTaintUpdate"],
      queueingHint(pod, event) {
        const { tolerations } = pod.shape;
        if (event.kind === "NodeAdd") return toleratesAll(tolerations, event.node.info.taints);
        if (event.kind !== "NodeTaintUpdate") return false;
        return (
          toleratesAll(tolerations, event.node.info.taints) &&
          !toleratesAll(tolerations, event.before.info.taints)
        );
      },
    };
    return plugin;
  },
};
