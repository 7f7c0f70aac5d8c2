/** The design search and the drills, with the defaults that the command line gives them. */
import * as drill from "../app/experiments/drill.ts";
import * as designs from "../app/experiments/plan-design.ts";
import type { DesignExecution } from "../capacity/designs/plan-designs.ts";
import type { PlanOptions } from "../capacity/plan-options.ts";

export async function planDesign(
  file: string,
  options: PlanOptions = {},
  execution: DesignExecution = { workers: 0 },
) {
  const plan = await designs.planDesign(file, options, execution);
  return { verdict: designs.designVerdict(plan), ...plan };
}

export type DrillOptions = Partial<drill.DrillOptions>;

const DRILL_DEFAULTS = { workers: 0, replications: drill.DRILL_RUNS, warn: () => {} };

export function writeDrillSheet(file: string, options: DrillOptions = {}) {
  return drill.writeSheet(file, { ...DRILL_DEFAULTS, ...options });
}

export function compareDrill(file: string, options: DrillOptions) {
  return drill.compareDrill(file, { ...DRILL_DEFAULTS, ...options });
}
