import { NO_HARM } from "../../base/check/result.ts";
import { counted } from "../../base/text-table.ts";
import { formatDuration } from "../../base/units/time.ts";
import { subjectText } from "../../base/words.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { dropMinDomains, honorTaints, relaxAntiAffinity } from "../../remedies/workloads/placement.ts";
import { quotaOf } from "../detection/changes.ts";
import {
  hasMisplacedVolume,
  isBlockedByOwnRules,
  isRejectedFor,
  whyPending,
} from "../detection/pending-pods.ts";
import type { TrialSetup } from "../trials/setup.ts";
import type { Symptom } from "../trials/types.ts";
import type { Detected, Rule } from "./rule.ts";

export const podsPending: Rule = {
  summary: "Pods that stay Pending without any failure",
  help: {
    description:
      "Some pods cannot be scheduled even when all nodes are healthy. The workload runs with fewer replicas than its manifest asks for, and a Service without any pod is down from the start.",
    remedy:
      "Correct the constraint or the resource request that the finding names. If the real cluster has nodes that fit, describe them in `spec.topology` of seatrial.yaml, or check a snapshot.",
  },
  detect: { atStart: (setup) => [...pendingAtStart(setup), ...rejectedAtStart(setup)] },
  title: ({ name, figures: { missingPods } }) =>
    `${name} ${missingPods > 0 ? `has ${counted(missingPods, "Pending pod")}` : "lacks pods"} without any failure`,
  treatment: {
    candidates: [[honorTaints], [dropMinDomains], [relaxAntiAffinity]],
    spareNodesMax: 4,
    advice: "Run seatrial schedule to see why no node takes the pods.",
  },
  treatmentOverQuota: {
    candidates: [],
    advice: "Raise the ResourceQuota, or lower the replicas or the requests in its namespace.",
  },
  resolvedText: "every pod gets a node",
};

/** On estimated nodes, only a pod's own placement rules are certain to keep it Pending in the real cluster too. */
function pendingAtStart(setup: TrialSetup): Detected<Symptom>[] {
  const { job, start } = setup;
  if (job.scope === "quota" || (job.scope === "sampled") === job.knowsNodes) return [];
  const pending = start.result.pods.filter(
    (pod) =>
      pod.outcome === "Pending" &&
      !job.supporting.includes(pod.workload) &&
      workloadKindOfSubject(pod.workload)?.controller !== "Job" &&
      (job.knowsNodes ||
        hasMisplacedVolume(pod) ||
        (isBlockedByOwnRules(pod) && !isRejectedFor(pod, ["affinity", "label"]))),
  );
  return [...Map.groupBy(pending, ({ workload }) => workload)].flatMap(([workload, pods]) =>
    pods.slice(0, 1).map((pod) => {
      const { text, field } = whyPending(start, pod, start.model.horizonUs);
      const why = `The scheduler finds no node for ${counted(pods.length, "pod")} of ${subjectText(workload)}: ${text}.`;
      return {
        ...lackingPods(setup, workload),
        figures: { ...NO_HARM, missingPods: pods.length },
        why,
        field,
      };
    }),
  );
}

/** Finds the workloads whose pods admission or a ResourceQuota rejects even without a failure. */
function rejectedAtStart(setup: TrialSetup): Detected<Symptom>[] {
  return (setup.start.result.conditions ?? []).flatMap((row) => {
    if (row.condition === "notAdmitted") {
      const why = `The API server rejects each pod of ${subjectText(row.of)}, because ${row.detail}.`;
      return { ...lackingPods(setup, row.of), why };
    }
    if (row.condition !== "overQuota" || row.untilUs !== null) return [];
    const why = `A ResourceQuota rejects pods of ${subjectText(row.of)}: ${row.detail}.`;
    return { ...lackingPods(setup, row.of), why, ...quotaOf(row) };
  });
}

function lackingPods({ warmUpUs }: TrialSetup, workload: string): Omit<Detected<Symptom>, "why"> {
  return {
    severity: "warning",
    trial: { kind: "start", target: "" },
    figures: NO_HARM,
    involved: [workload],
    workloads: [workload],
    needsWholeCluster: true,
    replay: { horizon: formatDuration(warmUpUs) },
  };
}
