/** Looks up the remedies for a finding. */

import type { Finding } from "../../base/check/result.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { capitalised } from "../../base/words.ts";
import { lateBindingAdvice } from "../../remedies/list/rejections.ts";
import { ruleOf } from "../rules/list.ts";
import type { Treatment } from "../rules/rule.ts";

/** Neither more replicas nor a spread helps a workload that already lacks pods. */
const MISSING_PODS: Treatment = {
  candidates: [],
  advice: "Remove what keeps its other replicas from having a pod, and check again.",
};

/** No edit of a manifest moves a volume. */
const MISPLACED_VOLUME: Treatment = {
  candidates: [],
  advice: `${capitalised(lateBindingAdvice("the StorageClass"))}.`,
};

export function treatmentOf(
  finding: Pick<Finding, "rule" | "object" | "workloads" | "cause" | "setting">,
): Treatment {
  if (finding.cause?.roots.includes("lastPod") === true) return MISSING_PODS;
  if (finding.setting === "volumeBindingMode") return MISPLACED_VOLUME;
  const { treatment, treatmentOverQuota = treatment, treatmentOfWorkload } = ruleOf(finding);
  if (treatmentOfWorkload !== undefined && finding.object === finding.workloads[0])
    return treatmentOfWorkload;
  return parseSubject(finding.object ?? "").kind === "resourcequota" ? treatmentOverQuota : treatment;
}

/**
 * Whether only the user can say what a manifest was meant to be. No remedy removes or causes such a finding, so the
 * search for fixes leaves it out.
 */
export function needsUser(finding: Finding): boolean {
  return finding.scenario === undefined && treatmentOf(finding).candidates.length === 0;
}

export function workloadsThatNodesMayHelp(findings: readonly Finding[]): string[] {
  return findings.flatMap((finding) => (treatmentOf(finding).spareNodesMax ? finding.workloads : []));
}
