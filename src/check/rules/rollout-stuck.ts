import { subjectText } from "../../base/words.ts";
import { strategyOf } from "../../outages/diagnosis/blame.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { newPodProblem } from "../detection/changes.ts";
import { brokenPodsText } from "../trials/broken-pods.ts";
import type { Impact, Rated, Rule } from "./rule.ts";

export const rolloutStuck: Rule = {
  summary: "A rollout that never finishes",
  help: {
    description:
      "The rollout must start a new pod before it may stop an old one, but the new pod cannot start while the old ones run. The usual reasons are a required anti-affinity, a host port, a volume that attaches to one node, a ResourceQuota, or full nodes. The old version keeps serving, and the new one never arrives. A rollout that stops old pods first can also get stuck, if a DoNotSchedule constraint with `matchLabelKeys: [pod-template-hash]` keeps the new pod off the nodes that they have freed.",
    remedy:
      "Provide the node or quota that one more pod needs, or let the rollout stop an old pod first. If it already does, relax the anti-affinity or the spread constraint.",
    example: `spec:
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }`,
  },
  detect: { inTrial: stuckRollout },
  title: ({ name, isAvoidable }) =>
    `a rollout of ${name} ${isAvoidable ? "can get stuck" : "never finishes"}`,
  treatment: {
    candidates: candidatesOf("unblockRollout", "unblock"),
    spareNodesMax: 1,
    advice:
      "Leave a node and quota for one more pod, or let the rollout stop an old pod first (maxUnavailable 1).",
  },
  treatmentOverQuota: {
    candidates: candidatesOf("unblockRollout"),
    advice: "Raise the ResourceQuota until it admits all replicas and one more pod.",
  },
  isStall: true,
};

function stuckRollout(impact: Impact): Rated[] {
  const { kind, target: workload } = impact.timed.trial;
  if (kind !== "rollout" || !impact.figures.neverEnds) return [];
  const broken = impact.setup.broken.get(workload);
  const problem = newPodProblem(impact, workload);
  if (broken !== undefined && problem === undefined) {
    const why = `The rollout of ${subjectText(workload)} waits for ${brokenPodsText(broken)}.`;
    return [{ severity: "warning", workloads: [workload], why }];
  }
  const { text = "that never happens", ...place } = problem ?? {};
  const why = `The rollout of ${subjectText(workload)} waits until its new pod is Ready, but ${text}.`;
  return [{ severity: "warning", workloads: [workload], why, field: strategyOf(workload), ...place }];
}
