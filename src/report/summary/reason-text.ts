/**
 * Has one sentence for each kind of reason, which every command can use. An answer that knows more replaces it: a plan in
 * ../plan/reason-text.ts, and a scenario in scenario-verdict.ts.
 */

import { isOfPlan, type Reason } from "../../assessment/judgement/reasons.ts";
import { unreachable } from "../../base/assert.ts";
import { selectorsText } from "../../base/failures/failure-selectors.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { capitalised, nameText, subjectText } from "../../base/words.ts";
import { doubtClause } from "../doubt-text.ts";
import { harmText } from "../phrases/harms.ts";
import { lastingClause, unrecoveredClause } from "../phrases/lasting.ts";
import { METRIC_NAMES } from "../recovery-text.ts";
import { riskClause } from "../risk-text.ts";
import { stateText } from "../states.ts";
import { whenText } from "./objective-text.ts";
import { type Sentence, withPolicy } from "./prose.ts";

export function reasonSentence(reason: Reason): string {
  return sentenceOf(reason, adviceOn(reason));
}

/** The same without fields and flags, for a reader who does not have the scenario. */
export function reasonFact(reason: Reason): string {
  return sentenceOf(reason, "");
}

/** Continues the clause. */
function adviceOn(reason: Reason): string {
  if (reason.kind === "lateFailure" || (reason.kind === "runTooShort" && reason.about === "requirement"))
    return "; raise the horizon";
  if (reason.kind === "unchallenged" && reason.cause === "skippedVariant")
    return `; add --variant ${reason.variant} to look for a worse one`;
  return reason.kind === "simplification" ? ` (${reason.field})` : "";
}

function sentenceOf(reason: Reason, advice: string): string {
  const clause = clauseOf(reason);
  const { text, startsWithName } =
    typeof clause === "string" ? { text: clause, startsWithName: false } : clause;
  const sentence = { text: `${text}${advice}.`, startsWithName };
  return reason.candidate === undefined ? sentence.text : withPolicy(reason.candidate, sentence);
}

