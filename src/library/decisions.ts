/** The design search and the drills, with the defaults that the command line gives them. */
import * as drill from "../app/experiments/drill.js";
import * as designs from "../app/experiments/plan-design.js";
import { type Former, withFormerNames } from "../base/translation.js";
import type * as designPlans from "../capacity/designs/plan-designs.js";
import type { PlanOptions } from "../capacity/plan-options.js";
import * as NAMES from "./former-names.js";

export type ReleasedDesignPlan = Former<designPlans.DesignPlan, typeof NAMES.DESIGN_PLAN>;

interface DesignHooks extends Omit<designPlans.DesignExecution, "onChosen"> {
  /** Called as soon as the answer is confirmed. It is not called if no design passes. */
  readonly onChosen?: (chosen: Former<designPlans.ChosenDesign, typeof NAMES.CHOSEN_DESIGN>) => void;
}

export async function planDesign(
  file: string,
  options: PlanOptions = {},
  { onChosen, ...hooks }: DesignHooks = { workers: 0 },
) {
  const plan = await designs.planDesign(file, options, {
    ...hooks,
    ...(onChosen && { onChosen: (chosen) => onChosen(withFormerNames(chosen, NAMES.CHOSEN_DESIGN)) }),
  });
  return { verdict: designs.designVerdict(plan), ...withFormerNames(plan, NAMES.DESIGN_PLAN) };
}

export type DrillOptions = Partial<drill.DrillOptions>;

const DRILL_DEFAULTS = { workers: 0, replications: drill.DRILL_RUNS, warn: () => {} };

export function writeDrillSheet(file: string, options: DrillOptions = {}) {
  return drill.writeSheet(file, { ...DRILL_DEFAULTS, ...options });
}

export async function compareDrill(file: string, options: DrillOptions) {
  const compared = await drill.compareDrill(file, { ...DRILL_DEFAULTS, ...options });
  return withFormerNames(compared, NAMES.DRILL);
}
