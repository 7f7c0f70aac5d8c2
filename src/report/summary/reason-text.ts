/** Puts the reasons of a judgement into words, for every command. */

import type { Judgement } from "../../assessment/judgement/judge.js";
import { isOfPlan, REASONS, type Reason, type ReasonKind } from "../../assessment/judgement/reasons.js";
import { fails, statusOf } from "../../assessment/label.js";
import { unreachable } from "../../base/assert.js";
import { selectorsText } from "../../base/failures/failure-selectors.js";
import { secondsText } from "../../base/units/duration-text.js";
import { groupedBy } from "../../base/units/lists.js";
import { capitalised, nameText, subjectText } from "../../base/words.js";
import { doubtClause } from "../doubt-text.js";
import { harmText } from "../phrases/harms.js";
import { METRIC_NAMES } from "../recovery-text.js";
import { riskClause } from "../risk-text.js";
import { stateText } from "../states.js";
import { uncoveredSentence } from "../uncovered-text.js";
import { whenText } from "./objective-text.js";
import { withPolicy } from "./prose.js";

/** The answers have sentences of their own for these. */
export const SELF_EXPLAINED: readonly ReasonKind[] = [
  "runError",
  "noRun",
  "doubtfulChoice",
  "unmodelled",
  "missedInDrill",
];

/** For a comparison: why its label is WARN, and on which simplifications the result of the chosen candidate rests. */
export function doubtSentences(judgement: Judgement, chosen: readonly string[]): string[] {
  const own = judgement.reasons.filter((one) => isOfAny(one, chosen));
  const unchallenged = own.filter(({ kind }) => kind === "unchallenged").slice(0, 1);
  const doubts = new Set([...firstDoubt(judgement, chosen), ...unchallenged, ...simplificationsAmong(own)]);
  const uncovered = judgement.uncovered?.find((one) => isOfAny(one, chosen));
  return [...Array.from(doubts, reasonSentence), ...(uncovered ? [uncoveredSentence(uncovered)] : [])];
}

/** A doubt about the chosen candidate matters most, and matters even if another candidate fails. */
export function firstDoubt(judgement: Judgement, chosen: readonly string[]): Reason[] {
  const all = judgement.reasons.filter(({ kind }) => !SELF_EXPLAINED.includes(kind));
  const own = all.find((one) => isOfAny(one, chosen));
  if (own !== undefined) return fails(REASONS[own.kind]) ? [] : [own];
  return statusOf(judgement) === "warn" ? all.slice(0, 1) : [];
}

export function isOfAny({ candidate }: Reason, candidates: readonly string[]): boolean {
  return candidate === undefined || candidates.includes(candidate);
}

const STORE_SETTINGS_MAX = 3;

/**
 * Returns the first reason of each simplification, unless a doubt that decides says more about it. The settings of stores
 * are unrelated, so several are named.
 */
export function simplificationsAmong(reasons: readonly Reason[]): Reason[] {
  const deciding = reasons.flatMap((one) => (one.kind === "doubt" ? one.name : []));
  const all = reasons
    .filter((one) => one.kind === "simplification")
    .filter(({ name }) => !deciding.some((one) => one === name));
  return [...groupedBy(all, ({ name }) => name)].flatMap(([name, same]) =>
    [...groupedBy(same, ({ text }) => text).values()]
      .flatMap((alike) => alike.slice(0, 1))
      .slice(0, name === "storeSetting" ? STORE_SETTINGS_MAX : 1),
  );
}

export function reasonSentence(reason: Reason): string {
  const sentence = `${clauseOf(reason)}.`;
  return reason.candidate === undefined ? sentence : withPolicy(reason.candidate, sentence);
}

