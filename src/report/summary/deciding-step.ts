/**
 * Names the edit or the command that turns a WARN, or an undecided objective, into a PASS or a FAIL. Kinds of reasons that
 * differ in their rank can share a step.
 */

import { REASONS, type Reason } from "../../assessment/judgement/reasons.ts";
import { selectorsText } from "../../base/failures/failure-selectors.ts";
import type { Problem } from "../../base/problem.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import { capitalised, nameText } from "../../base/words.ts";
import { wasStarting } from "../../outages/recovery-time.ts";
import { unrestoredRemedy } from "../../remedies/list/way-back.ts";
import { ANNOTATION_IMPORTANCE } from "../../scenario/importance/stated.ts";
import { simplificationNamed } from "../../simplifications/lists/evidence.ts";
import { horizonFlag } from "../recovery-text.ts";
import { witnessCommand } from "../risk-text.ts";
import type { FactSources } from "./facts/fact.ts";
import { unmodelledStep } from "./unmodelled.ts";

/** It is undefined for a miss, and for harm that only its remedy can remove. `sources` are the results of `run`. */
export function decidingStep(reason: Reason, sources?: FactSources): string | undefined {
  const { input, results, recovery } = sources ?? {};
  const name = nameText(reason.of);
  switch (reason.kind) {
    case "runTooShort":
    case "openOutage":
    case "lateFailure":
    case "pendingRunbook":
      return `Run it again with ${horizonFlag(recovery?.failures ?? [])}.`;
    case "untriedWayBack":
      if (reason.splitStore !== undefined)
        return `Let runbook "${reason.of}" fence ${nameText(reason.splitStore)} in ${reason.unfencedPlace} before it takes over.`;
      return reason.stuckAt === undefined
        ? `Run it again with --horizon ${reason.horizonMinutes}m.`
        : `Add the steps that this wait needs to runbook "${reason.of}", before it.`;
    case "unrestored":
      return unrestoredRemedy(reason.lost, reason.place).text;
    case "lateHarm":
      return "Run it with --each-failure, which gives each failure time to settle.";
    case "sharedRuns":
      return "Leave time to recover between the failures, or give them separateRuns: true to try each alone.";
    case "noFailure":
      return injectingStep("such a failure", sources);
    case "noSuchFailure": {
      const { failures = [] } = reason;
      // Unless the run was narrowed, every failure of a class has been added.
      const isWhole = input !== undefined && (input.omission ?? input.onlyFailure) === undefined;
      return isWhole && failures.length > 0 && failures.every((selector) => typeof selector === "string")
        ? "The scenario can have no such failure; change its topology or the objective."
        : injectingStep("such a failure", sources);
    }
    case "untriedRequirement":
      return injectingStep(`the loss of ${selectorsText(reason.failures, input?.terms)}`, sources);
    case "unmeasured":
      return `Add a failure or traffic that affects ${reason.of === "*" ? "what the objective measures" : name}, or remove the objective.`;
    case "didNotOccur":
      return `Correct the scope or the time of ${reason.of} in spec.failures.`;
    case "earlyRepair":
      return "Let the failure last longer, or remove its repair (for).";
    case "wasDown":
      if (recovery?.failures.some(({ rows }) => rows.some((row) => row.of === reason.of && row.wasClosedOut)))
        return `Give ${name} nodes of its own, or add nodes, and run it again.`;
      return results?.runs.some((run) => wasStarting(run, reason.of))
        ? "Inject the failure later, after a longer warmUp."
        : `Make ${name} work without any failure first.`;
    case "doubt":
    case "simplification":
      return assumptionStep(reason);
    case "untriedPlacement":
      return reason.witness
        ? `Simulate that placement with ${witnessCommand(reason.witness)}, in the folder of the results.`
        : `Simulate the worst placement of ${name}, by naming its nodes in workload.placement.`;
    case "unchallenged":
    case "noRun":
      return "Run it again, and let it finish.";
    case "runError":
      return "Repeat the run that ended in an error, with the command on standard error.";
    case "missedRuns":
      return "Say in which fraction of the runs it must hold, with over: worst or a percentage.";
    case "overload":
      return `Say when the users of ${name} give up, in workload.traffic[].timeout.`;
    case "untestedStore":
      return `Give ${name} a serving rule (applications.rules) and let it accept writes.`;
    case "longOutage":
      return `Give ${name} an RTO objective for this failure.`;
    case "dataLoss":
      return `Give ${name} an RPO objective for this failure, or mark it with cache: true.`;
    case "uncoveredOutage":
      return reason.secondsAnyway === undefined
        ? `Give ${name} an RTO objective.`
        : `Give ${name} an objective on its availability.`;
    case "noRunningPod":
      return `If ${name} must keep running, give it a replica that survives this failure. If not, annotate it with "${ANNOTATION_IMPORTANCE}: auxiliary".`;
    case "isolation":
      return `Enforce ${name} in the manifests or with another policy (--policy), or make it preferred.`;
    case "internalHarm":
      return `If requests need ${name}, add that call to workload.calls. If not, annotate it with "${ANNOTATION_IMPORTANCE}: auxiliary".`;
    case "unmodelled":
      return unmodelledStep(input?.unmodelled ?? []);
    default:
      return undefined;
  }
}

function injectingStep(failure: string, sources: FactSources | undefined): string {
  const failures = sources?.input.trialFacts.failures ?? [];
  const ranEachFailure = failures.some(({ isUnlisted }) => isUnlisted);
  return ranEachFailure
    ? `--each-failure does not inject ${failure}; add it to spec.failures, and run without that flag.`
    : `Add ${failure} to spec.failures, or run with --each-failure.`;
}

/** The user can state the fact, if the scenario has a field for it, or accept the assumption. */
function assumptionStep(reason: Reason<"doubt" | "simplification">): string {
  // A study's shard from a later release can name a simplification that this one lacks.
  const { remedy, correction } = simplificationNamed(reason.name as SimplificationName) ?? {};
  const accept = `add an entry with accepts: ${reason.name} to spec.assumptions`;
  if (correction !== undefined) return `${correction} If it does no harm in your system, ${accept}.`;
  if (reason.kind === "simplification" && reason.step !== undefined)
    return `${capitalised(reason.step)}. If the assumption holds, ${accept}.`;
  const stateFact = remedy?.field === reason.field ? `In spec.${remedy.field}, ${remedy.text}.` : undefined;
  if (reason.kind === "simplification") return stateFact ?? `If that holds for your system, ${accept}.`;
  return stateFact === undefined
    ? `If that is not true of your system, ${accept}.`
    : `${stateFact} To rule it out, ${accept}.`;
}

/** For harm without a known remedy. */
export function requiringStep({ of }: Reason): string {
  return `Change ${nameText(of)} so that it recovers, or say in spec.objectives and spec.requirements what it must achieve.`;
}

/** The step for the WARN of a plan, a study or a comparison of layouts, which have no diagnosis of their own. */
export function decidingSentence(reason: Reason, unmodelled: readonly Problem[] = []): string | undefined {
  const harmStep = REASONS[reason.kind].isHarm ? DIAGNOSE : undefined;
  const step = reason.kind === "unmodelled" ? unmodelledStep(unmodelled) : (decidingStep(reason) ?? harmStep);
  return step && `Decide it: ${step}`;
}

/** For a command that reads `spec.failures`, but has no `--each-failure`. */
export const ADD_FAILURE_STEP = "Decide it: Add such a failure to spec.failures.";

const DIAGNOSE = "Give the scenario to seatrial run, which names the cause and a remedy.";