/** A plain string starts with an ordinary word. The cases are in the order of the reasons' ranks. */
function clauseOf(reason: Reason): string | Sentence {
  if (isOfPlan(reason)) return "The plan is not confirmed";
  const name = nameText(reason.of);
  const when = whenText(reason);
  switch (reason.kind) {
    case "objective":
      return `${objectiveText(reason)} is missed${when}`;
    case "requirement":
      return `A requirement is missed${when}: ${harmText(reason.harm)}`;
    case "missedInDrill":
      return "A drill has missed an objective";
    case "runTooShort":
      return runTooShortClause(reason);
    case "sharedRuns":
      return `${objectiveText(reason)} is not decided${when}`;
    case "runError":
    case "noRun":
      return "Some runs did not finish";
    case "noFailure":
      return "No failure occurred, so no recovery was tested";
    case "wasDown":
      return nameFirst(`${name} was already down, so its recovery was not tested${when}`);
    case "didNotOccur":
      return `Failure ${reason.of} did not occur or found no target`;
    case "lateFailure":
      return `The run ended too soon to show the harm of ${reason.of}`;
    case "noSuchFailure":
      return reason.failures
        ? `The objective for ${selectorsText(reason.failures)} was not tested, because no such failure occurred`
        : "An objective names a failure that did not occur";
    case "untriedRequirement":
      return reason.about === "capacity"
        ? `The required capacity was not tested by the loss of ${selectorsText(reason.failures)}`
        : `The recovery from ${selectorsText(reason.failures)} is required, but no such failure occurred`;
    case "lateHarm":
      return `A random failure came too late in its run to be judged (${harmText(reason.harm)})`;
    case "earlyRepair":
      return `The repair came too soon to show whether the pods of ${name} are replaced${when}`;
    case "unappliedObjectives":
      return "The scenario's objectives are not applied";
    case "unmeasured":
      return `${objectiveText(reason)} was not tested`;
    case "unobservedStage":
      return "A stage of the drill was not observed";
    case "openOutage":
      return `The run ended before ${name} had recovered${when}`;
    case "differsFromDrill":
      return "The model differs from the drill";
    case "untriedWayBack":
      if (reason.splitStore !== undefined)
        return `Since the return of ${reason.unfencedPlace}, ${nameText(reason.splitStore)} has two primaries, so a longer run loses more writes`;
      if (reason.unfencedPlace !== undefined)
        return `The run ended before ${reason.unfencedPlace} had fully returned, and runbook "${reason.of}" has taken over without fencing it`;
      return reason.stuckAt === undefined
        ? `The run ended before runbook "${reason.of}" had finished the steps that follow the repair of ${reason.after}`
        : `After the repair of ${reason.after}, runbook "${reason.of}" does not get past the step "${reason.stuckAt}"`;
    case "unrestored":
      return reason.lost.lacks === "members"
        ? `After the loss and repair of ${reason.place}, ${name} has only ${reason.lost.count} of its ${reason.lost.size} members`
        : `After the loss and repair of ${reason.place}, ${name} no longer replicates synchronously`;
    case "atRisk":
      return capitalised(riskClause(reason.placement));
    case "doubt":
      return doubtClause(reason);
    case "simplification":
      return `The result${when} assumes that ${reason.text}`;
    case "missedRuns":
      return `${objectiveText(reason)} is missed in some runs${when}`;
    case "untriedPlacement":
      return reason.placement
        ? `${capitalised(riskClause(reason.placement))}, which was not simulated${when}`
        : nameFirst(`${name} can have a worse placement than was simulated${when}`);
    case "pendingRunbook":
      return `The run ended before runbook "${reason.of}" could finish${when}`;
    case "overload":
      return nameFirst(
        `${name} was overloaded${when}: responses took up to ${secondsText(reason.seconds)}, and count as successful only because its traffic has no timeout`,
      );
    case "lastingOutage":
      if (reason.needsRestore) return nameFirst(`${name} does not recover${when || " from damaged data"}`);
      if (reason.about === "requests")
        return nameFirst(`${name} does not recover${unrecoveredClause(reason, when)}`);
      return nameFirst(
        `${name} ${reason.of === "etcd" ? "has no quorum" : "accepts no writes"}${lastingClause(reason, when)}`,
      );
    case "missedForPart":
      return nameFirst(partMissClause(reason));
    case "longOutage":
      return nameFirst(
        `${name} takes ${secondsText(reason.seconds)} to recover${when}; the longest RTO allowed for that is ${secondsText(reason.allowedSeconds)}`,
      );
    case "dataLoss":
      return nameFirst(`${name} loses acknowledged writes${when}, and no RPO objective covers that`);
    case "uncoveredOutage":
      return reason.secondsAnyway === undefined
        ? `No objective covers the outage of ${name}${when}`
        : nameFirst(
            `${name} is down for ${secondsText(reason.secondsAnyway)} even without a failure, which no objective covers`,
          );
    case "noRunningPod":
      return nameFirst(`${subjectText(reason.of)} is left without a running pod${when}`);
    case "untestedStore":
      return `The runs do not show whether ${name} loses writes${when}`;
    case "isolation":
      return `The required isolation rule ${name} is broken${when}`;
    case "badState":
    case "obstacle":
      return nameFirst(`${subjectText(reason.of)} ${stateText(reason.condition)}${when}`);
    case "unchallenged":
      return reason.cause === "skippedVariant"
        ? "The placements were not challenged"
        : "The search for a worse placement did not finish";
    case "doubtfulChoice":
      return "The choice is in doubt";
    case "unmodelled":
      return "Some input was not simulated";
    case "internalHarm": {
      const harm = reasonFact({ ...reason.reason, ...(reason.failure && { failure: reason.failure }) });
      const text = `${harm} The input does not show who needs it`;
      return reason.reason.kind === "atRisk" ? text : nameFirst(text);
    }
    default:
      return unreachable(reason);
  }
}

function nameFirst(text: string): Sentence {
  return { text, startsWithName: true };
}

/** For example `shop/web does not recover when rack a-r1 is lost; the objective for centre a is 10m`. */
function partMissClause({
  of,
  part,
  place,
  bounded,
  atMost,
  reached,
  isOpen,
}: Reason<"missedForPart">): string {
  const amount = (value: number): string =>
    bounded === "writesLost" ? amountText(value, "writes") : secondsText(value);
  const harmClause = (): string => {
    if (reached === null) return bounded === "rto" ? "does not recover" : "loses all its data";
    if (bounded !== "rto") return `loses ${amount(reached)}${bounded === "rpo" ? " of" : ""} writes`;
    return isOpen ? `has not recovered after ${amount(reached)}` : `takes ${amount(reached)} to recover`;
  };
  return `${nameText(of)} ${harmClause()}${whenText({ failure: part })}; the objective for ${place} is ${amount(atMost)}`;
}

function runTooShortClause(reason: Reason<"runTooShort">): string {
  const when = whenText(reason);
  switch (reason.about) {
    case "objective":
      return `${objectiveText(reason)} is not decided${when}`;
    case "data":
      return `The RPO of ${nameText(reason.of)} is not decided${when}, because a runbook can still restore or promote it`;
    case "requirement":
      return `The run is too short to decide a requirement${when} (${harmText(reason.harm)})`;
    default:
      return unreachable(reason);
  }
}

function objectiveText({ metric, of }: Pick<Reason<"objective">, "metric" | "of">): string {
  return `The ${METRIC_NAMES[metric] ?? metric} objective${of === "*" ? "" : ` of ${nameText(of)}`}`;
}
