/**
 * Finds the long outages of internal Services whose users are unknown (../judgement/internal-services.ts) in one run.
 *
 * Such a Service has no objective to miss, but an outage beyond the longest RTO is a WARN in the scenario's own runs. A placement
 * that leads to one must then be a risk too. For example, `web` is exposed and may have the address of `api` in its image. After an
 * outage of one of two zones, both pods of `api` are in the other, whose loss takes `api` down for six minutes.
 */

import { greatest } from "d3-array";
import { judgePolicy } from "../judgement/judge-scenario.ts";
import type { VersionResults } from "../version-results.ts";
import type { StateHarm, SubjectMiss } from "./risks.ts";

const LONG_OUTAGES: readonly StateHarm["kind"][] = ["lastingOutage", "longOutage", "openOutage"];

/** Each miss names the objective whose bound the outage exceeds, so that its witness keeps that objective. */
export function internalMissesIn({ whole, verdicts, table }: VersionResults, failure: string): SubjectMiss[] {
  const { internalServices = [] } = whole.trialFacts;
  if (internalServices.every(({ neededBy, isAuxiliary }) => neededBy.length > 0 || isAuxiliary)) return [];
  const rtos = verdicts.filter(({ objective, untested }) => objective.metric === "rto" && !untested);
  const objective = greatest(rtos, (verdict) => verdict.objective.atMost)?.objective;
  if (objective === undefined) return [];
  return judgePolicy(whole, table.policy).reasons.flatMap((reason) => {
    if (reason.kind !== "internalHarm") return [];
    const kind = LONG_OUTAGES.find((candidate) => candidate === reason.reason.kind);
    return kind === undefined ? [] : { failure, of: reason.of, objective, harm: { kind, isInternal: true } };
  });
}
