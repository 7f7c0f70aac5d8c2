/**
 * Says what the findings of a challenge add to the judgement of a scenario. It makes the reasons for risks and untried
 * placements. It also passes the doubts on to ../doubts/findings.ts, which adds the reasons for the deciding and open ones,
 * and removes those that a settled one answers.
 *
 * A risk counts only where the runs have not missed the same objective anyway. For example, a chosen run has `web` recover in
 * six minutes. The verdict on "the worst run recovers within three minutes" includes that run and is a miss, so the risk adds
 * nothing to it. The verdict on "the mean is below four minutes" is still met, and gets the reason `atRisk`.
 *
 * In this file, `failure` names one failure if each has its own runs. Undefined means all failures.
 */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import { withTriedDoubts } from "../doubts/findings.ts";
import type { ObjectiveMeasurement } from "../judgement/judge.ts";
import type { Reason } from "../judgement/reasons.ts";
import { untriedReason } from "./reported-risks.ts";
import { type PlacementFindings, placementOf, type Risk, type SubjectMiss } from "./risks.ts";

/** Returns what counts against one policy under one failure. `reasonsOfRuns` are those that its runs have given. */
export function challengedReasons(
  reasonsOfRuns: readonly Reason[],
  findings: PlacementFindings | undefined,
  policy: string,
  failure: string | undefined,
  verdicts: readonly ObjectiveMeasurement[],
): Reason[] {
  if (findings === undefined) return [...reasonsOfRuns];
  const atRisk = findings.risks
    .filter((risk) => risk.policy === policy)
    .flatMap((risk) => openMisses(risk, failure, verdicts).map((miss) => atRiskReason(risk, miss)));
  const untried = findings.untried
    .filter((suspect) => suspect.policy === policy && isUnder(suspect, failure))
    .map(untriedReason);
  const unrestored = (findings.unrestored ?? [])
    .filter((finding) => finding.policy === policy && isUnder(finding, failure))
    .map(({ place, lost }): Reason => ({ kind: "unrestored", of: lost.of, place, lost }));
  return [...withTriedDoubts(reasonsOfRuns, findings, policy, failure), ...atRisk, ...untried, ...unrestored];
}

/** Returns the misses of a risk that `verdicts` do not have already. */
export function openMisses(
  { misses, policy }: Risk,
  failure: string | undefined,
  verdicts: readonly ObjectiveMeasurement[],
): SubjectMiss[] {
  const isInVerdicts = (miss: SubjectMiss): boolean =>
    verdicts.some(
      (verdict) =>
        !verdict.met &&
        verdict.policy === policy &&
        verdict.of === miss.of &&
        isUnder(miss, verdict.failure) &&
        isDeepEqual(verdict.objective, miss.objective),
    );
  return misses.filter((miss) => isUnder(miss, failure) && !isInVerdicts(miss));
}

/** Keeps what concerns one of the failures that take turns. */
export function findingsUnder(findings: PlacementFindings, failure: string): PlacementFindings {
  const { risks, untried, settled = [], open = [], deciding = [] } = findings;
  return {
    ...findings,
    risks: risks.map((risk) => ({ ...risk, misses: risk.misses.filter((miss) => isUnder(miss, failure)) })),
    untried: untried.filter((suspect) => isUnder(suspect, failure)),
    // It does not matter here whether a doubt is still open under other failures.
    settled: settled
      .filter(({ failures }) => failures.includes(failure))
      .map(({ isPartial: _isPartial, ...doubt }) => doubt),
    open: open.filter((doubt) => isUnder(doubt, failure)),
    deciding: deciding.filter(({ miss }) => isUnder(miss, failure)),
  };
}

function atRiskReason(risk: Risk, { of, objective, harm }: SubjectMiss): Reason {
  const reason = { kind: "atRisk", of: risk.of, placement: placementOf(risk) } as const;
  return harm?.isInternal
    ? { kind: "internalHarm", of, reason }
    : { ...reason, ...(objective && { objective }) };
}

function isUnder(finding: { readonly failure: string }, failure: string | null | undefined): boolean {
  return finding.failure === (failure ?? finding.failure);
}
