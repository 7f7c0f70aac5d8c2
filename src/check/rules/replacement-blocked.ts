import { counted } from "../../base/text-table.ts";
import { subjectText } from "../../base/words.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { isBlockedEverywhere, pendingPods, whyPending } from "../detection/pending-pods.ts";
import { missingPods } from "../trials/measure.ts";
import { tolerationSeconds } from "../trials/plans.ts";
import { ZONE_SPREAD } from "./examples.ts";
import type { Impact, Rated, Rule } from "./rule.ts";

export const replacementBlocked: Rule = {
  summary: "Lost pods that are not replaced while a zone is down",
  help: {
    description:
      "The Service survives the loss of a zone, but its lost pods are not replaced until the zone is back, so it runs with less capacity. A topology spread constraint with `DoNotSchedule` is a common reason: by default it still counts the lost zone, which has no pods.",
    remedy:
      "Set `nodeTaintsPolicy: Honor` on the constraint. If a required anti-affinity allows one pod per zone, replace it with a spread constraint.",
    example: `spec:\n${ZONE_SPREAD}`,
  },
  detect: { inTrial: blockedReplacements },
  title: ({ name, figures }) =>
    `${name} stays ${counted(figures.missingPods, "pod")} short while a zone is down`,
  treatment: {
    candidates: candidatesOf("unblock", "tolerations"),
    spareNodesMax: 1,
    advice: "Let the replacement pods run in the remaining zones.",
  },
  isStall: true,
  resultText: (requests, { missingPods }) =>
    missingPods === 0 ? `all pods are replaced, and ${requests}` : requests,
};

/** Finds the workloads that keep serving in a zone outage, but whose own settings keep them short of pods. */
function blockedReplacements(impact: Impact, isOutage: boolean): Rated[] {
  const { setup, run, timed, target } = impact;
  if (isOutage || timed.trial.kind !== "zoneOutage") return [];
  return target.backends.flatMap((workload): Rated[] => {
    const controller = workloadKindOfSubject(workload)?.controller;
    // The pods of a StatefulSet always wait for their node.
    if (controller === undefined || controller === "StatefulSet" || missingPods(run, timed, workload) === 0)
      return [];
    const base = { severity: "info", workloads: [workload] } as const;
    if (tolerationSeconds(setup, workload) === Number.POSITIVE_INFINITY) {
      const why = `The pods of ${subjectText(workload)} tolerate an unreachable node without tolerationSeconds, so they are never evicted.`;
      return [{ ...base, why, field: { object: workload, setting: "tolerations" } }];
    }
    const pod = pendingPods(impact, workload).find((one) => isBlockedEverywhere(run, one));
    if (pod === undefined) return [];
    const { text, field } = whyPending(run, pod, timed.untilUs);
    return [{ ...base, why: `The new pods of ${subjectText(workload)} stay Pending: ${text}.`, field }];
  });
}
