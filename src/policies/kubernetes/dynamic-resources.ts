import type { PluginFactory, PostFilterResult } from "../framework/types.js";

const NOTHING_TO_DEALLOCATE: PostFilterResult = { kind: "idle", message: "no new claims to deallocate" };

/**
 * The error for a missing plugin state, which exists only if the plugin's PreFilter ran
 * (framework.ErrNotFound).
 */
const NO_STATE: PostFilterResult = { kind: "failed", message: "not found" };

/**
 * DynamicResources of kube-scheduler v1.34, for pods without device claims; the claims themselves are not
 * modelled. Its PostFilter adds a sentence to every failure message. If another plugin's PreFilter rejected
 * the pod, it fails, and preemption does not run.
 */
export const dynamicResources: PluginFactory = {
  name: "DynamicResources",
  description: "Only adds its sentence to failure messages, because device claims are not modelled.",
  origin: "kubernetes",
  create: () => ({
    name: "DynamicResources",
    dependsOn: "facts",
    postFilter: ({ refusedAsWhole }) => (refusedAsWhole ? NO_STATE : NOTHING_TO_DEALLOCATE),
    requeueOn: [],
  }),
};
