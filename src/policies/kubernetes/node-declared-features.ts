import { unresolvable } from "../framework/decision.ts";
import type { PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { SKIP } from "../framework/skip.ts";
import type { NodeInfo } from "../framework/view.ts";

const NAME = "NodeDeclaredFeatures";

const LACKS_FEATURE = unresolvable(NAME, {
  code: "other",
  reason: "node(s) didn't match Pod's required features",
});

/** NodeDeclaredFeatures of kube-scheduler v1.36. A node whose features are unknown passes. */
export const nodeDeclaredFeatures: PluginFactory = {
  name: NAME,
  description: "Rejects nodes whose kubelet does not declare a feature that the pod needs (since 1.36).",
  origin: "kubernetes",
  create: () => ({
    name: NAME,
    dependsOn: "facts",
    preFilter: (_view, pod) => (needsFeatures(pod) ? { kind: "state", state: undefined } : SKIP),
    filter: (view, pod, node) => (hasFeatures(view.node(node), pod) ? undefined : LACKS_FEATURE),
    grouped: { begin: (_groups, pod) => !needsFeatures(pod) },
    requeueOn: ["NodeAdd"],
  }),
};

function needsFeatures({ shape }: PodInfo): boolean {
  return shape.requiredNodeFeatures.length > 0;
}

function hasFeatures({ declaredFeatures }: NodeInfo, { shape }: PodInfo): boolean {
  return shape.requiredNodeFeatures.every((feature) => declaredFeatures?.includes(feature) !== false);
}
