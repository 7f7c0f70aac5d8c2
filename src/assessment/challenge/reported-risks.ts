/**
 * The findings of a challenge as JSON output and reports have them. They name only the file of each witness, because its
 * fields list the node of every pod.
 */

import { type ReportedDoubt, reportedDoubt } from "../doubts/findings.ts";
import type { Reason } from "../judgement/reasons.ts";
import type { PlacementFindings, Risk, UntriedPlacement, WitnessFile } from "./risks.ts";

export interface ReportedRisk extends Omit<Risk, "witness" | "needs"> {
  readonly witness: WitnessFile;
}

export interface ReportedUntried extends Omit<UntriedPlacement, "witness"> {
  readonly witness?: WitnessFile;
}

export interface ReportedFindings
  extends Pick<PlacementFindings, "samples" | "histories" | "simulations" | "states"> {
  readonly untried: readonly ReportedUntried[];
  readonly risks: readonly ReportedRisk[];
  readonly doubts?: readonly ReportedDoubt[];
}

export function reportedFindings(findings: PlacementFindings): ReportedFindings {
  const { samples, histories, simulations, risks, untried, deciding = [], states = [] } = findings;
  const doubts = deciding.length > 0 && { doubts: deciding.map(reportedDoubt) };
  return {
    samples,
    ...(histories && { histories }),
    simulations,
    risks: risks.map(reportedRisk),
    untried: untried.map(reportedUntried),
    ...doubts,
    ...(states.length > 0 && { states }),
  };
}

export function untriedReason(untried: UntriedPlacement): Reason<"untriedPlacement"> {
  const { of, placement, witness } = reportedUntried(untried);
  return { kind: "untriedPlacement", of, ...(placement && witness && { placement, witness }) };
}

function reportedUntried({ witness, ...untried }: UntriedPlacement): ReportedUntried {
  if (witness === undefined) return untried;
  const { fields: _fields, ...file } = witness;
  return { ...untried, witness: file };
}

function reportedRisk({ needs: _needs, ...risk }: Risk): ReportedRisk {
  const { fields: _fields, ...witness } = risk.witness;
  return { ...risk, witness };
}
