import { NO_HARM } from "../../base/check/result.ts";
import { counted } from "../../base/text-table.ts";
import { MINUTE } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import type { ClusterFinding, ClusterImpact, Rule } from "./rule.ts";

export const controlPlaneLost: Rule = {
  summary: "A control plane that stops when one zone or node fails",
  help: {
    description:
      "The loss of one zone or node leaves etcd without a quorum, or takes every instance of kube-controller-manager or kube-scheduler. Running pods keep serving, but lost pods stay in the endpoints of their Services, and nothing replaces them until the repair.",
    remedy:
      "Run three control plane nodes, each with an etcd member, in three zones. With only two zones, put the third etcd member in a third location. `seatrial compare layouts` compares such layouts.",
  },
  detect: { inCluster: lostControlPlane },
  title: ({ when }) => `the control plane stops ${when}`,
  treatment: {
    candidates: [],
    advice: "Run etcd and the control plane in three zones, so that a majority survives the loss of any one.",
  },
};

function lostControlPlane({ run, timed: { untilUs }, outcomes }: ClusterImpact): ClusterFinding | undefined {
  const leaderless = (run.result.conditions ?? []).filter(
    (row) => row.condition === "noLeader" && row.untilUs === null && row.fromUs < untilUs - 5 * MINUTE,
  );
  if (leaderless.length === 0) return undefined;
  const reason = leaderless.some(({ of }) => of === "etcd")
    ? "etcd loses its quorum"
    : `${listText(leaderless.map(({ of }) => of))} cannot elect a leader`;
  const harmed = outcomes.filter(
    ({ target, figures }) => target.service !== undefined && figures.failedRequests > 0,
  );
  const lasting =
    harmed.length === 0 ? "" : ` Requests to ${counted(harmed.length, "Service")} keep failing.`;
  return {
    severity: "warning",
    why: `Until the repair, ${reason}. Lost pods then stay in the endpoints of their Services, and nothing replaces them.${lasting}`,
    figures: NO_HARM,
    alsoDown: [],
  };
}
