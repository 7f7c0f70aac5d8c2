import { unresolvable } from "../framework/decision.ts";
import type { PluginFactory } from "../framework/plugin.ts";

/** SchedulingGates keeps a pod out of the active queue while it has a scheduling gate. */
export const schedulingGates: PluginFactory = {
  name: "SchedulingGates",
  description: "Keeps a pod out of the queue while it has scheduling gates.",
  origin: "kubernetes",
  create: () => ({
    name: "SchedulingGates",
    dependsOn: "facts",
    preEnqueue(pod) {
      const gates = pod.shape.schedulingGates;
      if (gates.length === 0) return undefined;
      return unresolvable("SchedulingGates", {
        code: "gate",
        reason: `waiting for scheduling gates: [${gates.join(" ")}]`,
      });
    },
    requeueOn: ["PodUpdate"],
  }),
};
