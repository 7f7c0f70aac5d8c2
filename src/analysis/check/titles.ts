/** The first line of a finding. */
import type { Finding, Trial, TrialOutcome } from "../../base/check/result.js";
import type { RuleName } from "../../base/check/rules.js";
import { counted } from "../../base/text-table.js";
import { secondsText } from "../../base/units/duration-text.js";
import { nameText, subjectText } from "../../base/words.js";
import type { Symptom } from "./trials/types.js";

/** `isSampled` tells that the target of the trial stands for whichever zone or node the pods happen to be on. */
export function titleOf(
  rule: RuleName,
  subject: string,
  symptom: TrialOutcome & Pick<Symptom, "severity" | "object" | "isAvoidable">,
  isSampled: boolean,
): string {
  const { trial, figures, severity, object = subject, isAvoidable = false } = symptom;
  const isDown = isAvoidable ? "can be down" : "is down";
  const name = nameText(subject);
  const when = conditionText(trial, isSampled);
  const pods = counted(figures.missingPods, "pod");
  switch (rule) {
    case "unreachable-port":
      if (severity === "critical") return `${name} forwards no request to a container`;
      return `${name} forwards to a port that no container declares`;
    case "budget-without-pods":
      return `PodDisruptionBudget ${nameText(object)} protects no pod`;
    case "budget-allows-all":
      return `PodDisruptionBudget ${nameText(object)} lets drains evict all its pods at once`;
    case "drain-blocked":
      return `draining ${isSampled ? "a node" : trial.target} never finishes because of ${name}`;
    case "rollout-stuck":
      return `a rollout of ${name} never finishes`;
    case "pods-pending":
      return `${name} ${figures.missingPods > 0 ? `has ${counted(figures.missingPods, "Pending pod")}` : "lacks pods"} without any failure`;
    case "replacement-blocked":
      return `${name} stays ${pods} short while a zone is down`;
    case "insufficient-capacity":
      return `the cluster has no capacity for ${pods} ${when}`;
    case "control-plane-lost":
      return `the control plane stops ${when}`;
    case "objective-missed":
      return `${name} loses requests for ${secondsText(figures.degradedSeconds)} ${when}`;
    default:
      if (rule === "shared-volume" && trial.kind === "start") {
        if (!figures.untilRepair)
          return `the pods that share the claim ${nameText(object)} ${isAvoidable ? "may not" : "cannot"} all start`;
        return `${name} ${isAvoidable ? isDown : "cannot start"} while another node has its volume`;
      }
      if (rule === "rollout-outage" && figures.downSeconds < 1) return `${name} has no Ready pod ${when}`;
      if (figures.untilRepair && (trial.kind === "drain" || trial.kind === "rollout"))
        return `${name} ${isAvoidable ? "can be down and not" : "goes down and does not"} come back ${when}`;
      if (figures.untilRepair) return `${name} ${isDown} for as long as ${lastingText(trial, isSampled)}`;
      if (figures.downSeconds >= 1)
        return `${name} ${isDown} for ${secondsText(figures.downSeconds)} ${when}`;
      return `${name} drops ${figures.failedRequests > 1 ? counted(figures.failedRequests, "request") : "requests"} ${when}`;
  }
}

/** One trial can show several causes with the same figures. This adds what tells such findings apart. */
export function distinctTitle(
  { title, rule, workloads, object }: Finding,
  alike: readonly Finding[],
): string {
  const owner = workloads[0] ?? object;
  const parts = [
    ...(alike.some((other) => other.rule !== rule) ? [rule] : []),
    ...(owner && alike.filter((other) => other.rule === rule).length > 1 ? [subjectText(owner)] : []),
  ];
  return parts.length === 0 ? title : `${title} (${parts.join(", ")})`;
}

function lastingText({ kind, target }: Trial, isSampled: boolean): string {
  const place = !isSampled ? target : kind === "nodeFailure" ? "one node" : "one zone";
  return `${place} is ${kind === "zonePartition" ? "cut off" : "down"}`;
}

function conditionText({ kind, target }: Trial, isSampled: boolean): string {
  const [zone, node] = isSampled ? ["one zone", "one node"] : [target, target];
  switch (kind) {
    case "zoneOutage":
      return `if ${zone} fails`;
    case "zonePartition":
      return `if ${zone} is cut off from the others`;
    case "nodeFailure":
      return `if ${node} fails`;
    case "drain":
      return `when ${node} is drained`;
    case "rollout":
      return "in a rollout";
    case "start":
      return "without any failure";
  }
}
