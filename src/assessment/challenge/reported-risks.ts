/**
 * The findings of a challenge as JSON output and reports have them. They name only the file of each witness, because its
 * fields list the node of every pod.
 */

import { type ReportedDoubt, reportedDoubt } from "../doubts/findings.js";
import type { PlacementFindings, Risk, WitnessFile } from "./risks.js";

export interface ReportedRisk extends Omit<Risk, "witness" | "needs"> {
  readonly witness: WitnessFile;
}

export interface ReportedFindings extends Pick<PlacementFindings, "samples" | "simulations" | "untried"> {
  readonly risks: readonly ReportedRisk[];
  readonly doubts?: readonly ReportedDoubt[];
}

export function reportedFindings(findings: PlacementFindings): ReportedFindings {
  const { samples, simulations, risks, untried, deciding = [] } = findings;
  const doubts = deciding.length > 0 && { doubts: deciding.map(reportedDoubt) };
  return { samples, simulations, risks: risks.map(reportedRisk), untried, ...doubts };
}

function reportedRisk({ needs: _needs, ...risk }: Risk): ReportedRisk {
  const { fields: _fields, ...witness } = risk.witness;
  return { ...risk, witness };
}
