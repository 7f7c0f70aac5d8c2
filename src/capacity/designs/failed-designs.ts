/**
 * Collects what explains a design that fails. A trial keeps too little of its runs for a diagnosis, and a search has thousands
 * of them. So only the trial with the miss that the answer states is repeated, for each design of its table.
 */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { failedDesignFile } from "../plan-folder.ts";
import type { DesignBasis } from "./basis.ts";
import { scenarioOf } from "./design-scenario.ts";
import { type DesignMiss, missesIn, worstLike } from "./misses.ts";
import { type PlannedDesign, plannedDesign } from "./planned-design.ts";
import type { DesignSearch, RatedDesign } from "./search.ts";

export interface FailedDesign {
  readonly assessment: RatedDesign;
  /** The miss that the answer states. */
  readonly miss: DesignMiss;
  /** The runs with that miss. They are absent if arithmetic found it, or if it names its cause itself. */
  readonly results: ScenarioResults | undefined;
  /** The scenario of the design. It is absent unless a trial has failed. */
  readonly scenario: (PlannedDesign & { readonly file: string }) | undefined;
}

export async function failedDesigns(
  shown: readonly RatedDesign[],
  search: DesignSearch,
  basis: DesignBasis,
  folder: string,
): Promise<FailedDesign[]> {
  const failed: FailedDesign[] = [];
  for (const assessment of shown) {
    const [first] = assessment.misses;
    if (first === undefined) continue;
    const miss = worstLike(first, assessment.misses, search.goal.objectives);
    failed.push({
      assessment,
      miss,
      results: await resultsWith(miss, assessment, search),
      scenario: await scenarioFile(assessment, search, basis, folder),
    });
  }
  return failed;
}

async function resultsWith(
  miss: DesignMiss,
  { trials }: RatedDesign,
  search: DesignSearch,
): Promise<ScenarioResults | undefined> {
  if (miss.kind !== "objective" && miss.kind !== "outage") return undefined;
  const { objectives } = search.goal;
  const trial = trials.find((tried) =>
    missesIn(tried, objectives).some((found) => JSON.stringify(found) === JSON.stringify(miss)),
  );
  return trial && search.resultsOf(trial);
}

async function scenarioFile(
  { design, nodes, trials }: RatedDesign,
  { goal }: DesignSearch,
  basis: DesignBasis,
  folder: string,
): Promise<FailedDesign["scenario"]> {
  if (nodes === undefined || trials.every((trial) => missesIn(trial, goal.objectives).length === 0))
    return undefined;
  const file = failedDesignFile(design.layout);
  return {
    ...(await plannedDesign(scenarioOf(design, nodes, basis, goal), basis, goal, folder, file)),
    file,
  };
}
