/** Facts about Pending pods that several rules read. */
import { NO_REASONS, type ReasonCode } from "../../base/metrics/pending-reasons.ts";
import type { PodRow } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { conditionsDuring, diagnosePending, refusalsToScale } from "../../outages/diagnosis/diagnose.ts";
import { chainText } from "../../report/phrases/roots.ts";
import type { Explanation, Impact } from "../rules/rule.ts";
import { podsAt } from "../trials/setup.ts";
import type { TrialRun } from "../trials/simulator.ts";

const PLACEMENT_RULES: readonly ReasonCode[] = [
  "spread",
  "label",
  "affinity",
  "antiAffinity",
  "existingAntiAffinity",
];

export const UNLESS_AUTOSCALED =
  "unless an autoscaler adds nodes (autoscaling.nodes.groups in seatrial.yaml)";

/** The pods that had no node at the end of the trial. */
export function pendingPods({ run, timed }: Pick<Impact, "run" | "timed">, workload: string): PodRow[] {
  const atUs = timed.untilUs - 1;
  return podsAt(run.pods.get(workload), atUs).filter(
    ({ scheduledUs }) => scheduledUs === null || scheduledUs > atUs,
  );
}

/** Whether a node with enough free resources rejected the pod for one of the pod's own placement rules. */
export function isBlockedByOwnRules(pod: PodRow): boolean {
  return isRejectedFor(pod, PLACEMENT_RULES);
}

/** The same for the nodes that an autoscaler could launch. Full nodes reject a pod before its rules are looked at. */
export function isBlockedEverywhere(run: TrialRun, pod: PodRow): boolean {
  return isBlockedByOwnRules(pod) || refusalOf(run, pod.workload)?.facts?.isBlockedByOwnRules === true;
}

/** Whether no node that is up can mount the pod's volume. */
export function hasLostItsVolume({ reasons }: PodRow): boolean {
  const up = (reasons?.obstacles ?? []).filter((one) => one.reasons.every(({ code }) => code !== "nodeDown"));
  return up.length > 0 && up.every((one) => one.reasons.some(({ code }) => code === "volumeZone"));
}

/** Whether Immediate binding put the pod's volume where the pod cannot run. */
export function hasMisplacedVolume({ reasons }: PodRow): boolean {
  return reasons?.obstacles?.some(({ immediateClass }) => immediateClass !== undefined) === true;
}

function refusalOf({ result }: TrialRun, workload: string) {
  return refusalsToScale(result).find(({ facts }) => facts?.workloads?.includes(workload));
}

export function isRejectedFor({ reasons }: PodRow, codes: readonly ReasonCode[]): boolean {
  return reasons?.filters.some(({ code }) => codes.includes(code)) === true;
}

/** Says why a pod was still Pending at a time, as a clause, and which setting keeps it so. */
export function whyPending(
  run: TrialRun,
  { workload, reasons = NO_REASONS, createdUs }: PodRow,
  untilUs: Micros,
): Pick<Explanation, "field"> & { readonly text: string } {
  const { result } = run;
  const { chain, field } = diagnosePending(
    [...new Set([...conditionsDuring(result, { fromUs: createdUs, untilUs }), ...refusalsToScale(result)])],
    workload,
    reasons,
  );
  const text = chainText(chain) || "the scheduler gave no reason";
  const refusal = chain.some(({ kind }) => kind === "noNewNode") ? undefined : refusalOf(run, workload);
  const { autoscaler = "" } = refusal?.facts ?? {};
  return {
    text: refusal
      ? `${text}, and ${chainText([{ kind: "noNewNode", autoscaler, reason: refusal.detail }])}`
      : text,
    field,
  };
}
