import { resolvable } from "../framework/decision.ts";
import type { PluginFactory } from "../framework/plugin.ts";
import { UsedPorts } from "../framework/ports.ts";
import { SKIP } from "../framework/skip.ts";

const REJECTION = resolvable("NodePorts", {
  code: "ports",
  reason: "node(s) didn't have free ports for the requested pod ports",
});

/** NodePorts rejects nodes where a host port that the pod requests is in use. */
export const nodePorts: PluginFactory = {
  name: "NodePorts",
  description: "Rejects nodes where one of the pod's host ports is in use.",
  origin: "kubernetes",
  create: () => ({
    name: "NodePorts",
    dependsOn: "node",
    preFilter: (_view, pod) =>
      pod.shape.hostPorts.length === 0 ? SKIP : { kind: "state", state: undefined },
    filter: (view, pod, node) => (view.portsConflict(node, pod.shape.hostPorts) ? REJECTION : undefined),
    requeueOn: ["NodeAdd", "AssignedPodDelete"],
    queueingHint(pod, event) {
      if (event.kind !== "AssignedPodDelete") return true;
      const freed = new UsedPorts();
      freed.add(event.pod.shape.hostPorts);
      return freed.conflicts(pod.shape.hostPorts);
    },
  }),
};
