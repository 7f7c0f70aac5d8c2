/** Reports the nodes of a snapshot that take no new pods. */
import { NO_HARM } from "../../base/check/result.ts";
import { listText } from "../../base/words.ts";
import type { Node } from "../../kube/api/nodes.ts";
import { REMOVAL_TAINTS } from "../../kube/api/well-known.ts";
import { presentState, pressuresOf } from "../../kube/rules/snapshot/present-state.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Defect } from "../trials/types.ts";
import type { Detected, Inspection, Rule } from "./rule.ts";

/** As `kubectl get nodes` shows a cordon. */
const CORDONED = "SchedulingDisabled";

export const unhealthyNode: Rule = {
  summary: "A node that is NotReady, under pressure or cordoned now",
  help: {
    description:
      "A node of the snapshot is not Ready, reports MemoryPressure, DiskPressure or PIDPressure, or is cordoned. The scheduler keeps new pods off it, so the cluster has less capacity for a failure, a drain or a rollout than its size suggests. A cordon alone is info, and the others are warnings. A node that is still joining, or that an autoscaler is removing, is not reported.",
    remedy:
      "Find the reason with `kubectl describe node`. Repair, replace or uncordon the node, and check a new snapshot.",
  },
  detect: { inManifests: unhealthyNodes },
  title: ({ name, severity, present }) =>
    `node ${name} is ${severity === "info" ? "cordoned now" : `unhealthy now (${listText(present?.conditions ?? [])})`}`,
  treatment: { candidates: [], advice: "Find the reason with kubectl describe node." },
};

function unhealthyNodes({ objects }: Inspection): Detected<Defect>[] {
  const { joining } = presentState(objects);
  return objects
    .filter((object) => object.kind === "Node")
    .filter((node) => !joining.has(node) && node.taints.every(({ key }) => !REMOVAL_TAINTS.includes(key)))
    .flatMap(unhealthy);
}

function unhealthy(node: Node): Detected<Defect>[] {
  const problems = node.ready ? pressuresOf(node) : ["NotReady"];
  const conditions = [...problems, ...(node.unschedulable ? [CORDONED] : [])];
  if (conditions.length === 0) return [];
  return [
    {
      severity: problems.length > 0 ? "warning" : "info",
      trial: { kind: "start", target: "" },
      figures: NO_HARM,
      object: subjectOf(node),
      involved: [],
      workloads: [],
      why: explanation(node, problems.length > 0),
      present: { pods: [], conditions, budgets: [] },
    },
  ];
}

function explanation({ ready }: Node, isUnderPressure: boolean): string {
  if (!ready) return "It stays down in all trials, so each of them is a second failure.";
  const unused = "The scheduler keeps new pods off it, also in the trials.";
  return isUnderPressure
    ? `${unused} Its kubelet may evict pods at any time, whatever their budgets allow.`
    : unused;
}
