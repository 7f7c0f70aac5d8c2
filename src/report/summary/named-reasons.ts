/**
 * Chooses which reasons of a judgement an answer names.
 *
 * A judgement can have hundreds of reasons, because most occur once for each failure and candidate, but a verdict has space
 * for a few sentences. It names the reason with the highest rank, and each simplification once. In a comparison, the reasons
 * about the chosen candidate come first, because the user will act on that one.
 *
 * For example, a comparison chooses `spread`. Its first reason is a missed objective of `packed`, and its second is `atRisk`
 * of `spread`. {@link firstWarning} returns the second.
 */

import type { Judgement } from "../../assessment/judgement/judge.ts";
import { REASONS, type Reason, type ReasonKind } from "../../assessment/judgement/reasons.ts";
import { fails, statusOf } from "../../assessment/label.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import { simplificationNamed } from "../../simplifications/lists/evidence.ts";
import { uncoveredSentence } from "../uncovered-text.ts";
import { reasonSentence } from "./reason-text.ts";

/** The answers have sentences of their own for these. */
export const SELF_EXPLAINED: readonly ReasonKind[] = [
  "runError",
  "noRun",
  "doubtfulChoice",
  "unmodelled",
  "missedInDrill",
];

/** For a comparison: why its label is WARN, and on which simplifications the result of the chosen candidates rests. */
export function warningSentences(judgement: Judgement, chosen: readonly string[]): string[] {
  const ofChosen = judgement.reasons.filter((reason) => concernsAny(reason, chosen));
  const unchallenged = ofChosen.filter(({ kind }) => kind === "unchallenged").slice(0, 1);
  const named = new Set([
    ...firstWarning(judgement, chosen),
    ...unchallenged,
    ...simplificationsAmong(ofChosen),
  ]);
  const [uncovered] = uncoveredHarms(judgement, chosen);
  return [...Array.from(named, reasonSentence), ...(uncovered ? [uncoveredSentence(uncovered)] : [])];
}

/**
 * Returns at most one reason. A warning about a chosen candidate matters most, even if another candidate fails. A miss is no
 * warning, and has a sentence of its own.
 */
export function firstWarning(judgement: Judgement, chosen: readonly string[]): Reason[] {
  const unexplained = judgement.reasons.filter(({ kind }) => !SELF_EXPLAINED.includes(kind));
  const ofChosen = unexplained.find((reason) => concernsAny(reason, chosen));
  if (ofChosen !== undefined) return fails(REASONS[ofChosen.kind]) ? [] : [ofChosen];
  return statusOf(judgement) === "warn" ? unexplained.slice(0, 1) : [];
}

/** Returns the harms under failures that nothing covers, the worst first. A failure that gives a WARN is named for that. */
export function uncoveredHarms({ reasons, uncovered = [] }: Judgement, chosen: readonly string[]): Reason[] {
  const isWarnedOf = ({ failure, candidate }: Reason): boolean =>
    reasons[0]?.kind === "missedForPart" &&
    reasons.some(
      (reason) =>
        reason.kind === "missedForPart" && reason.failure === failure && reason.candidate === candidate,
    );
  return uncovered.filter((harm) => concernsAny(harm, chosen) && !isWarnedOf(harm));
}

/** A reason without a candidate concerns all of them. */
export function concernsAny({ candidate }: Reason, candidates: readonly string[]): boolean {
  return candidate === undefined || candidates.includes(candidate);
}

/**
 * Returns the first reason of each simplification, unless a doubt of the same name says more about it. A simplification
 * whose uses are unrelated has several named.
 */
export function simplificationsAmong(reasons: readonly Reason[]): Reason[] {
  const doubtNames = new Set<string>(
    reasons.flatMap((reason) => (reason.kind === "doubt" ? reason.name : [])),
  );
  const simplifications = reasons
    .filter((reason) => reason.kind === "simplification")
    .filter(({ name }) => !doubtNames.has(name));
  return [...Map.groupBy(simplifications, ({ name }) => name)].flatMap(([name, ofName]) => {
    const { namedUsesMax = 1 } = simplificationNamed(name as SimplificationName) ?? {};
    const byId = Map.groupBy(ofName, ({ id }) => id);
    return [...byId.values()].flatMap((ofId) => ofId.slice(0, 1)).slice(0, namedUsesMax);
  });
}