function clauseOf(reason: Reason): string {
  if (isOfPlan(reason)) return "The plan is not confirmed";
  const [name, when] = [nameText(reason.of), whenText(reason)];
  const objective =
    "metric" in reason ? `The ${METRIC_NAMES[reason.metric] ?? reason.metric} objective of ${name}` : "";
  switch (reason.kind) {
    case "objective":
      return `${objective} is missed${when}`;
    case "requirement":
      return `A requirement is missed${when}: ${harmText(reason.harm)}`;
    case "lateHarm":
      return `A random failure came too late in its run to be judged (${harmText(reason.harm)})`;
    case "earlyRepair":
      return `The repair came too soon to show whether the pods of ${name} are replaced${when}`;
    case "untriedRequirement":
      return reason.about === "capacity"
        ? `The required capacity was not tested by the loss of ${selectorsText(reason.failures)}`
        : `The recovery from ${selectorsText(reason.failures)} is required, but no such failure occurred`;
    case "runTooShort":
      if (reason.about === "objective") return `${objective} is not decided${when}`;
      return reason.about === "data"
        ? `The RPO of ${name} is not decided${when}, because a runbook can still restore or promote it`
        : `The run is too short to decide a requirement${when} (${harmText(reason.harm)}); raise the horizon`;
    case "sharedRuns":
      return `${objective} is not decided${when}`;
    case "runError":
    case "noRun":
      return "Some runs did not finish";
    case "noFailure":
      return "No failure occurred, so no recovery was tested";
    case "wasDown":
      return `${name} was already down, so its recovery was not tested${when}`;
    case "didNotOccur":
      return `Failure ${reason.of} did not occur or found no target`;
    case "lateFailure":
      return `The run ended too soon to show the harm of ${reason.of}; raise the horizon`;
    case "noSuchFailure":
      return reason.failures
        ? `The objective for ${selectorsText(reason.failures)} was not tested, because no such failure occurred`
        : "An objective names a failure that did not occur";
    case "unappliedObjectives":
      return "The scenario's objectives are not applied";
    case "unobservedStage":
      return "A stage of the drill was not observed";
    case "missedInDrill":
      return "A drill has missed an objective";
    case "differsFromDrill":
      return "The model differs from the drill";
    case "unmeasured":
      return `${objective} was not tested`;
    case "openOutage":
      return `The run ended before ${name} had recovered${when}`;
    case "simplification":
      return `The result${when} assumes that ${reason.text} (${reason.field})`;
    case "doubt":
      return doubtClause(reason);
    case "atRisk":
      return capitalised(riskClause(reason.placement));
    case "untriedPlacement":
      return `${name} can have a worse placement than was simulated${when}; require its spread`;
    case "unchallenged":
      return reason.cause !== "skippedVariant"
        ? "The search for a worse placement did not finish"
        : `The placements were not challenged; add --variant ${reason.variant} to look for a worse one`;
    case "missedRuns":
      return `${objective} is missed in some runs${when}`;
    case "pendingRunbook":
      return `The run ended before runbook "${reason.of}" could finish${when}`;
    case "overload":
      return `${name} was overloaded${when}: responses took up to ${secondsText(reason.seconds)}, and count as successful only because its traffic has no timeout`;
    case "lastingOutage":
      return `${name} does not recover${when || " until the repair"}`;
    case "noQuorum":
      return `${name} ${reason.of === "etcd" ? "has no quorum" : "accepts no writes"} until the repair${when}`;
    case "dataLoss":
      return `${name} loses acknowledged writes${when}, and no RPO objective covers that`;
    case "uncoveredOutage":
      return reason.secondsAnyway === undefined
        ? `No objective covers the outage of ${name}${when}`
        : `${name} is down for ${secondsText(reason.secondsAnyway)} even without a failure, which no objective covers`;
    case "noRunningPod":
      return `${subjectText(reason.of)} is left without a running pod${when}`;
    case "untestedStore":
      return `The runs do not show whether ${name} loses writes${when}`;
    case "isolation":
      return `The required isolation rule ${name} is broken${when}`;
    case "badState":
    case "obstacle":
      return `${subjectText(reason.of)} ${stateText(reason.condition)}${when}`;
    case "doubtfulChoice":
      return "The choice is in doubt";
    case "unmodelled":
      return "Some input was not simulated";
    default:
      return unreachable(reason);
  }
}
