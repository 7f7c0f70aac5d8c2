import { isTolerated, type Taint } from "../../kube/api/tolerations.ts";
import { TAINT_UNSCHEDULABLE } from "../../kube/api/well-known.ts";
import { unresolvable } from "../framework/decision.ts";
import type { PluginFactory } from "../framework/plugin.ts";

const TAINT: Taint = { key: TAINT_UNSCHEDULABLE, value: "", effect: "NoSchedule" };

const REJECTION = unresolvable("NodeUnschedulable", { code: "cordon", reason: "node(s) were unschedulable" });

/** NodeUnschedulable rejects a cordoned node unless the pod tolerates the unschedulable taint. */
export const nodeUnschedulable: PluginFactory = {
  name: "NodeUnschedulable",
  description: "Rejects cordoned nodes, unless the pod tolerates node.kubernetes.io/unschedulable.",
  origin: "kubernetes",
  create: () => ({
    name: "NodeUnschedulable",
    dependsOn: "facts",
    nodeLabelsAsked: () => [],
    podFactsAsked: ({ tolerations }) => JSON.stringify(tolerations),
    filter(view, pod, node) {
      if (!view.node(node).unschedulable) return undefined;
      return isTolerated(pod.shape.tolerations, TAINT) ? undefined : REJECTION;
    },
    requeueOn: ["NodeAdd", "NodeTaintUpdate"],
    queueingHint(_pod, event) {
      if (event.kind === "NodeAdd") return !event.node.info.unschedulable;
      if (event.kind !== "NodeTaintUpdate") return false;
      return event.before.info.unschedulable && !event.node.info.unschedulable;
    },
  }),
};
