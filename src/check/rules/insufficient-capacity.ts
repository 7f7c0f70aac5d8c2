import { type Figures, NO_HARM } from "../../base/check/result.ts";
import { lacksCapacity } from "../../base/metrics/pending-reasons.ts";
import { counted } from "../../base/text-table.ts";
import { listText, nameText } from "../../base/words.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { higherPriority } from "../../remedies/workloads/pods.ts";
import {
  hasLostItsVolume,
  isBlockedEverywhere,
  UNLESS_AUTOSCALED,
  whyPending,
} from "../detection/pending-pods.ts";
import type { ClusterFinding, ClusterImpact, Rule } from "./rule.ts";

export const insufficientCapacity: Rule = {
  summary: "Nodes that cannot hold the pods of a lost zone or node",
  help: {
    description:
      "After the loss of a zone or node, the remaining nodes have too little free capacity for the lost pods. Their replacements stay Pending until the failure is repaired.",
    remedy:
      "Add spare nodes, or give the important workloads a PriorityClass so that they preempt the others. `seatrial plan --survive anyZone` finds the number of nodes that is enough.",
  },
  detect: { inCluster: missingCapacity },
  title: ({ figures, when }) =>
    `the cluster has no capacity for ${counted(figures.missingPods, "pod")} ${when}`,
  treatment: {
    candidates: [],
    mitigation: higherPriority,
    changes: "affected",
    spareNodesMax: 256,
    advice: "Add nodes, lower the pods' requests, or raise the limits of the NodePool or node group.",
  },
  resolvedText: "every pod gets a node",
  resultText: (requests, { missingPods }) => `${requests}, with ${counted(missingPods, "pod")} Pending`,
};

function missingCapacity({ setup, run, timed, outcomes }: ClusterImpact): ClusterFinding | undefined {
  const { job, start } = setup;
  if (!job.knowsNodes) return undefined;
  const wasPending = (workload: string) =>
    start.pods.get(workload)?.some(({ outcome }) => outcome === "Pending");
  const pending = run.result.pods.filter(
    (pod) =>
      pod.outcome === "Pending" &&
      pod.createdUs >= timed.fromUs &&
      workloadKindOfSubject(pod.workload)?.size !== "nodes" &&
      pod.reasons !== undefined &&
      lacksCapacity(pod.reasons) &&
      !isBlockedEverywhere(run, pod) &&
      // After the loss of one node, more nodes in the volume's zone would help.
      (timed.trial.kind === "nodeFailure" || !hasLostItsVolume(pod)) &&
      !wasPending(pod.workload),
  );
  const [first] = pending;
  if (first === undefined) return undefined;
  const workloads = new Set(pending.map(({ workload }) => workload));
  const down = outcomes.filter(
    ({ target, figures }) =>
      figures.untilRepair && !target.isWorker && target.backends.some((one) => workloads.has(one)),
  );
  const { text } = whyPending(run, first, timed.untilUs);
  const reason = job.spec.autoscaling === undefined ? `(${text}), ${UNLESS_AUTOSCALED}` : `(${text})`;
  return {
    severity: down.length > 0 ? "critical" : "warning",
    why: `The other nodes cannot hold the pods of ${listText([...workloads].map(nameText))} ${reason}.`,
    figures: combinedFigures(down, pending.length),
    alsoDown: down.flatMap(({ target }) => target.service ?? []),
  };
}

function combinedFigures(outcomes: ClusterImpact["outcomes"], missingPods: number): Figures {
  return outcomes.reduce<Figures>(
    (all, { figures }) => ({
      neverEnds: false,
      missingPods,
      downSeconds: Math.max(all.downSeconds, figures.downSeconds),
      degradedSeconds: Math.max(all.degradedSeconds, figures.degradedSeconds),
      lowestSuccessRate: Math.min(all.lowestSuccessRate, figures.lowestSuccessRate),
      failedRequests: all.failedRequests + figures.failedRequests,
      untilRepair: all.untilRepair || figures.untilRepair,
    }),
    { ...NO_HARM, missingPods },
  );
}
