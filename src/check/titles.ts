/** The first line of a finding. */
import { conditionText } from "../base/check/condition-text.ts";
import type { Finding, Severity, Trial, TrialOutcome } from "../base/check/result.ts";
import type { DrainLimit } from "../base/metrics/conditions.ts";
import { percentText } from "../base/metrics/metric-text.ts";
import { counted } from "../base/text-table.ts";
import { secondsText } from "../base/units/duration-text.ts";
import { nameText, subjectText } from "../base/words.ts";
import type { Defect, Symptom } from "./trials/types.ts";

export interface TitleParts extends Omit<TrialOutcome, "isAvoidable">, Pick<Symptom, "subset" | "isWorker"> {
  readonly severity: Severity;
  readonly present: Finding["present"];
  /** The names of the finding's subject and of its object, such as `shop/cart`. */
  readonly name: string;
  readonly object: string;
  /** The trial as a clause, such as "if zone-a fails", followed by the condition if there is one. */
  readonly when: string;
  /** True if the hard constraints also allow a placement without this outcome. */
  readonly isAvoidable: boolean;
  /** True if the target of the trial stands for whichever zone or node the pods happen to be on. */
  readonly isSampled: boolean;
  readonly limit?: DrainLimit | undefined;
  /** True if no repair ends an outage that lasts to the end of the trial. */
  readonly isPermanent?: boolean;
}

export function titleParts(subject: string, symptom: Symptom | Defect, isSampled: boolean): TitleParts {
  const { trial, figures, severity, object = subject, isAvoidable = false, isWorstCase, limit } = symptom;
  const { condition } = symptom;
  const when = isWorstCase && trial.kind === "drain" ? "in a node upgrade" : whenText(trial, isSampled);
  const names = { name: nameText(subject), object: nameText(object) };
  return {
    trial,
    figures,
    severity,
    present: "present" in symptom ? symptom.present : undefined,
    ...names,
    when: condition ? `${when} ${when.startsWith("if ") ? "and" : "if"} ${conditionText(condition)}` : when,
    ...(condition && { condition }),
    limit,
    isAvoidable,
    isSampled,
    ...(symptom.isWorker && { isWorker: true }),
    ...(symptom.subset && { subset: symptom.subset }),
  };
}

/** The title of every rule whose findings are outages. */
export function outageTitle(parts: TitleParts): string {
  const { trial, figures, name, when, isAvoidable, isSampled, subset, isPermanent } = parts;
  if (subset !== undefined) {
    const fails = `${name} ${isAvoidable ? "can fail" : "fails"} ${percentText(subset.fraction)} of its requests`;
    if (!subset.untilRepair) return `${fails} for ${secondsText(subset.downSeconds)} ${when}`;
    return isPermanent
      ? `${fails} and does not recover ${when}`
      : `${fails} for as long as ${lastingText(trial, isSampled)}`;
  }
  const [certain, possible] = parts.isWorker
    ? ["has no running pod", "can be without a running pod"]
    : ["is down", "can be down"];
  const isDown = isAvoidable ? possible : certain;
  if (figures.untilRepair && isPermanent)
    return `${name} ${isAvoidable ? "can be down and not" : "goes down and does not"} come back ${when}`;
  if (figures.untilRepair) return `${name} ${isDown} for as long as ${lastingText(trial, isSampled)}`;
  // The length of such an outage only says which start was simulated.
  if (figures.downSeconds >= 1 && parts.condition?.timing === "listen") return `${name} ${isDown} ${when}`;
  if (figures.downSeconds >= 1) return `${name} ${isDown} for ${secondsText(figures.downSeconds)} ${when}`;
  return `${name} drops ${figures.failedRequests > 1 ? counted(figures.failedRequests, "request") : "requests"} ${when}`;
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

function whenText({ kind, target }: Trial, isSampled: boolean): string {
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
    case "spotInterruption":
      return "if all spot nodes are reclaimed";
    case "start":
      return "without any failure";
  }
}
