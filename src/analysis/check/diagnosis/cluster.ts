/** Finds what concerns the cluster as a whole: its capacity, its control plane, and pods that never get a node. */

import type { Figures } from "../../../base/check/result.js";
import type { ConditionRow } from "../../../base/metrics/conditions.js";
import { lacksCapacity } from "../../../base/metrics/pending-reasons.js";
import { counted } from "../../../base/text-table.js";
import { groupedBy } from "../../../base/units/lists.js";
import { formatDuration, MINUTE } from "../../../base/units/time.js";
import { listText, nameText, subjectText } from "../../../base/words.js";
import { workloadKindOfSubject } from "../../../kube/rules/workload-kinds.js";
import type { TimedTrial } from "../trials/plans.js";
import type { TrialSetup, TrialTarget } from "../trials/setup.js";
import type { TrialRun } from "../trials/simulator.js";
import type { Symptom } from "../trials/types.js";
import { isBlockedByOwnRules, reasonText } from "./replacements.js";
import { podField } from "./workload-facts.js";

export const NO_HARM: Figures = {
  downSeconds: 0,
  degradedSeconds: 0,
  lowestSuccessRate: 1,
  failedRequests: 0,
  untilRepair: false,
  neverEnds: false,
  missingPods: 0,
};

interface TargetFigures {
  readonly target: TrialTarget;
  readonly figures: Figures;
}

/** Only a run of the whole cluster shows these, and only while the failure lasts to the end of the run. */
export function clusterSymptoms(
  setup: TrialSetup,
  run: TrialRun,
  timed: TimedTrial,
  outcomes: readonly TargetFigures[],
): Symptom[] {
  const { trial, untilUs, replay } = timed;
  const isLoss = trial.kind === "zoneOutage" || trial.kind === "nodeFailure";
  if (setup.job.scope === "sampled" || !isLoss || untilUs < run.model.horizonUs) return [];
  const found = lostControlPlane(run, timed, outcomes) ?? missingCapacity(setup, run, timed, outcomes);
  return found === undefined ? [] : [{ trial, replay, involved: [], workloads: [], field: [], ...found }];
}

type ClusterFinding = Pick<Symptom, "rule" | "severity" | "why" | "figures" | "alsoDown">;

function lostControlPlane(
  run: TrialRun,
  { untilUs }: TimedTrial,
  outcomes: readonly TargetFigures[],
): ClusterFinding | undefined {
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
    rule: "control-plane-lost",
    severity: "warning",
    why: `Until the repair, ${reason}. Lost pods then stay in the endpoints of their Services, and nothing replaces them.${lasting}`,
    figures: NO_HARM,
    alsoDown: [],
  };
}

function missingCapacity(
  { job, start }: TrialSetup,
  run: TrialRun,
  { fromUs }: TimedTrial,
  outcomes: readonly TargetFigures[],
): ClusterFinding | undefined {
  if (!job.knowsNodes) return undefined;
  const wasPending = (workload: string) =>
    start.pods.get(workload)?.some(({ outcome }) => outcome === "Pending");
  const pending = run.result.pods.filter(
    (pod) =>
      pod.outcome === "Pending" &&
      pod.createdUs >= fromUs &&
      workloadKindOfSubject(pod.workload)?.size !== "nodes" &&
      pod.reasons !== undefined &&
      lacksCapacity(pod.reasons) &&
      !isBlockedByOwnRules(pod) &&
      !wasPending(pod.workload),
  );
  const [first] = pending;
  if (first === undefined) return undefined;
  const workloads = new Set(pending.map(({ workload }) => workload));
  const down = outcomes.filter(
    ({ target, figures }) => figures.untilRepair && target.backends.some((one) => workloads.has(one)),
  );
  return {
    rule: "insufficient-capacity",
    severity: down.length > 0 ? "critical" : "warning",
    why: `The other nodes cannot hold the pods of ${listText([...workloads].map(nameText))} (${reasonText(first)}), unless an autoscaler adds nodes.`,
    figures: combinedFigures(down, pending.length),
    alsoDown: down.flatMap(({ target }) => target.service ?? []),
  };
}

function combinedFigures(outcomes: readonly TargetFigures[], missingPods: number): Figures {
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

/** On estimated nodes, only a pod's own placement rules are certain to keep it Pending in the real cluster too. */
export function pendingAtStart({ job, start, warmUpUs }: TrialSetup): Symptom[] {
  if (job.scope === "quota" || (job.scope === "sampled") === job.knowsNodes) return [];
  const pending = start.result.pods.filter(
    (pod) =>
      pod.outcome === "Pending" &&
      !job.supporting.includes(pod.workload) &&
      workloadKindOfSubject(pod.workload)?.controller !== "Job" &&
      (job.knowsNodes ||
        (isBlockedByOwnRules(pod) && !/pod affinity|missing required label/.test(pod.message))),
  );
  return [...groupedBy(pending, ({ workload }) => workload)].flatMap(([workload, pods]): Symptom[] =>
    pods.slice(0, 1).map((pod) => ({
      rule: "pods-pending",
      severity: "warning",
      trial: { kind: "start", target: "" },
      figures: { ...NO_HARM, missingPods: pods.length },
      involved: [workload],
      workloads: [workload],
      why: `The scheduler finds no node for ${counted(pods.length, "pod")} of ${subjectText(workload)}: ${reasonText(pod)}.`,
      field: podField(workload),
      replay: { horizon: formatDuration(warmUpUs) },
    })),
  );
}

/** Finds the workloads whose pods a ResourceQuota rejects even without a failure. */
export function rejectedAtStart({ start, warmUpUs }: TrialSetup): Symptom[] {
  return (start.result.conditions ?? []).flatMap((row): Symptom[] => {
    if (row.condition !== "overQuota" || row.untilUs !== null) return [];
    const workloads = [row.of];
    const why = `A ResourceQuota rejects pods of ${subjectText(row.of)}: ${row.detail}.`;
    const outcome = { trial: { kind: "start", target: "" }, figures: NO_HARM } as const;
    const replay = { horizon: formatDuration(warmUpUs) };
    return [
      {
        rule: "pods-pending",
        severity: "warning",
        ...outcome,
        involved: workloads,
        workloads,
        why,
        ...quotaOf(row),
        replay,
      },
    ];
  });
}

/** Returns the quota that the API server's message names. */
export function quotaOf({ of, detail }: ConditionRow): Required<Pick<Symptom, "object" | "field">> {
  return {
    object: `resourcequota/${of.split("/")[1]}/${/quota: ([^,:\s]+)/.exec(detail)?.[1]}`,
    field: ["spec", "hard"],
  };
}
