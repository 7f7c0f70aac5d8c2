/**
 * Decides whether a user can rely on the choice of a variant of a study. If not, the study gets at best a WARN.
 *
 * A winner can have a catch that did not rule it out, such as a slower recovery. If the study tunes the scheduler, the winner
 * must also have kept its gain on new seeds (confirm-winner.ts), and that gain must be due to the scheduler alone.
 *
 * For example, a tuned variant beats its baseline on new seeds, but also has more nodes. The choice is unreliable, because
 * the exported scheduler configuration would not bring that gain by itself.
 */
import type { Tuning } from "../../../experiments/results/tuning.ts";
import type { LenientPolicy } from "../../../scenario/plugin-points.ts";
import { type Judgement, withReasons } from "../../judgement/judge.ts";
import { UNRELIABLE_CHOICE } from "../../judgement/judge-scenario.ts";
import type { VariantChoice } from "./variant-choice.ts";

/** Adds a reason to the judgement of the variants if the choice is unreliable. */
export function judgeChoice(
  variants: Judgement,
  choice: VariantChoice,
  tuning: Tuning | undefined,
  lenientPolicies: readonly LenientPolicy[],
): Judgement {
  // A lenient policy turns off a filter, so the comparison is not fair.
  const isUnreliable = lenientPolicies.length > 0 || isWinnerUnreliable(choice, withoutTie(tuning, choice));
  return withReasons(variants, isUnreliable ? [UNRELIABLE_CHOICE] : []);
}

/** A variant that only tied with its baseline has not won, so it is no setback if the new seeds show no gain either. */
export function withoutTie(tuning: Tuning | undefined, { chosen }: VariantChoice): Tuning | undefined {
  const wasTie = tuning?.outcome === "notHeld" && chosen.includes(tuning.baseline.name);
  return wasTie ? { outcome: "noWinner" } : tuning;
}

function isWinnerUnreliable(choice: VariantChoice, tuning: Tuning | undefined): boolean {
  const { chosen, lessSafe = [], passes, steps, slower, risk, clairvoyant } = choice;
  if (lessSafe.some(({ name }) => name === chosen[0])) return true;
  switch (tuning?.outcome) {
    case "notHeld":
    case "notRun":
      return true;
    case "held":
      // `slower` compares with the first variant. A confirmed winner was compared with its own baseline instead.
      return !isDeployable(tuning, choice);
    case "noWinner":
    case undefined: {
      const hasWinner = passes && steps.length > 0;
      return hasWinner && (slower ?? risk ?? clairvoyant) !== undefined;
    }
  }
}

/** Whether a winner that has held on new seeds is recommended without a reservation. */
export function isDeployable(tuning: Extract<Tuning, { outcome: "held" }>, choice: VariantChoice): boolean {
  const { risk = choice.risk, isRepeated, isClairvoyant, lenientPolicies, otherChanges, exported } = tuning;
  const hasUnfairGain = isClairvoyant === true || lenientPolicies.length > 0 || otherChanges.length > 0;
  // The exported configuration keeps these, although they were not simulated.
  const { hasExtenders = false, outOfTreePlugins = [] } = "configuration" in exported ? exported : {};
  const hasUnsimulatedParts = hasExtenders || outOfTreePlugins.length > 0;
  return risk === undefined && !isRepeated && !hasUnfairGain && !hasUnsimulatedParts;
}
