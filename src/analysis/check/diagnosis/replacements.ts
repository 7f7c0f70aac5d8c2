/** Explains why the pods that a trial took away were replaced late, or not at all. */
import { pendingReasonText, type ReasonCode } from "../../../base/metrics/pending-reasons.js";
import type { PodRow } from "../../../base/metrics/replication.js";
import { durationText } from "../../../base/units/duration-text.js";
import { SECOND } from "../../../base/units/time.js";
import { workloadKindOfSubject } from "../../../kube/rules/workload-kinds.js";
import type { Impact } from "../rules/rule.js";
import { tolerationSeconds } from "../trials/plans.js";
import { podsAt } from "../trials/setup.js";
import { exclusiveClaims } from "./workload-facts.js";

const PLACEMENT_RULES: readonly ReasonCode[] = [
  "spread",
  "label",
  "affinity",
  "antiAffinity",
  "existingAntiAffinity",
];
/** Every Pending pod has these reasons while nodes are down or cordoned, so they explain nothing. */
const NODE_GONE: readonly ReasonCode[] = ["nodeDown", "cordon"];

/** Says what the Service waits for, in full sentences. */
export function replacementText(impact: Impact, workload: string): string {
  const { setup, timed, figures } = impact;
  const { kind } = timed.trial;
  if (kind === "drain" || kind === "rollout") return "Nothing answers until a new pod is Ready.";
  const controller = workloadKindOfSubject(workload)?.controller;
  if (controller === undefined) return "No controller replaces a bare pod.";
  const seconds = tolerationSeconds(setup, workload);
  const hasVolume = exclusiveClaims(setup, workload).length > 0;
  if (controller === "StatefulSet" && figures.untilRepair) {
    const volume = hasVolume && kind !== "nodeFailure" ? ", and a zonal volume cannot leave its zone" : "";
    return `A StatefulSet does not replace a pod on an unreachable node until the node returns or is deleted${volume}.`;
  }
  if (seconds === Number.POSITIVE_INFINITY)
    return "Its pods tolerate an unreachable node without tolerationSeconds, so they are never evicted.";
  const [pending] = pendingPods(impact, workload);
  if (figures.untilRepair && pending !== undefined)
    return `The new pod stays Pending: ${reasonText(pending)}.`;
  if (figures.untilRepair && hasVolume)
    return "The volume stays attached to the lost node until that node returns, is deleted or is marked out of service.";
  const { nodeMonitorGracePeriodUs } = setup.model.controlPlane.controllerManager;
  return `Kubernetes marks the node NotReady after ${durationText(nodeMonitorGracePeriodUs)}, and replaces its pods after another ${durationText(seconds * SECOND)} (tolerationSeconds).`;
}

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

export function isRejectedFor({ reasons }: PodRow, codes: readonly ReasonCode[]): boolean {
  return reasons?.filters.some(({ code }) => codes.includes(code)) === true;
}

export function reasonText({ reasons }: PodRow): string {
  const own = (reasons?.filters ?? [])
    .filter(({ code }) => !NODE_GONE.includes(code))
    .map(({ reason }) => reason);
  if (own.length > 0) return own.join(", ");
  return reasons?.filters.some(({ nodes }) => nodes > 0)
    ? pendingReasonText(reasons)
    : "no other node fits it";
}
