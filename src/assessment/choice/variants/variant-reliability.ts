/** Decides whether a user can rely on the choice of a variant of a study. */

import type { Tuning } from "../../../experiments/results/tuning.js";
import type { LenientPolicy } from "../../../scenario/plugin-points.js";
import { type Judgement, withReasons } from "../../judgement/judge.js";
import { DOUBTFUL_CHOICE } from "../../judgement/judge-scenario.js";
import type { VariantChoice } from "./variant-choice.js";

/** Adds the doubts about the choice to the judgement of the variants. */
export function judgeChoice(
  variants: Judgement,
  choice: VariantChoice,
  tuning: Tuning | undefined,
  lenientPolicies: readonly LenientPolicy[],
): Judgement {
  const isDoubtful = lenientPolicies.length > 0 || isInDoubt(choice, withoutTie(tuning, choice));
  return withReasons(variants, isDoubtful ? [DOUBTFUL_CHOICE] : []);
}

/** A variant that is only first among equals has not won. */
export function withoutTie(tuning: Tuning | undefined, { chosen }: VariantChoice): Tuning | undefined {
  return tuning?.outcome === "notHeld" && chosen.includes(tuning.baseline.name)
    ? { outcome: "noWinner" }
    : tuning;
}

function isInDoubt(
  { chosen, lessSafe = [], passes, steps, slower, risk, clairvoyant }: VariantChoice,
  tuning: Tuning | undefined,
): boolean {
  if (tuning?.outcome === "notHeld" || tuning?.outcome === "notRun") return true;
  if (lessSafe.some(({ name }) => name === chosen[0])) return true;
  if (tuning?.outcome !== "held")
    return passes && steps.length > 0 && (slower ?? risk ?? clairvoyant) !== undefined;
  // A confirmed winner is judged against its own baseline, which need not be the first variant.
  const { exported, lenientPolicies, otherChanges, isClairvoyant, isRepeated } = tuning;
  const { hasExtenders = false, outOfTreePlugins = [] } = "configuration" in exported ? exported : {};
  return (
    (tuning.risk ?? risk) !== undefined ||
    lenientPolicies.length + otherChanges.length + outOfTreePlugins.length > 0 ||
    [isClairvoyant, isRepeated, hasExtenders].includes(true)
  );
}
